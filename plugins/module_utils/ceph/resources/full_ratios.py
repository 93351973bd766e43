# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The three full ratios. They have the names of settings, but a running cluster only reads them from its OSD map.

src/mon/OSDMonitor.cc takes each value without comparing it with the others. If they do not ascend, Ceph then reports
OSD_OUT_OF_ORDER_FULL (doc/rados/operations/health-checks.rst).
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Any

from ...core.effects import INTERRUPTS
from ...core.findings import Finding, Invalid, expected, listed
from ...definitions.changes import Change, Wanted, refuse

WHO = "global"
NEARFULL, BACKFILLFULL, FULL = "mon_osd_nearfull_ratio", "mon_osd_backfillfull_ratio", "mon_osd_full_ratio"
# In ascending order
DEFAULTS = {NEARFULL: 0.85, BACKFILLFULL: 0.9, FULL: 0.95}
# The default of osd_failsafe_full_ratio
_FAILSAFE = 0.97
# By the identity of their item
NAMES = {f"{WHO} {name}": name for name in DEFAULTS}
_CONSEQUENCES = {NEARFULL: "report OSD_NEARFULL", BACKFILLFULL: "stop moving data to them", FULL: "stop all writes"}


def parse(text: object) -> float:
    """Raises C(Invalid). The map has single precision, which six digits survive."""
    try:
        ratio = round(float(str(text)), 6)
    except ValueError:
        ratio = 0
    if not 0 < ratio <= 1:
        raise expected("a ratio above 0 and up to 1, such as 0.85", text)
    return ratio


def _read(osd_map: Mapping[str, Any]) -> dict[str, float]:
    return {name: round(osd_map.get(name.removeprefix("mon_osd_"), usual), 6) for name, usual in DEFAULTS.items()}


def list_rows(api: Any, wanted: Collection[str]) -> Iterator[dict[str, str]]:
    """A ratio that has its default is no item, unless its identity is C(wanted)."""
    for name, ratio in _read(api.command("osd dump")).items():
        if ratio != DEFAULTS[name] or f"{WHO} {name}" in wanted:
            yield {"who": WHO, "name": name, "value": f"{ratio:f}", "secret_value": f"{ratio:f}"}


def settle(api: Any, item: Wanted) -> list[Wanted]:
    """Return the item in Ceph's notation, or nothing for a default that is in force."""
    name, values = NAMES[item.key], dict(item.values)
    for option, text in item.values.items():
        if text is None:
            continue
        try:
            ratio = parse(text)
        except Invalid as error:
            refuse([item.finding(option, error.finding.problem)])
        if ratio == DEFAULTS[name] and ratio == _read(api.command("osd dump"))[name]:
            return []
        values[option] = f"{ratio:f}"
    return [replace(item, values=values)]


def _new_ratio(change: Change) -> float:
    return float(next(iter(change.to_set.values()), DEFAULTS[NAMES[change.key]]))


def _is_lowered(change: Change) -> bool:
    old = change.present.raw["value"] if change.present else DEFAULTS[NAMES[change.key]]
    return _new_ratio(change) < float(old)


def _by_name(changes: Sequence[Change]) -> dict[str, Change]:
    return {NAMES[change.key]: change for change in changes if change.key in NAMES}


def position(change: Change) -> tuple[int, int]:
    """The ratios keep their order all the time: first the lowest of those that fall, then the highest that rise."""
    if change.key not in NAMES:
        return 0, 0
    rank = list(NAMES).index(change.key)
    return (1, rank) if _is_lowered(change) else (2, -rank)


def list_effects(change: Change) -> list[str]:
    """Writes that fit now may be refused afterwards."""
    return [INTERRUPTS] if NAMES[change.key] == FULL and _is_lowered(change) else []


def list_disorders(changes: Sequence[Change], present: Mapping[str, float]) -> Iterator[Finding]:
    ratios = _by_name(changes)
    after = {**present, **{name: _new_ratio(change) for name, change in ratios.items()}}
    for lower, higher in pairwise(DEFAULTS):
        change = ratios.get(lower) or ratios.get(higher)
        if change and after[lower] > after[higher]:
            problem = f"{lower} ({after[lower]:g}) must not exceed {higher} ({after[higher]:g})"
            yield change.finding("value", problem, "Set both")
    if FULL in ratios and after[FULL] > _FAILSAFE:
        problem = f"Ceph reports an error unless osd_failsafe_full_ratio ({_FAILSAFE} by default) is higher"
        yield ratios[FULL].finding("value", problem, warning=True)


def list_problems(api: Any, changes: Sequence[Change]) -> Iterator[Finding]:
    ratios = _by_name(changes)
    if not ratios:
        return
    osd_map = api.command("osd dump")
    yield from list_disorders(changes, _read(osd_map))
    lowered = {name: change for name, change in ratios.items() if _is_lowered(change)}
    # a manager answers this, and that of a new cluster may still be starting
    rows = api.command("osd df")["nodes"] if lowered and osd_map.get("osds") else ()
    for name, change in lowered.items():
        if fuller := [
            f"osd.{row['id']}" for row in rows if row["kb"] and row["kb_used"] / row["kb"] >= _new_ratio(change)
        ]:
            problem = f"these OSDs are fuller already, so Ceph would {_CONSEQUENCES[name]}: {listed(fuller)}"
            yield change.finding("value", problem, "Free space or add OSDs first", warning=name != FULL)


def apply(api: Any, change: Change) -> None:
    """A removal restores the default."""
    name = NAMES[change.key].removeprefix("mon_osd_").replace("_", "-")
    api.tell(f"osd set-{name}", ratio=_new_ratio(change))
