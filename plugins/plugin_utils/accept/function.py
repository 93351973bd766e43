# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(function): a canary starts on each node, migrates round the ring, and is backed up and restored."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ...module_utils.accept.options import CanaryAction, CanaryOptions
from ...module_utils.api import vm_lock
from ...module_utils.core.findings import missing
from .cables.wiring import Wiring
from .model import Answers, Data, Finding, Node, Outcome, Plan, Rack, Series, answer_to, error_of, some

_STEP_SECONDS = 8
# They hold no new volumes, or whole LUNs only
_NO_DISKS = ("iscsi", "iscsidirect", "esxi")
_CAUSES = {
    "create": "Look at its storage",
    "start": "The log of the start task on this node has the message of QEMU",
    "migrate": "Look at SSH between the two, the migration network, the firewall, and the storage on the target",
    "backup": "Look at the backup storage",
    "restore": "Look at the backup storage, and at the free space for guests",
}
# A migration and a restore start a VM, too (PVE/QemuServer.pm)
_START_CAUSES = {
    r"KVM|/dev/kvm": "Turn virtualization on in the firmware of the node, and load the kernel module kvm",
    r"bridge '|network script": "Look at the bridge on the node",
    r"[Cc]annot allocate memory": "The node has no free memory",
    r"start failed|QEMU exited": _CAUSES["start"],
}
_LOCKED = "Another process has held the lock of the canary. Look at 'lslocks' and 'journalctl -u qmeventd' on its node"


@dataclass(frozen=True)
class Action:
    action: CanaryAction
    node: Node
    source: Node | None = None

    @property
    def title(self) -> str:
        if self.action in ("backup", "restore"):
            return self.action
        return (
            f"migrate from {self.source.name} to {self.node.name}"
            if self.source
            else f"{self.action} on {self.node.name}"
        )


def hosts(rack: Rack) -> list[Node]:
    """The nodes that may get guests."""
    return [node for node in rack.members if node.hostname not in rack.cluster["drained"]]


def storages(rack: Rack, content: str, nodes: Sequence[Node]) -> list[Data]:
    """Those that all these nodes have, the shared ones first."""
    names = {node.hostname for node in nodes}
    usable = (one for one in rack.cluster["storages"] if content in one["content"] and one["type"] not in _NO_DISKS)
    found = [one for one in usable if not one["nodes"] or names <= set(one["nodes"])]
    return sorted(found, key=lambda one: (not one["shared"], one["type"] != "rbd", one["storage"]))


def bridge(nodes: Sequence[Node]) -> str | None:
    """The first that all have."""
    wirings = list(map(Wiring, nodes))
    own = ({name for name in one.outlines if one.kind(name) in ("bridge", "OVSBridge")} for one in wirings)
    return min(set.intersection(*own), default=None)


def problems(rack: Rack) -> Iterator[str]:
    for option, content in (("storage", "images"), ("backup_storage", "backup")):
        name = getattr(rack.settings, option)
        known = [one["storage"] for one in storages(rack, content, hosts(rack))] if rack.cluster else [name]
        if name and name not in known:
            yield f"pve_accept_{option}: all nodes have {missing(f'storage for {content} named', name, known)}"


def _storage(rack: Rack) -> str | None:
    return rack.settings.storage or next((one["storage"] for one in storages(rack, "images", hosts(rack))), None)


def _backup_storage(rack: Rack) -> str | None:
    """The token for a backup server usually may not remove a backup."""
    found = (one["storage"] for one in storages(rack, "backup", hosts(rack)[:1]) if one["type"] != "pbs")
    return rack.settings.backup_storage or next(found, None)


def _actions(rack: Rack) -> list[Action]:
    nodes = hosts(rack)
    found = [Action("create", nodes[0]), Action("start", nodes[0])]
    for source, target in zip(nodes, [*nodes[1:], nodes[0]], strict=True) if len(nodes) > 1 else ():
        found += [Action("migrate", target, source), *([Action("start", target)] if target is not nodes[0] else [])]
    if _storage(rack) and _backup_storage(rack):
        found += [Action("backup", nodes[0]), Action("restore", nodes[0])]
    return found


def create_canary(rack: Rack, node: Node, storage: str | None) -> CanaryOptions:
    return CanaryOptions(
        action="create", node=node.hostname, storage=storage, bridge=bridge(hosts(rack)), kvm=rack.settings.kvm
    )


def _options(rack: Rack, one: Action) -> CanaryOptions:
    if one.action == "create":
        return create_canary(rack, one.node, _storage(rack))
    if one.action == "backup":
        return CanaryOptions(action="backup", storage=_backup_storage(rack))
    return CanaryOptions(action=one.action, node=None if one.action == "restore" else one.node.hostname)


