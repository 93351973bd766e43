# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The signs of damage in the JSON of smartctl, and which of them make a disk unfit."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

Json = Mapping[str, Any]
REALLOCATED, WORN_PERCENT = 16, 90
COUNTERS = {
    "reallocated": "reallocated sectors",
    "grown_defects": "grown defects",
    "pending": "pending sectors",
    "offline_uncorrectable": "uncorrectable sectors",
    "uncorrected": "uncorrected errors",
    "end_to_end": "end-to-end errors",
    "media_errors": "media errors",
    "crc_errors": "CRC errors on its cable",
}
# By ID: the counter, and its names in drivedb.h of smartmontools. Some SSDs count other things there, such as reads.
_ATA = {
    5: ("reallocated", "Realloc|Retired|Retried|Bad_Bl"),
    184: ("end_to_end", "End.to.End"),
    187: ("uncorrected", "Uncorrect|_UE_|_Unc_"),
    197: ("pending", "Pending_Sector|_Unc_"),
    198: ("offline_uncorrectable", "Uncor|UNC"),
    199: ("crc_errors", "CRC"),
}
_A400_COUNTING_DOWN = "03070009"
# The bits of an NVMe disk's critical warning, from the lowest
_NVME_WARNINGS = (
    "its spare blocks are running out",
    "its temperature is out of range",
    "its reliability is degraded",
    "it has become read-only",
    "its power-loss protection has failed",
    "its persistent memory is unreliable",
)


@dataclass(frozen=True)
class Damage:
    """C(check): V(smart) for the disk's own verdict, V(wear), or a key of COUNTERS."""

    check: str
    problem: str
    measured: str = ""
    expected: str = ""


def _attributes(answer: Json) -> list[Json]:
    return list(answer.get("ata_smart_attributes", {}).get("table", ()))


def _count(raw: Json) -> int | None:
    """Vendors pack several numbers into the 48 bits. The string has them apart if smartctl knows the model."""
    first = re.match(r"\d+\b", str(raw.get("string", "")))
    value = int(first[0]) if first else raw.get("value")
    if value is None:
        return None
    is_packed = value >> 32 or not first
    return value & 0xFFFF if is_packed else value


def counters(answer: Json) -> dict[str, int]:
    """Return those of COUNTERS that the disk reports."""
    found = {
        "media_errors": answer.get("nvme_smart_health_information_log", {}).get("media_errors"),
        "grown_defects": answer.get("scsi_grown_defect_list"),
        "pending": answer.get("scsi_pending_defects", {}).get("count"),
    }
    if log := answer.get("scsi_error_counter_log"):
        found["uncorrected"] = sum(one.get("total_uncorrected_errors", 0) for one in log.values())
    for entry in _attributes(answer):
        if entry.get("id") not in _ATA:
            continue
        counter, names = _ATA[entry["id"]]
        if "name" not in entry or re.search(names, entry["name"]):
            found[counter] = _count(entry.get("raw", {}))
    return {name: int(count) for name, count in found.items() if count is not None}


def mirrored_wear(answer: Json) -> int | None:
    """Return the wear in percent if the value and the raw value of SSD_Life_Left add up to 100.

    One of them is then the wear, and the firmware decides which. Most of Kingston's A400 count the value up.
    """
    for entry in _attributes(answer):
        value, raw = entry.get("value", 0), entry.get("raw", {}).get("value")
        # many SSDs leave the raw value at 0
        if entry.get("name") != "SSD_Life_Left" or not raw or value + raw != 100:
            continue
        if answer.get("firmware_version") == _A400_COUNTING_DOWN:
            return int(raw)
        if "SA400" in answer.get("model_name", ""):
            return int(value)
        # for an unknown model, only this much is certain
        return int(min(value, raw))
    return None


def alarms(answer: Json) -> list[str]:
    """Return what is beyond the vendor's own thresholds. The overall verdict leaves some of that out."""
    found = []
    log = answer.get("nvme_smart_health_information_log", {})
    warning = log.get("critical_warning", 0)
    if log.get("available_spare", 100) < log.get("available_spare_threshold", 0):
        warning |= 1
    for bit, text in enumerate(_NVME_WARNINGS):
        if warning >> bit & 1:
            found.append(text)
    for entry in _attributes(answer):
        if entry.get("when_failed") == "now":
            found.append(f"the attribute {entry.get('name') or entry.get('id')} has reached its threshold")
    temperature = answer.get("temperature", {})
    highest = temperature.get("drive_trip") or temperature.get("op_limit_max")
    if highest and temperature.get("current", 0) > highest:
        found.append(f"it is at {temperature['current']} degrees Celsius, and rated for {highest}")
    return found


def damage(health: Json, reallocated: float = REALLOCATED, worn_percent: float = WORN_PERCENT) -> list[Damage]:
    """Judge a result of C(disks.smart_health). A few replaced sectors are normal, lost data is not."""
    found = []
    reasons = ", ".join(health.get("alarms", ()))
    if health.get("passed") is False:
        found.append(Damage("smart", f"SMART predicts its failure: {reasons}".removesuffix(": ")))
    elif reasons:
        found.append(Damage("smart", f"SMART warns that {reasons}"))
    for name, count in health.get("counters", {}).items():
        if name == "crc_errors":
            # They stay after the cable is replaced, so only their growth counts
            continue
        limit = reallocated if name in ("reallocated", "grown_defects", "end_to_end") else 0
        if count > limit:
            expected = f"at most {limit:g}" if limit else "none"
            found.append(Damage(name, f"SMART reports {COUNTERS[name]}", str(count), expected))
    worn = health.get("worn_percent") or 0
    if worn > worn_percent:
        found.append(Damage("wear", "it is worn out", f"{worn}% of its rated life", f"at most {worn_percent:g}%"))
    return found


def growth(before: Json, after: Json) -> list[str]:
    """Name the counters that have grown between two results of C(disks.smart_health)."""
    found = []
    for name, count in after.get("counters", {}).items():
        earlier = before.get("counters", {}).get(name, count)
        if count > earlier:
            found.append(f"{COUNTERS[name]} rose from {earlier} to {count}")
    return found
