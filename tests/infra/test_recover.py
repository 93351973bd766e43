# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node dies, and stays off. tests/acceptance/test_node_loss.py takes it back, and loses the quorum."""

from __future__ import annotations

import json
import os
import re
import uuid

import pytest
from guarded import until

pytestmark = pytest.mark.skipif(os.environ["RACK_RELEASE"] != "trixie", reason="it runs in the scenario default")

NODE, VM = "pve3", 141


def is_online(site) -> bool:
    return bool(json.loads(site.shell("pve1", "cat /etc/pve/.members"))["nodelist"][NODE]["online"])


def is_silent(site, osds: set[int]) -> bool:
    """Until then, the playbook takes the node for alive."""
    osd_map, quorum = site.ceph("osd dump", "quorum_status")
    return NODE not in quorum["quorum_names"] and not any(row["up"] for row in osd_map["osds"] if row["osd"] in osds)


@pytest.mark.usefixtures("impatient_ssh")
def test_the_guests_of_a_dead_node_come_back_with_their_data(site) -> None:
    """The containers come from their backups, and the VM keeps its disk on Ceph."""
    own = {vmid: state for vmid, (node, state, _tags) in site.guests().items() if node == NODE}
    containers = {int(name.removesuffix(".conf")) for name in site.shell(NODE, "ls /etc/pve/local/lxc").split()}
    markers = {vmid: uuid.uuid4().hex for vmid in containers if own[vmid] == "running"}
    assert markers
    for vmid, marker in markers.items():
        site.shell(NODE, f"pct exec {vmid} -- sh -c 'echo {marker} > /root/marker'")
    saved = [str(vmid) for vmid, state in own.items() if vmid in containers or state != "running"]
    site.shell(NODE, f"vzdump {' '.join(saved)} --storage pbs")
    site.start_vm_on_ceph(NODE, VM)
    (disk,) = re.findall(r"(?m)^scsi0: .*", site.shell(NODE, f"cat /etc/pve/local/qemu-server/{VM}.conf"))
    osds = {row["id"] for row in site.ceph("osd metadata")[0] if row["hostname"] == NODE}

    site.rack.cut(NODE)
    until(lambda: not is_online(site), f"corosync to notice the loss of {NODE}")
    until(lambda: is_silent(site, osds), f"Ceph to notice the loss of {NODE}")
    run = site.converge("-e", f"pve_recover_node={NODE} pve_recover_confirm={NODE}", playbook="recover.yml")
    print(run.output)

    until(lambda: all(site.guests()[vmid][1] == "running" for vmid in (*markers, VM)), "the guests to run")
    nodes = {vmid: node for vmid, (node, _state, _tags) in site.guests().items()}
    assert NODE not in nodes.values() and nodes.keys() >= own.keys()
    found = {vmid: site.shell(nodes[vmid], f"pct exec {vmid} -- cat /root/marker").strip() for vmid in markers}
    assert found == markers
    assert disk in site.shell(nodes[VM], f"cat /etc/pve/local/qemu-server/{VM}.conf").splitlines()
