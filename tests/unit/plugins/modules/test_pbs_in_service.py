# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup server that is in use: offline datastores, namespaces with backups, foreign settings, daemons that fail."""

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import backup_startup
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, AuthError, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import backup_server, resources
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.access import User
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.datastores import Namespace
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

from pbsstandin import lay, stores, users  # isort: skip

PUSH = (
    "sync: out\n\tstore one\n\tremote far\n\tremote-store far\n\tsync-direction push\n\tactive-encryption-key canary\n"
)


@pytest.fixture(name="server")
def fixture_server(tmp_path, monkeypatch):
    server = BackupStandIn(tmp_path, monkeypatch, "4.2")
    for store in ("one", "two"):
        server.call("POST", "/config/datastore", name=store, path=f"/srv/{store}")
        for parent, name in (("", "site"), ("site", "empty"), ("site", "rack")):
            server.call("POST", f"/admin/datastore/{store}/namespace", parent=parent, name=name)
    return server


def gathered(server):
    return resources.read(Api(FakeClient(server, product=BACKUP_SERVER)), "backup_server", resources.Found())


@pytest.mark.parametrize("check", [False, True])
def test_offline_datastore_is_skipped(server, check):
    server.call("PUT", "/config/datastore/one", maintenance_mode="type=offline")
    config = [{"store": "one", "ns": "site"}, {"store": "two", "ns": "site"}]
    result = server.module(Namespace, config=config, check=check)
    assert (result["failed"], result["changed"], server.writes) == (False, False, [])
    assert [one.partition(":")[0] for one in result["warnings"]] == ["The namespaces of one are skipped"]
    assert server.module(Namespace, config=[*config, {"store": "two", "ns": "new"}])["changed"]
    assert server.writes == [("POST", "/admin/datastore/two/namespace", {"name": "new"})]
    assert [one.split(": ")[1] for one in gathered(server).notes] == ["the namespaces of one cannot be read"]


def test_overridden_keeps_namespaces_with_backups(server):
    lay.snapshots(stores.lookup("one"), "vm", "100", [1000], ns="site/rack")
    config = [{"store": "two", "ns": name} for name in ("site", "site/empty", "site/rack")]
    planned = server.module(Namespace, config=config, state="overridden", check=True)
    assert [one["item"] for one in planned["changes"]] == ["one site/empty"]
    result = server.module(Namespace, config=config, state="overridden")
    assert server.writes == [("DELETE", "/admin/datastore/one/namespace", {"ns": "site/empty"})]
    assert ["backups of site/rack/vm/100" in one for one in result["warnings"]] == [True, True]
    assert not server.module(Namespace, config=config, state="overridden")["changed"]


@pytest.mark.usefixtures("both_removals")
def test_namespace_with_backups_is_refused_before_any_removal(server):
    lay.snapshots(stores.lookup("one"), "vm", "100", [1000], ns="site/rack")
    config = [{"store": "one", "ns": name} for name in ("site/empty", "site/rack")]
    assert "contains backups of site/rack/vm/100" in server.module(Namespace, config=config, state="deleted")["msg"]
    assert server.writes == []


def test_password_of_a_linux_account_is_never_set(server, monkeypatch):
    stored = []
    monkeypatch.setattr(users, "store_password", lambda *given: stored.append(given))
    result = server.module(User, config=[{"userid": "alice@pam", "password": "correct horse"}])
    assert (stored, server.writes) == ([], [])
    assert "would replace that of the Linux account" in result["msg"]
    assert server.module(User, config=[{"userid": "alice@pam"}])["changed"]


def test_gather_names_the_settings_that_it_leaves_out(server):
    server.call("POST", "/access/users", userid="ann@pbs")
    server.call("POST", "/access/users/ann@pbs/token/ci")
    server.call("PUT", "/access/acl", path="/", role="Audit", auth_id="ann@pbs")
    assert gathered(server).notes == []
    server.write("sync.cfg", PUSH)
    server.call("PUT", "/config/datastore/two", gc_on_unmount="1")
    found = gathered(server)
    assert found.notes == [
        "pbs_server_datastores: datastore 'two': gc-on-unmount: not supported by this collection",
    ]
    # without it, a rebuilt job would push backups without encrypting them
    assert found.variables["pbs_server_sync_jobs"][0]["active_encryption_key"] == "canary"
    assert "two" in [one["name"] for one in found.variables["pbs_server_datastores"]]


def test_gather_names_unmanaged_sections():
    answers = {
        "/config/changer": [{"name": "library"}],
        "/nodes/{node}/certificates/info": [{"subject": "CN = pbs1", "issuer": "CN = site"}],
    }

    def get(path):
        if path not in answers:
            raise ApiError(403 if path == "/config/drive" else 404, "GET", path, "no")
        return answers[path]

    assert list(backup_server.unmanaged(SimpleNamespace(get=get))) == [
        "pbs_server: the server has tape changers (1), which this collection does not manage",
        "pbs_server: cannot read the tape drives, which this collection does not manage: no",
        "pbs_server_certificate_pem: the server has a certificate that it has not generated; it stays as it is",
    ]


def start(tmp_path, states, answers_after):
    """Returns the number of probes."""
    probes = itertools.count(1)

    def get(_path):
        if next(probes) <= answers_after:
            raise AuthError("cannot create a ticket")

    def run(command, **given):
        return Output([], 0, f"Error: from {command.argv(given)[-1]}\n")

    machine, clock = Machine(tmp_path, SimpleNamespace(run=run)), itertools.count()
    machine.services = lambda names: dict(zip(names, states, strict=True))
    backup_startup.wait(SimpleNamespace(get=get), machine, Deadline(120, clock=lambda: next(clock), sleep=int))
    return next(probes) - 1


def test_daemon_that_is_being_started_is_awaited(tmp_path):
    assert start(tmp_path, ["failed", "active"], 3) == 4


@pytest.mark.parametrize(
    ("state", "reason"), [("failed", ": cannot create a ticket"), ("activating", ": waited 120 s")]
)
def test_daemon_that_does_not_start_shows_its_journal(tmp_path, state, reason):
    with pytest.raises(ProxmoxError, match=reason) as caught:
        start(tmp_path, [state, "active"], 1000)
    assert str(caught.value).splitlines()[1:] == [
        "It needs /etc/resolv.conf, which does not exist.",
        f"proxmox-backup.service is {state}. Its journal:",
        "  Error: from proxmox-backup.service",
    ]


def test_absent_namespace_of_an_offline_datastore_is_named(server):
    server.call("PUT", "/config/datastore/one", maintenance_mode="type=offline")
    config = [{"store": store, "ns": "site/empty", "state": "absent"} for store in ("one", "two")]
    (warning,) = server.module(Namespace, config=config)["warnings"]
    assert "one site/empty is postponed" in warning
    assert server.writes == [("DELETE", "/admin/datastore/two/namespace", {"ns": "site/empty"})]
