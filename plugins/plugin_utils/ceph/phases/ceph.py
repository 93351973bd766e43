# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph on the nodes: packages, daemons, OSDs, pools and file systems, and the storages of external clusters."""

from __future__ import annotations

from typing import Any

from ....module_utils.apt.options import PackageOptions
from ....module_utils.ceph.options import DaemonOptions, InitOptions, ManagerModuleOptions
from ....module_utils.ceph.osd.options import OsdDisk, OsdOptions
from ....module_utils.core.effects import DESTROYS, Change
from ....module_utils.core.findings import Finding
from ....module_utils.health import ceph as ceph_health
from ....module_utils.machine.answer import CephInfo, DaemonKind
from ....module_utils.storage.options import CephConfOptions
from ...hooks.phases import hooks
from ...inventory.values import arguments
from ...steps import mismatches, rejoining, removals
from ...steps.context import Data, Host, node_of
from ...steps.model import Call, Note, Phase, Problem, Unknown, Work
from ...storage.phases import storage
from .. import checks as ceph_checks
from ..layout import KINDS
from . import ceph_cluster, ceph_keys, ceph_pool_fit
from .ceph_cluster import PACKAGES, administered, described, nodes, plan

PHASE = Phase("ceph", applies=described, asks=lambda _host: {"packages": PACKAGES})
# After the object gateways
END = Phase("ceph_end", tags=["ceph"], title="ceph", applies=described)
EXTERNAL = Phase(
    "ceph_external", tags=["ceph"], title="ceph", applies=lambda host: bool(host.values["pve_ceph_external"])
)
_TITLES = {"mons": "the monitor", "mgrs": "the manager", "mds": "the metadata server"}


@PHASE.decision
def wanted(host: Host) -> bool:
    return bool(described(host))


@PHASE.decision
def first(host: Host) -> str:
    return str(plan(host).first)


@PHASE.decision
def new_monitors(host: Host) -> list[str]:
    return list(plan(host).create.mons)


@PHASE.decision
def ahead(host: Host) -> bool:
    """Whether the installation starts in the background, while the cluster is created."""
    seen = host.seen
    due = seen and not seen["packages"]["ceph-mds"] and described(host) and host.run.reaches(PHASE.name)
    due = due and not hooks.listed(host, "before", [PHASE.name])
    return bool(due and ceph_cluster.release(host, ahead=True).certain)


@PHASE.step("node_info", reads=True)
def read(_host: Host) -> Work:
    yield Call({"gather": ["host", "packages", "ceph"], "packages": list(PACKAGES)})


@PHASE.step("node_info", reads=True)
def others(host: Host) -> Work:
    """Hosts outside --limit count, too: one of them may run the monitor through which Ceph is managed."""
    names = [*host.values["pve_ceph_members"], *ceph_cluster.satellites(host)] if host.name == host.run.play[0] else []
    return (Call({"gather": ["host", "ceph"]}, on=name) for name in names if name not in host.run.play)


@PHASE.step(once=True)
def check(host: Host) -> Work:
    # a prediction has not installed it yet
    if not (host.run.check_mode or host.run.planning):
        for name, node in nodes(host).items():
            if node and name in host.run.play and not node["proxmox"]["installed"]:
                yield Problem(Finding("", "Proxmox VE is not installed", "Run the playbook site.yml", name))
    yield from map(Problem, plan(host).findings)
    yield from (Note(one) for one in plan(host).notes if one.host not in host.run.postponed)
    yield from map(Note, ceph_pool_fit.list_findings(host))


@PHASE.step("apt_repositories", leaf=True)
def repository(host: Host) -> Work:
    return ceph_cluster.repository(host, ceph_cluster.release(host).name)


@PHASE.step("packages")
def install(host: Host) -> Work:
    """Without recommended packages, like `pveceph install`. The API loads Ceph's library only after a reload."""
    node, moved = nodes(host)[host.name], bool(host.answer("ceph.repository").get("changed"))
    due = not all(map(node["packages"].get, PACKAGES)) or node["unfinished"]["ceph"] or node["dpkg_unfinished"]
    changes = [Change("install", "Ceph")] if due else []
    changes += [Change("stop", "until upgrade.yml has run")] if node.get("ceph_key_rejected") else []
    if changes or moved or plan(host).new:
        options = arguments(
            PackageOptions,
            name=list(PACKAGES) if due else [],
            update=moved,
            recommends=False,
            reload=["pvedaemon", "pveproxy"],
            record="ceph",
            background=host.run.background,
            ceph=True,
        )
        yield Call(options, changes)


