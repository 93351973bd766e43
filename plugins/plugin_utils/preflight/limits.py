# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of preflight, their levels and limits. A group can change each of them, or accept a finding with a reason."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.core.findings import Finding, did_you_mean, one_line
from ..common.findings import Place

FAIL, WARN, OFF = "fail", "warn", "off"
LEVELS = (FAIL, WARN, OFF)
GIB = 1 << 30

# By check, whose names are stable: inventories refer to them
FINDINGS: Mapping[str, str] = {
    # access
    "reachable": FAIL,
    "readable": FAIL,
    # software
    "architecture": FAIL,
    "debian_release": FAIL,
    "proxmox_release": FAIL,
    "apt_cdrom": FAIL,
    "grub_devices": WARN,
    # hardware
    "cpu_virtualization": FAIL,
    "kvm_usable": FAIL,
    "cpu_threads": WARN,
    "iommu": OFF,
    "memory": FAIL,
    "memory_ecc": WARN,
    "boot_disk": WARN,
    "disk_space": FAIL,
    "disk_inodes": FAIL,
    "disk_writable": FAIL,
    "disk_health": FAIL,
    "disk_wear": WARN,
    "disk_unique": FAIL,
    "disk_name_lasts": WARN,
    "datastore_device_exists": FAIL,
    "storage_device_usable": FAIL,
    # Ceph
    "ceph_nodes": FAIL,
    "ceph_memory": FAIL,
    "osd_device_exists": FAIL,
    "osd_device_empty": FAIL,
    "osd_device_unique": FAIL,
    # networks
    "ceph_network_speed": FAIL,
    "storage_network_speed": WARN,
    "nic_exists": FAIL,
    "network_reach": FAIL,
    "network_mtu": FAIL,
    "corosync_latency": FAIL,
    "corosync_bond": WARN,
    # names and clocks
    "name_own": FAIL,
    "name_forward": FAIL,
    "name_reverse": FAIL,
    "name_unresolved": OFF,
    "name_service": WARN,
    "clock_offset": FAIL,
    "clock_synchronized": WARN,
    # copies of one installation
    "machine_id_unique": FAIL,
    "host_keys_unique": FAIL,
    "mac_unique": FAIL,
    "address_unique": FAIL,
    "iscsi_initiator_unique": WARN,
    # differences between hosts
    "debian_skew": FAIL,
    "proxmox_skew": FAIL,
    "cpu_vendor_skew": WARN,
}

# pve-docs: qm.adoc and pve-installation.adoc (memory, processor), pveceph.adoc (memory, network), pvecm.adoc (latency)
LIMITS: Mapping[str, float] = {
    "threads": 2,
    "memory_gib": 2,
    "boot_disk_gib": 16,
    "free_gib": 1,
    "free_boot_gib": 0.1,
    "free_install_gib": 4,
    "free_inodes": 10000,
    "disk_worn_percent": 90,
    "ceph_nodes": 3,
    "ceph_memory_per_osd_gib": 8,
    "ceph_memory_base_gib": 16,
    "ceph_network_mbit": 10000,
    "storage_network_mbit": 10000,
    "clock_warn_seconds": 0.5,
    "clock_fail_seconds": 2,
    "latency_warn_ms": 5,
    "latency_fail_ms": 10,
}
LISTS: Mapping[str, list[str]] = {
    "debian_releases": ["bookworm", "trixie"],
    "proxmox_releases": ["8", "9"],
}


