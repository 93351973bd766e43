# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""CephFS: PVE/API2/Ceph/FS.pm to create it, and the monitors for what the API lacks, or has only in Proxmox VE 9.

- POST /nodes/NODE/ceph/fs/NAME needs a standby MDS and creates the pools NAME_data and NAME_metadata. It refuses to continue
  if one of them exists, so what an interrupted run left is completed here.
- With add-storage, its task waits only 10 seconds for the MDS. So the storage has a call of its own.
- 8.4 has no DELETE. That of 9.2 runs C(fs rm), which Ceph refuses while an MDS is active, and then removes the pools. Here it is
  C(fs fail), C(fs rm), and the pools by their own API, for both.
"""

from __future__ import annotations

import errno
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...apt import ceph_keys
from ...core.errors import Timeout
from ...core.findings import Finding, Invalid, listed
from ...core.wait import Deadline
from ...definitions.kinds import BOOL, INT, SET
from ...definitions.resource import Field, Item
from ...view.cluster import ClusterView
from ..connection import CephError
from ..health import CephWait
from . import pool_flags
from .common import REMOVE_STORAGES, CephResource, name_taken, other_keys, other_storages
from .pool_defaults import completed, default_sizes
from .pools import CephPool

ACTIVE_SECONDS = 120
# Ceph counts a client for some seconds after it has unmounted
UNMOUNTED_SECONDS = 20
_LISTED = ("name", "metadata_pool", "metadata_pool_id", "data_pools", "data_pool_ids")


class CephFs(CephResource):
    name = "CephFS"
    plural = "CephFS file systems"
    module = "ceph_fs"
    removal = "all its files are lost"
    variable = "pve_ceph_filesystems"
    essentials = {"add_storage": "with a storage"}
    peers = ("pve_ceph_fs",)
    description = (
        "Creates, extends and removes CephFS file systems, and waits until each has an active metadata server (MDS).",
        "Proxmox creates the pools C(NAME_data) and C(NAME_metadata) for each. To change their settings, use"
        " M(baremetal.proxmox.ceph_pool).",
    )
    notes = (
        "A new file system requires a standby MDS, see M(baremetal.proxmox.ceph_mds).",
        "Removing a file system destroys its pools and all data, and removes its storage definition. Disable the storage and"
        " unmount the file system on all nodes first.",
    )
    examples = """
- name: Create a file system for templates and backups
  baremetal.proxmox.ceph_fs:
    config:
      - {name: cephfs, pg_num: 64, add_storage: true}

- name: Remove a file system and its data
  baremetal.proxmox.ceph_fs:
    config:
      - name: cephfs
    state: deleted
    allow_remove: [cephfs]
