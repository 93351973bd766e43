# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the cluster is healthy, and the report about it."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from ...module_utils.health import ceph as ceph_health
from ..ceph.findings import ceph_problems
from ..ceph.layout import Daemons
from ..ceph.status import first_answer
from ..common import repeats
from ..report import access, ages, checks
from ..report.change_summary import plan_summary
from ..report.document import Readings, report_text
from ..validation import handover
from ..verify.findings import cluster_problems, degraded_bonds
from ..verify.summary import summary_lines
from . import backup, guest_system, result_files, verify_servers
from .context import SEEN, Data, Host, cached
from .model import Call, Phase, Problem, Work


def _questions(host: Host) -> Data:
    return {
        "services": [
            *host.values["pve_verify_services"],
            *(["corosync"] if host.values["pve_verify_cluster_name"] else []),
        ]
    }


PHASE, REPORT = (
    Phase("verify", asks=_questions, compared=False),
    Phase("report", applies=lambda host: bool(host.values["pve_report_files"]), compared=False),
)


def _members(host: Host) -> list[Host]:
    return [host.run.host(name) for name in host.values["pve_verify_members"]]


def _answer(host: Host) -> Data:
    """If the plan was empty, nothing has been changed since the comparison. That has asked for more services."""
    if host.name in host.run.postponed:
        return host.result(SEEN)
    if not host.run.idle:
        return dict(host.result("__pve_verify"))
    node, asked = host.result(SEEN)["node"], _questions(host)["services"]
    return {"node": {**node, "services": {name: node["services"][name] for name in asked}}}


@cached
def _nodes(host: Host) -> dict[str, Any]:
    return {one.name: _answer(one).get("node", {}) for one in _members(host)}


def _skips(host: Host, tag: str) -> bool:
    """Such a run may precede the deployment."""
    return tag in host.run.variables.get("ansible_skip_tags", ())


def _cephs(host: Host) -> dict[str, Any]:
    wanted = host.values["pve_verify_ceph_mons"] and not _skips(host, "ceph")
    return {name: node.get("ceph", {}) for name, node in _nodes(host).items()} if wanted else {}


def _answering(host: Host) -> list[str]:
    return [name for name, node in _nodes(host).items() if node and node["api"]["answers"]]


def _source(host: Host) -> Host:
    return host.run.host((_answering(host) or list(_nodes(host)))[0])


def _readings(host: Host) -> Readings:
    facts = {one.name: one.result("__pve_verify_host").get("facts", {}) for one in _members(host)}
    source = _source(host)
    declared = (host.values.get(f"pve_access_{name}") or () for name in ("users", "acls"))
    review = access.review(source.answer("report.accounts"), *declared)
    return Readings(_nodes(host), facts, source.result("__pve_verify_used"), verify_servers.healths(host), review)


@PHASE.decision
def own_checks(host: Host) -> bool:
    """In check mode, this run may still have to create what they look for. Without an API, there is nothing to look at.

    Outside of site.yml, the backups of a healthy cluster are always looked at.
    """
    if host.run.check_mode or not _answering(host):
        return False
    asked = host.values["pve_verify_checks"] or _ages(host)
    return bool(asked or not (host.run.variables.get("__pve_site") or _health(host)))


def _ages(host: Host) -> dict[str, str]:
    """The new guests of site.yml have neither backups nor drills."""
    limits = host.values.pick(backup="pve_verify_backup_max_age", drill="pve_verify_drill_max_age")
    return {} if host.run.variables.get("__pve_site") else limits


def _in_maintenance(host: Host) -> list[str]:
    return sorted({name for node in _nodes(host).values() for name in node.get("maintenance", ())})


def _own_flags(host: Host) -> list[str]:
    ceph = first_answer(_cephs(host).values()) or {}
    return ceph_health.own(ceph, host.values.get("pve_ceph_flags", {}), _in_maintenance(host))


def _health(host: Host) -> list[str]:
    """In check mode, HA and Ceph may still lack what this run would add."""
    values, nodes, early = host.values, _nodes(host), host.run.check_mode
    guests = [] if early or _skips(host, "ha") else values["pve_verify_ha_guests"]
    results = {one.name: _answer(one) for one in _members(host)}
    found = cluster_problems(nodes, values["pve_verify_cluster_name"], guests, results)
    if _cephs(host) and not early:
        mons = values["pve_verify_ceph_mons"]
        mgrs = values["pve_ceph_mgrs"] if "pve_ceph_mgrs" in host.run.variables else mons
        found += ceph_problems(
            _cephs(host),
            names={name: node.get("hostname", "") for name, node in nodes.items()},
            wanted=Daemons(mons, mgrs, **values.pick(mds="pve_ceph_mds", rgw="pve_ceph_rgw")),
            accept=[*values.get("pve_ceph_health_accept", ()), *_own_flags(host)],
        )
    return [str(one) for one in found]


def _findings(host: Host) -> list[str]:
    found = [*_health(host), *verify_servers.problems(host)]
    if verify_servers.on_request(host):
        found += degraded_bonds(_nodes(host))
    if not host.run.check_mode:
        found += backup.unproven(host, _nodes(host), skipped=_skips(host, "backup"))
    if own_checks(host):
        readings = _readings(host)
        found += ages.findings(readings.usage, time.time(), **_ages(host))
        found += _of_servers(host, {one["storage"] for one in readings.usage.get("future_backups", ())})
        found += map(str, checks.findings(host.values["pve_verify_checks"], readings.data()))
    return found


