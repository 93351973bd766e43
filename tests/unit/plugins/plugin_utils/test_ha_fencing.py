# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict about watchdogs."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ha.fencing import watchdog_finding


def test_fencing() -> None:
    soft = {"name": "watchdog0", "driver": "softdog", "identity": "Software Watchdog", "active": True}
    chip = {"name": "watchdog0", "driver": "iTCO_wdt", "identity": "iTCO_wdt", "active": True}
    wanted = {"pve1": "softdog", "pve2": "softdog", "pve3": "ipmi_watchdog", "pve4": "softdog", "pve5": "iTCO_wdt"}
    seen = {"pve1": [soft], "pve2": [], "pve3": [soft], "pve4": [chip], "pve5": [{**chip, "active": False}]}
    healthy, *found = (watchdog_finding(host, seen[host], module) for host, module in wanted.items())
    assert healthy is None
    assert [str(one) for one in found if not one.warning] == [
        "pve2: pve_host_watchdog: no watchdog, expected softdog. Check 'systemctl status watchdog-mux' and the kernel log",
        "pve5: pve_host_watchdog: watchdog iTCO_wdt is not in use. Check 'systemctl status watchdog-mux'",
    ]
    assert [str(one) for one in found if one.warning] == [
        "pve3: pve_host_watchdog: expected ipmi_watchdog, found softdog. Reboot the node to change it",
        "pve4: pve_host_watchdog: expected softdog, found iTCO_wdt. Reboot the node to change it, and add iTCO_wdt to"
        " pve_host_module_blacklist if it persists",
    ]
