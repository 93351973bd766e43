# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings of a cluster that do not do what they seem to, for the verification. Guests are read from their files."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ...api.connection import Api
from ...backups.failover import find_lacks
from ...backups.jobs import ReplicationJob
from ...firewall import guest_effect, guest_files, shadows
from ...firewall.lockout import CLUSTER, rules_of
from ...ha.pins import Rules
from ...resources.relations.cluster_state import KnownGuest, LiveState
from ...resources.relations.state import Forecast, LiveItems
from ...view.cluster import ClusterView

_ACTION = re.compile(r"\b(?:ACCEPT|DROP|REJECT)\b")
_LOOSE = re.compile(r"#.*|-+log +\S+|\bdc/")


class _StateInFiles(LiveState):
    def guest(self, vmid: str) -> KnownGuest | None:
        guest = self.view.guests.by_vmid.get(vmid)
        return KnownGuest(self.view.guests.read_settings(guest).settings, is_item=False) if guest else None


def read(api: Api) -> dict[str, Any]:
    view = ClusterView(api)
    firewalls = _read_guest_firewalls(view)
    return {
        "failovers": list(_list_failovers(view)),
        "replicas": [
            [job.id, view.replication.predict_target(job)] for job in view.replication.jobs if not job.leaving
        ],
        "shadowed_rules": list(_list_shadowed_rules(view, firewalls)),
        "cluster_firewall": _is_enabled(view.machine.read("/etc/pve/firewall/cluster.fw") or ""),
        "guest_firewalls": {vmid: _describe_firewall(view, vmid, text) for vmid, text in firewalls.items()},
    }


def _list_failovers(view: ClusterView) -> Iterator[dict[str, Any]]:
    """Yield the HA resources that may be recovered on a node that does not suit them."""
    if not view.ha.resources:
        return
    forecast = Forecast()
    state = _StateInFiles(view.api, forecast, LiveItems(view.api, forecast).items)
    rules = Rules(view.ha.rules, view.nodes.by_name)
    for sid in view.ha.resources:
        guest = view.guests.by_vmid.get(sid.partition(":")[2])
        is_managed = view.ha.get_requested_state(sid) in ("started", "stopped")
        if (
            not (guest and is_managed and view.nodes.is_online(guest.node))
            or guest.vmid in view.replication.losses.guests
        ):
            continue
        lacks = find_lacks(state, sid, state.items(ReplicationJob))
        if reasons := lacks and lacks.select(rules.list_allowed(sid)):
            rule = rules.find_located(sid)
            yield {
                "sid": sid,
                "reasons": list(reasons.values()),
                "rule": rule.title if rule and not rule.is_pin else "",
            }


def _read_guest_firewalls(view: ClusterView) -> dict[str, str]:
    names = set(view.machine.listdir("/etc/pve/firewall"))
    vmids = [vmid for vmid in view.guests.by_vmid if f"{vmid}.fw" in names]
    return {vmid: view.machine.read(f"/etc/pve/firewall/{vmid}.fw") or "" for vmid in vmids}


def _is_enabled(text: str) -> bool:
    return bool(re.search(r"(?im)^\s*enable:\s*[1-9]", text))


def _describe_firewall(view: ClusterView, vmid: str, text: str) -> dict[str, bool]:
    config = view.guests.read_settings(view.guests.by_vmid[vmid])
    lacks_flags = bool(guest_effect.list_undecided(config)) and not guest_effect.is_filtered(config)
    return {"is_enabled": _is_enabled(text), "lacks_flags": lacks_flags}


def _may_shadow(text: str) -> bool:
    """Return whether two lines of a file differ only in their action, so that its rules are worth a call."""
    lines = {_LOOSE.sub("", line) for line in text.splitlines()}
    rules = {" ".join(sorted(line.split())) for line in lines if _ACTION.search(line)}
    return len({tuple(sorted(_ACTION.sub("", rule).lower().split())) for rule in rules}) < len(rules)


def _list_shadowed_rules(view: ClusterView, firewalls: dict[str, str]) -> Iterator[dict[str, Any]]:
    """C(place): V(cluster), or V(node) or V(guest) with its name."""
    lists = {"cluster": (CLUSTER, view.machine.read("/etc/pve/firewall/cluster.fw"))}
    for node in view.nodes.online:
        lists[f"node/{node}"] = f"/nodes/{node}/firewall", view.machine.read(f"/etc/pve/nodes/{node}/host.fw")
    for vmid, own in firewalls.items():
        lists[f"guest/{vmid}"] = guest_files.path(view.guests.by_vmid[vmid]), own
    for place, (path, text) in lists.items():
        if _may_shadow(text or ""):
            for first, rule in shadows.list_pairs(rules_of(view.api.get(f"{path}/rules"))):
                yield {"place": place, "first": first, "rule": rule}
