# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the watchdogs that HA uses for fencing. The filter ha_fencing documents the arguments."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...module_utils.core.findings import Finding


def ha_fencing(watchdogs: Mapping[str, Sequence[Mapping[str, Any]]], wanted: Mapping[str, str]) -> dict[str, list[str]]:
    findings, notes = [], []
    for host, found in watchdogs.items():
        drivers = {_name(one) for one in found}
        if not found:
            hint = "Check 'systemctl status watchdog-mux' and the kernel log"
            findings.append(Finding("pve_ha_watchdog", f"no watchdog, expected {wanted[host]}", hint, host))
        elif not any(one.get("active") for one in found):
            hint = "Check 'systemctl status watchdog-mux'"
            findings.append(Finding("pve_ha_watchdog", f"watchdog {_listed(drivers)} is not in use", hint, host))
        elif str(wanted[host]) not in drivers:
            # watchdog-mux only loads a module if /dev/watchdog does not exist yet
            hint = "Reboot the node to change it"
            hint += (
                ""
                if drivers == {"softdog"}
                else f", and add {_listed(drivers)} to pve_host_module_blacklist if it persists"
            )
            notes.append(Finding("pve_ha_watchdog", f"expected {wanted[host]}, found {_listed(drivers)}", hint, host))
    return {"findings": [str(one) for one in findings], "notes": [str(one) for one in notes]}


def _name(watchdog: Mapping[str, Any]) -> str:
    return str(watchdog.get("driver") or watchdog.get("identity") or watchdog.get("name"))


def _listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names))
