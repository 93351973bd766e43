# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that do not fit the hardware that a VM has or inherits (PVE/API2/Qemu.pm)."""

from __future__ import annotations

from collections.abc import Iterator

from ....core.findings import Finding, dotted, listed
from ....guests.config import DEFAULT_MEMORY
from ....guests.devices import Disk
from ....guests.needs import Needs
from ....view.cluster import ClusterView
from ....view.fit import CHECKS, list_obstacles
from ..planning.plan import GuestPlan
from .items import check_balloon

# The pve-manager that came after qemu-server 9.1.18
_HOST_TUNNEL = (9, 2, 4)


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


def check_devices(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Hardware changes while the inventory stays the same, and a guest that runs only notices at its next start."""
    if plan.existing and plan.after.passthrough and view.is_online(plan.existing.node):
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
        versions = {node: view.read_version(node) for node in view.online_nodes}
        if older := [f"{node} has {dotted(version)}" for node, version in versions.items() if version < _HOST_TUNNEL]:
            problem = f"requires Proxmox VE {dotted(_HOST_TUNNEL)} or later on all nodes, but {listed(older)}"
            yield plan.refuse(path, problem, "Upgrade first")
