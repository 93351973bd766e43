# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The roles pve_restore and pve_drill on a small container. tests/acceptance/test_restore.py restores the whole site."""

import json

from run import ansible, raw


def test_a_backup_is_drilled_and_restored(tmp_path) -> None:
    backup = '{"guests": [{"vmid": 123}], "storage": "backup"}'
    ansible("ansible", "pve1", "-m", "baremetal.proxmox.guest_backup", "-a", backup)
    report = tmp_path / "report.json"
    ansible("ansible-playbook", "playbooks/drill.yml", "-e", f"pve_drill_guests=git pve_report_files={report}")
    (drill,) = (one["drill"] for one in json.loads(report.read_text())["guests"] if one["vmid"] == 123)
    assert drill["passed"] and drill["booted"], drill
    ansible(
        "ansible-playbook", "playbooks/restore.yml", "-e", '{"pve_restore_guests": [{"name": "git", "new_vmid": 523}]}'
    )
    left = raw("pve", "if pct status 523; then pct destroy 523; fi; ls /etc/pve/lxc; rm -f /srv/backup/dump/*-123-*")
    assert left.count("status: stopped") == 1 and "9000000" not in left
