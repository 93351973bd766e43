# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The API tokens that have an expiration date, from the files, so that it takes no call.

The formats are those of write_user_config in PVE/AccessControl.pm, and of pbs-config/src/user.rs.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..machine.machine import Machine
from ..machine.storage_file import read_sections
from .rows.access import TokenExpiry


@dataclass(frozen=True)
class _Account:
    """A user or a token."""

    is_enabled: bool
    expire: int


def of_cluster(machine: Machine) -> Iterator[TokenExpiry]:
    accounts = {}
    for line in (machine.read("/etc/pve/user.cfg") or "").splitlines():
        kind, name, first, second, *_rest = [*line.strip().split(":"), "", "", ""]
        if kind == "user":
            accounts[name] = _Account(first == "1", _read_date(second))
        elif kind == "token":
            accounts[name] = _Account(True, _read_date(first))
    return _list_expiries(accounts, "")


def of_server(machine: Machine) -> Iterator[TokenExpiry]:
    accounts = {}
    for section in read_sections(machine, "/etc/proxmox-backup/user.cfg"):
        is_enabled = section.options.get("enable", "true") in ("true", "1")
        accounts[section.name] = _Account(is_enabled, _read_date(section.options.get("expire", "")))
    return _list_expiries(accounts, machine.hostname)


def _read_date(text: str) -> int:
    return int(text) if text.isdecimal() else 0


def _list_expiries(accounts: Mapping[str, _Account], server: str) -> Iterator[TokenExpiry]:
    """A token also ends with its user. What is disabled is not meant to work."""
    for name, token in sorted(accounts.items()):
        if "!" not in name.rpartition("@")[2]:
            continue
        user = accounts.get(name.rpartition("!")[0], _Account(True, 0))
        dates = [account.expire for account in (token, user) if account.expire]
        if dates and token.is_enabled and user.is_enabled:
            yield TokenExpiry(name, min(dates), ends_with_user=min(dates) != token.expire, server=server)
