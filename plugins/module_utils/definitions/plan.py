# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has to be written so that what exists becomes what is wanted. Pure: nothing here talks to anything."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..core import variables
from ..core.errors import Refused
from ..core.findings import Finding, Invalid, did_you_mean, dotted, expected, listed, show
from . import unknown
from .changes import Change, Present, Wanted, lenient, refuse
from .kinds import PRUNE
from .resource import Field, Item, OrderedList, Resource, Variant, Version


class Planner:
    """Plans for one resource and one state. C(version) is asked only when a definition depends on it.

    C(allow) has the identifiers that may be removed where a resource is guarded; C(keep) those that something else defines.
    """

    def __init__(
        self,
        resource: Resource,
        state: str,
        version: Callable[[], Version | None],
        allow: Collection[str] = (),
        keep: Collection[str] = (),
    ) -> None:
        self.resource = resource
        self.state = state
        self.version = version
        self.allow = frozenset(allow)
        self.keep = frozenset(keep)
        self.warnings: list[Finding] = []
        # resources/secrets/applied.py. Without it, a secret that the API does not tell counts as equal.
        self.secrets: Any = None

    def plan(self, items: Sequence[Wanted], present: Mapping[str, Present]) -> list[Change]:
        """All changes in the order in which they have to be made. Raises one C(Refused) with every finding."""
        findings: list[Finding] = []
        changes: list[Change] = []
        for item in items:
            try:
                change = self.item(item, present.get(item.key))
            except Refused as error:
                findings += error.findings
            else:
                changes += [change] if change else []
        if self.state == "overridden":
            named = {item.key for item in items}
            for key in sorted(set(present) - named - self.resource.protected - self.keep):
                one, what = present[key], f"{self.resource.name} '{key}'"
                if not one.known(self.resource) or self._stays(one):
                    continue
                if one.opaque(self.resource):
                    problem = f"not listed, but kept, because {_unsupported(one.unknown_names)}"
                    self.warnings.append(
                        Finding(what, problem, f"To remove it, {variables.advise_deleted()}", warning=True)
                    )
                elif reason := self.resource.precious(one.raw) or self._unallowed(one):
                    findings.append(Finding(what, f"not listed and would be removed, but {reason}"))
                else:
                    changes.append(Change("delete", key, present=one, unlisted=what))
        findings += self._orphans(changes, present)
        refuse(findings)
        return list(self.resource.arrange(self._ordered(changes), present))

    def item(self, item: Wanted, present: Present | None) -> Change | None:
        """What this one item needs; None when nothing. Raises C(Refused)."""
        if isinstance(self.resource, OrderedList) and present:
            return self._in_order(self.resource, item, present)
        if self.state == "deleted" or item.absent or self.resource.gone(item.values):
            return self._delete(item, present)
        change = self._change(item, present)
        if change and present and self.resource.built_in(present.raw):
            raise _refused(item, "", "built in and cannot be changed")
        return change

    def prepare(self, values: Item, present: Item | None) -> Item:
        return self.resource.prepare(values, present)

    def outstanding(self, values: Item, present: Present) -> Item:
        return self.resource.outstanding(values, present.raw)

    def _in_order(self, resource: OrderedList, item: Wanted, present: Present) -> Change | None:
        """The goal stays what was given, because what exists may change. Only what it adds is checked."""
        (only,) = resource.fields
        now, given = present.values.get(only.option) or [], item.values.get(only.option) or []
        if self.state != "deleted":
            self._check_item(item, None, {only.option: [{} if one in now else one for one in given]})
        staying = list(resource.withdraw(item, present.values).get(only.option) or [])
        # an absent entry may exist more than once
        while item.unwanted and (fewer := list(resource.combine("deleted", staying, item.unwanted))) != staying:
            staying = fewer
        goal = list(resource.combine(self.state, staying, given))
        if goal == now:
            return None
        return Change("update", item.key, item, present, *(({only.name: goal},) if goal else ({}, (only.name,))))

    def _change(self, item: Wanted, present: Present | None) -> Change | None:
        if present and not present.known(self.resource):
            raise _refused(item, "", f"exists with type {present.label}, which this collection does not support")
        item = self._prepared(item, present)
        if present is None:
            return self._create(item)
        if self.resource.broken(present.raw):
            return replace(self._create(item), present=present)
        variant = self.resource.variants[present.label]
        if item.label is not None and item.label != present.label:
            return self._recreate(item, present, [f"type from {present.label} to {item.label}"])
        to_set: Item = {}
        to_unset: list[str] = []
        fixed: list[str] = []
        for one, value in self._values(item, variant, present.label):
            if one.transient:
                continue
            if one.secret:
                self._secret(item, present, one, value, to_set, to_unset)
                continue
            current = present.values.get(one.option)
            default = self.resource.default(variant, one)
            if value and (kept := unknown.words(one, variant, current)):
                value = one.kind.read([*value, *kept])
            absent = current in (None, default) and one.option not in present.unknown
            if absent if value is None else value == (default if current is None else current):
                continue
            if self._is_fixed(variant, one):
                fixed.append(f"{one.option} from {_shown(current)} to {_shown(value)}")
            elif value is not None or (self.resource.resets(one) and default is not None):
                to_set[one.name] = default if value is None else value
                self._warn_of_dropped_keys(item, one, current, value)
            elif one.name in variant.required.split():
                raise _refused(item, one.option, "required, so it cannot be unset")
            else:
                to_unset.append(one.name)
        if self.state in ("replaced", "overridden"):
            for one in self._unmentioned(item, present, variant):
                if self._is_fixed(variant, one):
                    fixed.append(f"{one.option} from {_shown(present.values[one.option])} to nothing")
                elif self.resource.resets(one) and self.resource.default(variant, one) is not None:
                    to_set[one.name] = self.resource.default(variant, one)
                else:
                    to_unset.append(one.name)
        if fixed:
            return self._recreate(item, present, fixed)
        if to_set:
            self._check_versions(item, to_set, present.label)
        gone = {self.resource.field(name).option for name in to_unset}
        result = {option: value for option, value in present.values.items() if option not in gone}
        self._check_item(item, present.label, {**result, **_set(item.values)}, present)
        if not to_set and not to_unset and not (to_set := self.outstanding(item.values, present)):
            return None
        return Change("update", item.key, item, present, to_set, tuple(to_unset))

    def _is_fixed(self, variant: Variant, one: Field) -> bool:
        if since := variant.fixed_since.get(one.name):
            return (self.version() or ()) >= since
        return one.name in variant.fixed.split()

    def _warn_of_dropped_keys(self, item: Wanted, one: Field, current: object, value: object) -> None:
        """C(merged) keeps omitted options, but not the omitted keys of one. Their values may be confidential.

        A retention has a check of its own.
        """
        if self.state != "merged" or self.resource.merges_keys or one.kind is PRUNE:
            return
        if isinstance(current, Mapping) and isinstance(value, Mapping) and (dropped := current.keys() - value.keys()):
            problem = f"given as a whole, so it loses {listed(sorted(dropped))}"
            self.warnings.append(item.finding(one.option, problem, "List every key that should stay", warning=True))

    def _prepared(self, item: Wanted, present: Present | None) -> Wanted:
        """Settings that are gone from this version are refused even where they would change nothing."""
        label = item.label or (present.label if present else None)
        if label in self.resource.variants:
            gone = {name: value for name, value in _set(item.values).items() if self.resource.field(name).until}
            if gone:
                self._check_versions(item, gone, label)
        current = self.resource.withdraw(item, present.values) if present else None
        try:
            return replace(item, values=self.prepare(dict(item.values), current))
        except Invalid as error:
            raise Refused([error.finding.inside(item.where)]) from None

    def leftover(self, item: Wanted, before: Present | None, present: Present | None) -> str | None:
        """What is still to do after everything was done.

        These do not count: secrets that are always written, what Proxmox has filled in for an omitted option, and members that
        somebody else has added meanwhile.
        """
        try:
            change = self.item(replace(item, always=False), present)
        except Refused as error:
            return error.findings[0].problem
        names = {*change.to_set, *change.to_unset} if change else set()
        if change is None or not names:
            return change.action if change else None
        earlier = before.values if before else {}
        known = {*item.values, *earlier}
        for members in self.resource.member_lists:
            existing = members.read_names(present.values if present else {})
            newcomers = existing - members.read_names(earlier) - members.read_names(item.values)
            if newcomers and existing - newcomers == members.read_names(item.values):
                known.discard(members.option)
        fields = [one for one in map(self.resource.field, names) if one.option in known]
        return None if all(one.once for one in fields) else ", ".join(sorted(one.option for one in fields))

    def _values(self, item: Wanted, variant: Variant, label: str | None) -> list[tuple[Field, Any]]:
        """The given settings. Raises C(Refused) for those that this type does not have, or not with this value."""
        found, findings = [], []
        for option, value in item.values.items():
            one = self.resource.field(option)
            if problem := self._unsuitable(one, value, variant, label):
                findings.append(item.finding(option, problem))
            elif one.name in variant.names:
                found.append((one, value))
        refuse(findings)
        return found

    def _unsuitable(self, one: Field, value: Any, variant: Variant, label: str | None) -> str | None:
        if value is None:
            return None
        what = f"type {label}" if label else f"a {self.resource.name}"
        if one.name in variant.implied:
            return (
                None if value == variant.implied[one.name] else f"always {show(variant.implied[one.name])} for {what}"
            )
        if one.name not in variant.names:
            known = sorted(self.resource.field(name).option for name in variant.names)
            return f"not an option of {what}{did_you_mean(one.option, known) or f'; it has {listed(known)}'}"
        allowed = variant.choices.get(one.name)
        wrong = sorted(set([value] if isinstance(value, str) else value) - set(allowed)) if allowed else []
        return str(expected(f"one of {listed(allowed or ())} for {what}", ", ".join(wrong))) if wrong else None

    def _unmentioned(self, item: Wanted, present: Present, variant: Variant) -> Iterable[Field]:
        """What C(replaced) has to reset. Required settings, what Proxmox filled in, and what is not understood stay."""
        for name in variant.optional.split():
            one = self.resource.field(name)
            if one.option in item.values or one.generated or one.option not in present.values:
                continue
            if names := present.unknown.get(one.option):
                problem = f"not reset, because {_unsupported(listed(names))}"
                self.warnings.append(item.finding(one.option, problem, "To reset it, set it to null", warning=True))
            elif present.values[one.option] != self.resource.default(variant, one):
                yield one

    def _secret(
        self, item: Wanted, present: Present, one: Field, value: Any, to_set: Item, to_unset: list[str]
    ) -> None:
        marker = present.raw.get(one.name) if one.marker or one.readable else None
        if one.readable:
            marker = None if marker in (None, "") else lenient(one, marker)
            if value is None and marker is not None:
                to_unset.append(one.name)
            elif value != marker:
                to_set[one.name] = value
            return
        applied = self.secrets if one.stored and not item.keeps_secrets else None
        if value is None:
            if marker if one.marker else (item.always or (applied and applied.is_set(one, present))):
                to_unset.append(one.name)
            return
        same = self.resource.same_secret(one, value, marker) if marker else None
        if (one.marker and (not marker or same is False)) or (item.always and not same):
            to_set[one.name] = value
        elif same is None and applied and applied.differs(one, value, present):
            if one.stored.precious:
                hint = "To replace it, set update_password: always. To keep it, set update_password: on_create"
                raise _refused(item, one.option, f"differs from the present one, {one.stored.precious}", hint)
            to_set[one.name] = value

    def _create(self, item: Wanted, hint: str = "") -> Change:
        if self.resource.discriminator and item.label is None:
            raise _refused(item, self.resource.discriminator.option, "required, because the item does not exist yet")
        variant = self.resource.variants[item.label]
        to_set = {one.name: value for one, value in self._values(item, variant, item.label) if value is not None}
        missing = [self.resource.field(name).option for name in variant.needed if name not in to_set]
        if missing:
            if meant := self.resource.meant(variant, item.values):
                raise _refused(
                    item, "type", f"{item.label} requires {listed(missing)}", f"For {meant[1]}, use {meant[0]}"
                )
            whom = f"type {item.label}" if item.label else f"a new {self.resource.name}"
            raise Refused([item.finding(option, f"required for {whom}", hint) for option in missing])
        self._check_versions(item, to_set, item.label)
        self._check_item(item, item.label, _set(item.values))
        return Change("create", item.key, item, None, to_set)

    def _recreate(self, item: Wanted, present: Present, differences: Sequence[str]) -> Change:
        what = f"cannot change {'; '.join(differences)}"
        if not self.resource.recreatable:
            raise _refused(item, "", f"{what}: fixed at creation")
        if not item.recreate:
            raise _refused(item, "", f"{what} in place", "Set recreate: true to delete and create it again")
        if item.key in self.resource.protected:
            raise _refused(item, "", f"{what}: it is built in and cannot be recreated")
        if present.unknown:
            problem = f"{_unsupported(present.unknown_names)}, which would be lost"
            raise _refused(item, "recreate", problem, f"To remove the item first, {variables.advise_deleted()}")
        if reason := self.resource.precious(present.raw):
            lost = {one.option for one in self.resource.fields if one.marker and present.raw.get(one.name)}
            if lost - {option for option, value in item.values.items() if value not in (None, "autogen")}:
                raise _refused(item, "recreate", reason)
        label = item.label or present.label
        variant = self.resource.variants[label]
        hidden = [
            one.option
            for one in (self.resource.field(name) for name in variant.names)
            if one.secret and not one.marker and one.option not in item.values
        ]
        if hidden:
            hint = "Give it again, or null for none"
            raise Refused([item.finding(one, "lost when the item is recreated", hint) for one in hidden])
        values = dict(item.values)
        if self.state == "merged" and label == present.label:
            kept = {k: v for k, v in present.values.items() if not self.resource.field(k).generated}
            values = {**kept, **values}
        complete = Wanted(item.key, item.where, label, values, True, item.always)
        created = self._create(complete, "recreate starts without it")
        return Change("recreate", item.key, complete, present, created.to_set)

    def _delete(self, item: Wanted, present: Present | None) -> Change | None:
        if item.key in self.resource.protected or (present and self.resource.built_in(present.raw)):
            raise _refused(item, "", "built in and cannot be removed")
        if item.absent and item.key in self.keep:
            raise _refused(item, "", "cannot be absent, because something else defines it")
        if present and (reason := self.resource.held(present.raw)):
            raise _refused(item, "", f"cannot be removed: {reason}")
        if present and (reason := self._unallowed(present)):
            raise _refused(item, "", f"not removed, because {reason}")
        return Change("delete", item.key, item, present) if present else None

    def _stays(self, one: Present) -> bool:
        resource = self.resource
        return resource.foreign(one.raw) or resource.built_in(one.raw) or resource.held(one.raw) is not None

    def _unallowed(self, one: Present) -> str | None:
        word = self.resource.consent(one.key, one.raw)
        if not self.resource.guarded or word in self.allow:
            return None
        if reason := self.resource.explain_stale_consent(one.key, one.raw, self.allow):
            return reason
        advice = variables.advise_consent("allow_remove", word, self.resource.module)
        return f"its data would be lost. To remove it, {advice}"

    def _check_versions(self, item: Wanted, to_set: Mapping[str, Any], label: str | None) -> None:
        subjects: list[tuple[str, Field | Variant]] = [("type", self.resource.variants[label])]
        subjects += [(one.option, one) for one in map(self.resource.field, to_set)]
        subjects = [(name, subject) for name, subject in subjects if subject.since or subject.until]
        version = self.version() if subjects else None
        if version is None:
            return
        findings = []
        for name, subject in subjects:
            if subject.known_in(version):
                continue
            product, hint = self.resource.product, ""
            if subject.since and version < subject.since:
                present = dotted(version[: max(2, len(subject.since))])
                problem = f"requires {product} {dotted(subject.since)} or later, this is {present}"
            else:
                problem = f"removed in {product} {dotted(subject.until or ())}"
            if isinstance(subject, Field) and subject.instead:
                hint = f"Use {subject.instead}"
            findings.append(item.finding(name, problem, hint))
            if isinstance(subject, Variant):
                # whatever else is said of its settings follows from that
                break
        refuse(findings)

    def _check_item(self, item: Wanted, label: str | None, values: Item, present: Present | None = None) -> None:
        """What Proxmox has accepted is valid, as long as it stays as it is."""
        findings = self._faults(item, label, values)
        if findings and present:
            old = self._faults(item, label, present.values)
            findings = [
                one for one in findings if one not in old or _at(values, one.path) != _at(present.values, one.path)
            ]
        self.warnings += [one.inside(item.where) for one in findings if one.warning]
        refuse([one.inside(item.where) for one in findings if not one.warning])

    def _faults(self, item: Wanted, label: str | None, values: Item) -> list[Finding]:
        values = {option: value for option, value in values.items() if not _unread(self.resource.field(option), value)}
        findings = list(self.resource.check({**self.resource.head(item.key, label), **values}))
        for one in map(self.resource.field, values):
            if one.along and self.resource.field(one.along).option not in values:
                findings.append(Finding(one.option, f"only valid with {self.resource.field(one.along).option}"))
        return findings

    def _orphans(self, changes: Sequence[Change], present: Mapping[str, Present]) -> Iterable[Finding]:
        gone = {change.key: change for change in changes if change.action in ("delete", "recreate")}
        ends = {change.key for change in changes if change.action == "delete"}
        for key, one in present.items():
            if key in ends:
                continue
            for needed in self.resource.depends(one.config(self.resource)) & set(gone):
                verb = "deleted" if gone[needed].action == "delete" else "recreated"
                yield gone[needed].finding("", f"cannot be {verb}: {self.resource.name} '{key}' depends on it")

    def _ordered(self, changes: Sequence[Change]) -> list[Change]:
        """What others are built on is made first and removed last; removals come at the end."""

        known = {change.key: change for change in changes}

        def depth(change: Change, above: frozenset[str] = frozenset()) -> int:
            if change.wanted and change.action != "delete":
                values = change.wanted.values
            else:
                values = change.present.values if change.present else {}
            needed = self.resource.depends({**self.resource.head(change.key, change.label), **_set(values)})
            above |= {change.key}
            inside = [depth(known[key], above) for key in needed if key in known and key not in above]
            return 1 + max(inside, default=0) if needed else 0

        made = sorted((one for one in changes if one.action != "delete"), key=depth)
        removed = sorted((one for one in changes if one.action == "delete"), key=depth, reverse=True)
        return made + removed


def _refused(item: Wanted, option: str, problem: str, hint: str = "") -> Refused:
    return Refused([item.finding(option, problem, hint)])


def _unsupported(names: str) -> str:
    return f"this collection does not support {names}"


def _unread(one: Field, value: object) -> bool:
    """Whether a list or a dictionary has stayed a text (see C(lenient)), for example for a key of a newer release."""
    return isinstance(value, str) and one.kind.option.get("type") in ("list", "dict") and lenient(one, value) == value


def _at(value: object, path: str) -> object:
    """What the path of a finding leads to, up to the first list."""
    for key in filter(None, path.partition("[")[0].split(".")):
        value = value.get(key) if isinstance(value, Mapping) else value
    return value


def _set(values: Item) -> Item:
    return {option: value for option, value in values.items() if value is not None}


def _shown(value: Any) -> str:
    return "nothing" if value is None else show(value)
