# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the cluster is healthy, and the report about it."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils.core.errors import ProxmoxError
from ....module_utils.core.findings import first_of
from ....module_utils.guest_config.values import get_switch
from ....module_utils.health import ceph as ceph_health
from ....module_utils.health.check import Consumer, Policy, Severity
from ....module_utils.health.history_options import HistoryOptions
from ....module_utils.health.rows.backups import FutureBackups
from ....module_utils.health.rows.machine import Unread
from ....module_utils.health.sources.machine import bonds_in
from ....module_utils.health.table import Examination
from ....module_utils.machine.answer import CephInfo, NodeInfo
from ...backups.phases import backup
from ...ceph.findings import examine_ceph
from ...ceph.layout import Daemons
from ...ceph.status import first_answer
from ...common import repeats
from ...common.runs import this_run
from ...guests.phases import guest
from ...host.phases import guest_system
from ...inventory import handover
from ...inventory.values import arguments
from ...network.phases import zone_vrfs
from ...resources import tracking
from ...steps import health_policy, members, rejoining
from ...steps.context import SEEN, Data, Host, cached, node_of
from ...steps.membership import select_speakers
from ...steps.model import Call, Phase, Problem, Work
from .. import result_files
from ..findings import examine_cluster
from ..outcome import Outcome, outcome_of
from ..report import access, ages, checks, undeclared
from ..report.change_summary import plan_summary
from ..report.document import Readings, report_text
from ..summary import summary_lines
from . import verify_access, verify_disks, verify_servers, verify_settings

_MOST_IDS = 12
# The default of node_info, and what only the health checks need
_PARTS = [
    "host",
    "packages",
    "cluster",
    "ceph",
    "services",
    "storage",
    "disks",
    "ha",
    "sdn",
    "replication",
    "guest_keys",
    "api",
    "health",
]


def _questions(host: Host) -> Data:
    return {
        "gather": _PARTS,
        "services": [
            *host.values["pve_verify_services"],
            *(["corosync"] if host.values["pve_verify_cluster_name"] else []),
        ],
    }


PHASE, REPORT = (
    Phase("verify", asks=_questions, compared=False),
    Phase("report", applies=lambda host: bool(host.values["pve_report_files"]), compared=False),
)


def _members(host: Host) -> list[Host]:
    return [host.run.host(name) for name in host.values["pve_verify_members"]]


def _answer(host: Host) -> Data:
    """The answer to the comparison, if the run has not outdated it. That has asked for more services."""
    if host.name in host.run.postponed:
        return host.result(SEEN)
    # pve_verify_members may name a node outside --limit
    if not host.run.keeps_readings or "node" not in host.result(SEEN):
        return dict(host.result("__pve_verify"))
    node, asked = host.seen, _questions(host)["services"]
    return {"node": {**node, "services": {name: node["services"][name] for name in asked}}}


def _without_answer(host: Host) -> Data:
    """Stands for the result of a member that nobody has asked. One of the play has become unreachable earlier."""
    if host.name in host.run.variables["ansible_play_hosts_all"]:
        return {"unreachable": True}
    return {"failed": True, "msg": "listed in pve_verify_members, but not a host of this run"}


@cached
def _nodes(host: Host) -> dict[str, NodeInfo]:
    return {one.name: node_of(_answer(one)) for one in _members(host)}


def _skips(host: Host, tag: str) -> bool:
    """Such a run may precede the deployment."""
    return tag in host.run.variables.get("ansible_skip_tags", ())


def _cephs(host: Host) -> dict[str, CephInfo]:
    wanted = host.values["pve_verify_ceph_mons"] and not _skips(host, "ceph")
    return {name: node.get("ceph", {}) for name, node in _nodes(host).items()} if wanted else {}


def _answering(host: Host) -> list[str]:
    return [name for name, node in _nodes(host).items() if node and node["api"]["answers"]]


def _source(host: Host) -> Host:
    speakers = select_speakers(_nodes(host), host.values["pve_verify_cluster_name"])
    answering = [name for name in _answering(host) if name in speakers]
    return host.run.host((answering or list(speakers) or list(_nodes(host)))[0])


def _readings(host: Host) -> Readings:
    facts = {one.name: one.result("__pve_verify_host").get("facts", {}) for one in _members(host)}
    source = _source(host)
    declared = (host.values.get(f"pve_access_{name}") or () for name in ("users", "acls"))
    review = access.review(source.answer("report.accounts"), *declared)
    return Readings(
        _nodes(host), facts, source.result("__pve_verify_used"), verify_servers.healths(host), review, _policy(host)
    )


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


