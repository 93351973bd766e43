# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of the verification that ask the backup servers, and those that send test messages."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator

from ....module_utils.alerts.options import NotificationTestOptions
from ....module_utils.health.rows.backups import JobConflict, PinnedStorage
from ....module_utils.health.rows.machine import Unreachable
from ....module_utils.health.sources.machine import bonds_in
from ....module_utils.health.sources.source import Machines
from ....module_utils.health.table import Examination
from ...backups.phases import backup, backup_conflicts
from ...backups.storages import Server
from ...inventory.values import arguments
from ...steps.context import Data, Host, node_of
from ...steps.model import Call, Phase, Work
from ..findings import of_machine, of_server_on_node
from ..report import servers

PHASE = Phase("verify_servers", tags=["verify"], compared=False)


def _names(host: Host) -> list[str]:
    run = host.run
    skipped = "backup_server" in run.variables.get("ansible_skip_tags", ())
    return [] if skipped else [name for name in run.servers if name not in run.postponed]


def on_request(host: Host) -> bool:
    """site.yml and upgrade.yml are judged by their own work, not by last night's jobs."""
    return not (host.run.variables.get("__pve_site") or host.run.variables.get("__pve_upgraded"))


@PHASE.decision
def wanted(host: Host) -> bool:
    return on_request(host) and bool(_names(host) or host.values["pve_verify_notifications"])


@PHASE.step("pbs_info", reads=True)
def health(host: Host) -> Work:
    return (Call({"health": True}, on=name) for name in _names(host))


def _tests(host: Host, names: Iterable[str]) -> Work:
    """From each machine, because each has its own way out."""
    wanted = host.values["pve_verify_notifications"]
    options = arguments(NotificationTestOptions, force=True, on_failure="warn")
    return (Call(options, on=name) for name in names if wanted)


@PHASE.step("notification_test", reads=True, checkable=False)
def node_messages(host: Host) -> Work:
    return _tests(host, (name for name in host.run.play if node_of(host.run.host(name).result("__pve_verify"))))


@PHASE.step("pbs_notification_test", reads=True, checkable=False)
def server_messages(host: Host) -> Work:
    return _tests(host, healths(host))


def _answers(host: Host) -> list[Data]:
    return list(host.answer("verify_servers.health").get("results", ()))


def healths(host: Host) -> dict[str, Data]:
    """Of the servers that have answered."""
    return {one["item"]: one["health"] for one in _answers(host) if "health" in one}


def machine_name(host: Host, name: str) -> str:
    return servers.machine_name(name, healths(host).get(name, {}))


def _read_inventory(host: Host) -> Iterator[object]:
    """Yield the conflicts between the settings of the cluster and those of its servers."""
    for twice in backup_conflicts.list_double_pruning(host):
        yield JobConflict(twice.loss.jobs[0], twice.loss.problem, twice.loss.hint)
    for storage in backup.storages_of(host):
        if storage.item.get("pin") is None and (finding := storage.renewal_problem):
            yield PinnedStorage(storage.name, finding.problem, finding.hint)


def examine(host: Host, examination: Examination) -> None:
    for answer in _answers(host):
        if answer.get("unreachable") or answer.get("msg"):
            reason = f"cannot read the backup server: {' '.join(str(answer.get('msg')).split())}"
            examination.judge(Unreachable(reason), answer["item"], machine_name(host, answer["item"]))
    if healths(host):
        for reading in _read_inventory(host):
            examination.judge(reading)
    for name, found in healths(host).items():
        declared = Server.read(name, host.run.host(name).values)
        offline = [one["name"] for one in found["datastores"] if declared.maintenance(one["name"])]
        node = machine_name(host, name)
        for reading in servers.readings(found, offline, examination.now):
            examination.judge(reading, name, node)
        if "machine" not in found:
            continue
        machine = found["machine"]
        if name in host.values["pve_verify_members"]:
            own = list(of_server_on_node(machine))
        else:
            own = [*of_machine(machine, Machines.SERVERS), *bonds_in(machine)]
        for reading in own:
            examination.judge(reading, name, node, only_warn=True)


def failed_messages(host: Host) -> Iterator[str]:
    tests = (host.answer(f"verify_servers.{kind}_messages") for kind in ("node", "server"))
    for answer in (one for test in tests for one in test.get("results", ())):
        # Not at the top: site.yml has no such answers, and would compile it in every run
        from ....module_utils.alerts import proof

        name = answer["item"]
        yield from proof.sentences(name, answer.get("failures") or {})
        if "tested" not in answer and answer.get("msg"):
            yield f"{name}: cannot send test messages: {answer['msg']}"
        elif answer.get("tested") == []:
            yield f"{name}: no notification target is in use, so nobody would hear of a failure"


def summary(host: Host) -> Iterator[str]:
    now = time.time()
    for name, found in healths(host).items():
        yield from servers.summary(name, found, now)
