"""Guests on a cluster of two nodes: VMs of other hypervisors, and runs that are killed while they create, clone and import."""

from __future__ import annotations

import json
from typing import Any

import builds
import pytest
from pve_rehearsal.rack.rack import Rack
from site_under_test import Site

BUILD = builds.PAIR
KILLS = 10
# A module outlives its controller, and would finish the guests. It came through standard input, so it has no arguments.
KILL_MODULE = ["pkill", "-KILL", "--exact", "--full", "/usr/bin/python3"]
COMMON = {"onboot": False, "running": False, "storage": "guests"}
TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"
IMAGE = "local:import/web.qcow2"

# A disk with random data, also as qcow2, as VHDX outside any storage, and in an archive as VMware exports it
EXPORT = """
mkdir -p /srv/old /srv/guests/images /var/lib/vz/import
cd /srv/old
head -c 20M /dev/urandom > disk.raw
truncate -s 64M disk.raw
qemu-img convert -f raw -O qcow2 disk.raw /var/lib/vz/import/web.qcow2
qemu-img convert -f raw -O vhdx disk.raw erp.vhdx
qemu-img convert -f raw -O vmdk -o subformat=streamOptimized disk.raw mail-disk1.vmdk
cat > mail.ovf
tar -cf /var/lib/vz/import/mail.ova mail.ovf mail-disk1.vmdk
"""
OVF = """<?xml version="1.0" encoding="UTF-8"?>
<Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1" xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1"
  xmlns:rasd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData">
  <References><File ovf:href="mail-disk1.vmdk" ovf:id="file1"/></References>
  <DiskSection>
    <Disk ovf:capacity="64" ovf:capacityAllocationUnits="byte * 2^20" ovf:diskId="vmdisk1" ovf:fileRef="file1"/>
  </DiskSection>
  <VirtualSystem ovf:id="mail">
    <Name>mail</Name>
    <OperatingSystemSection ovf:id="96"/>
    <VirtualHardwareSection>
      {items}
    </VirtualHardwareSection>
  </VirtualSystem>
</Envelope>
""".format(
    items="\n".join(
        f"<Item>{''.join(f'<rasd:{name}>{value}</rasd:{name}>' for name, value in item.items())}</Item>"
        for item in (
            {"InstanceID": 1, "ResourceType": 3, "VirtualQuantity": 2},
            {"InstanceID": 2, "ResourceType": 4, "VirtualQuantity": 1024},
            {"InstanceID": 3, "ResourceType": 6},
            {
                "AddressOnParent": 0,
                "HostResource": "ovf:/disk/vmdisk1",
                "InstanceID": 4,
                "Parent": 3,
                "ResourceType": 17,
            },
            {"InstanceID": 5, "ResourceSubType": "VmxNet3", "ResourceType": 10},
        )
    )
)
IMPORTED = [
    {"vmid": 901, "name": "web", "image": IMAGE, "preset": "appliance"},
    {"vmid": 902, "name": "erp", "image": "/srv/old/erp.vhdx", "preset": "appliance"},
    {"vmid": 903, "name": "mail", "source": "local:import/mail.ova"},
]


@pytest.fixture(scope="module", name="made")
def fixture_made(rack: Rack) -> Site:
    fresh = Site(rack, skip="ceph")
    content = "backup,images,import,iso,rootdir,snippets,vztmpl"
    fresh.run("pve1", ["pvesm", "set", "local", "--content", content])
    for node in fresh.nodes:
        fresh.rack.exec(node, ["sh", "-ec", EXPORT], input=OVF, text=True, check=True)
    return fresh


def guests(number: int) -> list[dict[str, Any]]:
    """Nine that one run creates: containers, a VM with a disk, clones of it, and an imported one."""
    first = 1000 + 10 * number
    containers = [
        {"vmid": first + one, "name": f"ct{first + one}", "kind": "container", "image": TEMPLATE} for one in range(5)
    ]
    source = {"vmid": first + 5, "name": f"vm{first + 5}", "kind": "vm", "disk": "4G"}
    clones = [
        {"vmid": first + 6 + one, "name": f"vm{first + 6 + one}", "kind": "vm", "clone": first + 5} for one in range(2)
    ]
    imported = {"vmid": first + 8, "name": f"vm{first + 8}", "kind": "vm", "image": IMAGE, "preset": "appliance"}
    return [{**COMMON, **one} for one in (*containers, source, *clones, imported)]


def _existing(made: Site, listed: list[dict[str, Any]]) -> int:
    files = made.run("pve1", ["sh", "-c", "echo /etc/pve/nodes/*/*/*.conf"])
    return sum(f"/{one['vmid']}.conf" in files for one in listed)


