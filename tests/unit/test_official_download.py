"""The download of `make official`, from a local server."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest
from fileserver import FileServer
from official import download
from pve_rehearsal.rack.errors import RackError

NEWEST = "proxmox-ve_9.10-1.iso"
OTHERS = ("proxmox-ve_9.9-2.iso", "proxmox-ve_9.11-1-arm64.iso", "proxmox-ve_10.0-1.iso", "proxmox-mg_9.12-1.iso")


def publish(*names: str) -> dict[str, bytes]:
    files = {name: f"content of {name}".encode() for name in names}
    lines = [f"{hashlib.sha256(content).hexdigest()}  {name}\n" for name, content in files.items()]
    return files | {"SHA256SUMS": "".join(lines).encode()}


def test_newest_image_is_downloaded_once(tmp_path: Path) -> None:
    with FileServer(publish(NEWEST, *OTHERS)) as server:
        image = download.fetch_newest_image(server.url, tmp_path, print)
        assert download.fetch_newest_image(f"{server.url}/", tmp_path, print) == image
    assert image.read_text() == f"content of {NEWEST}"
    assert server.asked == ["SHA256SUMS", NEWEST, "SHA256SUMS"]


def test_damaged_copy_is_replaced(tmp_path: Path) -> None:
    (tmp_path / NEWEST).write_text("content")
    with FileServer(publish(NEWEST)) as server:
        assert download.fetch_newest_image(server.url, tmp_path, print).read_text() == f"content of {NEWEST}"


@pytest.mark.parametrize(
    ("files", "message"),
    [
        (publish(NEWEST) | {NEWEST: b"something else"}, "has the checksum .*, but SHA256SUMS lists"),
        ({"SHA256SUMS": publish(NEWEST)["SHA256SUMS"]}, f"cannot download .*{NEWEST}: HTTP Error 404"),
        (publish(*OTHERS[1:]), "lists no image of Proxmox VE 9"),
        ({}, "cannot download .*SHA256SUMS: .* set ISO=FILE"),
    ],
)
def test_failed_download_leaves_no_image(tmp_path: Path, files: dict[str, bytes], message: str) -> None:
    with FileServer(files) as server, pytest.raises(RackError, match=message):
        download.fetch_newest_image(server.url, tmp_path, print)
    assert {path.name for path in tmp_path.iterdir()} <= {"SHA256SUMS"}
