# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where messages go, and whether anybody would hear of a failed backup."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.access.users import User
from ....module_utils.alerts import options
from ....module_utils.backups.jobs import BackupJob
from ....module_utils.core.findings import Finding
from ....module_utils.datacenter.notifications import NotificationMatcher, NotificationTarget
from ....module_utils.definitions.resource import Resource
from ....module_utils.health.known import mistakes
from ....module_utils.pbs.resources.notifications import ServerMatcher, ServerTarget
from ...common.findings import Place
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import readable
from .. import hearing
from ..routes import MATCHER, Routes

_ROUTES = ("pve_alerts_mailto", "pve_alerts_webhooks", "pve_alerts_severities")
_USUAL = {25: "starttls", 465: "tls", 587: "starttls", 6514: "tls"}


def _routes(host: Host) -> Routes:
    return Routes(*([one for one in host.get(name, ()) if one is not None] for name in _ROUTES))


def values(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        if (url := host.get("pve_alerts_heartbeat")) and (problem := options.url_problem(url)):
            yield host.place("pve_alerts_heartbeat").finding(problem)
        yield from (replace(finding, host=host.name) for finding in _routes(host).problems())


def _sides(inventory: Inventory) -> Iterator[tuple[Host, Resource, Resource]]:
    yield from ((host, NotificationTarget(), NotificationMatcher()) for host in inventory)
    yield from ((host, ServerTarget(), ServerMatcher()) for host in inventory.servers.values())


def names(inventory: Inventory) -> Iterator[Finding]:
    """Each run would change such an item twice."""
    for host, targets, matchers in _sides(inventory):
        routes = _routes(host)
        taken = [(targets, routes.names()), (matchers, [MATCHER])] if routes else []
        for resource, own in taken:
            for name in (one["name"] for one in readable(host, resource).values() if one["name"] in own):
                place = host.place(f"{resource.variable}[{name}]")
                yield place.finding("the role pve_alerts manages this name", "Remove the item, or rename it")


def severities(inventory: Inventory) -> Iterator[Finding]:
    """Unlike the level of a log, a severity does not include the higher ones."""
    for host in inventory.all():
        routes = _routes(host)
        if routes and routes.severities and "error" not in routes.severities:
            problem = "only the listed severities are sent, and error is not among them"
            yield host.place("pve_alerts_severities").finding(problem, "Add error", warning=True)


def encryption(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        relay = host.get("pve_alerts_relay", {})
        yield from _of_port(
            host.place("pve_alerts_relay.security"), relay.get("port"), relay.get("security", "starttls")
        )
        for place, server in host.items("pve_alerts_syslog"):
            yield from _of_port(place.inside("protocol"), server.get("port"), server.get("protocol", "tcp"))
    for host, targets, _matchers in _sides(inventory):
        for target in readable(host, targets).values():
            place = host.place(f"{targets.variable}[{target['name']}].mode")
            # without a mode, an existing target keeps its own
            if "mode" in target:
                yield from _of_port(place, target.get("port"), target["mode"])


def _of_port(place: Place, port: int | None, chosen: str) -> Iterator[Finding]:
    """Client and server have to agree on whether a connection begins with TLS."""
    usual = _USUAL.get(port or 0)
    if usual and (usual == "tls") != (chosen == "tls"):
        yield place.finding(f"port {port} usually needs {usual}, not {chosen}", f"Set it to {usual}", warning=True)


def _hears(host: Host, targets: Resource, matchers: Resource, event: Mapping[str, str]) -> bool:
    routes = _routes(host)
    own = list(readable(host, matchers).values())
    known = {one["name"]: one for one in readable(host, targets).values()}
    root = readable(host, User()).get("root@pam", {}).get("email")
    if root and not routes and not any(one["name"] == "default-matcher" for one in own):
        own.append({"target": ["mail-to-root"]})
    return (bool(routes) and "error" in routes.severities) or hearing.reaches(own, known, event)


def _legacy(job: Mapping[str, Any]) -> bool:
    return bool(job.get("mailto")) and job.get("notification_mode") != "notification-system"


def failed_backups(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        jobs = [job for job in readable(host, BackupJob()).values() if job.get("enabled") is not False]
        event = {"type": "vzdump", "hostname": host.get("pve_host_name", "")}
        sides = NotificationTarget(), NotificationMatcher()
        unheard = [
            job["id"] for job in jobs if not (_legacy(job) or _hears(host, *sides, event | {"job-id": job["id"]}))
        ]
        if unheard and not host.broken:
            problem = f"the inventory names nobody who would hear of a failure of {', '.join(unheard)}"
            yield host.place("pve_backup_jobs").finding(
                problem, "Set pve_alerts_mailto or pve_alerts_webhooks", warning=True
            )


def silent_servers(inventory: Inventory) -> Iterator[Finding]:
    """The declaration is in the variables of the nodes, where the servers do not see it."""
    if not any(map(_routes, inventory)):
        return
    for host in (one for one in inventory.servers.values() if one.name in inventory.installed_servers):
        if not (host.broken or _hears(host, ServerTarget(), ServerMatcher(), {"type": "verify"})):
            problem = "not set for this backup server, so nobody would hear of its failed jobs"
            hint = "Move pve_alerts_* to a group that contains the nodes and the backup servers"
            yield host.place("pve_alerts_mailto").finding(problem, hint, warning=True)


def known_problems(inventory: Inventory) -> Iterator[Finding]:
    machines = {host.get("pve_host_name") or host.name.partition(".")[0] for host in inventory.all()}
    for host in inventory.all():
        for finding in mistakes(host.get("pve_verify_known", {}), machines):
            yield replace(finding.inside("pve_verify_known"), host=host.name)


RULES = (values, known_problems, names, severities, encryption, failed_backups, silent_servers)
