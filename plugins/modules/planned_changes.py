#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: planned_changes
short_description: List what a run would change on a host
version_added: 0.1.0
description:
  - Runs the modules of several steps in check mode, in one remote execution, and returns one line for each change.
  - The playbook C(compare.yml) uses it for everything that C(site.yml) does. Nothing is changed, except for the record
    of O(tracking).
  - What a module refuses is a line of the kind V(problem), and the other modules are still compared.
options:
  steps:
    description: The steps of the run in their order.
    type: list
    elements: dict
    required: true
    suboptions:
      step:
        description: Name of the step.
        type: str
        required: true
      id:
        description: Identifies the step in the result, if several have the same name.
        type: str
      modules:
        description:
          - The options of each module, by the name of the module without its collection.
          - These are all modules of M(baremetal.proxmox.resources), and those whose notes say that this module can compare them.
        type: dict
        default: {}
      work:
        description:
          - What the step does without these modules, one entry for each change.
          - An entry is a line of text, or a dict with that line as C(change) and C(effects) as in RV(planned[].effects).
        type: list
        elements: raw
        default: []
      problems:
        description: Reasons why the step would fail.
        type: list
        elements: str
        default: []
      unknown:
        description: What only the step itself can compare.
        type: list
        elements: str
        default: []
      reboots:
        description: Whether the step reboots the host if its settings require it. Otherwise, somebody has to do that.
        type: bool
        default: true
      new:
        description: Whether the step creates a Ceph cluster, so that new OSDs move no data.
        type: bool
        default: false
  host:
    description: Inventory name of the host, for the result.
    type: str
  stopped:
    description: Services that do not run. With any of them, modules that need the API are skipped.
    type: list
    elements: str
    default: []
  joining:
    description: Names of the nodes that the run adds to the cluster. Guests, storages and rules may already name them.
    type: list
    elements: str
    default: []
    version_added: 0.6.0
  nodes:
    description:
      - By the name of a node, its C(memory) in bytes, and the network C(interfaces) that it will have, by their names.
      - A node that joins may also have the names of the C(links) that it has now.
      - The nodes for new guests are chosen with them.
    type: dict
    default: {}
    version_added: 0.7.0
  return_warnings:
    description: Return warnings as RV(warned) instead of showing them, so that those of many hosts can be shown together.
    type: bool
    default: false
    version_added: 0.4.0
  wait:
    description: First wait until no other run is writing resources.
    type: bool
    default: false
    version_added: 0.5.0
  tracking:
    description:
      - What the inventory declares, for the record that lets a plan name the objects that it no longer declares.
      - The playbooks set this option, and its format is private. Check mode never writes the record.
    type: list
    elements: dict
    default: []
    version_added: 0.5.0
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
  - baremetal.proxmox.internal
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Compare storages and users with the inventory
  baremetal.proxmox.planned_changes:
    steps:
      - step: storage
        modules:
          storage: {config: [{storage: backup, type: dir, path: /srv/backup}]}
      - step: access
        modules:
          user: {config: [{userid: alice@pve}]}
"""

RETURN = r"""
planned:
  description: The changes in their order.
  returned: success
  type: list
  elements: dict
  contains:
    step:
      description: Name of the step.
      type: str
    host:
      description: The option O(host).
      type: str
    change:
      description: The change in words.
      type: str
    id:
      description: The option O(steps[].id).
      type: str
    action:
      description:
        - The verb of the change, such as V(create) or V(update).
        - V(pending) for a problem that an earlier step may still solve. C(new.absent) and C(new.awaits) name what it takes.
      type: str
    subject:
      description: What is changed, such as V(vm 200).
      type: str
    name:
      description: The name of a guest.
      type: str
    old:
      description: The values that differ, as they are. Of a file, the lines that go.
      type: dict
    new:
      description: The same values after the change. Secrets are hidden.
      type: dict
    summary:
      description: What a new object is, or what a removal takes and leaves.
      type: str
    parts:
      description: For a change of the network, what happens to each interface and file.
      type: list
      elements: dict
    kind:
      description: V(change), V(problem) or V(unknown).
      type: str
    effects:
      description: V(destroys), V(interrupts) and V(moves data), as they apply.
      type: list
      elements: str
  sample: [{step: storage, host: pve1, change: create storage backup, kind: change, effects: []}]
