# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options, resolvers, keys, ACME, subscription and certificate of a backup server."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.modules.pbs_certificate import PbsCertificate
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.modules.pbs_subscription import PbsSubscription
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.acme import ServerAccount, ServerPlugin
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.common import BackupServerModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.keys import EncryptionKey
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.node import ServerDns, ServerOptions
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import (
    FakeClient,
    FakeTransport,
    run_module,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import certificate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

from pbsstandin import certificate as own  # isort: skip

NODE = "/nodes/localhost"
CLIENT = "ansible_collections.baremetal.proxmox.plugins.module_utils.api.client.Client.backup_server"


@pytest.fixture
def server(tmp_path, monkeypatch):
    return BackupStandIn(tmp_path / "server", monkeypatch, "4.2")


def writes(server, resource, **arguments):
    """Those of a run that a second one has nothing to add to."""
    assert server.module(resource, check=True, **arguments)["changed"] and not server.writes
    assert server.module(resource, **arguments)["changed"]
    made = [(*call[:2], {name: value for name, value in call[2].items() if name != "digest"}) for call in server.writes]
    assert not server.module(resource, **arguments)["changed"]
    return made


def test_options(server):
    given = {"email_from": "a@example.org", "consent_text": "Hello"}
    assert writes(server, ServerOptions, config=given) == [
        ("PUT", f"{NODE}/config", {"email-from": "a@example.org", "consent-text": "SGVsbG8="})
    ]
    assert writes(server, ServerOptions, config={"consent_text": "Hello"}, state="replaced") == [
        ("PUT", f"{NODE}/config", {"delete": ["email-from"]})
    ]


def test_a_resolver_that_is_not_listed_has_to_be_deleted(server):
    (server.root / "etc/resolv.conf").write_text("search a.example\nnameserver 192.0.2.1\nnameserver 192.0.2.2\n")
    assert writes(server, ServerDns, config={"servers": ["192.0.2.9"]}, api_host="pbs1", api_password="x") == [
        ("PUT", f"{NODE}/dns", {"search": "a.example", "dns1": "192.0.2.9", "delete": ["dns2", "dns3"]})
    ]


def key(byte):
    return json.dumps({"kdf": None, "data": "canary", "fingerprint": ":".join([byte] * 32)})


def test_a_key_is_neither_replaced_nor_removed_without_consent(server):
    server.module(EncryptionKey, config=[{"id": "far", "key": key("0a")}])
    assert "another key" in server.module(EncryptionKey, config=[{"id": "far", "key": key("0b")}])["msg"]
    assert "allow_remove" in server.module(EncryptionKey, config=[], state="overridden")["msg"]
    assert server.writes == []
    assert [
        call[:2] for call in writes(server, EncryptionKey, config=[], state="overridden", allow_remove=["far"])
    ] == [
        ("POST", "/config/encryption-keys/far"),
        ("DELETE", "/config/encryption-keys/far"),
    ]


def scripted(monkeypatch, start, arguments, *calls):
    transport = FakeTransport(calls)
    monkeypatch.setattr(CLIENT, lambda _module: FakeClient(transport, product=BACKUP_SERVER))
    result = run_module(
        monkeypatch,
        lambda _connect: start(lambda _module: FakeClient(transport, product=BACKUP_SERVER)),
        arguments,
        transport=transport,
    )
    transport.finished()
    return result


def test_an_account_whose_terms_are_not_accepted_is_not_registered(monkeypatch):
    directory = "https://ca.example.org/dir"
    result = scripted(
        monkeypatch,
        lambda connect: BackupServerModule(ServerAccount, connect).run(),
        {"config": [{"name": "default", "contact": ["a@example.org"], "directory": directory}]},
        ("GET", "/config/acme/account", {}, []),
        ("GET", "/config/acme/tos", {"directory": directory}, "https://ca.example.org/terms"),
    )
    assert result["failed"] and "https://ca.example.org/terms" in result["msg"]


@pytest.mark.usefixtures("both_removals")
def test_account_is_deactivated(monkeypatch):
    path, account = "/config/acme/account", {"account": {"status": "valid"}, "directory": "https://ca.example.org/dir"}
    result = scripted(
        monkeypatch,
        lambda connect: BackupServerModule(ServerAccount, connect).run(),
        {"config": [{"name": "old"}], "state": "deleted", "allow_remove": ["old"]},
        ("GET", path, {}, [{"name": "old"}]),
        ("GET", f"{path}/old", {}, account),
        ("GET", f"{NODE}/config", {}, {}),
        ("DELETE", f"{path}/old", {}, None),
        ("GET", path, {}, []),
    )
    assert (result["failed"], result["changed"]) == (False, True)


@pytest.mark.usefixtures("both_removals")
def test_a_plugin_in_use_stays(monkeypatch):
    result = scripted(
        monkeypatch,
        lambda connect: BackupServerModule(ServerPlugin, connect).run(),
        {"config": [{"id": "names", "type": "dns"}], "state": "deleted"},
        ("GET", "/config/acme/plugins", {}, [{"plugin": "names", "type": "dns", "api": "cf"}]),
        ("GET", f"{NODE}/config", {}, {"acmedomain0": "domain=pbs1.example.org,plugin=names"}),
    )
    assert result["failed"] and "uses it for pbs1.example.org" in result["msg"]


def test_subscription(monkeypatch):
    path, code = f"{NODE}/subscription", "pbsc-0123456789"
    calls = [
        ("GET", path, {}, {"status": "notfound"}),
        ("PUT", path, {"key": code}, None),
        ("GET", path, {}, {"status": "active", "key": code}),
    ]
    result = scripted(monkeypatch, lambda _connect: PbsSubscription().run(), {"key": code}, *calls)
    assert (result["changed"], result["subscription"]) == (True, {"status": "active"})
    assert scripted(monkeypatch, lambda _connect: PbsSubscription().run(), {"key": "pve2c-0123456789"})["failed"]


def test_a_certificate_returns_both_fingerprints(server, monkeypatch, tmp_path):
    monkeypatch.setattr(own, "_BITS", 2048)
    own.create()
    before, (text, private) = own.fingerprint().upper(), certificate(tmp_path)
    module = "ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.server_certificate"
    monkeypatch.setattr(f"{module}.presented_fingerprint", lambda *_address: own.fingerprint().upper())
    monkeypatch.setattr(f"{module}.CONFIG", str(server.root / "etc/proxmox-backup"))
    monkeypatch.setattr(CLIENT, lambda _module: FakeClient(server, product=BACKUP_SERVER))

    def run():
        return run_module(
            monkeypatch,
            lambda _connect: PbsCertificate().run(),
            {"certificate": text, "key": private},
            transport=server,
        )

    result = run()
    assert (result["previous_fingerprint"], result["fingerprint"]) == (before, own.fingerprint().upper())
    assert result["fingerprint"] != before and not run()["changed"]
    assert [call[:2] for call in server.writes] == [("POST", f"{NODE}/certificates/custom")]
