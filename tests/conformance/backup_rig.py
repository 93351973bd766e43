"""Stand-in nodes and a stand-in backup server on localhost, without machines.

    with backup_rig.running(tmp_path) as site:
        site.task("POST", "/nodes/pve1/vzdump", {"vmid": 100, "storage": "pbs"})

The storages are `guests` and `other` for volumes, the directory `backup`, and `pbs`: encrypted, in a namespace, by a token.
"""

from __future__ import annotations

import json
import subprocess
import sys
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import rig

STORE, NAMESPACE, TOKEN = "store1", "site", "backup@pbs!pve"
_STORAGES = """dir: guests
\tpath /srv/guests
\tcontent images,rootdir,vztmpl

dir: other
\tpath /srv/other
\tcontent images,rootdir

dir: backup
\tpath /srv/backup
\tcontent backup
"""
TEMPLATE = "guests:vztmpl/debian-13.tar.zst"
_SERVER = f"""
import json, sys
from pbsstandin import acl, certificate, dispatch, server, tasks

def call(method, path, /, **params):
    answer = dispatch.answer(method, path, lambda: "root@pam", lambda: (params, False))[0]
    assert answer.status == 200, answer
    return answer.data

certificate._BITS = 2048
running = server.create(0, "127.0.0.1")
tasks.wait(call("POST", "/config/datastore", name="{STORE}", path="/srv/{STORE}"))
call("POST", "/admin/datastore/{STORE}/namespace", name="{NAMESPACE}")
call("POST", "/access/users", userid="backup@pbs")
secret = call("POST", "/access/users/backup@pbs/token/pve")["value"]
for who in ("backup@pbs", "{TOKEN}"):
    call("PUT", "/access/acl", path="/datastore/{STORE}/{NAMESPACE}", role="DatastorePowerUser", **{{"auth-id": who}})
acl.CACHE = acl.Cache(float(sys.argv[1]))
print(json.dumps([running.server_address[1], certificate.fingerprint(), secret]), flush=True)
running.serve_forever()
"""


class Site(rig.Rig):
    """`call` uses a token of root without privilege separation. `datastore` is the directory of the backup server's."""

    def __init__(self, base: Path, nodes: dict[str, str]) -> None:
        secret = str(uuid.uuid4())
        super().__init__(base, nodes, f"root@pam!test={secret}")
        (self.pve / "user.cfg").write_text("user:root@pam:1:0::::::\ntoken:root@pam!test:0:0::\n")
        (self.pve / "priv/token.cfg").write_text(f"root@pam!test {secret}\n")
        (self.pve / "storage.cfg").write_text(_STORAGES)
        listed = {name: {"id": 1 + list(nodes).index(name), "online": 1, "ip": ip} for name, ip in nodes.items()}
        cluster = {"name": "site", "version": 1, "nodes": len(nodes), "quorate": 1}
        members = {"nodename": next(iter(nodes)), "version": 1, "cluster": cluster, "nodelist": listed}
        (self.pve / ".members").write_text(json.dumps(members))
        for node in nodes:
            template = self.root(node) / "srv/guests/template/cache" / TEMPLATE.rpartition("/")[2]
            template.parent.mkdir(parents=True)
            template.touch()
        self.datastore = base / "pbs1/srv" / STORE
        self.server: subprocess.Popen[str] | None = None
        self.client_environment: dict[str, str] = {}
        """For proxmox-backup-client."""

    def on_server(self) -> dict[str, str]:
        own = {"PVE_STANDIN_ROOT": str(self.base / "pbs1"), "PVE_STANDIN_NODE": "pbs1"}
        return {**self.environment(next(iter(self.nodes))), **own}

    def start_server(self, acl_cache: float = 5) -> None:
        version = self.base / "pbs1/usr/share/pbs-standin/version.json"
        version.parent.mkdir(parents=True)
        version.write_text(json.dumps({"version": "4.2", "release": "3", "repoid": "0"}))
        (self.base / "pbs1/etc").mkdir()
        (self.base / "pbs1/etc/resolv.conf").touch()
        command = [sys.executable, "-c", _SERVER, str(acl_cache)]
        self.server = subprocess.Popen(command, env=self.on_server(), stdout=subprocess.PIPE, text=True)
        assert self.server.stdout
        port, fingerprint, secret = json.loads(self.server.stdout.readline())
        self.client_environment = {
            "PBS_REPOSITORY": f"{TOKEN}@127.0.0.1:{port}:{STORE}",
            "PBS_PASSWORD": secret,
            "PBS_FINGERPRINT": fingerprint,
        }
        where = {"server": "127.0.0.1", "port": port, "datastore": STORE, "namespace": NAMESPACE}
        login = {"username": TOKEN, "password": secret, "fingerprint": fingerprint, "encryption-key": "autogen"}
        self.data("POST", "/storage", {"type": "pbs", "storage": "pbs", "content": "backup", **where, **login})

    def stop_server(self) -> None:
        if self.server:
            self.server.terminate()
            self.server.communicate(timeout=20)
        self.server = None

    def data(self, method: str, path: str, params: dict[str, Any] | None = None) -> Any:
        """Of a call that has to succeed."""
        status, _reason, body = self.call(method, path, params)
        assert status == 200, body
        return body["data"]

    def result(self, upid: str) -> tuple[str, str]:
        """How a task ends, and its log."""
        path = f"/nodes/{upid.split(':')[1]}/tasks/{upid}"
        ended = self.ended(f"{path}/status")[2]["data"]["exitstatus"]
        return ended, "\n".join(line["t"] for line in self.data("GET", f"{path}/log", {"limit": 500}))

    def task(self, method: str, path: str, params: dict[str, Any] | None = None) -> str:
        """The log of a task that has to succeed."""
        ended, log = self.result(self.data(method, path, params))
        assert ended == "OK", log
        return log

    def disk(self, volid: str, node: str = "pve1") -> Path:
        """The file of a volume."""
        storage, _colon, name = volid.partition(",")[0].partition(":")
        file = self.root(node) / "srv" / storage / "images" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        return file

    def damage(self, volid: str, node: str = "pve1") -> None:
        """The backup's data, but not its configuration."""
        storage, _colon, name = volid.partition(":backup/")
        if storage == "pbs":
            command = [sys.executable, "-m", "pbsstandin.damage", f"{STORE}:{NAMESPACE}", name]
            subprocess.run(command, env=self.on_server(), check=True)
        else:
            file = self.root(node) / "srv" / storage / "dump" / name
            file.write_bytes(file.read_bytes()[:-1])

    def limit(self, **free: int) -> None:
        """The free bytes of storages. Those that are not named have their real size again."""
        (self.pve / "standin-space.json").write_text(json.dumps(free))

    def pause(self, task: str, seconds: float, node: str = "pve1") -> None:
        """The next task of this type (vzdump, qmrestore, vzrestore) waits in the midst of its work."""
        rule = {"match": f"^TASK {task}", "times": 1, "action": "delay", "seconds": seconds}
        (self.root(node) / "run/pve-standin/faults.json").write_text(json.dumps([rule]))


@contextmanager
def running(directory: Path, nodes: int = 1, acl_cache: float = 5) -> Iterator[Site]:
    site = Site(directory, dict(list(rig.NODES.items())[:nodes]))
    try:
        site.start()
        site.start_server(acl_cache)
        yield site
    finally:
        site.stop_server()
        site.stop()
