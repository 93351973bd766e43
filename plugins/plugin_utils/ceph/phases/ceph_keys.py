# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which stale keys of storages a run renews: those of the storages that it adds with a pool or a file system."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.ceph.options import StorageKeyOptions
from ....module_utils.core.effects import Change
from ...common.switches import read_switch
from ...inventory.values import arguments
from ...steps.context import Host
from ...steps.model import Call, Note, Work
from ..status import first_answer
from .ceph_cluster import nodes, plan


def _list_added_storages(host: Host) -> Iterator[str]:
    for variable, option in (("pve_ceph_pools", "add_storages"), ("pve_ceph_filesystems", "add_storage")):
        for item in host.values.get(variable, ()):
            is_coded = item.get("erasure_coding") or item.get("erasure-coding")
            if is_coded if item.get(option) is None else read_switch(item[option]):
                yield item["name"]


def renewals(host: Host) -> Work:
    """A key that the inventory gives to a storage is the user's to change."""
    ceph = first_answer(node.get("ceph", {}) for node in nodes(host).values() if node) or {}
    stale = ceph.get("stale_keys", ())
    if not stale:
        return
    with_keys = {item.get("storage") for item in host.values.get("pve_storage_definitions", ()) if item.get("keyring")}
    own = set(_list_added_storages(host)) - with_keys
    names = [key["storage"] for key in stale if key["renewable"] and key["storage"] in own]
    for key in stale:
        if key["storage"] not in names:
            yield Note(
                f"Ceph no longer accepts the key of storage {key['storage']} in {key['path']}."
                " See 'Renew the keys of storages' in docs/ceph.md"
            )
    if names and (first := plan(host).first):
        changes = [Change("renew", f"the Ceph key of storage {name}") for name in names]
        yield Call(arguments(StorageKeyOptions, storages=names), changes, on=first)
