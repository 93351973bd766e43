# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of the hardening profile that are not SSH: fail2ban, and TLS of pveproxy."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ..machine.commands import Command
from ..machine.configuration import HEADER, Refresh, Setting
from ..machine.machine import Machine
from . import sshd
from .options import SecurityOptions

PACKAGES = ("fail2ban", "python3-systemd")
JAILS = "/etc/fail2ban/jail.d/baremetal-proxmox.local"
FILTER = "/etc/fail2ban/filter.d/baremetal-proxmox.conf"
# Exists if fail2ban came with the profile
INSTALLED = "/etc/fail2ban/installed-by-baremetal-proxmox"
PROXY = "/etc/default/pveproxy"
_CHECK = Refresh("fail2ban-check", Command(("fail2ban-client", "--test")))
_RESTART = Refresh("fail2ban", Command(("systemctl", "restart", "fail2ban.service")))
_ENABLE = Refresh("fail2ban-enable", Command(("systemctl", "enable", "fail2ban.service")))
_DISABLE = Refresh("fail2ban-disable", Command(("systemctl", "disable", "--now", "fail2ban.service")))
_RELOAD_PROXY = Refresh("pveproxy", Command(("systemctl", "try-reload-or-restart", "pveproxy.service")))
# Whoever has logged in with a key is a controller, an administrator or a peer. Their addresses need not be fixed.
_KNOWN = (
    "journalctl --quiet --unit=ssh.service --since=-7d --lines=1 --grep='^Accepted publickey for [^ ]+ from <ip> port '"
)
_JAIL = """
[{name}]
enabled = true
backend = systemd
ignoreip = 127.0.0.0/8 ::1 {trusted}
ignorecommand = {known}
"""
# PVE/API2/AccessControl.pm; proxmox-rest-server, environment.rs. What follows the address is the client's own text.
_FILTER = r"""
[Definition]
failregex = ^\s*\S+ [\w-]+\[\d+\]: authentication failure; rhost=<ADDR>(?::\d+)? (?:user|msg)=

[Init]
journalmatch = _SYSTEMD_UNIT=pvedaemon.service + _SYSTEMD_UNIT=proxmox-backup.service
"""
# pveproxy does not start without any version
_ONLY_1_3 = "DISABLE_TLS_1_2=1\nDISABLE_TLS_1_3=0\n"
_BEGIN, _END = "# BEGIN baremetal.proxmox\n", "# END baremetal.proxmox\n"


def fail2ban(machine: Machine, options: SecurityOptions) -> Setting:
    state = machine.services(["fail2ban"])["fail2ban"]
    if not options.hardening:
        # Debian enables the jail sshd by itself, which would then spare nobody
        refresh = [_DISABLE] if machine.lstat(INSTALLED) else [_RESTART] if state == "active" else []
        return Setting("fail2ban", dict.fromkeys((JAILS, FILTER)), refresh=refresh)
    ssh, web = (
        _JAIL.format(name=name, trusted=" ".join(options.trusted), known=_KNOWN) for name in ("sshd", "proxmox")
    )
    ports = sshd.ports(machine)
    # 22 is the default of the jail
    if set(ports) - {22}:
        ssh += f"port = {','.join(map(str, ports))}\n"
    files = {FILTER: HEADER + _FILTER, JAILS: f"{HEADER}{ssh}{web}filter = baremetal-proxmox\nport = 8006,8007\n"}
    return Setting("fail2ban", files, refresh=[_CHECK, _ENABLE, _RESTART], stale=state != "active")


def tls(machine: Machine, options: SecurityOptions) -> Iterator[Setting]:
    """A shell reads the file, so the last value counts (read_proxy_config in PVE/APIServer/Utils.pm)."""
    text = machine.read(PROXY)
    rest = re.sub(f"{_BEGIN}.*?{_END}", "", text or "", flags=re.DOTALL)
    if options.hardening and machine.has_proxmox:
        lines = f"CIPHERS='{options.tls_ciphers}'\n{_ONLY_1_3 if options.tls_minimum == '1.3' else ''}"
        rest += "\n" if rest and not rest.endswith("\n") else ""
        yield Setting("tls", {PROXY: f"{rest}{_BEGIN}{lines}{_END}"}, refresh=[_RELOAD_PROXY])
    elif text and rest != text:
        yield Setting("tls", {PROXY: rest or None}, refresh=[_RELOAD_PROXY])


def in_force(machine: Machine) -> dict[str, Any]:
    """The options of the module, if the profile is on."""
    trusted = re.search(r"^ignoreip = 127\.0\.0\.0/8 ::1 ?(.*)$", machine.read(JAILS) or "", re.MULTILINE)
    if not trusted:
        return {}
    found = {"hardening": True, "trusted": trusted[1].split()}
    if values := re.search(f"{_BEGIN}CIPHERS='(.*)'\n({_ONLY_1_3})?", machine.read(PROXY) or ""):
        found |= {"tls_ciphers": values[1], "tls_minimum": "1.3" if values[2] else "1.2"}
    return found
