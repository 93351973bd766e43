# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_drill): a backup is restored beside its guest, booted without a network, and removed."""

from __future__ import annotations

import shlex
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ..api.connection import Api
from ..backups import gaps
from ..backups.catalog import Catalog, reason
from ..backups.saved import Saved
from ..control import power
from ..core import units, wording
from ..core.errors import ProxmoxError
from ..core.findings import Finding, Invalid, expected
from ..core.grouping import collecting
from ..core.reader import require_reader
from ..definitions.changes import refuse
from ..guest_config.guest import KINDS, Guest
from ..guest_config.needs import Needs
from ..history import recording
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from ..view.fit import Obstacle, list_obstacles
from . import choice, probes
from .journal import Drill
from .options import DrilledGuest, DrillOptions
from .restorer import Restorer
from .session import Session, opened
from .space import Layout, Space

# The journal has to fit into a file of pmxcfs
_LONGEST_ERROR = 300
_NO_AGENT = (
    "it was restored and runs, but no guest agent has answered in {seconds} s, so its boot is unproven."
    " Many images have none. Install qemu-guest-agent in the guest, or turn its option agent off"
)


def read_check(text: str | None) -> list[str]:
    """Raises Invalid."""
    try:
        words = shlex.split(text or "")
    except ValueError as error:
        raise Invalid(f"not a command line: {str(error).lower()}") from None
    if text is not None and not words:
        raise expected("a command", text)
    return words


@dataclass(frozen=True)
class Subject:
    vmid: int
    name: str
    item: DrilledGuest
    check: list[str]


def drill_guests(module: Any, options: DrillOptions, api: Api, machine: Machine) -> dict[str, Any]:
    drills = []
    with opened(module, api, machine, "drill") as session, collecting(module.warn) as warn:
        storages = [options.backup_storage] if options.backup_storage else []
        catalog = Catalog(ClusterView(api, machine), storages, choice.list_vmids(options.guests))
        for subject in _subjects(session, catalog, options):
            require_reader()
            recording.announce(f"drill guest {subject.vmid} {subject.name}")
            outcome = _drill(session.restorer, catalog, subject, options, module.check_mode)
            drills.append({"vmid": subject.vmid, "name": subject.name, **outcome})
            if outcome["left_out"]:
                warn(gaps.warning(subject.vmid, f"guest {subject.vmid} {subject.name}".strip(), outcome["left_out"]))
            session.changes.append(
                wording.guest({"action": "drill", "vmid": subject.vmid, "name": subject.name}, "drill")
            )
        errors = [
            f"The drill of guest {one['vmid']} {one['name']} failed: {one['error']}" for one in drills if one["error"]
        ]
        if errors and options.fail:
            raise ProxmoxError("\n".join(errors), drills=drills)
    return {
        "changed": bool(session.changes),
        "changes": session.changes,
        "drills": drills,
        "diff": {"before": {}, "after": {str(one["vmid"]): one["error"] or one["backup"] for one in drills}},
    }


def _subjects(session: Session, catalog: Catalog, options: DrillOptions) -> list[Subject]:
    """Without those whose last drill has passed within C(max_age). Raises Refused."""
    restorer = session.restorer
    names = {vmid: restorer.existing(guest).name for vmid, guest in session.present.items()} if options.guests else {}
    found, findings = [], []
    for number, item in enumerate(options.guests):
        try:
            vmid = choice.vmid_of(item, catalog, names)
            if vmid not in names and not catalog.of(vmid) and not catalog.problems:
                raise Invalid(f"no guest and no backup has the VMID {vmid}")
            try:
                check = read_check(item.check)
            except Invalid as error:
                raise error.inside("check") from None
            found.append(Subject(vmid, item.name or names.get(vmid, ""), item, check))
        except Invalid as error:
            findings.append(error.finding.inside(choice.label(item, number)))
    if found and (why := catalog.view.describe_maintenance(restorer.api.client.node)):
        findings.append(Finding("", why, "End the maintenance first"))
    refuse(findings)
    if options.max_age is None:
        return found
    since, past = time.time() - units.read_age(options.max_age), restorer.journal.read().drills
    fresh = {(vmid, one.name) for vmid, one in past.items() if not one.error and one.time >= since}
    return [one for one in found if (one.vmid, one.name) not in fresh]


