"""Makes the calls of golden/pbs-4.2.jsonl over HTTPS, to backup servers in directories.

Between the recorded calls, things happened that the record does not have: logins, backups, sync jobs, and changes by hand.
"""

from __future__ import annotations

import http.client
import json
import re
import shutil
import ssl
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

import golden
import pytest
from pbsstandin import acl, bucket, certificate, kinds, lay, manifests, server, stores, tasks, users
from pvestandin import mountunits, passwords, paths

PASSWORD = "secret-of-the-record"
ROOT, TOKEN = "root@pam", "bob@pbs!t1"
# pbs2 made these calls to pbs1
CALLERS = {
    **dict.fromkeys((339, 340, 341, 348, *range(352, 361)), TOKEN),
    **dict.fromkeys(range(342, 348), "bob@pbs"),
    **dict.fromkeys((349, 350, 351), "alice@pbs"),
}
WRONG_SECRET = (347, 348)
SHORT_PASSWORD = 203
SYNCED = ("rp", "rp/files", "rp/files/wiki-120", "site1", "site1/rack1")
NO_S3_SERVER = "10.99.0.13"
# By the number of the call that first shows them: the file, the type of section, and the key of its name
BY_HAND = {
    274: (kinds.DATASTORE, "datastore", "name"),
    277: (kinds.PRUNE, "prune", "id"),
    278: (kinds.REMOTE, "remote", "name"),
    279: (kinds.SYNC, "sync", "id"),
    280: (kinds.TRAFFIC, "rule", "name"),
    281: (kinds.VERIFY, "verification", "id"),
    282: (kinds.SYNC, "sync", "id"),
}
_UPID = re.compile(r"UPID:[^/]+:")


class Replay:
    """C(answers): status and body by the number of the call."""

    def __init__(self, base: Path, patch: pytest.MonkeyPatch, stack: ExitStack) -> None:
        self.base, self.patch, self.stack = base, patch, stack
        self.answers: dict[int, tuple[int, Any]] = {}
        self.connections: dict[str, http.client.HTTPSConnection] = {}
        self.logins: dict[tuple[str, str], dict[str, str]] = {}
        self.ours: dict[str, str] = {}
        """For each digest and UPID of the record."""
        self.objects: dict[str, bytes] = {}
        self.task_may_end = threading.Event()
        self.task: str | None = None
        run = tasks._run
        patch.setattr(tasks, "_run", lambda *given: self.task_may_end.wait(60) and run(*given))
        patch.setattr(certificate, "_BITS", 2048)
        patch.setattr(acl, "CACHE", acl.Cache())
        patch.setattr(bucket.Bucket, "_send", self._s3)
        patch.setattr(mountunits, "run", self._program)
        patch.setattr(mountunits, "used", lambda _disk: False)
        patch.setenv("PVE_STANDIN_UNAUTHORIZED_DELAY", "0")

    def _s3(self, host: str, _region: str, method: str, path: str, body: bytes) -> tuple[int, bytes]:
        """The addresses in the record are not ours, so nothing connects to them."""
        if host == NO_S3_SERVER:
            raise ConnectionRefusedError(111, "Connection refused")
        if method == "PUT":
            self.objects[path] = body
        return (404, b"") if method == "GET" and path not in self.objects else (200, self.objects.get(path, b""))

    @staticmethod
    def _program(name: str, *words: str) -> str:
        if name == "systemd-escape":
            return words[-1].strip("/").replace("-", r"\x2d").replace("/", "-")
        return "00000000-0000-4000-8000-000000000000" if name == "blkid" else ""

    def _enter(self, machine: str) -> None:
        self.patch.setenv("PVE_STANDIN_ROOT", str(self.base / machine))
        self.patch.setenv("PVE_STANDIN_NODE", "pbs2" if machine == "pbs2" else "pbs1")
        if machine in self.connections:
            return
        files = {
            "/usr/share/pbs-standin/version.json": json.dumps(
                {"version": "4.2", "release": "3", "repoid": "506700f6c"}
            ),
            "/etc/resolv.conf": "",
            "/etc/shadow": f"root:{passwords.encrypt(PASSWORD)}:\nann:!:\n",
            **dict.fromkeys(("/dev/sdb", "/dev/nvme0n1", "/usr/share/doc/README"), ""),
        }
        for name, text in files.items():
            paths.at(name).parent.mkdir(parents=True, exist_ok=True)
            paths.at(name).write_text(text)
        running = self.stack.enter_context(server.create(0, "127.0.0.1"))
        threading.Thread(target=running.serve_forever, args=[0.02], daemon=True).start()
        self.stack.callback(running.shutdown)
        context = ssl.create_default_context(cafile=str(paths.at("/etc/proxmox-backup/proxy.pem")))
        connection = http.client.HTTPSConnection("127.0.0.1", running.server_address[1], timeout=60, context=context)
        self.connections[machine] = connection
        self.stack.callback(connection.close)

    def _before(self, call: golden.Call) -> None:
        match call.number:
            case 202:
                _namespaces("objects", "")
            case 221:
                _snapshots(call.answer["data"])
            case 231:
                jobs = kinds.PRUNE.read()
                del jobs.items["nons"]
                kinds.PRUNE.write(jobs)
            case 269:
                _namespaces("main", "pbs1")
                lay.snapshots(stores.lookup("main"), "host", "wiki", [1798282000], ns="pbs1/rp/files/wiki-120")
            case 270:
                _users(golden.api_calls(golden.shared(), "pbs-4.2.jsonl"))
            case 274:
                stores.create("hand", "/srv/hand")
            case 495:
                for kept in ("etc/systemd/system", "mnt"):
                    shutil.copytree(self.base / "vm" / kept, paths.at(kept))
        if call.number in BY_HAND:
            _sections(call.answer["data"], *BY_HAND[call.number])

    def make(self, call: golden.Call) -> None:
        """A task is held for as long as the record shows it running."""
        recorded = call.answer.get("data") if call.status == 200 else None
        if self.task and not (isinstance(recorded, dict) and recorded.get("status") == "running"):
            self.task_may_end.set()
            tasks.wait(self.task)
            self.task_may_end.clear()
            self.task = None
        machine = "pbs1" if call.number in CALLERS else call.server
        self._enter(machine)
        self._before(call)
        status, body = self.answers[call.number] = self._send(machine, call)
        if status != 200 or call.status != 200:
            return
        if "digest" in call.answer:
            self.ours[call.answer["digest"]] = body.get("digest")
        if str(body["data"]).startswith("UPID:"):
            self.task = self.ours[recorded] = body["data"]
        elif call.path == "/access/ticket":
            cookie = f"PBSAuthCookie={quote(body['data']['ticket'], safe='')}"
            login = {"Cookie": cookie, "CSRFPreventionToken": body["data"]["CSRFPreventionToken"]}
            self.logins[machine, call.params["username"]] = login
        elif call.params.get("regenerate") and call.path == "/access/users/bob@pbs/token/t1":
            self.logins[machine, TOKEN] = {"Authorization": f"PBSAPIToken={TOKEN}:{body['data']['secret']}"}

    def _send(self, machine: str, call: golden.Call) -> tuple[int, Any]:
        params = {key: self.ours.get(value, value) if key == "digest" else value for key, value in call.params.items()}
        headers = {} if call.path == "/access/ticket" else self.logins[machine, CALLERS.get(call.number, ROOT)]
        if call.number in WRONG_SECRET:
            headers = {name: f"{value}0" for name, value in headers.items()}
            params |= {"password": "not-the-password"} if "password" in params else {}
        if call.number == SHORT_PASSWORD:
            params["password"] = "short"
        path = "/api2/json" + quote(_UPID.sub(lambda found: self.ours.get(found[0], found[0]), call.path))
        form = urlencode(params, doseq=True)
        connection = self.connections[machine]
        if call.method in ("POST", "PUT"):
            connection.request(
                call.method, path, form, {**headers, "Content-Type": "application/x-www-form-urlencoded"}
            )
        else:
            connection.request(call.method, f"{path}?{form}", headers=headers)
        response = connection.getresponse()
        text = response.read().decode()
        return response.status, json.loads(text) if response.status == 200 else text


