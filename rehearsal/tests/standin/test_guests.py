"""Guests that a machine has from the beginning, and those that are made later."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
from pvestandin import containers, devices, guests, lxc_start, paths
from pvestandin.api import guest
from pvestandin.cfs import server

GIVEN = [{"vmid": 110, "type": "qemu", "name": "web"}, {"vmid": 111, "type": "lxc", "name": "db"}]


@pytest.fixture(params=["9.2", "8.4"])
def root(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("PVE_STANDIN_ROOT", str(tmp_path))
    monkeypatch.setenv("PVE_STANDIN_NODE", "pve1")
    for directory in ("etc/pve", "etc/corosync", "usr/share/pve-standin"):
        (tmp_path / directory).mkdir(parents=True)
    version = {"version": f"{request.param}.1", "release": request.param, "repoid": "0"}
    (tmp_path / "usr/share/pve-standin/version.json").write_text(json.dumps(version))
    (tmp_path / "etc/pve-standin-guests.json").write_text(json.dumps(GIVEN))
    paths._read_version.cache_clear()
    return tmp_path


def test_the_first_database_has_them(root: Path) -> None:
    db = server._database(False)
    assert {vmid: entry[:2] for vmid, entry in db.guests.items()} == {110: ("qemu", "pve1"), 111: ("lxc", "pve1")}
    lines = (db.read("nodes/pve1/qemu-server/110.conf") or b"").decode().splitlines()
    keys = [line.split(":")[0] for line in lines]
    assert keys == sorted(keys)
    assert {"name: web", "boot: order=scsi0;net0", "memory: 128"} <= set(lines)
    assert [line for line in lines if re.fullmatch(r"net0: virtio=BC:24:11(:[0-9A-F]{2}){3},bridge=vmbr0", line)]


def test_only_the_first_one(root: Path) -> None:
    """Not after they were removed, and not on a machine that joins: its corosync.conf is there before the database."""
    db = server._database(False)
    assert db.delete("nodes/pve1/qemu-server/110.conf", 0, 1) == 0
    db.close()
    db = server._database(False)
    assert list(db.guests) == [111]
    db.close()
    for file in (root / "var/lib/pve-cluster").iterdir():
        file.unlink()
    (root / "etc/corosync/corosync.conf").write_text("totem {\n}\n")
    assert server._database(False).guests == {}


def test_a_machine_without_guests(root: Path) -> None:
    (root / guests.GIVEN.lstrip("/")).unlink()
    assert server._database(False).guests == {}


def test_what_is_made_of_a_new_one(root: Path) -> None:
    (root / "etc/pve/storage.cfg").write_text("zfspool: tank\n\tpool tank\n")
    (root / "etc/pve/datacenter.cfg").write_text("mac_prefix: AA:BB\n")
    asked = {"tags": "b;a", "net0": "virtio,bridge=x", "scsi0": "tank:4,ssd=1", "scsi1": "local:2", "ide2": "none"}
    made = guests.completed(devices.written("qemu", "7", asked, set()))
    assert made["tags"] == "a;b"
    assert re.fullmatch(r"virtio=AA:BB(:[0-9A-F]{2}){4},bridge=x", made["net0"])
    assert made["scsi0"] == "tank:vm-7-disk-0,size=4G,ssd=1"
    assert made["scsi1"] == "local:7/vm-7-disk-0.raw,size=2G"
    assert made["ide2"] == "none"


def test_what_starts_with_the_node(root: Path) -> None:
    for vmid, settings in {120: {"onboot": 1}, 121: {}, 122: {"onboot": 1, "template": 1}, 123: {"onboot": 1}}.items():
        guests.write("pve1", vmid, guests.Guest(settings), "lxc")
    (root / "etc/pve/ha").mkdir()
    (root / "etc/pve/ha/resources.cfg").write_text("ct: 123\n")
    guest.start_all_work("pve1", [], force=False)
    assert [vmid for vmid in (120, 121, 122, 123) if guests.running(vmid)] == [120]


def test_only_a_machine_with_an_image_runs_containers(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    commands: list[list[str]] = []
    monkeypatch.setattr(
        "subprocess.run",
        lambda command, **_options: commands.append(command) or subprocess.CompletedProcess(command, 0),
    )
    containers.create(120, "ssh-ed25519 A")
    guests.switch(120, True)
    assert guests.running(120) and not commands

    (root / containers.IMAGE.lstrip("/")).mkdir(parents=True)
    containers.create(121, "ssh-ed25519 A")
    guests.switch(121, True)
    guests.switch(121, False)
    assert commands == [["systemctl", "restart", "pve-container@121"], ["systemctl", "stop", "pve-container@121"]]


def test_the_network_of_a_container(monkeypatch: pytest.MonkeyPatch) -> None:
    commands: list[str] = []

    def run(command: list[str], **_options: Any) -> subprocess.CompletedProcess[str]:
        commands.append(" ".join(command))
        return subprocess.CompletedProcess(command, int(command[-1] == "vmbr0v30"))

    monkeypatch.setattr("subprocess.run", run)
    first = "name=eth0,bridge=vmbr0,gw=192.0.2.1,hwaddr=BC:24:11:00:00:01,ip=192.0.2.53/24,type=veth"
    tagged = "name=eth1,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,ip=dhcp,tag=30,type=veth"
    text = lxc_start.plug("120", {"net0": first, "net1": tagged})
    assert lxc_start.plug("121", {"net1": tagged.replace("tag=30", "tag=40")})
    assert text.split("\n\n")[1:] == [
        "auto eth0\niface eth0 inet static\n\taddress 192.0.2.53/24\n\tgateway 192.0.2.1",
        "auto eth1\n",
    ]
    assert commands == [
        "nsenter --net=/proc/1/ns/net ip link delete veth120i0",
        "ip link add eth0 address BC:24:11:00:00:01 type veth peer name veth120i0 address fe:24:11:00:00:01 netns 1",
        "nsenter --net=/proc/1/ns/net ip link set veth120i0 alias vmbr0 master vmbr0 up",
        "nsenter --net=/proc/1/ns/net ip link delete veth120i1",
        "ip link add eth1 address BC:24:11:00:00:02 type veth peer name veth120i1 address fe:24:11:00:00:02 netns 1",
        "nsenter --net=/proc/1/ns/net ip link show vmbr0v30",
        "nsenter --net=/proc/1/ns/net ip link delete veth121i1",
        "ip link add eth1 address BC:24:11:00:00:02 type veth peer name veth121i1 address fe:24:11:00:00:02 netns 1",
        "nsenter --net=/proc/1/ns/net ip link show vmbr0v40",
        "nsenter --net=/proc/1/ns/net ip link set veth121i1 alias vmbr0v40 master vmbr0v40 up",
    ]
