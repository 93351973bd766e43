# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The damage that disks and memory report themselves, through SMART and ECC."""

from __future__ import annotations

from ...module_utils.hardware import smart
from ...module_utils.hardware.disks import is_on_san
from .model import Data, Finding, Node, Outcome, Rack, some


def title(node: str, disk: Data) -> str:
    detail = disk.get("serial") or disk.get("devices")
    return f"{node} {disk['name']}" + (f" ({detail})" if detail else "")


def _disks(node: Node) -> list[Data]:
    """A disk that a RAID controller passes through is only listed once."""
    found, read = [], set()
    for disk in node.seen["disks"]:
        if disk["smart"] or (disk["size"] and not is_on_san(disk)):
            found.append(disk)
        if disk["smart"] and disk.get("serial"):
            read.add(disk["serial"])
    return found + [disk for disk in node.seen.get("raid_disks", ()) if disk["serial"] not in read]


def _readings(health: Data) -> list[str]:
    found = [f"{smart.COUNTERS[name]}: {count}" for name, count in health.get("counters", {}).items()]
    if health.get("worn_percent") is not None:
        found.append(f"{health['worn_percent']}% worn")
    return found


def of_disks(rack: Rack, outcome: Outcome) -> None:
    limits = rack.settings.limits
    rows, unread = [], []
    for node in rack.nodes:
        for disk in _disks(node):
            health, subject = disk["smart"] or {}, title(node.name, disk)
            found = smart.damage(health, limits.disk_reallocated, limits.disk_worn_percent)
            for one in found:
                name = f"{node.name}/{disk['name']}/{one.check}"
                outcome.findings.append(Finding(name, subject, one.problem, one.measured, one.expected, "Replace it"))
            # A RAID volume calls itself healthy, whatever its disks say
            has_wear = health.get("worn_percent") is not None
            if found or has_wear or health.get("counters", {}).keys() - {"crc_errors"}:
                outcome.checks += 1
                readings = _readings(health)
                if disk.get("rotational") is False and not has_wear:
                    readings.append("wear not read")
                rows.append([subject, "failed" if found else "passed", ", ".join(readings)])
            else:
                unread.append(f"{node.name} {disk['name']}")
                rows.append([subject, "not judged", ""])
    outcome.table("SMART", ["Disk", "Result", "Values"], rows)
    if unread:
        outcome.notes.append(
            f"SMART's attributes could not be read, so damage and wear were not judged: {some(unread)}."
            " Such a disk is a RAID volume, virtual or asleep, or smartctl is missing."
        )


def of_memory(rack: Rack, outcome: Outcome) -> None:
    unread = []
    for node in rack.nodes:
        errors = node.seen.get("ecc")
        if errors == {}:
            unread.append(node.name)
        elif errors and errors["uncorrected"]:
            texts = ("uncorrected ECC errors since the boot", str(errors["uncorrected"]), "none")
            cause = "A module is faulty or loose. The log of the BMC names it"
            outcome.findings.append(Finding(f"{node.name}/memory/ecc", f"{node.name} memory", *texts, cause))
        elif errors and errors["corrected"]:
            outcome.notes.append(f"ECC has corrected {errors['corrected']} errors on {node.name} since its boot.")
    if unread:
        outcome.notes.append(f"ECC errors were not judged, because the kernel counts none on {some(unread)}.")


def in_burn_in(node: Node, burnt: Data) -> str:
    """Say how a disk has failed a slice of the burn-in. Empty if it has passed."""
    after = burnt["smart"] or {}
    if burnt["error"]:
        return str(burnt["error"])
    if after.get("passed") is False:
        return "SMART predicts its failure"
    if not burnt["verified"]:
        return "too slow to read any data back"
    before: Data = {}
    for disk in node.seen["disks"]:
        if disk["name"] == burnt["name"]:
            before = disk["smart"] or {}
    alarms = [text for text in after.get("alarms", ()) if text not in before.get("alarms", ())]
    return ", ".join([*smart.growth(before, after), *alarms])
