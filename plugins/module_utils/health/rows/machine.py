# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Services, API, network and certificates of one machine, and whether it can be read."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ...interfaces import networking
from ..check import DAY, OFTEN, SELDOM, Consumer, Context, Fault, Faults, Quiet, Rows, Severity

ROWS = Rows()
CLUSTER_CA = "pve-root-ca.pem"
_NODE_CERTIFICATE = "pve-ssl.pem"
# pveupdate renews that one in the first night of its last 14 days
_RENEWAL_DAYS = 2
_MOST_PACKAGES = 10
# These may be disabled where HA or the firewall is not used
_OPTIONAL = ("pve-firewall", "pve-ha-crm", "pve-ha-lrm")


@dataclass
class Unreachable:
    reason: str


@dataclass
class Unread:
    """A reading that has failed or hangs. C(blamed): names for the patterns of what explains it."""

    part: str
    text: str
    blamed: Mapping[str, str] = field(default_factory=dict)
    severity: Severity | None = None


@dataclass
class Watch:
    """C(rounds_missed): by the watch of a node that is online."""

    node: str
    rounds_missed: float


@dataclass
class Service:
    unit: str
    state: str
    disabled: bool


@dataclass
class NetworkAtBoot:
    is_missing: bool


@dataclass
class Api:
    answers: bool
    error: str | None = None


@dataclass
class Certificate:
    name: str
    days_left: int


@dataclass
class Bond:
    """Members can be C(down), or C(outside) of the LACP group. C(missing) ones are configured, but not in the bond."""

    name: str
    members: Sequence[str]
    down: Sequence[str]
    outside: Sequence[str] = ()
    missing: Sequence[str] = ()


@dataclass
class MissingNic:
    name: str
    sentence: str
    bonds: Collection[Bond]


@dataclass
class Zone:
    zone: str
    status: str
    error: str | None


@dataclass
class Packages:
    """Those that dpkg has not finished. There may be none if it was killed between two steps."""

    names: Sequence[str]


@dataclass
class HostKey:
    """C(file): where the cluster has a key that the node no longer has."""

    file: str


def with_reason(text: str, reason: str | None) -> str:
    return f"{text}: {reason}" if reason else text


@ROWS.add(
    "unreachable/{node}",
    Unreachable,
    title="The controller cannot read a host",
    advice="Check its SSH login",
    explained_by=["node/{node}"],
    left_out={Consumer.WATCH: "The monitor runs on the host itself"},
)
def unreachable(reading: Unreachable, _context: Context) -> Faults:
    yield Fault(reading.reason)


@ROWS.add(
    "unread/{part}",
    Unread,
    title="Collecting health data fails or hangs",
    advice="Look for a dead mount, disk or daemon. Problems in this part go unnoticed",
    severity=Severity.WARNING,
    quiet=Quiet.RUN,
    explained_by=[
        "api/{api}",
        "inactive/{storage}",
        "service/{statistics}/pvestatd",
        "datastore/{node}/{datastore}",
        "unreachable/{server}",
        "service/{server}/proxmox-backup",
        "service/{server}/proxmox-backup-proxy",
    ],
)
def unread(reading: Unread, _context: Context) -> Faults:
    yield Fault(reading.text, {"part": reading.part, **reading.blamed}, severity=reading.severity)


@ROWS.add(
    "watch/{node}",
    Watch,
    title="The health monitor of an online node has missed {limit} check intervals",
    advice="Check 'journalctl -u baremetal-proxmox-watch' on that node",
    limit=10,
    quiet=Quiet.NODE,
    explained_by=["node/{node}"],
    left_out=dict.fromkeys((Consumer.VERIFY, Consumer.REPORT), "The plan shows a stopped monitor as drift"),
)
def watch(reading: Watch, context: Context) -> Faults:
    if reading.rounds_missed > context.check.limit:
        yield Fault(f"the health monitor of {reading.node} has stopped reporting", {"node": reading.node})


@ROWS.add(
    "service/{node}/{unit}",
    Service,
    title="A service of `pve_verify_services` or of a backup server, or `pve-notify-worker`, is not running",
    advice="Read its journal, and start it",
    quiet=Quiet.NODE,
)
def service(reading: Service, _context: Context) -> Faults:
    is_unused = reading.disabled and reading.unit in _OPTIONAL
    if reading.state not in ("active", "reloading") and not is_unused:
        yield Fault(f"service {reading.unit} is not running ({reading.state})", {"unit": reading.unit})


@ROWS.add(
    "networking/{node}",
    NetworkAtBoot,
    title="`networking.service` is disabled or masked, and no other program runs the network",
    advice=networking.ADVICE,
    severity=Severity.WARNING,
    rounds=SELDOM,
    quiet=Quiet.RUN,
)
def network_at_boot(reading: NetworkAtBoot, context: Context) -> Faults:
    if reading.is_missing:
        yield Fault(networking.PROBLEM, hint=context.check.advice)