@PHASE.step("ceph_init", once=True, delegates=True, anywhere=True)
def init(host: Host) -> Work:
    chosen = plan(host).networks
    return administered(
        host,
        host.values.fill(
            "pve_ceph", InitOptions, network=chosen.public or None, cluster_network=chosen.cluster or None
        ),
    )


def _create(host: Host, kind: DaemonKind) -> Work:
    if host.name in plan(host).create.of(kind):
        change = Change(ceph_cluster.state(host).remedy(kind, host.name), _TITLES[kind])
        yield Call(host.values.fill("pve_ceph", DaemonOptions), [change])


@PHASE.step("ceph_mon")
def monitor(host: Host) -> Work:
    return _create(host, "mons")


@PHASE.step("ceph_mgr")
def manager(host: Host) -> Work:
    return _create(host, "mgrs")


@PHASE.step("ceph_config", once=True, delegates=True, anywhere=True, leaf=True)
def settings(host: Host) -> Work:
    if config := [*host.values.get("pve_ceph_settings", ()), *host.values.absent("pve_ceph_settings")]:
        yield from administered(host, {"config": config})


@PHASE.step("ceph_mgr_module", once=True, delegates=True, anywhere=True, leaf=True)
def manager_modules(host: Host) -> Work:
    if (config := host.values.get("pve_ceph_mgr_modules")) is not None:
        yield from administered(host, host.values.fill("pve_ceph", ManagerModuleOptions, config=config))


@PHASE.step("ceph_storage_keys", once=True, delegates=True)
def storage_keys(host: Host) -> Work:
    return ceph_keys.renewals(host)


@PHASE.step("ceph_osd", repairs=["start"])
def osds(host: Host) -> Work:
    if host.values["pve_ceph_osds"]:
        is_part_of_site = host.run.planning or host.run.variables.get("__pve_site")
        options = host.values.fill(
            "pve_ceph",
            OsdOptions,
            config=host.values["pve_ceph_osds"],
            allow_wipe=host.values.get("ceph_allow_wipe", False),
            timeout=host.values["pve_ceph_osds_timeout"],
            # a dead disk must not hold up the later phases
            start_failed=not is_part_of_site,
            # a removal may be the first half of a replacement
            on_mismatch="warn" if plan(host).remove_osds else mismatches.choose(host),
            take_back_from=storage.take_back(host),
        )
        yield Call(options, comparison={"new": plan(host).new})


@PHASE.step("ceph_osd")
def osd_removal(host: Host) -> Work:
    """After the new OSDs, which take over the data."""
    if devices := plan(host).remove_osds.get(host.name):
        options = host.values.fill(
            "pve_ceph",
            OsdOptions,
            config=[arguments(OsdDisk, device=device) for device in devices],
            state="absent",
            cleanup=True,
            timeout=host.values["pve_ceph_osds_timeout"],
            drain_timeout=host.values["pve_ceph_drain_timeout"],
        )
        yield Call(options)


@PHASE.step("ceph_mds")
def metadata_server(host: Host) -> Work:
    return _create(host, "mds")


@PHASE.step("resources", once=True, delegates=True, anywhere=True)
def data(host: Host) -> Work:
    values = host.values
    sizes = {"default_size": "pve_ceph_size", "default_min_size": "pve_ceph_min_size"}
    config = {
        "ceph_crush_rule": values.pick(config="pve_ceph_crush_rules"),
        "ceph_pool": values.pick(
            config="pve_ceph_pools", state="pve_ceph_pools_state", allow_remove="pve_ceph_pools_remove", **sizes
        ),
        "ceph_fs": values.pick(config="pve_ceph_filesystems"),
        "ceph_flags": {
            "config": [{"name": name, "value": one} for name, one in values.get("pve_ceph_flags", {}).items()]
        },
    }
    return administered(host, {"config": removals.with_storages(host, removals.added(host, config))})


