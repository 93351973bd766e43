# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storage on the disks of a single machine: file systems, ZFS pools and volume groups.

Both products create them (src/api2/node/disks/*.rs, PVE/API2/Disks/*.pm), and refuse disks that are in use. These modules only
format disks that are empty in every respect, and check all of them before they change any. They never wipe a disk.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from ..api.client import Client
from ..api.connection import Api
from ..api.product import BACKUP_SERVER
from ..ceph.osd.disks import Disks
from ..core import variables
from ..core.errors import ApiError, NotInstalled, ProxmoxError, TaskError, Timeout
from ..core.findings import Finding, listed
from ..definitions import mismatches
from ..definitions.changes import refuse
from ..guest_config.storages import Storage
from ..hardware.zfs import vdevs
from ..lease import losses
from ..lease.lost_node import advice
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from . import btrfs, luns, mount_unit, mounted_layout, takeover, zpool, zpool_import, zpool_layout
from .file_systems import FileSystem, check, unusable
from .mount_points import MOUNTS, NODE_MOUNTS
from .zpool_extension import Attachment, NewVdev

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule
    from .take_back import Step as TakeBackStep

WORKERS = frozenset({"dircreate", "zfscreate", "lvmcreate", "lvmthincreate"})
_API = "/nodes/{node}/disks"

Storages = Mapping[str, Storage]


@dataclass(frozen=True)
class DiskPlan:
    """C(missing) do not exist yet. C(steps) import and change ZFS pools, take over datastores, and start mounts."""

    missing: list[FileSystem]
    steps: list[zpool.AnyStep | TakeBackStep | takeover.Mount | mount_unit.Start]
    warnings: list[Finding]
    mismatches: list[mismatches.Mismatch]


def plan(
    api: Api | None,
    disks: Disks,
    wanted: Sequence[FileSystem],
    known: Storages | None = None,
    reinstalled: str = "",
    pools: Sequence[str] = (),
) -> DiskPlan:
    """C(api) is None before the installation. C(reinstalled): the node's name. Raises C(Refused) with every finding.

    C(pools): further ZFS pools that a reinstalled node takes back.
    """
    refuse([one.inside(variables.name("config")) for one in check(wanted)])
    existing = _existing(api, wanted)
    steps: list[zpool.AnyStep | TakeBackStep | takeover.Mount | mount_unit.Start] = []
    findings: list[Finding] = []
    missing = []
    differing: list[mismatches.Mismatch] = []
    survivors = _survivors(disks, wanted, existing, reinstalled) if reinstalled else {}
    for one in wanted:
        if one.name in survivors:
            for survived in survivors[one.name]:
                (findings if isinstance(survived, Finding) else steps).append(survived)
            continue
        if one.name not in existing and takeover.candidate(disks, one):
            for taken in takeover.plan(disks, one):
                (findings if isinstance(taken, Finding) else steps).append(taken)
            continue
        if one.name not in existing and zpool_import.waiting(disks, one):
            for entry in zpool_import.plan(disks, one):
                (findings if isinstance(entry, Finding) else steps).append(entry)
            continue
        if one.name in existing and (stopped := mount_unit.plan(disks, one)):
            (findings if isinstance(stopped, Finding) else steps).append(stopped)
            continue
        wrong = list((_misplaced if one.name in existing else _taken)(disks, one))
        findings += wrong
        if one.name not in existing:
            missing.append(one)
            steps += zpool.added(one)
        elif api and one.kind == "zfs" and not wrong:
            tree = api.get(f"{_API}/zfs/{one.name}")
            compared = list(zpool.compare(tree, disks, one))
            for found in compared:
                (findings if isinstance(found, Finding) else steps).append(found)
            # an extension changes the layout, and has checked it
            if not any(isinstance(found, (Attachment, NewVdev)) for found in compared):
                differing += zpool_layout.list_mismatches(disks.machine, one, vdevs(tree))
        elif one.mounted and not wrong:
            differing += mounted_layout.list_mismatches(disks, one)
    if not reinstalled:
        findings = [_name_recovery(disks, wanted, finding) for finding in findings]
    findings = [one.inside(variables.name("config")) for one in [*findings, *_other_type(wanted, known or {})]]
    refuse([one for one in findings if not one.warning])
    if api and reinstalled:
        for other in _unlisted_pools(api, disks, wanted, reinstalled, pools):
            (findings if isinstance(other, Finding) else steps).append(other)
    return DiskPlan(missing, steps, findings, differing)


def _name_recovery(disks: Disks, wanted: Sequence[FileSystem], finding: Finding) -> Finding:
    """A refused disk must not seem foreign while the recovery of this node has yet to take it back."""
    item = next((one for one in wanted if finding.path == f"[{one.name}].devices"), None)
    if item is None or finding.warning:
        return finding
    present = [disk for disk in map(disks.find, item.devices) if disk]
    signatures = [entry.get("type") for disk in present for entry in disk.contents]
    if not (item.kind in signatures or any(map(item.on, present))):
        return finding
    node = disks.machine.hostname
    if node not in losses.list_rejoining(disks.machine):
        return finding
    hint = f"The disk holds the data of {node}, whose recovery is not finished. Do not wipe it. {advice(node)}"
    return replace(finding, hint=hint)


def _survivors(
    disks: Disks, wanted: Sequence[FileSystem], existing: set[str], node: str
) -> dict[str, list[TakeBackStep | Finding]]:
    """What the items need whose disks a reinstalled node has kept, by their names."""
    # a comparison is only sent with it if it has this option (shipping/subjects.py)
    from . import take_back

    found = {one.name: take_back.plan(disks, one, node, exists=one.name in existing) for one in wanted}
    return {name: entries for name, entries in found.items() if entries is not None}


def _unlisted_pools(
    api: Api, disks: Disks, wanted: Sequence[FileSystem], node: str, named: Sequence[str]
) -> Iterator[TakeBackStep | Finding]:
    from . import take_back

    settled = {*_names("zfs", _rows(api, "zfs")), *(one.name for one in wanted if one.kind == "zfs")}
    return take_back.unlisted_pools(disks, ClusterView(api).storages.by_name.values(), node, settled, named)


def create(api: Api, disks: Disks, missing: Sequence[FileSystem]) -> None:
    for number, one in enumerate(missing):
        # the API creates one vdev
        paths = [disks.real(device) for device in (one.layout[1][0] if one.vdevs else one.devices)]
        # Proxmox Backup Server wants the names of disks
        server = one.mounts == MOUNTS
        names = [path.rpartition("/")[2] for path in paths] if server else paths
        single = {"disk" if server else "device": names[0]}
        try:
            if one.kind == "zfs":
                options = dict(one.options)
                if draid := options.pop("draid", None):
                    given = {name: draid[name] for name in ("data", "spares") if draid.get(name) is not None}
                    options["draid-config"] = ",".join(f"{name}={value}" for name, value in given.items())
                api.post(f"{_API}/zfs", name=one.name, devices=",".join(names), raidlevel=one.raidlevel, **options)
            elif one.kind == "btrfs":
                btrfs.create(disks, one)
            elif one.kind in ("lvm", "lvmthin"):
                api.post(f"{_API}/{one.kind}", name=one.name, **single)
            else:
                api.post(f"{_API}/directory", name=one.name, **single, filesystem=one.kind)
        except ProxmoxError as error:
            if isinstance(error, (TaskError, Timeout)):
                error.message = f"{variables.name('config')}[{one.name}]: {error.message}"
                error.hint = f"Check {listed(one.devices)}, which may be partly set up. This module never wipes a disk."
                error.fields["changed"] = True
            elif number:
                error.fields["changed"] = True
            raise


def storages(api: Api | None, wanted: Sequence[FileSystem]) -> Storages:
    """Those of the cluster that have the name of an item. A backup server has none."""
    names = {one.name for one in wanted if one.mounts == NODE_MOUNTS}
    return (
        {name: one for name, one in ClusterView(api).storages.by_name.items() if name in names} if api and names else {}
    )


def _other_type(wanted: Sequence[FileSystem], known: Storages) -> Iterator[Finding]:
    for one in wanted:
        if one.name in known and known[one.name].type != one.definition["type"]:
            yield one.finding("name", f"the cluster has a storage of this name, of type {known[one.name].type}")


def unlisted(node: str, wanted: Sequence[FileSystem], known: Storages) -> list[FileSystem]:
    """Those that are no storage of the cluster yet, or not on this node."""
    return [
        one
        for one in wanted
        if one.mounts == NODE_MOUNTS and (one.name not in known or not known[one.name].is_defined_for(node))
    ]


def publish(api: Api, missing: Sequence[FileSystem], known: Storages) -> None:
    """Other nodes and settings of a storage stay as they are."""
    for one in missing:
        if one.name in known:
            nodes = sorted({*known[one.name].nodes, api.client.node})
            api.put(f"/storage/{one.name}", nodes=",".join(nodes))
        else:
            api.post("/storage", storage=one.name, **one.definition, nodes=api.client.node)


def _existing(api: Api | None, wanted: Sequence[FileSystem]) -> set[str]:
    """The names of all that the server has, including those that an interrupted run started to create."""
    if api is None:
        return set()
    # a comparison that finds them all has nothing to wait for
    if api.only_compares and (names := _list_names(api, wanted)).issuperset(one.name for one in wanted):
        return names
    api.finish(WORKERS)
    return _list_names(api, wanted)


def _list_names(api: Api, wanted: Sequence[FileSystem]) -> set[str]:
    needed = {one.kind if one.kind in ("zfs", "lvm", "lvmthin") else "directory" for one in wanted}
    return {name for kind in sorted(needed) for name in _names(kind, _rows(api, kind))}


def _rows(api: Api, kind: str) -> Any:
    try:
        return api.get(f"{_API}/{kind}")
    except ApiError as error:
        # in check mode, before the role pve_host installs it
        if "zfsutils-linux not installed" in str(error):
            return []
        raise


def _names(kind: str, answer: Any) -> Iterator[str]:
    for row in answer["children"] if kind == "lvm" else answer:
        if kind == "directory":
            # Proxmox VE has no name here, and that of Proxmox Backup Server starts with a slash since 3.3
            yield str(row["path"]).removeprefix(f"{MOUNTS}/").removeprefix(f"{NODE_MOUNTS}/")
        elif kind != "lvmthin":
            yield str(row["name"])
        elif row["lv"] == row["vg"]:
            yield str(row["lv"])


def _misplaced(disks: Disks, one: FileSystem) -> Iterator[Finding]:
    """An existing file system has to be mounted, and on the disks that are listed."""
    found = [disk.name for disk in disks.all.values() if one.on(disk)]
    others = [device for device in one.devices if (disk := disks.find(device)) is None or not one.on(disk)]
    if one.kind == "zfs" and (len(others) < len(one.devices) or one.replace_healthy):
        # some may be dead or new
        others = []
    elif one.kind == "btrfs":
        # dead ones do not exist
        others = [device for device in others if disks.find(device)]
    if not found:
        if one.mounted:
            yield one.finding("", f"exists, but is not mounted on {one.path}", "Check its mount unit")
        else:
            yield one.finding("", "exists, but none of its disks can be found")
    elif others:
        yield one.finding(
            "devices", f"the storage already exists on {listed(found)}, but the inventory lists {listed(others)}"
        )


def _taken(disks: Disks, one: FileSystem) -> Iterator[Finding]:
    if one.kind == "btrfs" and btrfs.unmounted(disks, one):
        return
    for option, devices in one.groups.items():
        yield from unusable(disks, one, option, devices)


def set_up_disks(
    module: RunningModule,
    client: Client,
    wanted: Sequence[FileSystem],
    *,
    on_mismatch: str,
    reinstalled: str = "",
    pools: Sequence[str] = (),
) -> dict[str, Any]:
    """Return the result of C(node_storage) or C(pbs_disk). See C(plan)."""
    if not client.installed and not module.check_mode:
        product = client.product
        hint = f"Install it first (role {product.role})."
        raise NotInstalled(f"{product.title} is not installed on this host.", hint=hint)
    api = Api(client) if client.installed else None
    if api:
        api.only_compares = module.check_mode
    present = Disks(Machine())
    known = storages(api, wanted)
    planned = plan(api, present, wanted, known, reinstalled, pools)
    for warning in planned.warnings:
        module.warn(f"{warning}.")
    # the installer has made a storage in the pool that the node boots from
    boot = {
        one.name
        for one in wanted
        if one.kind == "zfs" and any(one.on(disk) for disk in present.all.values() if disk.facts["boot"])
    }
    added = unlisted(client.node if api else "", [one for one in wanted if one.name not in boot], known)
    if api:
        imported = [step.pool for step in planned.steps if isinstance(step, zpool_import.Import)]
        joined = [one for one in wanted if one.name in known and one in (*added, *planned.missing, *imported)]
        refuse(
            [
                found.inside(variables.name("config"))
                for one in joined
                for found in luns.taken(api, present, one, known[one.name])
            ]
        )
    if api and not module.check_mode:
        create(api, present, planned.missing)
        for step in planned.steps:
            step.run(present.machine)
        publish(api, added, known)
    created = [one.summary() for one in [*planned.missing, *planned.steps]]
    created += [one.summary("add") for one in added if one not in planned.missing]
    wwns = {} if client.product is BACKUP_SERVER else {"wwns": luns.claimed(present, wanted)}
    result = {"changed": bool(created), "changes": created, **wwns, "diff": {"before": [], "after": created}}
    fails = on_mismatch == "fail" and not reinstalled
    return mismatches.report_mismatches(module, planned.mismatches, result, fails=fails)