def _namespaces(store: str, parent: str) -> None:
    for name in SYNCED:
        above, _slash, last = f"{parent}/{name}".lstrip("/").rpartition("/")
        stores.create_namespace(stores.lookup(store), above, last)


def _snapshots(rows: list[dict[str, Any]]) -> None:
    """With the manifests that a client and a verification leave behind."""
    store = stores.lookup("store1")
    for row in rows:
        kind, ident, when = row["backup-type"], row["backup-id"], row["backup-time"]
        lay.snapshots(store, kind, ident, [when], ns="rp", owner=row["owner"])
        directory = store.group("rp", kind, ident).directory / manifests.stamp(when)
        manifest = {**manifests.read(directory), "files": row["files"][:-1]}
        names = {"comment": "notes", "fingerprint": "key-fingerprint", "verification": "verify_state"}
        manifest["unprotected"] = {name: row[key] for key, name in names.items() if key in row}
        manifest["signature"] = "0" * 64 if "fingerprint" in row else None
        manifests.write(directory, manifest)
        if row["protected"]:
            (directory / ".protected").touch()


def _users(calls: list[golden.Call]) -> None:
    known = users.read()
    for row in calls[270].answer["data"]:
        known.set("user", row["userid"], {key: row[key] for key in row if key not in ("userid", "tokens")})
        for token in row.get("tokens", ()):
            known.set("token", token["tokenid"], {key: token[key] for key in token if key != "tokenid"})
    users.FILE.write(known)
    acl.write(
        acl.Acl({(row["path"], row["ugid"], row["roleid"]): row["propagate"] for row in calls[271].answer["data"]})
    )


def _sections(rows: list[dict[str, Any]], file: Any, kind: str, key: str) -> None:
    known = file.read()
    for row in (row for row in rows if row[key] not in known.items):
        password = {"password": "c2VjcmV0"} if kind == "remote" else {}
        known.set(kind, row[key], {**password, **{name: row[name] for name in row if name != key}})
    file.write(known)


@contextmanager
def running(base: Path) -> Iterator[Replay]:
    with pytest.MonkeyPatch.context() as patch, ExitStack() as stack:
        yield Replay(base, patch, stack)
