# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values that a VM or a container gets without an option, and those that Proxmox has refined."""

from __future__ import annotations

import re

from ...guest_config.guest import VM, GuestKind
from ...guest_config.values import get_list, get_table, get_text
from ..options import lxc_lines
from ..options.definition import Values, is_copy

NEW_VM = {"ostype": "l26", "scsihw": "virtio-scsi-single", "cpu": "x86-64-v2-AES"}
# Windows VMs get one when they are created (check_and_pin_machine_string of PVE/QemuServer/Machine.pm): pc-q35-10.0+pve1
_MACHINE_VERSION = re.compile(r"^(?:pc-)?(q35|pc)(?:-i440fx)?-\d[^,]*")
# One setting of the agent, which Proxmox takes under only one of its names (PVE/QemuServer/Agent.pm)
_FREEZE = {"freeze_fs", "freeze_fs_on_backup", "guest_fsfreeze"}


def fill_in(kind: GuestKind, values: Values, present: Values | None) -> Values:
    if kind is VM:
        return _fill_in_vm(values, present)
    if present is None and not is_copy(values) and values.get("unprivileged") is None:
        # before Proxmox VE 9, new containers are privileged by default
        values["unprivileged"] = True
    if present is not None and values.get("lxc") is not None:
        values["lxc"] = lxc_lines.merge_lines(get_list(values, "lxc"), get_list(present, "lxc"), ":") or None
    return values


def _fill_in_vm(values: Values, present: Values | None) -> Values:
    agent = get_table(values, "agent")
    if _FREEZE.intersection(agent):
        values["agent"] = {**dict.fromkeys(_FREEZE), **agent}
    if present is None and is_copy(values):
        return values
    _choose_nic_models(values, get_table(present or {}, "networks"))
    if present is None:
        return {**NEW_VM, **values}
    machine = str(present.get("machine"))
    is_windows = get_text({**present, **values}, "ostype").startswith("w")
    if is_windows and values.get("machine") == _MACHINE_VERSION.sub(r"\1", machine):
        values["machine"] = machine
    if values.get("vmgenid") == "1" and present.get("vmgenid", "0") != "0":
        values["vmgenid"] = present["vmgenid"]
    return values


def _choose_nic_models(values: Values, existing: Values) -> None:
    interfaces = get_table(values, "networks")
    for slot in interfaces:
        keys = get_table(interfaces, slot)
        if slot not in existing and any(value is not None for value in keys.values()):
            keys.setdefault("model", "virtio")
