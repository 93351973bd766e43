# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""rsyslog forwards what the journal gives it (module omfwd). Each server has a queue that outlasts its absence."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ..apt.base import BUNDLE
from ..machine.commands import Command
from ..machine.configuration import HEADER, Refresh, Setting
from ..machine.machine import Machine

CONF = "/etc/rsyslog.d/60-baremetal-proxmox.conf"
_CHECK = Refresh("rsyslog-check", Command(("rsyslogd", "-N1")))
_RESTART = Refresh("rsyslog", Command(("systemctl", "restart", "rsyslog.service")))
Server = Mapping[str, Any]


def packages(servers: Sequence[Server]) -> list[str]:
    secure = any(one["protocol"] == "tls" for one in servers)
    return [*(["rsyslog"] if servers else []), *(["rsyslog-openssl", "ca-certificates"] if secure else [])]


def _usual_framing(protocol: str) -> str:
    """Over TLS, each message begins with its length (RFC 5425). Plain TCP has both ways (RFC 6587)."""
    return "octet-counted" if protocol == "tls" else "newline"


def _port(server: Server) -> int:
    return server["port"] or (6514 if server["protocol"] == "tls" else 514)


def _receiver(server: Server) -> tuple[str, int, str]:
    return server["server"].lower(), _port(server), server["protocol"]


def with_present_framing(machine: Machine, servers: Sequence[Server], warn: Callable[[str], None]) -> list[Server]:
    """The default is only for new servers: with another framing, a receiver garbles or drops the lines without an error."""
    unusual = {_receiver(one): one["framing"] for one in in_force(machine) if "framing" in one}
    found: list[Server] = []
    for server in servers:
        framing = server.get("framing")
        if not framing and (framing := unusual.get(_receiver(server))):
            warn(
                f"The syslog server {server['server']} keeps the framing {framing}, but a new machine would use"
                f" {_usual_framing(server['protocol'])}. Set framing for this server in pve_alerts_syslog."
            )
        found.append({**server, "framing": framing})
    return found


def _rule(number: int, server: Server) -> str:
    secure = server["protocol"] == "tls"
    options = {
        "type": "omfwd",
        "target": server["server"],
        "port": _port(server),
        "protocol": "tcp" if secure else server["protocol"],
        "template": "RSYSLOG_SyslogProtocol23Format",
        "action.resumeRetryCount": -1,
        "queue.type": "LinkedList",
        "queue.filename": f"baremetal-proxmox-{number}",
        "queue.maxDiskSpace": "100m",
        "queue.saveOnShutdown": "on",
        # with a full queue, lines are dropped instead of holding up the programs that log
        "queue.timeoutEnqueue": 0,
    }
    framing = server.get("framing") or _usual_framing(server["protocol"])
    if framing == "octet-counted":
        options["TCP_Framing"] = framing
    if secure:
        options |= {
            "StreamDriver": "ossl",
            "StreamDriverMode": 1,
            "StreamDriverAuthMode": "x509/name",
            "StreamDriverPermittedPeers": server["server"],
            "StreamDriver.CAFile": BUNDLE,
        }
    lines = "".join(f'  {name}="{value}"\n' for name, value in options.items())
    return f"*.{server['severity']} action(\n{lines})\n"


def settings(machine: Machine, servers: Sequence[Server]) -> Iterator[Setting]:
    state = machine.services(["rsyslog"])["rsyslog"]
    text = HEADER + "".join(_rule(number, one) for number, one in enumerate(servers))
    yield Setting(
        "syslog",
        {CONF: text if servers else None},
        refresh=[_CHECK, _RESTART] if servers or state == "active" else [],
        stale=bool(servers) and state != "active",
    )


def in_force(machine: Machine) -> list[dict[str, Any]]:
    found = []
    for severity, body in re.findall(
        r"^\*\.(\w+) action\(\n(.*?)^\)", machine.read(CONF) or "", re.MULTILINE | re.DOTALL
    ):
        options = dict(re.findall(r'(\S+)="(.*)"', body))
        protocol = "tls" if "StreamDriver" in options else options["protocol"]
        server = {"server": options["target"], "port": int(options["port"]), "protocol": protocol, "severity": severity}
        framing = options.get("TCP_Framing", "newline")
        if framing != _usual_framing(protocol):
            server["framing"] = framing
        found.append(server)
    return found
