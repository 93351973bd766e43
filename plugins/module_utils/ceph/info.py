# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the state of Ceph over one connection, and from the files of this node which of its daemons are incomplete."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from ..apt import ceph_releases as releases
from ..apt.apt_sources import Sources
from ..core.errors import Timeout
from ..core.wait import Deadline
from ..machine.machine import Machine, NotMounted, require_root
from . import conf, connection, overrides, storage_keys
from .connection import Ceph, CephError
from .daemon_states import RUNNING, addresses_of, managers, metadata_servers
from .health import checks

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

# For each request
_SECONDS = 15.0
# Placement groups are in these states for a moment, such as when Ceph splits those of a pool
_PASSING = re.compile("peering|activating|creating")
_MOMENT = 15.0
# Ceph's releases by their first number
RELEASES = {str(number): name for name, number in releases.NUMBERS.items()}
KINDS = ("mon", "mgr", "mds")
# always set, and not by users (OSDMap.h)
_INTERNAL = frozenset({"sortbitwise", "recovery_deletes", "purged_snapdirs", "pglog_hardlimit"})
_POOL_TYPES = {1: "replicated", 3: "erasure"}


def gather(module: AnsibleModule, machine: Machine) -> dict[str, Any]:
    """The whole state, also on a machine without Ceph."""
    if connection.installed(machine.root):
        require_root()
    try:
        machine.require_pmxcfs()
    except NotMounted as error:
        return {**read(machine, None), "initialized": None, "error": str(error)}
    ceph = Ceph.from_module(module, _SECONDS)
    with ceph or contextlib.nullcontext():
        return read(machine, ceph)


def local(machine: Machine) -> dict[str, Any]:
    """What is known without an answer from Ceph."""
    sections = conf.parse(machine.read(conf.PATH) or "")
    common = sections.get("global", {})
    found = machine.packages(["ceph-mon"])["ceph-mon"] if connection.installed(machine.root) else None
    number = re.search(r"(?:\d+:)?(\d+(?:\.\d+)+)", found or "")
    version = number[1] if number else None
    mons = [
        {"name": name.removeprefix("mon."), "address": sections[name].get("public_addr"), "in_quorum": False}
        for name in sorted(sections)
        if name.startswith("mon.")
    ]
    return {
        "installed": connection.installed(machine.root),
        "version": version,
        "release": RELEASES.get(version.split(".")[0]) if version else None,
        "repository_release": _repository_release(machine) if version else None,
        "initialized": "fsid" in common,
        "fsid": common.get("fsid"),
        "networks": {
            "public": conf.networks(common.get("public_network")),
            "cluster": conf.networks(common.get("cluster_network")),
        },
        "answers": False,
        "error": None,
        "versions": {},
        "health": {"status": None, "checks": []},
        "mons": mons,
        "mgrs": [],
        "mds": [],
        "rgw": [],
        "filesystems": [],
        "osds": [],
        "pools": [],
        "pgs": {},
        "flags": [],
    }


def _repository_release(machine: Machine) -> str | None:
    sources = Sources(str(machine.path("/etc/apt")))
    named = [releases.in_url(entry[0]) for _path, _index, entries in sources.entries() for entry in entries]
    return max(filter(None, named), default=None)


def cluster(ceph: Ceph) -> dict[str, Any]:
    """What Ceph reports. Raises CephError."""
    quorum = ceph.command("quorum_status")
    health = settled_health(ceph, Deadline(_MOMENT))
    mgr, fs, osd = ceph.command("mgr dump"), ceph.command("fs dump"), ceph.command("osd dump")
    tree, status = ceph.command("osd tree"), ceph.command("status")
    about = {int(one["id"]): one for one in ceph.command("osd metadata")}
    return {
        "answers": True,
        "fsid": quorum["monmap"]["fsid"],
        "versions": ceph.command("versions").get("overall", {}),
        "health": {"status": health["status"], "checks": checks(health)},
        "mons": [
            {
                "name": one["name"],
                "address": next(iter(addresses_of(one)), None),
                "in_quorum": one["name"] in quorum["quorum_names"],
            }
            for one in quorum["monmap"]["mons"]
        ],
        "mgrs": _daemons(managers(mgr), ceph.command("mgr metadata")),
        "mds": _daemons(metadata_servers(fs), ceph.command("mds metadata")),
        "rgw": [{"name": one["name"], "host": one["host"]} for one in gateways(status)],
        "filesystems": [_filesystem(one, osd["pools"]) for one in fs["filesystems"]],
        "osds": [_osd(one, tree, about.get(int(one["osd"]), {})) for one in osd["osds"]],
        "pools": [_pool(one) for one in osd["pools"]],
        "pgs": {one["state_name"]: one["count"] for one in status["pgmap"].get("pgs_by_state", [])},
        "flags": sorted(set(filter(None, osd["flags"].split(","))) - _INTERNAL),
    }


def settled_health(ceph: Ceph, deadline: Deadline) -> dict[str, Any]:
    """As it is, or a moment later if that may be better."""

    def probe() -> tuple[bool, dict[str, Any]]:
        found = ceph.command("health", detail="detail")
        passing = [
            one for one in checks(found) if one["check"] == "PG_AVAILABILITY" and _PASSING.search(one["summary"])
        ]
        return not passing, found

    try:
        return dict(deadline.until("all placement groups to be active", probe, interval=1))
    except Timeout as error:
        return dict(error.last_seen)


