# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks of a single host."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils.apt import architectures
from ...module_utils.ceph.osd.disk_safety import by_hand, giving_up, list_uses, only_ceph, possible_leftovers
from ...module_utils.ceph.osd.disks import GROUP, VOLUME
from ...module_utils.ceph.osd.options import read_fsids
from ...module_utils.ceph.osd.take_back import NEVER_WIPES
from ...module_utils.core.findings import Finding
from ...module_utils.hardware.disk_names import meant_by
from ..common.switches import read_switch
from ..storage import losing_names
from .limits import GIB, Machine, number

# The rest is reserved for firmware, the kernel image and the crash kernel
USABLE = 0.92
OSD_DEVICES = ("device", "db_device", "wal_device")
Check = Callable[[Machine], Iterator[Finding]]


def system(machine: Machine) -> Iterator[Finding]:
    releases = machine.limits["debian_releases"]
    architecture, release = machine.facts["architecture"], machine.facts["debian"]["release"]
    if problem := architectures.problem(architecture, release):
        yield machine.finding("architecture", problem)
    if release not in releases:
        expected = f"expected Debian {' or '.join(releases)}"
        yield machine.finding("debian_release", f"{expected}, found {release or 'another system'}")
    proxmox = machine.facts["proxmox"]
    supported = machine.limits["proxmox_releases"]
    if proxmox["installed"] and (proxmox["release"] or "").partition(".")[0] not in supported:
        expected = f"expected Proxmox VE {' or '.join(supported)}"
        yield machine.finding("proxmox_release", f"{expected}, found {proxmox['version'] or 'an unknown release'}")


def processor(machine: Machine) -> Iterator[Finding]:
    cpu = machine.facts["cpu"]
    arm = machine.facts["architecture"] == architectures.ARM
    # ARM has no flag for it. Proxmox's installer looks for the device, too (Proxmox/Install/RunEnv.pm).
    if arm and not cpu["kvm"]["present"]:
        hint = "The firmware has to start Linux at EL2" if machine.bare else "Enable nested virtualization for this VM"
        yield machine.finding("cpu_virtualization", "no hardware virtualization: /dev/kvm does not exist", hint)
    elif not arm and not cpu["virtualization"]:
        yield machine.finding(
            "cpu_virtualization",
            f"no hardware virtualization (vmx or svm) on {cpu['model'] or 'this CPU'}",
            "Enable VT-x or SVM in the firmware" if machine.bare else "Enable nested virtualization for this VM",
        )
    elif not cpu["kvm"]["usable"]:
        yield machine.finding("kvm_usable", f"KVM cannot create a VM: {cpu['kvm']['error']}")
    if cpu["threads"] < machine.limits["threads"]:
        expected = f"expected at least {number(machine.limits['threads'])} CPU threads"
        yield machine.finding("cpu_threads", f"{expected}, found {cpu['threads']}")
    if not cpu["iommu"]["enabled"]:
        unit = "the SMMU" if arm else "VT-d or AMD-Vi"
        yield machine.finding("iommu", "IOMMU is disabled", f"Enable {unit} in the firmware")


def memory(machine: Machine) -> Iterator[Finding]:
    found = machine.facts["memory"]
    wanted = machine.limits["memory_gib"]
    if _too_small(found, wanted):
        yield machine.finding("memory", f"expected at least {number(wanted)} GiB, found {_gib(found)}")
    if found["ecc"] is False:
        yield machine.finding("memory_ecc", f"no ECC memory (according to {found['ecc_source']})")
    if machine.osds:
        each, base = machine.limits["ceph_memory_per_osd_gib"], machine.limits["ceph_memory_base_gib"]
        wanted = base + each * len(machine.osds)
        if _too_small(found, wanted):
            terms = f"{number(base)} GiB plus {number(each)} GiB for each of {len(machine.osds)} OSDs"
            yield machine.finding(
                "ceph_memory", f"expected at least {number(wanted)} GiB ({terms}), found {_gib(found)}"
            )


def _too_small(memory: dict[str, Any], gib: float) -> bool:
    if memory["installed"]:
        return max(memory["installed"], memory["total"] or 0) < gib * GIB
    return memory["total"] is not None and memory["total"] < gib * GIB * USABLE


