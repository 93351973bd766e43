# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where guests run, in one description for two releases: Proxmox VE 8 has HA groups, and Proxmox VE 9 rules.

Rules can also keep guests together or apart. A rule that an upgrade has made of a group keeps its name.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ..core.findings import Finding
from ..definitions.changes import refuse

# Of each node affinity rule: whether it is strict, and whether it avoids its nodes
ON_NODES = {"pin": (True, False), "prefer": (False, False), "exclude": (True, True), "avoid": (False, True)}
AVOIDING = ("exclude", "avoid")
HOW = (*ON_NODES, "together", "apart")
_SID = re.compile(r"(?:vm|ct):[1-9][0-9]+")

Options = dict[str, Any]


def options(
    given: Mapping[str, Any],
    *,
    rules: Collection[str] | None,
    leaving: Collection[str] = (),
    pins: Sequence[Mapping[str, Any]] = (),
) -> dict[str, Options]:
    """The options of the HA modules for C(guests), C(placement) and C(state), of which a missing list is not managed.

    C(rules): names of the existing rules, None where there are groups instead. C(leaving): the guests in absent groups.
    C(pins): further entries, which do not make C(placement) a managed list. Raises C(Refused).
    """
    guests, places, state = given.get("guests"), given.get("placement"), given.get("state") or "merged"
    if not guests and not places and (state != "overridden" or (guests is None and places is None)):
        return {}
    managed, released = _by_presence(guests or ())
    staying, removed = _by_presence(places or ())
    only_removes = removed and not staying and state != "overridden"
    places = None if places is None or only_removes else staying
    refuse([Finding("pve_ha_placement", "an absent entry requires its name") for one in removed if not one.get("name")])
    refuse(findings(places, managed, with_rules=rules is not None))
    pinned, unpinned = _by_presence(pins)
    removed += unpinned
    if rules is None:
        found = by_groups(places, [{"group": None, **one} if one["sid"] in leaving else one for one in managed])
        found["ha_group"]["config"] += [_group(one, managed) for one in pinned]
        homes = {one["guests"][0]: one["name"] for one in pinned}
        for resource in found["ha_resource"]["config"]:
            if resource["sid"] in homes:
                resource["group"] = homes[resource["sid"]]
        found["ha_group"]["config"] += [{"group": one["name"], "state": "absent"} for one in removed]
    else:
        found = by_rules(places, managed, rules)
        found["ha_rule"]["config"] += [{**_rule(one, _name_of_rule(one, rules)), "disable": False} for one in pinned]
        found["ha_rule"]["config"] += [{"rule": _name_of_rule(one, rules), "state": "absent"} for one in removed]
    found["ha_resource"]["config"] += released
    for name, one in found.items():
        one["state"] = "merged" if (guests if name == "ha_resource" else places) is None else state
    return found


def _by_presence(items: Sequence[Mapping[str, Any]]) -> tuple[list[Options], list[Options]]:
    """Return the items that stay, and the absent ones."""
    staying = [dict(one) for one in items if one.get("state") != "absent"]
    return staying, [dict(one) for one in items if one.get("state") == "absent"]


def notes(places: Iterable[Mapping[str, Any]], rules: Collection[str]) -> list[str]:
    """What an upgrade has renamed."""
    names = [(str(one["name"]), _name_of_rule(one, rules)) for one in places]
    return [f"HA group '{name}' is now the rule '{rule}'" for name, rule in names if name != rule]


def findings(
    places: Sequence[Mapping[str, Any]] | None, guests: Sequence[Mapping[str, Any]], *, with_rules: bool
) -> list[Finding]:
    found = [*guest_findings(guests), *placement_findings(places or (), guests)]
    return found if with_rules or found else list(_group_findings(places or (), guests))


def by_groups(places: Sequence[Mapping[str, Any]] | None, guests: Sequence[Mapping[str, Any]]) -> dict[str, Options]:
    """Items by module. Without C(places), guests stay in their groups."""
    return {
        "ha_group": {"config": [_group(one, guests) for one in places or ()]},
        "ha_resource": {"config": list(_resources(places, guests))},
    }


def by_rules(
    places: Sequence[Mapping[str, Any]] | None, guests: Sequence[Mapping[str, Any]], existing: Collection[str] = ()
) -> dict[str, Options]:
    """The same for rules. C(existing): names of the rules that there are."""
    return {
        "ha_resource": {"config": [dict(one) for one in guests]},
        "ha_rule": {"config": [_rule(one, _name_of_rule(one, existing)) for one in places or ()]},
    }


def guest_findings(guests: Sequence[Mapping[str, Any]]) -> Iterable[Finding]:
    names = [str(one.get("sid")) for one in guests]
    for name in sorted(set(names)):
        if not _SID.fullmatch(name):
            yield Finding("pve_ha_guests", f"expected a guest such as vm:100 or ct:101, found {name!r}")
        elif names.count(name) > 1:
            yield Finding("pve_ha_guests", f"{name} is listed twice")


