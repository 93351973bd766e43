# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HTTPS server that Proxmox VE's automated installer asks for its answer file, and that gets its report.

A program of its own, which needs only Python's standard library. Its directory is its state:

    server.pem    certificate and key
    secret        first part of all paths; whoever does not know it gets 404
    proxmox.iso   the installer, for BMCs. proxmox-backup.iso is that of a backup server.
    HOST.json     a machine to install: serial, mac, answer, and the secret for its report. See boot_server.py for its ticket.
    HOST.asked    the machine has its answer, and gets no other
    HOST.report   the SSH host key of the installed system
    HOST.failed   why its installation cannot succeed
    HOST.seen     what it did last
    IMAGE.read    touched when a BMC reads that image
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
import socket
import socketserver
import ssl
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from .installer_request import obstacles, printable

LONGEST_REQUEST = 1 << 22
_KEY = re.compile(r"ssh-ed25519 [\w+/=]+")
_NO_KEY = (
    "the installer has finished, but could not read the SSH host key of the new system, so no login can be verified."
    " An installer before 9.2.10 cannot if more than one disk has btrfs. To keep the system, start it, and add the key that"
    " its console shows to pve_install_known_hosts."
)
_RANGE = re.compile(r"bytes=(\d+)-(\d*)")


def toml(answer: Mapping[str, Any]) -> str:
    """JSON's strings, numbers and lists are TOML's as well."""

    def text(value: Any) -> str:
        if isinstance(value, Mapping):
            return "{" + ", ".join(f"{key} = {text(one)}" for key, one in value.items()) + "}"
        return json.dumps(value, ensure_ascii=False).replace("\x7f", r"\u007f")

    lines = [f"{key} = {text(value)}" for key, value in answer.items() if not isinstance(value, Mapping)]
    for section, values in answer.items():
        if isinstance(values, Mapping):
            lines += [f"[{section}]", *(f"{key} = {text(value)}" for key, value in values.items()), ""]
    return "\n".join(lines)


def fingerprint(directory: Path) -> str:
    """Of the server's certificate, as the installer compares it."""
    certificate, _key, _rest = (directory / "server.pem").read_text().partition("-----BEGIN PRIVATE KEY-----")
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate)).hexdigest()


def network_secret(secret: str) -> str:
    """For the image that travels unencrypted. It only opens the answers of machines that boot from the network."""
    return hmac.new(secret.encode(), b"network", "sha256").hexdigest()


@contextlib.contextmanager
def locked(directory: Path, name: str = "lock") -> Iterator[None]:
    with (directory / name).open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def running(directory: Path, name: str = "running") -> bool:
    with (directory / name).open("w") as file:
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

    def answer(self, machine: Mapping[str, Any], over_network: bool = False) -> tuple[str, dict[str, Any]] | None:
        """Name and file of the machine that describes itself like this, the first time it asks, and if it can succeed."""
        serials = {str(part["serial"]) for part in (machine.get("dmi") or {}).values() if part.get("serial")}
        macs = {str(one.get("mac")).lower() for one in machine.get("network_interfaces") or ()}
        own = {part.get("serial") for name, part in (machine.get("dmi") or {}).items() if name != "chassis"}
        product = (machine.get("product") or {}).get("product")
        with self.lock:
            for name, wanted in self:
                wrong_stick = wanted.get("method") == "stick" and product != wanted["product"]
                if wrong_stick or (over_network and not wanted.get("ticket")):
                    continue
                # Several machines may share a chassis, and any of them may boot from the network or the stick
                if wanted.get("method", "media") != "media" and not wanted["mac"] and wanted["serial"] not in own:
                    continue
                marks = [mark in found for mark, found in ((wanted["serial"], serials), (wanted["mac"], macs)) if mark]
                if marks and all(marks) and self.is_waiting(name):
                    if causes := list(obstacles(machine, wanted)):
                        self.fail(name, f"{'. '.join(causes)}. The installer got no answer, and has erased nothing.")
                    self.note(name, "it asked for its answer file")
                    self._file(name, "asked").touch()
                    return None if causes else (name, wanted)
                if marks and all(marks):
                    self.note(name, "it booted the installer again, and got no second answer file")
                elif any(marks) and (wanted.get("distinctive") or wanted["mac"] in macs) and self.is_waiting(name):
                    self.note(name, "a machine with either its pve_install_serial or its pve_install_mac got no answer")
        self.note_stranger(serials, macs)
        return None

    def is_waiting(self, name: str) -> bool:
        return not (self._file(name, "asked").exists() or self.failure(name))

    def note(self, name: str, event: str) -> None:
        self._write(name, "seen", event)

    def fail(self, name: str, cause: str) -> None:
        self._write(name, "failed", cause)

    def failure(self, name: str) -> str | None:
        with contextlib.suppress(FileNotFoundError):
            return self._file(name, "failed").read_text()
        return None

    def note_stranger(self, serials: set[str], macs: set[str]) -> None:
        line = f"serial number {' or '.join(sorted(serials)) or 'unknown'}, MAC {', '.join(sorted(macs))}"
        with self._file("strangers").open("a") as file:
            print(printable(line), file=file)

    def report(self, secret: str, report: Mapping[str, Any]) -> bool:
        """Return whether a machine has this secret."""
        keys = report.get("ssh-public-host-keys")
        key = _KEY.match(str(keys.get("ed25519"))) if isinstance(keys, Mapping) else None
        for name, wanted in self:
            if hmac.compare_digest(wanted["secret"].encode(), secret.encode()):
                self._write(name, *(("report", key[0]) if key else ("failed", _NO_KEY)))
                return True
        return False

    def _write(self, name: str, kind: str, text: str) -> None:
        """The run and both servers use these files at the same time."""
        partial = self._file(name, "partial", str(threading.get_native_id()))
        partial.write_text(text)
        partial.rename(self._file(name, kind))

    def _file(self, *name: str) -> Path:
        return self.directory / ".".join(name)


