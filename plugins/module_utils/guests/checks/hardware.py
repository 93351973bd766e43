# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that do not fit the hardware that a VM has or inherits (PVE/API2/Qemu.pm)."""

from __future__ import annotations

from collections.abc import Iterator

from ...core import awaited
from ...core.errors import ApiError, ConnectionLost
from ...core.findings import Finding, dotted, listed, missing
from ...guest_config.config import DEFAULT_MEMORY
from ...guest_config.devices import Disk
from ...guest_config.needs import Needs
from ...guest_config.values import split_keys
from ...view.cluster import ClusterView
from ...view.fit import CHECKS, list_obstacles
from ..planning.plan import GuestPlan
from .items import check_balloon

# The pve-manager that came after qemu-server 9.1.18
_HOST_TUNNEL = (9, 2, 4)
_COMMON_CPU_TYPES = ("host", "max", "kvm64", "x86-64-v2-AES")


def check_hardware(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    before, after = plan.before, plan.after
    is_resized = after.memory not in (None, before.memory) or after.balloon not in (None, before.balloon)
    memory = after.memory or DEFAULT_MEMORY
    if is_resized and not plan.starts_empty and (after.balloon or 0) > memory:
        yield plan.refuse("memory", f"{memory} MiB is less than balloon, {after.balloon} MiB")
    for finding in check_balloon(after):
        yield finding.inside(plan.where)
    if after.agent and after.agent != before.agent and "enabled" not in after.agent:
        yield plan.refuse("agent.enabled", "required with the other keys of agent")
    old_tpm, tpm = before.disks.get("tpmstate0"), after.disks.get("tpmstate0")
    if old_tpm and tpm and tpm.tpm_version != old_tpm.tpm_version:
        yield plan.refuse("tpmstate.version", f"cannot change, because the TPM state is for {old_tpm.tpm_version}")
    old_efi, efi = before.disks.get("efidisk0"), after.disks.get("efidisk0")
    if old_efi and efi:
        yield from _check_efi_disk(plan, efi, old_efi)


def _check_efi_disk(plan: GuestPlan, disk: Disk, old: Disk) -> Iterator[Finding]:
    reason = "the existing EFI disk keeps its content"
    hint = "Remove the EFI disk in one run, and add it again in the next"
    if disk.pre_enrolled_keys != old.pre_enrolled_keys:
        yield from plan.warn_of_unused("efidisk.pre_enrolled_keys", reason, hint)
    if disk.efi_type != old.efi_type:
        yield from plan.warn_of_unused("efidisk.efitype", reason, hint)


def check_cpu_type(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """The types depend on the node's QEMU (validate_vm_cpu_conf in PVE/QemuServer/CPUConfig.pm)."""
    cpu_type, node = split_keys(plan.to_set.cpu, "cputype").get("cputype"), plan.guest.node
    if not cpu_type or cpu_type in _COMMON_CPU_TYPES or not view.nodes.is_online(node):
        return
    is_custom = cpu_type.startswith("custom-")
    # the node only lists the types of its own architecture, and the custom ones that the user may see
    if plan.after.arch or (is_custom and not view.api.sees_all):
        return
    try:
        known = view.nodes.list_cpu_types(node)
    except (ApiError, ConnectionLost):
        return
    if known and cpu_type not in known:
        problem = f"{node} has {missing('CPU type', cpu_type, known)}"
        yield plan.refuse_for_now("cpu", problem, awaits=awaited.HOOKS) if is_custom else plan.refuse("cpu", problem)


def check_devices(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Hardware changes while the inventory stays the same, and a guest that runs only notices at its next start."""
    if plan.existing and plan.after.passthrough and view.nodes.is_online(plan.existing.node):
        needs = Needs.of_options(plan.guest, plan.after)
        for obstacle in list_obstacles(view, needs, plan.existing.node, ignored=CHECKS.keys() - {"device"}):
            yield plan.warn("", obstacle.text, obstacle.hint)


def check_host_tunnel(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """An older node drops the whole interface from a configuration with that key (PVE/QemuServer/Network.pm)."""
    for slot, nic in plan.after.nics.items():
        old, wanted = plan.before.nics.get(slot), nic.keys.get("host_tunnel")
        if wanted is None or (old and old.keys.get("host_tunnel") == wanted):
            continue
        path = f"networks.{slot}.host_tunnel"
        if wanted and nic.model not in ("", "virtio"):
            yield plan.refuse(path, f"only valid for the model virtio, not {nic.model}")
        versions = {node: view.nodes.read_version(node) for node in view.nodes.online}
        if older := [f"{node} has {dotted(version)}" for node, version in versions.items() if version < _HOST_TUNNEL]:
            problem = f"requires Proxmox VE {dotted(_HOST_TUNNEL)} or later on all nodes, but {listed(older)}"
            yield plan.refuse(path, problem, "Upgrade first")
