# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings in the monitors' configuration database: C(ceph config set), C(rm), C(dump) and C(help), in any release.

Ceph stores each value in a normal form, which depends on the type of the setting (Option::parse_value in
src/common/options.cc): true and false, sizes and durations as plain numbers, fractions with six digits. A given value is
brought into that form before it is compared.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...core import variables
from ...core.findings import Finding, Invalid, expected, listed
from ...definitions.changes import refuse
from ...definitions.kinds import Kind
from ...definitions.resource import Field, Item
from ...machine.machine import Machine
from .. import conf, overrides
from ..setting_values import describe, normal
from . import full_ratios
from .common import CephResource, other_keys

# Names of secrets, in Ceph itself and in the modules of its manager
_SECRET = re.compile(r"password|passwd|secret|token|credential|private|(?:^|[_/])(?:key|pwd)$", re.IGNORECASE)
# Set with the first monitor (PVE/API2/Ceph/MON.pm)
_OF_PROXMOX = {("mon", "auth_allow_insecure_global_id_reclaim")}
# MaskedOption::dump in src/mon/ConfigMap.cc. The last three repeat the mask
_DUMPED = (
    *("section", "name", "value", "level", "can_update_at_runtime", "mask"),
    *("location_type", "location_value", "device_class"),
)


def _read_value(value: Any) -> str:
    """As text. YAML's true and numbers equal the words."""
    text = str(value)
    if not text:
        raise Invalid("empty", "To return to Ceph's default, remove the setting with state deleted")
    return text.lower() if text in ("True", "False") else text


def _read_name(value: Any) -> str:
    """Ceph takes blanks and hyphens for underscores, except in the settings of manager modules."""
    text = str(value)
    return text if "/" in text else re.sub(r"[ -]", "_", text.strip())


VALUE = Kind("value", _read_value, str)
NAME = Kind("name", _read_name, str)


def _checked(about: Mapping[str, Any], text: str) -> str:
    """The normal form, if C(config help) allows it. Raises C(Invalid)."""
    value = normal(about["type"], text)
    if about["type"] in ("int", "uint", "size", "float", "secs"):
        for bound, beyond, what in (("min", float.__lt__, "at least"), ("max", float.__gt__, "at most")):
            limit = str(about.get(bound, ""))
            if re.fullmatch(r"-?\d+(?:\.\d+)?", limit) and beyond(float(value), float(limit)):
                raise expected(f"{what} {limit}", text)
    if (allowed := about.get("enum_values")) and value not in allowed:
        raise expected(f"one of {listed(allowed)}", text)
    return value


