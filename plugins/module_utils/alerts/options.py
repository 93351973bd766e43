# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options for mail, logs, the health monitor and test messages."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Literal

from ..core import units, variables
from ..core.findings import Invalid, expected
from ..definitions.option import option
from ..health.capacity import FULL_PERCENT
from ..health.check import BACKUP_AGE

WATCH_CONFIG = "/etc/baremetal-proxmox-watch.json"
PORTS = {"starttls": 587, "tls": 465, "none": 25}
ADDRESS = re.compile(r"[A-Za-z0-9_][\w.+=-]*@[A-Za-z0-9][A-Za-z0-9.-]*", re.ASCII)
URL = re.compile(r"https?://[A-Za-z0-9.:\[\]_-]+(?:[/?][!-~]*)?")
NO_URL = "expected an HTTP or HTTPS URL without a login"
_SERVER = re.compile(r"[A-Za-z0-9][A-Za-z0-9.-]*|[0-9A-Fa-f]*(?::[0-9A-Fa-f.]*){2,}")


def url_problem(url: str) -> str | None:
    """No answer shows the URL, which is a secret."""
    if re.search(r"\s", url):
        return "expected an HTTP or HTTPS URL without spaces and line ends"
    if not URL.fullmatch(url):
        return NO_URL
    port = re.match(r"https?://[^/?]*:(\d+)(?:[/?]|$)", url)
    if port and not 0 < int(port[1]) < 65536:
        return "expected a port from 1 to 65535"
    return None


def _read_server(text: str) -> str:
    if not _SERVER.fullmatch(text):
        raise expected("a host name or an address, without a port", text)
    return text


def _read_sender(text: str) -> str:
    if not ADDRESS.fullmatch(text):
        raise expected("a mail address", text)
    return text


def _read_username(text: str) -> str:
    if not re.fullmatch(r"[^\s:]+", text):
        raise Invalid("expected a name without spaces and colons")
    return text


def _read_age(text: str) -> str:
    units.read_age(text)
    return text


@dataclass(frozen=True, kw_only=True)
class RelayOptions:
    server: str = option(read=_read_server)
    """Host name or address."""
    port: int | None = option(None, least=1, most=65535)
    """Defaults to 587 for V(starttls), 465 for V(tls) and 25 for V(none)."""
    security: Literal["starttls", "tls", "none"] = "starttls"
    """Encryption of the connection."""
    verify: bool = True
    """Verify the certificate of the server against the machine's authorities and O(relay.server)."""
    username: str | None = option(None, read=_read_username)
    """User name for the relay."""
    password: str | None = option(None, no_log=True)
    """SMTP password. Can be omitted if it is already set and the server, port and user name are unchanged."""
    sender: str = option(read=_read_sender)
    """Address that replaces the sender of all mail."""

    def __post_init__(self) -> None:
        password = self.password
        if password is not None and not (password and password.isprintable() and password == password.strip()):
            raise Invalid("expected one line, without spaces at its ends", path="password")
        if password and not self.username:
            raise Invalid("required with a password", path="username")
        if self.username and self.security == "none":
            raise Invalid("none would send the password in the clear", "Use starttls or tls", "security")


@dataclass(frozen=True, kw_only=True)
class SyslogOptions:
    server: str = option(read=_read_server)
    """Host name or address. With V(tls), this must match the name in the server's certificate."""
    port: int | None = option(None, least=1, most=65535)
    """Defaults to 514, and to 6514 for V(tls)."""
    protocol: Literal["tcp", "udp", "tls"] = "tcp"
    """Transport."""
    framing: Literal["octet-counted", "newline"] | None = option(None, added="0.4.0")
    """How messages are separated. A new server gets V(octet-counted) for V(tls), and V(newline) for V(tcp)."""
    severity: Literal["debug", "info", "notice", "warning", "err"] = "info"
    """The lowest severity to forward."""

    def __post_init__(self) -> None:
        if self.framing and self.protocol == "udp":
            raise Invalid("only valid for the protocols tcp and tls", path="framing")


@dataclass(frozen=True, kw_only=True)
class WatchOptions:
    enabled: bool = True
    """V(false) removes the health monitor."""
    backup_server: bool | None = option(None, added="0.4.0")
    """Monitor the Proxmox Backup Server on this machine, which may also be a node.

    If omitted, the present value is kept as long as the server is installed."""
    interval: int = option(60, least=5, most=3600, variable="pve_alerts_watch_interval")
    """Seconds between two checks of the health monitor. A problem is reported when it has lasted for two of them."""
    full_percent: int = option(FULL_PERCENT, least=10, most=99, variable="pve_alerts_full_percent")
    """Usage in percent from which a storage counts as full."""
    backup_max_age: str = option(BACKUP_AGE, read=_read_age, variable="pve_alerts_backup_max_age")
    """Age from which the latest backup of a guest in a backup job is too old."""
    heartbeat: str | None = option(None, no_log=True, origin="pve_alerts_heartbeat")
    """URL that one node requests after each check. An empty text removes it. If omitted, the present one is kept."""
    known: dict[str, str] = option({}, added="0.4.0")
    """Accepted problems, which are not sent. Maps each ID to a reason."""
    services: list[str] | None = option(None, added="0.4.0")
    """Services that have to run on a node. If omitted, those of Proxmox VE."""
    ceph_accept: list[str] = option([])
    """Health checks of Ceph to ignore."""
    ceph_flags: list[str] = option([])
    """Flags of Ceph that are set on purpose."""
    reporting_storages: list[str] | None = None
    """Storages whose backup server sends its own message when a verification job finds a damaged backup.

    If omitted, the present list is kept."""


@dataclass(frozen=True, kw_only=True)
class AlertsOptions:
    relay: RelayOptions | None = option(None, variable="pve_alerts_relay")
    """The SMTP server through which Postfix sends all mail. Postfix replaces any other mail server on the machine."""
    root_mail: bool = False
    """Pass root's mail on to Proxmox's notifications, and install the command C(mail) that smartd and ZED use."""
    syslog: list[SyslogOptions] | None = option(None, variable="pve_alerts_syslog")
    """Servers that rsyslog forwards the logs to. An empty list ends that."""
    watch: WatchOptions | None = None
    """The health monitor, which reports problems of a cluster or a backup server through Proxmox's notifications."""

    def __post_init__(self) -> None:
        if self.watch and self.watch.heartbeat and (problem := url_problem(self.watch.heartbeat)):
            raise Invalid(problem, path=variables.name("heartbeat", "watch.heartbeat"))


@dataclass(frozen=True, kw_only=True)
class NotificationTestOptions:
    targets: list[str] | None = None
    """Names of the targets. Defaults to all that a matcher uses."""
    force: bool = False
    """Also test targets that have passed, and record nothing."""
    on_failure: Literal["fail", "warn"] = "fail"
    """Whether a message that cannot be sent fails the task."""
