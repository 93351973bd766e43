# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""PCI mappings and VMs against the cards that their nodes have."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.mappings import HardwareMapping
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine

from .standin_cluster import Cluster
from .standin_health import problems

CARD = {"node": "pve2", "path": "0000:03:00.0", "id": "8086:1533", "subsystem_id": "15d9:1533", "iommugroup": 16}
STORED = "wan\n\tmap id=8086:1533,iommugroup={},node=pve2,path=0000:03:00.0,subsystem-id=15d9:1533\n"


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    made = Cluster(tmp_path, monkeypatch, "dir: local\n\tpath /var/lib/vz\n\tcontent images\n")
    card, group = tmp_path / "pve2/sys/bus/pci/devices/0000:03:00.0", tmp_path / "pve2/sys/kernel/iommu_groups/16"
    card.mkdir(parents=True)
    group.mkdir(parents=True)
    (card / "iommu_group").symlink_to(group)
    # Proxmox hides this class by default
    values = {
        "vendor": "8086",
        "device": "1533",
        "subsystem_vendor": "15d9",
        "subsystem_device": "1533",
        "class": "0b4000",
    }
    for name, value in values.items():
        (card / name).write_text(f"0x{value}\n")
    return made


def warnings(cluster, resource, item):
    result = cluster.module(resource, config=[item], check=True)
    assert not result["failed"], result["msg"]
    return result["warnings"]


@pytest.mark.parametrize(
    ("entry", "words"),
    [
        (CARD, ""),
        ({**CARD, "path": "0000:03:00"}, ""),
        ({**CARD, "iommugroup": 14}, "on pve2: 0000:03:00.0 needs iommugroup: 16"),
        (
            {key: CARD[key] for key in ("node", "path", "id")},
            "needs subsystem_id: 15d9:1533; 0000:03:00.0 needs iommugroup",
        ),
        ({**CARD, "path": "0000:03:00.0;0000:03:00.1"}, "there is no device 0000:03:00.1"),
        ({**CARD, "node": "pve3"}, "on pve3: there is no device 0000:03:00.0"),
    ],
)
def test_a_new_mapping_is_judged_as_proxmox_judges_it_later(cluster, entry, words):
    item = {"id": "wan", "type": "pci", "map": [entry]}
    assert [words in text for text in warnings(cluster, HardwareMapping, item)] == [True] * bool(words)
    cluster.apply(HardwareMapping, item)
    (row,) = cluster.call("GET", "/cluster/mapping/pci", **{"check-node": entry["node"]})
    assert bool(row["checks"]) == bool(words)


def test_an_offline_node_is_not_asked(cluster):
    cluster.set_offline("pve3")
    assert warnings(cluster, HardwareMapping, {"id": "wan", "type": "pci", "map": [{**CARD, "node": "pve3"}]}) == []


@pytest.mark.parametrize(
    ("device", "group", "words"),
    [
        ("mapping=wan", 14, "'iommugroup' does not match for 'wan' (16 != 14)"),
        ("0000:04:00.0", 16, "0000:04:00.0"),
        ("mapping=wan", 16, ""),
        ("03:00", 16, ""),
    ],
)
def test_the_plan_and_the_health_checks_name_an_unchanged_vm(cluster, device, group, words):
    cluster.write("mapping/pci.cfg", STORED.format(group))
    cluster.write("nodes/pve2/qemu-server/140.conf", f"name: router\nhostpci0: {device}\n")
    expected = [True] * bool(words)
    assert [words in text for text in warnings(cluster, VirtualMachine, {"vmid": 140, "name": "router"})] == expected
    assert [words in text and "VM 140" in text for text in problems(cluster).values()] == expected


def test_a_start_warns_once(cluster):
    cluster.write("nodes/pve2/qemu-server/140.conf", "hostpci0: 0000:04:00.0\n")
    assert len(warnings(cluster, VirtualMachine, {"vmid": 140, "running": True})) == 1
