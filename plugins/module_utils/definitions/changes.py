# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Items as they are wanted and as they are, and the changes between them. Pure: nothing here talks to anything."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..core import wording
from ..core.effects import Declared
from ..core.errors import ProxmoxError, Refused
from ..core.findings import Finding, Invalid, listed
from ..core.grouping import collecting
from ..core.identifiers import has_dot_segment
from ..core.repeated import Repeated
from . import unknown
from .kinds import option_name
from .resource import Field, Item, Resource
from .summaries import summarize

HIDDEN = "(secret)"
# Before a change: a secret that is set, and one of which the API tells nothing
PREVIOUS, UNREADABLE = "(set)", "(unknown)"


@dataclass(frozen=True)
class Wanted:
    """One item of C(config), canonical. C(values) has only what the user named; None is "take away".

    C(where): its place, such as C(config[nas]). C(absent): it is to be removed, and has no settings to apply.
    C(unwanted): the absent entries of an ordered list. C(withdrawn): the rules that the inventory has dropped.
    """

    key: str
    where: str
    label: str | None
    values: Item
    recreate: bool = False
    always: bool = False
    absent: bool = False
    unwanted: Sequence[Item] = ()
    withdrawn: Sequence[Item] = ()
    # whether the secrets of an existing item stay, whatever is given
    keeps_secrets: bool = False

    def finding(self, option: str, problem: str, hint: str = "", **more: Any) -> Finding:
        return Finding(option, problem, hint, **more).inside(self.where)


@dataclass(frozen=True)
class Present:
    """One item that exists. C(values) is the canonical form, in the order of the fields; C(raw) the API's answer.

    C(unknown) names what the definition does not know of it, by the option that has it, or else under the empty text.
    """

    key: str
    label: str | None
    values: Item
    raw: Mapping[str, Any]
    unknown: Mapping[str, Sequence[str]] = field(default_factory=dict)

    @property
    def unknown_names(self) -> str:
        return listed([name for names in self.unknown.values() for name in names])

    def opaque(self, resource: Resource) -> bool:
        """Whether what is unknown of it may change the meaning of the rest."""
        return bool(self.unknown) and not resource.separable

    def known(self, resource: Resource) -> bool:
        """Whether the definition can describe it; a third party's storage plugin, say, it cannot."""
        return self.label in resource.variants

    def config(self, resource: Resource) -> Item:
        """The item as C(config) takes it."""
        return {**resource.head(self.key, self.label), **self.values}


@dataclass(frozen=True)
class Change:
    """One thing to do. C(to_set) and C(to_unset) use Proxmox's names, values canonical.

    C(unlisted): how the item is called in findings where nobody listed it. C(note): a line for the plan.
    """

    action: str
    key: str
    wanted: Wanted | None = None
    present: Present | None = None
    to_set: Item = field(default_factory=dict)
    to_unset: tuple[str, ...] = ()
    unlisted: str = ""
    note: str = field(default="", compare=False)
    # where a new guest is created
    node: str = field(default="", compare=False)
    # the guests that HA migrates because of it, with the effects of that
    migrates: tuple[str, ...] | None = field(default=None, compare=False)
    effects: tuple[str, ...] = field(default=(), compare=False)

    @property
    def goal(self) -> Wanted:
        if self.wanted is None:
            raise TypeError(f"{self.action} of {self.key} has no goal")
        return self.wanted

    @property
    def label(self) -> str | None:
        """The type that the item has, or will have."""
        return (self.wanted and self.wanted.label) or (self.present.label if self.present else None)

    @property
    def absent(self) -> bool:
        return bool(self.wanted and self.wanted.absent)

    @property
    def where(self) -> str:
        return self.wanted.where if self.wanted else self.unlisted

    @property
    def digest(self) -> dict[str, Any]:
        """The parameter by which Proxmox refuses a change of what somebody else has changed in the meantime."""
        digest = self.present.raw.get("digest") if self.present else None
        return {"digest": digest} if digest else {}

    def finding(self, option: str, problem: str, hint: str = "", **more: Any) -> Finding:
        return Finding(option, problem, hint, **more).inside(self.where)

    def text(self, one: Field, value: Any) -> str | Repeated:
        """A value as it is written. It keeps the unknown keys that the setting has."""
        return unknown.written(one.kind, value, self.present.raw.get(one.name) if self.present else None)

    def summary(self) -> dict[str, Any]:
        return {
            "action": self.action,
            "item": self.key,
            **({"set": sorted(map(option_name, self.to_set))} if self.to_set else {}),
            **({"unset": sorted(map(option_name, self.to_unset))} if self.to_unset else {}),
        }


