"""Backups come and go by POST /transport/OPERATION, the stand-in's replacement for the backup and reader protocols.

The checks are those of src/api2/backup/mod.rs and src/api2/reader/mod.rs. The client is pvestandin/pbsclient.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Callable
from typing import Any

from pvestandin.registry import Context

from . import access, chunks, files, manifests, stores, tasks, verifying
from .errors import bad_parameter, not_found, refused

BODY_LIMIT = 16 << 20
Params = dict[str, Any]
_FORMS = {
    "backup-type": "vm|ct|host",
    "backup-id": stores.SAFE_ID,
    "backup-time": r"\d+",
    "ns": rf"({stores.SAFE_ID}(/{stores.SAFE_ID})*)?",
    "digest": "[0-9a-f]{64}",
    "file-name": stores.SAFE_ID,
}


def answer(ctx: Context, operation: str, params: Params, body: bytes) -> bytes:
    if operation not in _OPERATIONS:
        raise not_found(f"Path '/transport/{operation}' not found.")
    for name, form in _FORMS.items():
        if name in params and not re.fullmatch(form, params[name]):
            raise bad_parameter(name, "value does not match the regex pattern")
    try:
        return _OPERATIONS[operation](ctx, {**params, "backup-time": int(params["backup-time"])}, body) or b""
    except OSError as error:
        raise refused(f"{error.strerror} (os error {error.errno})") from error


def _writable(ctx: Context, params: Params) -> tuple[stores.Store, stores.Group]:
    access.check(ctx, params["store"], params["ns"], ("Datastore.Backup",))
    store = stores.lookup(params["store"], "write")
    if not store.ns_path(params["ns"]).is_dir():
        raise not_found("namespace not found")
    group = store.group(params["ns"], params["backup-type"], params["backup-id"])
    if group.directory.is_dir():
        access.check_owner(group, ctx.user)
    if any(one.finished and one.time >= params["backup-time"] for one in group.snapshots()):
        raise refused("backup timestamp is older than last backup.")
    return store, group


def _begin(ctx: Context, params: Params, body: bytes) -> None:
    _writable(ctx, params)


def _upload(ctx: Context, params: Params, body: bytes) -> None:
    chunks.insert(_writable(ctx, params)[0], params["digest"], body)


def _finish(ctx: Context, params: Params, body: bytes) -> None:
    """The body has the snapshot's files by name, the manifest last."""
    store, group = _writable(ctx, params)
    if not group.directory.is_dir():
        group.directory.mkdir(parents=True)
        group.set_owner(ctx.user)
    directory = group.directory / manifests.stamp(params["backup-time"])
    directory.mkdir()
    for name, encoded in json.loads(body).items():
        if not re.fullmatch(stores.SAFE_ID, name):
            raise bad_parameter("file-name", "value does not match the regex pattern")
        (directory / name).write_bytes(base64.b64decode(encoded))
    for path in (group.directory.parent, group.directory, directory, *directory.iterdir()):
        files.own(path)
    if store.config.get("verify-new"):
        options = {**params, "max-depth": 0}
        tasks.start(ctx, "verify", f"{store.name}:{group.name}", lambda worker: verifying.run(store, options, worker))


def _readable(ctx: Context, params: Params) -> tuple[stores.Store, stores.Snapshot]:
    limited = access.check(ctx, params["store"], params["ns"], ("Datastore.Read",), ("Datastore.Backup",))
    store = stores.lookup(params["store"])
    group = store.group(params["ns"], params["backup-type"], params["backup-id"])
    if limited and not access.owns(group.owner(), ctx.user):
        raise refused("backup owner check failed!")
    stamp = manifests.stamp(params["backup-time"])
    if not (group.directory / stamp).is_dir():
        raise refused(f"snapshot {group.name}/{stamp} does not exist.")
    return store, store.snapshot(params)


def _download(ctx: Context, params: Params, body: bytes) -> bytes:
    file = _readable(ctx, params)[1].directory / params["file-name"]
    if not file.is_file():
        raise not_found(f'open file "{file}" failed - not found')
    return bytes(file.read_bytes())


def _chunk(ctx: Context, params: Params, body: bytes) -> bytes:
    file = chunks.path(_readable(ctx, params)[0], params["digest"])
    if not file.is_file():
        raise refused(f'reading file "{file}" failed: No such file or directory (os error 2)')
    return file.read_bytes()


_OPERATIONS: dict[str, Callable[[Context, Params, bytes], bytes | None]] = {
    "begin": _begin,
    "upload": _upload,
    "finish": _finish,
    "download": _download,
    "chunk": _chunk,
}
