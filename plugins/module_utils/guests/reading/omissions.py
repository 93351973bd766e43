# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings of an existing guest that no option stands for."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...guest_config.values import get_list, get_table

# Keys of a configuration that no option stands for
REASONS = {
    "unused": "a detached volume is no setting",
    "lock": "it belongs to a task",
    "bootdisk": "it belongs to the old form of the boot order",
    "cdrom": "it is another name for ide2",
    "smp": "Proxmox VE turns it into sockets with the next change",
    "parent": "snapshots are no settings",
    **dict.fromkeys(
        ("vmstate", "runningcpu", "runningmachine", "running-nets-host-mtu"), "it is the state of a hibernation"
    ),
}
# Proxmox's own records, which every guest has
RECORDS = ("digest", "meta")
_UNKNOWN = "this collection does not know the setting"


def explain_missing_option(key: str) -> str:
    return REASONS.get(re.sub(r"\d+$", "", key), _UNKNOWN)


def list_unknown_settings(row: Mapping[str, object]) -> list[str]:
    """Return the settings, and the keys of devices, that are not understood."""
    names = []
    unknown_keys = get_table(row, "unknown")
    for slot in unknown_keys:
        for pair in get_list(unknown_keys, slot):
            names.append(f"{slot}.{pair.partition('=')[0]}")
    for key, reason in get_table(row, "omitted").items():
        if reason == _UNKNOWN:
            names.append(key)
    return sorted(names)


def list_omissions(row: Mapping[str, object]) -> Iterator[tuple[str, object]]:
    """Yield what is understood, but left out of an inventory, each with the reason."""
    omitted = get_table(row, "omitted")
    for key in sorted(omitted):
        if omitted[key] != _UNKNOWN:
            yield key, omitted[key]
    for name in ("cicustom", "hookscript"):
        if row.get(name):
            yield f"the content of {name}", "snippets may hold secrets"