def _drill(
    restorer: Restorer, catalog: Catalog, subject: Subject, options: DrillOptions, check_mode: bool
) -> dict[str, Any]:
    """A backup that cannot even be found or read is a result, too."""
    outcome: dict[str, Any] = {
        "backup": None,
        "time": None,
        "size": None,
        "seconds": None,
        "booted": False,
        "left_out": [],
        "error": None,
    }
    node, entry = restorer.api.client.node, None
    try:
        if catalog.problems:
            raise Invalid(catalog.problems[0])
        backup, saved = choice.choose(catalog, subject.vmid, replace(subject.item, name=subject.name))
        outcome |= {"backup": backup.volume, "time": backup.time, "size": backup.size}
        outcome["left_out"] = [str(one) for one in gaps.left_out(saved)]
        layout = Layout.of(saved, options.storages)
        layout, boots = replace(layout, moves={}), probes.can_tell(saved, subject.check)
        space = Space(catalog, checked=options.check_space)
        # the copy gets no network and no devices
        needs = Needs(Guest("", KINDS[saved.type], ""), space=space.measure(backup, saved, layout))
        room = map(Obstacle.as_finding, list_obstacles(catalog.view.fresh(), needs, node, ["maintenance"]))
        for finding in (
            *space.findings(node, backup, saved, layout),
            *room,
            *_obstacles(restorer.api, saved, subject, boots),
        ):
            raise Invalid(finding.problem, finding.hint)
        if not check_mode:
            began = time.monotonic()
            entry = restorer.copy(node, backup, saved, layout, options.spare_vmid)
            outcome["seconds"] = round(time.monotonic() - began, 1)
            if boots:
                power.start(restorer.api, entry.guest)
                probes.await_boot(restorer, entry, subject.check, options.timeout)
                outcome["booted"] = True
    except Invalid as error:
        outcome["error"] = str(error.finding)
    except probes.SilentAgent as error:
        if _has_agent(restorer, subject):
            outcome["error"] = f"it does not boot: {reason(error)}"
        else:
            outcome["error"] = _NO_AGENT.format(seconds=options.timeout)
    except ProxmoxError as error:
        outcome["error"] = f"{'it does not boot' if entry else 'it cannot be restored'}: {reason(error)}"
    if not check_mode:
        _record(restorer, subject, outcome)
    if entry:
        restorer.settle(entry)
    return outcome


def _has_agent(restorer: Restorer, subject: Subject) -> bool:
    """Return whether an agent has answered in an earlier drill of this guest, or answers in the guest itself."""
    last = restorer.journal.read().drills.get(subject.vmid)
    if last and last.name == subject.name and last.booted:
        return True
    view = ClusterView(restorer.api)
    guest = view.guests.by_vmid.get(str(subject.vmid))
    if guest is None or guest.status != "running" or view.nodes.is_offline(guest.node):
        return False
    return probes.agent_answers(restorer.api, guest.path)


def _obstacles(api: Api, saved: Saved, subject: Subject, boots: bool) -> Iterator[Finding]:
    """When memory runs out, the kernel kills the largest process, which is some other VM."""
    if subject.check and not boots:
        yield Finding("", "its check cannot run, because it is a template or has no guest agent")
    if boots and saved.type == "qemu":
        memory = api.get("/nodes/{node}/status")["memory"]
        if (free := int(memory["total"]) - int(memory["used"])) < saved.memory:
            yield Finding(
                "", f"it needs {units.size(saved.memory)} of memory, and {api.client.node} has {units.size(free)} left"
            )


def _record(restorer: Restorer, subject: Subject, outcome: Mapping[str, Any]) -> None:
    now = int(time.time())
    with restorer.journal.edit() as state:
        last = state.drills.get(subject.vmid)
        if not outcome["error"]:
            state.drills[subject.vmid] = Drill(subject.name, now, None, now, outcome["seconds"], outcome["booted"])
        else:
            last = last if last and last.name == subject.name else Drill(subject.name, now)
            state.drills[subject.vmid] = replace(last, time=now, error=outcome["error"][:_LONGEST_ERROR])
