# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a machine gets its updates from an enterprise repository.

The installers enable that repository, so it only counts together with a subscription. Proxmox writes the login for APT when a key
is set (PVE/API2/Subscription.pm; src/api2/node/subscription.rs of proxmox-backup).
"""

from __future__ import annotations

import base64
import json

from ..machine.machine import Machine, Unreadable
from .apt_sources import Sources

OFFICIAL, MIRROR, LAPSED = "official", "mirror", "lapsed"
_SUBSCRIPTIONS = {"pve": "/etc/subscription", "pbs": "/etc/proxmox-backup/subscription"}


def _is_subscribed(machine: Machine, product: str) -> bool:
    files = (_SUBSCRIPTIONS[product], f"/etc/apt/auth.conf.d/{product}.conf")
    try:
        return any(found and found.st_size for found in map(machine.lstat, files))
    except Unreadable:
        return False


def _has_lapsed(machine: Machine, product: str) -> bool:
    """The file has the key, a checksum, and then JSON in Base64 (proxmox-subscription, src/files.rs)."""
    try:
        encoded = "".join((machine.read(_SUBSCRIPTIONS[product]) or "").splitlines()[2:])
        status = json.loads(base64.b64decode(encoded))["status"]
    except (Unreadable, ValueError, LookupError, TypeError):
        return False
    return str(status).lower() in ("invalid", "expired", "suspended")


def find_repositories(machine: Machine) -> dict[str, str]:
    """Return C(OFFICIAL), C(MIRROR) or C(LAPSED) by V(pve) and V(pbs), and nothing for a product without any of these."""
    try:
        sources = Sources(str(machine.path("/etc/apt")))
    except OSError:
        return {}
    found = {product: LAPSED for product in _SUBSCRIPTIONS if _has_lapsed(machine, product)}
    for _path, _index, entries in sources.entries():
        for uri, _suite, components in entries:
            for product in _SUBSCRIPTIONS:
                if f"{product}-enterprise" not in components:
                    continue
                if "://enterprise.proxmox.com/" not in uri:
                    found[product] = MIRROR
                elif _is_subscribed(machine, product):
                    found.setdefault(product, OFFICIAL)
    return found
