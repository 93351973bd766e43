"""Preflight on QEMU machines, with what containers cannot differ in: it sees what the rack's spec has made."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from preflight_under_test import SMALL, Preflight, findings, networks
from pve_rehearsal.rack.metal import qemu
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from site_under_test import PATIENCE, Run, Site

pytestmark = pytest.mark.qemu

COPY = "0123456789abcdef0123456789abcdef"
NODES = [
    {
        "name": "pve1",
        "cpu_flags": ["svm"],
        "machine_id": COPY,
        "smbios": {"vendor": "Dell Inc.", "product": "PowerEdge R650", "serial": "7XK2M93"},
        "watchdog": True,
        "disks": [
            {"size": "1G", "bus": "sata", "serial": "EMPTY1", "ssd": True},
            {"size": "512M", "bus": "scsi", "serial": "TABLE1", "content": "gpt"},
            {"size": "512M", "bus": "nvme", "serial": "VOLUME1", "content": "lvm"},
            {"size": "512M", "bus": "virtio", "serial": "CEPH1", "content": "ceph"},
            {"size": "512M", "bus": "sata", "serial": "FILES1", "content": "ext4"},
        ],
    },
    {
        "name": "pve2",
        "cpu_flags": ["-svm"],
        "machine_id": COPY,
        "clock": 5,
        "nics": [
            {"network": "management", "address": "auto"},
            {"network": "storage", "address": "auto", "mtu": 1500},
        ],
        "disks": [{"size": "512M", "bus": "scsi", "serial": "FILES2", "content": "ext4"}],
    },
]
CONTENTS = {
    "EMPTY1": set(),
    "TABLE1": {"partition_table", "partition"},
    "VOLUME1": {"lvm"},
    "CEPH1": {"ceph_osd"},
    "FILES1": {"filesystem"},
}


@pytest.fixture(name="metal", scope="module")
def fixture_metal(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Preflight]:
    spec = parse_spec(
        {
            "name": "unlike",
            "backend": "metal",
            "networks": {
                "management": {"cidr": "10.99.0.0/24"},
                "storage": {"cidr": "10.97.0.0/24", "mtu": 9000},
            },
            "defaults": {
                "nics": [{"network": "management", "address": "auto"}, {"network": "storage", "address": "auto"}],
            },
            "nodes": NODES,
        },
        "test_preflight_metal.py",
    )
    with Rack.running(spec) as rack:
        machines = Site(rack)
        for node in spec.nodes:
            for interface, network, _address in node.interfaces():
                if network == "storage":
                    machines.run(node.name, ["ip", "link", "set", interface, "mtu", "9000"])
        yield Preflight(machines, tmp_path_factory.mktemp("metal"))


def _declared(machines: Site) -> dict[str, Any]:
    used = {"pve1": "EMPTY1", "pve2": "FILES2"}
    devices = {
        node.name: qemu.by_id(node, [disk.serial for disk in node.disks].index(used[node.name]))
        for node in machines.rack.spec.nodes
    }
    latency = {name: value for name, value in PATIENCE["pve_preflight_requirements"].items() if "latency" in name}
    return {
        "ansible_ssh_timeout": 120,
        "pve_networks": networks("management", "storage", storage={"mtu": 9000, "purposes": ["ceph_public"]}),
        "pve_ceph_osds": [{"device": "{{ " + repr(devices) + "[inventory_hostname] }}"}],
        # a machine takes its time from its hardware clock, which has whole seconds
        "pve_preflight_requirements": {**SMALL, **latency, "clock_warn_seconds": 2},
        "pve_preflight_overrides": {},
        # the rack's own inventory names interfaces and links of three networks
        "pve_network_interfaces": [],
        "pve_cluster_links": [{"number": 0, "address": "{{ ansible_host }}"}],
    }


@pytest.fixture(name="outcome", scope="module")
def fixture_outcome(metal: Preflight) -> tuple[Run, dict[str, Any]]:
    return metal.run(**_declared(metal.machines))


def test_every_fault_is_found_and_none_is_invented(outcome: tuple[Run, dict[str, Any]]) -> None:
    assert findings(*outcome) == {
        ("fail", "pve2", "cpu_virtualization"),
        ("fail", "pve2", "clock_offset"),
        ("fail", "pve2", "osd_device_empty"),
        ("fail", "pve1", "machine_id_unique"),
        ("fail", "pve2", "machine_id_unique"),
        # the model without svm is another vendor's
        ("warn", "pve2", "cpu_vendor_skew"),
        # of two machines nobody can say which end of the wire it is
        ("fail", "pve1", "network_mtu"),
    }


def test_the_facts_are_what_the_spec_made(metal: Preflight, outcome: tuple[Run, dict[str, Any]]) -> None:
    _run, answer = outcome
    for node in metal.machines.rack.spec.nodes:
        facts = answer["facts"][node.name]
        assert (facts["virtualization"], facts["container"], facts["hostname"]) == ("qemu", False, node.name)
        assert (facts["cpu"]["virtualization"], facts["cpu"]["threads"]) == (
            "svm" if "svm" in node.cpu_flags else None,
            node.cores,
        )
        assert facts["cpu"]["kvm"]["usable"] is ("svm" in node.cpu_flags), facts["cpu"]
        assert facts["memory"]["installed"] == node.memory
        assert 0.85 * node.memory < facts["memory"]["total"] < node.memory
        assert facts["boot"]["mode"] == "bios"
        assert facts["boot"]["loader"] == "grub"
        assert facts["machine_id"] == (node.machine_id or facts["machine_id"])
        assert [nic["name"] for nic in facts["nics"]] == [name for name, _network, _address in node.interfaces()]
        assert {nic["driver"] for nic in facts["nics"]} == {"virtio_net"}
        assert {nic["carrier"] for nic in facts["nics"]} == {True}
        told = {one["address"] for one in facts["addresses"] if one["scope"] == "global"}
        assert told >= set(node.addresses.values())
        disks = {disk["stable_id"]: disk for disk in facts["disks"] if not disk["boot"]}
        assert set(disks) == {qemu.by_id(node, index) for index in range(len(node.disks))}
        for index, disk in enumerate(node.disks):
            found = disks[qemu.by_id(node, index)]
            assert (found["serial"], found["size"]) == (disk.serial, disk.size)
            assert found["rotational"] is not (disk.bus == "nvme" or bool(disk.ssd)) or disk.bus == "virtio"
            assert found["transport"] == {"scsi": "virtio"}.get(disk.bus, disk.bus)
            assert found["empty"] is (disk.content is None)
        assert [disk["boot"] for disk in facts["disks"]].count(True) == 1


def test_what_is_on_the_disks_is_told(outcome: tuple[Run, dict[str, Any]]) -> None:
    _run, answer = outcome
    facts = answer["facts"]["pve1"]
    found = {disk["serial"]: {entry["what"] for entry in disk["contents"]} for disk in facts["disks"]}
    assert {serial: found[serial] for serial in CONTENTS} == CONTENTS
    assert (facts["system"]["vendor"], facts["system"]["product"], facts["system"]["serial"]) == (
        "Dell Inc.",
        "PowerEdge R650",
        "7XK2M93",
    )
    # this driver does not tell the kernel which device it is for
    assert [dog["identity"] for dog in facts["watchdogs"]] == ["i6300ESB timer"]
