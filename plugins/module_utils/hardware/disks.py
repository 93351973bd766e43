# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks of a machine: their identity, stable names and SMART health."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..machine import hangs
from ..machine.commands import Command
from ..machine.commands import value as option
from ..machine.machine import Machine, Unreadable
from . import contents, sysfs
from .devices import DISK, Devices
from .disk_names import CHANGING, meant_by, preferred
from .smart import alarms, counters, mirrored_wear

SECTOR = 512  # unit of /sys/block/*/size
# prefixes of by-id names that depend on the content of the disk
CONTENT_NAMES = ("dm-", "md-", "lvm-")
# parts of the disk's path in /sys
TRANSPORTS = (
    (r"/usb\d+/", "usb"),
    (r"/session\d+/", "iscsi"),
    (r"/rport-", "fc"),
    (r"/end_device-", "sas"),
    (r"/ata\d+/", "sata"),
    (r"/mmc_host/", "mmc"),
    (r"/virtio\d+/", "virtio"),
    (r"/nvme", "nvme"),
    (r"/loop\d+$", "loop"),
    (r"/host\d+/", "scsi"),
)
# the exit code is a bit mask, mostly about the disk (smartctl(8)); sleeping disks are not woken
SMARTCTL = Command(
    ("smartctl", "--json", "--nocheck=standby", "--info", "--health", "--attributes"),
    ("device",),
    {"kind": option("--device"), "log": option("--log")},
    ok=tuple(range(256)),
)
SMARTCTL_SCAN = Command(("smartctl", "--json", "--scan"))
# vendor names for the remaining life of an SSD in percent (smartmontools, drivedb.h)
REMAINING_LIFE = (
    "Media_Wearout_Indicator",
    "SSD_Life_Left",
    "Wear_Leveling_Count",
    "Percent_Lifetime_Remain",
    "Remaining_Lifetime_Perc",
    "Perc_Rated_Life_Remain",
    "Lifetime_Remaining",
    "Percent_Life_Remaining",
    "Lifetime_Left",
    "PCT_Life_Remaining",
    # their normalized values count down, too
    "Percent_Lifetime_Used",
    "Perc_Rated_Life_Used",
)
NO_SMART = ("virtio", "loop", "iscsi")


def disks(machine: Machine, devices: Devices, *, smart: bool = True) -> list[dict[str, Any]]:
    """All disks by name, read in parallel. C(smart=False) skips SMART."""
    nodes = devices.nodes()
    links = {kind: _links(machine, kind) for kind in ("by-id", "by-path")}
    usage = contents.Usage.read(machine, devices, nodes)
    found = sorted((path, number) for number, path in nodes.items() if DISK.fullmatch(path))
    wwns = [_udev(machine, number).get("ID_WWN") for _path, number in found]

    def one(item: tuple[str, str]) -> dict[str, Any]:
        path, number = item
        base = sysfs.real(machine, f"/sys/dev/block/{number}")
        disk = _identity(machine, path, number, base)
        by_id = _stable(links["by-id"], path)
        # cheap disks repeat their WWN
        stable_id = preferred(by_id, wwn_first=_is_renamed_by_udev(disk, base) and wwns.count(disk["wwn"] or "") < 2)
        disk |= {"by_id": by_id, "by_path": links["by-path"].get(path, []), "stable_id": stable_id}
        supported = smart and disk["transport"] not in NO_SMART
        disk |= {"smart": smart_health(machine, path) if supported else None}
        return disk | contents.inspect_disk(usage, path, number, base, disk["size"])

    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(one, found))