@ROWS.add(
    "api/{node}",
    Api,
    title="The API of a node does not answer",
    advice="Check 'journalctl -u pveproxy -u pvedaemon'",
    rounds=OFTEN,
    quiet=Quiet.NODE,
    explained_by=["service/{node}/pveproxy", "service/{node}/pvedaemon", "service/{node}/pve-cluster"],
)
def api(reading: Api, _context: Context) -> Faults:
    if not reading.answers:
        yield Fault(with_reason("the API does not answer on port 8006", reading.error))
    elif reading.error:
        yield Fault(f"API call failed: {reading.error}")


@ROWS.add(
    "certificate/{node}/{file}",
    Certificate,
    title="A certificate has expired. Reported as a warning during its last {limit} days",
    advice="Renew it",
    limit=14,
    rounds=SELDOM,
)
def certificate(reading: Certificate, context: Context) -> Faults:
    names = {"file": reading.name}
    if reading.name == CLUSTER_CA:
        names["node"] = ""
    hint, patience = context.check.advice, 0
    if reading.name == _NODE_CERTIFICATE:
        hint += " (pvecm updatecerts --force)"
        if reading.days_left >= context.check.limit - _RENEWAL_DAYS:
            patience = _RENEWAL_DAYS * DAY
    if reading.days_left < 0:
        yield Fault(f"certificate {reading.name} has expired", names, hint, patience=patience)
    elif reading.days_left < context.check.limit:
        text = f"certificate {reading.name} expires in {reading.days_left} days"
        yield Fault(text, names, severity=Severity.WARNING, patience=patience)


@ROWS.add(
    "bond/{node}/{bond}",
    Bond,
    title="A member of a Linux bond is down. Only a warning if the member has left its LACP group or has disappeared",
    advice="Check its card, cable and switch port",
    quiet=Quiet.NODE,
)
def bond(reading: Bond, _context: Context) -> Faults:
    states = {"is down": reading.down, "is not in the LACP group": reading.outside, "is missing": reading.missing}
    reasons = []
    for state, members in states.items():
        if members:
            reasons.append(f"{', '.join(members)} {state}")
    if not reasons:
        return
    working = len(reading.members) - len(reading.down) - len(reading.outside)
    total = len(reading.members) + len(reading.missing)
    text = f"bond {reading.name} has {working} of {total} links: {', '.join(reasons)}"
    yield Fault(text, {"bond": reading.name}, severity=None if reading.down else Severity.WARNING)


@ROWS.add(
    "nic/{node}/{nic}",
    MissingNic,
    title="A NIC that `/etc/network/interfaces` needs is missing",
    advice="Check the card and its name",
    rounds=SELDOM,
    quiet=Quiet.NODE,
    explained_by=["bond/{node}/{bond}"],
)
def nic(reading: MissingNic, _context: Context) -> Faults:
    names = {"nic": reading.name}
    for one in reading.bonds:
        if reading.name in one.missing:
            names["bond"] = one.name
    yield Fault(reading.sentence, names)


@ROWS.add(
    "sdn/{node}/{zone}",
    Zone,
    title="An SDN zone is not available",
    advice="Correct and apply the SDN configuration",
    rounds=SELDOM,
    quiet=Quiet.RUN,
)
def sdn(reading: Zone, _context: Context) -> Faults:
    if reading.status != "available":
        text = f"SDN zone {reading.zone} is in state {reading.status}"
        yield Fault(with_reason(text, reading.error), {"zone": reading.zone})


@ROWS.add(
    "packages/{node}",
    Packages,
    title="An installation or upgrade of packages has stopped halfway",
    advice="Run site.yml, or 'dpkg --configure -a' and 'apt-get -f install'",
    severity=Severity.WARNING,
    rounds=SELDOM,
    quiet=Quiet.RUN,
)
def packages(reading: Packages, context: Context) -> Faults:
    names = ", ".join(reading.names[:_MOST_PACKAGES]) + " and more" * (len(reading.names) > _MOST_PACKAGES)
    yield Fault(
        with_reason("dpkg was interrupted, and has left packages unconfigured", names), hint=context.check.advice
    )


@ROWS.add(
    "host-key/{node}",
    HostKey,
    title="A node has a new SSH host key, so that migration and replication to it fail",
    advice="If you have changed the key, run 'pvecm updatecerts' on that node",
    rounds=SELDOM,
    quiet=Quiet.RUN,
    lenient=True,
)
def host_key(reading: HostKey, context: Context) -> Faults:
    text = f"its SSH host key is not the one in {reading.file}, so that the other nodes cannot log in"
    yield Fault(text, hint=context.check.advice)
