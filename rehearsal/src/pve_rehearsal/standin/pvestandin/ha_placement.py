"""Where the HA manager runs a service, with the basic scheduler (select_service_node in PVE/HA/Manager.pm, PVE/HA/Rules/)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from . import ha, paths, pvefiles, resources
from .text import truth


class Placement:
    """C(status): that of the manager. C(others): the node of each running guest that is not a service."""

    def __init__(
        self, rules: Iterable[ha.Rule], status: Mapping[str, Any], others: Callable[[], Iterable[str]] = tuple
    ) -> None:
        self.rules, self.others = list(rules), others
        self.services: dict[str, dict[str, Any]] = status.get("service_status", {})
        self.online = {node for node, state in status.get("node_status", {}).items() if state == "online"}

    def bundle(self, service: str) -> set[str]:
        """The service and all that a chain of positive rules ties to it."""
        found = {service}
        for _pass in self.rules:
            found.update(*(one.resources for one in self.rules if one.affinity == "positive" and one.resources & found))
        return found

    def opponents(self, service: str) -> set[str]:
        """A negative rule extends to the bundle on either side, but not to both at once."""
        found: set[str] = set()
        own = self.bundle(service)
        for rule in (one for one in self.rules if one.affinity == "negative" and one.resources & own):
            for other in rule.resources - own:
                found |= self.bundle(other) if service in rule.resources else {other}
        return found

    def nodes(self, service: str) -> tuple[set[str], set[str]]:
        """The online nodes that its node affinity allows, and those of them with the highest priority."""
        ranks, own = dict.fromkeys(self.online, -1), self.bundle(service)
        for rule in (one for one in self.rules if not one.affinity and one.resources & own):
            ranks = {node: rule.nodes.get(node, -1) for node in self.online if node in rule.nodes or not rule.strict}
        return set(ranks), {node for node in ranks if ranks[node] == max(ranks.values())}

    def used(self, service: str) -> list[str]:
        """The online nodes that a service occupies; the target of a migration comes last."""
        entry = self.services.get(service)
        if entry is None or entry["state"] in ("stopped", "disabled", "request_start"):
            return []
        return [str(node) for node in (entry["node"], entry.get("target")) if node in self.online]

    def select(self, service: str, *, failback: bool = True) -> str:
        """Its present node if there is no other."""
        here, home = str(self.services[service]["node"]), self.services[service].get("maintenance_node")
        allowed, best = self.nodes(service)
        taken = {node for other in self.opponents(service) for node in self.used(other)}
        friends = Counter(node for other in self.bundle(service) - {service} for node in self.used(other)[-1:])
        if not failback and here in allowed and (here in friends or here not in taken):
            return here
        best -= taken
        if shared := best & friends.keys():
            best = {min(shared, key=lambda node: (-friends[node], node))}
        if home in best:
            return str(home)
        if here in best or not best:
            return here
        load = Counter(node for other in self.services for node in self.used(other))
        load.update(self.others() if len(best) > 1 else ())
        return min(best, key=lambda node: (load[node], node))

    def blockers(self, service: str, node: str) -> list[dict[str, str]]:
        """What forbids a requested migration (PVE/HA/Helpers.pm). Here, stopped services count, too."""
        if node not in self.online or paths.release()[0] < 9:
            return []
        allowed, best = self.nodes(service)
        found = (
            [] if node in (best if fails_back(service) else allowed) else [{"sid": service, "cause": "node-affinity"}]
        )
        for other in sorted(self.opponents(service) & self.services.keys()):
            if self.services[other]["node"] == node == self.services[other].get("target", node):
                found.append({"sid": other, "cause": "resource-affinity"})
        return found


def fails_back(service: str) -> bool:
    section = ha.read(ha.RESOURCES).ids.get(service, {})
    group = ha.read(ha.GROUPS).ids.get(section.get("group", ""), {})
    return truth(section.get("failback", 1)) and not truth(group.get("nofailback"))


def current() -> Placement:
    """The manager drops rules that contradict each other."""
    sections, status = ha.read(ha.RULES), ha.manager_status()
    dropped = ha.problems(sections)

    def others() -> list[str]:
        return [
            known["node"]
            for vmid, known in pvefiles.guests().items()
            if paths.release()[0] >= 9
            and f"{ha.TYPES[known['type']]}:{vmid}" not in status["service_status"]
            and resources.guest(vmid, known)["status"] == "running"
        ]

    return Placement((rule for name, rule in ha.rules(sections).items() if name not in dropped), status, others)
