# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module for SDN: several lists that change together, are staged in one order and applied once."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client
from ..core import effects, wording
from ..core.effects import Declared
from ..core.errors import ProxmoxError, Refused
from ..core.findings import Finding, listed, missing
from ..core.reader import require_reader
from ..definitions.absence import Listing
from ..definitions.changes import Change, Present, Wanted, declared, judge, read_wanted, refuse
from ..definitions.plan import Planner
from ..definitions.resource import Reference, Resource, undocumented
from ..definitions.running_module import RunningModule
from ..history import recording
from ..resources.run import STATES, ResourceModule, Run, kept, not_installed, written
from . import checks, cutoff, fabric_checks, hosts, ipam_checks, wireguard
from .common import SdnObject
from .layout import Layout
from .objects import TABLES, Zone
from .staging import Patient, Stage, View, layout_of

Presents = Mapping[str, Mapping[str, Present]]
Changes = Mapping[str, list[Change]]

_GOING = {"delete": "deleted", "recreate": "recreated"}
# Results have the other lists only if they are given
_ALWAYS_SHOWN = ("controllers", "zones", "vnets", "subnets")


class SdnModule(ResourceModule):
    """The whole module: C(SdnModule().run())."""

    access = Patient
    item_options = tuple(TABLES)

    def __init__(self, connect: Callable[[AnsibleModule], Client] = Client.from_module) -> None:
        super().__init__(Zone, connect)

    def written(self, params: dict[str, Any]) -> dict[str, list[set[str]]]:
        given = {}
        for option, table in TABLES.items():
            if params.get(option) is not None:
                params[option], given[option] = written(table, params[option])
        return given

    def options(self) -> dict[str, Any]:
        return {
            **{option: {"type": "list", "elements": "dict", "options": one.spec()} for option, one in TABLES.items()},
            "state": {"type": "str", "choices": list(STATES), "default": "merged"},
            **{name: undocumented(option) for name, option in SdnObject.options.items()},
        }

    def required_if(self) -> list[Any]:
        return [("state", state, list(TABLES), True) for state in self.states_with_items()]

    def wanted(self, module: RunningModule, path: str = "") -> dict[str, list[Wanted] | None]:
        wanted: dict[str, list[Wanted] | None] = dict.fromkeys(TABLES)
        findings: list[Finding] = []
        for option, given in module.given.items():
            items, problems = read_wanted(TABLES[option], module.params[option], given, module.params["state"], option)
            wanted[option] = items
            findings += problems
        refuse(findings)
        return wanted

    def resources(self) -> list[Resource]:
        return list(TABLES.values())

    def listings(self, module: RunningModule, wanted: Any) -> list[Listing]:
        if module.params["state"] in ("deleted", "gathered"):
            return []
        return [(TABLES[option], items) for option, items in wanted.items() if items is not None]

    def result(self, module: RunningModule, api: Any, wanted: Any) -> dict[str, Any]:
        return _SdnRun(module, api, wanted).result()


