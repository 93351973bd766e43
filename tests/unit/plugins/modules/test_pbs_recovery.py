# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A lost backup server gets its backups back from a copy. The server with the copy answers from a process of its own."""

import os
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pbs_certificate
import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import TaskError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.modules.pbs_recovery import PbsRecovery
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.recovery import parking, sharing
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.jobs import SyncJob
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient, run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

from pbsstandin import certificate, dispatch, lay, stores  # isort: skip

TOKEN, GUEST = "site@pbs!pve", "site-files@pbs!wiki-120"
COPIES = [{"store": "far", "ns": "one"}]
OWNERS = [
    {"store": "store1", "ns": "site", "owner": TOKEN},
    {"store": "store1", "ns": "site/files/wiki-120", "owner": GUEST, "comment": "File backups"},
]
_SERVE = """
from pbsstandin import server
running = server.create(0, "127.0.0.1")
print(running.server_address[1], flush=True)
running.serve_forever()
"""


class Server(BackupStandIn):
    def __init__(self, root, monkeypatch, store):
        super().__init__(root, monkeypatch, "4.2")
        self.store = store
        self.call("POST", "/config/datastore", name=store, path=f"/srv/{store}", gc_schedule="daily")
        self.call("POST", "/config/prune", id="keep", store=store, schedule="daily", keep_last="1")

    @contextmanager
    def active(self):
        """The stand-in finds its files by the environment."""
        self._monkeypatch.setenv("PVE_STANDIN_ROOT", str(self.root))
        yield self

    def lay(self, ns, group, times, **more):
        with self.active():
            lay.snapshots(stores.lookup(self.store), *group.split("/"), times, ns=ns, **more)

    def backups(self):
        with self.active():
            store = stores.lookup(self.store)
            groups = [(ns, group) for ns in store.namespaces() for group in store.groups(ns)]
            return {
                f"{ns}/{one.name}": (one.owner(), sorted(each.time for each in one.snapshots())) for ns, one in groups
            }

    def settings(self):
        with self.active():
            paths = ("/config/datastore", "/config/prune", "/config/sync", "/config/remote", "/access/acl")
            rows = [row for path in paths for row in self.call("GET", path)]
            return [{key: value for key, value in row.items() if value is not False} for row in rows]

    def recovery(self, state, *, check=False, **options):
        def start(_connect):
            PbsRecovery(lambda _module: FakeClient(self, product=BACKUP_SERVER), Machine(self.root)).run()

        self.writes = []
        with self.active():
            arguments = {"server": "pbs1", "state": state, "_ansible_check_mode": check, **options}
            return run_module(self._monkeypatch, start, arguments, transport=self)


@pytest.fixture(name="lost")
def fixture_lost(tmp_path, monkeypatch):
    """site.yml has run, so the cluster can back up."""
    lost = Server(tmp_path / "pbs1", monkeypatch, "store1")
    lost.call("POST", "/admin/datastore/store1/namespace", name="site")
    lost.call("POST", "/access/users", userid="site@pbs")
    lost.call("POST", "/access/users/site@pbs/token/pve")
    for who in ("site@pbs", TOKEN):
        lost.call("PUT", "/access/acl", path="/datastore/store1/site", role="DatastoreBackup", auth_id=who)
    return lost


@pytest.fixture(name="keeper")
def fixture_keeper(tmp_path, monkeypatch):
    keeper = Server(tmp_path / "pbs2", monkeypatch, "far")
    pbs_certificate.provide(monkeypatch)
    keeper.call("POST", "/config/remote", name="pbs1", host="127.0.0.1", auth_id="copy@pbs", password="secret")
    job = {"store": "far", "ns": "one", "remote": "pbs1", "remote_store": "store1"}
    keeper.call("POST", "/config/sync", id="pull", schedule="hourly", remove_vanished="1", **job)
    keeper.call("POST", "/config/sync", id="other", schedule="hourly", **{**job, "ns": "one2"})
    keeper.lay("one/site", "ct/100", [1000, 2000, 3000])
    keeper.lay("one/site/files/wiki-120", "host/data", [1500])
    keeper.lay("one/other", "vm/7", [1000])
    keeper.lay("one2", "vm/8", [1000])
    return keeper


