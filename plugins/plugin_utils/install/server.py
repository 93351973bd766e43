# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HTTPS server that Proxmox VE's automated installer asks for its answer file, and that gets its report.

A program of its own, which needs only Python's standard library. Its directory is its state:

    server.pem    certificate and key
    secret        first part of all paths; whoever does not know it gets 404
    proxmox.iso   the installer, for BMCs. proxmox-backup.iso is that of a backup server.
    HOST.json     a machine to install: serial, mac, answer, and the secret for its report
    HOST.asked    the machine has its answer, and gets no other
    HOST.report   the SSH host key of the installed system
    strangers     machines that asked in vain
    lock          held while machines are added, or the server is about to end
    running       held by the server

It ends as soon as there is no machine left, or with the run that needs it.

Requests of the installer: proxmox-fetch-answer/src/fetch_plugins/http.rs and proxmox-post-hook/src/main.rs in pve-installer.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import hmac
import http.server
import json
import os
import re
import ssl
import sys
import threading
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

LONGEST_REQUEST = 1 << 22
_KEY = re.compile(r"ssh-ed25519 [\w+/=]+")
_RANGE = re.compile(r"bytes=(\d+)-(\d*)")


def toml(answer: Mapping[str, Mapping[str, Any]]) -> str:
    """JSON's strings, numbers and lists are TOML's as well."""

    def text(value: Any) -> str:
        if isinstance(value, Mapping):
            return "{" + ", ".join(f"{key} = {text(one)}" for key, one in value.items()) + "}"
        return json.dumps(value, ensure_ascii=False)

    lines = (
        line
        for section, values in answer.items()
        for line in (f"[{section}]", *(f"{key} = {text(value)}" for key, value in values.items()), "")
    )
    return "\n".join(lines)


def fingerprint(directory: Path) -> str:
    """Of the server's certificate, as the installer compares it."""
    certificate, _key, _rest = (directory / "server.pem").read_text().partition("-----BEGIN PRIVATE KEY-----")
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate)).hexdigest()


@contextlib.contextmanager
def locked(directory: Path, name: str = "lock") -> Iterator[None]:
    with (directory / name).open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def running(directory: Path) -> bool:
    with (directory / "running").open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


class Machines:
    """The machines to install, as files. Whoever has their answers can log in to them, or erase a disk."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.lock = threading.Lock()

    def __iter__(self) -> Iterator[tuple[str, dict[str, Any]]]:
        for path in sorted(self.directory.glob("*.json")):
            # it may have been removed meanwhile
            with contextlib.suppress(FileNotFoundError):
                yield path.stem, json.loads(path.read_text())

    def answer(self, machine: Mapping[str, Any]) -> tuple[str, dict[str, Any]] | None:
        """Name and file of the machine that describes itself like this, the first time it asks."""
        serials = {str(part["serial"]) for part in (machine.get("dmi") or {}).values() if part.get("serial")}
        macs = {str(one.get("mac")).lower() for one in machine.get("network_interfaces") or ()}
        with self.lock:
            for name, wanted in self:
                marks = [mark in found for mark, found in ((wanted["serial"], serials), (wanted["mac"], macs)) if mark]
                if marks and all(marks) and not self._file(name, "asked").exists():
                    self._file(name, "asked").touch()
                    return name, wanted
            with self._file("strangers").open("a") as file:
                print(f"serial number {' or '.join(sorted(serials))}, MAC {', '.join(sorted(macs))}", file=file)
        return None

    def report(self, secret: str, report: Mapping[str, Any]) -> bool:
        key = _KEY.match(str((report.get("ssh-public-host-keys") or {}).get("ed25519")))
        for name, wanted in self:
            if key and hmac.compare_digest(wanted["secret"], secret):
                partial = self._file(name, "partial")
                partial.write_text(key[0])
                partial.rename(self._file(name, "report"))
                return True
        return False

    def _file(self, *name: str) -> Path:
        return self.directory / ".".join(name)


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self, directory: Path, port: int, url: str) -> None:
        self.machines = Machines(directory)
        self.images = {name: directory / name for name in ("proxmox.iso", "proxmox-backup.iso")}
        self.secret = (directory / "secret").read_text()
        self.url = f"{url}/{self.secret}"
        self.fingerprint = fingerprint(directory)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(directory / "server.pem")
        super().__init__(("", port), Handler)

    def get_request(self) -> tuple[Any, Any]:
        connection, address = super().get_request()
        connection.settimeout(60)
        # the handshake follows in the thread of the connection
        return self.tls.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), address

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Connections break, and what they were about may be a secret."""


