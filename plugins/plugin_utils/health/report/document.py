# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write a report about a cluster."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ....module_utils.health.check import Policy
from ....module_utils.machine.answer import NodeInfo
from . import model, page
from .advice import advice
from .changes import since


@dataclass(frozen=True)
class Readings:
    """C(nodes), from node_info, and C(facts), about the hardware, are by host. C(usage) is the result of usage_info.

    C(servers): the health of each backup server. C(access): see access.py, None if it was not read.
    C(remarks): the warnings and the accepted problems of the verification.
    """

    nodes: Mapping[str, NodeInfo]
    facts: Mapping[str, Any]
    usage: Mapping[str, Any]
    servers: Mapping[str, Any] = field(default_factory=dict)
    access: Mapping[str, list[str]] | None = None
    policy: Policy = field(default_factory=Policy)
    remarks: Sequence[str] = ()
    # the latest runs, from history_info
    history: Sequence[Mapping[str, Any]] = ()
    undeclared: Mapping[str, list[str]] | None = None

    def data(self, findings: Sequence[str] = (), changes: Sequence[str] = ()) -> dict[str, Any]:
        """Return the JSON format of a report, as of now."""
        now = time.time()
        report = model.build(self.nodes, self.facts, self.usage, findings, changes, now)
        report["backup_servers"] = [{"name": name, **health} for name, health in self.servers.items()]
        report["advice"] = list(dict.fromkeys([*advice(report, self.usage, self.policy), *self.remarks]))
        report["access"] = self.access
        report["history"] = list(self.history)
        report["undeclared"] = self.undeclared
        return page.FORMAT.stamp(report)


def report_text(readings: Readings, format: str, findings: Sequence[str], changes: Sequence[str], previous: str) -> str:
    """C(previous): the text of an earlier report to compare with, or empty."""
    data = readings.data(findings, changes)
    before = page.parse(previous)
    data["since"] = {"time": before["time"], "lines": since(before, data)} if before else None
    return page.render(data, format, readings.policy.full_percent)