@pytest.fixture(name="source")
def fixture_source(lost, keeper):
    """Both are held, and the copy is shared."""
    with keeper.active():
        environment = {**os.environ, "PYTHONPATH": str(Path(stores.__file__).parents[1])}
    with subprocess.Popen(
        [sys.executable, "-c", _SERVE], env=environment, stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            port = int(process.stdout.readline())
            keeper.before, lost.before = keeper.settings(), lost.settings()
            assert lost.recovery("held", datastores=["store1"])["changed"]
            assert keeper.recovery("held", copies=COPIES)["changed"]
            (seen,) = keeper.recovery("shared", copies=COPIES)["copies"]
            yield {
                "store": "store1",
                "host": "127.0.0.1",
                "port": port,
                "fingerprint": certificate.fingerprint(),
                "secret": Machine(keeper.root).read(sharing.SECRET_FILE),
                "remote_store": "far",
                "remote_ns": "one",
                "snapshots": seen["snapshots"],
            }
        finally:
            process.terminate()


def expected(*later):
    return {
        "other/vm/7": ("root@pam", [1000]),
        "site/ct/100": (TOKEN, sorted([1000, 2000, 3000, *later])),
        "site/files/wiki-120/host/data": (GUEST, [1500]),
    }


def test_plain_sync_skips_the_history_of_a_guest_with_a_new_backup(lost):
    lost.call("POST", "/config/datastore", name="second", path="/srv/second")
    lay.snapshots(stores.lookup("second"), "ct", "100", [1000, 2000])
    lost.lay("", "ct/100", [9000])
    lost.call("POST", "/config/sync", id="back", store="store1", remote_store="second")
    lost.call("POST", "/admin/sync/back/run")
    assert lost.backups() == {"/ct/100": ("root@pam", [9000])}


def test_groups_of_other_clients_keep_their_owner(lost, source):
    with lost.active():
        lost.call("POST", "/access/users", userid="laptop@pbs")
    lost.lay("site", "host/laptop", [500])
    lost.lay("site", "vm/900", [500], owner="laptop@pbs")
    lost.recovery("copied", sources=[source], owners=[{**OWNERS[0], "prefixes": ["vm/", "ct/", "host/pve1-"]}])
    owners = {name: owner for name, (owner, _times) in lost.backups().items()}
    assert [owners[f"site/{name}"] for name in ("ct/100", "host/laptop", "vm/900")] == [TOKEN, "root@pam", "laptop@pbs"]


def test_datastore_that_is_not_held_gets_no_copy(lost, source):
    """Its prune jobs would still run."""
    result = lost.recovery("copied", sources=[{**source, "store": "store2"}])
    assert "the datastore store2 is not held" in result["msg"]
    assert lost.writes == []


def test_giving_up_returns_borrowed_groups(lost, source, monkeypatch):
    lost.lay("site", "ct/100", [9000], owner=TOKEN)
    send = lost.send

    def failing(method, path, *rest):
        if path.endswith("/run"):
            raise TaskError("UPID:pbs1:", "connection refused", [])
        return send(method, path, *rest)

    monkeypatch.setattr(lost, "send", failing)
    assert lost.recovery("copied", sources=[source])["failed"]
    assert lost.backups() == {"site/ct/100": ("root@pam", [9000])}
    lost.recovery("released")
    assert lost.backups() == {"site/ct/100": (TOKEN, [9000])}


def test_push_from_an_empty_datastore_is_refused(lost, source):
    """The remote need not be in the inventory."""
    login = {"auth_id": sharing.TOKEN, "password": source["secret"], "fingerprint": source["fingerprint"]}
    job = {"id": "out", "store": "store1", "remote": "hosted", "remote_store": "far", "remote_ns": "one"}
    config = [{**job, "sync_direction": "push", "remove_vanished": True}]
    with lost.active():
        lost.call("POST", "/config/remote", name="hosted", host="127.0.0.1", port=str(source["port"]), **login)
        assert "would remove those on the remote hosted" in lost.module(SyncJob, config=config)["msg"]
        assert lost.writes == []
        assert lost.module(SyncJob, config=[{**config[0], "remote_ns": "one/new"}], check=True)["changed"]
        lost.lay("site", "ct/100", [9000])
        assert lost.module(SyncJob, config=config)["warnings"] == []


def test_hold_makes_these_calls_once(lost, keeper):
    assert keeper.recovery("held", copies=COPIES, check=True)["changed"]
    assert (keeper.writes, (keeper.root / "var/lib/baremetal-proxmox").exists()) == ([], False)
    keeper.recovery("held", copies=COPIES)
    assert keeper.writes == [
        ("PUT", "/config/sync/pull", {"remove-vanished": "0", "delete": ["schedule"]}),
        ("PUT", "/config/prune/keep", {"disable": "1"}),
    ]
    assert (keeper.recovery("held", copies=COPIES)["changed"], keeper.writes) == (False, [])
    lost.recovery("held", datastores=["store1"])
    assert [call[1] for call in lost.writes] == ["/config/prune/keep", "/config/datastore/store1", *["/access/acl"] * 2]
    answer = dispatch.answer("GET", "/admin/datastore", lambda: TOKEN, lambda: ({}, False))[0]
    assert answer.data == []


@pytest.mark.slow
@pytest.mark.parametrize("later", [(), (9000,), (1500, 3000, 9000)], ids=["empty", "new", "interleaved"])
def test_all_snapshots_come_back_with_their_owners(lost, keeper, source, later):
    lost.lay("site", "ct/100", later, owner=TOKEN)
    with keeper.active():
        snapshot = {"backup_type": "ct", "backup_id": "100", "backup_time": "2000"}
        keeper.call("PUT", "/admin/datastore/far/protected", ns="one/site", protected="1", **snapshot)
    assert (lost.recovery("copied", sources=[source], check=True)["changed"], lost.writes) == (True, [])
    result = lost.recovery("copied", sources=[source], owners=OWNERS)
    assert result["notes"] == [
        "store1 has all 5 snapshots of far/one on 127.0.0.1",
        "groups in store1/other belong to root@pam, so no client can add to them",
    ]
    assert source["secret"] not in str(result)
    assert lost.backups() == expected(*set(later) - {3000})
    assert lost.call("GET", "/admin/datastore/store1/protected", ns="site", **snapshot) is True
    assert (lost.recovery("copied", sources=[source], owners=OWNERS)["changed"], lost.writes) == (False, [])
    for server in (lost, keeper):
        assert server.recovery("released")["changed"]
        assert server.settings() == server.before
        assert list((server.root / "var/lib/baremetal-proxmox").iterdir()) == []
        assert not server.recovery("released")["changed"]
    assert [row["userid"] for row in keeper.call("GET", "/access/users")] == ["root@pam"]


@pytest.mark.slow
@pytest.mark.parametrize("call", ["/admin/sync/baremetal-recovery/run", "/config/sync/baremetal-recovery"])
def test_killed_run_continues(lost, keeper, source, monkeypatch, call):
    lost.lay("site", "ct/100", [9000], owner=TOKEN)
    send = lost.send

    def killed(method, path, *rest):
        if path == call:
            raise KeyboardInterrupt
        return send(method, path, *rest)

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(lost, "send", killed)
        lost.recovery("copied", sources=[source])
    assert not lost.recovery("held", datastores=["store1"])["changed"]
    assert not keeper.recovery("shared", copies=COPIES)["changed"]
    # without a rule, the group returns to its earlier owner
    assert lost.recovery("copied", sources=[source], owners=OWNERS[1:])["compared"]
    assert lost.backups() == expected(9000)
    assert not (lost.root / "srv/store1" / parking.DIRECTORY).exists()
    lost.recovery("released")
    assert lost.settings() == lost.before


def test_backup_during_the_copy_is_kept(lost, source, monkeypatch):
    send, times = lost.send, [9000]

    def racing(method, path, *rest):
        if path.endswith("/run") and times:
            lost.lay("site", "ct/100", [times.pop()], owner=TOKEN)
        return send(method, path, *rest)

    monkeypatch.setattr(lost, "send", racing)
    assert lost.recovery("copied", sources=[source], owners=OWNERS)["compared"]
    assert lost.backups() == expected(9000)


def test_damaged_copy_fails_the_comparison(lost, keeper, source):
    lost.lay("site", "ct/100", [9000], owner=TOKEN)
    next((keeper.root / "srv/far/ns/one/ns/site/ct/100").glob("*T00:50:00Z/made-up*")).unlink()
    result = lost.recovery("copied", sources=[source], owners=OWNERS)
    assert (result["missing"], "compared" in result) == (["site/ct/100/1970-01-01T00:50:00Z"], False)
    assert lost.backups()["site/ct/100"][1] == [1000, 2000, 9000]


def test_copy_that_shows_too_little_is_not_compared(lost, keeper, source):
    with keeper.active():
        keeper.call("PUT", "/access/acl", path="/datastore/far/one/site", role="NoAccess", auth_id=sharing.TOKEN)
    assert "has 5 snapshots, but only shows 1" in lost.recovery("copied", sources=[source])["msg"]
    assert lost.writes == []


@pytest.mark.parametrize(
    ("held", "state", "options", "message"),
    [
        (False, "copied", {}, "not held for the recovery of pbs1"),
        (True, "released", {"server": "pbs3"}, "held for the recovery of pbs1"),
        (False, "held", {"datastores": ["../store1"]}, "datastores[0].store: expected"),
        (False, "held", {"datastores": [""]}, "datastores[0].store: expected"),
        (False, "held", {"copies": [{"store": "store1", "ns": "a/.."}]}, "copies[0].ns: expected"),
        (True, "copied", {"owners": [{**OWNERS[0], "group": "100"}]}, "owners[0].group: expected"),
    ],
)
def test_refusals(lost, held, state, options, message):
    if held:
        lost.recovery("held", datastores=["store1"])
    assert message in lost.recovery(state, **options)["msg"]
    assert lost.writes == []
