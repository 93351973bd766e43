# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options of the firewall, of the cluster and of a node: PVE/API2/Firewall/{Cluster,Host}.pm of pve-firewall.

They are the same in Proxmox VE 8.4 and 9.2. A number above 1 as C(enable) of the cluster is the time at which the firewall was
enabled for 60 seconds; Proxmox takes it for 0 afterwards (parse_clusterfw_option in PVE/Firewall.pm). C(trial) uses that.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..core.errors import ApiError, ConnectionLost
from ..core.findings import Finding
from ..core.grouping import some
from ..definitions.changes import outcome
from ..definitions.kinds import BOOL, INT, SET, STR, properties, read_bool
from ..definitions.resource import Field, Item, Resource, Settings
from ..view.cluster import ClusterView
from . import lockout
from .lockout import CLUSTER, FirewallResource
from .reachability import Firewall
from .rule_lists import ClusterRules, NodeRules
from .rules import ACTIONS, LOG_LEVELS

_LIMIT = properties("log limit", {"enable": read_bool, "rate": STR.read, "burst": INT.read}, short="enable")
_WITHOUT_TRIAL = "Set trial: false in pve_firewall_options, and make sure that you can reach the console"
_LOG: dict[str, Any] = {"default": "nolog", "choices": LOG_LEVELS}


class FirewallOptions(FirewallResource, Settings):
    name = "firewall options"
    plural = "firewall options of the cluster"
    module = "firewall_options"
    variable = "pve_firewall_options"
    description = ("Enables or disables the firewall of the cluster, and sets its policies.",)
    notes = (
        "Once the firewall is enabled, incoming traffic is dropped by default. Proxmox itself accepts corosync, and TCP ports 22,"
        " 8006, 3128, 5900 to 5999 and 60000 to 60050 from the nodes' own network and the IP set V(management). Everything else"
        " needs rules, such as Ceph and live migration over another network.",
        "If O(config.policy_out) is V(DROP) or V(REJECT), the nodes also need rules for their own connections, such as to"
        " storage, Ceph, DNS and NTP. SSH, the API and corosync between the nodes still work, except with nftables.",
        "Changes that would lock out the run itself, or cut running guests off, are refused. See O(allow_lockout) and"
        " O(allow_disconnect). The module does not know who else needs access.",
    )
    examples = """
- name: Enable the firewall for a minute
  baremetal.proxmox.firewall_options:
    config: {enable: true, policy_in: DROP, trial: true}

- name: Keep it enabled, over a new connection
  baremetal.proxmox.firewall_options:
    config: {enable: true, policy_in: DROP}
"""

    path = f"{CLUSTER}/options"
    reported = ("trial",)
    fields = (
        Field("ebtables", "Enable rules for layer 2 (ebtables).", BOOL, default=True),
        Field("enable", "Enable the firewall in the whole cluster.", BOOL, default=False),
        Field("log_ratelimit", "Rate limit for log messages. The rate is a value such as V(1/second).", _LIMIT),
        Field(
            "policy_forward",
            "Policy for forwarded traffic that no rule matches. Only used with nftables.",
            default="ACCEPT",
            choices=["ACCEPT", "DROP"],
        ),
        Field("policy_in", "Policy for incoming traffic that no rule matches.", default="DROP", choices=ACTIONS),
        Field("policy_out", "Policy for outgoing traffic that no rule matches.", default="ACCEPT", choices=ACTIONS),
        Field(
            "trial",
            [
                "Enable the firewall for 60 seconds. Proxmox then disables the firewall, unless the module has run again"
                " without O(config.trial) in the meantime.",
                "This has no effect if the firewall is already enabled. A trial is refused if a node uses nftables.",
            ],
            BOOL,
            default=False,
        ),
    )

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """The firewall is enabled after its rules are complete."""
        return {ClusterRules}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        row = dict(api.get(self.path))
        enable = int(row.get("enable") or 0)
        if "enable" in row:
            row["enable"] = int(enable > 0)
        return [{**row, **({"trial": 1} if enable > 1 else {})}]

    def prepare(self, values: Item, present: Item | None) -> Item:
        """A trial starts only where the firewall is disabled, and ends when it is enabled without one."""
        now = present or {}
        confirmed = now.get("trial") and values.get("enable") and "trial" not in values
        needless = values.get("trial") and (not values.get("enable") or (now.get("enable") and not now.get("trial")))
        return {**values, "trial": None} if confirmed or needless else values

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            if change.to_set.get("trial"):
                for problem, hint in self._nftables(api):
                    yield change.finding(
                        "trial", problem, hint, pending=True, awaits=("firewall_node_options: nftables",)
                    )
                if lockout.gets_nftables(api):
                    problem = f"not possible with nftables, which this run enables on node {api.client.node}"
                    yield change.finding("trial", problem, _WITHOUT_TRIAL)

    @staticmethod
    def _nftables(api: Any) -> Iterable[tuple[str, str]]:
        """proxmox-ve-config/src/firewall/cluster.rs: proxmox-firewall takes no time for C(enable), only 0 and 1."""
        for name in ClusterView(api).nodes.addresses:
            with contextlib.suppress(ApiError, ConnectionLost):
                if int(api.get(f"/nodes/{name}/firewall/options").get("nftables") or 0):
                    yield f"not possible with nftables, which node {name} uses", _WITHOUT_TRIAL

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        touched = {"enable", "trial"} & {*change.to_set, *change.to_unset}
        unset = [name for name in change.to_unset if name != "trial"]
        trial = form.pop("trial", "") == "1"
        if touched and "enable" not in unset:
            enable = {**change.present.values, **change.goal.values}.get("enable")
            form["enable"] = "0" if not enable else "2" if trial else "1"
        api.put(self.path, **form, **self.unset(unset), **change.digest)

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        values = outcome(self, changes[0])[1]
        policies = {name: values.get(name) or "ACCEPT" for name in ("policy_out", "policy_forward")}
        policies["policy"] = values.get("policy_in") or "DROP"
        return replace(firewall, on=bool(values.get("enable")), **policies)