def _gib(memory: dict[str, Any]) -> str:
    return f"{number(round((memory['installed'] or memory['total']) / GIB, 1))} GiB"


def filesystems(machine: Machine) -> Iterator[Finding]:
    """Space for packages, kernels and configuration."""
    limits, installed = machine.limits, machine.facts["proxmox"]["installed"]
    for one in machine.facts["filesystems"]:
        path, boot = one["path"], one["path"] == "/boot"
        wanted = limits["free_boot_gib" if boot else "free_gib" if installed else "free_install_gib"]
        if one["read_only"]:
            hint = "Check 'dmesg' for the cause, then remount it"
            yield machine.finding("disk_writable", f"{path} is mounted read-only", hint)
            continue
        if one["free"] < wanted * GIB:
            found = f"{number(round(one['free'] / GIB, 1))} GiB"
            yield machine.finding("disk_space", f"expected at least {number(wanted)} GiB free on {path}, found {found}")
        if not boot and one["free_inodes"] is not None and one["free_inodes"] < limits["free_inodes"]:
            expected = f"expected at least {number(limits['free_inodes'])} free inodes on {path}"
            yield machine.finding("disk_inodes", f"{expected}, found {one['free_inodes']}", "Delete unused small files")


def disks(machine: Machine, others: Sequence[str] = ()) -> Iterator[Finding]:
    """C(others): the disks that count besides those of the system and of OSDs."""
    names = [*(osd.get(key) for osd in machine.osds for key in OSD_DEVICES), *others]
    named = [disk for name in names if (disk := find(machine, name))]
    limit = machine.limits["boot_disk_gib"]
    for disk in machine.facts["disks"]:
        if disk["boot"] and disk["size"] < limit * GIB:
            size = f"{number(round(disk['size'] / GIB, 1))} GiB"
            expected = f"expected a boot disk of at least {number(limit)} GiB"
            yield machine.finding("boot_disk", f"{expected}, found {disk['device']} with {size}")
        smart = disk["smart"] or {}
        if not disk["boot"] and disk not in named:
            continue
        if smart.get("passed") is False:
            yield machine.finding("disk_health", f"SMART predicts the failure of {label(disk)}", "Replace the disk")
        worn = smart.get("worn_percent")
        if worn is not None and worn > machine.limits["disk_worn_percent"]:
            limit_ = number(machine.limits["disk_worn_percent"])
            yield machine.finding("disk_wear", f"{label(disk)} is {worn}% worn (limit: {limit_}%)")


def osds(machine: Machine) -> Iterator[Finding]:
    """OSD disks exist, and are empty or in this cluster already, or may be wiped."""
    data: dict[str, str] = {}
    for osd in machine.osds:
        if machine.ceph_fsid in read_fsids(osd.get("wipe_fsids")):
            problem = f"pve_ceph_osds: wipe_fsids: {machine.ceph_fsid} is this cluster"
            yield machine.finding("osd_device_empty", problem, "Remove it from the list")
        for key in OSD_DEVICES:
            name = osd.get(key)
            if not name:
                continue
            disk = find(machine, name)
            if not disk:
                yield machine.finding("osd_device_exists", f"no disk {name}", choice(machine))
                continue
            if key == "device" and data.setdefault(disk["device"], name) != name:
                problem = f"{name} and {data[disk['device']]} are the same disk, {disk['device']}"
                yield machine.finding("osd_device_unique", problem)
            if disk["empty"] is True or _own(machine, disk) or _interrupted(machine, disk, key):
                continue
            can_wipe = key == "device" or bool(_other_clusters(machine, disk) and only_ceph(disk["contents"]))
            if can_wipe and may_wipe(machine, osd):
                yield from _not_wiped(machine, osd, name, disk)
            else:
                yield _used(machine, name, disk, _advice(machine, disk, can_wipe=can_wipe))


def _clusters(disk: dict[str, Any]) -> set[str]:
    """The FSIDs in its labels. That of an unknown cluster is empty."""
    labels = [entry for entry in disk["contents"] if entry["what"] in ("ceph_osd", "ceph_remains")]
    return {(entry.get("cluster_fsid") or "").lower() for entry in labels}


