# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a run stays within a plan that somebody has approved. It may do less, so that a plan can be resumed."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

from ...module_utils.core.errors import InputError, ProxmoxError
from ..catalog.registry import STEPS
from ..guests.phases import guest, inner_servers
from ..hooks import journal
from ..host.phases import guest_system
from ..inventory import handover
from ..pbs.phases import server_guest
from ..steps.context import Host
from . import artifacts, broader, mismatch, stored
from .approval_rules import GUEST_SYSTEM, RULES, SERVER_GUEST, SET_UP, ApprovedPlan
from .lines import Line, list_nodes
from .page import page

VARIABLE = "pve_plan_approved"
ARTIFACT = artifacts.LIST
PLAN_AGAIN = "Run plan.yml again, and approve the new plan."


def required(host: Host) -> bool:
    return VARIABLE in host.run.variables or ARTIFACT in host.run.variables


def beyond(host: Host, lines: Sequence[Line]) -> list[Line]:
    """Return the lines that the approved plan of this run does not allow."""
    return unapproved(lines, [one for one in _read(host, lines) if not _outdated(host, one)])


def read_nodes(host: Host) -> dict[str, str]:
    """Return the approved nodes of new guests by VMID. A plan that cannot be read is reported with the comparison."""
    if not required(host) or host.run.variables.get("__pve_planning"):
        return {}
    try:
        return list_nodes(_read(host, ()))
    except ProxmoxError:
        return {}


def refusal(host: Host, lines: Sequence[Line]) -> list[str]:
    """The lines of the error, if there is one."""
    extra = beyond(host, lines)
    heading = f"{VARIABLE}: the approved plan does not have the following. {journal.describe_changes()}"
    if not extra and VARIABLE not in host.run.variables and artifacts.is_of_another_commit(host.run.variables):
        # the checksum of a hook does not cover its roles, files and variables
        extra = [one for one in lines if STEPS[one["id"]].opaque]
        heading = "The project has another commit than in the plan, so its hooks may do other things."
        heading += f" {journal.describe_changes()}"
    return [heading, *explained(host, extra, lines), PLAN_AGAIN] if extra else []


def explained(host: Host, extra: Sequence[Line], lines: Sequence[Line]) -> list[str]:
    """Return the page of the refused lines, and the values in which they differ from approved ones."""
    return [*page(extra), *mismatch.describe(extra, ApprovedPlan(_read(host, lines)))]


def _outdated(host: Host, one: Line) -> bool:
    """The line for a new guest stands for all changes inside it, as long as the inventory says the same."""
    if one["id"] == SERVER_GUEST:
        entry = inner_servers.entry_of(host.run, one["host"])
        return not entry or _differs(one["new"], server_guest.summary(host.run, one["host"], entry))
    if (one["id"], one["action"]) != (GUEST_SYSTEM, SET_UP):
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
        content = json.loads(Path(path).expanduser().read_bytes()) if from_file else artifacts.read(variables, now)
        return stored.read(content, source)
    except OSError as error:
        raise InputError(f"{source} cannot be read: {error.strerror}.") from None
    except ValueError:
        raise InputError(
            f"{source} is not a plan.", hint="Write one with plan.yml and -e pve_plan_file=FILE."
        ) from None


def unapproved(lines: Sequence[Line], approved: Sequence[Line]) -> list[Line]:
    """Return the lines that no rule allows, in any of their wordings."""
    plan = ApprovedPlan(approved)
    return [one for one in lines if not _is_allowed(plan, one)]


def _is_allowed(plan: ApprovedPlan, one: Line) -> bool:
    return any(rule(plan, wording) for wording in broader.wordings(one) for rule in RULES)