class FirewallNodeOptions(FirewallResource, Settings):
    name = "node firewall options"
    plural = "firewall options of a node"
    module = "firewall_node_options"
    variable = "pve_firewall_node_options"
    part = "node"
    description = ("Sets the firewall options of a node.",)
    notes = ("They only apply while the firewall of the cluster is enabled (M(baremetal.proxmox.firewall_options)).",)
    examples = """
- name: Log dropped packets
  baremetal.proxmox.firewall_node_options:
    config: {log_level_in: info, tcpflags: true}
"""

    path = "/nodes/{node}/firewall/options"
    fields = (
        Field("enable", "Enable the firewall on this node.", BOOL, default=True),
        Field("log_level_forward", "Log level for forwarded traffic.", **_LOG),
        Field("log_level_in", "Log level for incoming traffic.", **_LOG),
        Field("log_level_out", "Log level for outgoing traffic.", **_LOG),
        Field("log_nf_conntrack", "Log connection tracking information.", BOOL, default=False),
        Field("ndp", "Accept NDP (IPv6 neighbor discovery).", BOOL, default=True),
        Field(
            "nf_conntrack_allow_invalid",
            "Accept packets that connection tracking considers invalid.",
            BOOL,
            default=False,
        ),
        Field(
            "nf_conntrack_helpers",
            "Protocols with a connection tracking helper.",
            SET,
            choices=("amanda", "ftp", "irc", "netbios-ns", "pptp", "sane", "sip", "snmp", "tftp"),
        ),
        Field("nf_conntrack_max", "Maximum number of tracked connections.", INT, default=262144, limits=(32768, 2**31)),
        Field(
            "nf_conntrack_tcp_timeout_established",
            "Timeout for established TCP connections in seconds.",
            INT,
            default=432000,
            limits=(7875, 2**31),
        ),
        Field(
            "nf_conntrack_tcp_timeout_syn_recv",
            "Timeout for half-open TCP connections in seconds.",
            INT,
            default=60,
            limits=(30, 60),
        ),
        Field("nftables", "Use the nftables-based firewall, which is a technology preview.", BOOL, default=False),
        Field(
            "nosmurfs", "Drop packets that claim to come from a broadcast address (smurf attacks).", BOOL, default=True
        ),
        Field("protection_synflood", "Enable SYN flood protection.", BOOL, default=False),
        Field(
            "protection_synflood_burst", "Number of SYN packets that an address may send at once.", INT, default=1000
        ),
        Field(
            "protection_synflood_rate", "Number of SYN packets per second that an address may send.", INT, default=200
        ),
        Field("smurf_log_level", "Log level for packets that O(config.nosmurfs) drops.", **_LOG),
        Field("tcp_flags_log_level", "Log level for packets that O(config.tcpflags) drops.", **_LOG),
        Field("tcpflags", "Drop packets with illegal combinations of TCP flags.", BOOL, default=False),
    )

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """The firewall is enabled after its rules are complete."""
        return {NodeRules}

    def after(self, api: Any, firewall: Firewall, changes: Sequence[Any]) -> Firewall:
        values = outcome(self, changes[0])[1]
        return lockout.with_node(api, firewall, on=values.get("enable", True), nftables=bool(values.get("nftables")))

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """A guest is wired for one backend when it starts (pve-firewall.adoc)."""
        yield from super().problems(api, changes)
        before, after = outcome(self, changes[0])
        if bool(before.get("nftables")) == bool(after.get("nftables")):
            return
        running = [
            f"{guest.kind.noun} {guest.vmid}" for guest in ClusterView(api).guests.list_running_on(api.client.node)
        ]
        if running:
            problem = f"the firewalls of {some(sorted(running))} only work with the other backend after a restart"
            yield changes[0].finding("nftables", problem, "Shut these guests down and start them again", warning=True)