def _identity(machine: Machine, path: str, number: str, base: str) -> dict[str, Any]:
    udev = _udev(machine, number)
    transport = _transport(machine, base)
    return {
        "name": path.removeprefix("/dev/"),
        "device": path,
        "size": (sysfs.number(machine, f"{base}/size") or 0) * SECTOR,
        "sector": {
            "logical": sysfs.number(machine, f"{base}/queue/logical_block_size"),
            "physical": sysfs.number(machine, f"{base}/queue/physical_block_size"),
        },
        "rotational": sysfs.flag(machine, f"{base}/queue/rotational"),
        "transport": transport,
        "model": sysfs.meaningful(udev.get("ID_MODEL") or sysfs.text(machine, f"{base}/device/model")),
        "vendor": sysfs.text(machine, f"{base}/device/vendor") if transport != "virtio" else None,
        "serial": _serial(machine, base) or udev.get("ID_SERIAL_SHORT"),
        "wwn": udev.get("ID_WWN_WITH_EXTENSION") or udev.get("ID_WWN") or _wwid(machine, base),
        "read_only": sysfs.flag(machine, f"{base}/ro"),
        "removable": sysfs.flag(machine, f"{base}/removable"),
    }


def _serial(machine: Machine, base: str) -> str | None:
    for path in (f"{base}/serial", f"{base}/device/serial"):
        if found := sysfs.text(machine, path):
            return found
    try:
        page = machine.read_bytes(f"{base}/device/vpd_pg80") or b""
    except Unreadable:
        return None
    # SCSI vital product data: two bytes, the length, the serial number
    return page[4 : 4 + int.from_bytes(page[2:4], "big")].decode(errors="replace").strip("\0 ") or None


def _wwid(machine: Machine, base: str) -> str | None:
    return sysfs.text(machine, f"{base}/wwid") or sysfs.text(machine, f"{base}/device/wwid")


def _transport(machine: Machine, base: str) -> str | None:
    # with native multipath, the device of an NVMe disk is the subsystem, which links to its controllers
    controllers = [name for name in sysfs.names(machine, f"{base}/device") if re.fullmatch(r"nvme\d+", name)]
    for controller in (".", *controllers):
        fabric = sysfs.text(machine, f"{base}/device/{controller}/transport")  # pcie, tcp, rdma, fc
        if fabric and fabric != "pcie":
            return f"nvme-{fabric}"
    found = next((name for pattern, name in TRANSPORTS if re.search(pattern, base)), None)
    # a SATA disk behind a SAS controller
    return "sata" if found == "sas" and sysfs.text(machine, f"{base}/device/vendor") == "ATA" else found


def is_on_san(disk: Mapping[str, Any]) -> bool:
    transport = disk.get("transport") or ""
    return transport in ("iscsi", "fc") or transport.startswith("nvme-")


def _udev(machine: Machine, number: str) -> dict[str, str]:
    """udev's properties of a device; empty without udev."""
    database = sysfs.text(machine, f"/run/udev/data/b{number}") or ""
    return {key: value.strip() for key, value in re.findall(r"^E:(\w+)=(.*)$", database, re.MULTILINE)}


def _links(machine: Machine, kind: str) -> dict[str, list[str]]:
    """{device: its links in /dev/disk/KIND}."""
    folder = f"/dev/disk/{kind}"
    found: dict[str, list[str]] = {}
    for name in sysfs.names(machine, folder):
        found.setdefault(sysfs.real(machine, f"{folder}/{name}"), []).append(f"{folder}/{name}")
    return found


def _stable(links: Mapping[str, list[str]], path: str) -> list[str]:
    return [link for link in links.get(path, []) if not link.rpartition("/")[2].startswith(CONTENT_NAMES)]


def current_name(machine: Machine, path: str) -> str:
    """Return the path, or the present name of its disk or partition if udev no longer gives it that one."""
    if not path.startswith(CHANGING) or machine.path(path).exists():
        return path
    whole = re.sub(r"-part\d+$", "", path)
    links, present = _links(machine, "by-id"), []
    for number in sysfs.names(machine, "/sys/dev/block"):
        device = f"/dev/{sysfs.target(machine, f'/sys/dev/block/{number}')}"
        if DISK.fullmatch(device):
            base = sysfs.real(machine, f"/sys/dev/block/{number}")
            present.append(_identity(machine, device, number, base) | {"by_id": _stable(links, device)})
    disk = meant_by(whole, present)
    name = disk and preferred(disk["by_id"], wwn_first=True)
    return f"{name}{path.removeprefix(whole)}" if name else path


def _is_renamed_by_udev(disk: Mapping[str, Any], base: str) -> bool:
    """Whether it is a SATA disk behind a controller that presents it as a SCSI disk."""
    return disk["vendor"] == "ATA" and disk["transport"] != "usb" and not re.search(r"/ata\d+/", base)


