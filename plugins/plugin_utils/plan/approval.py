# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a run stays within a plan that somebody has approved. It may do less, so that a plan can be resumed."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...module_utils.core.errors import InputError
from ...module_utils.resources.guests import creation
from ..phases import guest, guest_system, inner_servers, server_guest
from ..phases.context import Host
from ..phases.registry import STEPS
from ..validation import handover
from . import artifacts, former, pending
from .lines import Line, complete
from .page import page

VARIABLE = "pve_plan_approved"
ARTIFACT = artifacts.LIST
SET_UP = "set up"
SERVER_GUEST = "server_guest.create"
# What an interrupted run leaves to the next one
_RESUMING = ("finish", "complete", "arm")
# The installation adds and disables it
_ADDED_SOURCE = re.compile(r"/etc/apt/sources\.list\.d/(pve|pbs)-enterprise\.(list|sources)")
# The test backup of a storage leaves nothing behind
_PROVING = "backup.tests"
_CREATING = ("create", "recreate", "join", "add")


def required(host: Host) -> bool:
    return VARIABLE in host.run.variables or ARTIFACT in host.run.variables


def refusal(host: Host, lines: Sequence[Line]) -> list[str]:
    """The lines of the error, if there is one."""
    extra = unapproved(lines, [one for one in _read(host, lines) if not _outdated(host, one)])
    heading = f"{VARIABLE}: the approved plan does not have the following. Nothing was changed."
    if not extra and VARIABLE not in host.run.variables and artifacts.is_of_another_commit(host.run.variables):
        # the checksum of a hook does not cover its roles, files and variables
        extra = [one for one in lines if STEPS[one["id"]].opaque]
        heading = (
            "The project has another commit than in the plan, so its hooks may do other things. Nothing was changed."
        )
    return [heading, *page(extra), "Run plan.yml again, and approve the new plan."] if extra else []


def _outdated(host: Host, one: Line) -> bool:
    """The line for a new guest stands for all changes inside it, as long as the inventory says the same."""
    if one["id"] == SERVER_GUEST:
        entry = inner_servers.entry_of(host.run, one["host"])
        return not entry or _differs(one["new"], server_guest.summary(host.run, one["host"], entry))
    if (one["id"], one["action"]) != ("guest_system.system", SET_UP):
        return False
    wanted = {guest.host_name(system): guest_system.content(system) for system in guest.items(host).hosts}
    return _differs(one["new"], wanted.get(one["host"]))


def _differs(approved: object, wanted: object) -> bool:
    """A resumed run has no line from which the texts of an artifact could have been restored."""
    return bool(handover.restored(approved, wanted) != wanted)


def _read(host: Host, now: Sequence[Line]) -> list[Line]:
    variables = host.run.variables
    from_file = VARIABLE in variables
    path = host.values.get(VARIABLE, "")
    source = f"{VARIABLE}: '{path}'" if from_file else ARTIFACT
    try:
        found = json.loads(Path(path).expanduser().read_bytes()) if from_file else artifacts.read(variables, now)
    except OSError as error:
        raise InputError(f"{source} cannot be read: {error.strerror}.") from None
    except ValueError:
        found = None
    if not isinstance(found, list) or not all(map(_is_line, found)):
        raise InputError(f"{source} is not a plan.", hint="Write one with plan.yml and -e pve_plan_file=FILE.")
    return list(map(complete, found))


def _is_line(one: object) -> bool:
    if not isinstance(one, dict) or not {"host", "change", "kind", "effects"} <= one.keys():
        return False
    kinds = {"effects": list, "old": dict, "new": dict, **dict.fromkeys(("host", "change", "subject", "action"), str)}
    return all(isinstance(one[key], kind) for key, kind in kinds.items() if key in one)


def unapproved(lines: Sequence[Line], approved: Sequence[Line]) -> list[Line]:
    by_subject: dict[str, list[Line]] = {}
    for one in approved:
        by_subject.setdefault(one["subject"], []).append(one)
    begun = {one["host"] for one in approved if one["kind"] == "change"}
    rebooting = {one["host"] for one in approved if (one["kind"], one["action"]) == ("change", "reboot")}
    founded = {(one["host"], one["step"]) for one in approved if one["id"] in STEPS and STEPS[one["id"]].founds}
    set_up = [one for one in approved if one["action"] == SET_UP]
    systems = {one["host"] for one in set_up if one["id"] in ("guest_system.system", SERVER_GUEST)}

    servers = {one["host"] for one in set_up if one["id"] == SERVER_GUEST}

    def allowed(now: Line) -> bool:
        place = now["host"], now["step"]
        # these change nothing, and hide no change
        if (now["kind"] == "unknown" and (now["action"] or now["id"] == _PROVING)) or now["action"] == pending.ACTION:
            return True
        if (now["kind"], now["id"]) == ("unknown", "backup_server.mounts") and now["host"] in servers:
            return True
        # the reason for the one reboot of a new node depends on where its installation was interrupted
        if now["action"] == "reboot" and place in founded and now["host"] in rebooting:
            return True
        if now["kind"] == "change" and not now["effects"]:
            if now["action"] == "arm" or (now["action"] in _RESUMING and now["host"] in begun):
                return True
            if now["host"] in systems and now["action"] != SET_UP:
                return True
            if place in founded and (not now["new"] or _ADDED_SOURCE.fullmatch(now["subject"])):
                return True
            # the packages have brought their own versions of files
            now = {**now, "old": {}} if place in founded and now["action"] == "change" else now
        return any(_covers(one, now) for key in (now["subject"], now["change"]) for one in by_subject.get(key, ()))

    return [one for one in lines if not any(map(allowed, former.wordings(one)))]


def _covers(approved: Line, now: Line) -> bool:
    step = STEPS[now["id"]]
    # any node may speak for the cluster
    anywhere = (step.anywhere or (step.once and not step.delegates)) and approved["id"] == now["id"]
    if approved["kind"] != now["kind"] or not (anywhere or approved["host"] == now["host"]):
        return False
    if not set(now["effects"]) <= set(approved["effects"]):
        return False
    # several modules have these words
    if now["action"] in ("apply", "set") and approved["id"] in STEPS and STEPS[approved["id"]].module != step.module:
        return False
    if not approved["action"]:
        return approved["change"] == now["change"]
    if approved["action"] in _CREATING and now["action"] == "update":
        now = _without_mark(now)
        kept = now["old"].keys() <= now["new"].keys()
        return kept and approved["name"] == now["name"] and _within(now["new"], approved["new"])
    same = (approved["action"], approved["name"]) == (now["action"], now["name"])
    dropped = all(key in now["new"] or (key in approved["old"] and key not in approved["new"]) for key in now["old"])
    if now["action"] in _CREATING:
        # the certificate of a new backup server does not exist yet
        found = {"fingerprint"} - approved["new"].keys() if step.id == "backup.storages" else set()
        return same and {key: value for key, value in now["new"].items() if key not in found} == approved["new"]
    return same and dropped and _within(now["new"], approved["new"]) and _within(now["old"], approved["old"])


def _without_mark(one: Line) -> Line:
    """The last step of a guest's creation takes a line out of its notes."""
    notes = one["old"].get("description")
    if not isinstance(notes, str) or not creation.is_marked(notes, one["name"]):
        return one
    old, new = dict(one["old"]), dict(one["new"])
    del old["description"]
    if new.get("description") == creation.unmarked(notes):
        new.pop("description", None)
    return {**one, "old": old, "new": new}


def _within(part: Mapping[str, object], whole: Mapping[str, object]) -> bool:
    return all(key in whole and whole[key] == value for key, value in part.items())
