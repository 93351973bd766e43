"""What Proxmox VE's automated installer says to its server, and what it reads from its image."""

from __future__ import annotations

import hashlib
import http.client
import json
import ssl
import subprocess
import tempfile
import tomllib
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

DATE = "2026061017045600"
KEYS = {"ecdsa": "ecdsa-sha2-nistp256 AAAAE2V root@pve", "ed25519": "ssh-ed25519 AAAAC3N root@pve", "rsa": "unknown"}


def make_image(directory: Path, more: dict[str, bytes] | None = None) -> Path:
    """An image that can be prepared like Proxmox's. It does not boot. `more`: further files."""
    files, image = directory / "files", directory / "proxmox-ve.iso"
    (files / "boot").mkdir(parents=True)
    for name, content in {"boot/linux26": b"kernel", "boot/initrd.img": b"initrd", **(more or {})}.items():
        (files / name).parent.mkdir(parents=True, exist_ok=True)
        (files / name).write_bytes(content)
    (files / "auto-installer-capable").touch()
    (files / "boot.img").write_bytes(bytes(2048))
    boot = ["-b", "boot.img", "-no-emul-boot", "-boot-load-size", "4", f"--modification-date={DATE}"]
    command = ["xorriso", "-as", "mkisofs", "-o", str(image), *boot, str(files)]
    subprocess.run(command, check=True, capture_output=True)
    return image


def settings(image: str | Path) -> dict[str, Any]:
    """Where the image has its answers from."""
    with tempfile.TemporaryDirectory() as directory:
        target = Path(directory) / "mode.toml"
        extract = ["-extract", "/auto-installer-mode.toml", str(target)]
        command = ["xorriso", "-osirrox", "on", "-indev", str(image), *extract]
        subprocess.run(command, check=True, capture_output=True)
        return tomllib.loads(target.read_text())


def description(serial: str, *macs: str, schema: str = "1.0") -> dict[str, Any]:
    """An installer that knows a bond and a VLAN has the `schema` 1.1."""
    return {
        "$schema": {"version": schema},
        "product": {"fullname": "Proxmox VE", "product": "pve", "enable_btrfs": True},
        "iso": {"release": "9.2", "isorelease": "1"},
        "dmi": {"system": {"serial": serial, "name": "R1"}, "baseboard": {"serial": f"{serial}-B"}, "chassis": {}},
        "network_interfaces": [{"link": f"eno{index}", "mac": mac} for index, mac in enumerate(macs, 1)],
    }


def request(url: str, fingerprint: str | None = None, content: Any = None, **headers: str) -> tuple[int, bytes]:
    """Status and body. POST with content, otherwise GET. The certificate has to have the fingerprint."""
    parts = urlsplit(url)
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection(parts.netloc, timeout=20, context=context)
    connection.connect()
    try:
        certificate = connection.sock.getpeercert(True) or b""
        assert fingerprint in (None, hashlib.sha256(certificate).hexdigest())
        body = None if content is None else json.dumps(content)
        connection.request("GET" if content is None else "POST", parts.path, body, headers)
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


def fetch_answer(image: str | Path, machine: dict[str, Any]) -> dict[str, Any]:
    found = settings(image)
    assert found["mode"] == "http"
    status, body = request(found["http"]["url"], found["http"]["cert_fingerprint"], machine)
    assert status == 200, body
    return tomllib.loads(body.decode())


def report(answer: dict[str, Any], keys: dict[str, str] = KEYS) -> int:
    hook = answer["post-installation-webhook"]
    return request(hook["url"], hook["cert-fingerprint"], {"fqdn": "pve", "ssh-public-host-keys": keys})[0]
