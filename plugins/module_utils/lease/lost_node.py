# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What to do about a lost node."""

from __future__ import annotations

LOGIN_NEEDS_CLUSTER = (
    "Check 'systemctl status pve-cluster' on its console: root's authorized_keys is a link into /etc/pve."
)


def advice(node: str) -> str:
    """Return the sentence that every message about a lost node ends with."""
    return f"Run 'ansible-playbook playbooks/recover.yml -e pve_recover_node={node} --check'"
