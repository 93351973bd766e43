# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the watchdogs that HA uses for fencing."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ...module_utils.core.findings import Finding
from ...module_utils.machine.answer import WatchdogInfo


def watchdog_finding(host: str, watchdogs: Sequence[WatchdogInfo], wanted: str) -> Finding | None:
    """C(watchdogs): from node_info. A working watchdog with another driver than C(wanted) is only a warning."""
    drivers = {_name(one) for one in watchdogs}
    if not watchdogs:
        hint = "Check 'systemctl status watchdog-mux' and the kernel log"
        return Finding("pve_host_watchdog", f"no watchdog, expected {wanted}", hint, host)
    if not any(one.get("active") for one in watchdogs):
        hint = "Check 'systemctl status watchdog-mux'"
        return Finding("pve_host_watchdog", f"watchdog {_listed(drivers)} is not in use", hint, host)
    if wanted in drivers:
        return None
    # watchdog-mux only loads a module if /dev/watchdog does not exist yet
    hint = "Reboot the node to change it"
    if drivers != {"softdog"}:
        hint += f", and add {_listed(drivers)} to pve_host_module_blacklist if it persists"
    return Finding("pve_host_watchdog", f"expected {wanted}, found {_listed(drivers)}", hint, host, warning=True)


def _name(watchdog: WatchdogInfo) -> str:
    return str(watchdog.get("driver") or watchdog.get("identity") or watchdog.get("name"))


def _listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names))
