# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands of accept_disks, and of accept_info on a node. The answers are those of fio 3.33, without what nothing reads."""

from __future__ import annotations

import errno
import json
import os
import re
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import disk_targets, survey
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules import accept_disks, accept_info
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.tools import TOOLS
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeJob
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node.hardware import machines, world

from .test_packages import query

MIB = world.MIB
TIED = "setpriv --pdeathsig KILL --"
FIO = f"{TIED} fio --thread --output-format=json --time_based --randrepeat=0 --allow_file_create=0"
WRITE = f"{FIO} --name=latency --rw=randwrite --bs=4k --ioengine=psync --runtime=3"
READ = f"{FIO} --name=latency --rw=randread --bs=4k --ioengine=psync --runtime=3"
INNER = f"--offset={16 * MIB} --size={96 * MIB}"


def median(nanoseconds):
    return {"percentile": {"50.000000": nanoseconds}}


def fio(name="latency", error=0, warning=""):
    job = {
        "jobname": name,
        "error": error,
        "read": {"total_ios": 50, "io_bytes": 16777216, "clat_ns": median(21632)},
        "write": {"total_ios": 50, "io_bytes": 26214400, "clat_ns": median(216064)},
        "sync": {"total_ios": 0, "lat_ns": median(1019904)},
    }
    return Call("", stdout=warning + json.dumps({"jobs": [job]}, indent=2), rc=int(bool(error)))


@pytest.fixture(name="tree")
def fixture_tree(tmp_path, monkeypatch):
    tree = world.Tree(tmp_path)
    machines.dell(tree)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os, "cpu_count", lambda: 64)
    for module in (accept_disks, accept_info):
        monkeypatch.setattr(module, "Machine", lambda: tree.machine)
    for module in (disk_targets, survey):
        monkeypatch.setattr(module, "Devices", lambda _machine: tree.devices)
    return tree


@pytest.fixture(name="disks")
def fixture_disks(tree, monkeypatch):
    """On a node with the empty sda and the encrypted sdb. Returns the result, and the load that was started."""
    tree.disk("sda", "8:0", "pci0000:00/ata1/host0", size=128 * MIB)
    tree.disk("sdb", "8:16", "pci0000:00/ata2/host1", size=128 * MIB, content=world.luks())

    def opened(match):
        return os.readlink(match[0]).removeprefix(str(tree.root))

    def run(answer=None, check=False, **arguments):
        started = []

        def start(command, **given):
            started.append(re.sub(r"/proc/\d+/fd/\d+", opened, " ".join(command.argv(given))))
            return FakeJob(answer or fio())

        monkeypatch.setattr(tree.tools, "start", start)
        arguments["_ansible_check_mode"] = check
        return run_module(monkeypatch, lambda _connect: accept_disks.AcceptDisks().run(), arguments), started

    return run


def test_an_empty_disk_is_written_to_between_its_ends_and_another_is_only_read(disks):
    result, started = disks()
    assert started == [
        f"{WRITE} --filename=/dev/sda --direct=1 --fdatasync=1 {INNER}",
        f"{READ} --readonly --filename=/dev/sdb --direct=1",
    ]
    measured = [(one["name"], one["method"], one["ms"]) for one in result["disks"]]
    assert (result["changed"], measured) == (False, [("sda", "raw", 1.236), ("sdb", "read", 0.022)])


@pytest.mark.parametrize(("free", "method"), [(256 * MIB, "file"), (255 * MIB, "read")])
def test_a_mounted_disk_with_room_gets_a_file_without_a_name(disks, tree, monkeypatch, free, method):
    tree.write("/proc/self/mountinfo", "22 1 8:0 / /srv rw - ext4 /dev/sda rw")
    tree.write("/proc/self/mounts", "/dev/sda /srv ext4 rw 0 0")
    tree.write("/srv/data", "kept")
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_bavail=free // 4096, f_frsize=4096))
    result, started = disks(skip=["sdb"])
    commands = {
        "file": f"{WRITE} --filename=/srv/NAME (deleted) --fdatasync=1 --size={16 * MIB}",
        "read": f"{READ} --readonly --filename=/dev/sda --direct=1",
    }
    assert [re.sub(r"/srv/\S+", "/srv/NAME", one) for one in started] == [commands[method]]
    assert [one["method"] for one in result["disks"]] == [method]
    assert {file.name: file.read_text() for file in (tree.root / "srv").iterdir()} == {"data": "kept\n"}