turn:
  description: A text that stays the same until another run changes resources.
  returned: with O(wait), unless in check mode
  type: str
  version_added: 0.5.0
undeclared:
  description: The objects that exist and that the inventory does not declare. C(former) says whether it once did.
  returned: with O(tracking)
  type: list
  elements: dict
  version_added: 0.5.0
unrecorded:
  description: The records that are outdated, and were not written because the run is not approved yet.
  returned: with O(tracking)
  type: list
  elements: str
  version_added: 0.5.0
unrecorded_members:
  description: The members of lists that these records lack. The format is private.
  returned: with O(tracking)
  type: dict
  version_added: 0.6.0
behind:
  description: Sentences about the commits that were applied, and that the checkout of the inventory does not contain.
  returned: with O(tracking)
  type: list
  elements: str
  version_added: 0.6.0
merged:
  description: The applied commits that the checkout does not contain, but whose additions it has.
  returned: with O(tracking)
  type: list
  elements: str
  version_added: 0.7.0
unproven:
  description: The sentences about missing commits that RV(merged) of another record may refute. The format is private.
  returned: with O(tracking)
  type: list
  elements: dict
  version_added: 0.7.0
refusals:
  description: Why the records allow no change at all, such as a missing commit that this checkout would undo.
  returned: with O(tracking)
  type: list
  elements: str
  version_added: 0.8.0
mismatches:
  description: The settings that existing pools and OSDs lack, as their modules return them.
  returned: if there are any
  type: list
  elements: dict
  version_added: 0.8.0
warned:
  description: The warnings of the modules.
  returned: with O(return_warnings)
  type: list
  elements: str
  version_added: 0.4.0
