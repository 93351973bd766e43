# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict as text: the hardware and software of each host, then one line for each finding, with its hosts."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..common import switch_port
from ..common.repeats import merged
from .limits import GIB, LIMITS, Machine, number
from .machine import label
from .verdict import Verdict, shortened

UNKNOWN = "?"
HOLDING = ("held", "busy")


def lines(machines: Sequence[Machine], verdict: Verdict, *, brief: bool = False) -> list[str]:
    found = [line for machine in machines for line in _machine(machine, brief)]
    hosts = {machine.name for machine in machines}
    verdict = shortened(verdict)
    found += merged([str(one) for one in verdict.errors], hosts)
    levels = {
        "FAIL": [str(one) for one in verdict.failures],
        "warn": [str(one) for one in verdict.warnings],
        "accepted": [f"{one}. Reason: {reason}" for one, reason in verdict.accepted],
    }
    for level, said in levels.items():
        found += [f"{level:<9}{text}" for text in merged(said, hosts)]
    counts = f"{len(verdict.failures)} failed, {len(verdict.warnings)} warnings, {len(verdict.accepted)} accepted"
    return [*found, f"Preflight of {len(machines)} hosts: {counts}"]


def summary(machine: Machine) -> dict[str, Any]:
    """The hardware and software of a host in a few words, also for AWX."""
    facts = machine.facts
    if not facts:
        return {"problem": machine.problem.problem if machine.problem else UNKNOWN}
    return {
        "system": _system(facts),
        "cpu": _cpu(facts["cpu"]),
        "memory": _memory(facts["memory"]),
        "boot": _boot(facts),
        "software": _software(facts),
        "clock": _clock(machine),
        "disks": [_disk(disk) for disk in facts["disks"]],
        "nics": [_nic(nic) for nic in facts["nics"]],
    }


def _machine(machine: Machine, brief: bool) -> list[str]:
    found = summary(machine)
    if "problem" in found:
        return [f"{machine.name}  {found['problem']}"]
    head = "; ".join(found[key] for key in ("system", "cpu", "memory", "boot", "software", "clock") if found[key])
    if brief and machine.facts["proxmox"]["installed"]:
        return [f"{machine.name}  {head}"]
    return [
        f"{machine.name}  {head}",
        *(f"{machine.name}  disk {disk}" for disk in found["disks"]),
        *(f"{machine.name}  NIC {nic}" for nic in found["nics"]),
    ]


def _system(facts: dict[str, Any]) -> str:
    system = facts["system"]
    kind = "container" if facts["container"] else f"VM ({facts['virtualization']})" if facts["virtualization"] else ""
    model = " ".join(part for part in (system["vendor"], system["product"]) if part)
    serial = f"({system['serial']})" if system["serial"] else ""
    return " ".join(part for part in (model, serial, kind) if part) or "unknown hardware"


def _cpu(cpu: dict[str, Any]) -> str:
    kvm = "KVM" if cpu["kvm"]["usable"] else "no KVM"
    iommu = f", IOMMU with {cpu['iommu']['groups']} groups" if cpu["iommu"]["enabled"] else ""
    flag = cpu["virtualization"] or "no vmx or svm"
    if cpu["vendor"] == "ARM":
        flag = "arm64"
    cores = f"{cpu['sockets']} x {cpu['cores'] // max(1, cpu['sockets'])} cores"
    return f"{cpu['model'] or UNKNOWN}, {cores}, {cpu['threads']} threads, {flag}, {kvm}{iommu}"


def _memory(memory: dict[str, Any]) -> str:
    ecc = {True: "ECC", False: "no ECC", None: "ECC unknown"}[memory["ecc"]]
    size = memory["installed"] or memory["total"] or 0
    return f"{number(round(size / GIB, 1))} GiB ({ecc})"


def _boot(facts: dict[str, Any]) -> str:
    boot = facts["boot"]
    parts = [boot["mode"].upper(), boot["loader"], boot["managed_by"], "Secure Boot" if boot["secure_boot"] else None]
    parts += [f"watchdog {dog['driver'] or dog['identity']}" for dog in facts["watchdogs"]]
    parts += ["BMC"] if facts["bmc"]["present"] else []
    return "" if facts["container"] else ", ".join(part for part in parts if part)


def _software(facts: dict[str, Any]) -> str:
    debian, proxmox = facts["debian"], facts["proxmox"]
    installed = f", Proxmox VE {proxmox['version']}" if proxmox["installed"] else ""
    return f"Debian {debian['version'] or debian['release'] or UNKNOWN}{installed}"


def _clock(machine: Machine) -> str:
    services = ", ".join(machine.facts["clock"]["services"])
    client = f"synchronized by {services}" if services else "no NTP client is running"
    if not machine.clock:
        return client
    offset = machine.clock["offset"]
    if abs(offset) <= machine.limits.get("clock_warn_seconds", LIMITS["clock_warn_seconds"]):
        return f"clock in sync ({services})" if services else f"clock in sync, but {client}"
    return f"clock {abs(offset):.2f} s {'ahead of' if offset > 0 else 'behind'} the controller ({services or client})"


def _disk(disk: dict[str, Any]) -> str:
    kind = {True: "HDD", False: "SSD", None: ""}[disk["rotational"]]
    size = f"{number(round(disk['size'] / 1e9, 1))} GB"
    smart = disk["smart"] or {}
    worn = f"{smart['worn_percent']}% worn" if smart.get("worn_percent") is not None else ""
    parts = [size, disk["transport"], kind, disk["model"], worn, "boot disk" if disk["boot"] else "", _contents(disk)]
    return f"{label(disk)}: {', '.join(part for part in parts if part)}"


def _contents(disk: dict[str, Any]) -> str:
    if disk["empty"] is None:
        return f"contents unknown ({disk['reason']})"
    if disk["empty"]:
        return "empty"
    entries = disk["contents"]
    osds = [f"OSD {entry['osd_id']}" for entry in entries if entry["what"] == "ceph_osd" and entry["osd_id"]]
    # what holds a disk only matters where nothing else explains it
    texts = [entry["text"] for entry in entries if entry["what"] not in HOLDING] or [one["text"] for one in entries]
    in_use = osds or any(entry["what"] in (*HOLDING, "mounted", "swap_active") for entry in entries)
    return f"{'in use' if in_use else 'contains'}: {', '.join(dict.fromkeys(osds or texts))}"


def _nic(nic: dict[str, Any]) -> str:
    speed = f"{nic['speed']} Mbit/s" if nic["speed"] else "speed unknown"
    link = {True: "link up", False: "NO LINK", None: "down"}[nic["carrier"]]
    switch = switch_port.title(nic["lldp"]) if nic["lldp"] else ""
    parts = [nic["driver"], nic["mac"], speed, link, f"MTU {nic['mtu']}", switch]
    return f"{nic['name']}: {', '.join(part for part in parts if part)}"
