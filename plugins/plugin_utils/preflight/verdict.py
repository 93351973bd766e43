# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs all checks and sorts their findings by level."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.core.findings import Finding
from . import interfaces as interface_checks
from . import machine as machine_checks
from . import network as network_checks
from . import packages, pairs, used_disks
from . import rack as rack_checks
from .limits import FAIL, OFF, WARN, Machine, Rules


@dataclasses.dataclass(frozen=True)
class Verdict:
    """C(errors): in the inventory. C(accepted): findings with the reasons for which the inventory accepts them."""

    errors: list[Finding]
    failures: list[Finding]
    warnings: list[Finding]
    accepted: list[tuple[Finding, str]]

    @property
    def passed(self) -> bool:
        return not self.errors and not self.failures

    def as_dict(self) -> dict[str, Any]:
        return {
            "verdict": "pass" if self.passed else "fail",
            "errors": [str(error) for error in self.errors],
            "failures": [_as_dict(finding) for finding in self.failures],
            "warnings": [_as_dict(finding) for finding in self.warnings],
            "accepted": [_as_dict(finding, reason) for finding, reason in self.accepted],
        }


def _as_dict(finding: Finding, reason: str | None = None) -> dict[str, Any]:
    return {
        "host": finding.host,
        "name": finding.path,
        "level": WARN if finding.warning else FAIL,
        "problem": finding.problem,
        "hint": finding.hint,
        "sentence": str(finding),
        "reason": reason,
    }


def machines(
    results: Mapping[str, Mapping[str, Any]],
    ceph_hosts: Sequence[str] = (),
    ceph_fsids: Sequence[str] = (),
    ceph_osds: Mapping[str, str] | None = None,
) -> list[Machine]:
    """From C(facts) and C(probe), the registered results of M(node_facts) and M(node_probe), and C(declared), all by host.

    C(ceph_hosts): all hosts of the inventory with OSDs, even if they are not checked. C(ceph_fsids): the Ceph clusters that they
    report. C(ceph_osds): see C(Machine).
    """
    found = []
    for name, parts in results.items():
        facts, probe = parts.get("facts") or {}, parts.get("probe") or {}
        found.append(
            Machine(
                name,
                facts.get("facts") or {},
                probe.get("probe") or {},
                probe.get("clock"),
                dict(probe.get("declared") or parts.get("declared") or {}),
                problem_of(name, facts) or problem_of(name, probe),
            )
        )
        found[-1].declared.setdefault("name", name.partition(".")[0])
        found[-1].declared["ceph_hosts"] = list(ceph_hosts)
    known = {fsid.lower() for fsid in (*ceph_fsids, *(machine.ask("ceph", "fsid") for machine in found)) if fsid}
    for machine in found:
        machine.ceph_fsid = machine.ask("ceph", "fsid") or (min(known) if len(known) == 1 else None)
        machine.ceph_osds = ceph_osds
    return found


def problem_of(host: str, result: Mapping[str, Any]) -> Finding | None:
    """Why a host could not be read."""
    parts = [str(result.get("msg") or "no result"), *str(result.get("module_stderr") or "").strip().splitlines()[-1:]]
    reason = " ".join(": ".join(parts).split())
    if result.get("unreachable"):
        return Finding("reachable", f"cannot connect over SSH: {reason}", host=host)
    if timeout := result.get("timedout"):
        hint = "The SSH login or a file system such as /etc/pve may hang"
        return Finding("readable", f"no answer within {timeout['period']} s", hint, host)
    if result.get("failed") or not result or "skipped" in result:
        return Finding("readable", f"cannot read this host: {reason}", host=host)
    return None


def judge(found: Sequence[Machine], in_service: Collection[str] = ()) -> Verdict:
    """C(in_service): hosts whose size is only a warning, because this run asks no more of them."""
    sized = {one.name: machine_checks.sizing(one) for one in found if one.facts and one.name in in_service}
    return sort(found, _all(found), sized)


def shortened(verdict: Verdict) -> Verdict:
    """For people to read. Programs get a finding for each pair of hosts."""
    by_reason: dict[str, list[Finding]] = {}
    for finding, reason in verdict.accepted:
        by_reason.setdefault(reason, []).append(finding)
    accepted = [(one, reason) for reason, findings in by_reason.items() for one in pairs.merged(findings)]
    return Verdict(verdict.errors, pairs.merged(verdict.failures), pairs.merged(verdict.warnings), accepted)


def sort(found: Sequence[Machine], findings: Iterable[Finding], mild: Mapping[str, Collection[str]]) -> Verdict:
    """C(findings) are taken once the machines have their limits. C(mild): by host, the checks that only warn by default."""
    rules = {machine.name: _rules(machine) for machine in found}
    errors = list(dict.fromkeys(error for each in rules.values() for error in each.errors))
    verdict = Verdict(errors, [], [], [])
    for finding in dict.fromkeys(findings):
        tolerated = finding.warning or finding.path in mild.get(finding.host, ())
        level = rules[finding.host].level(dataclasses.replace(finding, warning=tolerated))
        if level == OFF:
            continue
        final = dataclasses.replace(finding, warning=level == WARN)
        if reason := rules[finding.host].overrides.get(finding.path):
            verdict.accepted.append((final, reason))
        else:
            (verdict.warnings if final.warning else verdict.failures).append(final)
    return verdict


def _rules(machine: Machine) -> Rules:
    rules = Rules(machine.name, machine.declared.get("requirements") or {}, machine.declared.get("overrides") or {})
    machine.limits = rules.limits
    return rules


def _all(found: Sequence[Machine]) -> Iterator[Finding]:
    for machine in found:
        if machine.problem:
            yield machine.problem
    known = [machine for machine in found if machine.facts]
    for machine in known:
        own = (*machine_checks.CHECKS, *used_disks.CHECKS, *packages.CHECKS, *interface_checks.CHECKS)
        for check in (*own, network_checks.interfaces):
            yield from check(machine)
    for rack_check in (*rack_checks.CHECKS, network_checks.pings, network_checks.latency):
        yield from rack_check(known)