def _untagged_osds(disk: dict[str, Any]) -> set[str]:
    """The UUIDs in the names of data volumes that have no tags. The facts do not tell what is inside."""
    names = [VOLUME.fullmatch(name) for entry in disk["contents"] for name in entry.get("logical_volumes") or ()]
    tagged = {(entry.get("osd_fsid") or "").lower() for entry in disk["contents"]}
    return {name[2] for name in names if name and name[1] == "block"} - tagged


def _other_clusters(machine: Machine, disk: dict[str, Any]) -> list[str]:
    return sorted(_clusters(disk) - {"", machine.ceph_fsid})


def _may_have_osds(machine: Machine) -> bool:
    """Whether this machine can have begun to create any."""
    return bool(machine.ask("ceph", "fsid")) or machine.ask("ceph", "readable") is False


def _prohibitions(machine: Machine, disk: dict[str, Any]) -> list[str]:
    """Those of C(DiskSafety) that the facts tell."""
    found = list_uses(disk)
    groups = {entry.get("volume_group") for entry in disk["contents"]} - {None}
    for other in machine.facts["disks"]:
        shared = groups & {entry.get("volume_group") for entry in other["contents"]}
        if shared and other is not disk and not (disk.get("wwn") and disk["wwn"] == other.get("wwn")):
            found.append(f"the volume group {min(shared)} also uses {other['device']}")
    unknown = [entry for entry in disk["contents"] if entry.get("osd_fsid") and not entry.get("cluster_fsid")]
    if unknown and not _may_have_osds(machine):
        found.append("it holds an OSD of an unknown cluster")
    return found


def _never_wiped(machine: Machine, disk: dict[str, Any]) -> str:
    reasons = _prohibitions(machine, disk)
    advice = "Choose another disk" if list_uses(disk) else by_hand(disk["device"])
    return f"It is never wiped: {'; '.join(reasons)}. {advice}" if reasons else ""


def _advice(machine: Machine, disk: dict[str, Any], *, can_wipe: bool) -> str:
    if machine.declared.get("rejoining"):
        return wipe_hint(machine)
    if never := _never_wiped(machine, disk):
        return never
    if not can_wipe:
        return f"A disk for DBs and WALs is not wiped. {by_hand(disk['device'])}"
    if others := _other_clusters(machine, disk):
        return f"It belongs to another Ceph cluster. {giving_up(others)} and run with -e ceph_allow_wipe=true"
    return wipe_hint(machine)


def _not_wiped(machine: Machine, osd: dict[str, Any], name: str, disk: dict[str, Any]) -> Iterator[Finding]:
    """What ceph_osd would refuse despite the consent, but only after the join. A hook may still prepare the disk."""
    is_cluster_unknown = machine.ceph_fsid is None and machine.ask("ceph", "readable") is False
    if machine.ceph_fsid in _clusters(disk) or (is_cluster_unknown and _clusters(disk)):
        # an OSD of this cluster stays, whatever else its disk has
        return
    if _prohibitions(machine, disk) or set(_other_clusters(machine, disk)) - set(read_fsids(osd.get("wipe_fsids"))):
        finding = _used(machine, name, disk, _advice(machine, disk, can_wipe=True))
        yield replace(finding, warning=bool(machine.declared.get("hooks")))
    elif _untagged_osds(disk):
        advice = f"If its volume holds an OSD of an unknown cluster, it is not wiped. {by_hand(disk['device'])}"
        yield replace(_used(machine, name, disk, advice), warning=True)


def may_wipe(machine: Machine, osd: dict[str, Any]) -> bool:
    consent = read_switch(osd.get("wipe")) and machine.declared.get("ceph_allow_wipe")
    return bool(consent) and not machine.declared.get("rejoining")


def wipe_hint(machine: Machine) -> str:
    if machine.declared.get("rejoining"):
        return f"{NEVER_WIPES}. Take the disk out of pve_ceph_osds for now, and add it afterwards with wipe: true"
    return "Choose another disk, or set wipe: true for this one and run with -e ceph_allow_wipe=true to erase it"