"""

    path = "/nodes/{node}/ceph/fs"
    reported = ("pools", "storages")
    harmless = ("max_mds",)
    key = Field(
        "name",
        "Name of the file system.",
        pattern=r"[^:/\s]+",
        meaning="a file system name (without spaces, colons and slashes)",
    )
    fields = (
        Field(
            "pg_num",
            "Number of placement groups of the first data pool, V(128) by default. The metadata pool gets a quarter of that"
            " number.",
            INT,
            transient=True,
            limits=(8, 32768),
        ),
        Field(
            "data_pools",
            "Additional data pools, which must exist. Use directory layouts to store files in them. A data pool cannot be"
            " detached later.",
            SET,
            refers=CephPool,
            generated=True,
        ),
        Field(
            "add_storage",
            "Create a storage definition with the name of the file system, unless the file system already has a storage"
            " definition. V(false) does not remove an existing definition.",
            BOOL,
            generated=True,
        ),
    )
    guarded = True
    options = {"remove_storages": REMOVE_STORAGES}
    workers = frozenset({"cephfscreate", "cephcreatepool", "cephdestroypool"})

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        filesystems = api.command("fs ls")
        dump = api.command("fs dump") if filesystems else {"filesystems": []}
        default = self._default(dump)
        ranks = {one["mdsmap"]["fs_name"]: one["mdsmap"].get("max_mds", 1) for one in dump["filesystems"]}
        storages = [one.settings for one in ClusterView(api).storages.list_of_ceph("cephfs")]
        for one in filesystems:
            first, *more = one["data_pools"]
            found = [entry for entry in storages if entry.get("fs-name", default) == one["name"]]
            row = {"name": one["name"], "data_pools": more, "pools": [one["metadata_pool"], first, *more]}
            row |= {"max_mds": ranks[one["name"]]} if ranks.get(one["name"], 1) != 1 else {}
            row["unsupported"] = other_keys(one, _LISTED)
            yield {**row, "storages": found, **({"add_storage": True} if found else {})}

    @staticmethod
    def _default(dump: Mapping[str, Any]) -> str | None:
        """The file system of storages that name none."""
        known = {one["id"]: one["mdsmap"]["fs_name"] for one in dump["filesystems"]}
        return known.get(dump.get("default_fscid"))

    # -- planning

    def prepare(self, values: Item, present: Item | None) -> Item:
        if not values.get("add_storage"):
            # existing definitions belong to the module storage
            values.pop("add_storage", None)
        attached = set(present.get("data_pools") or ()) if present and "data_pools" in values else set()
        if lost := sorted(attached - set(values.get("data_pools") or ())):
            hint = "List it as well. To detach it and lose its data, use 'ceph fs rm_data_pool'"
            raise Invalid(f"{listed(lost)} cannot be detached", hint, "data_pools")
        return values

    def check(self, item: Item) -> Iterable[Finding]:
        number = item.get("pg_num") or 0
        if number >= 32 and number % 4:
            hint = "Proxmox gives a quarter of them to the metadata pool"
            yield Finding("pg_num", f"expected a multiple of 4, found {number}", hint)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        created = [change for change in changes if change.action == "create"]
        standbys = len(api.command("fs dump").get("standbys", [])) if created else 0
        for change in created[standbys:]:
            problem = f"{len(created)} new file systems need as many standby MDS, found {standbys}"
            if len(created) == 1:
                problem = "a new file system needs a standby MDS, found none"
            yield change.finding("", problem, "Create an MDS first (module ceph_mds)", pending=True, absent="MDS")
        for change in changes:
            if change.to_set.get("add_storage"):
                yield from name_taken(api, change, "add_storage", self._is_on)
            if change.action == "delete":
                pools = listed(change.present.raw["pools"])
                notice = change.finding("", f"removed with all data in its pools {pools}", warning=True)
                own = [
                    one for one in api.command("osd dump")["pools"] if one["pool_name"] in change.present.raw["pools"]
                ]
                yield from [*pool_flags.check_removal(change, pool_flags.read(own)), *self._in_use(api, change)] or [
                    notice
                ]

    @staticmethod
    def _is_on(storage: Mapping[str, Any], name: str) -> bool:
        return storage["type"] == "cephfs" and storage.get("fs-name") == name

    def _in_use(self, api: Any, change: Any) -> Iterator[Finding]:
        """As Proxmox: an active storage is mounted on the nodes, and would hang there."""
        name, storages = change.key, change.present.raw["storages"]
        problem = "cannot be deleted: used by storage "
        if enabled := sorted(one["storage"] for one in storages if not int(one.get("disable") or 0)):
            hint = "Disable it (module storage), and unmount it on all nodes"
            yield change.finding("", f"{problem}{listed(enabled)}", hint)
            return
        if others := other_storages(api, name, (one["storage"] for one in storages)):
            hint = "Remove the storage definition first (module storage)"
            yield change.finding("", f"{problem}{listed(others)}", hint)
        try:
            Deadline(UNMOUNTED_SECONDS).until("no client", lambda: self._unmounted(api, name), interval=1.0)
        except Timeout as error:
            problem = f"cannot be deleted: mounted by {error.last_seen} clients"
            yield change.finding("", problem, "Unmount it there. 'ceph fs status' lists the clients")

    @staticmethod
    def _unmounted(api: Any, name: str) -> tuple[bool, int]:
        """And the number of clients. The MDS reports it to the manager only every few seconds."""
        count = sum(row["clients"] for row in api.command("fs status", fs=name)["clients"] if row["fs"] == name)
        return count == 0, count

    def explain(self, item: Item, reason: str) -> str | None:
        if "Metadata Server (MDS) found" in reason:
            return "Create an MDS first (module ceph_mds). Each file system needs one of its own."
        if "already contains some objects" in reason:
            return (
                f"The pools of a former file system {item['name']} still exist. Remove them (module ceph_pool), or choose"
                " another name."
            )
        return ceph_keys.explain(reason)

    # -- writing

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        name = change.key
        settings = {"pg_num": form["pg_num"]} if "pg_num" in form else {}
        data, metadata = f"{name}_data", f"{name}_metadata"
        existing = {data, metadata} & set(api.command("osd pool ls"))
        if existing:
            for pool in (data, metadata):
                if pool not in existing:
                    given = {"pg_autoscale_mode": "on", **(settings if pool == data else {})}
                    api.post(CephPool.path, name=pool, application="cephfs", **completed(given, default_sizes({})))
            # Ceph itself refuses pools that contain data
            api.tell("fs new", fs_name=name, metadata=metadata, data=data)
        else:
            api.post(self.address(name), **settings)
        self.update(api, change, form)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        name = change.key
        attached = set(change.present.values.get("data_pools") or ()) if change.present else set()
        for pool in sorted(set(change.to_set.get("data_pools") or ()) - attached):
            api.tell("fs add_data_pool", fs_name=name, pool=pool)
        CephWait(api.ceph, ACTIVE_SECONDS).mds(name)
        if change.to_set.get("add_storage") and ClusterView(api).storages.get(name).type != "cephfs":
            content = "backup,iso,vztmpl"
            api.post("/storage", storage=name, type="cephfs", content=content, **{"fs-name": name})

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        name, row = change.key, change.present.raw
        try:
            api.tell("fs fail", fs_name=name)
        except CephError as error:
            if error.errno != errno.EPERM:
                raise
            # with MDS_TRIM or MDS_CACHE_OVERSIZED, Ceph warns of a slow recovery, which a removed file system never needs
            api.tell("fs fail", fs_name=name, yes_i_really_mean_it=True)
        try:
            api.tell("fs rm", fs_name=name, yes_i_really_mean_it=True)
        except CephError as error:
            # if the answer was lost, the pools must not stay behind
            if not error.transient or any(one["name"] == name for one in api.command("fs ls")):
                raise
        for storage in row["storages"]:
            api.delete(f"/storage/{storage['storage']}")
        for pool in row["pools"]:
            api.delete(CephPool().address(pool))
