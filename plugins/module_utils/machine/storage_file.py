# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages of a node, read from their file, so that it works while the API is down (PVE/SectionConfig.pm)."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from .machine import Machine

STORAGES = "/etc/pve/storage.cfg"


@dataclass(frozen=True)
class Section:
    kind: str
    name: str
    options: Mapping[str, str]


def read_sections(machine: Machine, path: str) -> list[Section]:
    sections = []
    options: dict[str, str] = {}
    for line in (machine.read(path) or "").splitlines():
        if heading := re.fullmatch(r"([^\s#]+):\s*(\S+)\s*", line):
            options = {}
            sections.append(Section(heading[1], heading[2], options))
        elif option := re.fullmatch(r"\s+(\S+)\s*(.*?)\s*", line):
            options[option[1]] = option[2]
    return sections


def list_own_storages(machine: Machine, ignored: Collection[str] = ()) -> list[Section]:
    """Return the storages that are not restricted to other nodes. Raises C(NotMounted) if that is unknown."""
    machine.require_pmxcfs()
    storages = []
    for storage in read_sections(machine, STORAGES):
        nodes = re.split(r"[,; ]+", storage.options.get("nodes") or machine.hostname)
        if machine.hostname in nodes and storage.name not in ignored:
            storages.append(storage)
    return storages
