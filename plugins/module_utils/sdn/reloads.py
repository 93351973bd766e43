# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What became of the reload on each node. The task that applies SDN succeeds in any case (PVE/API2/Network/SDN.pm).

Its log only shows the nodes that did not start their own task. The output of those tasks is discarded.
"""

from __future__ import annotations

import re

from ..api.connection import Api
from ..core.errors import TaskError
from ..view.cluster import ClusterView

# Seconds by which the clocks of two nodes may differ
_SKEW = 2


def failures(api: Api, upid: str) -> tuple[list[str], list[str]]:
    """Of the nodes that are online, and of the others."""
    _prefix, source, _pid, _pstart, started, *_rest = upid.split(":")
    node, before, found = source, "", {}
    for line in map(str.strip, ClusterView(api).tasks.read_log(upid)):
        if match := re.fullmatch(r"(\S+): reloading network config", line):
            node, before = match[1], ""
        elif "failed: exit code" in line:
            found[node] = f"{line} ({before})" if before else line
        else:
            before = line
    online = set(ClusterView(api).nodes.online)
    for node in sorted(online - set(found)):
        if reason := last_failure(api, node, int(started, 16) - _SKEW):
            found[node] = reason
    texts = {node: f"SDN was applied with errors on {node}: {reason}" for node, reason in sorted(found.items())}
    return [texts[node] for node in texts if node in online], [texts[node] for node in texts if node not in online]


def last_failure(api: Api, node: str, since: int | None = None) -> str | None:
    """Why the newest reload of a node has failed. A token without Sys.Audit does not see these tasks."""
    tasks = ClusterView(api).tasks.list_all(node, typefilter="srvreload", since=since)
    reloads = [task for task in tasks if task.subject == "networking"]
    if not reloads:
        return None
    newest = max(reloads, key=lambda task: (task.began, task.process))
    try:
        if newest.status != "OK":
            api.client.task(newest.upid, api.patience)
    except TaskError as error:
        return error.reason
    return _logged_failure(api, newest.upid)


def _logged_failure(api: Api, upid: str) -> str | None:
    """Return a failure after which the task still ends with OK (PVE/Network/SDN/Dhcp.pm and Frr.pm)."""
    for line in map(str.strip, ClusterView(api).tasks.read_log(upid)):
        if match := re.match(r"Could not run after_configure for DHCP server (\S+)", line):
            return (
                f"the DHCP server dnsmasq@{match[1]} did not start. Read its journal, and check that Debian's own"
                " dnsmasq.service is disabled."
            )
        if line.startswith("restarting frr failed"):
            return line
    return None
