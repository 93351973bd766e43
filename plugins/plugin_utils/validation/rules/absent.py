# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables that need or define an absent item, without being a reference of a resource. Each run would undo the last."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.access.pools import Pool
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.resource import Resource
from ....module_utils.pbs.resources.access import User
from ....module_utils.pbs.resources.datastores import Datastore
from ....module_utils.storage.resources.storage import Storage
from ...inventory.inventory import Host, Inventory
from ...inventory.presence import PLACEMENT
from ...inventory.resources import COMMON, needs_absent

# The variable, the key of its items, the text in front of the name, and what it names.
# Proxmox removes the ACL entries of a pool, storage or datastore with it.
_USES: tuple[tuple[str, str, str, type[Resource]], ...] = (
    ("pve_access_acls", "path", "/pool/", Pool),
    ("pve_access_acls", "path", "/storage/", Storage),
    ("pbs_server_acls", "path", "/datastore/", Datastore),
    ("pve_storage_local", "name", "", Storage),
    ("pve_storage_shared", "name", "", Storage),
    ("pve_backup_storages", "storage", "", Storage),
    ("pve_ceph_external", "storage", "", Storage),
)
# Without these daemons, no step would remove the absent items of the lists
_REMOVED_THROUGH = {
    "pve_ceph_mons": ("pve_ceph_settings", "pve_ceph_crush_rules", "pve_ceph_pools", "pve_ceph_filesystems"),
    "pve_ceph_rgw": ("pve_ceph_rgw_users", "pve_ceph_rgw_buckets"),
}


def uses(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        if host.absent:
            yield from _on_host(host)
            yield from _placement(host)
            yield from _ceph_storages(host)
            yield from _ceph_daemons(host)
        for place, storage in host.items("pve_backup_storages"):
            if server := inventory.servers.get(str(storage.get("host"))):
                yield from needs_absent(server, place, Datastore, str(storage.get("datastore")))
                yield from needs_absent(server, place, User, str(host.get("pve_backup_user")))


def _on_host(host: Host) -> Iterator[Finding]:
    for variable, key, prefix, target in _USES:
        for place, item in host.items(variable):
            text = str(item.get(key, ""))
            if text.startswith(prefix):
                yield from needs_absent(host, place.inside(key), target, text.removeprefix(prefix))


def _ceph_storages(host: Host) -> Iterator[Finding]:
    for variable, option in (("pve_ceph_pools", "add_storages"), ("pve_ceph_filesystems", "add_storage")):
        for place, item in host.items(variable) if host.get(f"{variable}_state") != "deleted" else ():
            adds = item.get("erasure_coding") if item.get(option) is None else item[option]
            if adds and needs_absent(host, place, Storage, str(item.get("name"))):
                problem = f"creates the storage `{item['name']}`, which has state: absent"
                yield place.finding(problem, f"Set {option}: false")


def _ceph_daemons(host: Host) -> Iterator[Finding]:
    for daemons, variables in _REMOVED_THROUGH.items():
        if host.get(daemons) or daemons in host.broken:
            continue
        for variable in filter(host.absent.get, variables):
            hint = "Keep it until a run has removed them, and then delete these items"
            yield host.place(variable).finding(f"{daemons} is required to remove the absent items", hint)


def _placement(host: Host) -> Iterator[Finding]:
    absent = {item["name"] for item in host.absent.get(PLACEMENT, {}).values()}
    for place, item in host.items(PLACEMENT):
        if item["name"] in absent:
            yield place.finding(f"`{item['name']}` is both present and absent")


def same_on_all_nodes(inventory: Inventory) -> Iterator[Finding]:
    """Only one node configures the cluster, so the absent items of another one would be ignored."""
    for variable in (*COMMON, PLACEMENT):
        hosts = [host for host in inventory if variable not in host.broken]
        for host in hosts[1:]:
            if host.absent.get(variable) != hosts[0].absent.get(variable):
                problem = f"its absent items differ from those of {hosts[0].name}"
                yield host.place(variable).finding(problem, "It must be the same on all nodes")


RULES = (uses, same_on_all_nodes)
