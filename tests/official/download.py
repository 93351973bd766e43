"""Downloads the newest ISO image of Proxmox VE 9, and verifies it against the server's list of checksums."""

from __future__ import annotations

import hashlib
import http.client
import re
import shutil
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from pve_rehearsal.rack.errors import RackError

SERVER = "https://enterprise.proxmox.com/iso"
CHECKSUMS = "SHA256SUMS"
_SILENCE_SECONDS = 60
# The list also has other products, releases and architectures
_LINE = re.compile(r"(?P<sha256>[0-9a-f]{64}) [ *](?P<name>proxmox-ve_9\.(?P<minor>\d+)-(?P<build>\d+)\.iso)")
_ADVICE = "Download the image yourself, and set ISO=FILE"


@dataclass(frozen=True, order=True)
class Image:
    version: tuple[int, int]
    name: str
    sha256: str


def fetch_newest_image(server: str, cache: Path, say: Callable[[str], None]) -> Path:
    """Return the path of the image in `cache`. A copy with the right checksum is not downloaded again."""
    server = server.rstrip("/")
    cache.mkdir(parents=True, exist_ok=True)
    _download(f"{server}/{CHECKSUMS}", cache / CHECKSUMS)
    images = _parse_checksums((cache / CHECKSUMS).read_text(errors="replace"))
    if not images:
        raise RackError(f"{server}/{CHECKSUMS} lists no image of Proxmox VE 9. {_ADVICE}")
    image = max(images)
    target = cache / image.name
    if target.exists() and sha256_of(target) == image.sha256:
        return target
    say(f"downloading {server}/{image.name}")
    partial = cache / "partial"
    try:
        _download(f"{server}/{image.name}", partial)
        found = sha256_of(partial)
        if found != image.sha256:
            raise RackError(f"{server}/{image.name} has the checksum {found}, but {CHECKSUMS} lists {image.sha256}")
        partial.replace(target)
    finally:
        partial.unlink(missing_ok=True)
    return target


def sha256_of(file: Path) -> str:
    with file.open("rb") as content:
        return hashlib.file_digest(content, "sha256").hexdigest()


def _parse_checksums(text: str) -> list[Image]:
    images = []
    for line in text.splitlines():
        if match := _LINE.fullmatch(line.strip()):
            images.append(Image((int(match["minor"]), int(match["build"])), match["name"], match["sha256"]))
    return images


def _download(url: str, target: Path) -> None:
    try:
        with urllib.request.urlopen(url, timeout=_SILENCE_SECONDS) as response, target.open("wb") as file:
            shutil.copyfileobj(response, file, 1 << 20)
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise RackError(f"cannot download {url}: {error}. {_ADVICE}") from None
