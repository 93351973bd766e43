# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where messages go: routes in Proxmox's notifications, the relay and the logs of each machine, and the watch."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ....module_utils.alerts.options import AlertsOptions, NotificationTestOptions, WatchOptions
from ....module_utils.definitions.changes import refuse
from ...host.phases import machines
from ...inventory.values import arguments
from ...steps import health_policy
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work
from ..routes import MATCHER, TO_ROOT, Routes


@dataclass(frozen=True)
class Side:
    """The cluster, or a backup server. C(modules), C(variables): how their names begin."""

    modules: str
    variables: str


OF_CLUSTER = Side("notification", "pve_datacenter_notification")
OF_SERVER = Side("pbs_notification", "pbs_server_notification")


def routes(host: Host) -> Routes:
    found = Routes(*(host.values[f"pve_alerts_{name}"] for name in ("mailto", "webhooks", "severities")))
    refuse([one for one in found.problems() if not one.warning])
    return found


PHASE = Phase("alerts", hosts="machines", applies=machines.wanted(lambda host: routes(host) or _options(host)))


def own_targets(host: Host, side: Side) -> list[Data]:
    return list(host.values.get(f"{side.variables}_targets") or ())


def _to_root(host: Host, side: Side) -> list[Data]:
    """It would send each message a second time, and those about successes, too."""
    listed = any(one.get("name") == TO_ROOT for one in own_targets(host, side))
    return (
        [] if listed else [{"name": TO_ROOT, "type": "sendmail", "disable": not host.values["pve_alerts_mail_to_root"]}]
    )


def make_room(host: Host, config: dict[str, dict[str, Any]], side: Side) -> None:
    """Keeps the state C(overridden) of the user's own lists from removing the routes."""
    if found := routes(host):
        config[f"{side.modules}_target"]["keep"] = [f"{one['type']}:{one['name']}" for one in found.targets()]
        config[f"{side.modules}_matcher"]["keep"] = [MATCHER]


def _routing(host: Host, side: Side, found: Routes) -> Work:
    if found:
        targets = {"config": [*found.targets(), *_to_root(host, side)]}
        yield Call(
            {"config": {f"{side.modules}_target": targets, f"{side.modules}_matcher": {"config": [found.matcher()]}}}
        )


def _speaks(host: Host) -> bool:
    """For the cluster."""
    return host.run.planning or host.name == next((name for name in host.run.play if name in host.run.nodes), None)


@PHASE.step("resources", once=True, leaf=True)
def cluster(host: Host) -> Work:
    return _routing(host, OF_CLUSTER, routes(host)) if _speaks(host) else ()


@PHASE.step("resources", leaf=True)
def server(host: Host) -> Work:
    """On a node, root's mail goes to both products."""
    if machines.is_server(host):
        found = routes(host)
        severities = [one for one in found.severities if one != "unknown" or host.name not in host.run.nodes]
        yield from _routing(host, OF_SERVER, Routes(found.mailto, found.webhooks, severities or found.severities))


def _reporting(host: Host) -> list[str]:
    """The storages whose server has somebody to tell of a failed verification."""
    servers = {name: host.run.host(name) for name in host.run.servers}
    heard = {name for name, one in servers.items() if routes(one) or one.values.get(f"{OF_SERVER.variables}_matchers")}
    return sorted(one["storage"] for one in host.values["pve_backup_storages"] if one["host"] in heard)


def _heartbeat(host: Host) -> str | None:
    """A backup server that requested the URL of a cluster would hide the silence of that cluster."""
    url: str | None = host.values.get("pve_alerts_heartbeat")
    if url and host.name not in host.run.nodes:
        for name in host.run.nodes:
            if host.run.host(name).values.get("pve_alerts_heartbeat") == url:
                return ""
    return url


def _watch(host: Host) -> Any:
    values, heartbeat = host.values, _heartbeat(host)
    if "pve_alerts_watch" not in values and not (routes(host) or heartbeat):
        return None
    options = values.fill(
        "pve_alerts",
        WatchOptions,
        enabled=values.get("pve_alerts_watch", True),
        known=health_policy.known(host),
        heartbeat=heartbeat,
        backup_server=machines.is_server(host) or None,
    )
    if host.name in host.run.nodes:
        options |= arguments(
            WatchOptions,
            services=sorted(values["pve_verify_services"]),
            ceph_accept=values.get("pve_ceph_health_accept", []),
            ceph_flags=sorted(name for name, value in values.get("pve_ceph_flags", {}).items() if value),
            reporting_storages=_reporting(host) if values["pve_backup_storages"] else None,
        )
    return options


def _options(host: Host) -> Any:
    """Empty if there is nothing to do."""
    watch = _watch(host) if host.name in host.run.nodes or machines.is_server(host) else None
    options = host.values.fill("pve_alerts", AlertsOptions, watch=watch)
    if routes(host) or "relay" in options:
        options |= arguments(AlertsOptions, root_mail=True)
    return options


@PHASE.step("node_alerts", leaf=True)
def machine(host: Host) -> Work:
    if options := _options(host):
        yield Call(options)


def _test(host: Host, side: Side) -> Work:
    """Also the user's own targets that depend on the relay."""
    names = routes(host).names()
    if "pve_alerts_relay" in host.values:
        mails = [one for one in own_targets(host, side) if one.get("type") == "sendmail" and not one.get("disable")]
        names += [one["name"] for one in mails if one["name"] != TO_ROOT]
    if names and host.values["pve_alerts_test"]:
        yield Call(arguments(NotificationTestOptions, targets=names))


@PHASE.step("notification_test", once=True, leaf=True, after=["alerts.cluster", "alerts.machine", "resources.cluster"])
def cluster_test(host: Host) -> Work:
    return _test(host, OF_CLUSTER) if _speaks(host) else ()


@PHASE.step("pbs_notification_test", leaf=True, after=["alerts.server", "alerts.machine"])
def server_test(host: Host) -> Work:
    return _test(host, OF_SERVER) if machines.is_server(host) else ()