@PHASE.step("resources", once=True, delegates=True, anywhere=True)
def data_removal(host: Host) -> Work:
    lists = host.values.pick(ceph_pool="pve_ceph_pools_remove", ceph_fs="pve_ceph_filesystems_remove")
    config = {
        module: {"config": [{"name": name} for name in dict.fromkeys(names)], "state": "deleted", "allow_remove": names}
        for module, names in lists.items()
        if names
    }
    if config:
        yield from administered(host, {"config": removals.with_storages(host, config)})


def _remove(host: Host, kind: str) -> Work:
    if host.name in plan(host).remove.of(kind):
        yield Call(
            host.values.fill("pve_ceph", DaemonOptions, state="absent"),
            [Change("remove", _TITLES[kind], (DESTROYS,))],
        )


@END.decision
def removes(host: Host) -> bool:
    return any(plan(host).remove.of(kind) for kind in KINDS)


@END.decision
def old_monitors(host: Host) -> list[str]:
    return list(plan(host).remove.mons)


@END.step("ceph_mds")
def metadata_server_removal(host: Host) -> Work:
    return _remove(host, "mds")


@END.step("ceph_mgr")
def manager_removal(host: Host) -> Work:
    return _remove(host, "mgrs")


@END.step("ceph_mon")
def monitor_removal(host: Host) -> Work:
    return _remove(host, "mons")


def _health(host: Host) -> dict[str, Any]:
    return dict(host.values.pick(accept="pve_ceph_health_accept", timeout="pve_ceph_health_timeout"))


def _needs_health(result: Data) -> bool:
    """An OSD that was only started again may recover for hours."""
    only_revived = "revived" in result and len(result["revived"]) == len(result["changes"])
    return bool(result.get("changed")) and not only_revived


def _changed(host: Host) -> list[str]:
    """The keys of C(ceph_checks.BEARING) for what this run has changed."""
    found = [kind for kind in _TITLES if plan(host).create.of(kind) or plan(host).remove.of(kind)]
    results = {"osds": ("__pve_ceph_osds", "__pve_ceph_osds_removed"), "data": ("__pve_ceph_data",)}
    hosts = [host.run.host(name) for name in host.run.play]
    for kind, names in results.items():
        found += [kind] if any(_needs_health(one.result(name)) for one in hosts for name in names) else []
    return found


@END.step("ceph_health", once=True)
def health(host: Host) -> Work:
    """It waits for what this run has caused or is to cure. The verification reports the rest."""
    before = next((node["ceph"] for node in nodes(host).values() if node and node["ceph"].get("health")), CephInfo())
    options, flags = _health(host), host.values.get("pve_ceph_flags", {})
    if host.run.planning:
        accept = [*options["accept"], *ceph_health.own(before, flags, host.node.get("maintenance", ()))]
        names = [] if host.run.postponed else ceph_checks.reported(before, accept)
        yield from [Note(f"Ceph reports {', '.join(names)}")] if names else []
    elif rejoining.is_under_way(host):
        # its guests are down, and its OSDs may take hours to catch up
        yield Call({**options, "until": "available"}, ())
    elif not plan(host).silent:
        declared = ["OSDMAP_FLAGS"] if any(flags.values()) else []
        accept = [*options["accept"], *declared, *ceph_checks.unrelated(before, _changed(host))]
        yield Call({**options, "accept": list(dict.fromkeys(accept))}, ())


@END.step("ceph_health", reads=True, run_by="roles/pve_ceph/tasks/health.yml")
def recovered(host: Host) -> Work:
    """The entry point health."""
    ceph = node_of(host.answer("ceph.read"))["ceph"]
    if ceph["installed"] and ceph["mons"]:
        yield Call({**_health(host), "require": ["mons_quorum", "osds_up", "pgs_clean"]})


@EXTERNAL.step("storage", once=True)
def storages(host: Host) -> Work:
    yield Call(
        {"config": [{key: one[key] for key in one if key != "conf"} for one in host.values["pve_ceph_external"]]}
    )


@EXTERNAL.step("storage_ceph_conf", once=True)
def conf(host: Host) -> Work:
    """After Proxmox VE has written the key."""
    for one in (one for one in host.values["pve_ceph_external"] if one.get("conf") is not None):
        subject = f"the ceph.conf of {one['storage']}"
        call = Call(
            arguments(CephConfOptions, storage=one["storage"], conf=one["conf"]),
            [Change("change", subject)],
            item=one["storage"],
        )
        yield Unknown(subject) if host.run.planning else call
