# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storage on the disks of a single machine."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ....module_utils.core.findings import Finding, missing
from ....module_utils.storage import luns, shared_lvm
from ....module_utils.storage.datasets import declared as declared_datasets
from ....module_utils.storage.datasets import properties
from ....module_utils.storage.file_systems import CLASSES, CONSENTS, FileSystem, check
from ....module_utils.storage.iscsi import declared as declared_logins
from ....module_utils.storage.resources import storage_bases
from ....module_utils.storage.resources.storage import Storage
from ...common.findings import Place
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import readable
from .. import claims as disk_claims


def checked(host: Host, variable: str) -> tuple[list[FileSystem], list[Finding]]:
    disks = [one for one in host.get(variable, ()) if isinstance(one, Mapping)]
    wanted = [FileSystem.from_config(one) for one in disks if one.get("name") and one.get("devices")]
    findings = [replace(finding.inside(variable), host=host.name) for finding in check(wanted)]
    for index, one in enumerate(disks):
        findings += [
            Place(host.name, f"{variable}[{one.get('name') or index}].{option}").wrong(
                "a stable path such as /dev/disk/by-id/…", device
            )
            for option in ("devices", *CLASSES)
            for device in one.get(option) or ()
            if not str(device).startswith("/dev/disk/by-")
        ]
    return wanted, findings


def local_storages(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        yield from checked(host, "pve_storage_local")[1]


def shared_disks(inventory: Inventory) -> Iterator[Finding]:
    """Hosts that each take one LUN for their own would overwrite each other's data. Preflight resolves the other names."""
    owners: dict[str, Place] = {}
    for host in inventory.all():
        for path, device in disk_claims.claims(host.values):
            place, wwn = Place(host.name, path), luns.wwn(device)
            identity = wwn or disk_claims.san_path(device)
            if identity and (other := owners.setdefault(identity, place)).host != host.name:
                problem = f"{device} {'is' if wwn else 'may be'} the same disk as in {other.path} on {other.host}"
                # Preflight refuses it if the hosts really share the disk.
                osds = all(one.path.startswith("pve_ceph_osds") for one in (place, other))
                yield place.finding(problem, luns.HINT, warning=osds or not wwn)


def consents(inventory: Inventory) -> Iterator[Finding]:
    """One list may serve all hosts, so a name only has to be a pool of one of them."""
    items = [one for host in inventory for _place, one in host.items("pve_storage_local")]
    pools = {str(one.get("name")) for one in items if one.get("type") == "zfs"}
    for host in inventory:
        for place, name in (entry for option in CONSENTS for entry in host.items(f"pve_storage_{option}")):
            if name not in pools:
                yield place.finding(f"{missing('ZFS pool', name, pools)} in pve_storage_local")


def shared_groups(inventory: Inventory) -> Iterator[Finding]:
    """Shared LUNs are nobody's own disks, and other variables do not define their storages differently."""
    claimed = {
        luns.wwn(device): f"{path} on {host.name}"
        for host in inventory.all()
        for path, device in disk_claims.claims(host.values)
    }
    local = {one.get("name") for host in inventory for _place, one in host.items("pve_storage_local")}
    for host in inventory:
        items = [one for _place, one in host.items("pve_storage_shared") if {"name", "wwid"} <= one.keys()]
        wanted = list(map(shared_lvm.Group.from_config, items))
        findings = list(shared_lvm.check(wanted))
        for one in wanted:
            if (wwn := luns.wwn(f"dm-uuid-mpath-{one.wwid}")) and wwn in claimed:
                findings.append(one.finding("wwid", f"the same LUN as in {claimed[wwn]}"))
            if taken := sorted(local & {one.name, one.vgname}):
                findings.append(one.finding("name", f"{taken[0]} is also a name in pve_storage_local"))
            findings += _defined(host, one)
        yield from (replace(finding.inside("pve_storage_shared"), host=host.name) for finding in findings)


def _defined(host: Host, group: shared_lvm.Group) -> Iterator[Finding]:
    item, state = readable(host, Storage()).get(group.name), host.get("pve_storage_state", "merged")
    if item is None:
        return
    needed = {"type": "lvm", "vgname": group.vgname, "shared": True, "base": None}
    # only merged leaves the storage shared without being told
    given = {**needed, **({} if state == "merged" else {"shared": False}), **item}
    if state == "deleted":
        yield group.finding("name", "pve_storage_definitions removes this storage")
    elif wrong := [option for option, value in needed.items() if given[option] != value]:
        hint = f"It needs type: lvm, vgname: {group.vgname} and shared: true, without base"
        yield group.finding("name", f"pve_storage_definitions has this storage with another {wrong[0]}", hint)


def bases(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        if host.get("pve_storage_state") != "deleted":
            for finding in storage_bases.warn_of_shared_bases(readable(host, Storage())):
                yield replace(finding.inside("pve_storage_definitions"), host=host.name)


def datasets(inventory: Inventory) -> Iterator[Finding]:
    yield from _datasets(list(inventory), "pve_storage_datasets")
    yield from _datasets(list(inventory.servers.values()), "pbs_server_datasets")


def _datasets(hosts: list[Host], variable: str) -> Iterator[Finding]:
    """One list of consents may serve all hosts."""
    absent = set()
    for host in hosts:
        items, findings = declared_datasets.parse(one for _place, one in host.items(variable))
        for item in items:
            if item.absent:
                absent.add(item.name)
            for name in item.values:
                if properties.is_native(name) and name not in properties.KNOWN:
                    # a newer ZFS may have it
                    findings.append(
                        item.finding("properties", missing("property", name, properties.KNOWN), warning=True)
                    )
        yield from (replace(finding.inside(variable), host=host.name) for finding in findings)
    for host in hosts:
        for place, name in host.items(f"{variable}_remove"):
            if name not in absent:
                problem = f"{missing('dataset', name, absent)} with state: absent in {variable}"
                yield place.finding(problem, "Nothing is destroyed for this name", warning=True)


def iscsi_logins(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        _logins, findings = declared_logins.parse(one for _place, one in host.items("pve_storage_iscsi_logins"))
        yield from (replace(finding.inside("pve_storage_iscsi_logins"), host=host.name) for finding in findings)


RULES = (local_storages, shared_disks, consents, shared_groups, bases, datasets, iscsi_logins)
