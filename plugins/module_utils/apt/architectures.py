# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The architectures for which Proxmox builds packages, by the kernel's names."""

from __future__ import annotations

X86, ARM = "x86_64", "aarch64"


def problem(architecture: str, debian: str | None) -> str | None:
    """Return why there are no packages for a machine, or None. arm64 came with Proxmox VE 9."""
    if architecture not in (X86, ARM):
        return f"expected the architecture {X86} or {ARM}, found {architecture}"
    if architecture == ARM and debian == "bookworm":
        return f"expected Debian trixie on {ARM}, found {debian}"
    return None