def _smartctl(
    machine: Machine, command: Command, run: Callable[..., str | None] = sysfs.output, **given: str
) -> dict[str, Any]:
    if not any(machine.path(f"{folder}/smartctl").exists() for folder in ("/usr/sbin", "/usr/bin")):
        return {}
    try:
        return dict(json.loads(run(machine, command, **given) or "{}"))
    except ValueError:
        return {}


def _smart_answer(machine: Machine, run: Callable[..., str | None] = sysfs.output, **given: str) -> dict[str, Any]:
    answer = _smartctl(machine, SMARTCTL, run, **given)
    if answer.get("device", {}).get("protocol") == "SCSI" and "smart_status" in answer:
        # only SCSI has its uncorrected errors in this log
        answer |= _smartctl(machine, SMARTCTL, run, log="error", **given)
    return answer


def smart_health(machine: Machine, device: str) -> dict[str, Any] | None:
    """{passed, worn_percent, hours, celsius} and any {counters, alarms}, None without smartctl or SMART data."""
    return parse_smart(_smart_answer(machine, device=device))


def behind_raid(machine: Machine) -> list[dict[str, Any]]:
    """{name, serial, smart} of the disks that smartctl finds behind RAID controllers, with types such as megaraid,3."""
    found = []
    for entry in _smartctl(machine, SMARTCTL_SCAN).get("devices", ()):
        if re.search(r",\d", entry["type"]):
            answer = _smart_answer(machine, device=entry["name"], kind=entry["type"])
            controller = entry["name"].removeprefix("/dev/").replace("/", "")
            name = f"{controller}-{entry['type'].replace(',', '-')}"
            found.append({"name": name, "serial": answer.get("serial_number"), "smart": parse_smart(answer)})
    return found


def smart_survey(machine: Machine, devices: Devices) -> dict[str, dict[str, Any] | hangs.Hung | None]:
    """Return the C(smart_health) of the disks that may have one by their stable names, or that smartctl hangs."""
    by_id = _links(machine, "by-id")
    paths = {}
    for number, path in devices.nodes().items():
        if (
            DISK.fullmatch(path)
            and _transport(machine, sysfs.real(machine, f"/sys/dev/block/{number}")) not in NO_SMART
        ):
            paths[preferred(_stable(by_id, path)) or path] = path

    def one(name: str) -> dict[str, Any] | hangs.Hung | None:
        try:
            return parse_smart(_smart_answer(machine, hangs.output, device=paths[name]))
        except hangs.Hung as error:
            return error

    names = sorted(paths)
    with ThreadPoolExecutor(8) as pool:
        return dict(zip(names, pool.map(one, names), strict=True))


def parse_smart(answer: Mapping[str, Any]) -> dict[str, Any] | None:
    found = {
        "passed": answer.get("smart_status", {}).get("passed"),
        "worn_percent": _worn_percent(answer),
        "hours": answer.get("power_on_time", {}).get("hours"),
        "celsius": answer.get("temperature", {}).get("current"),
    }
    if counted := counters(answer):
        found["counters"] = counted
    if raised := alarms(answer):
        found["alarms"] = raised
    return found if any(value is not None for value in found.values()) else None


def _worn_percent(answer: Mapping[str, Any]) -> int | None:
    """Percentage used of the rated life, which can exceed 100."""
    for value in (
        answer.get("nvme_smart_health_information_log", {}).get("percentage_used"),
        answer.get("scsi_percentage_used_endurance_indicator"),
        mirrored_wear(answer),
        answer.get("endurance_used", {}).get("current_percent"),
    ):
        if value is not None:
            return int(value)
    # only for SSDs: hard disks use the same attributes with other meanings
    if answer.get("rotation_rate") == 0:
        # 230 counts up on SSDs of WD and SanDisk
        table = [entry for entry in answer.get("ata_smart_attributes", {}).get("table", []) if entry.get("id") != 230]
        for name in REMAINING_LIFE:
            for entry in table:
                if name in entry.get("name", ""):
                    return 100 - int(entry["value"])
    return None
