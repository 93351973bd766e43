# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""CRUSH rules, for which Proxmox has no API: Ceph's own commands C(osd crush rule ...) (src/mon/MonCommands.h).

C(create-replicated) and C(create-erasure) succeed for a name that exists, whatever its rule is. No command changes a rule.
Ceph refuses to remove a rule that a pool uses.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...core.findings import Finding, expected, listed, missing
from ...definitions.changes import refuse
from ...definitions.resource import Field, Item, Variant
from . import omissions
from .common import CephResource, other_keys

_TYPES = {1: "replicated", 3: "erasure"}
_CUSTOM = "custom"
_CHOOSE = {"replicated": ("choose_firstn", "chooseleaf_firstn"), "erasure": ("choose_indep", "chooseleaf_indep")}
_TUNING = ("set_choose_tries", "set_chooseleaf_tries")
# CrushWrapper::dump_rule in src/crush/CrushWrapper.cc
_RULE_KEYS = ("rule_id", "rule_name", "type", "steps")
_STEP_KEYS = ("op", "item", "item_name", "num", "type")
_PARTS = "root failure_domain device_class"


class CrushRule(CephResource):
    name = "CRUSH rule"
    plural = "CRUSH rules"
    module = "ceph_crush_rule"
    only_settings = True
    variable = "pve_ceph_crush_rules"
    essentials = {"failure_domain": "one copy per {}", "device_class": "on {} devices"}
    description = (
        "Creates and removes CRUSH rules, which say on which OSDs a pool stores its data.",
        "Ceph cannot change a rule. O(config[].recreate) replaces one that no pool uses.",
    )
    notes = (
        "Rules with several steps are not supported and are left alone.",
        "O(state=overridden) keeps C(replicated_rule) and the rules that Ceph creates for erasure-coded pools.",
    )
    examples = """
- name: Create a rule for each device class
  baremetal.proxmox.ceph_crush_rule:
    config:
      - {name: on_ssd, type: replicated, device_class: ssd}
      - {name: on_hdd, type: replicated, device_class: hdd, failure_domain: rack}

- name: Remove an unused rule
  baremetal.proxmox.ceph_crush_rule:
    config:
      - name: on_hdd
    state: deleted
"""

    path = "CRUSH rules"
    reported = ("pools",)
    key = Field(
        "name",
        "Name of the rule.",
        pattern=r"[A-Za-z0-9_.-]+",
        meaning="a rule name (letters, digits, '_', '.' and '-')",
    )
    discriminator = Field(
        "type", "Type of the pools that can use the rule. Required to create a rule.", choices=["replicated", "erasure"]
    )
    fields = (
        Field("root", "CRUSH bucket that contains the OSDs.", default="default"),
        Field(
            "failure_domain",
            "Type of the CRUSH buckets that each store one replica or chunk, such as V(host), V(rack) or V(osd).",
            default="host",
        ),
        Field("device_class", "Device class of the OSDs, such as V(ssd). All classes if unset."),
        Field(
            "profile",
            "Erasure code profile to create the rule from. It determines the root, the failure domain and the device class.",
            transient=True,
        ),
    )
    variants = {
        "replicated": Variant(optional=_PARTS, fixed=_PARTS),
        "erasure": Variant(optional=f"{_PARTS} profile", at_creation="profile", fixed=_PARTS),
    }
    # Ceph creates it, and uses it for pools without a rule
    protected = frozenset({"replicated_rule"})
    fresh = (
        {"name": "replicated_rule", "type": "replicated", "root": "default", "failure_domain": "host", "pools": []},
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        users: dict[int, list[str]] = {}
        for pool in api.command("osd dump")["pools"]:
            users.setdefault(int(pool["crush_rule"]), []).append(pool["pool_name"])
        for rule in api.command("osd crush rule dump"):
            yield {**self._parsed(rule), "pools": sorted(users.get(int(rule["rule_id"]), []))}

    @staticmethod
    def _parsed(rule: Mapping[str, Any]) -> dict[str, Any]:
        """A rule as Ceph's two commands create it. Any other has a type that the definition does not know."""
        kind = _TYPES.get(rule.get("type"), _CUSTOM)
        steps = [step for step in rule.get("steps", ()) if step["op"] not in _TUNING]
        custom = {"name": rule["rule_name"], "type": _CUSTOM}
        if len(steps) != 3 or (steps[0]["op"], steps[2]["op"]) != ("take", "emit"):
            return custom
        take, choose, _emit = steps
        if choose["op"] not in _CHOOSE.get(kind, ()) or choose["num"] != 0:
            return custom
        root, _tilde, device_class = take["item_name"].partition("~")
        parts = {"root": root, "failure_domain": choose["type"], "device_class": device_class or None}
        others = [
            *other_keys(rule, _RULE_KEYS),
            *(key for step in rule["steps"] for key in other_keys(step, _STEP_KEYS)),
        ]
        return {"name": rule["rule_name"], "type": kind, **parts, "unsupported": others}

    def names(self, api: Any) -> set[str]:
        return set(api.command("osd crush rule ls"))

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """A profile stands for root, failure domain and device class, so that a rule can be compared with it."""
        findings = []
        for item in items:
            if not (name := item.values.get("profile")):
                continue
            known = api.command("osd erasure-code-profile ls")
            if name not in known:
                findings.append(item.finding("profile", missing("erasure code profile", name, known)))
                continue
            profile = api.command("osd erasure-code-profile get", name=name)
            parts = {
                "root": profile.get("crush-root", "default"),
                "failure_domain": profile.get("crush-failure-domain", "host"),
                "device_class": profile.get("crush-device-class") or None,
            }
            for option, value in parts.items():
                if (given := item.values.get(option, value)) != value:
                    error = expected(f"{value or 'none'} as in the profile {name}", given)
                    findings.append(item.finding(option, error.finding.problem))
            item.values.update(parts)
        refuse(findings)
        return items

    def foreign(self, row: Mapping[str, Any]) -> bool:
        """Proxmox and Ceph create a rule for each erasure-coded pool, with the name of the pool."""
        return row["name"] in row["pools"]

    def describe_omissions(self, items: Sequence[Item], present: Mapping[str, Any]) -> Iterable[str]:
        for item in items:
            yield from omissions.of_placement(f"{self.name} '{item['name']}'", item)

    def precious(self, row: Mapping[str, Any]) -> str | None:
        return f"it is used by pool {listed(row['pools'])}" if row["pools"] else None

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        for change in changes:
            if change.action in ("delete", "recreate") and (reason := self.precious(change.present.raw)):
                yield change.finding(
                    "",
                    f"cannot be {change.action}d: {reason}",
                    "Set another crush_rule for the pool (module ceph_pool)",
                    pending=change.absent,
                    awaits=tuple(f"ceph_pool {pool}: crush_rule" for pool in change.present.raw["pools"]),
                )

    def explain(self, item: Item, reason: str) -> str | None:
        if "does not exist" in reason and ("class" in reason or "root" in reason):
            return "List the CRUSH buckets and device classes with 'ceph osd crush tree'."
        return None

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if change.label == "erasure":
            api.tell("osd crush rule create-erasure", name=change.key, profile=form["profile"])
            return
        api.tell(
            "osd crush rule create-replicated",
            name=change.key,
            root=form.get("root", "default"),
            type=form.get("failure_domain", "host"),
            **{"class": form.get("device_class")},
        )

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.tell("osd crush rule rm", name=change.key)