class BaseServer(socketserver.ThreadingTCPServer):
    """Listens on IPv4, and on IPv6 if the controller has it."""

    daemon_threads = allow_reuse_address = True
    request_queue_size = 128

    def __init__(self, directory: Path, port: int, handler: type[BaseHandler]) -> None:
        self.machines = Machines(directory)
        self.address_family = socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET
        super().__init__(("", port), handler)

    def server_bind(self) -> None:
        if self.address_family == socket.AF_INET6:
            self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        super().server_bind()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Connections break, and what they were about may be a secret."""


class Server(BaseServer):
    def __init__(self, directory: Path, port: int, url: str) -> None:
        self.images = {name: directory / name for name in ("proxmox.iso", "proxmox-backup.iso")}
        self.secret = (directory / "secret").read_text()
        self.url = url
        self.fingerprint = fingerprint(directory)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(directory / "server.pem")
        super().__init__(directory, port, Handler)

    def get_request(self) -> tuple[Any, Any]:
        connection, address = super().get_request()
        connection.settimeout(60)
        # the handshake follows in the thread of the connection
        return self.tls.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), address


class BaseHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server_version = sys_version = ""
    timeout = 60

    def _send_file(self, image: Path | None, kind: str = "application/octet-stream") -> None:
        """From where the client wants it."""
        if image is None or not image.exists():
            return self._send(404)
        size = image.stat().st_size
        part = _RANGE.fullmatch(self.headers.get("Range") or "")
        first, last = (int(part[1]), min(int(part[2] or size), size - 1)) if part else (0, size - 1)
        if first > last:
            return self._send(416)
        span = {"Content-Range": f"bytes {first}-{last}/{size}"} if part else {}
        self._head(206 if part else 200, kind, last - first + 1, {"Accept-Ranges": "bytes", **span})
        if self.command == "GET":
            with image.open("rb") as file:
                file.seek(first)
                for _start in range(first, last + 1, 1 << 20):
                    self.wfile.write(file.read(min(1 << 20, last + 1 - file.tell())))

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


class Handler(BaseHandler):
    server: Server

    def do_POST(self) -> None:
        length = int(self.headers.get("Content-Length") or 0)
        over_network = bool(self._path(network_secret(self.server.secret)))
        secret = network_secret(self.server.secret) if over_network else self.server.secret
        if not (path := self._path(secret)) or length > LONGEST_REQUEST:
            return self._send(404)
        content = _as_object(self.rfile.read(length))
        if path == ["answer"]:
            found = self.server.machines.answer(content, over_network)
            if found is None:
                return self._send(404, b"No answer for this machine")
            report = {
                "url": f"{self.server.url}/{secret}/report/{found[1]['secret']}",
                "cert-fingerprint": self.server.fingerprint,
            }
            text = toml({**found[1]["answer"], "post-installation-webhook": report})
            return self._send(200, text.encode(), "application/toml")
        known = len(path) == 2 and path[0] == "report" and self.server.machines.report(path[1], content)
        return self._send(200 if known else 404)

    def do_GET(self) -> None:
        image = self.server.images.get("/".join(self._path(self.server.secret)))
        if image:
            image.with_name(f"{image.name}.read").touch()
        self._send_file(image)

    do_HEAD = do_GET

    def _path(self, expected: str) -> list[str]:
        """What follows the secret. Empty without it."""
        _empty, secret, *path = f"{self.path}/".encode("latin-1").split(b"/")
        known = hmac.compare_digest(secret, expected.encode())
        return [part.decode("latin-1") for part in path if part] if known else []


def _as_object(body: bytes) -> dict[str, Any]:
    try:
        content = json.loads(body)
    except ValueError:
        return {}
    return content if isinstance(content, dict) else {}


def main() -> None:
    directory, port, url, run = Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3], int(sys.argv[4])
    serve(directory, "running", run, lambda: Server(directory, port, url))


def serve(directory: Path, lock: str, run: int, listen: Callable[[], BaseServer]) -> None:
    """Until no machine is left, or the process C(run) has ended."""
    with locked(directory, lock):
        try:
            server = listen()
        except OSError as error:
            sys.exit(error.strerror)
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
