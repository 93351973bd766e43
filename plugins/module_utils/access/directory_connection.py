# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a realm connects to its directory. Proxmox's default is plain LDAP, and it verifies no certificate (PVE/Auth/LDAP.pm)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..api.connection import Api
from ..core.effects import INTERRUPTS
from ..core.findings import Finding
from ..definitions.changes import Change, Present
from ..definitions.resource import Item, Resource

PLAIN = "ldap"
REMEDY = "Set mode: ldaps and verify: true, with capath for a private CA. To accept the risk, set mode: ldap or verify: false"
# The second is that of Active Directory's global catalog
_PLAIN_PORTS = (389, 3268)


def is_accepted(item: Mapping[str, Any]) -> bool:
    """Return whether an item itself asks for an unverified connection."""
    return item.get("mode") == PLAIN or item.get("verify") is False


def describe_risk(settings: Mapping[str, Any]) -> str | None:
    if not settings.get("server1"):
        return None
    if settings.get("mode") in (None, PLAIN):
        return "with plain LDAP, passwords cross the network unencrypted"
    if not settings.get("verify"):
        return "without verify, whoever poses as the directory server receives the passwords of its users"
    return None


class DirectoryRealm(Resource):
    """A new realm verifies its server unless its item says otherwise, and no state takes that away from an existing one."""

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if change.action in ("delete", "recreate"):
            yield INTERRUPTS

    def prepare(self, values: Item, present: Item | None) -> Item:
        if present is None and values.get("server1"):
            safe = {"mode": "ldap+starttls" if values.get("port") in _PLAIN_PORTS else "ldaps", "verify": True}
        else:
            safe = {name: value for name, value in (present or {}).items() if name == "mode" and value != PLAIN}
            safe |= {"verify": True} if (present or {}).get("verify") else {}
        for name, value in safe.items():
            if values.get(name) is None and values.get("mode") != PLAIN:
                values[name] = value
        return super().prepare(values, present)

    def list_unverified(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        """verify.yml names the realms that a run does not change."""
        is_recovery = bool(api.memory and api.memory.repairs)
        for change in changes:
            if change.action == "delete" or not change.present or is_accepted(change.goal.values):
                continue
            if risk := describe_risk({**change.present.values, **change.goal.values}):
                yield change.finding("", risk, REMEDY, warning=is_recovery)

    def state_consents(self, present: Present) -> Item:
        if not describe_risk(present.values):
            return {}
        return {"mode": PLAIN} if present.values.get("mode", PLAIN) == PLAIN else {"verify": False}
