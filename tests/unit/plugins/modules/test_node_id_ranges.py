# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Root gets the IDs that containers map, and nothing else."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.host.modules import node_id_ranges
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster

USUAL = "root:100000:65536\n"
MAPS = ["u 0 100000 1000", "g 0 100000 65536", "u 1000 1000 1", "u 1001 101001 64535"]


@pytest.fixture
def grant(tmp_path, monkeypatch):
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/subgid").write_text(USUAL)
    monkeypatch.setattr(node_id_ranges, "Machine", lambda: Machine(tmp_path))

    def run(id_maps, check=False):
        arguments = {"id_maps": id_maps, "_ansible_check_mode": check}
        return run_module(monkeypatch, lambda _connect: node_id_ranges.NodeIdRanges().run(), arguments)

    return run


@pytest.mark.parametrize(
    ("before", "id_maps", "added"),
    [
        (USUAL, MAPS, "root:1000:1\n"),
        ("0:100000:65536", MAPS, "\nroot:1000:1\n"),
        (f"alice:1000:1\n{USUAL}", MAPS, "root:1000:1\n"),
        (USUAL, ["u 0 99990 65556"], "root:99990:10\nroot:165536:10\n"),
        (USUAL, ["u 0 1000 5", "u 0 1003 5"], "root:1000:5\nroot:1005:3\n"),
        ("root:1000:5\nroot:1005:5\n", ["u 0 1000 10"], ""),
    ],
)
def test_only_missing_ids_are_added(grant, tmp_path, before, id_maps, added):
    file = tmp_path / "etc/subuid"
    file.write_text(before)
    predicted = grant(id_maps, check=True)
    assert file.read_text() == before
    result = grant(id_maps)
    assert (result["changed"], result["diff"]) == (bool(added), predicted["diff"])
    assert (file.read_text(), (tmp_path / "etc/subgid").read_text()) == (before + added, USUAL)
    assert not grant(id_maps)["changed"]


@pytest.mark.parametrize("id_map", ["", "u 1000 1000", "x 0 0 1", "u 0 0 1\nalice:0:1"])
def test_malformed_map_changes_nothing(grant, tmp_path, id_map):
    assert "id_maps[1]: expected" in grant(["u 0 5 1", id_map])["msg"]
    assert not (tmp_path / "etc/subuid").exists()


def test_step_takes_the_maps_of_all_containers():
    guests = [
        {"name": "files", "kind": "container", "vmid": 140, "lxc": ["lxc.idmap: u 1000 1000 1", "lxc.cap.drop: x"]}
    ]
    listed = [{"vmid": 141, "lxc": ["lxc.idmap = g 44 44 1", "lxc.idmap"]}, {"vmid": 142}]
    variables = {"inventory_hostname": "pve2", "groups": {}, "ansible_play_hosts": ["pve2"], "pve_guests": guests}
    (call,) = task(Run(variables | {"pve_guest_containers": listed}, DataLoader()), "id_ranges.grant").calls
    assert call.arguments == {"id_maps": ["u 1000 1000 1", "g 44 44 1"]}
    assert not task(Run(variables | {"pve_guests": []}, DataLoader()), "id_ranges.grant").calls


def test_container_module_alone_says_what_is_missing(tmp_path, monkeypatch):
    node = Cluster(tmp_path, monkeypatch, "dir: local\n\tpath /var/lib/vz\n\tcontent rootdir\n", ["pve1"])
    node.write("nodes/pve1/lxc/140.conf", "hostname: files\n")
    for name in ("subuid", "subgid"):
        (node.root / "etc" / name).write_text(USUAL)
    item = {"vmid": 140, "lxc": [f"lxc.idmap: {id_map}" for id_map in MAPS]}
    (warning,) = node.module(Container, config=[item], check=True)["warnings"]
    assert "/etc/subuid lacks root:1000:1" in warning