def _variables(wanted: list[dict[str, Any]]) -> str:
    """No pairs of the guests that are not listed now."""
    return json.dumps({"pve_guests": wanted, "pve_guest_pairs": []})


def test_imported_disks_have_the_same_content(made: Site):
    wanted = [{**COMMON, "kind": "vm", "node": "pve1", **one} for one in IMPORTED]
    made.converge("-e", _variables(wanted), playbook="guest.yml")
    for one in IMPORTED:
        (disk,) = made.run("pve1", ["find", f"/srv/guests/images/{one['vmid']}", "-type", "f"]).split()
        assert "identical" in made.run("pve1", ["qemu-img", "compare", "/srv/old/disk.raw", disk])
    settings = json.loads(made.run("pve1", ["pvesh", "get", "/nodes/pve1/qemu/903/config", "--output-format", "json"]))
    assert (settings["name"], settings["cores"], str(settings["memory"]), settings["ostype"]) == (
        "mail",
        2,
        "1024",
        "l26",
    )
    assert settings["net0"].startswith("vmxnet3=")
    assert settings["scsi0"].startswith("guests:903/")
    assert set(made.converge("-e", _variables(wanted), playbook="guest.yml").changed.values()) == {0}


def _kill_among(made: Site, wanted: list[dict[str, Any]], new: list[dict[str, Any]], count: int) -> None:
    """Kills a run and its module as soon as so many of the new guests exist."""
    with made.running("-e", _variables(wanted), playbook="guest.yml") as running:
        running.until_task("Configure guests")
        running.until(lambda: _existing(made, new) >= count, f"{count} new guests", 600)
    # 1: it has ended by itself
    assert made.rack.exec("pve1", KILL_MODULE).returncode in (0, 1)


def test_ten_runs_that_were_killed(made: Site):
    wanted: list[dict[str, Any]] = []
    left = []
    for number in range(KILLS):
        new = guests(number)
        wanted += new
        _kill_among(made, wanted, new, 1 + number % 8)
        left.append(_existing(made, new))
    assert any(0 < count < len(new) for count in left), f"each run had created all its guests: {left}"

    made.converge("-e", _variables(wanted), playbook="guest.yml")
    assert set(made.converge("-e", _variables(wanted), playbook="guest.yml").changed.values()) == {0}

    command = ["pvesh", "get", "/cluster/resources", "--type", "vm", "--output-format", "json"]
    names = {row["vmid"]: row["name"] for row in json.loads(made.run("pve1", command)) if row["vmid"] >= 1000}
    assert names == {one["vmid"]: one["name"] for one in wanted}
    for folder, expected in (
        ("/var/lib/lxc", {one["vmid"] for one in wanted if one["kind"] == "container"}),
        ("/srv/guests/images", {one["vmid"] for one in wanted}),
    ):
        found = {int(name) for node in made.nodes for name in made.run(node, ["ls", folder]).split()}
        assert {vmid for vmid in found if vmid >= 1000} == expected


def test_template_waits_for_its_packages(made: Site):
    common = {"kind": "container", "storage": "guests", "node": "pve1"}
    golden = {**common, "name": "base", "vmid": 950, "image": TEMPLATE, "address": "10.99.0.150", "template": True}
    clone = {**common, "name": "copy", "vmid": 951, "clone": "base", "full": True, "address": "10.99.0.151"}

    def state() -> tuple[bool, bool]:
        converted = "template: 1" in made.run("pve1", ["cat", "/etc/pve/lxc/950.conf"])
        return converted, "951.conf" in made.run("pve1", ["ls", "/etc/pve/lxc/"])

    wanted = _variables([{**golden, "packages": ["tree"]}, clone])
    assert "pve_guests[base]" in made.converge("-e", wanted, "--limit", "pve1", playbook="guest.yml").output
    assert state() == (False, False)
    # a guest that succeeds keeps the run going
    other = {**golden, "name": "other", "vmid": 952, "address": "10.99.0.152", "template": False, "packages": ["tree"]}
    failed = made.play("-e", _variables([{**golden, "packages": ["no-such"]}, clone, other]), playbook="guest.yml")
    assert (failed.code, {one.host for one in failed.failures}) == (2, {"base-950"}), failed.output
    assert "pve_guests[base]" in failed.output
    assert state() == (False, False)
    made.converge("-e", wanted, playbook="guest.yml")
    assert state() == (True, True)
    assert set(made.converge("-e", wanted, playbook="guest.yml").changed.values()) == {0}
