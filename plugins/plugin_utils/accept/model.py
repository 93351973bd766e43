# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the stages of accept.yml share. Each has a function C(plan), from the rack to calls, and C(judge), for their answers."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import wraps
from typing import Any, TypeVar

from ...module_utils.core.findings import first_of
from ...module_utils.definitions.option import as_arguments
from ...module_utils.hardware import smart

Data = Mapping[str, Any]
# By step and host: the results of its calls, each with the C(item) of its call
Answers = Callable[[str, str], Sequence[Data]]
Result = TypeVar("Result")
_SHOWN = 6


@dataclass(frozen=True)
class Limits:
    """See C(pve_accept_limits)."""

    network_share: float = 0.7
    network_load: float = 1
    link_mbit: float = 1000
    storage_link_mbit: float = 10000
    link_factor: float = 10
    frame_loss: float = 0.005
    nic_errors: float = 10
    nic_error_share: float = 0.0001
    retransmit_share: float = 0.05
    corosync_ms: float = 5
    corosync_stop_ms: float = 100
    disk_factor: float = 3
    disk_noise_ms: float = 0.2
    disk_nvme_ms: float = 2
    disk_ssd_ms: float = 5
    disk_hdd_ms: float = 50
    disk_stall_ms: float = 1000
    disk_reallocated: float = smart.REALLOCATED
    disk_worn_percent: float = smart.WORN_PERCENT
    pool_mib: float | None = None
    canary_seconds: float = 120
    memory_share: float = 0.75
    link_seconds: float = 10
    ceph_seconds: float = 60
    ha_seconds: float = 300
    boot_seconds: float = 900


@dataclass(frozen=True)
class Settings:
    """The variables C(pve_accept_*), and C(kvm): whether the nodes are expected to have it."""

    limits: Limits = field(default_factory=Limits)
    confirm: str = ""
    with_guests: bool = False
    seconds: int = 10
    burn_in_minutes: int = 0
    port: int | None = None
    storage: str | None = None
    backup_storage: str | None = None
    reset_node: str | None = None
    kvm: bool = True


@dataclass(frozen=True)
class Node:
    """C(seen): the answer of accept_info. C(declared): its C(pve_network_interfaces)."""

    name: str
    seen: Data
    declared: Sequence[Data] = ()
    has_bmc: bool = False
    controller: bool = False

    @property
    def hostname(self) -> str:
        return str(self.seen["hostname"])


@dataclass(frozen=True)
class Rack:
    """C(nodes): those that answer. C(absent): why the others do not take part. C(cluster) is empty if it cannot be read.

    From the inventory: C(networks), C(zones), C(vnets), and the network devices that are C(attached) to guests.
    """

    nodes: Sequence[Node]
    cluster: Data
    settings: Settings = field(default_factory=Settings)
    absent: Mapping[str, str] = field(default_factory=dict)
    networks: Data = field(default_factory=dict)
    attached: Sequence[Data] = ()
    zones: Sequence[Data] = ()
    vnets: Sequence[Data] = ()
    guest_bridge: str = "vmbr0"
    memory: dict[object, Any] = field(default_factory=dict, init=False, compare=False, repr=False)

    @property
    def names(self) -> list[str]:
        return [node.name for node in self.nodes]

    @property
    def cluster_name(self) -> str:
        return str(self.cluster.get("name") or self.nodes[0].hostname)

    @property
    def members(self) -> list[Node]:
        """Those that the cluster has online."""
        return [node for node in self.nodes if self.cluster.get("nodes", {}).get(node.hostname)]

    @property
    def outsiders(self) -> list[str]:
        """Those that answer, but have not joined, or are cut off from corosync."""
        return [node.name for node in self.nodes if not self.cluster.get("nodes", {}).get(node.hostname)]

    @property
    def ceph_nodes(self) -> list[Node]:
        return [node for node in self.members if node.seen["ceph"]]


def cached(function: Callable[[Rack], Result]) -> Callable[[Rack], Result]:
    @wraps(function)
    def once(rack: Rack) -> Result:
        if function not in rack.memory:
            rack.memory[function] = function(rack)
        found: Result = rack.memory[function]
        return found

    return once


@dataclass
class Plan:
    """C(calls): by step and host, the C(arguments) and the C(item) of each call. C(refusal): why the stage must not run."""

    lines: list[str] = field(default_factory=list)
    seconds: float = 0
    tools: list[str] = field(default_factory=list)
    calls: dict[str, dict[str, list[Data]]] = field(default_factory=dict)
    refusal: str = ""

    def call(self, name: str, host: str, options: object, item: str = "") -> None:
        self.calls.setdefault(name, {}).setdefault(host, []).append({"item": item, "arguments": as_arguments(options)})


@dataclass(frozen=True)
class Finding:
    """C(id): node, part and check, such as C(pve2/eno2/vlan), as C(pve_accept_known) has it."""

    id: str
    subject: str
    problem: str
    measured: str = ""
    expected: str = ""
    cause: str = ""

    def __str__(self) -> str:
        values = f": {self.measured}, expected {self.expected}" if self.measured else ""
        cause = f" {self.cause.rstrip('.')}." if self.cause else ""
        return f"{self.subject}: {self.problem.rstrip('.')}{values}.{cause}"


@dataclass
class Series:
    """Measurements of one kind. C(high): more is better. C(noise): a difference up to this means nothing."""

    title: str
    unit: str
    high: bool = False
    limit: float | None = None
    noise: float = 0
    points: list[Data] = field(default_factory=list)

    def add(self, node: str, label: str, value: float, *, bad: bool = False) -> None:
        self.points.append({"node": node, "label": label, "value": value, "bad": bad})


@dataclass
class Outcome:
    """C(checks): how many were made. C(gaps): those that could not be made. C(notes): what else is worth knowing."""

    checks: int = 0
    findings: list[Finding] = field(default_factory=list)
    gaps: list[Finding] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    grids: list[Data] = field(default_factory=list)
    series: list[Series] = field(default_factory=list)
    tables: list[Data] = field(default_factory=list)

    def gap(self, id: str, subject: str, what: str, answer: Data) -> None:
        self.gaps.append(Finding(id, subject, f"{what}: {error_of(answer)}"))

    def table(self, title: str, columns: Sequence[str], rows: Sequence[Sequence[object]]) -> None:
        if rows:
            self.tables.append(
                {"title": title, "columns": list(columns), "rows": [list(map(str, row)) for row in rows]}
            )


def error_of(answer: Data) -> str:
    return " ".join(str(answer.get("error") or answer.get("msg") or "no answer").split())


def answer_to(answers: Answers, step: str, host: str, item: str = "") -> Data:
    """Empty if the call was not made."""
    return next((one for one in answers(step, host) if one.get("item", "") == item), {})


def some(names: Sequence[object]) -> str:
    return first_of(names, _SHOWN)


def load_refusal(rack: Rack) -> str:
    """Why no load may be put on the rack."""
    if rack.settings.with_guests:
        return ""
    hint = "To go on regardless, set pve_accept_with_guests: true"
    if rack.outsiders:
        return f"the cluster does not tell whether guests are running on {some(rack.outsiders)}. {hint}"
    running = [one["title"] for one in rack.cluster["guests"] if one["running"]]
    return f"guests are running: {some(running)}. {hint}" if running else ""
