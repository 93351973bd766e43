# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the roles pve_base, pve_alerts and pve_security have written on a machine.

Recipients and webhooks are among the notification targets.
"""

from __future__ import annotations

import re
from typing import Any

from ..alerts import mail, options, syslog, watch_setup
from ..alerts.watch_settings import read_settings
from ..apt import base
from ..apt.apt_proxy import proxy_in_force
from ..machine.machine import SERVICES, Machine
from ..security import profile, ssh
from .resources import Found

_WATCH = {"interval": "watch_interval", "full_percent": "full_percent", "backup_max_age": "backup_max_age"}


def gather(machine: Machine, found: Found) -> None:
    _base(machine, found)
    _relay(machine, found)
    found.add("pve_alerts_syslog", syslog.in_force(machine))
    _watch(machine, found)
    found.add("pve_security_ssh_keys", ssh.lines(machine, ssh.KEYS))
    found.add("pve_security_revoked_ssh_keys", ssh.lines(machine, ssh.REVOKED))
    for name, value in profile.in_force(machine).items():
        found.add(f"pve_security_{name}", value)


def _base(machine: Machine, found: Found) -> None:
    proxy, exceptions = proxy_in_force(machine)
    if "@" in proxy:
        found.notes.append("pve_base_proxy: the proxy has a login, so it is left out and stays as it is")
    elif proxy:
        found.add("pve_base_proxy", proxy)
        found.add("pve_base_proxy_exceptions", exceptions)
    found.add("pve_base_ca_certificates", list(base.authorities_in_force(machine).values()))


def _relay(machine: Machine, found: Found) -> None:
    present = mail.parameters(machine.read(mail.MAIN) or "")
    if not present.get("relayhost"):
        return
    hop = re.fullmatch(r"\[(?:ipv6:)?(.+)\]:(\d+)", present["relayhost"])
    level, username = present.get("smtp_tls_security_level"), mail.login_in_force(machine)[0]
    relay: dict[str, Any] = {
        "server": hop[1] if hop else "",
        "port": int(hop[2]) if hop else 0,
        "security": "none"
        if level == "none"
        else "tls"
        if present.get("smtp_tls_wrappermode") == "yes"
        else "starttls",
        "verify": level != "encrypt",
        "username": username,
        "sender": present.get("sender_canonical_maps", "").rpartition("/@/ ")[2].rstrip("} "),
    }
    if not mail.relay_parameters(relay).items() <= present.items():
        found.notes.append("pve_alerts_relay: Postfix has a relay that the role has not set up; it stays as it is")
        return
    found.add("pve_alerts_relay", {name: value for name, value in relay.items() if value is not None})
    if username:
        where = {"variable": "pve_alerts_relay", "index": None, "table": "mail relay", "item": ""}
        found.secrets.append({**where, "option": "password"})


def _watch(machine: Machine, found: Found) -> None:
    config = read_settings(machine) if watch_setup.is_installed(machine) else {}
    if not config:
        return
    found.add("pve_alerts_watch", True)
    for name, variable in _WATCH.items():
        if config[name] != getattr(options.WatchOptions(), name):
            found.add(f"pve_alerts_{variable}", config[name])
    found.add("pve_ceph_health_accept", config["ceph_accept"])
    found.add("pve_verify_known", config.get("known") or {})
    if config.get("services") is not None and set(config["services"]) != SERVICES.keys() - {"corosync"}:
        found.add("pve_verify_services", config["services"])
    if config["heartbeat"]:
        found.notes.append("pve_alerts_heartbeat: the URL is a secret, so it is left out and stays as it is")
