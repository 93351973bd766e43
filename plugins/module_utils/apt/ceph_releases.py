# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph's releases, and which of them Proxmox VE offers (PVE/Ceph/Releases.pm)."""

from __future__ import annotations

import re

NUMBERS = {
    "nautilus": 14,
    "octopus": 15,
    "pacific": 16,
    "quincy": 17,
    "reef": 18,
    "squid": 19,
    "tentacle": 20,
    "umbrella": 21,
}
CHOICES = ["quincy", "reef", "squid", "tentacle", "umbrella"]
FOR_ARM = CHOICES[CHOICES.index("tentacle") :]
# This pve-manager made Tentacle the default. Before, it was a preview at best.
_TENTACLE_SINCE = (9, 1, 13)
# It is optional
_UMBRELLA_SINCE = (9, 2, 35)


def offered(proxmox: str) -> tuple[str, ...]:
    """Return the supported releases of a version of Proxmox VE, oldest first."""
    version = tuple(map(int, re.findall(r"\d+", proxmox)[:3]))
    if version < (9,):
        return ("quincy", "reef", "squid")
    if version < _TENTACLE_SINCE:
        return ("squid",)
    return ("squid", "tentacle") if version < _UMBRELLA_SINCE else ("squid", "tentacle", "umbrella")


def default(proxmox: str) -> str:
    """Return the release for a new cluster."""
    return [one for one in offered(proxmox) if one != "umbrella"][-1]


def number(version: str | None) -> int:
    """Return the release of a package's version or of C(ceph version 19.2.3 …); 0 if there is none."""
    found = re.search(r"(\d+)\.\d+", version or "")
    return int(found[1]) if found else 0


def name(release: int) -> str:
    return next((key for key, value in NUMBERS.items() if value == release), f"release {release}")


def in_url(url: str | None) -> str | None:
    """Return the release that the URL of a repository names."""
    found = re.findall(rf"(?:ceph|debian)[-_/]({'|'.join(NUMBERS)})(?![a-z])", url or "")
    return found[-1] if found else None
