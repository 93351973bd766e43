# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The role pve_recover, without turning a node off. tests/acceptance/test_node_loss.py does that."""

from run import ansible


def test_a_node_that_is_online_needs_no_recovery() -> None:
    request = "pve_recover_node=pve3 pve_recover_confirm=pve3"
    output = ansible("ansible-playbook", "playbooks/recover.yml", "-e", request, callback="baremetal.proxmox.phases")
    assert "pve3 is online." in output and "Nothing was changed" in output
