# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls that the variables of local and shared storage, and of the resolvers, lead to."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases import storage
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases.registry import STEPS

POOL = {"name": "tank", "type": "zfs", "devices": ["/dev/disk/by-id/a"]}
GROUP = {"name": "guests", "wwid": "3600144f028f88a0000005037a95d0001"}
TARGET = {"storage": "san", "type": "iscsi", "portal": "192.0.2.30", "target": "iqn.2026-01.org.example:san"}


def host(**variables):
    run = Run({"inventory_hostname": "pve1", "groups": {"pve": ["pve1"]}, **variables}, DataLoader())
    return run.own


def calls(step, **variables):
    return [call.arguments for call in STEPS[step].decide(host(**variables))]


@pytest.mark.parametrize("step", ["storage.survey", "storage.shared", "storage.targets", "node_options.node"])
def test_inventory_without_these_variables_makes_no_call(step):
    assert calls(step) == []


def test_consent_from_the_command_line():
    (call,) = calls("storage.survey", pve_storage_local=[POOL], pve_storage_allow_extend="tank")
    assert (call.keys(), call["allow_extend"]) == ({"config", "allow_extend"}, ["tank"])


def test_only_iscsi_storages_are_defined_early():
    definitions = [{"storage": "local", "content": ["iso"]}, TARGET]
    assert calls("storage.targets", pve_storage_definitions=definitions) == [
        {"config": {"storage": {"config": [TARGET]}}}
    ]
    assert calls("storage.targets", pve_storage_definitions=definitions, pve_storage_state="deleted") == []


def test_overridden_keeps_shared_storage():
    options = storage.modules(host(pve_storage_shared=[GROUP], pve_storage_state="overridden"))
    assert options["storage"]["keep"] == ["guests"]


def test_resolvers_are_set_on_each_node():
    (call,) = calls("node_options.node", pve_datacenter_node_dns={"servers": ["192.0.2.53"]})
    assert call["config"] == {"node_dns": {"config": {"servers": ["192.0.2.53"]}, "state": "merged"}}