class Handler(http.server.BaseHTTPRequestHandler):
    server: Server
    protocol_version = "HTTP/1.1"
    server_version = sys_version = ""

    def do_POST(self) -> None:
        length = int(self.headers.get("Content-Length") or 0)
        if not (path := self._path()) or length > LONGEST_REQUEST:
            return self._send(404)
        content = json.loads(self.rfile.read(length))
        if path == ["answer"]:
            found = self.server.machines.answer(content)
            if found is None:
                return self._send(404, b"No answer for this machine")
            report = {
                "url": f"{self.server.url}/report/{found[1]['secret']}",
                "cert-fingerprint": self.server.fingerprint,
            }
            text = toml({**found[1]["answer"], "post-installation-webhook": report})
            return self._send(200, text.encode(), "application/toml")
        known = len(path) == 2 and path[0] == "report" and self.server.machines.report(path[1], content)
        return self._send(200 if known else 404)

    def do_GET(self) -> None:
        """The image, from where the BMC wants it."""
        image = self.server.images.get("/".join(self._path()))
        if image is None or not image.exists():
            return self._send(404)
        size = image.stat().st_size
        part = _RANGE.fullmatch(self.headers.get("Range") or "")
        first, last = (int(part[1]), min(int(part[2] or size), size - 1)) if part else (0, size - 1)
        if first > last:
            return self._send(416)
        span = {"Content-Range": f"bytes {first}-{last}/{size}"} if part else {}
        self._head(
            206 if part else 200, "application/octet-stream", last - first + 1, {"Accept-Ranges": "bytes", **span}
        )
        if self.command == "GET":
            with image.open("rb") as file:
                file.seek(first)
                for _start in range(first, last + 1, 1 << 20):
                    self.wfile.write(file.read(min(1 << 20, last + 1 - file.tell())))

    do_HEAD = do_GET

    def _path(self) -> list[str]:
        """What follows the secret. Empty without it."""
        _empty, secret, *path = f"{self.path}/".encode("latin-1").split(b"/")
        known = hmac.compare_digest(secret, self.server.secret.encode())
        return [part.decode("latin-1") for part in path if part] if known else []

    def _send(self, status: int, body: bytes = b"", kind: str = "text/plain") -> None:
        self._head(status, kind, len(body))
        self.wfile.write(body)

    def _head(self, status: int, kind: str, length: int, more: Mapping[str, str] | None = None) -> None:
        self.send_response(status)
        headers = {"Content-Type": kind, "Content-Length": str(length), "Connection": "close", **(more or {})}
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()

    def log_message(self, *_arguments: Any) -> None:
        """Paths are secrets."""


def main() -> None:
    directory, port, url, run = Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3], int(sys.argv[4])
    with locked(directory, "running"):
        try:
            server = Server(directory, port, url)
        except OSError as error:
            sys.exit(f"port {port}: {error.strerror}")
        threading.Thread(target=server.serve_forever, daemon=True).start()
        print("ready", flush=True)
        with contextlib.suppress(ProcessLookupError):
            while _needed(server.machines):
                os.kill(run, 0)
                time.sleep(0.5)


def _needed(machines: Machines) -> bool:
    if not list(machines):
        with locked(machines.directory):
            # nobody counts on this server while the lock is held, so it ends with it
            if not list(machines):
                os._exit(0)
    return True


if __name__ == "__main__":
    main()
