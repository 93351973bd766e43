# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The warnings that the table of health has for the data of a report."""

from __future__ import annotations

from ....module_utils.health.check import Consumer, Data, Policy, typed
from ....module_utils.health.problem import sentences
from ....module_utils.health.rows.outlook import Memory, Support
from ....module_utils.health.table import Examination
from . import ages, servers


def advice(report: Data, usage: Data, policy: Policy) -> list[str]:
    examination = Examination(Consumer.REPORT, policy)
    for one in report["support"]:
        examination.judge(typed(Support, one))
    nodes = [node for node in report["nodes"] if node["answers"]]
    examination.judge(Memory([node["memory"] for node in nodes], sum(node["memory_promised"] for node in nodes)))
    for reading in ages.readings(usage):
        examination.judge(reading)
    for server in report["backup_servers"]:
        for reading in servers.readings(server, (), examination.now):
            examination.judge(reading, server["name"], servers.machine_name(server["name"], server))
    found = sentences(one for one in examination.problems if not one.fails and not one.accepted)
    for one in examination.problems:
        # the verification lists the others, with their consequences
        if one.accepted and Consumer.VERIFY in one.check.left_out:
            found.append(one.as_accepted())
    return [text for text in found if text not in report["problems"]]
