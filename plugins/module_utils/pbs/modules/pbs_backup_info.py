# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_backup_info)."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import closing
from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...core import errors, units
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ..options import BackupListOptions
from ..resources import contents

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


class PbsBackupInfo(Operation):
    module = "pbs_backup_info"
    options = BackupListOptions
    connection = BACKUP_CONNECTION_SPEC
    api = True

    def __init__(self, connect: Callable[[AnsibleModule], Client] = Client.backup_server) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(BackupListOptions, module.params)
        ask = future if options.future else read
        with closing(self.connect(module)) as client:
            found = [as_arguments(one) | ask(client, one.store, one.ns) for one in options.namespaces]
        return {"changed": False, "namespaces": found}

    documentation = """
short_description: List the backups of guests on a Proxmox Backup Server
description:
  - Asks the server itself, so it works while there is no cluster. It needs no encryption key.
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
"""
    examples = """
- name: List what the cluster has backed up
  baremetal.proxmox.pbs_backup_info:
    namespaces:
      - {store: store1, ns: rack}
  register: listing
"""
    returns = """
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
