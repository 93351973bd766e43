# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Datastores that start with existing backups: on a disk of the server, and in a bucket that checks signatures with botocore."""

import http.server
import os
import ssl
import threading
from types import SimpleNamespace

import pytest
import selfsigned
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.certificates import fingerprint
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources import datastores
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.settings import S3Endpoint
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

COLD = {"name": "cold", "path": "/srv/cold", "backend": {"type": "s3", "client": "ceph", "bucket": "backup"}}


@pytest.mark.parametrize(
    ("kind", "mounted", "remote", "reused"),
    [
        ("ext4", True, None, True),
        ("zfs", True, None, True),
        ("nfs", True, None, False),
        ("xfs", False, None, False),
        ("ext4", True, "pbs1", False),
    ],
)
def test_only_a_datastore_on_an_own_disk_is_reused(monkeypatch, kind, mounted, remote, reused):
    rows = {"directory": [{"path": "/mnt/datastore/a", "filesystem": kind}], "zfs": [{"name": "a"}] * (kind == "zfs")}
    api = SimpleNamespace(
        host=remote, client=SimpleNamespace(version=(4, 2)), get=lambda path: rows[path.split("/")[-1]]
    )
    monkeypatch.setattr(os.path, "isdir", {"/mnt/datastore/a/s/.chunks", "/mnt/datastore/ab/.chunks"}.__contains__)
    monkeypatch.setattr(os.path, "ismount", lambda path: mounted)
    assert datastores._reused(api, "/mnt/datastore/a/s", s3=False) is reused
    assert not datastores._reused(api, "/mnt/datastore/a/new", s3=False)
    assert not datastores._reused(api, "/mnt/datastore/ab", s3=False)


@pytest.fixture(name="gateway")
def fixture_gateway(tmp_path):
    auth = pytest.importorskip("botocore.auth")
    objects = {}

    class Gateway(http.server.BaseHTTPRequestHandler):
        def answer(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            signed = {name: self.headers[name] for name in ("host", "x-amz-content-sha256", "x-amz-date")}
            request = pytest.importorskip("botocore.awsrequest").AWSRequest(
                self.command, f"https://x{self.path}", signed
            )
            request.context["timestamp"] = signed["x-amz-date"]
            signer = auth.S3SigV4Auth(SimpleNamespace(secret_key="right"), "s3", "us-west-1")
            signature = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
            status = 200 if self.path in ("/backup", *objects) or self.command == "PUT" else 404
            status = status if self.headers["authorization"].endswith(signature) else 403
            if status == 200 and self.command in ("PUT", "DELETE"):
                objects[self.path] = body
            if self.command == "DELETE":
                del objects[self.path]
            content = objects.get(self.path, b"") if self.command == "GET" else b""
            self.send_response(status)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_HEAD = do_GET = do_PUT = do_DELETE = answer

    pem, key = tmp_path / "s3.pem", tmp_path / "s3.key"
    selfsigned.make(pem, key, subject="/CN=s3", address="127.0.0.1")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem, key)
    with http.server.HTTPServer(("127.0.0.1", 0), Gateway) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        endpoint = {"id": "ceph", "endpoint": "127.0.0.1", "port": server.server_port, "path_style": True}
        endpoint |= {"access_key": "access", "secret_key": "right", "fingerprint": fingerprint(pem.read_text())}
        yield SimpleNamespace(endpoint=endpoint, objects=objects)
        server.shutdown()


def installed(root, monkeypatch, endpoint):
    server = BackupStandIn(root, monkeypatch, "4.2")
    assert not server.module(S3Endpoint, config=[{name: one for name, one in endpoint.items() if one}])["failed"]
    return server


def test_bucket_is_claimed_and_only_taken_over_on_request(gateway, tmp_path, monkeypatch):
    first = installed(tmp_path / "first", monkeypatch, gateway.endpoint)
    assert first.module(datastores.Datastore, config=[COLD])["changed"]
    assert first.writes[0][2]["reuse-datastore"] == "1"
    assert list(gateway.objects) == ["/backup/cold/.in-use"]
    second = installed(tmp_path / "second", monkeypatch, gateway.endpoint)
    assert "If that server is gone for good" in second.module(datastores.Datastore, config=[COLD])["msg"]
    assert not second.module(datastores.Datastore, config=[{**COLD, "overwrite_in_use": True}])["failed"]
    assert second.module(datastores.Datastore, config=[COLD], state="deleted", allow_remove=["cold"])["changed"]
    assert gateway.objects == {}