def _policy(host: Host) -> Policy:
    return Policy(
        known=health_policy.known(host),
        full_percent=host.values["pve_alerts_full_percent"],
        backup_age=host.values["pve_alerts_backup_max_age"],
        intact_backup_age=_ages(host).get("backup", ""),
        drill_age=_ages(host).get("drill", ""),
        is_deploying=not verify_servers.on_request(host),
        list_running=partial(_wanted_running, host),
    )


@cached
def _wanted_running(host: Host) -> set[str]:
    """Return the VMIDs of these guests, or their names if they have none. In check mode, site.yml has started none yet."""
    if host.run.check_mode and host.run.variables.get("__pve_site"):
        return set()
    try:
        items = guest.declared(host)
    except ProxmoxError, AnsibleError:
        # the validation reports such an inventory, and the health checks have to work without it
        return set()
    wanted = (one for one in items if get_switch(one, "running") and "running" not in one.get("create_only", ()))
    return {str(one.get("vmid") or one.get("name") or one.get("hostname")) for one in wanted}


def _node_name(host: Host, name: str) -> str:
    return str(_nodes(host).get(name, {}).get("hostname") or host.run.host(name).values["pve_host_name"])


def _examine_nodes(host: Host, consumer: Consumer) -> Examination:
    """In check mode, HA and Ceph may still lack what this run would add."""
    values, nodes, early = host.values, _nodes(host), host.run.check_mode
    guests = [] if early or _skips(host, "ha") else values["pve_verify_ha_guests"]
    # the default of that variable is a template, which sees the absent items, too
    released = {one.get("sid") for one in values.absent("pve_ha_guests")}
    guests = [sid for sid in guests if sid not in released]
    results = {one.name: _answer(one) or _without_answer(one) for one in _members(host)}
    names = {name: _node_name(host, name) for name in nodes}
    examination = Examination(consumer, _policy(host))
    examine_cluster(examination, nodes, values["pve_verify_cluster_name"], guests, results, names)
    if _cephs(host) and not early:
        mons = values["pve_verify_ceph_mons"]
        mgrs = values["pve_ceph_mgrs"] if "pve_ceph_mgrs" in host.run.variables else mons
        wanted = Daemons(mons, mgrs, **values.pick(mds="pve_ceph_mds", rgw="pve_ceph_rgw"))
        accept = [*values.get("pve_ceph_health_accept", ()), *_own_flags(host), *rejoining.list_tolerated_checks(host)]
        examine_ceph(examination, _cephs(host), names, wanted, accept)
    return examination


def _told(host: Host, examination: Examination) -> Outcome:
    has_quorum = any(node["cluster"]["quorate"] for node in _nodes(host).values() if node)
    return outcome_of(examination.problems, has_quorum=has_quorum)


def _health(host: Host) -> list[str]:
    return _told(host, _examine_nodes(host, Consumer.VERIFY)).failures


def _outcome(host: Host, consumer: Consumer) -> Outcome:
    """Return what the table of health finds, and the failures of the tests and queries that the inventory asks for."""
    examination = _examine_nodes(host, consumer)
    verify_servers.examine(host, examination)
    for name, node in _nodes(host).items():
        for bond in bonds_in(node):
            examination.judge(bond, name, node["hostname"], only_warn=not verify_servers.on_request(host))
    verify_access.examine(_members(host), examination)
    verify_disks.examine(host, _members(host), examination)
    others = list(verify_servers.failed_messages(host))
    if not host.run.check_mode:
        others += backup.unproven(host, _nodes(host), skipped=_skips(host, "backup"))
    if own_checks(host):
        readings = _readings(host)
        for reading in (*ages.readings(readings.usage), *verify_settings.readings(host, readings.usage)):
            examination.judge(reading)
        _examine_dates(host, examination, {one["storage"] for one in readings.usage.get("future_backups", ())})
        queried = replace(readings, remarks=_told(host, examination).warnings).data()
        others += map(str, checks.findings(host.values["pve_verify_checks"], queried))
    outcome = _told(host, examination)
    outcome.failures += others
    return outcome