class CephSetting(CephResource):
    name = "Ceph setting"
    plural = "Ceph settings"
    module = "ceph_config"
    only_settings = True
    variable = "pve_ceph_settings"
    essentials = {"value": "value {}"}
    description = (
        "Sets and removes settings in the configuration database of the Ceph monitors.",
        "Equal values compare as equal in any notation, such as V(4G) and V(4294967296) for a size.",
    )
    notes = (
        "Settings in C(/etc/pve/ceph.conf) take precedence over the database, so the module refuses to set a value that this"
        " file overrides.",
        "O(state=overridden) keeps what Ceph and Proxmox set themselves: measured OSD capacities"
        " (C(osd_mclock_max_capacity_iops_*)), settings of manager modules (C(mgr/*)) and"
        " C(auth_allow_insecure_global_id_reclaim).",
        "C(mon_osd_nearfull_ratio), C(mon_osd_backfillfull_ratio) and C(mon_osd_full_ratio) are set in the OSD map, and need"
        " C(who=global). Removing one restores Ceph's default. O(state=overridden) keeps them.",
        "The values of settings whose name looks like a secret are never shown.",
    )
    examples = """
- name: Tune OSD memory and recovery speed
  baremetal.proxmox.ceph_config:
    config:
      - {who: osd, name: osd_memory_target, value: 4G}
      - {who: 'osd/class:ssd', name: osd_memory_target, value: 8G}
      - {who: osd, name: osd_mclock_profile, value: high_client_ops}
      - {who: client.rgw, name: rgw_keystone_admin_password, secret_value: "{{ vault_keystone_password }}"}

- name: Return to Ceph's default
  baremetal.proxmox.ceph_config:
    config:
      - {who: osd, name: osd_mclock_profile}
    state: deleted
"""

    path = "ceph config"
    key = Field(
        "name",
        "Name of the setting, such as V(osd_memory_target).",
        NAME,
        pattern=r"[A-Za-z0-9_][A-Za-z0-9_./-]*",
        meaning="the name of a setting",
    )
    scope = (
        Field(
            "who",
            "Daemons or clients that use the setting: V(global), V(mon), V(mgr), V(osd), V(mds) or V(client), with an optional ID"
            " (V(osd.3), V(client.rgw)) and an optional mask (V(osd/class:ssd), V(osd/host:pve1)).",
            pattern=r"(?:global|mon|mgr|osd|mds|client)(?:\.[^\s/]+)?(?:/[a-z]+:[^\s/]+){0,2}",
            meaning="global, mon, mgr, osd, mds or client, with an optional .ID and an optional mask such as /class:ssd",
        ),
    )
    fields = (
        Field("value", "Value of the setting.", VALUE),
        Field(
            "secret_value",
            "Value of a setting that is a secret. It is compared but never shown.",
            VALUE,
            secret=True,
            readable=True,
            hides="value",
        ),
    )

    # A ratio that has its default only counts as an item while it is wanted
    wanted_ratios: Collection[str] = ()

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, list(full_ratios.NAMES) if identity is None else [identity])

    def named(self, api: Any, identities: Sequence[str]) -> Iterable[Mapping[str, Any]]:
        for row in self._stored(api):
            if f"{row['who']} {row['name']}" not in full_ratios.NAMES:
                yield row
        if full_ratios.NAMES.keys() & identities:
            yield from full_ratios.list_rows(api, self.wanted_ratios)

    def _stored(self, api: Any) -> Iterable[Mapping[str, Any]]:
        for row in api.command("config dump"):
            name, value = str(row["name"]), str(row["value"])
            who = f"{row['section']}/{row['mask']}" if row.get("mask") else str(row["section"])
            shown = {} if _SECRET.search(name) else {"value": value}
            others = other_keys(row, _DUMPED) + (
                [] if re.fullmatch(str(self.scope[0].pattern), who) else [f"who={who}"]
            )
            yield {"who": who, "name": name, "secret_value": value, **shown, "unsupported": others}

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        settings: dict[str, Mapping[str, Any] | None] = {}
        settled, findings = [], []
        for item in items:
            if item.key in full_ratios.NAMES:
                settled += full_ratios.settle(api, item)
                continue
            name, values = self.place(item.key)[1], dict(item.values)
            for option, text in item.values.items():
                if text is None:
                    continue
                if name not in settings:
                    settings[name] = describe(api, name)
                about = settings[name]
                if about is None:
                    findings.append(item.finding("name", "Ceph has no such setting"))
                elif name in full_ratios.DEFAULTS:
                    findings.append(item.finding("name", "applies to the whole cluster", "Set who to global"))
                elif "no_mon_update" in about.get("flags", ()):
                    findings.append(item.finding("name", "Ceph only reads this setting from ceph.conf"))
                else:
                    try:
                        values[option] = _checked(about, text)
                    except Invalid as error:
                        hidden = f"not a valid value of type {about['type']}"
                        problem = error.finding.problem if option == "value" else hidden
                        findings.append(item.finding(option, problem))
            settled.append(replace(item, values=values))
        refuse(findings)
        self.wanted_ratios = full_ratios.NAMES.keys() & {item.key for item in settled}
        return settled

    def prepare(self, values: Item, present: Item | None) -> Item:
        given = {option: value for option, value in values.items() if value is not None}
        if not given:
            raise Invalid("value or secret_value required", f"To remove the setting, {variables.advise_deleted()}")
        return given

    def check(self, item: Item) -> Iterable[Finding]:
        if "value" in item and "secret_value" in item:
            yield Finding("value", "cannot be combined with secret_value")
        elif "value" in item and _SECRET.search(item["name"]):
            yield Finding("value", "looks like a secret", "Use secret_value, which is never shown")
        elif item["name"] in full_ratios.DEFAULTS:
            try:
                full_ratios.parse(item.get("value", 1))
            except Invalid as error:
                yield error.finding.inside("value")

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        return sorted(changes, key=full_ratios.position)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        yield from full_ratios.list_problems(api, changes)
        written = [change for change in changes if change.action != "delete" and change.key not in full_ratios.NAMES]
        sections = overrides.read_sections(Machine()) if written else {}
        for change in written:
            who, name = change.key.split(" ")
            value = change.goal.values.get("value") or change.goal.values["secret_value"]
            for section in overrides.list_overriding(api, sections, who, name, value):
                problem = (
                    f"would have no effect, because [{section}] in {conf.PATH} has another value, which Ceph prefers"
                )
                yield change.finding("", problem, "Remove that line, or give it the same value")

    def early_problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        return full_ratios.list_disorders(changes, full_ratios.DEFAULTS)

    def effects(self, change: Any) -> Iterable[str]:
        return full_ratios.list_effects(change) if change.key in full_ratios.NAMES else super().effects(change)

    def in_inventory(self, row: Mapping[str, Any]) -> bool:
        return row["name"] in full_ratios.DEFAULTS or super().in_inventory(row)

    def foreign(self, row: Mapping[str, Any]) -> bool:
        """OSDs store their capacity here, and the manager's modules their settings. A full ratio may have been set by hand."""
        name = str(row["name"])
        if name in full_ratios.DEFAULTS:
            return True
        return name.startswith(("mgr/", "osd_mclock_max_capacity_iops_")) or (row["who"], name) in _OF_PROXMOX

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        (value,) = form.values()
        if change.key in full_ratios.NAMES:
            full_ratios.apply(api, change)
        else:
            api.tell("config set", **self.head(change.key, None), value=value)

    update = create

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if change.key in full_ratios.NAMES:
            full_ratios.apply(api, change)
        else:
            api.tell("config rm", **self.head(change.key, None))
