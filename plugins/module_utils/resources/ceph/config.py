# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings in the monitors' configuration database: C(ceph config set), C(rm), C(dump) and C(help), in any release.

Ceph stores each value in a normal form, which depends on the type of the setting (Option::parse_value in
src/common/options.cc): true and false, sizes and durations as plain numbers, fractions with six digits. A given value is
brought into that form before it is compared.
"""

from __future__ import annotations

import errno
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...ceph.connection import CephError
from ...core.changes import refuse
from ...core.findings import Finding, Invalid, expected, listed
from ...core.kinds import Kind, read_bool
from ...core.resource import Field, Item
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

_SI = {"": 1, "K": 10**3, "M": 10**6, "G": 10**9, "T": 10**12, "P": 10**15, "E": 10**18}
_IEC = {"": 1, "B": 1} | {
    f"{unit}{suffix}": 2 ** (10 * power) for power, unit in enumerate("KMGTPE", 1) for suffix in ("", "i", "B", "iB")
}
_SECONDS = {
    "": 1, "s": 1, "sec": 1, "second": 1, "seconds": 1, "m": 60, "min": 60, "minute": 60, "minutes": 60,
    "h": 3600, "hr": 3600, "hour": 3600, "hours": 3600, "d": 86400, "day": 86400, "days": 86400,
    "w": 604800, "wk": 604800, "week": 604800, "weeks": 604800,
}  # fmt: skip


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


# -- the normal form


def _number(text: str, units: Mapping[str, int], what: str) -> str:
    match = re.fullmatch(r"(-?\d+)\s*([A-Za-z]*)", text.strip())
    if match is None or match[2] not in units:
        raise expected(what, text)
    return str(int(match[1]) * units[match[2]])


def _boolean(text: str) -> str:
    return str(read_bool(text)).lower()


def _float(text: str) -> str:
    try:
        return f"{float(text):.6f}"
    except ValueError:
        raise expected("a number", text) from None


def _duration(text: str) -> str:
    parts = re.findall(r"(\d+)\s*([A-Za-z]*)", text)
    rest = re.sub(r"\d+\s*[A-Za-z]*|\s", "", text)
    if not parts or rest or any(unit.lower() not in _SECONDS for _count, unit in parts):
        raise expected("a duration such as 2h", text)
    return str(sum(int(count) * _SECONDS[unit.lower()] for count, unit in parts))


_FORMS: Mapping[str, Callable[[str], str]] = {
    "bool": _boolean,
    "int": lambda text: _number(text, _SI, "an integer"),
    "uint": lambda text: _number(text, _SI, "an integer"),
    "size": lambda text: _number(text, _IEC, "a size such as 4G"),
    "float": _float,
    "secs": _duration,
}


def normal(kind: str, text: str) -> str:
    """The value as Ceph stores it. Values of other types are stored as they are. Raises C(Invalid)."""
    return _FORMS[kind](text) if kind in _FORMS else text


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
    variable = "pve_ceph_settings"
    description = (
        "Sets and removes settings in the configuration database of the Ceph monitors.",
        "Equal values compare as equal in any notation, such as V(4G) and V(4294967296) for a size.",
    )
    notes = (
        "Settings in C(/etc/pve/ceph.conf) take precedence over the database. The module does not read that file.",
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
                    settings[name] = self._help(api, name)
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

    @staticmethod
    def _help(api: Any, name: str) -> Mapping[str, Any] | None:
        """Type, limits and flags. None for a setting that Ceph does not know."""
        try:
            about = api.command("config help", key=name)
        except CephError as error:
            if error.errno not in (errno.ENOENT, errno.EINVAL):
                raise
            return None
        return about if isinstance(about, Mapping) else None

    def prepare(self, values: Item, present: Item | None) -> Item:
        given = {option: value for option, value in values.items() if value is not None}
        if not given:
            raise Invalid("value or secret_value required", "To remove the setting, use state deleted")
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