def _examine_dates(host: Host, examination: Examination, reported: Collection[str]) -> None:
    """C(reported): storages for which the cluster has found the same, whose guests' backups are not named again."""
    places = backup.places(host)
    for answer in host.result("__pve_verify_servers").get("results", ()):
        name = answer["item"]
        node = verify_servers.machine_name(host, name)
        if "namespaces" not in answer:
            text = f"cannot look for backups from the future: {answer.get('msg') or 'no answer'}"
            examination.judge(Unread(f"dates {node}", text, {"server": node}, Severity.FAILURE), name, node)
            continue
        for storage, one in zip(places[name], answer["namespaces"], strict=True):
            if one["error"]:
                text = f"cannot look for backups from the future in {one['store']}: {one['error']}"
                examination.judge(
                    Unread(f"dates {node}", text, {"datastore": one["store"]}, Severity.FAILURE), name, node
                )
                continue
            groups = one["future"]
            if storage.name in reported:
                groups = [group for group in groups if group.split("/")[-2] == "host"]
            examination.judge(FutureBackups("datastore", one["store"], groups), name, node)


def _how_to_accept(ids: Sequence[str]) -> list[str]:
    if not ids:
        return []
    return [f"IDs, for advice in docs/health.md or to accept them in {health_policy.KNOWN}: {first_of(ids, _MOST_IDS)}"]


@PHASE.step("pbs_backup_info", reads=True)
def servers(host: Host) -> Work:
    """Proxmox VE lists no file backups, and a node that forges backups may also hide them."""
    for name, storages in backup.places(host).items() if not host.run.variables.get("__pve_site") else ():
        namespaces = [{"store": one.get("datastore"), "ns": one.get("namespace")} for one in storages]
        yield Call({"namespaces": namespaces, "future": True}, on=name)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if not host.run.keeps_readings:
        yield Call(_questions(host))


@PHASE.step("usage_info", reads=True)
def usage(host: Host) -> Work:
    if _source(host) is host:
        max_age = {"backup_max_age": _ages(host)["backup"]} if "backup" in _ages(host) else {}
        yield Call({**max_age, "settings": True})


@PHASE.step("planned_changes", reads=True)
def grants(host: Host) -> Work:
    return verify_access.ask_for_grants(host, _answering(host))


@PHASE.step("resources", reads=True)
def realms(host: Host) -> Work:
    return verify_access.ask_for_realms(host, _answering(host))


@PHASE.step("planned_changes", reads=True)
def disks(host: Host) -> Work:
    return verify_disks.ask(host, _answering(host))


def _have_all_joined(host: Host) -> bool:
    nodes = filter(None, _nodes(host).values())
    if host.values["pve_verify_cluster_name"]:
        return all(node["cluster"]["member"] for node in nodes)
    return all(node["proxmox"]["installed"] for node in nodes)


def _summary(host: Host, outcome: Outcome) -> Iterator[str]:
    if not outcome.failures:
        yield from summary_lines(_nodes(host), _cephs(host))
    yield from verify_servers.summary(host)
    for text in outcome.warnings:
        yield f"Warning: {text}"
    yield from _how_to_accept(outcome.warning_ids)
    yield from outcome.accepted
    for text in outcome.notes:
        yield f"Note: {text}"
    for name in _in_maintenance(host):
        yield f"{name} is in maintenance."
    # the run does not get to its end if all of these guests fail
    if outcome.failures and host.run.variables.get("__pve_site") and guest_system.vmids(host):
        yield from outcome.failures


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    outcome = _outcome(host, Consumer.VERIFY)
    findings = outcome.failures
    early = host.run.check_mode and not _have_all_joined(host)
    if early:
        summary = ["Check mode: some hosts are not part of the cluster yet, so there is nothing to verify."]
    else:
        summary = list(_summary(host, outcome))
    offline = {name: outcome.offline.get(_node_name(host, name)) for name in _nodes(host)}
    passed = early or not findings
    yield Call(
        returns={"findings": findings, "passed": passed, "summary": summary, "ids": outcome.ids, "offline": offline}
    )


@PHASE.decision
def problems(host: Host) -> list[str]:
    found = host.result("__pve_verdict")
    return [*repeats.merged(found["findings"], host.run.nodes), *_how_to_accept(found.get("ids", ()))]