def read_present(resource: Resource, rows: Iterable[Mapping[str, Any]]) -> dict[str, Present]:
    """The items of an answer. Those of a type that the definition does not know have no values."""
    present: dict[str, Present] = {}
    for row in rows:
        label = str(row.get(resource.discriminator.name)) if resource.discriminator else None
        scopes = [row[one.name] for one in resource.scope]
        key = resource.identity(label, str(row.get(resource.key.name)), scopes)
        variant = resource.variants.get(label)
        if variant is None:
            present[key] = Present(key, label, {}, row)
            continue
        values: Item = {}
        strange: dict[str, list[str]] = {}
        for one in map(resource.field, variant.names):
            # such as the address of a user that has none but a comment
            if one.secret or row.get(one.name) in (None, ""):
                continue
            value, strange[one.option] = unknown.read(one, variant, row[one.name])
            if value is not None:
                values[one.option] = value
        for option, name in resource.unknown(row, variant):
            strange.setdefault(option, []).append(name)
        present[key] = Present(key, label, values, row, {option: names for option, names in strange.items() if names})
    return present


def lenient(one: Field, value: Any) -> Any:
    """What Proxmox itself stores is shown even where it would not be accepted from a user."""
    try:
        return one.kind.read(value)
    except ValueError:
        return str(value)


def read_wanted(
    resource: Resource,
    config: Sequence[Mapping[str, Any]],
    given: Sequence[Iterable[str]],
    state: str,
    option: str = "config",
) -> tuple[list[Wanted], list[Finding]]:
    """Canonical items from module options, and what is wrong with them. C(given) names the keys the user wrote.

    C(option) is where the list is, as findings name it.
    """
    items: list[Wanted] = []
    findings: list[Finding] = []
    seen: set[str] = set()
    for number, (params, names) in enumerate(zip(config, given, strict=True)):
        where = place(resource, params, number, option)
        label = params[resource.discriminator.option] if resource.discriminator else None
        if resource.typed and label is None:
            findings.append(Finding("type", f"required, one of {', '.join(map(str, resource.variants))}").inside(where))
            continue
        heads = [] if resource.single else [*resource.scope, resource.key]
        problems, head = _read(heads, params, where)
        findings += problems
        findings += [
            Finding(name, f"'{value}' is not a usable name, because '.' and '..' change a path").inside(where)
            for name, value in head.items()
            if has_dot_segment(str(value))
        ]
        # a name that is no good does not hide what else is wrong
        *scopes, key = [head.get(one.option, params[one.option]) for one in heads] or [""]
        identity = resource.identity(label, str(key), scopes)
        if identity in seen:
            findings.append(Finding(where, "listed twice"))
            continue
        seen.add(identity)
        if resource.is_absent(params):
            items.append(Wanted(identity, where, label, resource.pick_removal_options(params), absent=True))
            continue
        if resource.listed and resource.listed in names:
            problems, item = _read_entries(resource, params[resource.listed], Wanted(identity, where, label, {}))
            findings += problems
            items.append(item)
            continue
        # without its name nothing else counts when an item is removed
        known = [one for one in resource.fields if one.option in names and state != "deleted"]
        if params.get("state") == "present" and not resource.reads_absent:
            known = [one for one in known if one.option != "state"]
        problems, values = _read(known, params, where)
        findings += problems
        if state == "deleted":
            values = resource.pick_removal_options(params)
        when = params.get("update_password")
        item = Wanted(identity, where, label, values, bool(params.get("recreate")), when == "always")
        items.append(replace(item, keeps_secrets=True) if when == "on_create" else item)
    return items, findings


def _read_entries(resource: Resource, entries: Sequence[Item], empty: Wanted) -> tuple[list[Finding], Wanted]:
    """Read an ordered list, and set its absent entries apart."""
    option = str(resource.listed)
    plain = [{key: value for key, value in entry.items() if key != "state"} for entry in entries]
    findings, values = _read(resource.fields, {option: plain}, empty.where, option)
    if not values.get(option):
        return findings, replace(empty, values=values)
    staying: list[Item] = []
    unwanted: list[Item] = []
    for entry, read in zip(entries, values[option], strict=True):
        side = unwanted if entry.get("state") == "absent" else staying
        side.append(read)
    return findings, replace(empty, values={option: staying or None}, unwanted=tuple(unwanted))


