# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report.change_summary import LEGEND, plan_summary


def change(host: str, what: str, *effects: str, step: str = "host") -> dict[str, Any]:
    return {"step": step, "host": host, "change": what, "effects": list(effects)}


def test_one_line_for_each_change() -> None:
    changes = [
        change("pve1", "install chrony"),
        change("pve2", "reboot for iommu=pt", "interrupts"),
        change("pve2", "install chrony"),
        change("pve1", "create OSD on /dev/sdb", "moves data", step="ceph"),
    ]
    assert plan_summary(changes) == [
        "  pve1, pve2  install chrony",
        "! pve2        reboot for iommu=pt  (interrupts)",
        "  pve1        create OSD on /dev/sdb  (moves data)",
        LEGEND,
    ]
    assert plan_summary(changes[:1]) == ["  pve1  install chrony"]
    assert plan_summary([]) == []
