# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks the records whether this checkout would undo a commit, in the runs that make no comparison."""

from __future__ import annotations

from ..common import repeats
from ..steps.context import Host
from ..steps.model import Call, Phase, Problem, Work
from ..steps.recovering import is_recovering
from . import tracking

PHASE = Phase("checkout", compared=False, run_by="playbooks/access.yml")
COMPARED = "__pve_compared"
_ASKED = "__pve_checkout_ask"


@PHASE.decision
def unchecked(host: Host) -> bool:
    is_known = bool(host.result(COMPARED)) or _ASKED in host.variables
    return not (is_known or is_recovering(host)) and bool(tracking.read_own_checkout(host.run.own).commit)


@PHASE.step("planned_changes", reads=True)
def ask(host: Host) -> Work:
    """The steps that apply the lists of the cluster write its record."""
    run = host.run
    requests = []
    if host.name in run.nodes:
        requests.append(tracking.recording(host, tracking.NODE, []))
        if host.name == next((name for name in run.play if name in run.nodes), None):
            requests.append({**tracking.recording(host, tracking.CLUSTER, []), "unapproved": True})
    if host.name in run.servers:
        requests.append(tracking.recording(host, tracking.SERVER, []))
    if requests:
        yield Call({"steps": [], "tracking": requests})


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    said = [(name, text) for name in host.run.play for text in host.run.host(name).result(_ASKED).get("refusals", ())]
    yield from (Problem(f"{text}\nNothing was changed.") for text in repeats.once(said))
