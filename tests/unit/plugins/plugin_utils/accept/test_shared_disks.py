# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(disks) leaves out what another node sees, or might see."""

from dataclasses import replace

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import disks

from .racks import rack

WWN = "600c0ff000aabbcc0000000000000007"


def skipped(site):
    calls = disks.plan(site).calls
    latency, burn_in = calls["latency"]["pve1"][0], calls["burn"]["pve1"][-1]
    assert latency["arguments"]["skip"] == burn_in["arguments"]["skip"]
    return latency["arguments"]["skip"]


@pytest.mark.parametrize("transport", ["sas", "scsi", "virtio", None])
def test_an_absent_node_may_share_a_disk(transport):
    site = rack(burn_in_minutes=1)
    site.nodes[0].seen["disks"][1]["transport"] = transport
    assert skipped(site) == []
    for partial in (replace(site, absent={"pve4": "no route"}), replace(site, nodes=site.nodes[:1])):
        assert skipped(partial) == ["sdb"]
        assert "leave out pve1 sdb, which an absent node may share" in disks.plan(partial).lines


@pytest.mark.parametrize("names", [(f"0x{WWN}", f"naa.{WWN}"), (None, None)])
def test_a_lun_is_recognized_on_another_node(names):
    site = rack(burn_in_minutes=1)
    for node, wwn in zip(site.nodes, names, strict=False):
        node.seen["disks"][1] |= {"transport": "sas", "wwn": wwn, "serial": "LUN7"}
    assert skipped(site) == ["sdb"]
