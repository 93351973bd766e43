# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Postfix sends through the site's relay, and root's mail reaches Proxmox's notifications (postconf(5), aliases(5))."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..apt.base import BUNDLE
from ..core.errors import InputError
from ..machine.commands import Command
from ..machine.configuration import HEADER, Refresh, Setting
from ..machine.machine import Machine
from .options import PORTS
from .server_spool import FORWARDERS

MAIN = "/etc/postfix/main.cf"
LOGIN = "/etc/postfix/baremetal-proxmox-login"
ALIASES = "/etc/aliases"
FORWARD = "/root/.forward"
# Proxmox VE 8 has it in /usr/bin
_RESTART = Refresh("postfix", Command(("systemctl", "restart", "postfix.service")))
_NEW_ALIASES = Refresh("newaliases", Command(("newaliases",)))
# A value goes on in the lines that begin with a space
_PARAMETER = re.compile(r"^(\w+)[ \t]*=(.*(?:\n[ \t]+\S.*)*)\n?", re.MULTILINE)


def packages(machine: Machine, relay: Mapping[str, Any] | None, *, root_mail: bool) -> list[str]:
    """smartd and ZED send with the command mail."""
    names = ["postfix"] if relay or (root_mail and not machine.lstat("/usr/sbin/sendmail")) else []
    names += ["libsasl2-modules"] if relay and relay["username"] else []
    names += ["ca-certificates"] if relay and relay["security"] != "none" else []
    if root_mail:
        names += ["proxmox-mail-forward", *([] if machine.lstat("/usr/bin/mail") else ["bsd-mailx"])]
    return names


def parameters(text: str) -> dict[str, str]:
    return {name: " ".join(value.split()) for name, value in _PARAMETER.findall(text)}


def _with(text: str, wanted: Mapping[str, str]) -> str:
    """Other lines stay as they are."""
    found = parameters(text)
    differing = {name: value for name, value in wanted.items() if found.get(name) != value}
    if not differing:
        return text
    rest = _PARAMETER.sub(lambda one: "" if one[1] in differing else one[0], text).rstrip("\n")
    return (
        "\n".join([*filter(None, [rest]), *(f"{name} = {value}".rstrip() for name, value in differing.items())]) + "\n"
    )


def _next_hop(relay: Mapping[str, Any]) -> str:
    server = f"ipv6:{relay['server']}" if ":" in relay["server"] else relay["server"]
    return f"[{server}]:{relay['port'] or PORTS[relay['security']]}"


def relay_parameters(relay: Mapping[str, Any]) -> dict[str, str]:
    return {
        "relayhost": _next_hop(relay),
        # Debian's choice "Local only" sets both to error
        "default_transport": "smtp",
        "relay_transport": "relay",
        # also finds a relay in /etc/hosts
        "smtp_host_lookup": "native",
        # Relays refuse senders such as root@pve1. That of a bounce has to stay empty, or it would bounce forever.
        "sender_canonical_maps": "regexp:{ {/@/ " + relay["sender"] + "} }",
        "smtp_tls_security_level": "none"
        if relay["security"] == "none"
        else "secure"
        if relay["verify"]
        else "encrypt",
        "smtp_tls_wrappermode": "yes" if relay["security"] == "tls" else "no",
        "smtp_tls_CAfile": BUNDLE,
        "smtp_sasl_auth_enable": "yes" if relay["username"] else "no",
        "smtp_sasl_password_maps": f"texthash:{LOGIN}" if relay["username"] else "",
        "smtp_sasl_security_options": "noanonymous",
    }


def login_in_force(machine: Machine) -> tuple[str | None, str | None]:
    found = re.search(r"^\[\S+ ([^:]+):(.*)$", machine.read(LOGIN) or "", re.MULTILINE)
    return (found[1], found[2]) if found else (None, None)


def with_password(machine: Machine, relay: Mapping[str, Any]) -> Mapping[str, Any]:
    """An omitted password is kept, but never sent to another server."""
    if not relay["username"] or relay["password"]:
        return relay
    username, password = login_in_force(machine)
    if username != relay["username"] or f"\n{_next_hop(relay)} " not in (machine.read(LOGIN) or ""):
        raise InputError(
            "relay.password: required with a new server, port or user name. Nothing was changed.",
            hint="Set pve_alerts_relay.password in the inventory.",
        )
    return {**relay, "password": password}


def relay_settings(machine: Machine, relay: Mapping[str, Any]) -> Iterator[Setting]:
    login = f"{HEADER}{_next_hop(relay)} {relay['username']}:{relay['password']}\n" if relay["username"] else None
    state, _disabled = machine.units(["postfix"])["postfix"]
    yield Setting(
        "relay",
        {LOGIN: login, MAIN: _with(machine.read(MAIN) or "", relay_parameters(relay))},
        refresh=[_RESTART],
        stale=state != "active",
        private=[LOGIN],
    )


def root_mail_settings(machine: Machine) -> Iterator[Setting]:
    """An alias for root would bypass its file .forward, unless it names root, too."""
    text = machine.read(FORWARD) or ""
    forwarder = next((path for path in FORWARDERS if machine.lstat(path)), None)
    if forwarder and "proxmox-mail-forward" not in text:
        yield Setting("root_mail", {FORWARD: "".join(f"{line}\n" for line in [*text.splitlines(), f"|{forwarder}"])})
    aliases = machine.read(ALIASES) or ""
    found = re.search(r"^root[ \t]*:[ \t]*([^#\n]*[^#\s,])", aliases, re.MULTILINE)
    if found and "root" not in re.split(r"[\s,]+", found[1]):
        aliases = f"{aliases[: found.start(1)]}root, {aliases[found.start(1) :]}"
    yield Setting("root_mail", {ALIASES: aliases} if found else {}, refresh=[_NEW_ALIASES])
