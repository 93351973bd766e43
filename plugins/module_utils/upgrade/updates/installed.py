# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The packages in dpkg's status file, under the names that apt prints."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass

from ...machine.machine import Machine

_FIELD = re.compile(r"^([\w-]+): (.*)$", re.MULTILINE)
_DEPENDENCY = re.compile(r"(?:^|[,|])\s*([^\s,|(:]+)")
_ABSENT = ("not-installed", "config-files")


@dataclass(frozen=True)
class Package:
    """C(depends): the names in Depends and Pre-Depends, alternatives included. C(stanza): its text in the status file."""

    version: str
    held: bool
    depends: frozenset[str]
    stanza: str


def read_installed(machine: Machine) -> dict[str, Package]:
    """Return the installed packages, including those that an interrupted dpkg has only unpacked."""
    return parse_status((machine.read("/var/lib/dpkg/status") or "").split("\n\n"))


def parse_status(stanzas: Iterable[str]) -> dict[str, Package]:
    """A later stanza replaces an earlier one of the same package."""
    present = []
    native = ""
    for stanza in stanzas:
        fields = dict(_FIELD.findall(stanza))
        if {"Package", "Version", "Status"} <= fields.keys() and not fields["Status"].endswith(_ABSENT):
            present.append((fields, stanza.strip("\n")))
            if fields["Package"] == "dpkg":
                native = fields.get("Architecture", "")
    packages = {}
    for fields, stanza in present:
        name, architecture = fields["Package"], fields.get("Architecture", "all")
        if native and architecture not in (native, "all"):
            name = f"{name}:{architecture}"
        depends = _DEPENDENCY.findall(f"{fields.get('Pre-Depends', '')},{fields.get('Depends', '')}")
        packages[name] = Package(fields["Version"], fields["Status"].startswith("hold "), frozenset(depends), stanza)
    return packages
