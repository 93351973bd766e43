# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Collects the facts of M(node_facts), and reads those about the installation: SSH host keys, clock, hypervisor, Ceph."""

from __future__ import annotations

import base64
import binascii
import ctypes
import hashlib
import re
from collections.abc import Collection
from typing import Any

from ..apt import apt_discs, grub_devices
from ..hardware import cpu, disks, firmware, nics, smbios, sysfs
from ..hardware.devices import Devices
from ..machine.commands import Command
from ..machine.machine import Machine, NotMounted

DETECT_VIRT = Command(("systemd-detect-virt", "--vm"), ok=(0, 1))
TIME_SERVICES = ("chrony", "systemd-timesyncd", "ntpsec", "ntp", "openntpd")
TIME_ERROR = 5  # adjtimex(2): clock not synchronized

PARTS = ("cpu", "memory", "system", "disks", "network", "boot", "identity", "host")


def read_facts(machine: Machine, devices: Devices, asked: Collection[str]) -> dict[str, Any]:
    """RV(baremetal.proxmox.node_facts#module:facts), with the requested C(PARTS)."""
    processor = cpu.cpu(machine)
    virtual = virtualization(machine, processor["hypervisor"])
    container = machine.container()
    structures = smbios.tables(machine)
    found: dict[str, Any] = {
        "hostname": machine.hostname,
        "virtualization": virtual,
        "container": container,
        "proxmox": machine.proxmox(),
    }
    if "cpu" in asked:
        found |= {"cpu": processor | {"kvm": cpu.kvm(machine), "iommu": cpu.iommu(machine)}}
    if "memory" in asked:
        found |= {"memory": cpu.memory(machine, structures, virtual is not None)}
    if "system" in asked:
        found |= {"system": smbios.system(machine), "bmc": firmware.bmc(machine, structures)}
    if "disks" in asked:
        found |= {"disks": disks.disks(machine, devices), "ceph": ceph(machine)}
    if "network" in asked:
        links = nics.links(machine)
        physical = nics.nics(machine, links, container)
        found |= {
            "nics": physical,
            "interfaces": nics.virtual(links, {nic["name"] for nic in physical}),
            "addresses": nics.addresses(machine, links),
            "gateways": nics.gateways(machine),
            "configured_interfaces": nics.configured(machine),
            "corosync_addresses": nics.corosync_addresses(machine),
            "cluster_name": nics.cluster_name(machine),
        }
    if "boot" in asked:
        found |= {"boot": firmware.boot(machine), "watchdogs": firmware.watchdogs(machine)}
    if "identity" in asked:
        found |= {
            "machine_id": sysfs.text(machine, "/etc/machine-id"),
            "host_keys": host_keys(machine),
            "iscsi_initiator": initiator(machine),
            "clock": clock(machine),
        }
    if "host" in asked:
        host = machine.host()
        found |= {name: host[name] for name in ("fqdn", "resolves_to", "debian", "architecture", "kernel")}
        found["filesystems"] = machine.filesystems()
        found["apt"] = {"cdrom_sources": apt_discs.files(machine), "grub_problem": grub_devices.problem(machine)}
    return found


def host_keys(machine: Machine) -> dict[str, str]:
    """{type: fingerprint} of the SSH host keys, as printed by ssh-keygen -l."""
    found = {}
    for name in sysfs.names(machine, "/etc/ssh"):
        if re.fullmatch(r"ssh_host_\w+_key\.pub", name):
            kind, _space, rest = (sysfs.text(machine, f"/etc/ssh/{name}") or "").partition(" ")
            try:
                blob = base64.b64decode(rest.split(" ")[0], validate=True)
            except binascii.Error:
                continue
            if blob:
                digest = base64.b64encode(hashlib.sha256(blob).digest()).decode().rstrip("=")
                found[kind] = f"SHA256:{digest}"
    return found


def initiator(machine: Machine) -> str | None:
    found = re.search(
        r"^InitiatorName=(\S+)", sysfs.text(machine, "/etc/iscsi/initiatorname.iscsi") or "", re.MULTILINE
    )
    return found[1] if found else None


def virtualization(machine: Machine, hypervisor: bool) -> str | None:
    """The hypervisor of a virtual machine, V(unknown) if only the processor flags reveal one, None on bare metal."""
    name = (sysfs.output(machine, DETECT_VIRT) or "").strip()
    return name if name and name != "none" else "unknown" if hypervisor else None


def clock(machine: Machine) -> dict[str, Any]:
    """The running time services, and whether the kernel's clock is synchronized."""
    states = machine.services(TIME_SERVICES)
    running = [name for name in TIME_SERVICES if states[name] == "active"]
    return {"services": running, "synchronized": _synchronized()}


def _synchronized() -> bool | None:
    """Calls adjtimex(2) without modes, which is read-only."""
    try:
        call = ctypes.CDLL(None, use_errno=True).adjtimex
        state = call(ctypes.create_string_buffer(512))
    except (OSError, AttributeError):
        return None
    return None if state < 0 else state != TIME_ERROR


def ceph(machine: Machine) -> dict[str, Any]:
    """RV(baremetal.proxmox.node_facts#module:facts.ceph)."""
    try:
        machine.require_pmxcfs()
        readable = True
    except NotMounted:
        readable = False
    for path in ("/etc/pve/ceph.conf", "/etc/ceph/ceph.conf"):
        found = re.search(r"^\s*fsid\s*=\s*([0-9a-fA-F-]{36})\s*$", sysfs.text(machine, path) or "", re.MULTILINE)
        if found:
            return {"fsid": found[1].lower(), "readable": readable}
    return {"fsid": None, "readable": readable}
