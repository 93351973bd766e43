# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Processor, virtualization, IOMMU and memory."""

from __future__ import annotations

import errno
import fcntl
import os
import re
from typing import Any

from ..machine.machine import Machine
from . import smbios, sysfs

# linux/kvm.h
KVM_GET_API_VERSION, KVM_CREATE_VM = 0xAE00, 0xAE01
KVM_API_VERSION = 12
# linux/edac.h, edac_mem_types: modes without error correction
NO_EDAC = {"None", "Unknown", "Reserved", "PARITY", "EC"}
KIB = 1024


def cpu(machine: Machine) -> dict[str, Any]:
    """Active cores and threads. C(virtualization) is the flag vmx or svm, which firmware can hide."""
    processors = _processors(sysfs.text(machine, "/proc/cpuinfo") or "")
    first = processors[0] if processors else {}
    if "CPU implementer" in first:
        # ARM has only numbers for them
        model = f"ARM implementer {first['CPU implementer']} part {first.get('CPU part')}"
        first = {"model name": model, "vendor_id": "ARM", **first}
    flags = first.get("flags", "").split()
    sockets = {entry.get("physical id", "0") for entry in processors}
    cores = {
        (entry.get("physical id", "0"), entry.get("core id", str(index))) for index, entry in enumerate(processors)
    }
    return {
        "model": first.get("model name"),
        "vendor": first.get("vendor_id"),
        "sockets": len(sockets),
        "cores": len(cores),
        "threads": len(processors),
        "virtualization": next((name for name in ("vmx", "svm") if name in flags), None),
        "hypervisor": "hypervisor" in flags,
        "microcode": first.get("microcode"),
    }


def _processors(text: str) -> list[dict[str, str]]:
    blocks = [
        dict(re.findall(r"^([^:\n]+?)[ \t]*:[ \t]*(.*?)[ \t]*$", block, re.MULTILINE)) for block in text.split("\n\n")
    ]
    return [block for block in blocks if "processor" in block]


def kvm(machine: Machine) -> dict[str, Any]:
    """Whether virtual machines can run. It creates one, which is destroyed immediately."""
    nested = [
        sysfs.flag(machine, f"/sys/module/{module}/parameters/nested")
        for module in ("kvm_intel", "kvm_amd")
        if machine.path(f"/sys/module/{module}").exists()
    ]
    device = machine.path("/dev/kvm")
    error = _try_kvm(str(device)) if device.exists() else "/dev/kvm does not exist"
    return {
        "present": device.exists(),
        "usable": error is None,
        "error": error,
        "nested": next((found for found in nested if found is not None), None),
    }


def _try_kvm(device: str) -> str | None:
    """Why a virtual machine cannot be created, or None."""
    try:
        handle = os.open(device, os.O_RDWR | os.O_CLOEXEC)
    except OSError as error:
        return f"/dev/kvm cannot be opened: {error.strerror}"
    try:
        version = fcntl.ioctl(handle, KVM_GET_API_VERSION, 0)
        if version != KVM_API_VERSION:
            return f"/dev/kvm has API version {version}, not {KVM_API_VERSION}"
        os.close(fcntl.ioctl(handle, KVM_CREATE_VM, 0))
    except OSError as error:
        busy = " (used by another hypervisor)" if error.errno == errno.EBUSY else ""
        return f"/dev/kvm cannot create a virtual machine: {error.strerror}{busy}"
    finally:
        os.close(handle)
    return None


def iommu(machine: Machine) -> dict[str, Any]:
    """Whether the kernel uses an IOMMU (PVE/SysFSTools.pm, check_iommu_support), and its number of groups."""
    units = sysfs.names(machine, "/sys/class/iommu")
    return {"enabled": bool(units), "groups": len(sysfs.names(machine, "/sys/kernel/iommu_groups"))}


def memory(machine: Machine, structures: list[smbios.Structure], virtual: bool) -> dict[str, Any]:
    """Sizes in bytes. C(total) is usable by the kernel, C(installed) comes from the firmware."""
    total = re.search(r"^MemTotal:\s*(\d+) kB", sysfs.text(machine, "/proc/meminfo") or "", re.MULTILINE)
    edac = _edac(machine)
    # the tables of a hypervisor are not reliable
    firmware = None if virtual else smbios.ecc(structures)
    source = "edac" if edac is not None else "dmi" if firmware is not None else None
    return {
        "total": int(total[1]) * KIB if total else None,
        "installed": smbios.installed(structures),
        "ecc": edac if edac is not None else firmware,
        "ecc_source": source,
    }


def _edac(machine: Machine) -> bool | None:
    base = "/sys/devices/system/edac/mc"
    modes = [
        sysfs.text(machine, f"{base}/{controller}/{module}/dimm_edac_mode")
        for controller in sysfs.names(machine, base)
        if controller.startswith("mc")
        for module in sysfs.names(machine, f"{base}/{controller}")
        if module.startswith(("dimm", "rank"))
    ]
    known = [mode for mode in modes if mode]
    if any(mode not in NO_EDAC for mode in known):
        return True
    return False if "None" in known else None
