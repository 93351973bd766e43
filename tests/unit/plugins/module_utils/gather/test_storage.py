# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is on the disks of a node is gathered so that it validates and changes nothing, or is noted with the reason."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import storage
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import converge as module
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.node_storage import NodeStorage
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import inventory_files
from validate_in_process import judge

from ..disks.fake_disks import FakeApi, Shelf, layout, link, tree

TANK = {"storage": "tank", "type": "zfspool", "pool": "tank"}


class Node(FakeApi):
    client = SimpleNamespace(node="pve1", installed=True, product=None, close=lambda: None)

    def __init__(self, *groups, state="ONLINE", **classes):
        super().__init__(trees={"tank": tree("tank", *layout(*groups), state=state, **classes)})
        self.disks, self.storages, self.units = Shelf("ABCDEF"), [TANK], []
        self.disks.cli.answers["dpkg-query"] = "zfsutils-linux\t2.3\tinstalled\n"

    def get(self, path):
        return self.storages if path == "/storage" else self.units if path.endswith("/directory") else super().get(path)

    def group(self, name, letters, kind="lvm", **facts):
        self.groups.append(name)
        self.storages.append(
            {"storage": name, "type": kind, "vgname": name} | ({"thinpool": name} if kind != "lvm" else {})
        )
        for letter in letters:
            self.disks.put(letter, {"what": "lvm", "volume_group": name}, **facts)

    def mount(self, name, letter, kind="ext4"):
        path = f"/mnt/pve/{name}"
        self.units.append({"path": path, "type": kind})
        self.storages.append({"storage": name, "type": "dir", "path": path, "nodes": "pve1,pve2"})
        self.disks.put(letter, {"what": "mounted", "places": [path]})

    def gathered(self):
        found = Found()
        storage.local(self, self.disks, found)
        assert self.calls == []
        return found.variables.get("pve_storage_local", []), [one.partition(": ")[2] for one in found.notes]


@pytest.mark.parametrize(
    ("groups", "letters", "options"),
    [
        (["A"], "A", {}),
        (["mirror:BA"], "BA", {"raidlevel": "mirror"}),
        (["mirror:AC", "mirror:BD"], "ACBD", {"raidlevel": "raid10"}),
        (["mirror:ABC", "mirror:DEF"], "ABCDEF", {"raidlevel": "mirror", "vdevs": 2}),
        (["raidz1:ABC", "raidz1:DEF"], "ABCDEF", {"raidlevel": "raidz", "vdevs": 2}),
        (["draid1:2d:4c:1s:ABCD"], "ABCD", {"raidlevel": "draid", "draid": {"data": 2, "spares": 1}}),
    ],
)
def test_layouts(groups, letters, options):
    assert Node(*groups).gathered() == (
        [{"name": "tank", "type": "zfs", "devices": list(map(link, letters)), **options}],
        [],
    )


def test_result_validates_and_plans_nothing(tmp_path, monkeypatch):
    node = Node("mirror:AB", logs=layout("C"), cache=layout("D", "E"), spares=layout("F"))
    node.group("plain", "G")
    node.group("thin", "H", "lvmthin")
    node.group("ceph-11111111-2222-4333-8444-555555555555", "I")
    node.mount("dump", "J")
    items, notes = node.gathered()
    assert [(one["name"], one["type"]) for one in items] == [
        ("tank", "zfs"),
        ("plain", "lvm"),
        ("thin", "lvmthin"),
        ("dump", "ext4"),
    ]
    assert (items[0]["log"], items[0]["cache"]) == ([link("C")], [link("D"), link("E")])
    assert notes == ["the disks in 'spares' of the ZFS pool tank have no option. They stay as they are"]

    shared = {"pve_storage_shared": [{"name": "guests", "wwid": "3600144f028f88a0000005037a95d0001"}]}
    found = {
        "name": {},
        "products": [],
        "host": {"pve_storage_local": items},
        "cluster": shared,
        "secrets": [],
        "notes": [],
    }
    assert inventory_files.unexpected(found) == []
    made = inventory_files.Draft(
        {"pve": [inventory_files.Machine("pve1", found, {"ansible_host": "192.0.2.11"})]}
    ).files()
    for path, text in made.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    assert "pve_storage_local" in made["host_vars/pve1.yml"]
    verdict = judge(tmp_path, arguments=["--skip-tags=cluster"])
    assert (verdict.errors, verdict.warnings) == ([], [])

    monkeypatch.setattr(module, "Api", lambda client: node)
    monkeypatch.setattr(module, "Disks", lambda machine: node.disks)
    view = SimpleNamespace(check_mode=True, params={"config": items})
    assert NodeStorage(lambda reads: node.client).converge(view)["changes"] == []


@pytest.mark.parametrize(
    ("node", "reason"),
    [
        (Node("A", "B"), "it has several vdevs of the level single"),
        (Node("mirror:AB", "C"), "its vdevs differ in level or width"),
        (Node("mirror:AB", state="DEGRADED"), "one of its disks has failed or is being replaced"),
        (Node("mirror:AX"), f"{link('X')}-part1 is not a local disk"),
        (Node("A", logs=layout("B", "C")), "it has several log vdevs"),
        (
            Node("mirror:AB", special=layout("C")),
            "it would be refused (expected 2 disks, as redundant as mirror, found 1)",
        ),
    ],
)
def test_pool_that_the_variable_cannot_hold(node, reason):
    assert node.gathered() == ([], [f"the ZFS pool tank is left out and stays as it is: {reason}"])


@pytest.mark.parametrize("other", [{"nodes": "pve2"}, {"pool": "tank/guests"}, {"storage": "fast"}])
def test_pool_that_a_run_would_publish(other):
    node = Node("A")
    node.storages = [TANK | other]
    assert node.gathered() == (
        [],
        ["the ZFS pool tank is left out and stays as it is: it is not the storage tank of this node"],
    )


def test_everything_else_is_noted():
    node = Node()
    node.trees = {}
    node.group("pve", "G", boot=True)
    node.group("san", "H", transport="iscsi")
    node.group("two", "IJ")
    node.group("virtual", "K", stable_id=None)
    node.mount("big", "L", "xfs")
    node.disks.put("M", {"what": "mounted", "places": ["/srv"]})
    items, notes = node.gathered()
    assert items == []
    assert [one.replace(" is left out and stays as it is", "") for one in notes] == [
        "the ZFS pool tank: it is not imported",
        "the volume group pve: it is on a disk that the node boots from",
        "the volume group san: it is on a LUN, which other nodes may see",
        "the volume group two: it is on several disks",
        "the volume group virtual: /dev/sdK has no name in /dev/disk/by-id",
        "the mount /mnt/pve/big: xfsprogs is not installed",
        "the mount /srv: it has no mount unit below /mnt/pve",
    ]
