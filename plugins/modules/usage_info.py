#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: usage_info
short_description: Gather guests, capacity and backups of a cluster
version_added: 0.1.0
description:
  - Returns all guests with their latest backup, and how full nodes and storages are.
  - A single node answers for the whole cluster. On machines without Proxmox VE, all lists are empty.
options:
  settings:
    description: Also return RV(settings).
    type: bool
    default: false
    version_added: 0.8.0
  backup_max_age:
    description:
      - Also find out whether each guest has a backup of its own that is younger than this, such as V(2d). That takes a call to
        the storage for each guest.
    type: str
    version_added: 0.3.0
extends_documentation_fragment:
  - baremetal.proxmox.connection
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  platform:
    platforms: debian
    support: full
seealso:
  - module: baremetal.proxmox.node_info
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Read guests and backups
  baremetal.proxmox.usage_info:
  register: usage

- name: List running guests without a backup
  ansible.builtin.debug:
    msg: "{{ usage.guests | selectattr('status', 'eq', 'running') | rejectattr('backup') | map(attribute='name') }}"
"""

RETURN = r"""
nodes:
  description:
    - Nodes with C(node), C(status), C(uptime) in seconds, C(cpus), C(load) (0 to 1), C(memory) and C(memory_used) in bytes.
  returned: success
  type: list
  elements: dict
storages:
  description:
    - Storages with C(storage), C(type), C(nodes), C(size) and C(used) in bytes, and the C(status) V(available) or V(unknown).
    - A storage that is not shared has an entry for each node.
  returned: success
  type: list
  elements: dict
guests:
  description: All guests.
  returned: success
  type: list
  elements: dict
  contains:
    vmid:
      description: ID of the guest.
      type: int
    name:
      description: Name of the guest.
      type: str
    type:
      description: V(qemu) or V(lxc).
      type: str
    node:
      description: Node that the guest is on.
      type: str
    status:
      description: State, such as V(running) or V(stopped).
      type: str
    template:
      description: Whether it is a template.
      type: bool
    ha:
      description: State of the HA resource, null without HA.
      type: str
    cpus:
      description: Number of virtual CPUs.
      type: int
    memory:
      description: Memory in bytes.
      type: int
    disk:
      description: Size of the first disk in bytes.
      type: int
    scheduled:
      description: Whether a backup job includes the guest.
      type: bool
    backup:
      description:
        - Latest backup with C(storage), C(time) (seconds since 1970), C(size) in bytes, and C(verified), which is null before the
          first verification. Null without a backup.
      type: dict
    recent_backup:
      description:
        - Whether the guest has a backup younger than O(backup_max_age) that is readable, and not of another guest.
        - Null without that option, and if the configuration cannot be read.
      type: bool
      version_added: 0.3.0
    left_out:
      description:
        - Volumes and bind mounts that backups of the guest leave out, each with its C(slot), its C(path) in a container, and
          whether that is C(intended), which it is not for a mount point without the setting C(backup).
        - Null if the configuration cannot be read, as on a node that is offline.
      type: list
      elements: dict
      version_added: 0.3.0
    drill:
      description:
        - The C(time) of the last run of M(baremetal.proxmox.guest_drill), and its C(error) or null. Of the last one that passed,
          its time C(passed), the C(seconds) for the restore, and whether the copy was seen to boot, C(booted).
        - Null without a drill, and with O(api_host).
      type: dict
future_backups:
  description: Backups that are dated in the future, each with C(storage), C(backup) and C(time). None counts as the latest.
  returned: if there are any
  type: list
  elements: dict
  version_added: 0.3.0
settings:
  description:
    - What C(verify.yml) compares with the inventory, about firewalls, HA and replication. Its keys may change in any release.
  returned: with O(settings), unless O(api_host) is set
  type: dict
  version_added: 0.8.0
job_conflicts:
  description:
    - Backup jobs that remove each other's backups, or cannot back up some of their guests. Each entry has the ID of the first
      C(job), the C(problem) and a C(hint).
  returned: if there are any
  type: list
  elements: dict
  version_added: 0.8.0
errors:
  description: Storages whose backups could not be listed, with the reason.
  returned: success
  type: list
  elements: str