class _SdnRun:
    def __init__(self, module: RunningModule, api: Patient, wanted: dict[str, list[Wanted] | None]) -> None:
        self.module = module
        self.api = api
        self.wanted = wanted
        self.named = {(option, one.key) for option, items in wanted.items() for one in items or ()}
        self.state = module.params["state"]
        self.runs = {option: Run(table, module, api) for option, table in TABLES.items()}
        self.stage = Stage(api, self.state, wanted, allowed=module.params["apply_pending"])
        self.immediate = self._needed_plugins()

    def result(self) -> dict[str, Any]:
        view = self._read()
        present = {option: view.present(option) for option in TABLES}
        if self.state == "gathered":
            return {"changed": False, "gathered": self._gathered(present)}
        refuse(list(self._unsupported()))
        changes = self._without_used(present, self._plan(present))
        leftovers = view.leftovers()
        others = self.stage.others(leftovers)
        staging = any(changes[option] for option, table in TABLES.items() if not table.immediate)
        needed = staging or len(leftovers) > len(others) or bool(others and self.stage.allowed)
        if needed:
            self.stage.refuse(others)
        elif others:
            text = "; ".join(map(str, others))
            self.module.warn(f"SDN has pending changes that are not from this run. They were not applied: {text}.")
        elif any(view.rows[option] for option in _ALWAYS_SHOWN) and (late := self.stage.lagging()):
            self.module.warn(f"The SDN configuration is not loaded on {listed(late)}. It is applied again.")
            needed = True
        after: Presents = {option: run.predict(changes[option], present[option]) for option, run in self.runs.items()}
        if any(changes.values()):
            refuse(
                [
                    *self._new_problems(present, after),
                    *self._in_use(present, after, changes),
                    *self._moved(present, changes),
                    *self._renumbered(present, after, changes),
                    *ipam_checks.problems(self.api, layout_of(present), changes),
                ]
            )
        disconnections = self._guard(view.running(), layout_of(after), changes) if needed else []
        changed = needed or any(changes.values())
        if changed and not self.module.check_mode:
            self._write(present, changes, clean=not others, apply=needed)
            after = self._read_again(present)
        if needed and self.module.check_mode and self.api.forecast:
            zones = after["zones"]
            for name, vnet in after["vnets"].items():
                zone = zones.get(vnet.values.get("zone", ""))
                self.api.forecast.vnets[name] = (zone.values.get("nodes") if zone else None) or ()
        result = {
            "changed": changed,
            "before": self._lists(present),
            "after": self._lists(after),
            "changes": _summaries(self._order(present, changes)),
            "applied": needed,
            "diff": self._diff(changes),
        }
        if needed and not result["changes"]:
            return Declared(result, wording.whole(result, "the SDN configuration", action="apply"), *disconnections)
        if disconnections:
            return Declared(result, *wording.changes_in(result), *disconnections)
        return result

    # -- reading

    def _needed_plugins(self) -> set[str]:
        """The lists of plugins that are given, or that listed zones refer to."""
        named = {
            one.resource.option
            for zone in self.wanted["zones"] or ()
            for one in TABLES["zones"].references(zone.values)
            if issubclass(one.resource, SdnObject) and not one.resource().always(one.name)
        }
        return {
            option
            for option, table in TABLES.items()
            if table.immediate and (self.state == "gathered" or self.wanted[option] is not None or option in named)
        }

    def _read(self) -> View:
        if self.api.installed:
            return View.read(self.api, self.immediate)
        if not self.module.check_mode:
            raise not_installed(self.api)
        self.module.warn("Proxmox VE is not installed on this host yet. Planned without any SDN configuration.")
        return View({option: table.fresh for option, table in TABLES.items()})

    def _read_again(self, before: Presents) -> Presents:
        view = View.read(self.api, self.immediate)
        after = {option: view.present(option) for option in TABLES}
        for option, run in self.runs.items():
            self.api.unapplied += run.compare(self.wanted[option] or [], before[option], after[option])
        for text in self.stage.warnings:
            self.module.warn(text)
        return after

    def _gathered(self, present: Presents) -> dict[str, Any]:
        result = {}
        for option, run in self.runs.items():
            keys = {item.key for item in self.wanted[option] or ()} or {one.key for one in _own(option, present)}
            run.warn_of_unknown(present[option])
            result[option] = run.gathered(one for one in present[option].values() if one.key in keys)
        return result

    def _lists(self, items: Presents) -> dict[str, Any]:
        shown = [option for option in TABLES if option in _ALWAYS_SHOWN or self.wanted[option] is not None]
        return {option: self.runs[option].listing(_own(option, items)) for option in shown}

    def _diff(self, changes: Changes) -> dict[str, Any]:
        parts = {option: run.diff(changes[option]) for option, run in self.runs.items() if changes[option]}
        sides = {side: {option: part[side] for option, part in parts.items()} for side in ("before", "after")}
        return {**sides, "before_header": "/cluster/sdn", "after_header": "/cluster/sdn"}

    # -- planning

    def _unsupported(self) -> Iterator[Finding]:
        for option, table in TABLES.items():
            version = self.runs[option].version() if table.since and self.wanted[option] else None
            if version and not table.known_in(version):
                since, found = (".".join(map(str, one[:2])) for one in (table.since, version))
                yield Finding(option, f"requires {table.product} {since} or later, this is {found}")

    def _plan(self, present: Presents) -> Changes:
        changes: dict[str, list[Change]] = {}
        findings: list[Finding] = []
        for option, run in self.runs.items():
            run.planner = Planner(run.resource, self.state, run.version)
            items = self.wanted[option]
            try:
                changes[option] = [] if items is None else run.planner.plan(items, present[option])
            except Refused as error:
                findings += error.findings
            findings += run.planner.warnings
        judge(self.module, findings)
        return changes

    def _without_used(self, present: Presents, changes: Changes) -> Changes:
        """A VNet that is not listed stays as long as a guest uses it, with its subnets and what it is built on.

        A fabric that stays for it keeps its nodes.
        """
        unlisted = {(option, one.key) for option in TABLES for one in changes[option] if not one.wanted}
        stay: set[tuple[str, str]] = set()
        for option, table in TABLES.items():
            names = sorted(key for kind, key in unlisted if kind == option)
            for key, users in (table.users(self.api, names) if names else {}).items():
                self.module.warn(kept(table, key, users))
                stay.add((option, key))
        parents = {
            place: TABLES[place[0]].parents(present[place[0]][place[1]].config(TABLES[place[0]])) for place in unlisted
        }
        stay |= {place for place in unlisted if place[0] == "subnets" and parents[place] & stay}
        while more := {place for one in stay for place in parents[one]} & unlisted - stay:
            stay |= more
        stay |= {place for place in unlisted if place[0] == "fabric_nodes" and parents[place] & stay}
        return {option: [one for one in changes[option] if (option, one.key) not in stay] for option in TABLES}

    def _guard(self, running: Layout, after: Layout, changes: Changes) -> list[effects.Change]:
        """Refuse an apply with side effects that nobody has asked for, and return the guests that it disconnects."""
        if not self.api.installed:
            return []
        hosts.refuse_pending(self.api)
        disconnections = cutoff.disconnections(self.api, running, after, changes, self.module.warn)
        if subnets := cutoff.ended_nat(running, after):
            self.module.warn(
                f"Proxmox does not remove the NAT rules of {listed(subnets)}. The pve_sdn role removes them from the nodes"
                " in its play. On other nodes, they stay until the next reboot."
            )
        return disconnections

    def _new_problems(self, before: Presents, after: Presents) -> list[Finding]:
        """What Proxmox has accepted does not stop other changes."""
        found = list(self._problems(after))
        old = {(one.path, one.problem) for one in self._problems(before)} if found else set()
        return [one for one in found if (one.path, one.problem) not in old]

    def _problems(self, after: Presents) -> Iterator[Finding]:
        """What the listed items contradict, or name although it does not exist."""
        if self.state == "deleted":
            return
        items = {
            option: {
                # of two items that contradict each other, the listed one is to blame
                key: after[option][key].config(table)
                for key in sorted(after[option], key=lambda key, kind=option: (kind, key) in self.named)
                if after[option][key].known(table)
            }
            for option, table in TABLES.items()
        }
        for option, key, finding in [*_missing(items), *checks.problems(items)]:
            # Proxmox checks all fabrics at every write
            if (option, key) in self.named or option == "fabric_nodes":
                yield finding.inside(f"{option}[{key}]")

    def _in_use(self, before: Presents, after: Presents, changes: Changes) -> Iterator[Finding]:
        """What is deleted or recreated, although something that stays is built on it."""
        going = {(option, one.key): one for option in TABLES for one in changes[option] if one.action in _GOING}
        for option, table in TABLES.items():
            for key, one in after[option].items():
                for place in sorted(table.parents(one.config(table))):
                    change = going.get(place)
                    if change and (option, key) not in going and (change.action == "delete" or key in before[option]):
                        verb = _GOING[change.action]
                        yield change.finding("", f"cannot be {verb}: {table.name} '{key}' depends on it")

    def _moved(self, before: Presents, changes: Changes) -> Iterator[Finding]:
        """PVE/API2/Network/SDN/Vnets.pm: the identifiers of subnets contain their zone."""
        stay = set(before["subnets"]) - {one.key for one in changes["subnets"] if one.action == "delete"}
        for change in changes["vnets"]:
            subnets = sorted(key.partition(" ")[2] for key in stay if key.partition(" ")[0] == change.key)
            if change.action == "update" and "zone" in change.to_set and subnets:
                yield change.finding("zone", f"cannot change while the VNet has subnets ({listed(subnets)})")

    def _renumbered(self, before: Presents, after: Presents, changes: Changes) -> Iterator[Finding]:
        """A fabric changes before its nodes, and Proxmox checks their addresses each time."""
        nodes = [before["fabric_nodes"][key] for key in sorted(before["fabric_nodes"].keys() & after["fabric_nodes"])]
        for change in (one for one in changes["fabrics"] if one.action == "update"):
            fabric = after["fabrics"][change.key].config(TABLES["fabrics"])
            for node in (one.config(TABLES["fabric_nodes"]) for one in nodes if one.raw["fabric_id"] == change.key):
                for one in fabric_checks.addresses(node, fabric):
                    problem = f"does not fit the current address of node '{node['node_id']}'"
                    hint = "Remove the node from the fabric first, or move it into both networks in an earlier run"
                    yield change.finding(fabric_checks.PREFIXES[one.path], problem, hint)
            if change.label == "wireguard":
                for option in (one for one in fabric_checks.PREFIXES.values() if one in change.to_unset):
                    yield change.finding(option, "cannot be unset for wireguard", "Remove the fabric first")

    def _order(self, present: Presents, changes: Changes) -> list[tuple[str, Change]]:
        """Deletes first what nothing depends on any more, because this may free a tag, and the rest last.

        Plugins are deleted at the very end, because the running zones need them until the changes are applied.
        """
        early: list[tuple[str, Change]] = []
        late: list[tuple[str, Change]] = []
        stay = {option: dict(present[option]) for option in TABLES}
        for option in reversed(TABLES):
            needed = {
                place
                for other, table in TABLES.items()
                if other != option
                for one in stay[other].values()
                for place in table.parents(one.config(table))
            }
            for change in (one for one in changes[option] if one.action == "delete"):
                if (option, change.key) in needed or TABLES[option].immediate:
                    late.append((option, change))
                else:
                    early.append((option, change))
                    del stay[option][change.key]
        rest = [(option, one) for option in TABLES for one in changes[option] if one.action != "delete"]
        return [*early, *rest, *late]

    # -- writing

    def _write(self, present: Presents, changes: Changes, *, clean: bool, apply: bool) -> None:
        order = self._order(present, changes)
        # as a whole, because a failure rolls back what is staged
        with recording.making(line for entry in _summaries(order) for line in entry.changes):
            self._write_in_order(order, changes, clean=clean, apply=apply)

    def _write_in_order(self, order: list[tuple[str, Change]], changes: Changes, *, clean: bool, apply: bool) -> None:
        last = [(option, one) for option, one in order if TABLES[option].immediate and one.action == "delete"]
        done: list[tuple[str, Change]] = []
        self.api.stage = self.stage
        require_reader()
        try:
            wireguard.detach(self.api, changes["fabric_nodes"])
            self._make(order[: len(order) - len(last)], done)
            wireguard.attach(self.api, changes["fabric_nodes"])
            require_reader()
        except ProxmoxError as error:
            self._undo(error, done, clean=clean)
            raise
        try:
            if apply:
                self.stage.apply()
            self._make(last, done)
        except ProxmoxError as error:
            error.fields["changed"] = apply or bool(done)
            error.fields["changes"] = _summaries(done)
            raise

    def _make(self, changes: list[tuple[str, Change]], done: list[tuple[str, Change]]) -> None:
        for option, change in changes:
            self.runs[option].make(change)
            done.append((option, change))

    def _undo(self, error: ProxmoxError, done: list[tuple[str, Change]], *, clean: bool) -> None:
        """Rolls back what is staged, and adds to the error what remains."""
        saved = [f"{TABLES[option].name} '{one.key}'" for option, one in done if TABLES[option].immediate]
        undone, text = True, "" if saved else "Nothing was changed."
        if self.api.writes > len(saved):
            undone, text = self.stage.undo(clean=clean)
        if saved:
            text += f" Proxmox has saved {listed(saved)}, because it does not stage plugins."
        error.fields["changed"] = bool(saved) or not undone
        error.fields["changes"] = _summaries(done)
        error.message = f"{error.message.rstrip('.')}. {text.strip()}"


def _missing(items: checks.Items) -> Iterator[checks.Problem]:
    for option, table in TABLES.items():
        for key, item in items[option].items():
            for one in table.references(item):
                if issubclass(one.resource, SdnObject) and _is_missing(one, items):
                    yield (
                        option,
                        key,
                        Finding(one.option, missing(one.resource.name, one.name, items[one.resource.option])),
                    )


def _is_missing(one: Reference, items: checks.Items) -> bool:
    return one.name not in items[one.resource.option] and not one.resource().always(one.name)


def _own(option: str, items: Presents) -> list[Present]:
    return [one for one in items[option].values() if not TABLES[option].built_in(one.raw)]


def _summaries(changes: list[tuple[str, Change]]) -> list[dict[str, Any]]:
    return [declared(TABLES[option], change, table=option) for option, change in changes]