def test_a_write_that_outlasts_the_test_is_measured(disks):
    (job,) = json.loads(fio().stdout)["jobs"]
    job |= {"write": {"total_ios": 1, "clat_ns": median(7e9)}, "sync": {"lat_ns": {"max": 0, "N": 0}}}
    result = disks(Call("", stdout=json.dumps({"jobs": [job]})))[0]
    assert [(one["ms"], one["worst_ms"]) for one in result["disks"]] == [(7000, 7000), (0.022, 0.022)]


def test_a_sas_disk_behind_raid_is_read_with_its_error_log(tree):
    tree.write("/usr/sbin/smartctl")
    line = "smartctl --json --nocheck=standby --info --health --attributes /dev/bus/2 --device megaraid,5"
    devices = [{"name": "/dev/sda", "type": "scsi"}, {"name": "/dev/bus/2", "type": "megaraid,5"}]
    told = {
        "smartctl --json --scan": {"devices": devices},
        line: {"device": {"protocol": "SCSI"}, "smart_status": {"passed": True}, "serial_number": "Z1"},
        f"{line} --log error": {"scsi_error_counter_log": {"write": {"total_uncorrected_errors": 6}}},
    }
    tree.tools.answers |= {command: json.dumps(answer) for command, answer in told.items()}
    (found,) = survey.disks.behind_raid(tree.machine)
    assert (found["name"], found["serial"], found["smart"]["counters"]) == ("bus2-megaraid-5", "Z1", {"uncorrected": 6})
    assert tree.tools.asked == list(told)


def test_a_disk_that_is_skipped(disks):
    assert disks(skip=["sda"])[1] == [f"{READ} --readonly --filename=/dev/sdb --direct=1"]
    assert disks(skip=["sda"], test="burn_in")[1] == []


@pytest.mark.parametrize(("error", "broken"), [(errno.EIO, True), (errno.ENOSPC, False)])
def test_whether_the_disk_is_to_blame_for_an_error(disks, error, broken):
    warning = f"fio: io_u error on file /dev/sda: {os.strerror(error)}: write offset=3702784, buflen=4096\n"
    first = disks(fio(error=error, warning=warning))[0]["disks"][0]
    assert (first["error"], first["broken"], "ms" in first) == (f"fio: {os.strerror(error)}", broken, False)


@pytest.mark.parametrize("error", [0, errno.EILSEQ])
def test_the_burn_in_has_only_the_empty_disk(disks, error):
    result, started = disks(fio("sda", error), test="burn_in", seconds=60)
    assert started == [
        f"{FIO} --rw=randwrite --bs=256k --direct=1 --ioengine=psync --runtime=60 --verify=crc32c --verify_backlog=64"
        f" --verify_fatal=1 --verify_state_save=0 --name=sda --filename=/dev/sda {INNER}"
    ]
    (one,) = result["disks"]
    assert (one["name"], one["bytes"], one["verified"], bool(one["error"])) == ("sda", 26214400, 16777216, bool(error))


@pytest.mark.parametrize(("code", "corrupted"), [(0, False), (2, True)])
def test_the_burn_in_of_memory(disks, tree, code, corrupted):
    tree.write("/proc/meminfo", "MemTotal: 8192 kB\nMemAvailable: 4096 kB")
    tree.write("/sys/devices/system/edac/mc/mc0/ce_count", 7)
    result, started = disks(Call("", rc=code), test="memory", seconds=60)
    load = f"--vm 63 --vm-bytes {3 * MIB} --vm-keep --verify --timeout 60 --temp-path /run"
    assert started == [f"{TIED} stress-ng {load}"]
    assert result["memory"] == {"bytes": 3 * MIB, "corrupted": corrupted, "ecc_errors": 0}