def place(resource: Resource, item: Mapping[str, Any], number: int, option: str = "config") -> str:
    """C(config[nas]), or C(config[0]) for an item without a name; C(config) for what there is only one of."""
    if resource.single:
        return option
    parts = [item.get(one.option) for one in (*resource.scope, resource.key)]
    named = all(isinstance(one, (str, int)) and one != "" for one in parts)
    return f"{option}[{' '.join(map(str, parts)) if named else number}]"


def _read(
    fields: Iterable[Field], params: Mapping[str, Any], where: str, listed: str | None = None
) -> tuple[list[Finding], Item]:
    """C(listed): the setting whose value C(config) is, so that findings do not name it."""
    findings, values = [], {}
    for one in fields:
        try:
            values[one.option] = None if params[one.option] is None else one.read(params[one.option])
        except Invalid as error:
            findings.append(error.finding.inside("" if one.option == listed else one.option).inside(where))
    return findings, values


def null(resource: Resource, option: str, state: str) -> Finding:
    """A list that is null is a mistake rather than the wish to have nothing."""
    empty = "{}" if resource.single and not resource.listed else "[]"
    return Finding(option, f"null with state {state}", f"Use {empty} to remove everything")


def refuse(findings: Sequence[Finding]) -> None:
    """One error for all findings, so that a user corrects an inventory once."""
    if findings:
        raise Refused(findings)


def require_applied(findings: Sequence[Finding], result: Mapping[str, Any]) -> None:
    """C(result): that of the module, which has made all its changes."""
    if findings:
        raise ProxmoxError("\n".join(f"{one}." for one in dict.fromkeys(findings)), **result)


def judge(module: Any, findings: Iterable[Finding]) -> None:
    """Warns of what does not stop this run, and refuses the rest. A part of a plan collects the pending ones."""
    stopping, pending = [], getattr(module, "pending", None)
    with collecting(module.warn) as warn:
        for finding in findings:
            if finding.pending and not finding.warning and pending is not None:
                pending.append(finding)
            elif finding.warning or (finding.pending and module.check_mode):
                warn(finding)
            else:
                stopping.append(finding)
    refuse(stopping)


def declared(resource: Resource, change: Change, **more: str) -> Declared:
    """The entry of C(changes) in the result."""
    values = {**more, **change.summary()}
    sides, sentences = outcome(resource, change), [resource.summary(change)]
    if change.action == "create":
        sentences.insert(0, summarize(resource, sides[1], change.label))
    elif change.action == "delete":
        sentences += [resource.outlives, resource.removal]
    if change.action in ("delete", "recreate") and resource.only_settings:
        secrets = resource.list_secrets(change.present)
        sentences.append(f"its stored {listed(secrets)} is lost" if secrets else "")
    summary = "; ".join(filter(None, sentences))
    effects = (*resource.effects(change), *change.effects)
    entry = wording.settings(values, resource.module, sides, effects, summary, node=change.node)
    entry.changes = tuple(replace(line, migrates=change.migrates) for line in entry.changes)
    return entry


def outcome(resource: Resource, change: Change) -> tuple[Item, Item]:
    """Before and after of one change, as far as it is known before it is made; secrets only by name."""
    before = change.present.config(resource) if change.present else {}
    if change.action == "delete":
        return before, {}
    base = dict(change.present.values) if change.present and change.action == "update" else {}
    for one in map(resource.field, change.to_unset):
        base.pop(one.option, None)
        before.update({one.option: HIDDEN} if one.secret else {})
    for name, value in change.to_set.items():
        one = resource.field(name)
        base[one.option] = HIDDEN if one.secret else value
        if one.secret and change.present and change.action == "update":
            before.update(_replaced_secret(resource, one, change.present))
    after = Present(change.key, change.label, base, {}).config(resource)
    return before, after


def _replaced_secret(resource: Resource, secret: Field, present: Present) -> Item:
    if resource.has_secret(secret, present.config(resource), present.raw):
        return {secret.option: PREVIOUS}
    if secret.marker or secret.readable:
        return {}
    return {secret.option: UNREADABLE}