@dataclasses.dataclass
class Machine:
    """One host: what was read from it (empty if nothing could be), and what the inventory declares.

    C(facts) and C(probe) are what M(node_facts) and M(node_probe) return; C(problem) is set if they failed.
    C(ceph_fsid) is the Ceph cluster of the rack, as this host or another one knows it. C(ceph_osds) has the host of each of
    its OSDs by UUID, if the monitors were asked.
    """

    name: str
    facts: dict[str, Any]
    probe: dict[str, Any]
    clock: dict[str, Any] | None
    declared: dict[str, Any]
    problem: Finding | None = None
    limits: dict[str, Any] = dataclasses.field(default_factory=dict)
    ceph_fsid: str | None = None
    ceph_osds: Mapping[str, str] | None = None

    @property
    def bare(self) -> bool:
        return not self.facts.get("container") and not self.facts.get("virtualization")

    @property
    def osds(self) -> list[dict[str, Any]]:
        return self.declared.get("ceph_osds") or []

    def finding(self, check: str, problem: str, hint: str = "", *, warning: bool = False) -> Finding:
        """C(warning): a warning at most, unless the inventory sets the level of this check."""
        return Finding(check, problem, hint, self.name, warning)

    def ask(self, *path: str) -> Any:
        """facts[a][b]…, or None if a key is missing."""
        found: Any = self.facts
        for step in path:
            found = found.get(step) if isinstance(found, Mapping) else None
        return found


class Rules:
    """Levels, limits and accepted findings of one host, as the inventory sets them. C(errors): what is wrong with these."""

    def __init__(self, host: str, requirements: Mapping[str, Any], overrides: Mapping[str, Any]) -> None:
        self.host = host
        self.errors: list[Finding] = []
        levels = requirements.get("levels") or {}
        self.levels = {**FINDINGS, **dict(self._levels(levels))}
        self.limits: dict[str, Any] = {**LIMITS, **LISTS}
        for name, value in requirements.items():
            if name != "levels" and self._known(name, "pve_preflight_requirements", self.limits):
                self._limit(name, value)
        self.overrides = dict(self._overrides(overrides))

    def level(self, finding: Finding) -> str:
        level = self.levels[finding.path]
        return WARN if finding.warning and level == FINDINGS[finding.path] else level

    def _known(self, name: str, variable: str, known: Mapping[str, Any]) -> bool:
        if name in known:
            return True
        what = "check" if known is FINDINGS else "limit"
        problem = f"unknown {what}{did_you_mean(name, [*known, 'levels'])}"
        self.errors.append(Place(self.host, variable).inside(name).finding(problem))
        return False

    def _levels(self, levels: Any) -> Iterator[tuple[str, str]]:
        if not isinstance(levels, Mapping):
            self._wrong("pve_preflight_requirements.levels", "a dictionary of checks and levels", levels)
            return
        for name, level in levels.items():
            # YAML reads off as false
            word = OFF if level is False else level
            if self._known(name, "pve_preflight_requirements.levels", FINDINGS):
                if word in LEVELS:
                    yield name, word
                else:
                    self._wrong(f"pve_preflight_requirements.levels.{name}", "fail, warn or off", level)

    def _limit(self, name: str, value: Any) -> None:
        if name in LISTS:
            if isinstance(value, list) and value:
                self.limits[name] = [str(item) for item in value]
                return
            self._wrong(f"pve_preflight_requirements.{name}", "a list", value)
        else:
            try:
                number = float(value)
            except (TypeError, ValueError):
                number = -1
            if number >= 0 and not isinstance(value, bool):
                self.limits[name] = number
                return
            self._wrong(f"pve_preflight_requirements.{name}", "a number of 0 or more", value)

    def _overrides(self, overrides: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
        for name, reason in overrides.items():
            if self._known(name, "pve_preflight_overrides", FINDINGS):
                if isinstance(reason, str) and reason.strip():
                    yield name, one_line(reason)
                else:
                    self._wrong(f"pve_preflight_overrides.{name}", "the reason for accepting this finding", reason)

    def _wrong(self, variable: str, expected: str, value: Any) -> None:
        self.errors.append(Place(self.host, variable).wrong(expected, value))


def number(value: float) -> str:
    """Without trailing zeros."""
    return f"{value:.3f}".rstrip("0").rstrip(".")
