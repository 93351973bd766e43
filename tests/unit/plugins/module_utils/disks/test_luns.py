# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node does not join a storage that another node has on the same LUN."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import converge as disks
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.node_storage import NodeStorage

from .fake_disks import A, FakeApi, FakeDisks, disk, one

WWN = "600144f028f88a0000005037a95d0001"
LUN = {"devpath": "/dev/sdb", "wwn": f"0x{WWN[:16]}", "serial": WWN}


class Cluster(FakeApi):
    client = SimpleNamespace(node="pve2", installed=True, product=None, close=lambda: None)
    put = FakeApi.post

    def __init__(self, nodes, **lists):
        super().__init__(groups=["thin"])
        self.answers = {f"/nodes/{node}/disks/list": rows for node, rows in lists.items()}
        self.answers["/storage"] = [{"storage": "thin", "type": "lvmthin", "nodes": nodes}]

    def get(self, path, **params):
        return super().get(path) if "{node}" in path else self.answers[path]

    def converge(self, monkeypatch):
        lun = disk(A, {"what": "lvm", "volume_group": "thin"})
        lun.facts.update(wwn=f"0x{WWN}", transport="fc")
        monkeypatch.setattr(disks, "Api", lambda client: self)
        monkeypatch.setattr(disks, "Disks", lambda machine: FakeDisks(lun))
        module = SimpleNamespace(check_mode=False, params={"config": [one("thin", type="lvmthin")]})
        return NodeStorage(lambda reads: self.client).converge(module)


@pytest.mark.parametrize(("own", "verb"), [([LUN], "is"), ([], "may be")])
def test_lun_of_another_node_is_refused(monkeypatch, own, verb):
    api = Cluster("pve1", pve1=[LUN | {"devpath": "/dev/sdx"}], pve2=own)
    with pytest.raises(InputError, match=f"{verb} the LUN on which pve1 has this storage"):
        api.converge(monkeypatch)
    assert api.calls == []


def test_another_lun_of_the_same_array_is_accepted(monkeypatch):
    api = Cluster("pve1", pve1=[LUN | {"serial": f"{WWN[:-1]}2"}], pve2=[LUN])
    api.converge(monkeypatch)
    assert api.calls == [("/storage/thin", {"nodes": "pve1,pve2"})]


def test_run_without_changes_reports_the_wwn_and_asks_no_other_node(monkeypatch):
    result = Cluster("pve1,pve2").converge(monkeypatch)
    assert (result["changed"], result["wwns"]) == (False, [WWN])
