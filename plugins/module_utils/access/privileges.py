# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What to write in place of a privilege that the cluster does not have (debian/changelog of pve-access-control)."""

from __future__ import annotations

import difflib
from collections.abc import Collection

# By the beginning of a name
_OF_OTHER_RELEASES = {
    "VM.Monitor": "Proxmox VE 9 has Sys.Audit for the QEMU monitor, and VM.GuestAgent.* for the guest agent",
    "VM.GuestAgent.": "Before Proxmox VE 9, VM.Monitor grants access to the guest agent",
}
# Privileges share long prefixes, so anything less alike than a typo grants something else
_LIKENESS = 0.87


def describe_unknown(name: str, known: Collection[str]) -> tuple[str, str]:
    """Return the problem and the hint."""
    problem = f"this version of Proxmox VE has no privilege {name}"
    for beginning, hint in _OF_OTHER_RELEASES.items():
        if name.startswith(beginning) and not any(other.startswith(beginning) for other in known):
            return problem, hint
    by_lower_case = {other.lower(): other for other in known}
    for nearest in difflib.get_close_matches(name.lower(), by_lower_case, n=1, cutoff=_LIKENESS):
        return f"{problem} (did you mean `{by_lower_case[nearest]}`?)", ""
    return problem, ""