def plan(rack: Rack) -> Plan:
    if not rack.cluster or not hosts(rack):
        return Plan(refusal="no node can take a guest")
    nodes, found = hosts(rack), Plan()
    for one in _actions(rack):
        found.call("canary", nodes[0].name, _options(rack, one), one.title)
        found.seconds += _STEP_SECONDS
    found.lines = [
        f"create a canary on {_storage(rack) or 'no storage'}, and start it on {some([one.name for one in nodes])}"
    ]
    found.lines += ["migrate it round the ring"] if len(nodes) > 1 else []
    found.lines += (
        [f"back it up to {_backup_storage(rack)}, and restore it"] if _storage(rack) and _backup_storage(rack) else []
    )
    return found


def _cause(action: str, answer: Data) -> str:
    if vm_lock.TIMED_OUT.search(error_of(answer)):
        return _LOCKED
    for pattern, cause in _START_CAUSES.items():
        if re.search(pattern, error_of(answer)):
            return cause
    return _CAUSES[action]


def _too_slow(name: str, subject: str, action: str, seconds: float, limit: float) -> Finding:
    values = (f"{seconds:g} s", f"at most {limit:g} s")
    cause = "The log of its task shows what it has waited for"
    return Finding(f"{name}/duration", subject, f"the canary's step {action} is slow", *values, cause)


def judge(rack: Rack, answers: Answers) -> Outcome:
    outcome, nodes = Outcome(), hosts(rack)
    titles = {"start": "Stop and start", "migrate": "Migration", "backup": "Backup and restore"}
    series = {name: Series(f"{title} of the canary", "s", noise=3) for name, title in titles.items()}
    # what has failed, and makes the next step pointless
    blocked = ""
    limit = rack.settings.limits.canary_seconds
    starts = "seconds" in answer_to(answers, "canary", nodes[0].name, Action("start", nodes[0]).title)
    for one in _actions(rack):
        answer = answer_to(answers, "canary", nodes[0].name, one.title)
        name, subject = f"{one.node.name}/{one.action}", one.node.name
        if one.source:
            subject = f"{one.source.name} to {one.node.name}"
        elif one.action in ("backup", "restore"):
            name, subject = f"all/{one.action}", f"storage {_backup_storage(rack)}"
            # Both start QEMU, also for a VM that is stopped
            if not starts:
                subject, blocked = one.node.name, "the canary does not start there"
        if answer.get("seconds") is not None:
            outcome.checks += 1
            slow = answer["seconds"] > limit
            if slow:
                outcome.findings.append(_too_slow(name, subject, one.action, answer["seconds"], limit))
            group = one.action if one.action in ("backup", "restore") else one.node.name
            if one.action != "create":
                series.get(one.action, series["backup"]).add(group, one.title, answer["seconds"], bad=slow)
        elif "seconds" in answer or not answer or answer.get("unreachable") or blocked:
            why = (
                {"msg": blocked or "an earlier step has failed"} if answer and not answer.get("unreachable") else answer
            )
            outcome.gap(name, subject, f"the canary's step {one.action} was not tested", why)
        else:
            outcome.checks += 1
            problem = f"the canary's step {one.action} has failed: {error_of(answer)}"
            outcome.findings.append(Finding(name, subject, problem, cause=_cause(one.action, answer)))
            if one.action == "create":
                break
        needed = one.action == "backup" or (one.action == "migrate" and one.node is not nodes[0])
        blocked = f"the step {one.action} before it has failed" if needed and "seconds" not in answer else ""
    outcome.series = [one for one in series.values() if one.points]
    for node in (one for one in rack.nodes if one not in nodes):
        why = rack.cluster["drained"].get(node.hostname, "it is not online in the cluster")
        outcome.gap(f"{node.name}/start", node.name, "the canary has left it out", {"msg": why})
    if not (_storage(rack) and _backup_storage(rack)):
        lacking = "backups, other than a backup server" if _storage(rack) else "the disks of VMs"
        problem = f"no backup was tested, because the nodes have no storage in common for {lacking}"
        outcome.gaps.append(Finding("all/backup", "cluster", problem))
    if bridge(nodes) is None:
        problem = "the canary had no network device, because the nodes have no bridge in common"
        outcome.gaps.append(Finding("all/bridge", "cluster", problem))
    if not rack.settings.kvm:
        outcome.notes.append("The canary ran without KVM, as pve_preflight_overrides allows.")
    return outcome
