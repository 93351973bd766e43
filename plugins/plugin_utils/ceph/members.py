# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the members of a cluster report of Ceph."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ...module_utils.machine.answer import CephInfo, DaemonInfo, DaemonKind, NodeInfo
from ..steps.membership import lacks_quorum

# As node_info names incomplete ones
_SINGULAR = {"mons": "mon", "mgrs": "mgr", "mds": "mds", "rgw": "rgw"}


class Members:
    """C(nodes) are the results of node_info by host, empty for those that did not answer. C(ceph): their parts on Ceph."""

    def __init__(self, nodes: Mapping[str, NodeInfo], ceph: Mapping[str, CephInfo]) -> None:
        self.nodes: dict[str, NodeInfo] = {
            host: {**node, "ceph": ceph.get(host, {})} if node else node for host, node in nodes.items()
        }
        read = {host: node["hostname"] for host, node in nodes.items() if node and ceph.get(host)}
        # without /etc/pve, a node cannot tell whether there is a Ceph cluster
        self.unmounted = [host for host in read if ceph[host]["initialized"] is None]
        self.names = {host: name for host, name in read.items() if host not in self.unmounted}
        self.ceph = {host: ceph[host] for host in self.names}
        self.silent = [host for host in nodes if host not in read]
        # their /etc/pve is read-only, whatever the quorum of their monitors
        self.read_only = [host for host, node in nodes.items() if node and lacks_quorum(node)]
        self.initialized = [host for host, one in self.ceph.items() if one["initialized"]]
        self.incomplete = self._incomplete("mons")

    def _incomplete(self, kind: DaemonKind) -> list[str]:
        return [host for host, one in self.ceph.items() if (one.get("incomplete") or {}).get(_SINGULAR[kind])]

    def answering(self, hosts: Sequence[str]) -> list[str]:
        """Those hosts that can tell whether there is a Ceph cluster."""
        return [host for host in hosts if host in self.names]

    def unsettled(self, kind: DaemonKind, hosts: Sequence[str]) -> list[str]:
        """Those hosts whose daemon does not run yet, or is incomplete."""
        settled = set(self.with_daemon(kind)) - set(self._incomplete(kind))
        return [host for host in hosts if host not in settled]

    def remedy(self, kind: DaemonKind, host: str) -> str:
        """Return the verb for what an unsettled daemon needs."""
        rows = (self.ceph[host].get("incomplete") or {}).get(_SINGULAR[kind]) or ()
        missing = {part for row in rows for part in row.get("missing", ())}
        if not missing:
            # a monitor that is out of quorum
            return "repair" if host in self.with_daemon(kind) else "create"
        if "store" in missing:
            return "create"
        if missing == {"enabled unit"}:
            return "enable"
        if "running unit" in missing and missing <= {"running unit", "enabled unit", "seen by Ceph"}:
            return "start"
        return "repair"

    def daemons(self, kind: DaemonKind) -> dict[str, DaemonInfo]:
        """{node name: daemon}, as the best informed member reports them."""
        if not self.ceph:
            return {}
        known = max(self.ceph.values(), key=lambda ceph: (ceph["answers"], len(ceph[kind])))
        return {entry.get("host") or entry["name"]: entry for entry in known[kind]}

    def with_daemon(self, kind: DaemonKind) -> list[str]:
        known = self.daemons(kind)
        return [host for host, name in self.names.items() if name in known]

    def in_quorum(self) -> list[str]:
        known = self.daemons("mons")
        return [host for host, name in self.names.items() if known.get(name, {}).get("in_quorum")]