@PHASE.step(reads=True)
def result(host: Host) -> Work:
    found = host.result("__pve_verdict")
    failures = list(found["findings"]) if found and not found["passed"] else []
    for name in host.run.postponed:
        reason = members.describe_absence(host, name)
        text = f"{reason}: all that concerns it is postponed, and the rest is done. Run again when it is back."
        if offline := found.get("offline", {}).get(name):
            failures = [one for one in failures if one != offline]
            text = f"{text} {offline.partition('. ')[2]}".strip()
        yield Problem(text)
    yield from zone_vrfs.list_unfinished(host)
    yield from map(Problem, failures)
    if failures:
        yield from map(Problem, _how_to_accept(found.get("ids", ())))


@cached
def _for_report(host: Host) -> tuple[Readings, list[str]]:
    """Return the readings of a report, and its problems."""
    outcome = _outcome(host, Consumer.REPORT)
    remarks = [*outcome.warnings, *outcome.accepted, *outcome.notes]
    readings = replace(_readings(host), history=_earlier_runs(host), undeclared=_undeclared(host), remarks=remarks)
    return readings, outcome.failures


def all_findings(host: Host) -> list[str]:
    """Return what verify.yml would fail for, also if the tasks that gather a report have stopped halfway."""
    source = _source(host)
    if "guests" in source.result("__pve_verify_used"):
        return _outcome(host, Consumer.VERIFY).failures
    why = "no answer"
    for answer in (source.answer("report.accounts"), *map(source.result, ("__pve_verify_host", "__pve_verify_used"))):
        why = answer.get("msg") or why
    return [*_health(host), f"{source.name}: cannot read guests, storages and backups: {why}"]


def report_data(host: Host, findings: list[str]) -> dict[str, Any]:
    readings = _readings(host)
    if "guests" in readings.usage:
        readings, _failures = _for_report(host)
    else:
        readings = replace(readings, usage={"nodes": [], "guests": [], "storages": [], "errors": []})
    return readings.data(findings)


@REPORT.step("access_info", reads=True)
def accounts(host: Host) -> Work:
    if _source(host) is host and _answering(host):
        yield Call()


@REPORT.step("history_info", reads=True)
def history(host: Host) -> Work:
    if _source(host) is host and _answering(host):
        yield Call(arguments(HistoryOptions, runs=10, changes=3))


def _earlier_runs(host: Host) -> list[dict[str, Any]]:
    """The run that writes the report has no result yet."""
    own = this_run(host.run.variables).id
    return [one for one in _source(host).answer("report.history").get("runs", ()) if one["run"] != own]


@REPORT.step("planned_changes", reads=True)
def objects(host: Host) -> Work:
    """One host asks all that answer."""
    run = host.run
    if host.name != run.play[0]:
        return
    scopes = {name: [tracking.NODE] for name in _answering(host)}
    if scopes:
        scopes[_source(host).name].append(tracking.CLUSTER)
    for name in verify_servers.healths(host):
        scopes.setdefault(name, []).append(tracking.SERVER)
    for name, own in scopes.items():
        yield Call({"steps": [], "tracking": [tracking.survey(run.host(name), scope) for scope in own]}, on=name)


def _undeclared(host: Host) -> dict[str, list[str]] | None:
    answers = host.run.host(host.run.play[0]).answer("report.objects").get("results", ())
    found = {one["item"]: one["undeclared"] for one in answers if "undeclared" in one}
    return undeclared.listing(found) if found else None


def _changes(host: Host) -> list[str]:
    return plan_summary([one for one in host.result("__pve_plan").get("lines", ()) if one["kind"] == "change"])


@REPORT.step(reads=True)
def data(host: Host) -> Work:
    yield from map(Problem, result_files.problems(host))
    readings, failures = _for_report(host)
    report = readings.data(failures, _changes(host))
    yield Call(returns={"report": handover.readable(report)})


@REPORT.decision
def archives(host: Host) -> list[str]:
    return result_files.remote_hosts(host)


@REPORT.step("ansible.builtin.copy", reads=True)
def files(host: Host) -> Work:
    readings, failures = _for_report(host)
    texts = {}
    # Ansible would take the directory of the playbook
    for path in (Path(name).expanduser().resolve() for name in host.values["pve_report_files"]):
        previous = path.read_text(errors="replace") if path.is_file() else ""
        texts[path] = report_text(readings, path.suffix[1:], failures, _changes(host), previous)
    return result_files.calls(host, texts, "Report", "proxmox_report", time.time())
