# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the checks of the hosts have to know about the inventory."""

from __future__ import annotations

from ....module_utils.interfaces import stack
from ...inventory.raw import plain
from ...steps import rejoining
from ...steps.context import Host, node_of
from ...steps.members import membership
from ...steps.model import Call, Phase, Work
from ...storage import losing_names
from ...storage.phases import storage
from ..probes import Member, probes_from

PHASE = Phase("preflight", compared=False)
_FACTS = "__pve_preflight_facts"


def _members(host: Host) -> list[str]:
    return [name for name in host.values["pve_preflight_members"] if name not in host.run.postponed]


@PHASE.decision
def artifact(host: Host) -> bool:
    return bool(host.values["pve_preflight_artifact"])


@PHASE.decision
def members_unknown(host: Host) -> bool:
    """In site.yml, the comparison has usually asked the nodes."""
    unread = set(membership(host).unread) & set(host.run.play)
    return len(host.run.nodes) > 1 and "pve_cluster_name" in host.values and bool(unread)


@PHASE.step(reads=True)
def reinstalled(host: Host) -> Work:
    return rejoining.list_unconfirmed(host)


@PHASE.step("node_storage", reads=True)
def disks(host: Host) -> Work:
    """In check mode. The phase storage would refuse the same disks, but only after the node has joined."""
    facts = host.result(_FACTS).get("facts")
    if not facts or not host.values["pve_storage_local"]:
        return
    joins = "pve_cluster_name" in host.values and not facts.get("cluster_name")
    if joins or rejoining.is_rejoining(host):
        yield from storage.survey(host)


def disk_results(host: Host) -> dict[str, object]:
    """The task hides a failure, but only a reading that has succeeded says whether something C(differs)."""
    answer = host.answer("preflight.disks")
    problems = answer.get("problems", [])
    failure = "" if problems or "differs" in answer else answer.get("msg", "")
    return {"storage_problems": problems, "storage_failure": failure}


@PHASE.step("node_storage", reads=True)
def pools(host: Host) -> Work:
    """In check mode, just before a node rejoins. Only ZFS can tell whether a pool has enough disks, and Debian lacks it."""
    if rejoining.is_rejoining(host) and any(one["type"] == "zfs" for one in host.values["pve_storage_local"]):
        yield from storage.survey(host)


@PHASE.step("node_probe", reads=True)
def probe(host: Host) -> Work:
    values = host.values
    if "facts" not in host.result(_FACTS):
        return
    networks, members = values.get("pve_networks", {}), _members(host)
    hostvars = host.run.variables["hostvars"]
    wanted = probes_from(host.name, {name: Member.read(name, hostvars[name], _FACTS) for name in members}, networks)
    # passed along with the probe, because other hosts cannot see the variables of the play
    declared = {
        **values.pick(name="pve_host_name", ceph_osds="pve_ceph_osds"),
        **values.pick(requirements="pve_preflight_requirements", overrides="pve_preflight_overrides"),
        "networks": networks,
        "network_interfaces": bool(values["pve_network_interfaces"]),
        "interfaces": stack.of_config(values["pve_network_interfaces"]),
        "hooks": bool(values.get("pve_task_hooks")),
        "network_state": values["pve_network_state"],
        "links": [link["address"] for link in values["pve_cluster_links"]],
        "default_links": [values["pve_host_address"]] if values["pve_host_cluster_name"] else [],
        "disks": {name: values[name] for name in ("pve_storage_local", "pbs_server_disks")},
        "ceph_allow_wipe": values.get("ceph_allow_wipe", False),
        "rejoining": rejoining.is_rejoining(host),
        **disk_results(host),
    }
    if losing_names.at_risk(host.result(_FACTS)["facts"].get("disks", ())):
        declared["ata_names"] = losing_names.in_inventory(values.get)
    probes = {"targets": wanted.targets, "names": wanted.names, "addresses": wanted.addresses}
    yield Call({**plain(probes), "declared": declared})


@PHASE.step("node_info", reads=True)
def others(host: Host) -> Work:
    """To recognize the OSDs of a reinstalled node, which does not belong to a Ceph cluster yet."""
    members = _members(host)
    facts = {name: host.run.host(name).result(_FACTS).get("facts", {}) for name in members}
    inside = [name for name in members if facts[name].get("ceph", {}).get("fsid")]
    new = [name for name in members if facts[name].get("ceph") and name not in inside]
    new = [name for name in new if host.run.host(name).values["pve_ceph_osds"]]
    if not new:
        return
    asked = [name for name in host.values["pve_preflight_rack"] if name not in (*members, *host.run.postponed)]
    # only the monitors know whether an OSD still exists
    contents = [entry for name in new for disk in facts[name].get("disks", ()) for entry in disk["contents"]]
    if any(entry["what"] == "ceph_osd" for entry in contents):
        asked += inside[:1]
    yield from (Call({"gather": ["ceph"]}, on=name) for name in asked)


@PHASE.step("preflight_verdict", reads=True)
def verdict(host: Host) -> Work:
    answers = host.result("__pve_preflight_ceph").get("results", ())
    fsids = sorted({fsid for one in answers if (fsid := node_of(one).get("ceph", {}).get("fsid"))})
    options = host.values.pick(**{name: f"pve_preflight_{name}" for name in ("rack", "artifact")})
    options["members"] = _members(host)
    for ceph in (node_of(one).get("ceph", {}) for one in answers):
        if ceph.get("answers"):
            options["ceph_osds"] = {osd["uuid"]: osd["host"] or "" for osd in ceph["osds"]}
    options["brief"] = "__pve_site" in host.run.variables
    planning = "__pve_planning" in host.run.variables
    options |= {"artifact": ""} if planning else {}
    # with --limit, site.yml has not read the hosts
    compared = options["brief"] and not (planning and host.run.limited)
    seen = {name: host.run.host(name).seen for name in options["members"] if compared}
    options["in_service"] = [
        name for name, node in seen.items() if node and (node["cluster"]["member"] or node["guests"])
    ]
    yield Call({**options, "facts": _FACTS, "probe": "__pve_preflight_probe", "ceph_fsids": fsids})