def _daemons(states: Mapping[str, str], metadata: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    hosts = {one.get("name"): one.get("hostname") for one in metadata}
    return [{"name": name, "state": state, "host": hosts.get(name)} for name, state in sorted(states.items())]


def gateways(status: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The running object gateways of C(status)."""
    daemons = status["servicemap"]["services"].get("rgw", {}).get("daemons", {})
    return [
        {
            "name": one["metadata"]["id"],
            "host": one["metadata"]["hostname"],
            "address": next(iter(conf.addresses(one["addr"])), None),
            "frontend": one["metadata"].get("frontend_config#0", ""),
        }
        for one in daemons.values()
        if isinstance(one, Mapping)
    ]


def _filesystem(one: Mapping[str, Any], pools: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    names, mdsmap = {pool["pool"]: pool["pool_name"] for pool in pools}, one["mdsmap"]
    return {
        "name": mdsmap["fs_name"],
        "metadata_pool": names.get(mdsmap["metadata_pool"]),
        "data_pools": [names.get(number) for number in mdsmap["data_pools"]],
        "max_mds": mdsmap["max_mds"],
        "active": sorted(mds["name"] for mds in mdsmap["info"].values() if mds["state"] == "up:active"),
    }


def _osd(one: Mapping[str, Any], tree: Mapping[str, Any], about: Mapping[str, Any]) -> dict[str, Any]:
    number = int(one["osd"])
    nodes = {int(node["id"]): node for node in [*tree["nodes"], *tree.get("stray", [])]}
    bucket = next((node["name"] for node in tree["nodes"] if number in node.get("children", [])), None)
    return {
        "id": number,
        "uuid": one["uuid"],
        "host": about.get("hostname") or bucket,
        "bucket": bucket,
        "up": bool(one["up"]),
        "in": bool(one["in"]),
        "destroyed": "destroyed" in one.get("state", []),
        "device_class": nodes.get(number, {}).get("device_class"),
        "weight": nodes.get(number, {}).get("crush_weight"),
        "devices": [name for name in about.get("devices", "").split(",") if name],
        "device_ids": dict(pair.split("=", 1) for pair in about.get("device_ids", "").split(",") if "=" in pair),
        "address": next(iter(conf.addresses(str(one.get("public_addr", "")))), None),
    }


def _pool(one: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "name": one["pool_name"],
        "id": one["pool"],
        "type": _POOL_TYPES.get(one["type"], str(one["type"])),
        "size": one["size"],
        "min_size": one["min_size"],
        "pg_num": one["pg_num"],
        "pg_autoscale_mode": one.get("pg_autoscale_mode"),
        "applications": sorted(one.get("application_metadata", {})),
    }


def incomplete(machine: Machine, known: Mapping[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """{mon, mgr, mds: [{name, missing}]}: daemons that are incomplete on this node."""
    sections = conf.parse(machine.read(conf.PATH) or "")
    idents = {kind: _idents(machine, kind) for kind in KINDS}
    units = machine.services([f"ceph-{kind}@{ident}" for kind in KINDS for ident in idents[kind]])
    found: dict[str, list[dict[str, Any]]] = {}
    for kind in KINDS:
        rows = [{"name": one, "missing": _missing(machine, kind, one, sections, units, known)} for one in idents[kind]]
        found[kind] = [row for row in rows if row["missing"]]
    return found


def _idents(machine: Machine, kind: str) -> list[str]:
    """As get_local_services in PVE/Ceph/Services.pm finds them."""
    wants = machine.path(f"/etc/systemd/system/ceph-{kind}.target.wants")
    enabled = {path.name.partition("@")[2].removesuffix(".service") for path in wants.glob(f"ceph-{kind}@*.service")}
    folders = {path.name.removeprefix("ceph-") for path in machine.path(f"/var/lib/ceph/{kind}").glob("ceph-*")}
    return sorted(enabled | folders)


def _missing(
    machine: Machine,
    kind: str,
    ident: str,
    sections: Mapping[str, Any],
    units: Mapping[str, str],
    known: Mapping[str, Any],
) -> list[str]:
    folder, unit = f"/var/lib/ceph/{kind}/ceph-{ident}", f"ceph-{kind}@{ident}"
    content = f"{folder}/store.db/CURRENT" if kind == "mon" else f"{folder}/keyring"
    link = f"/etc/systemd/system/ceph-{kind}.target.wants/{unit}.service"
    seen = known[{"mon": "mons", "mgr": "mgrs", "mds": "mds"}[kind]]
    parts = [
        ("store" if kind == "mon" else "key", machine.lstat(content) is not None),
        ("section in ceph.conf", kind == "mgr" or f"{kind}.{ident}" in sections),
        ("enabled unit", machine.lstat(link) is not None),
        ("running unit", units.get(unit) in RUNNING),
        ("seen by Ceph", not known["answers"] or ident in [one["name"] for one in seen]),
    ]
    return [name for name, found in parts if not found]


def stale_keys(machine: Machine, ceph: Ceph) -> dict[str, Any]:
    stale = [
        {"storage": copy.storage, "path": copy.path, "user": copy.user, "renewable": copy.is_renewable}
        for copy in storage_keys.list_stale(machine, ceph)
    ]
    return {"stale_keys": stale} if stale else {}


def read(machine: Machine, ceph: Ceph | None) -> dict[str, Any]:
    """If Ceph does not answer, C(error) says why."""
    found = local(machine)
    if ceph is not None:
        try:
            found |= cluster(ceph)
            if overridden := overrides.list_overridden(ceph, overrides.read_sections(machine)):
                found["overridden"] = overridden
            found |= stale_keys(machine, ceph)
        except CephError as error:
            if not error.transient:
                raise
            found["error"] = str(error)
    return {**found, "incomplete": incomplete(machine, found)}
