# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The network configuration of a node, and everything on it that prevents a change. Read-only."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Mapping, Sequence
from typing import Any

from ..core.findings import Finding
from ..core.wait import Deadline
from ..interfaces import file, ifupdown, terms
from ..machine.commands import Command, Output
from ..machine.machine import Machine
from .guard import BUSY, without_slaac_errors

INTERFACES = "/etc/network/interfaces"
# PVE::INotify shadowfiles; pvenetcommit.service applies it at the next boot
PENDING = "/etc/network/interfaces.new"
IFUPDOWN2_CONFIG = "/etc/network/ifupdown2/ifupdown2.conf"
SYNTAX_CHECK = Command(("ifup", "--all", "--syntax-check", "--interfaces"), ("file",), ok=tuple(range(256)))
# seconds for another run of ifupdown2, which may be waiting for DHCP
PATIENCE = 300


class NodeNetwork:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine

    def interfaces(self) -> str:
        return self.machine.read(INTERFACES) or ""

    def missing_packages(self, config: Sequence[Mapping[str, Any]], text: str) -> list[str]:
        """Debian packages that the new file C(text) requires, and the present one after a rollback."""
        required = {"ifupdown2": "/usr/share/ifupdown2"}
        if any(terms.type_of(item).startswith("OVS") for item in config):
            required["openvswitch-switch"] = "/usr/bin/ovs-vsctl"
        # for NAT; a minimal Debian lacks it until Proxmox VE is installed
        if any(re.search(r"\bip6?tables\s", str(item.get(hook))) for item in config for hook in terms.HOOKS):
            required["iptables"] = "/usr/sbin/iptables"
        missing = [package for package, path in required.items() if not self.machine.path(path).exists()]
        if ifupdown.lacks_dhclient(self.machine, text) or ifupdown.lacks_dhclient(self.machine):
            missing.append(ifupdown.DHCP_CLIENT)
        return missing

    def findings(self, config: Sequence[Mapping[str, Any]]) -> list[Finding]:
        """Everything that prevents a change."""
        sourced = self.sourced()
        found = [
            Finding("", f"{item['name']} is also configured in {sourced[item['name']]}", "Remove it there")
            for item in config
            if item["name"] in sourced
        ]
        for manager, patterns in ifupdown.OTHER_MANAGERS.items():
            if files := [path for pattern in patterns for path in self._files(pattern)]:
                hint = f"Move its settings to {INTERFACES}, remove these files, and reboot"
                found.append(Finding("", f"{manager} also configures the network ({', '.join(files)})", hint))
        if self.machine.path(PENDING).exists():
            hint = "Apply or revert it in the web interface, or the next boot replaces this change"
            found.append(Finding("", f"unapplied network configuration in {PENDING}", hint))
        settings = self._ifupdown2_settings()
        if settings.get("use_daemon", "no") in ("yes", "1"):
            found.append(Finding("", f"use_daemon is enabled in {IFUPDOWN2_CONFIG}", "Set it to no"))
        other = settings.get("default_interfaces_configfile", INTERFACES)
        if other != INTERFACES:
            problem = f"default_interfaces_configfile is {other} in {IFUPDOWN2_CONFIG}"
            found.append(Finding("", problem, f"Set it to {INTERFACES}"))
        return found

    def _files(self, pattern: str) -> list[str]:
        root = self.machine.root
        return sorted(f"/{path.relative_to(root)}" for path in root.glob(pattern.lstrip("/")) if path.is_file())

    def sourced(self) -> dict[str, str]:
        """{interface: file} for all files that the main file includes, except Proxmox's own for SDN."""
        found: dict[str, str] = {}
        for line in file.parse(self.interfaces()).lines:
            keyword, *paths = line.text.split() or [""]
            if keyword not in ("source", "source-directory") or len(paths) != 1:
                continue
            pattern = paths[0] if paths[0].startswith("/") else f"/etc/network/{paths[0]}"
            for name in self._files(pattern + ("/*" if keyword == "source-directory" else "")):
                if not name.endswith("/sdn"):
                    text = self.machine.path(name).read_text(errors="replace")
                    found |= dict.fromkeys(re.findall(r"^\s*iface\s+(\S+)", text, re.MULTILINE), name)
        found.pop("lo", None)
        return found

    def included(self) -> str:
        """The text of these files, and of the one for SDN."""
        names = sorted({*self.sourced().values(), "/etc/network/interfaces.d/sdn"})
        return "\n".join(self.machine.read(name) or "" for name in names)

    def _ifupdown2_settings(self) -> dict[str, str]:
        lines = (self.machine.read(IFUPDOWN2_CONFIG) or "").splitlines()
        pairs = (line.partition("=") for line in lines if not line.lstrip().startswith("#") and "=" in line)
        return {name.strip(): value.strip() for name, _equals, value in pairs}

    def syntax_errors(self, text: str) -> list[str]:
        """Errors from ifupdown2's own check."""
        with tempfile.NamedTemporaryFile("w", prefix="interfaces-", suffix=".candidate") as candidate:
            candidate.write(text)
            candidate.flush()
            output = Deadline(PATIENCE).until(
                "another run of ifupdown2 to finish", lambda: self._checked(candidate.name), interval=1
            )
        rc, messages = without_slaac_errors(output.rc, output.stdout + output.stderr)
        lines = [line.strip() for line in messages.splitlines()]
        # warnings are ignored: ifupdown2 warns about all OVS interfaces, and about Proxmox's bridges without ports
        errors = [line.replace(candidate.name, INTERFACES) for line in lines if "error:" in line]
        failed = rc and not any("warning:" in line for line in lines)
        return errors or ([f"exit code {output.rc}"] if failed else [])

    def _checked(self, name: str) -> tuple[bool, Output | None]:
        output = self.machine.cli.run(SYNTAX_CHECK, file=name)
        return (True, output) if output.rc != BUSY else (False, None)