def sizing(machine: Machine) -> set[str]:
    """The checks of what a running node has, without those of Ceph if it is to get another OSD."""
    found = [find(machine, osd.get("device")) for osd in machine.osds]
    ceph = (
        {"ceph_memory", "ceph_nodes", "ceph_network_speed"}
        if all(one and _own(machine, one) for one in found)
        else set()
    )
    return {"cpu_virtualization", "kvm_usable", "memory", *ceph}


def _used(machine: Machine, name: str, disk: dict[str, Any], hint: str) -> Finding:
    shown = name if name == disk["device"] else f"{name} ({disk['device']})"
    if disk["empty"] is None:
        return machine.finding("osd_device_empty", f"cannot tell whether {shown} is empty: {disk['reason']}")
    found = "; ".join(f"{entry['device']}: {entry['text']}" for entry in disk["contents"])
    return machine.finding("osd_device_empty", f"{shown} is not empty: {found}", hint)


def _own(machine: Machine, disk: dict[str, Any]) -> bool:
    """Whether a disk contains OSDs of this Ceph cluster, and nothing else.

    If /etc/pve is not mounted and no other host knows the cluster, its OSDs are accepted: ceph_osd compares them later.
    """
    found = [entry for entry in disk["contents"] if entry["what"] == "ceph_osd"]
    cluster = machine.ceph_fsid
    if cluster is None and machine.ask("ceph", "readable") is False and found:
        cluster = (found[0]["cluster_fsid"] or "").lower()
    strange = {entry["what"] for entry in disk["contents"]} - {"ceph_osd", "lvm", "luks", "held", "busy"}
    foreign = [entry for entry in found if (entry["cluster_fsid"] or "").lower() != cluster]
    mixed = [
        entry
        for entry in disk["contents"]
        if entry["what"] == "lvm"
        and len(entry["logical_volumes"]) > sum(osd["device"] == entry["device"] for osd in found)
    ]
    return bool(cluster and found) and not foreign and not strange and not mixed


def _interrupted(machine: Machine, disk: dict[str, Any], key: str) -> bool:
    """Whether an interrupted creation of an OSD can have left all that is on it. C(ceph_osd) finds out."""
    contents = disk["contents"]
    if not (disk["empty"] is False and machine.ceph_fsid and possible_leftovers(disk["device"], contents)):
        return False
    if _may_have_osds(machine):
        return True
    # On a new machine, only an OSD that the cluster knows is its own. An empty volume group of Ceph can take DBs and WALs.
    uuids = {entry["osd_fsid"].lower() for entry in contents if entry.get("osd_fsid")}
    uuids |= _untagged_osds(disk)
    if uuids:
        return machine.ceph_osds is None or bool(uuids & machine.ceph_osds.keys())
    if any(entry.get("logical_volumes") for entry in contents):
        return True
    return key != "device" and any(GROUP.fullmatch(entry.get("volume_group") or "") for entry in contents)


def find(machine: Machine, name: str | None) -> dict[str, Any] | None:
    """The disk with a device name or a stable path, also one that it had with other udev rules."""
    present = machine.facts["disks"]
    named = [disk for disk in present if name in (disk["device"], *disk["by_id"], *disk["by_path"])]
    return named[0] if named else meant_by(str(name), present)


def disk_names(machine: Machine) -> Iterator[Finding]:
    for problem in losing_names.problems(machine.declared.get("ata_names", ()), machine.facts["disks"]):
        yield machine.finding("disk_name_lasts", problem, losing_names.HINT)


def label(disk: dict[str, Any]) -> str:
    return disk["stable_id"] or disk["device"]


def choice(machine: Machine) -> str:
    free = [label(disk) for disk in machine.facts["disks"] if disk["empty"]]
    return f"Empty disks: {', '.join(free)}" if free else "This host has no empty disk"


def clock(machine: Machine) -> Iterator[Finding]:
    """Only with Proxmox VE, which brings an NTP client. A container has the clock of its host."""
    clock_ = machine.facts["clock"]
    if machine.facts["proxmox"]["installed"] and not machine.facts["container"] and clock_["synchronized"] is False:
        services = clock_["services"]
        problem = f"{', '.join(services)} has not synchronized the clock" if services else "no NTP client is running"
        yield machine.finding("clock_synchronized", problem, warning=True)


CHECKS: tuple[Check, ...] = (system, processor, memory, filesystems, disks, disk_names, osds, clock)