"""

import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api.client import CONNECTION_SPEC, Client
from ..module_utils.api.connection import Api
from ..module_utils.backups import gaps
from ..module_utils.backups.catalog import Catalog
from ..module_utils.catalog.usage import existing_losses, existing_risks
from ..module_utils.core import errors, units
from ..module_utils.core.errors import ApiError, InputError, ProxmoxError
from ..module_utils.core.findings import Invalid
from ..module_utils.core.secrecy.masking import Module
from ..module_utils.guest_config.guest import Guest
from ..module_utils.health import backups, capacity
from ..module_utils.machine.machine import Machine
from ..module_utils.restore.journal import Journal, State
from ..module_utils.view.cluster import ClusterView

Row = dict[str, Any]
_UNREAD: Row = {"left_out": None, "recent_backup": None}


def usage(client: Client, journal: State | None = None, since: float | None = None) -> dict[str, Any]:
    """Without the temporary copies of drills. C(since): the time of the oldest backup that is recent."""
    catalog = Catalog(ClusterView(Api(client)))
    journal = journal or State()
    copies = {vmid for vmid, one in journal.restores.items() if one.mark}
    rows = [row for row in capacity.resources(client) if row.get("vmid") not in copies]
    offline = capacity.offline(rows)
    guests = [row for row in rows if row["type"] in ("qemu", "lxc")]
    found, unscheduled = backups.read(client, rows), backups.unscheduled(client)
    conflicts = _read_conflicts(client, found.errors)
    return {
        "nodes": sorted((_node(row) for row in rows if row["type"] == "node"), key=lambda one: one["node"]),
        "storages": capacity.storages(rows),
        "guests": sorted(
            (
                {
                    **backups.guest(row, unscheduled, found.latest),
                    **(_UNREAD if row["node"] in offline else _coverage(catalog, row, since)),
                    "drill": _drill(row, journal),
                }
                for row in guests
            ),
            key=lambda one: one["vmid"],
        ),
        "errors": found.errors,
        **({"future_backups": found.future} if found.future else {}),
        **({"job_conflicts": conflicts} if conflicts else {}),
    }


def _read_settings(client: Client) -> Row:
    try:
        return existing_risks.read(Api(client))
    except ProxmoxError as error:
        return {"error": str(error)}


def _read_conflicts(client: Client, errors: list[str]) -> list[dict[str, str]]:
    """A token may lack the privileges to read jobs and pools."""
    try:
        return existing_losses.of_cluster(client)
    except ApiError as error:
        errors.append(f"backup jobs: {error}")
        return []


def _node(row: Row) -> Row:
    return {
        "node": row["node"],
        "status": row["status"],
        "uptime": int(row.get("uptime") or 0),
        "cpus": int(row.get("maxcpu") or 0),
        "load": float(row.get("cpu") or 0),
        "memory": int(row.get("maxmem") or 0),
        "memory_used": int(row.get("mem") or 0),
    }


def _coverage(catalog: Catalog, row: Row, since: float | None) -> Row:
    try:
        guest = gaps.in_force(catalog.view, Guest.from_row(row))
    except ProxmoxError:
        # it has just been moved or removed
        return _UNREAD
    undecided = gaps.undecided(guest)
    return {
        "left_out": [
            {"slot": one.slot, "path": one.path or None, "intended": one not in undecided}
            for one in gaps.left_out(guest)
        ],
        "recent_backup": None if since is None else catalog.recent(int(row["vmid"]), guest, since) is not None,
    }


def _drill(row: Row, journal: State) -> Row | None:
    """An earlier guest may have had its VMID. The list has no name for a new guest, and makes one up for a guest without."""
    found = journal.drills.get(int(row["vmid"]))
    if found is None or (found.name and row.get("name") not in (None, found.name)):
        return None
    return {key: value for key, value in asdict(found).items() if key != "name"}


def _since(max_age: str | None) -> float | None:
    try:
        return None if max_age is None else time.time() - units.read_age(max_age)
    except Invalid as error:
        raise InputError(f"{error.finding.inside('backup_max_age')}.") from None


def _reader(module: AnsibleModule) -> Client:
    """Also works without the HTTP library."""
    return Client.from_options(module.params, check_mode=True)


def run(connect: Callable[[AnsibleModule], Client] = _reader) -> None:
    options = {"backup_max_age": {"type": "str"}, "settings": {"type": "bool", "default": False}}
    module = Module(argument_spec={**CONNECTION_SPEC, **options}, supports_check_mode=True)

    def gather(module: AnsibleModule) -> dict[str, Any]:
        with closing(connect(module)) as client:
            found: Row = {"nodes": [], "storages": [], "guests": [], "errors": []}
            if client.installed:
                journal = None if module.params["api_host"] else Journal(Machine()).read()
                found = usage(client, journal, _since(module.params["backup_max_age"]))
            if client.installed and module.params["settings"] and not module.params["api_host"]:
                found["settings"] = _read_settings(client)
        return {"changed": False, **found}

    errors.run(module, gather)


def main() -> None:
    run()


if __name__ == "__main__":
    main()
