# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The size of a running node does not block a change that asks no more of it."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.preflight.verdict import judge

from . import racks


@pytest.mark.parametrize(
    ("in_service", "new_osd", "failures"),
    [([], False, ["cpu_virtualization", "ceph_memory"]), (["pve1"], False, []), (["pve1"], True, ["ceph_memory"])],
)
def test_small_node(in_service, new_osd, failures):
    rack = racks.Rack()
    rack.everywhere(ceph_osds=[{"device": "/dev/sdb"}])
    facts = rack.facts["pve1"]
    facts["cpu"]["virtualization"] = None
    facts["memory"] |= {"total": 8 * racks.GIB, "installed": 8 * racks.GIB}
    facts["ceph"]["fsid"] = racks.CLUSTER
    facts["disks"][1] = racks.disk() if new_osd else racks.disk(empty=False, contents=racks.osd())
    verdict = judge(rack.machines(), in_service)
    assert [one.path for one in verdict.failures] == failures
    assert len(verdict.warnings) == 2 - len(failures)