@pytest.mark.parametrize(
    "wrong",
    [{"secret_key": "wrong"}, {"path_style": False}, {"fingerprint": None}, {"fingerprint": ":".join(["AA"] * 32)}],
)
def test_wrong_endpoint_is_explained(gateway, tmp_path, monkeypatch, wrong):
    server = installed(tmp_path / "server", monkeypatch, gateway.endpoint | wrong)
    assert "Check port, path_style, fingerprint and keys" in server.module(datastores.Datastore, config=[COLD])["msg"]
    assert (gateway.objects, server.call("GET", "/config/datastore")) == ({}, [])


def test_cache_with_other_data_is_not_refreshed(tmp_path, monkeypatch):
    api = SimpleNamespace(host=None, client=SimpleNamespace(version=(4, 2)))
    (tmp_path / "vm").mkdir()
    assert not datastores._reused(api, str(tmp_path), s3=True)
    endpoint = {"id": "ceph", "endpoint": "s3.example.org", "access_key": "access", "secret_key": "right"}
    server = installed(tmp_path / "server", monkeypatch, endpoint)
    result = server.module(datastores.Datastore, config=[{**COLD, "path": str(tmp_path), "overwrite_in_use": True}])
    assert ("would remove the backups in the bucket" in result["msg"], server.writes) == (True, [])


def test_bucket_is_not_taken_over_without_its_index(gateway, tmp_path, monkeypatch):
    gateway.objects["/backup/cold/.in-use"] = b"{}"
    server = installed(tmp_path / "server", monkeypatch, gateway.endpoint)
    result = server.module(datastores.Datastore, config=[{**COLD, "overwrite_in_use": True, "reuse_datastore": False}])
    assert server.writes == []
    assert "would remove the backups in the bucket" in result["msg"]


def test_files_that_a_refresh_leaves_alone_do_not_prevent_it(gateway, tmp_path, monkeypatch):
    """A removed datastore leaves no marker, and the server does not ask for an empty cache."""
    cache = tmp_path / "cache"
    cache.mkdir()
    (cache / ".keep").touch()
    server = installed(tmp_path / "server", monkeypatch, gateway.endpoint)
    assert server.module(datastores.Datastore, config=[{**COLD, "path": str(cache)}])["changed"]
    assert server.writes[0][2].get("reuse-datastore") == "1"


def test_bucket_that_would_not_be_read_needs_a_decision(gateway, tmp_path, monkeypatch):
    (tmp_path / "cache/vm").mkdir(parents=True)
    server = installed(tmp_path / "server", monkeypatch, gateway.endpoint)
    result = server.module(datastores.Datastore, config=[{**COLD, "path": str(tmp_path / "cache")}])
    assert ("or else to false" in result["msg"], server.writes) == (True, [])


def test_bucket_that_is_not_read_is_warned_of(gateway, tmp_path, monkeypatch):
    server = installed(tmp_path / "server", monkeypatch, gateway.endpoint)
    result = server.module(datastores.Datastore, config=[{**COLD, "reuse_datastore": False}])
    assert result["changed"] and "would remove the backups in the bucket" in str(result["warnings"])


@pytest.mark.parametrize(
    ("running", "more", "fails"),
    [
        ([], {}, True),
        ([], {"maintenance_mode": None}, True),
        ([("s3-refresh", "other"), ("reader", "cold")], {}, True),
        ([("s3-refresh", "cold")], {}, False),
        ([("create-datastore", "cold")], {}, False),
    ],
)
def test_failed_refresh_is_reported(tmp_path, monkeypatch, running, more, fails):
    server = BackupStandIn(tmp_path, monkeypatch, "4.2")
    settings = ("path /srv/cold", "backend type=s3,client=ceph,bucket=backup", "maintenance-mode type=s3-refresh")
    server.write(
        "datastore.cfg", "\n\t".join(("datastore: cold", *settings)) + "\n\ndatastore: warm\n\tpath /srv/warm\n"
    )
    tasks, send = [{"worker_type": kind, "worker_id": store} for kind, store in running], server.send
    server.send = lambda method, path, *rest: tasks if path.endswith("/tasks") else send(method, path, *rest)
    for check in (True, False):
        result = server.module(datastores.Datastore, config=[{**COLD, **more}], check=check)
        assert (result["failed"], server.writes) == (fails, [])
        assert ("'proxmox-backup-manager datastore s3-refresh cold'" in result.get("msg", "")) is fails
    assert not server.module(datastores.Datastore, config=[{"name": "warm"}])["failed"]
    assert not server.module(datastores.Datastore, config=[{"name": "cold"}], state="gathered")["failed"]
    removal = {"config": [{"name": "cold"}], "state": "deleted", "allow_remove": ["cold"]}
    assert server.module(datastores.Datastore, check=True, **removal)["changed"]
