# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Debian's default instance of dnsmasq. It takes port 53 on all addresses, so that the instance of a zone cannot start."""

from __future__ import annotations

import re

from ...machine.commands import Command
from ...machine.machine import Machine

DISABLE = Command(("systemctl", "disable", "--now", "dnsmasq.service"))


def is_unused_default(machine: Machine) -> bool:
    """Return whether it runs or starts at boot, although nobody has configured it.

    It then only forwards to the other name servers in resolv.conf, which the node can ask directly.
    """
    state, disabled = machine.units(["dnsmasq"])["dnsmasq"]
    if state == "missing" or (disabled and state != "active"):
        return False
    return not _is_configured(machine)


def _is_configured(machine: Machine) -> bool:
    """The zones have directories in /etc/dnsmasq.d, which the default instance does not read."""
    for path in (machine.path("/etc/dnsmasq.conf"), *machine.path("/etc/dnsmasq.d").glob("*")):
        if path.is_file() and re.search(r"(?m)^\s*[^#\s]", path.read_text(errors="replace")):
            return True
    return bool(re.search(r"(?m)^DNSMASQ_OPTS=.*-", machine.read("/etc/default/dnsmasq") or ""))