def test_only_the_osds_of_this_node_that_are_up_are_written_to(disks, monkeypatch):
    answers = {
        "osd dump": {"osds": [{"osd": 0, "up": 1}, {"osd": 1, "up": 0}, {"osd": 2, "up": 1}]},
        "osd crush dump": {"devices": [{"id": number, "class": "ssd"} for number in range(3)]},
        "osd metadata": [{"id": number, "hostname": name} for number, name in enumerate(("pve1", "pve1", "pve10"))],
    }
    told = []

    def tell(*words, **arguments):
        told.append((*words, arguments))
        return {"elapsed_sec": 0.002}

    ceph = SimpleNamespace(command=answers.pop, tell=tell, close=lambda: None)
    monkeypatch.setattr(accept_disks.Ceph, "from_module", lambda _module: ceph)
    assert disks(test="osds", check=True)[0]["disks"] == []
    result, started = disks(test="osds")
    assert (started, answers, told) == ([], {}, [(0, "bench", {"count": 4096, "size": 4096})] * 21)
    assert [(one["name"], one.get("ms"), one.get("error")) for one in result["disks"]] == [
        ("osd.0", 2.0, None),
        ("osd.1", None, "it is down"),
    ]


@pytest.mark.parametrize(("test", "names"), [("latency", ["sda", "sdb"]), ("burn_in", ["sda"]), ("memory", [])])
def test_check_mode_lists_the_disks(disks, test, names):
    result, started = disks(test=test, check=True)
    assert ([one["name"] for one in result["disks"]], started) == (names, [])


@pytest.mark.parametrize("wrong", [{"seconds": 0}, {"memory_share": 0}, {"memory_share": 1}, {"test": "burn"}])
def test_wrong_arguments_start_no_load(disks, wrong):
    result, started = disks(**wrong)
    assert next(iter(wrong)) in result["msg"] and started == []


def test_link_modes_and_slot_are_read(tree):
    tree.tools.answers["ethtool eno1"] = (
        "Settings for eno1:\n\tSupported link modes:   1000baseT/Full\n\t     25000baseCR/Full\n\t     10000baseT/Full\n"
        "\tSupported pause frame use: No\n\tAdvertised link modes:  1000baseT/Full 10000baseT/Full\n"
        "\tLink partner advertised link modes:  1000baseT/Full\n\t     40000baseCR4/Full\n\tSpeed: 1000Mb/s\n"
    )
    tree.tools.answers[query(" ".join(TOOLS)).argv] = ""
    for name, text in {
        "current_link_width": 2,
        "current_link_speed": "5.0 GT/s PCIe",
        "max_link_speed": "Unknown",
    }.items():
        tree.write(f"/sys/class/net/eno1/device/{name}", text)
    node = survey.of_node(tree.machine)
    nic = node["nics"]["eno1"]
    assert (nic["max_speed"], nic["common_speed"], nic["max_pcie"]) == (25000, 1000, None)
    assert nic["pcie"] == {"title": "x2 at 5 GT/s", "mbit": 8000}


def test_what_is_read_of_a_node(tree, monkeypatch):
    tree.tools.answers["ethtool --driver eno1"] = "driver: i40e\nfirmware-version: 9.20 0x8000d95e 22.0.9\n"
    tools = query(" ".join(TOOLS), "fio")
    tree.tools.answers[tools.argv] = tools.stdout
    node = run_module(monkeypatch, lambda _connect: accept_info.AcceptInfo().run(), {})["node"]
    assert tree.tools.asked == [
        "systemd-detect-virt --vm",
        "ip -json -details address show",
        "lldpctl -f json",
        "ethtool --driver eno1",
        "ethtool eno1",
        "ethtool --driver eno2",
        "ip -json -4 route",
        "ip -json -6 route",
        tools.argv,
    ]
    cards = {name: (one["firmware"], one["speed"]) for name, one in node["nics"].items()}
    assert cards == {"eno1": ("9.20 0x8000d95e 22.0.9", 10000), "eno2": (None, None)}
    assert (node["tools"], node["peers"], node["ceph"]) == (["fio"], 0, False)
