# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the checks of the hosts have to know about the inventory."""

from __future__ import annotations

from ...module_utils.node.interfaces import stack
from ..preflight.probes import Member, probes_from
from ..validation.raw import plain
from . import rejoining
from .context import Host, node_of
from .members import membership
from .model import Call, Phase, Work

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
    }
    probes = {"targets": wanted.targets, "names": wanted.names, "addresses": wanted.addresses}
    yield Call({**plain(probes), "declared": declared})


@PHASE.step("node_info", reads=True)
def others(host: Host) -> Work:
    """To recognize the OSDs of a reinstalled node, which does not belong to a Ceph cluster yet."""
    members = _members(host)
    cephs = [
        one.result(_FACTS).get("facts", {}).get("ceph")
        for one in map(host.run.host, members)
        if one.values["pve_ceph_osds"]
    ]
    if any(one and not one["fsid"] for one in cephs):
        yield from (
            Call({"gather": ["ceph"]}, on=name) for name in host.values["pve_preflight_rack"] if name not in members
        )


@PHASE.step("preflight_verdict", reads=True)
def verdict(host: Host) -> Work:
    answers = host.result("__pve_preflight_ceph").get("results", ())
    fsids = sorted({fsid for one in answers if (fsid := node_of(one).get("ceph", {}).get("fsid"))})
    options = host.values.pick(**{name: f"pve_preflight_{name}" for name in ("rack", "artifact")})
    options["members"] = _members(host)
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
