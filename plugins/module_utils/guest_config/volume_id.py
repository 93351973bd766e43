# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the ID of a guest's volume says (parse_volname of the plugins in PVE/Storage)."""

from __future__ import annotations

import re
from dataclasses import dataclass

_ID = re.compile(
    r"(?P<storage>[^/:]+):"
    r"(?:(?:\d+/)?base(?:vol)?-(?P<template>\d+)-[^/]+/)?"
    r"(?:(?P<directory>\d+)/)?"
    r"(?P<name>[^/]+)"
)
_NAME = re.compile(r"(?P<prefix>vm|base|subvol|basevol)-(?P<vmid>\d+)-")
_SUFFIXES = ("raw", "qcow2", "vmdk", "subvol")


@dataclass(frozen=True)
class VolumeId:
    """C(owner): a VMID. C(is_base): whether it belongs to a template. C(template): the VMID that a linked clone depends on."""

    text: str
    storage: str
    owner: str
    format: str
    is_base: bool
    template: str | None

    @classmethod
    def parse(cls, text: str) -> VolumeId | None:
        """Return None for what no guest owns, such as a path, an ISO image or a LUN."""
        found = _ID.fullmatch(text)
        if found is None:
            return None
        owner, prefix = found["directory"], ""
        if named := _NAME.match(found["name"]):
            owner, prefix = owner or named["vmid"], named["prefix"]
        if not owner:
            return None
        suffix = found["name"].rpartition(".")[2]
        if suffix not in _SUFFIXES:
            suffix = "subvol" if prefix.endswith("vol") else "raw"
        return cls(text, found["storage"], owner, suffix, prefix.startswith("base"), found["template"])


def name_of(volume: str) -> str:
    """Return a volume ID without its storage, directory and base."""
    return volume.partition(":")[2].rpartition("/")[2]


def find_owners(text: str) -> set[str]:
    """Return the VMIDs in the names of all volumes that a volume ID, a path or a command line mentions."""
    return {found["vmid"] for found in re.finditer(rf"\b{_NAME.pattern}", text)}
