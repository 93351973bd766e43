"""The chunks of a datastore, .chunks/ABCD/DIGEST (pbs-datastore, chunk_store.rs). An index is a JSON list of digests."""

from __future__ import annotations

import json
import secrets
from pathlib import Path

from pvestandin.pbsclient import crypt

from . import files, stores


def path(store: stores.Store, digest: str) -> Path:
    return store.base / ".chunks" / digest[:4] / digest


def insert(store: stores.Store, digest: str, raw: bytes) -> None:
    """One that is there stays, even if it is damaged: only a verification finds that out."""
    target = path(store, digest)
    if target.exists():
        target.touch()
        return
    target.parent.mkdir(mode=0o750, exist_ok=True)
    temporary = target.with_suffix(f".tmp_{secrets.token_hex(4)}")
    try:
        temporary.write_bytes(raw)
        files.own(target.parent)
        files.own(temporary)
        temporary.rename(target)
    finally:
        temporary.unlink(missing_ok=True)


def indexes(snapshot: stores.Snapshot) -> dict[str, list[str]]:
    """The digests of each index that can be read."""
    found = {}
    for file in sorted(snapshot.directory.glob("*.[fd]idx")):
        try:
            found[file.name] = json.loads(file.read_bytes())
        except ValueError:
            continue
    return found


def verify(store: stores.Store, snapshot: stores.Snapshot) -> list[str]:
    """What is wrong with its chunks. A damaged one is renamed, so that the next backup writes it again."""
    problems = []
    for digest in sorted({digest for digests in indexes(snapshot).values() for digest in digests}):
        file, problem = path(store, digest), f"store '{store.name}', unable to load chunk '{digest}'"
        try:
            crypt.check(file.read_bytes())
        except OSError as error:
            problems.append(f"can't verify chunk, load failed - {problem} - {error.strerror}")
        except crypt.ClientError as error:
            problems.append(f"can't verify chunk, load failed - {problem} - {error}")
            file.rename(file.with_suffix(".0.bad"))
    return problems
