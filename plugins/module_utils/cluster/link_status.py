# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The corosync links as all members see them. A node only knows its own links, so the others are asked over SSH."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

from ..core.errors import CliError, ProxmoxError
from ..machine.commands import CFGTOOL, IP_ADDRESS, Command
from ..machine.machine import Machine
from ..machine.member_commands import run_on_member
from .corosync import Conf, parse_links
from .membership import Membership
from .running import parse_cmap

VERSION = Command(("corosync-cmapctl", "-g", "totem.config_version"))


class LinkStatus:
    def __init__(self, machine: Machine, local: Membership) -> None:
        self._machine = machine
        self._members = local.members

    def addresses(self) -> dict[str, set[str]]:
        """The IP addresses of each node."""
        return {
            name: {info.get("local") for link in json.loads(output) for info in link.get("addr_info", [])}
            for name, output in self._ask_all(IP_ADDRESS).items()
        }

    def outdated(self, conf: Conf) -> list[str]:
        """The nodes whose corosync runs with another version of the configuration."""
        answers = self._ask_all(VERSION).items()
        return [name for name, output in answers if parse_cmap(output).get("totem.config_version") != str(conf.version)]

    def gaps(self, conf: Conf) -> dict[int, list[str]]:
        """For each link, the connections that are down, such as V(pve1 to pve3)."""
        connected = {
            (name, link["number"], peer["nodeid"])
            for name, output in self._ask_all(CFGTOOL).items()
            for link in parse_links(output)
            for peer in link["peers"]
            if peer["connected"]
        }
        pairs = [(name, peer) for name in conf.nodes for peer in conf.nodes.values() if peer.name != name]
        return {
            number: [f"{name} to {peer.name}" for name, peer in pairs if (name, number, peer.nodeid) not in connected]
            for number in conf.links
        }

    def _ask_all(self, command: Command) -> dict[str, str]:
        with ThreadPoolExecutor(max_workers=16) as pool:
            return dict(zip(self._members, pool.map(lambda name: self._ask(name, command), self._members), strict=True))

    def _ask(self, name: str, command: Command) -> str:
        try:
            return run_on_member(self._machine, name, self._members[name].address, command)
        except CliError as error:
            if name == self._machine.hostname:
                raise
            raise ProxmoxError(
                f"{self._machine.hostname}: cannot check the corosync links of {name}: {error.message}",
                hint="Corosync must run there, and root must be able to log in over SSH, as for a migration.",
            ) from error
