# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storage on the disks of a single machine."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ....module_utils.resources import luns
from ....module_utils.resources.file_systems import CLASSES, FileSystem, check
from ...common.findings import Place
from ...storage import disk_claims
from ..inventory import Host, Inventory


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
                # released inventories have this. Preflight refuses it if the hosts really share the disk.
                osds = all(one.path.startswith("pve_ceph_osds") for one in (place, other))
                yield place.finding(problem, luns.HINT, warning=osds or not wwn)


RULES = (local_storages, shared_disks)
