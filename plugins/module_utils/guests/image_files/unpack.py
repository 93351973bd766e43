# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Unpacks images on the nodes. Proxmox only does that for ISO images, and not for xz (PVE/API2/Storage/Status.pm).

Proxmox still downloads the archive, with its proxy and checksum, under a name that it accepts: any bytes are a raw disk.
"""

from __future__ import annotations

import contextlib
import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...core.errors import ProxmoxError
from ...core.findings import Finding
from ...definitions.changes import Change
from ...guest_config.values import get_text
from ..node_files import NodeFiles
from .names import compression_of, is_archive

_PROGRAMS = {
    b"BZh": "bzip2",
    b"\x1f\x8b\x08": "gzip",
    b"\x89LZO": "lzop",
    b"\xfd7zXZ\x00": "xz",
    b"\x28\xb5\x2f\xfd": "zstd",
}
_FORMATS = {b"QFI\xfb": "qcow2", b"KDMV": "vmdk", b"PK\x03\x04": "zip", b"7z\xbc\xaf": "7z", b"vhdxfile": "vhdx"}

# In each script, $1 is the image, and $2 the name of the download in the same directory.
# A process of a killed run may still write to a draft, so that is removed instead of overwritten.
# gzip ends with 2 if it ignores data after the archive, such as the signature of OpenWrt.
_UNPACK = """rm -f "$1.unpacked"; status=0; "$3" -dc <"${1%/*}/$2" >"$1.unpacked" || status=$?
[ "$status" = 0 ] || [ "$3 $status" = "gzip 2" ]"""
_TAKE = 'mv "${1%/*}/$2" "$1.unpacked"'
_CONVERT = 'rm -f "$1.converted"; qemu-img convert -f raw -O "$3" "$1.unpacked" "$1.converted"; mv "$1.converted" "$1.unpacked"'
_PUBLISH = 'sync "$1.unpacked"; rm -f "${1%/*}/$2"; mv "$1.unpacked" "$1"'
_DISCARD = 'rm -f "${1%/*}/$2" "$1.unpacked" "$1.converted"'


def compression(kind: str | None, values: Mapping[str, object]) -> str | None:
    """Return the compression that an image states, or else that of its URL. Container templates stay compressed."""
    if kind == "vztmpl":
        return None
    return get_text(values, "compression") or compression_of(get_text(values, "url"))


def is_ours(kind: str | None, values: Mapping[str, object]) -> bool:
    """Return whether an image is compressed in a way that Proxmox does not undo."""
    found = compression(kind, values)
    return found is not None and (kind == "import" or found == "xz")


def obstacles(change: Change, *, remote: bool) -> Iterator[Finding]:
    """Refuse a download that would stay packed."""
    values = change.goal.values
    is_tar_itself = change.label == "vztmpl" or change.key.endswith(".ova")
    if is_archive(values.get("url") or "") and not is_tar_itself:
        yield change.finding("url", "ZIP, 7z and tar archives are not unpacked", "Serve the image itself")
    elif remote and is_ours(change.label, values):
        hint = "Run the task as root on a node, without api_host"
        yield change.finding("url", "the image is compressed, and the API cannot unpack it", hint)


def download_name(name: str, kind: str | None, values: Mapping[str, object]) -> str:
    """Return the name that Proxmox downloads to. An archive that a killed run has left only serves the same URL and checksum."""
    if not is_ours(kind, values):
        return name
    origin = hashlib.sha256(f"{values['url']} {values.get('checksum')}".encode()).hexdigest()[:8]
    ending = "raw" if kind == "import" else "iso"
    return f"packed-{origin}-{name}.{ending}"


def is_raw(head: bytes) -> bool:
    """Return whether a file that begins with these bytes is neither an archive nor an image in another format."""
    return _recognized(head, _PROGRAMS) is None and _format(head) == "raw"


@dataclass(frozen=True)
class Download:
    """A complete download C(name) on a node, beside the C(image) that it is to become."""

    files: NodeFiles
    node: str
    name: str
    image: str

    def unpack(self) -> None:
        """Leave the whole image or nothing. Raises ProxmoxError."""
        try:
            head = self.files.head(self.node, f"{self.image.rpartition('/')[0]}/{self.name}")
            if program := _recognized(head, _PROGRAMS):
                self._run(_UNPACK, program)
            else:
                self._run(_TAKE)
            self._match_format()
            self._run(_PUBLISH)
        except ProxmoxError as error:
            with contextlib.suppress(ProxmoxError):
                self._run(_DISCARD)
            error.message = f"cannot unpack the download: {error.message}"
            raise

    def _match_format(self) -> None:
        """Only raw data is converted: other formats can refer to files of the node, which Proxmox checks at their import."""
        ending = self.image.rpartition(".")[2]
        wanted = {"iso": "raw", "img": "raw", "ova": "tar"}.get(ending, ending)
        found = _format(self.files.head(self.node, f"{self.image}.unpacked"))
        if found == wanted:
            return
        if found == "raw" and wanted == "qcow2":
            self._run(_CONVERT, wanted)
        elif found in ("raw", "qcow2", "vmdk"):
            raise ProxmoxError(f"it is a {found} image.", hint=f"Give it a name that ends in .{found}.")
        else:
            raise ProxmoxError(f"it is a {found} file.", hint="Serve the disk image itself, as raw, qcow2 or vmdk.")

    def _run(self, script: str, *arguments: str) -> None:
        self.files.work(self.node, script, self.image, self.name, *arguments)


def _format(head: bytes) -> str:
    if head[257:262] == b"ustar":
        return "tar"
    return _recognized(head, _FORMATS) or "raw"


def _recognized(head: bytes, signatures: Mapping[bytes, str]) -> str | None:
    for signature, name in signatures.items():
        if head.startswith(signature):
            return name
    return None
