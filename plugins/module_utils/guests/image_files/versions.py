# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether an image is the one that is listed. Proxmox tells no checksum of a file, so each download is recorded.

A record holds while the file keeps its size and time. A file without one is read once. Check mode only reads it
for a guest that would be built from it.
"""

from __future__ import annotations

import contextlib
import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass
from urllib.parse import urlsplit

from ...api.connection import Api
from ...core.errors import ProxmoxError
from ...core.findings import Finding, listed
from ...definitions.changes import Wanted
from ...guest_config.values import get_text
from ...resources.records import Records
from ..node_files import NodeFiles
from . import unpack

SHARED = "*"


@dataclass(frozen=True)
class Copy:
    """A file as C(node) lists it. C(place): that node, or C(SHARED). C(stamp): its size and time."""

    node: str
    place: str
    path: str
    stamp: str


@dataclass(frozen=True)
class Version:
    """C(url) is a digest of the path alone: a mirror has another host, and a URL may contain a token."""

    checksum: str = ""
    url: str = ""
    reference: str = ""

    @classmethod
    def of(cls, values: Mapping[str, object]) -> Version:
        url = ""
        if values.get("url"):
            url = hashlib.sha256(urlsplit(get_text(values, "url")).path.encode()).hexdigest()[:16]
        return cls(get_text(values, "checksum").lower(), url, get_text(values, "reference"))

    @property
    def algorithm(self) -> str:
        return self.checksum.partition(":")[0]

    def difference(self, other: Version) -> str | None:
        """Return the option that tells the two apart."""
        if self.checksum and self.algorithm == other.algorithm:
            return "checksum" if self.checksum != other.checksum else None
        if self.url and other.url and self.url != other.url:
            return "url"
        if self.reference and other.reference and self.reference != other.reference:
            return "reference"
        return None


class ImageVersions:
    """Images go by their identities, which are a storage and a name."""

    def __init__(self, api: Api) -> None:
        self._api = api
        self.records = Records(api, "images")
        self._measurements: dict[tuple[str, Copy], Version | None] = {}

    def downloaded(self, volume: str, node: str) -> str:
        """Return a text that changes when another version of a volume is downloaded. It is empty if that is unknown."""
        if ":" not in volume or volume.startswith("/"):
            return ""
        data = self.records.read(f"{volume.partition(':')[0]} {volume.rpartition('/')[2]}")
        return str((data.get(node) or data.get(SHARED) or {}).get("download", ""))

    def record_download(self, item: Wanted, copy: Copy) -> None:
        version = Version.of(item.values)
        self._record(item.key, copy, version, version.checksum or copy.stamp)

    def forget(self, identity: str) -> None:
        if identity in self.records.names():
            self.records.drop(identity)

    def findings(self, item: Wanted, copies: Mapping[str, Copy], *, may_read: bool) -> Iterator[Finding]:
        wanted = Version.of(item.values)
        nodes: dict[str, list[str]] = {}
        for copy in copies.values():
            version = self._recorded(item.key, copy)
            if may_read and version.algorithm != wanted.algorithm and _has_own_checksum(item):
                version = self._measured(item.key, copy, wanted.algorithm) or version
            if option := version.difference(wanted):
                nodes.setdefault(option, []).append(copy.node)
        for option, names in nodes.items():
            problem = f"the file on {listed(sorted(names))} is not the listed one, and is not replaced"
            yield item.finding(option, problem, "Give the new version a new name, or remove the file", warning=True)

    def find_mismatch(self, item: Wanted, copies: Mapping[str, Copy], node: str) -> str | None:
        """Return why a guest on a node must not be built from its file. Check mode reads that file, too."""
        wanted = Version.of(item.values)
        own = [copy for copy in copies.values() if copy.place == SHARED or node in (copy.node, "")]
        for copy in own:
            version: Version | None = self._recorded(item.key, copy)
            if version and version.algorithm != wanted.algorithm and _has_own_checksum(item):
                version = self._measure_once(item.key, copy, wanted.algorithm)
            if version is None:
                return f"the checksum of its file on {copy.node} cannot be read"
            if option := version.difference(wanted):
                return f"its file on {copy.node} does not have the listed {option}"
        return None

    def _measure_once(self, identity: str, copy: Copy, algorithm: str) -> Version | None:
        if (identity, copy) not in self._measurements:
            self._measurements[identity, copy] = self._measured(identity, copy, algorithm)
        return self._measurements[identity, copy]

    def _recorded(self, identity: str, copy: Copy) -> Version:
        data = self.records.read(identity).get(copy.place)
        if not isinstance(data, dict) or data.get("stamp") != copy.stamp:
            return Version()
        return Version(data.get("checksum", ""), data.get("url", ""), data.get("reference", ""))

    def _measured(self, identity: str, copy: Copy, algorithm: str) -> Version | None:
        try:
            version = Version(f"{algorithm}:{NodeFiles(self._api).checksum(copy.node, copy.path, algorithm)}")
        except ProxmoxError:
            return None
        if not self._api.only_compares:
            self._record(identity, copy, version, "")
        return version

    def _record(self, identity: str, copy: Copy, version: Version, download: str) -> None:
        entry = {**asdict(version), "stamp": copy.stamp, "download": download}
        # without the record, the file is read again
        with contextlib.suppress(ProxmoxError):
            self.records.write(identity, {**self.records.read(identity), copy.place: entry})


def _has_own_checksum(item: Wanted) -> bool:
    """The checksum of a compressed download says nothing about the file. A raw one is also unpacked by its content."""
    if not item.values.get("checksum") or unpack.compression(item.label, item.values):
        return False
    return not item.key.endswith(".raw") or str(item.values.get("url")).endswith((".raw", ".img"))
