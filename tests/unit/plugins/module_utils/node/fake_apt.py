# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Answers of APT and dpkg about any package. tests/contracts/test_apt.py compares them with those of the programs."""

from __future__ import annotations

NONE = "(none)"


def policy(name: str, installed: str, candidate: str) -> str:
    """The beginning of C(apt-cache policy)."""
    return f"{name}:\n  Installed: {installed}\n  Candidate: {candidate}\n"


def status(name: str, version: str, source: str = "") -> str:
    """The line of an installed package in C(dpkg-query), with its source package if that is asked for."""
    return "\t".join(filter(None, (source, name, version, "installed"))) + "\n"


def inst(name: str, old: str | None, new: str) -> str:
    """A step of C(apt-get --simulate)."""
    return f"Inst {name}{f' [{old}]' if old else ''} ({new} Proxmox:stable [all])\n"


def remv(name: str, version: str) -> str:
    return f"Remv {name} [{version}]\n"
