# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes Debian's udev and ifupdown2 behave like those of Proxmox VE, whose packages only come after the network."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ..machine.commands import Command
from ..machine.files import write
from ..machine.machine import Machine
from . import slaac
from .interfaces.interface import hwaddress_of
from .interfaces.plan import InterfacesPlan
from .nics import Device

RELOAD_UDEV = Command(("udevadm", "control", "--reload"))
# It has MACAddressPolicy=persistent, with which udev makes up an address for each bridge and bond
_DEFAULT_LINK = "/usr/lib/systemd/network/99-default.link"
# It brings a policy for all devices (configs/proxmox-ve-default.link)
_PVE_MANAGER = "/usr/bin/pveversion"


@dataclass
class Additions:
    """Texts by path. C(trial_links) apply until a reboot, or until the confirmation writes C(links)."""

    links: dict[str, str] = field(default_factory=dict)
    trial_links: dict[str, str] = field(default_factory=dict)
    hooks: dict[str, str] = field(default_factory=dict)

    def prepare(self, machine: Machine) -> None:
        """Write the files that the change, or its rollback, needs from the start."""
        for files, mode in ((self.trial_links, 0o644), (self.hooks, 0o755)):
            for path, text in files.items():
                machine.path(path).parent.mkdir(parents=True, exist_ok=True)
                write(machine.path(path), text, mode)
        if self.trial_links and machine.path("/run/udev/control").exists():
            machine.cli.run(RELOAD_UDEV)


def additions(machine: Machine, plan: InterfacesPlan, devices: Mapping[str, Device]) -> Additions:
    """Return the files that this change needs. C(devices): the existing ones, by their names after the change."""
    found = Additions(hooks=slaac.hooks(machine, plan.text))
    if machine.path(_PVE_MANAGER).exists() or not machine.path(_DEFAULT_LINK).exists():
        return found
    for name, item in plan.after.items():
        # an existing device would get another address at the next boot
        if item["type"] not in ("bridge", "bond") or name in devices:
            continue
        path = f"systemd/network/98-baremetal-{name}.link"
        text = f"[Match]\nOriginalName={name}\n\n[Link]\nMACAddressPolicy=none\n"
        found.links[f"/etc/{path}"] = text
        # the kernel would choose the lowest address of the ports, and Proxmox's ifupdown2 later that of the first one
        has_choice = len(item.get("bridge_ports") or ()) > 1 and not hwaddress_of(item)
        if has_choice and (port := _first_port(name, plan, devices)):
            text += f"MACAddress={port.mac}\n"
        found.trial_links[f"/run/{path}"] = text
    return found


def _first_port(name: str, plan: InterfacesPlan, devices: Mapping[str, Device]) -> Device | None:
    """Return the existing device whose address a new bridge, bond or VLAN inherits."""
    if name in devices:
        return devices[name]
    item = plan.after.get(name, {})
    if ports := item.get("bridge_ports") or item.get("slaves"):
        # the file has them sorted
        return _first_port(min(ports), plan, devices)
    if parent := item.get("vlan_raw_device") or name.rpartition(".")[0]:
        return _first_port(parent, plan, devices)
    return None
