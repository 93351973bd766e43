#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pbs_backup_info
short_description: List the backups of guests on a Proxmox Backup Server
version_added: 0.2.0
description:
  - Asks the server itself, so it works while there is no cluster. It needs no encryption key.
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
extends_documentation_fragment:
  - baremetal.proxmox.connection.backup_server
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
options:
  namespaces:
    description: Where to look.
    type: list
    elements: dict
    required: true
    suboptions:
      store:
        description: Name of the datastore.
        type: str
        required: true
      ns:
        description: Namespace. By default, the root of the datastore.
        type: str
        default: ""
  future:
    description:
      - In place of C(backups), return as C(future) the groups of all types whose latest backup is dated in the future. This
        includes the namespaces below.
    type: bool
    default: false
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: List what the cluster has backed up
  baremetal.proxmox.pbs_backup_info:
    namespaces:
      - {store: store1, ns: rack}
  register: listing
"""

RETURN = r"""
namespaces:
  description:
    - For each item of O(namespaces), its finished C(backups) of VMs and containers, or an C(error) if they are unknown.
    - C(fingerprint) is that of the encryption key. C(damaged) says that a verification has failed.
    - C(keys) has the fingerprints of all encrypted backups, including those of hosts. It is null if they are unknown.
  returned: success
  type: list
  elements: dict
  sample:
    - store: store1
      ns: rack
      error: null
      keys: []
      backups:
        - vmid: 110
          type: qemu
          time: 1795294804
          size: 8589934592
          notes: web
          owner: rack@pbs!pbs
          fingerprint: null
          damaged: false
"""

from collections.abc import Callable, Mapping
from contextlib import closing
from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api.client import BACKUP_CONNECTION_SPEC, Client
from ..module_utils.core import errors, units
from ..module_utils.core.secrecy.masking import Module
from ..module_utils.pbs.resources import contents

ARGUMENTS = {
    "namespaces": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {"store": {"type": "str", "required": True}, "ns": {"type": "str", "default": ""}},
    },
    "future": {"type": "bool", "default": False},
}
_TYPES = {"vm": "qemu", "ct": "lxc"}


def read(client: Client, store: str, ns: str) -> dict[str, Any]:
    """list_snapshots in src/api2/admin/datastore.rs: one without a manifest has no size."""
    if not client.installed:
        return {"backups": [], "keys": None, "error": "Proxmox Backup Server is not installed"}
    try:
        rows = client.get(f"/admin/datastore/{quote(store, safe='')}/snapshots", ns=ns or None)
    except errors.ApiError as error:
        return {"backups": [], "keys": [] if _is_missing(client, store, ns) else None, "error": error.reason}
    own = (row for row in rows if row["backup-type"] in _TYPES and str(row["backup-id"]).isdecimal() and "size" in row)
    backups = sorted(map(_backup, own), key=lambda one: (one["vmid"], one["time"]))
    keys = sorted({row["fingerprint"] for row in rows if row.get("fingerprint")})
    return {"backups": backups, "keys": keys, "error": None}


def _is_missing(client: Client, store: str, ns: str) -> bool:
    try:
        return "" not in contents.namespaces(client, quote(store, safe=""), ns)
    except errors.ApiError:
        return False


def future(client: Client, store: str, ns: str) -> dict[str, Any]:
    if not client.installed:
        return {"future": [], "error": "Proxmox Backup Server is not installed"}
    store = quote(store, safe="")
    try:
        spaces = [contents.joined(ns, name) for name in contents.namespaces(client, store, ns)]
        rows = [
            (name, row) for name in spaces for row in client.get(f"/admin/datastore/{store}/groups", ns=name or None)
        ]
    except errors.ApiError as error:
        return {"future": [], "error": error.reason}
    ahead = ((name, row) for name, row in rows if units.in_future(row["last-backup"]))
    return {
        "future": sorted(contents.joined(name, row["backup-type"], row["backup-id"]) for name, row in ahead),
        "error": None,
    }


def _backup(row: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "vmid": int(row["backup-id"]),
        "type": _TYPES[row["backup-type"]],
        "time": int(row["backup-time"]),
        "size": int(row["size"]),
        "notes": str(row.get("comment") or ""),
        "owner": row.get("owner"),
        "fingerprint": row.get("fingerprint"),
        "damaged": (row.get("verification") or {}).get("state") == "failed",
    }


def run(connect: Callable[[AnsibleModule], Client] = Client.backup_server) -> None:
    module = Module(argument_spec={**ARGUMENTS, **BACKUP_CONNECTION_SPEC}, supports_check_mode=True)

    def gather(module: AnsibleModule) -> dict[str, Any]:
        with closing(connect(module)) as client:
            ask = future if module.params["future"] else read
            found = [{**one, **ask(client, one["store"], one["ns"])} for one in module.params["namespaces"]]
        return {"changed": False, "namespaces": found}

    errors.run(module, gather)


def main() -> None:
    run()


if __name__ == "__main__":
    main()
