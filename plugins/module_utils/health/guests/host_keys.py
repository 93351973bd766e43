# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The SSH host keys of guests, as their node reads them: in containers itself, in VMs through the QEMU guest agent."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection
from typing import Any

from ...api.client import Client
from ...api.connection import Api
from ...cluster.membership import parse_json
from ...core.errors import ProxmoxError
from ...core.grouping import Sentence, lines
from ...guest_config.guest import KINDS, VM
from ...machine.commands import Cli, Command
from ...machine.machine import Machine
from ...view.cluster import ClusterView

FILE = "/etc/ssh/ssh_host_ed25519_key.pub"
# What 'pct exec' runs (PVE/CLI/pct.pm), without the time that this takes to start
READ = Command(("lxc-attach", "--clear-env", "--name"), ("vmid",), rest="argv")


def read(
    machine: Machine, vmids: Collection[int], warn: Callable[[str], None], client: Client, node: str
) -> dict[str, Any]:
    """Of those that run on this node. The key is None if a guest does not reveal it."""
    keys, warnings = [], []
    for guest in ClusterView(Api(client)).guests.list_running_on(
        node, map(KINDS.__getitem__, _kinds(machine, node, vmids))
    ):
        vmid = int(guest.vmid)
        if vmid not in vmids:
            continue
        found = None
        try:
            text = _of_vm(client, node, vmid) if guest.kind is VM else _of_container(machine.cli, vmid)
            found = re.match(r"ssh-ed25519 [A-Za-z0-9+/]+=*", text)
        except ProxmoxError as error:
            reason = str(error).rstrip(".")
            general = f"The SSH host keys of the guests {{}} are unknown: {reason.replace(str(vmid), 'VMID')}"
            warnings.append(Sentence(f"The SSH host key of guest {vmid} is unknown: {reason}", str(vmid), general))
        keys.append({"vmid": vmid, "host_key": found and found[0]})
    for line in lines(warnings):
        warn(line)
    return {"guest_keys": keys}


def _kinds(machine: Machine, node: str, vmids: Collection[int]) -> list[str]:
    """Return the kinds of guests that are worth a call on this node. A guest that pmxcfs does not list may be of either."""
    if not vmids:
        return []
    known = parse_json(machine.read("/etc/pve/.vmlist")).get("ids", {})
    kinds = set()
    for vmid in map(str, vmids):
        if vmid not in known:
            return ["lxc", "qemu"]
        if known[vmid]["node"] == node:
            kinds.add(known[vmid]["type"])
    return sorted(kinds)


def _of_container(cli: Cli, vmid: int) -> str:
    return cli.run(READ, vmid=vmid, argv=["--", "cat", FILE]).stdout


def _of_vm(client: Client, node: str, vmid: int) -> str:
    """PVE/API2/Qemu/Agent.pm."""
    return str(client.get(f"/nodes/{node}/qemu/{vmid}/agent/file-read", file=FILE)["content"])
