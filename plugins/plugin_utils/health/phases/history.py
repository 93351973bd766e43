# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/history.yml. Every node is asked, because some may be down or without quorum."""

from __future__ import annotations

from ....module_utils.health.history_options import HistoryOptions
from ...steps.context import Host
from ...steps.model import Call, Note, Phase, Problem, Work
from ..report import history

PHASE = Phase("history", compared=False, run_by="playbooks/history.yml")


def _wanted(host: Host) -> str:
    return str(host.values.get("pve_history_object") or "")


@PHASE.step("history_info", reads=True)
def read(host: Host) -> Work:
    runs = host.values["pve_history_runs"]
    if runs < 1:
        yield Problem(f"{host.name}: pve_history_runs: expected at least 1, found {runs}.")
    yield Call(host.values.fill("pve_history", HistoryOptions))


@PHASE.step(reads=True)
def page(host: Host) -> Work:
    answers = [host.run.host(name).answer("history.read") for name in host.run.play]
    answers = [one for one in answers if "runs" in one]
    if not answers:
        yield Problem("The history cannot be read, because no node answers.")
        return
    best = max(answers, key=lambda one: (one["quorate"], one["total"]))
    yield from map(Note, history.page(best, _wanted(host)))
