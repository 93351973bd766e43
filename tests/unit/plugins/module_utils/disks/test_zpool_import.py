# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A pool is imported on request only, and by force only on a second one."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError, InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import converge as module
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.node_storage import NodeStorage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import changes

from .fake_disks import FOREIGN, IN_USE, A, B, FakeApi, Shelf, layout, listing, tree

SCAN = "zpool import -d /dev/disk/by-id"
ALLOW, FORCE = {"allow_import": ["tank"]}, {"force_import": ["tank"]}


class Node(FakeApi):
    client = SimpleNamespace(node="pve1", installed=True, product=None, close=lambda: None)

    def __init__(self, root):
        super().__init__()
        self.disks, self.storages, self.warnings = Shelf("AB", root=root), [], []
        self.disks.cli.answers = {SCAN: listing("5", status=FOREIGN) + listing(), "systemd-escape": "UNIT\n"}

    def get(self, path):
        return self.storages if path == "/storage" else super().get(path)

    def run(self, check=False, **options):
        params = {"config": [{"name": "tank", "type": "zfs", "raidlevel": "mirror", "devices": [A, B]}], **options}
        view = SimpleNamespace(check_mode=check, params=params, warn=self.warnings.append)
        return list(changes(NodeStorage(lambda reads: self.client).converge(view)))

    def refusal(self, **options):
        with pytest.raises(InputError) as error:
            self.run(**options)
        assert set(self.disks.cli.asked) <= {SCAN}
        assert self.calls == []
        return str(error.value)


@pytest.fixture
def node(tmp_path, monkeypatch):
    found = Node(tmp_path)
    monkeypatch.setattr(module, "Api", lambda client: found)
    monkeypatch.setattr(module, "Disks", lambda machine: found.disks)
    return found


def test_exported_pool_is_imported_by_its_guid(node, tmp_path):
    (tmp_path / "lib/systemd/system").mkdir(parents=True)
    (tmp_path / "lib/systemd/system/zfs-import@.service").touch()
    assert node.run(check=True, **ALLOW) == ["import ZFS pool tank", "add ZFS pool tank"]
    assert (node.disks.cli.asked, node.calls) == ([SCAN], [])
    assert node.run(**ALLOW) == ["import ZFS pool tank", "add ZFS pool tank"]
    escape = "systemd-escape --template=zfs-import@.service tank"
    assert node.disks.cli.asked == [SCAN, SCAN, f"{SCAN} 77", escape, "systemctl enable UNIT"]
    storage = {"storage": "tank", "type": "zfspool", "pool": "tank", "content": "rootdir,images", "nodes": "pve1"}
    assert node.calls == [("/storage", storage)]
    node.storages, node.trees = [storage], {"tank": tree("tank", *layout("mirror:AB"))}
    assert node.run(**FORCE) == []


def test_import_needs_the_name_of_the_pool(node):
    assert "is not imported. To import it, add to pve_storage_allow_import: [tank]" in node.refusal(
        allow_import=["other"]
    )


def test_pool_of_another_host_needs_force(node):
    node.disks.cli.answers[SCAN] = listing(status=FOREIGN)
    assert "If no other host uses it, add to pve_storage_force_import: [tank]" in node.refusal(**ALLOW)
    assert node.run(**FORCE)[0] == "import ZFS pool tank, even if another host has not exported it"
    assert node.disks.cli.asked[-1] == f"{SCAN} -f 77"


def test_refusal_by_zpool_gets_the_same_hint(node):
    node.disks.cli.answers[f"{SCAN} 77"] = CliError(["zpool"], 1, "", IN_USE)
    with pytest.raises(CliError, match=r"config\[tank\].devices: another host .* pve_storage_force_import"):
        node.run(**ALLOW)
    assert node.calls == []


@pytest.mark.parametrize(
    ("answer", "problem"),
    [
        (
            listing(state="UNAVAIL", status="status: It is imported by another system.\n"),
            "UNAVAIL and cannot be imported",
        ),
        (listing("177"), "ZFS finds no pool with the ID 77"),
    ],
)
def test_force_does_not_import_an_unavailable_pool(node, answer, problem):
    node.disks.cli.answers[SCAN] = answer
    assert problem in node.refusal(**FORCE)


@pytest.mark.parametrize(
    ("contents", "problem"),
    [
        ([{"what": "zfs", "pool": "tank", "uuid": "5"}], "found the pool IDs 5, 77"),
        ([{"what": "zfs", "pool": "other", "text": "ZFS, pool other"}], f"{B} is not empty"),
        ([{"what": "zfs", "pool": "tank", "uuid": "77"}, {"what": "partition", "type": "EFI system"}], "a system is"),
    ],
)
def test_disks_that_stand_against_an_import(node, contents, problem):
    node.disks.put("B", *contents)
    assert problem in node.refusal(**FORCE)


def test_new_disk_is_left_for_the_next_run(node):
    node.disks.put("B")
    node.disks.cli.answers[SCAN] = listing(state="DEGRADED")
    node.run(**ALLOW)
    assert node.disks.cli.asked == [SCAN, f"{SCAN} 77"]
    assert node.warnings == [
        f"config[tank].devices: the pool is imported without {B}. The next run compares its disks."
    ]
