"""Damages a backup, for tests: `python3 -m pbsstandin.damage STORE[:NAMESPACE] TYPE/ID[/TIME]`, by default the latest.

One byte changes in a chunk that no other snapshot has. The configuration can still be read.
"""

from __future__ import annotations

import sys

from . import chunks, stores


def snapshot(store: stores.Store, ns: str, name: str) -> None:
    kind, ident, *stamp = name.split("/")
    found = [one for one in store.group(ns, kind, ident).snapshots() if stamp in ([], [one.directory.name])][-1]
    *_others, digests = chunks.indexes(found).values()
    file = chunks.path(store, digests[-1])
    raw = file.read_bytes()
    file.write_bytes(raw[:-1] + bytes([raw[-1] ^ 0xFF]))


if __name__ == "__main__":
    datastore, _colon, namespace = sys.argv[1].partition(":")
    snapshot(stores.lookup(datastore), namespace, sys.argv[2])
