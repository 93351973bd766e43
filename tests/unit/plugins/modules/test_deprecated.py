# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The deprecated modules and filters answer as they did when they were released."""

from ansible_collections.baremetal.proxmox.plugins.filter.ha_definitions import ha_definitions
from ansible_collections.baremetal.proxmox.plugins.modules import ceph_info, kernel_command_line
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_node_settings
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_settings import expect, run

machine = test_node_settings.machine
PLACES = [{"name": "near", "how": "pin", "guests": ["vm:110"], "nodes": ["pve1"]}]
GUESTS = [{"sid": "vm:110"}]


def test_kernel_command_line(machine, monkeypatch):
    arguments = {"words": ["iommu=pt"], "absent": ["quiet"]}
    predicted = run(monkeypatch, kernel_command_line, _ansible_check_mode=True, **arguments)
    assert "quiet" in machine.read("/etc/default/grub")
    expect(machine, Call("update-grub"))
    result = run(monkeypatch, kernel_command_line, **arguments)
    assert (result["files"], result["diff"], machine.cli.expected) == (["/etc/default/grub"], predicted["diff"], [])
    assert machine.read("/etc/default/grub") == 'GRUB_CMDLINE_LINUX_DEFAULT="iommu=pt"\n'
    assert result["reboot_required"]
    assert not run(monkeypatch, kernel_command_line, **arguments)["changed"]


def test_ceph_info(machine, monkeypatch):
    timeouts = []
    monkeypatch.setattr(ceph_info, "Machine", lambda: machine)
    monkeypatch.setattr(ceph_info.info.Ceph, "from_module", lambda _module, seconds: timeouts.append(seconds))
    ceph = run(monkeypatch, ceph_info, timeout=3)["ceph"]
    assert (ceph["initialised"], ceph["half_made"], timeouts) == (False, {"mon": [], "mgr": [], "mds": []}, [3])
    broken = {"initialized": True, "incomplete": {"mon": [{"name": "pve1", "missing": ["unit"]}]}}
    assert ceph_info._former_keys(broken)["half_made"] == {"mon": [{"name": "pve1", "lacks": ["unit"]}]}


def test_ha_definitions_with_groups():
    assert ha_definitions(PLACES, GUESTS, "8.4") == {
        "by_rules": False,
        "resources": [{"sid": "vm:110", "group": "near"}],
        "groups": [{"group": "near", "nodes": ["pve1"], "restricted": True, "nofailback": False}],
        "rules": [],
        "findings": [],
        "notes": [],
    }


def test_ha_definitions_with_a_migrated_group():
    found = ha_definitions(PLACES, GUESTS, "trixie", [{"rule": "ha-group-near"}])
    assert ([one["rule"] for one in found["rules"]], found["groups"], len(found["notes"])) == (["ha-group-near"], [], 1)


def test_ha_definitions_returns_findings():
    found = ha_definitions(PLACES, [], "9.2")
    assert (found["findings"], found["rules"]) == (["pve_ha_placement[near].guests: not in pve_ha_guests: vm:110"], [])
