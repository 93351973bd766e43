# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(sameness): in what a node differs from the majority."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from ...module_utils.accept.disk_targets import is_local
from ...module_utils.core import units
from . import memory_notes
from .cables.wiring import Wiring
from .model import Answers, Data, Finding, Node, Outcome, Plan, Rack, some

# Firmware and kernels reserve different amounts
_MEMORY_TOLERANCE = 0.02
_CAUSES = {
    "model": "It is another machine",
    "firmware": "It has missed an update of its firmware, or got one alone",
    "cpu": "Live migration needs a CPU type that all nodes have",
    "microcode": "Its firmware or its package of microcode differs",
    "kernel": "It has missed an upgrade or a reboot, or got one alone",
    "proxmox": "It has missed an upgrade, or got one alone",
    "memory": "A module is missing, or the firmware has turned it off",
    "disks": "A disk is missing, has failed, or is of another model",
    "speed": "The cable, the transceiver or the switch port is slower",
    "driver": "It is another card",
}
# The part, or "" for the node, and the check
Key = tuple[str, str]


def plan(rack: Rack) -> Plan:
    return Plan([f"compare firmware, kernel, memory, links and disks of {len(rack.nodes)} nodes"])


def _words(*parts: object) -> str:
    return " ".join(str(one) for one in parts if one)


def _disk(disk: Data) -> str:
    return _words(disk["model"] or ("HDD" if disk["rotational"] else "SSD"), units.size(disk["size"]))


def _properties(node: Node, memory: str) -> Iterator[tuple[Key, str]]:
    seen, disks = node.seen, [one for one in node.seen["disks"] if is_local(one)]
    yield ("", "model"), _words(seen["system"]["vendor"], seen["system"]["product"])
    yield ("", "firmware"), _words(seen["system"]["firmware"]["version"])
    yield ("", "cpu"), _words(seen["cpu"]["model"], f"with {seen['cpu']['threads']} threads")
    yield ("", "microcode"), _words(seen["cpu"]["microcode"])
    yield ("", "kernel"), _words(seen["kernel"])
    yield ("", "proxmox"), _words(seen["proxmox"]["version"] or "not installed")
    yield ("", "memory"), memory
    counts = sorted(Counter(map(_disk, disks)).items())
    yield ("", "disks"), ", ".join(f"{count} x {name}" for name, count in counts) or "none"
    for model in sorted({one["model"] for one in disks if one["model"]}):
        revisions = sorted({one["firmware"] for one in disks if one["model"] == model and one["firmware"]})
        yield (model, "firmware"), " and ".join(revisions)
    for name in (one for one in Wiring(node).used() if one in seen["nics"]):
        nic = seen["nics"][name]
        yield (name, "speed"), f"{nic['speed']} Mbit/s" if nic["speed"] and nic["carrier"] else ""
        yield (name, "driver"), _words(nic["driver"])
        yield (name, "firmware"), _words(nic["firmware"])


def _memories(rack: Rack) -> dict[str, str]:
    """Sizes that are close to each other are called like the largest."""
    found, top = {}, 0
    for node in sorted(rack.nodes, key=lambda one: -(one.seen["memory"]["total"] or 0)):
        size = node.seen["memory"]["total"] or 0
        top = top if top and size >= top * (1 - _MEMORY_TOLERANCE) else size
        found[node.name] = units.size(top) if top else ""
    return found


def judge(rack: Rack, _answers: Answers) -> Outcome:
    outcome, memories = Outcome(), _memories(rack)
    values: dict[Key, dict[str, list[str]]] = {}
    unread: dict[Key, list[str]] = {}
    for node in rack.nodes:
        for key, value in _properties(node, memories[node.name]):
            if value:
                values.setdefault(key, {}).setdefault(value, []).append(node.name)
            else:
                unread.setdefault(key, []).append(node.name)
    rows = []
    for (part, check), holders in values.items():
        total = sum(map(len, holders.values()))
        if total > 1:
            outcome.checks += 1
            outcome.findings += _differences(part, check, holders, total)
        for value, names in holders.items():
            rows.append((_words(part, check), value, "all" if len(names) == len(rack.nodes) else some(names)))
    for key, names in unread.items():
        rows.append((_words(*key), "not read", some(names)))
    memory_notes.add(rack, outcome)
    if len(rack.nodes) < 2:
        outcome.notes.append("There is no second node to compare with.")
    outcome.table("Hardware and versions", ("What", "Value", "Nodes"), rows)
    return outcome


def _differences(part: str, check: str, holders: dict[str, list[str]], total: int) -> Iterator[Finding]:
    usual = max(holders, key=lambda value: len(holders[value]))
    name = "/".join(filter(None, (part, check)))
    if len(holders[usual]) * 2 <= total:
        measured = "; ".join(f"{value} on {some(names)}" for value, names in holders.items())
        problem = f"{_words(part, check)} differs, and there is no majority"
        yield Finding(f"all/{name}", "all nodes", problem, measured, "the same on all", _CAUSES[check])
        return
    for value, names in holders.items():
        for node in names if value != usual else ():
            expected = f"{usual} as on {len(holders[usual])} of {total} nodes"
            problem = f"{check} {'differ' if check == 'disks' else 'differs'}"
            yield Finding(f"{node}/{name}", _words(node, part), problem, value, expected, _CAUSES[check])
