# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells Debian's archive and its mirrors from other repositories, many of which have the same suite and C(main), too."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path
from urllib.parse import unquote, urlsplit

LISTS = Path("/var/lib/apt/lists")
_OWN_FILES = ("sources.list", "debian.sources", "debian.list")


def offers(file: str, entry: str, uri: str, suite: str, components: Sequence[str]) -> bool:
    """Whether a repository is Debian's and has these components. C(entry) is its line or stanza in C(file)."""
    try:
        urlsplit(uri)
    except ValueError:
        return False
    usual = Path(file).name in _OWN_FILES
    if release := _release(uri, suite):
        # the security archive calls them updates/main and so on
        offered = {name.rpartition("/")[2] for name in release.get("Components", "").split()}
        # a mirror with its own key may have its own origin
        return offered.issuperset(components) and (usual or release.get("Origin") == "Debian")
    if key := re.search(r"(?im)^[^#\n]*signed-by\s*[:=]\s*(\S+)", entry):
        return "/debian-archive-" in key[1] or Path(file).stem == "debian"
    return usual or (urlsplit(uri).hostname or "").endswith(".debian.org")


def _release(uri: str, suite: str) -> dict[str, str]:
    """Fields of the Release file; empty if apt has not downloaded it."""
    parts = urlsplit(uri)
    stem = unquote(f"{parts.netloc.rpartition('@')[2]}{parts.path}/dists/{suite}/").replace("/", "_")
    for path in LISTS.glob("*Release"):
        if unquote(path.name) in (f"{stem}InRelease", f"{stem}Release"):
            return dict(re.findall(r"^(Origin|Components): *(.*)$", path.read_text(errors="replace"), re.MULTILINE))
    return {}
