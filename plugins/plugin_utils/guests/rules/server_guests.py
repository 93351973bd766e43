# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup servers that are guests of the cluster."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import Finding
from ...common.switches import read_switch
from ...inventory.inventory import Host, Inventory
from ..all_entries import Described
from ..entry import Entry

_REMOTE = ("nfs", "nfs4", "cifs")


def judged(inventory: Inventory, node: Host, described: Described) -> Iterator[Finding]:
    """For C(node), whose list of guests is C(described)."""
    guests = described.by_address() if inventory.servers else {}
    for server in inventory.servers.values():
        entry = guests.get(server.get("pbs_server_address"))
        if entry and server.name not in inventory.hosts:
            yield from _of_guest(node, server, entry)


def _of_guest(node: Host, server: Host, entry: Entry) -> Iterator[Finding]:
    path = f"pve_guests[{entry.name}]"
    remote = [one for _place, one in server.items("pbs_server_mounts") if (one.get("fstype") or "nfs") in _REMOTE]
    if any(one["host"] == server.name for _place, one in node.items("pve_backup_storages")):
        lost = "it is lost with the cluster" if remote else "it is lost with the cluster, and so are its backups"
        hint = "Keep this inventory and the encryption keys elsewhere" if remote else "Put its datastore on NFS"
        problem = f"is the backup server {server.name}, so {lost}"
        yield Finding(path, problem, f"{hint}, and sync to a server outside", warning=True)
    if remote and entry.kind == "container" and read_switch(entry.item.get("unprivileged", True)):
        problem = f"an unprivileged container cannot mount {remote[0]['src']} for {server.name}"
        yield Finding(path, problem, "Use a VM, or unprivileged: false with features: {mount: [nfs]}", warning=True)
    if entry.kind == "container" and server.get("pbs_server_interfaces"):
        yield Finding(path, f"Proxmox VE writes its interfaces, so {server.name} cannot have pbs_server_interfaces")
