# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What small virtual machines lack: hardware, speed, and the credentials of the real nodes."""

from __future__ import annotations

import re

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.interfaces import VARIABLE, without_vlans
from pve_rehearsal.rehearsal.machine import listed
from pve_rehearsal.rehearsal.replacements.draft import Draft, is_on

_HARDWARE_CHECKS = (
    *("cpu_virtualization", "kvm_usable", "cpu_threads", "iommu", "memory", "memory_ecc", "boot_disk"),
    *("ceph_memory", "ceph_network_speed", "storage_network_speed"),
    *("clock_synchronized", "name_unresolved", "name_service"),
)
# All machines share the processors and the disk of one host
_LIMITS = {
    "free_gib": 0.25,
    "free_boot_gib": 0.1,
    "free_install_gib": 1,
    "latency_warn_ms": 1000,
    "latency_fail_ms": 5000,
}
# QEMU's hardware clock has whole seconds
_CLOCKS = {"clock_warn_seconds": 2, "clock_fail_seconds": 5}
# Without KVM, an answer that is due at once can take a minute
_READ_SECONDS = 600
_SECONDS = {
    "pve_host_reboot_timeout": 1800,
    "pve_network_confirm_timeout": 900,
    "pve_cluster_timeout": 1200,
    "pve_ceph_timeout": 1200,
    "pve_ceph_osds_timeout": 1800,
    "pve_ceph_health_timeout": 1800,
}
# They refuse to load without their hardware, or Debian's kernel does not have them
_DRIVERS = re.compile(r"(nvidia|kvm[-_]|kvmgt|ipmi|zfs|coretemp|nct\d|it87|gasket|apex|vendor[-_]reset).*|.*wdt")
_RESERVES_MEMORY = re.compile(r"hugepage|crashkernel|min_free_kbytes")


def preflight(draft: Draft) -> None:
    accepted = dict.fromkeys(_HARDWARE_CHECKS, "the twin of a rehearsal is virtual")
    draft.set(
        "pve_preflight_overrides",
        accepted | draft.get("pve_preflight_overrides", {}),
        "findings about CPU, memory, boot disk, link speed, NTP and DNS are accepted",
    )
    draft.set(
        "pve_preflight_requirements",
        draft.get("pve_preflight_requirements", {}) | _LIMITS | ({} if draft.container else _CLOCKS),
        f"wider limits for free space{' and latency' if draft.container else ', latency and clocks'}",
    )


def kernel(draft: Draft) -> None:
    if draft.get("pve_ha_guests") or draft.get("pve_ha_placement") or draft.get("pve_ha_state") == "overridden":
        draft.set("pve_ha_watchdog_check", False, "off, because the stand-in's HA uses no watchdog")
    if draft.container:
        # node_settings knows containers
        for name in ("cmdline", "modules", "module_options", "sysctl", "swappiness", "swap", "zfs_arc_max", "watchdog"):
            if f"pve_host_{name}" in draft.host.given:
                draft.note(f"pve_host_{name}", "has no effect on the kernel, which containers share with their host")
        return
    if draft.get("pve_host_watchdog"):
        draft.set("pve_host_watchdog", "softdog", "softdog")
    draft.edit("pve_host_modules", lambda one: (None, f"{one} is left out") if _DRIVERS.fullmatch(one) else None)
    too_large = "is left out, because the machines have little memory"
    draft.edit("pve_host_cmdline", lambda one: (None, f"{one} {too_large}") if _RESERVES_MEMORY.search(one) else None)
    for name in filter(_RESERVES_MEMORY.search, draft.get("pve_host_sysctl", {})):
        rest = {key: value for key, value in draft.get("pve_host_sysctl").items() if key != name}
        draft.set("pve_host_sysctl", rest, f"{name} {too_large}")
    for variable in ("pve_host_zfs_arc_min", "pve_host_zfs_arc_max"):
        draft.set(variable, None, "left out, because the machines have little memory")


def bridges(draft: Draft) -> None:
    items = listed(draft.host, "given")
    aware = [item["name"] for item in items if is_on(item.get("bridge_vlan_aware"))]
    if draft.container and aware:
        draft.set(VARIABLE, [without_vlans(item) for item in items])
        for name in aware:
            draft.note(VARIABLE, f"{name} is not VLAN-aware, because containers have no VLANs")


def _lengthen(draft: Draft, variable: str, seconds: int) -> None:
    if draft.setting.emulated and draft.get(variable, 0) < seconds:
        draft.set(variable, seconds, f"{seconds} s, because the machines are emulated")


def read_timeout(draft: Draft) -> None:
    _lengthen(draft, "pve_read_timeout", _READ_SECONDS)


def timeouts(draft: Draft) -> None:
    for variable, seconds in _SECONDS.items():
        if draft.get("pve_ceph_mons") or "ceph" not in variable:
            _lengthen(draft, variable, seconds)


def watch(draft: Draft) -> None:
    """Emulated nodes that watch every minute leave too little CPU time for the health check."""
    has_recipients = bool(draft.get("pve_alerts_mailto") or draft.get("pve_alerts_webhooks"))
    if draft.setting.emulated and is_on(draft.get("pve_alerts_watch", has_recipients)):
        draft.set("pve_alerts_watch_interval", 3600, "3600 s, because the machines are emulated")


def cluster(draft: Draft) -> None:
    if draft.get("pve_cluster_join", "ticket") != "ticket":
        draft.set("pve_cluster_join", "ticket", "ticket, because root has neither your password nor your keys")
    voter = draft.setting.addresses.get(draft.get("pve_cluster_qdevice"))
    if voter and parsed(draft.get("pve_cluster_qdevice_address")) is None:
        draft.set("pve_cluster_qdevice_address", voter, "the address of its host, because there is no DNS")
