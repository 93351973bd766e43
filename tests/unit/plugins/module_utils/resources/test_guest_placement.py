# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes that new guests get."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import VM
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.options import parse_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.placement import Placement
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.planning.nodes import choose_nodes
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.planning.plan import GuestPlan
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_view import view_of

GIB = 2**30
NODES = {"pve1": 64, "pve2": 64, "pve3": 32}


def rows(*names: str) -> list[dict[str, Any]]:
    nodes = [{"type": "node", "node": one, "status": "online", "maxmem": NODES[one] * GIB} for one in names]
    return [*nodes, *({"type": "storage", "node": one, "storage": "ceph"} for one in names)]


def placement(*more: dict[str, Any]) -> Placement:
    return Placement(view_of({"resources": [*rows(*NODES), *more]}))


def guest(node: str, gib: int, vmid: int = 100, **more: Any) -> dict[str, Any]:
    return {"type": "qemu", "vmid": vmid, "node": node, "maxmem": gib * GIB, "status": "stopped", **more}


def test_guests_are_spread_by_memory() -> None:
    found = placement(guest("pve1", 16), guest("pve2", 99, vmid=900, template=1))
    for expected in ("pve2", "pve2", "pve3", "pve1", "pve2"):
        assert found.rank(8 * GIB)[0] == expected
        found.promise(expected, 8 * GIB)


def test_who_may_not_see_the_memory_of_nodes_can_create_guests() -> None:
    found = Placement(
        view_of({"/nodes": [{"node": name, "status": "online"} for name in ("pve2", "pve1")], "resources": []})
    )
    found.promise("pve1", GIB)
    assert (found.rank(GIB)[0], found.percent("pve1")) == ("pve1", 0)


def test_only_nodes_with_storages_and_images_count() -> None:
    more = [
        {"type": "storage", "node": "pve3", "storage": "tank"},
        {"type": "node", "node": "pve4", "status": "offline"},
    ]
    files = {"/nodes/pve2/storage/local/content": [{"volid": "local:iso/debian.iso"}], "/storage": []}
    view = view_of({"resources": [*rows(*NODES), *more, guest("pve1", 63), guest("pve2", 32, vmid=101)], **files})

    def choose(**disk):
        plan = GuestPlan("120", VM, wanted=parse_options({"disks": {"scsi0": disk}}))
        return choose_nodes([plan], view).nodes["120"]

    assert [choose(storage="tank"), choose(file="local:iso/debian.iso")] == ["pve3", "pve2"]
    # the node of the connection then has the problem to name
    assert [choose(storage="nas"), choose(file="local:iso/other.iso")] == ["pve1", "pve1"]


def test_node_without_metrics_is_the_last_choice() -> None:
    found = placement({"type": "node", "node": "pve0", "status": "unknown"})
    assert found.rank(GIB) == ["pve1", "pve2", "pve3", "pve0"]


def test_the_node_of_another_guest_is_the_last_choice() -> None:
    found = placement(guest("pve1", 1, vmid=120), guest("pve2", 32), guest("pve3", 16, vmid=101))
    assert found.nodes[120] == "pve1"
    assert found.rank(GIB) == ["pve1", "pve2", "pve3"]
    assert found.rank(GIB, {"pve1"}) == ["pve2", "pve3", "pve1"]


@pytest.mark.parametrize(
    "nodes, given, chosen, warnings",
    [
        (["pve1", "pve2"], {}, ["pve1", "pve2"], []),
        # whoever names a node comes first
        (["pve1", "pve2"], {121: "pve1"}, ["pve2", "pve1"], []),
        (["pve1"], {}, ["pve1", "pve1"], ["config[121].apart_from: guest 120 is on the same node, pve1"]),
    ],
)
def test_new_guests_are_apart(nodes: list[str], given: dict[int, str], chosen: list[str], warnings: list[str]) -> None:
    plans = [
        GuestPlan(
            str(vmid),
            VM,
            where=f"config[{vmid}]",
            wanted=parse_options({"apart_from": [other], "node": given.get(vmid)}),
        )
        for vmid, other in ((120, 121), (121, 120))
    ]
    choice = choose_nodes(plans, view_of({"resources": rows(*nodes), "/storage": []}))
    assert [choice.nodes[plan.vmid] for plan in plans] == chosen
    assert ([str(one) for one in choice.findings], all(one.warning for one in choice.findings)) == (warnings, True)
