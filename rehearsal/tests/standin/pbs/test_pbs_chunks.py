"""Backups with data: verification, garbage collection and sync jobs see their chunks."""

from __future__ import annotations

import io
import os
from types import SimpleNamespace

import pytest
from pbsstandin import damage, transport
from pvestandin.pbsclient import crypt
from pvestandin.pbsclient.snapshots import Name, Reader, Writer
from pvestandin.registry import Context

DATA, DISK = os.urandom(1000), "drive-scsi0.img.fidx"
KEY = crypt.Key(crypt.new_key())


def connection(store="store1"):
    def transfer(operation, params, body=b""):
        given = {"store": store, "ns": "", **{name: str(value) for name, value in params.items()}}
        return transport.answer(Context("root@pam", "pbs1"), operation, given, body)

    return SimpleNamespace(transfer=transfer, repository=SimpleNamespace(ns=""))


def read(when, store="store1"):
    return b"".join(Reader(connection(store), Name("vm", "100", when), KEY).archive(DISK))


@pytest.fixture
def store(pbs):
    made = pbs.datastore()
    for when in (1000, 2000):
        writer = Writer(connection(), Name("vm", "100", when), KEY)
        writer.archive(DISK, io.BytesIO(DATA), 1 << 30)
        writer.finish()
    return made


def test_verification_finds_the_damaged_snapshot(pbs, store):
    damage.snapshot(store, "", "vm/100")
    assert "wrong CRC checksum" in pbs.task(pbs.call("POST", "/admin/datastore/store1/verify"))[1]
    listed = pbs.call("GET", "/admin/datastore/store1/snapshots")
    assert [one["verification"]["state"] for one in listed] == ["ok", "failed"]
    assert len(list(store.base.glob(".chunks/*/*.bad"))) == 1
    assert read(1000) == DATA


def test_garbage_collection_keeps_shared_chunks(pbs, store):
    pbs.call("DELETE", "/admin/datastore/store1/snapshots", backup_type="vm", backup_id="100", backup_time="1000")
    for chunk in store.base.glob(".chunks/*/*"):
        os.utime(chunk, (0, 0))
    assert "Removed chunks: 1" in pbs.task(pbs.call("POST", "/admin/datastore/store1/gc"))[1]
    assert read(2000) == DATA


def test_garbage_collection_warns_once_of_each_missing_chunk(pbs, store):
    lost = list(store.base.glob(".chunks/*/*"))
    for chunk in lost:
        chunk.unlink()
    result, log = pbs.task(pbs.call("POST", "/admin/datastore/store1/gc"))
    assert result == f"WARNINGS: {len(lost)}"
    assert f"non-existent chunk {lost[0].name}, required by" in log
    assert pbs.call("GET", "/admin/gc")[0]["last-run-state"] == result


def test_sync_copies_chunks(pbs, store):
    pbs.datastore("store2", "/srv/store2")
    pbs.call("POST", "/config/sync", id="copy", store="store2", remote_store="store1")
    assert pbs.task(pbs.call("POST", "/admin/sync/copy/run"))[0] == "OK"
    assert read(2000, "store2") == DATA