def _of_servers(host: Host, reported: Collection[str]) -> Iterator[str]:
    """C(reported): storages for which the cluster has found the same, whose guests' backups are not named again."""
    places = backup.places(host)
    for answer in host.result("__pve_verify_servers").get("results", ()):
        name = answer["item"]
        if "namespaces" not in answer:
            yield f"{name}: cannot look for backups from the future: {answer.get('msg') or 'no answer'}"
            continue
        for storage, one in zip(places[name], answer["namespaces"], strict=True):
            groups = [
                group for group in one["future"] if storage.name not in reported or group.split("/")[-2] == "host"
            ]
            if one["error"]:
                yield f"{name}: cannot look for backups from the future in {one['store']}: {one['error']}"
            elif groups:
                yield ages.from_the_future(f"{name}: datastore {one['store']}", groups)


@PHASE.step("pbs_backup_info", reads=True)
def servers(host: Host) -> Work:
    """Proxmox VE lists no file backups, and a node that forges backups may also hide them."""
    for name, storages in backup.places(host).items() if not host.run.variables.get("__pve_site") else ():
        namespaces = [{"store": one.get("datastore"), "ns": one.get("namespace")} for one in storages]
        yield Call({"namespaces": namespaces, "future": True}, on=name)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if not host.run.idle:
        yield Call(_questions(host))


@PHASE.step("usage_info", reads=True)
def usage(host: Host) -> Work:
    if _source(host) is host:
        yield Call({"backup_max_age": _ages(host)["backup"]} if "backup" in _ages(host) else {})


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    clustered = host.values["pve_verify_cluster_name"]
    joined = (
        node["cluster"]["member"] if clustered else node["proxmox"]["installed"]
        for node in _nodes(host).values()
        if node
    )
    findings, early = _findings(host), host.run.check_mode and not all(joined)
    if early:
        summary = ["Check mode: some hosts are not part of the cluster yet, so there is nothing to verify."]
    else:
        summary = [] if findings else summary_lines(_nodes(host), _cephs(host))
        summary += ages.left_out(_readings(host).usage.get("guests", ()))
        summary += verify_servers.summary(host)
        summary += [] if verify_servers.on_request(host) else degraded_bonds(_nodes(host))
        summary += [f"{name} is in maintenance." for name in _in_maintenance(host)]
        # the run does not get to its end if all of these guests fail
        summary += findings if findings and host.run.variables.get("__pve_site") and guest_system.vmids(host) else []
    yield Call(returns={"findings": findings, "passed": early or not findings, "summary": summary})


@PHASE.decision
def problems(host: Host) -> list[str]:
    return repeats.merged(host.result("__pve_verdict")["findings"], host.run.nodes)


@PHASE.step(reads=True)
def result(host: Host) -> Work:
    for name in host.run.postponed:
        yield Problem(
            f"{name} is off: all that concerns it is postponed, and the rest is done. Run again when it is back."
        )
    if (found := host.result("__pve_verdict")) and not found["passed"]:
        yield from map(Problem, found["findings"])


def all_findings(host: Host) -> list[str]:
    """Return what verify.yml would fail for, also if the tasks that gather a report have stopped halfway."""
    source = _source(host)
    if "guests" in source.result("__pve_verify_used"):
        return _findings(host)
    why = "no answer"
    for answer in (source.answer("report.accounts"), *map(source.result, ("__pve_verify_host", "__pve_verify_used"))):
        why = answer.get("msg") or why
    return [*_health(host), f"{source.name}: cannot read guests, storages and backups: {why}"]


def report_data(host: Host, findings: list[str]) -> dict[str, Any]:
    readings = _readings(host)
    if "guests" not in readings.usage:
        readings = replace(readings, usage={"nodes": [], "guests": [], "storages": [], "errors": []})
    return readings.data(findings)


@REPORT.step("access_info", reads=True)
def accounts(host: Host) -> Work:
    if _source(host) is host and _answering(host):
        yield Call()


def _changes(host: Host) -> list[str]:
    return plan_summary([one for one in host.result("__pve_plan").get("lines", ()) if one["kind"] == "change"])


@REPORT.step(reads=True)
def data(host: Host) -> Work:
    yield from map(Problem, result_files.problems(host))
    report = _readings(host).data(_findings(host), _changes(host))
    yield Call(returns={"report": handover.readable(report)})


@REPORT.decision
def archives(host: Host) -> list[str]:
    return result_files.remote_hosts(host)


@REPORT.step("ansible.builtin.copy", reads=True)
def files(host: Host) -> Work:
    texts = {}
    # Ansible would take the directory of the playbook
    for path in (Path(name).expanduser().resolve() for name in host.values["pve_report_files"]):
        previous = path.read_text(errors="replace") if path.is_file() else ""
        texts[path] = report_text(_readings(host), path.suffix[1:], _findings(host), _changes(host), previous)
    return result_files.calls(host, texts, "Report", "proxmox_report", time.time())
