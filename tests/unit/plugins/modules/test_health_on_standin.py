# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The health checks of guests against the stand-in's API, with guests that no module has created."""

from __future__ import annotations

import re

import pytest

from .standin_cluster import Cluster
from .standin_health import problems
from .test_no_drift import INVENTORIES, Site

STORAGES = """\
dir: nas
\tpath /nas
\tcontent images,rootdir
\tshared 1

zfspool: tank
\tpool tank
\tcontent images,rootdir
"""


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    made = Cluster(tmp_path, monkeypatch, STORAGES)
    for node in made.nodes:
        (tmp_path / node / "tank").mkdir()
    return made


@pytest.mark.parametrize("storage", ["nas", "tank"])
def test_nothing_is_reported_until_a_volume_is_lost(cluster, storage):
    disks = {"scsi0": f"{storage}:1", "efidisk0": f"{storage}:1", "ide2": f"{storage}:cloudinit"}
    cluster.task("POST", "/nodes/pve1/qemu", vmid=9000, name="base", onboot=1, **disks)
    cluster.task("POST", "/nodes/pve1/qemu/9000/template")
    cluster.task("POST", "/nodes/pve1/qemu/9000/clone", newid=100, name="linked")
    cluster.task("POST", "/nodes/pve1/qemu/9000/clone", newid=101, name="full", full=1)
    cluster.task("POST", "/nodes/pve1/qemu/100/status/start")
    cluster.task("POST", "/nodes/pve1/qemu/101/migrate", target="pve2")
    assert problems(cluster) == {}
    volume = cluster.config(101)["scsi0"].partition(",")[0]
    cluster.task("DELETE", f"/nodes/pve2/storage/{storage}/content/{volume}")
    ((name, text),) = problems(cluster).items()
    assert name == "volume/101" and text.startswith(f"pve2: VM 101 full has lost {volume} (scsi0)")


def test_the_volumes_of_a_lost_configuration_are_noted(cluster):
    cluster.task("POST", "/nodes/pve2/qemu", vmid=100, scsi0="tank:1", scsi1="nas:1")
    (cluster.pve / "nodes/pve2/qemu-server/100.conf").unlink()
    assert problems(cluster).keys() == {"orphans/nas", "orphans/tank/pve2"}


def test_the_guests_of_a_dead_node_are_named(cluster):
    cluster.task("POST", "/nodes/pve3/qemu", vmid=100, name="web", scsi0="tank:1", start=1, onboot=1)
    cluster.set_offline("pve3")
    assert "these guests are down: VM 100 web" in problems(cluster)["guests-down/pve3"]


@pytest.mark.slow
@pytest.mark.parametrize("inventory", INVENTORIES, ids=lambda path: path.stem)
def test_the_guests_of_the_examples_raise_no_alarm(tmp_path, monkeypatch, inventory):
    site = Site(tmp_path, monkeypatch, inventory, 0)
    # the network phase has not run here
    for node in site.nodes:
        for file in site.pve.glob("nodes/*/*/*.conf"):
            for bridge in re.findall(r"bridge=([\w.-]+)", file.read_text()):
                (tmp_path / node / "sys/class/net" / bridge).mkdir(parents=True, exist_ok=True)
    site.rounds(3)
    assert problems(site) == {}


def test_a_guest_whose_configuration_has_moved_runs_twice(cluster):
    cluster.task("POST", "/nodes/pve3/qemu", vmid=100, scsi0="nas:1", start=1)
    assert problems(cluster) == {}
    (cluster.pve / "nodes/pve2/qemu-server").mkdir(exist_ok=True)
    (cluster.pve / "nodes/pve3/qemu-server/100.conf").rename(cluster.pve / "nodes/pve2/qemu-server/100.conf")
    assert problems(cluster).keys() == {"stray/pve3/100"}


def test_a_replica_is_fine_until_it_is_destroyed_or_disabled(cluster):
    cluster.task("POST", "/nodes/pve1/qemu", vmid=100, scsi0="tank:1", scsi1="nas:1", ide2="tank:cloudinit")
    cluster.call("POST", "/cluster/replication", id="100-0", type="local", target="pve2")
    assert problems(cluster) == problems(cluster) == {}
    cluster.task("DELETE", "/nodes/pve2/storage/tank/content/tank:vm-100-disk-0")
    assert problems(cluster).keys() == {"replica/100-0"}
    cluster.call("PUT", "/cluster/replication/100-0", disable=1)
    assert problems(cluster).keys() == {"replica/100-0", "stale-replica/100-0"}
