# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Weaknesses of memory that a comparison misses if all nodes have them."""

from __future__ import annotations

from ...module_utils.core import units
from .model import Outcome, Rack, some

# Firmware, the kernel and integrated graphics reserve less than the rest
_USABLE = 0.85


def add(rack: Rack, outcome: Outcome) -> None:
    unprotected, reduced = [], []
    for node in rack.nodes:
        memory = node.seen["memory"]
        if memory.get("ecc") is False:
            unprotected.append(node.name)
        usable, installed = memory["total"], memory.get("installed")
        if usable and installed and usable < _USABLE * installed:
            reduced.append(f"{node.name} ({units.size(usable)} of {units.size(installed)})")
    if reduced:
        outcome.notes.append(f"A part of the memory is mirrored, reserved or turned off on {some(reduced)}.")
    if unprotected:
        outcome.notes.append(f"The memory of {some(unprotected)} has no ECC.")
