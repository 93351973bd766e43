# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names under which the targets of its storages know a node. Each installation makes new ones."""

from __future__ import annotations

from typing import Any

from ..host.facts import initiator
from ..machine.machine import Machine
from ..machine.storage_file import list_own_storages

# PVE/NVMeOF.pm
HOST_NQN = "/etc/nvme/hostnqn"


def list_initiators(machine: Machine) -> list[dict[str, Any]]:
    names = {"nvmeof": (machine.read(HOST_NQN) or "").strip(), "iscsi": initiator(machine) or ""}
    storages = [one for one in list_own_storages(machine) if one.options.get("disable", "0") == "0"]
    return [
        {"type": kind, "name": name, "storages": users}
        for kind, name in names.items()
        if (users := sorted(one.name for one in storages if one.kind == kind))
    ]
