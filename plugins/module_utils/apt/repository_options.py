# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of C(apt_repositories). Each comparison of a host is sent with them."""

from __future__ import annotations

from dataclasses import dataclass

from ..core.findings import expected
from ..core.parsers import matching
from ..definitions.option import option

_read_line = matching(r"\S.*", "a single line")
_read_component = matching(r"\S+", "a component")


def _read_pattern(text: str) -> str:
    """An empty one matches every repository."""
    if not text.strip():
        raise expected("a regular expression", text)
    return text


@dataclass(frozen=True, kw_only=True)
class Repository:
    name: str = option(read=matching(r"\w[\w.-]*", "a file name without a directory"))
    """Name of the file to create in C(/etc/apt/sources.list.d), without suffix. Only used if no entry exists."""
    uri: str = option(read=_read_line)
    """URI of the repository."""
    suite: str = option(read=_read_line)
    """Suite of the repository. For Proxmox, this is the code name of the Debian release, such as V(trixie)."""
    components: list[str] = option(read=_read_component)
    """Components of the repository, such as V(main)."""
    signed_by: str = option(type="path", read=_read_line)
    """Absolute path of the keyring on the machine."""
    keyring_url: str | None = option(None, no_log=False)
    """URL to download the keyring from, if the machine has none or one with another C(checksum)."""
    checksum: str | None = option(None, no_log=False)
    """Checksum of the keyring, such as V(sha256:…)."""


@dataclass(frozen=True, kw_only=True)
class RepositoryOptions:
    config: list[Repository]
    """The required repositories."""
    disable: list[str] = option([], read=_read_pattern)
    """Regular expressions for entries to disable, matched against C(URI SUITE COMPONENT …)."""
    debian: list[str] = option([], read=_read_component)
    """Additional components for Debian's own repositories, such as V(non-free-firmware).

    These are the enabled entries with the component C(main) and the suite O(debian_release), its updates or its security
    updates, on any mirror.

    Repositories of others are left alone. They are recognized by their C(Release) file, or else by their key and file
    name."""
    debian_release: str | None = None
    """Code name of the Debian release, required for O(debian)."""
