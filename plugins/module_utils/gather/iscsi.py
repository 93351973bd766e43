# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The iSCSI logins that the role pve_storage has set up on a node."""

from __future__ import annotations

from ..machine.machine import Machine
from ..storage.iscsi import runner, service
from ..storage.iscsi.declared import CREDENTIALS, PAIRS
from .resources import Found

VARIABLE = "pve_storage_iscsi_logins"


def gather(machine: Machine, found: Found) -> None:
    """To adopt another login would install the unit, so it only gets a note."""
    logins = service.read_logins(machine)
    items: list[dict[str, object]] = []
    for target, login in sorted(logins.items()):
        item: dict[str, object] = {"target": target, "portals": list(login.portals)}
        for user_option, password_option in PAIRS:
            if user := (login.credentials or {}).get(CREDENTIALS[user_option]):
                item[user_option] = user
                where = {"variable": VARIABLE, "index": len(items), "table": "iSCSI login", "item": target}
                found.secrets.append({**where, "option": password_option})
        items.append(item)
    found.add(VARIABLE, items)
    with_chap = {session.target for session in runner.list_sessions(machine.root) if session.credentials}
    for target in sorted(with_chap - logins.keys()):
        found.notes.append(f"{VARIABLE}: the role has not set up the CHAP login to {target}; it stays as it is")