"""

import re
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from typing import Any, NamedTuple

from ..module_utils.api.client import ANY_CONNECTION_SPEC
from ..module_utils.catalog import batch
from ..module_utils.catalog import planned as operations
from ..module_utils.core import errors, variables
from ..module_utils.core.effects import EFFECTS, INTERRUPTS, MOVES_DATA, Change
from ..module_utils.core.findings import Finding
from ..module_utils.core.secrecy.masking import HIDDEN, Module, masked, secrets
from ..module_utils.core.wording import changes_in
from ..module_utils.resources.cluster import Node

TEXTS = {"type": "list", "elements": "str", "default": []}
STEP: dict[str, Any] = {
    "step": {"type": "str", "required": True},
    "id": {"type": "str"},
    "modules": {"type": "dict", "default": {}},
    "work": {**TEXTS, "elements": "raw"},
    "problems": TEXTS,
    "unknown": TEXTS,
    "reboots": {"type": "bool", "default": True},
    "new": {"type": "bool", "default": False},
}
WORK = {"change": {"type": "str", "required": True}, "effects": {**TEXTS, "choices": list(EFFECTS)}}


class _Module(Module):
    """Remembers what the user wrote, by step and module."""

    # The modules whose options are masked. A run imports only those that its steps name.
    used: AbstractSet[str] = operations.PLACES.keys() | batch.DEFINITIONS.keys()

    def prepare(self) -> None:
        self.used = used = set[str]()
        super().prepare()
        self.given = []
        self.warned: list[str] = []
        self.mismatches: list[dict[str, str]] = []
        steps = self.params.get("steps")
        for step in steps if isinstance(steps, list) else ():
            if isinstance(step, dict):
                step["modules"], given = batch.written(step.get("modules") or {})
                self.given.append(given)
                used.update(step["modules"] if isinstance(step["modules"], Mapping) else ())
        self.no_log_values.update(secrets(self.masked_spec, self.params))

    @property
    def masked_spec(self) -> dict[str, Any]:
        modules = batch.spec(self.used)
        for name in self.used & operations.PLACES.keys():
            modules["options"][name] = {"type": "dict", "options": operations.named(name).spec}
        steps = {"type": "list", "options": {**STEP, "modules": modules}}
        return {**self.argument_spec, "steps": steps, "tracking": batch.MASKED_TRACKING}


class View:
    """What a module in check mode needs of the one that runs."""

    check_mode = True
    # see judge
    pending: list[Finding] | None = None

    def __init__(self, module: _Module, options: Mapping[str, Any]) -> None:
        self.warn = module.warned.append if module.params["return_warnings"] else module.warn
        self.no_log_values = module.no_log_values
        self.params = {name: option.get("default") for name, option in ANY_CONNECTION_SPEC.items()} | dict(options)


class Line(NamedTuple):
    change: Change
    kind: str = "change"
    # note or pending, for a line that changes nothing
    action: str = ""


def compare(module: _Module) -> dict[str, Any]:
    planned = []
    with batch.Connections(View(module, {})) as connections:
        reported: list[Finding] = []
        _recall(module, connections)
        connections.planned += [(Node, name) for name in module.params["joining"]]
        for name, node in module.params["nodes"].items():
            connections.forecast.interfaces[name] = node.get("interfaces") or {}
            if name in module.params["joining"] and node.get("memory"):
                connections.forecast.joining[name] = node["memory"]
                if "links" in node:
                    connections.forecast.links[name] = node["links"]
        for step, given in zip(module.params["steps"], module.given, strict=True):
            found = [*map(_work, step["work"]), *_changes(module, step, given, connections)]
            lines = [Line(Change("", text), "problem") for text in step["problems"]]
            lines += [
                Line(Change("", str(one)), "problem") for one in connections.list_refusals() if one not in reported
            ]
            reported = connections.list_refusals()
            lines += sorted(found, key=lambda line: line.kind != "change")
            lines += [Line(Change("", text), "unknown") for text in step["unknown"]]
            planned += [_item(module, step, line) for line in lines]
        tracked = _track(module, connections, planned)
    if stopped := module.params["stopped"]:
        line = Line(Change("", f"what the API manages, because {', '.join(stopped)} does not run"), "unknown")
        planned.append(_item(module, module.params["steps"][-1], line))
    if module.mismatches:
        tracked["mismatches"] = module.mismatches
    if module.params["return_warnings"]:
        warned = [masked(text, module.no_log_values, HIDDEN) for text in module.warned]
        return {"changed": False, "planned": planned, "warned": warned, **tracked}
    return {"changed": False, "planned": planned, **tracked}


def _recall(module: _Module, connections: batch.Connections) -> None:
    if module.params["tracking"] and not module.params["stopped"]:
        from ..module_utils.catalog.tracking import run as tracking

        tracking.recall(connections, module.params["tracking"])


def _track(module: _Module, connections: batch.Connections, planned: list[dict[str, Any]]) -> dict[str, Any]:
    """If resources differ, the run may still be refused, and the step that changes them writes the record."""
    if module.params["stopped"] or not module.params["tracking"]:
        return {}
    from ..module_utils.catalog.tracking import run as tracking

    differs = any(line["id"] == "resources.cluster" for line in planned if line["kind"] != "unknown")
    waiting = [tracking.CLUSTER] if differs else []
    if connections.memory and connections.memory.has_held_back:
        waiting = [tracking.CLUSTER, tracking.SERVER]
    return vars(
        tracking.track(connections, module.params["tracking"], may_write=not module.check_mode, waiting=waiting)
    )


def _work(entry: object) -> Line:
    work = batch.checked("work", entry if isinstance(entry, Mapping) else {"change": str(entry)}, WORK)
    return Line(Change("", work["change"], tuple(work["effects"])))


def _changes(
    module: _Module, step: Mapping[str, Any], given: Mapping[str, Any], connections: batch.Connections
) -> Iterator[Line]:
    modules = step["modules"]
    failures: list[errors.ProxmoxError] = []
    problems: list[str] = []
    own = [name for name in modules if name in operations.PLACES]
    for name in own:
        if not (operations.named(name).api and module.params["stopped"]):
            refusals: list[errors.ProxmoxError] = []
            with errors.collected(refusals):
                for line in _on_node(module, name, modules[name], reboots=step["reboots"]):
                    connections.forecast.adopts_disks |= line.change.action in ("import", "take over")
                    yield line
            # a plan has many modules, so "config" would not say what the item is
            problems += [re.sub(r"^config\[", f"{name.removeprefix('node_')}[", text) for text in _texts(refusals)]
    others = {name: options for name, options in modules.items() if name not in own}
    if others and not module.params["stopped"]:
        with errors.collected(failures):
            result = batch.Batch(others, given, connections).survey(failures)
            yield from map(Line, changes_in(result))
            parts = result["modules"].values()
            keys = ("restorable", "not_backed_up", "outdated")
            notes = (text for part in parts for key in keys for text in part.get(key, ()))
            yield from (Line(Change("", text), "unknown", "note") for text in notes)
            yield from map(_pending, result["pending"])
    problems += connections.take_held_back()
    yield from (Line(Change("", text), "problem") for text in dict.fromkeys([*problems, *_texts(failures)]))


def _pending(finding: Finding) -> Line:
    solutions = {"absent": finding.absent, "awaits": list(finding.awaits)}
    return Line(Change("", str(finding), new={key: one for key, one in solutions.items() if one}), "problem", "pending")


def _texts(failures: list[errors.ProxmoxError]) -> list[str]:
    return [text for error in failures for text in error.fields.get("problems") or [str(error)]]


def _on_node(module: _Module, name: str, options: Mapping[str, Any], *, reboots: bool) -> Iterator[Line]:
    operation, options = operations.named(name), dict(options)
    with variables.of_call(options):
        view = View(module, batch.checked(name, options, operation.spec))
        view.pending = []
        result = operation.converge(view)
    module.mismatches += result.get("mismatches", ())
    yield from map(Line, changes_in({"modules": {name: result}}))
    yield from map(_pending, view.pending)
    for reason in result.get("reboot_required") or ():
        by_hand = Line(Change("reboot", f"for {reason}, by hand"), "unknown")
        yield Line(Change("reboot", f"for {reason}", (INTERRUPTS,))) if reboots else by_hand


def _item(module: _Module, step: Mapping[str, Any], line: Line) -> dict[str, Any]:
    effects = [name for name in line.change.effects if not (step["new"] and name == MOVES_DATA)]
    place = {"step": step["step"], "id": step["id"], "host": module.params["host"]}
    note = {"action": line.action} if line.action else {}
    return {**place, **line.change.as_dict(), **note, "kind": line.kind, "effects": effects}


def _main(module: _Module) -> dict[str, Any]:
    if not module.params["wait"]:
        return compare(module)
    # only a call with the option gets this file (shipping/subjects.py)
    from ..module_utils.lease.turn import after_others

    return {**after_others(), **compare(module)}


def main() -> None:
    module = _Module(
        argument_spec={
            "steps": {"type": "list", "elements": "dict", "required": True, "options": STEP},
            "host": {"type": "str"},
            "stopped": TEXTS,
            "joining": TEXTS,
            "nodes": {"type": "dict", "default": {}},
            "tracking": {**TEXTS, "elements": "dict"},
            "wait": {"type": "bool", "default": False},
            "return_warnings": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
        no_log=True,
    )
    errors.run(module, _main)


if __name__ == "__main__":
    main()