def placement_findings(
    placement: Sequence[Mapping[str, Any]], guests: Sequence[Mapping[str, Any]]
) -> Iterable[Finding]:
    names = [str(one.get("name")) for one in placement]
    managed = {str(one.get("sid")) for one in guests}
    for number, one in enumerate(placement):
        name, how = names[number], one.get("how")
        path = f"pve_ha_placement[{name}]"
        if names.count(name) > 1:
            yield Finding(path, "listed twice")
        if one.get("state") not in (None, "present"):
            yield Finding(f"{path}.state", f"expected present or absent, found {one['state']!r}")
        if how not in HOW:
            yield Finding(f"{path}.how", f"expected one of {', '.join(HOW)}, found {how!r}")
        if how in ON_NODES and not one.get("nodes"):
            yield Finding(f"{path}.nodes", f"required for `{how}`")
        if how in AVOIDING and any(re.search(":0*[1-9]", str(node)) for node in one.get("nodes") or ()):
            yield Finding(f"{path}.nodes", f"priorities are not valid for `{how}`")
        if how in ("together", "apart") and one.get("nodes"):
            yield Finding(f"{path}.nodes", f"not valid for `{how}`")
        wanted = [str(guest) for guest in one.get("guests") or ()]
        least = 2 if how in ("together", "apart") else 1
        if len(set(wanted)) < least:
            yield Finding(f"{path}.guests", f"expected {least} or more guests, found {len(set(wanted))}")
        if strange := sorted(set(wanted) - managed):
            yield Finding(f"{path}.guests", f"not in pve_ha_guests: {', '.join(strange)}")


def _group_findings(placement: Sequence[Mapping[str, Any]], guests: Sequence[Mapping[str, Any]]) -> Iterable[Finding]:
    """What groups cannot express."""
    homes: dict[str, list[str]] = {}
    stays = {str(one["sid"]): one.get("failback") is False for one in guests}
    for one in placement:
        path = f"pve_ha_placement[{one['name']}]"
        if one["how"] in ("together", "apart"):
            hint = "Older releases cannot keep guests together or apart"
            yield Finding(f"{path}.how", f"`{one['how']}` requires Proxmox VE 9", hint)
            continue
        if one["how"] in AVOIDING:
            yield Finding(
                f"{path}.how", f"`{one['how']}` requires Proxmox VE 9.2.6", "Use pin or prefer with the other nodes"
            )
            continue
        for guest in one["guests"]:
            homes.setdefault(str(guest), []).append(str(one["name"]))
        if len({stays[str(guest)] for guest in one["guests"]}) > 1:
            hint = "Before Proxmox VE 9, failback applies to all guests of an entry"
            yield Finding(f"{path}.guests", "guests differ in failback", hint)
    for guest, names in sorted(homes.items()):
        if len(names) > 1:
            hint = "Before Proxmox VE 9, a guest can be in one entry only"
            yield Finding("pve_ha_placement", f"{guest} is in several entries: {', '.join(names)}", hint)


def _resources(
    places: Sequence[Mapping[str, Any]] | None, guests: Sequence[Mapping[str, Any]]
) -> Iterable[dict[str, Any]]:
    homes = {str(guest): one["name"] for one in places or () for guest in one["guests"]}
    for one in guests:
        # failback belongs to the group, and balancing is younger
        values = {name: value for name, value in one.items() if name not in ("failback", "auto_rebalance")}
        # null takes away a group that the guest had
        yield {**values, **({} if places is None else {"group": homes.get(str(one["sid"]))})}


def _group(one: Mapping[str, Any], guests: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    stays = {str(guest["sid"]) for guest in guests if guest.get("failback") is False}
    return {
        "group": one["name"],
        "nodes": list(one["nodes"]),
        "restricted": one["how"] == "pin",
        "nofailback": str(one["guests"][0]) in stays,
        **_comment(one),
    }


def _comment(one: Mapping[str, Any]) -> dict[str, Any]:
    return {"comment": one["comment"]} if "comment" in one else {}


def _name_of_rule(one: Mapping[str, Any], known: Collection[str]) -> str:
    """PVE/HA/Groups.pm, migrate_groups_to_rules: the name of the rule that a group has become."""
    migrated = f"ha-group-{one['name']}"
    return migrated if migrated in known and str(one["name"]) not in known else str(one["name"])


def _rule(one: Mapping[str, Any], name: str) -> dict[str, Any]:
    rule = {"rule": name, "resources": [str(guest) for guest in one["guests"]], **_comment(one)}
    if one["how"] in ON_NODES:
        strict, avoids = ON_NODES[one["how"]]
        located = {"nodes": list(one["nodes"]), "strict": strict, "affinity": "negative" if avoids else "positive"}
        return {**rule, "type": "node-affinity", **located}
    affinity = "positive" if one["how"] == "together" else "negative"
    return {**rule, "type": "resource-affinity", "affinity": affinity}
