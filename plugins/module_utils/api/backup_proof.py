# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a backup has gone through a PBS storage with its present settings, secret and keys.

The cluster records a digest of them for each storage that has passed a test backup.
"""

from __future__ import annotations

import json
import time
from collections.abc import Mapping, Sequence
from contextlib import closing
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from ..core.errors import InputError, ProxmoxError
from ..core.findings import missing
from ..core.formats import Format, NewerFormat
from ..machine.files import write
from ..machine.machine import Machine
from . import backup_trial, master_key, storage_secrets
from .backup_storage import SECONDS, connect
from .client import Client
from .direct import DirectReader
from .file_backup_runner import repository
from .storage_secrets import KEY, MASTER_KEY, PASSWORD

if TYPE_CHECKING:
    from ..machine.answer import StorageInfo

RECORD = "/etc/pve/priv/baremetal-proxmox-backup-tests.json"
_FORMAT = Format()
_SETTINGS = ("server", "port", "datastore", "namespace", "username", "fingerprint", "encryption-key", "master-pubkey")
_FILES = (PASSWORD, KEY, MASTER_KEY)
# A row of GET /storage
Row = Mapping[str, Any]


def _digest(machine: Machine, row: Row) -> str:
    files = [storage_secrets.read(machine, row["storage"], kind) for kind in _FILES]
    return storage_secrets.digest(json.dumps([*(str(row.get(name, "")) for name in _SETTINGS), *files]))


def _recorded(machine: Machine) -> dict[str, str]:
    """A damaged record only costs another test. Raise C(NewerFormat) for that of a later release."""
    try:
        return dict(_FORMAT.migrate(json.loads(machine.read(RECORD) or ""), RECORD)["storages"])
    except (ValueError, KeyError, TypeError):
        return {}


def state(machine: Machine, row: Row, *, active: bool) -> StorageInfo:
    """Keys of a storage in M(node_info)."""
    problem = master_key.problem(storage_secrets.read(machine, row["storage"], MASTER_KEY))
    try:
        recorded = _recorded(machine).get(row["storage"])
    except NewerFormat:
        # the node stays readable, and the test refuses
        recorded = None
    tested = recorded == _digest(machine, row) if recorded else active and _in_use(machine, row)
    return {"tested": tested and not problem, "master_key_error": problem}


def _in_use(machine: Machine, row: Row) -> bool:
    """Without a record: whether the token has made a backup since its secret and the keys were written."""
    secret = storage_secrets.read(machine, row["storage"], PASSWORD)
    if not secret or "!" not in row.get("username", ""):
        return False
    files = [machine.lstat(storage_secrets.path(row["storage"], kind)) for kind in _FILES]
    since = max((one.st_mtime for one in files if one), default=0)
    path, params = f"/admin/datastore/{quote(row['datastore'], safe='')}/groups", {"ns": row.get("namespace", "")}
    try:
        with closing(DirectReader(connect(row, secret))) as session:
            groups = session.send("GET", path, params, SECONDS)
    except ProxmoxError:
        return False
    return any(
        one.get("owner") == row["username"]
        and not one["backup-id"].startswith(backup_trial.PREFIX)
        and "index.json.blob" in one["files"]
        and since < one["last-backup"] <= time.time()
        for one in groups
    )


def prove(client: Client, machine: Machine, names: Sequence[str], *, force: bool, check: bool) -> dict[str, Any]:
    """The result of M(storage_pbs_test)."""
    rows = {row["storage"]: row for row in client.get("/storage") if row["type"] == "pbs"} if client.installed else {}
    if not check and (unknown := [name for name in names if name not in rows]):
        raise InputError(f"storages: {missing('storage of the type pbs', unknown[0], rows)}.")
    recorded = _recorded(machine)
    due = [name for name in names if force or name not in rows or recorded.get(name) != _digest(machine, rows[name])]
    for name in () if check else due:
        digest = _digest(machine, rows[name])
        # also after a forced test that fails
        _record(machine, name, "failed")
        try:
            backup_trial.round_trip(machine, _target(machine, rows[name]))
        except ProxmoxError as error:
            error.message = f"{machine.hostname}: storage {name}: {error.message}"
            error.hint = "Backups to this storage do not work."
            raise
        _record(machine, name, digest)
    return {"changed": False, "tested": due}


def _record(machine: Machine, name: str, digest: str) -> None:
    storages = {**_recorded(machine), name: digest}
    write(machine.path(RECORD), json.dumps(_FORMAT.stamp({"storages": storages}), sort_keys=True), 0o600)


def _target(machine: Machine, row: Row) -> backup_trial.Target:
    """As do_raw_client_cmd in PBSPlugin.pm: a file counts if it exists, and has to exist if the definition names it."""
    name, files = row["storage"], []
    for kind, setting in ((KEY, "encryption-key"), (MASTER_KEY, "master-pubkey")):
        path = storage_secrets.path(name, kind)
        if row.get(setting) and not machine.lstat(path):
            raise ProxmoxError(f"{path} does not exist")
        files.append(str(machine.path(path)) if machine.lstat(path) else None)
    if problem := master_key.problem(storage_secrets.read(machine, name, MASTER_KEY)):
        raise ProxmoxError(f"master key: {problem}")
    address = repository(row.get("username") or "root@pam", row["server"], row.get("port"), row["datastore"])
    secret = storage_secrets.read(machine, name, PASSWORD)
    return backup_trial.Target(address, secret, row.get("namespace"), row.get("fingerprint"), *files)
