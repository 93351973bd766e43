# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stage C(disks): each disk and OSD against its limit and the others of its kind, Ceph's throughput, and the burn-in."""

from __future__ import annotations

import statistics
from collections import Counter

from ...module_utils.accept.disk_targets import is_local
from ...module_utils.accept.options import DisksOptions, PoolOptions
from ...module_utils.core import units
from ...module_utils.storage import luns
from . import damage, disk_limits
from .model import Answers, Data, Finding, Limits, Node, Outcome, Plan, Rack, Series, answer_to, load_refusal, some

_DISK_SECONDS = 3
# A burn-in is made of such slices, so that it shows progress, and ends soon after a kill
_SLICE_MINUTES = 5
_METHODS = {"raw": "Writes to", "file": "Writes to", "read": "Reads from", "osd": "Writes to OSDs of class"}
# A LUN of an array looks like any disk on SAS or on a RAID controller, but like none of these
_INTERNAL = ("sata", "nvme", "mmc", "loop")


def _identity(disk: Data) -> str | None:
    """udev and sysfs spell a WWN differently."""
    if disk["wwn"]:
        return luns.wwn(disk["wwn"]) or str(disk["wwn"])
    return None if disk["transport"] in _INTERNAL else disk.get("serial")


def _shared(rack: Rack, node: Node) -> list[str]:
    """Disks that several nodes see, as in an enclosure on SAS."""
    seen = Counter(identity for one in rack.nodes for identity in set(map(_identity, one.seen["disks"])) if identity)
    return [disk["name"] for disk in node.seen["disks"] if seen[_identity(disk) or ""] > 1]


def _perhaps_shared(rack: Rack, node: Node) -> list[str]:
    """Disks that a node outside of this run might see, too."""
    members = max(len(rack.cluster.get("nodes", ())), node.seen.get("peers", 0))
    if not rack.absent and members <= len(rack.nodes):
        return []
    return [disk["name"] for disk in node.seen["disks"] if is_local(disk) and disk["transport"] not in _INTERNAL]


def _spared(rack: Rack) -> list[str]:
    return [f"{node.name} {name}" for node in rack.nodes for name in _perhaps_shared(rack, node)]


def _slices(minutes: int) -> list[tuple[str, int]]:
    ends = [*range(_SLICE_MINUTES, minutes, _SLICE_MINUTES), minutes] if minutes else []
    return [(f"{end} of {minutes} min", 60 * (end - start)) for start, end in zip([0, *ends], ends, strict=False)]


def plan(rack: Rack) -> Plan:
    settings, limits = rack.settings, rack.settings.limits
    found, stop_ms = Plan(tools=["fio"], refusal=load_refusal(rack)), limits.corosync_stop_ms
    counts = []
    for node in rack.nodes:
        skip = sorted({*_shared(rack, node), *_perhaps_shared(rack, node)})
        counts.append(sum(is_local(disk) and disk["name"] not in skip for disk in node.seen["disks"]))
        found.call("latency", node.name, DisksOptions(seconds=_DISK_SECONDS, skip=skip, stop_ms=stop_ms))
        for title, seconds in _slices(settings.burn_in_minutes):
            memory = DisksOptions(test="memory", seconds=seconds, memory_share=limits.memory_share, stop_ms=stop_ms)
            found.call("burn", node.name, memory, f"memory: {title}")
        for title, seconds in _slices(settings.burn_in_minutes):
            burn_in = DisksOptions(test="burn_in", seconds=seconds, skip=skip, stop_ms=stop_ms)
            found.call("burn", node.name, burn_in, f"empty disks: {title}")
    found.lines = [
        f"measure {sum(counts)} disks: write to empty ones and to files without a name, and only read the others"
    ]
    if spared := _spared(rack):
        found.lines.append(f"leave out {some(spared)}, which an absent node may share")
    found.seconds = max(counts) * _DISK_SECONDS
    for node in rack.ceph_nodes:
        found.call("osds", node.name, DisksOptions(test="osds"))
    if rack.ceph_nodes:
        found.call("pool", rack.ceph_nodes[0].name, PoolOptions(seconds=settings.seconds, stop_ms=stop_ms))
        found.lines.append(f"measure each OSD, and write and read a scratch pool for {settings.seconds} s each")
        found.seconds += 2 * settings.seconds + 20
    if settings.burn_in_minutes:
        found.tools.append("stress-ng")
        found.lines.append(f"burn memory and empty disks in, for {settings.burn_in_minutes} min each")
        found.seconds += 120 * settings.burn_in_minutes
    return found


def judge(rack: Rack, answers: Answers) -> Outcome:
    outcome = Outcome()
    damage.of_disks(rack, outcome)
    damage.of_memory(rack, outcome)
    kinds: dict[tuple[str, str, str], list[tuple[str, Data]]] = {}
    for node in rack.nodes:
        for step in ("latency", "osds") if node in rack.ceph_nodes else ("latency",):
            answer = answer_to(answers, step, node.name)
            if "disks" not in answer:
                _unfinished(
                    node.name, step, f"its {'OSDs' if step == 'osds' else 'disks'} were not measured", answer, outcome
                )
            for disk in answer.get("disks", ()):
                if "ms" in disk:
                    key = (disk["method"], disk["kind"], disk_limits.medium(node, disk))
                    kinds.setdefault(key, []).append((node.name, disk))
                else:
                    _unmeasured(node.name, disk, outcome)
        if rack.settings.burn_in_minutes:
            _burn_in(rack, node, answers, outcome)
    read, of_osds = [], set()
    media = Counter(key[:2] for key in kinds)
    for (method, kind, medium), disks in sorted(kinds.items()):
        title = f"{_METHODS[method]} {kind}"
        if media[method, kind] > 1:
            title += f" ({disk_limits.TITLES[medium]})"
        _compare(title, medium, disks, rack.settings.limits, outcome)
        if method == "read":
            read += [f"{node} {disk['name']}" for node, disk in disks]
        elif method == "osd":
            of_osds.add(medium)
    if read:
        outcome.notes.append(
            f"Only read, because they are not proven empty and have no file system with room: {some(read)}."
        )
    if spared := _spared(rack):
        outcome.notes.append(f"Not tested, because an absent node may share them: {some(spared)}.")
    if rack.ceph_nodes:
        _pool(rack.ceph_nodes[0].name, disk_limits.pool_mib(rack, of_osds), answers, outcome)
    return outcome


def _unfinished(node: str, part: str, what: str, answer: Data, outcome: Outcome) -> None:
    if "stopped" in answer:
        cause = "Corosync has no link of its own, or the node is overloaded"
        outcome.findings.append(
            Finding(f"{node}/{part}/corosync", node, f"{what}, because {answer['stopped']}", cause=cause)
        )
    else:
        outcome.gap(f"{node}/{part}", node, what, answer)


def _unmeasured(node: str, disk: Data, outcome: Outcome) -> None:
    name = f"{node}/{disk['name']}/latency"
    if disk.get("broken"):
        cause = "The disk, its cable or its controller is broken. See dmesg"
        outcome.findings.append(Finding(name, damage.title(node, disk), f"fails: {disk['error']}", cause=cause))
    else:
        outcome.gap(name, damage.title(node, disk), "not measured", disk)


def _compare(title: str, medium: str, disks: list[tuple[str, Data]], limits: Limits, outcome: Outcome) -> None:
    """With the lower median, so that of two disks, the faster one is the measure."""
    method = disks[0][1]["method"]
    requests = "reads" if method == "read" else "synchronous writes"
    median = statistics.median_low(disk["ms"] for _node, disk in disks)
    relative = round(max(median * limits.disk_factor, median + limits.disk_noise_ms), 3)
    limit = disk_limits.latency_ms(limits, medium, method)
    basis = f"for an {disk_limits.TITLES[medium]}, see pve_accept_limits.disk_{medium}_ms"
    cause = "The disk is failing or throttled, or its write cache or its controller is set differently"
    if len(disks) > 1 and relative < limit:
        limit, basis = relative, f"the median of {len(disks)} of its kind is {median:g}"
    elif median > limit:
        cause = "Look at its write cache and its controller. SSDs without power-loss protection and SMR disks are slow"
    series = Series(title, "ms", limit=limit, noise=limits.disk_noise_ms)
    outcome.series.append(series)
    outcome.checks += len(disks)
    for node, disk in disks:
        name, subject = f"{node}/{disk['name']}", damage.title(node, disk)
        series.add(node, f"{node} {disk['name']}", disk["ms"], bad=disk["ms"] > limit)
        if disk["ms"] > limit:
            values = (f"{disk['ms']:g} ms", f"at most {limit:g} ({basis})")
            outcome.findings.append(Finding(f"{name}/latency", subject, f"{requests} are slow", *values, cause))
        elif disk.get("worst_ms", 0) > limits.disk_stall_ms:
            values = (f"{disk['worst_ms']:g} ms", f"at most {limits.disk_stall_ms:g}")
            hint = "The disk retries, was asleep, or its link was reset. See dmesg"
            outcome.findings.append(Finding(f"{name}/stall", subject, f"some {requests} stall", *values, hint))


def _pool(node: str, limit: float, answers: Answers, outcome: Outcome) -> None:
    answer = answer_to(answers, "pool", node)
    if "throughput" not in answer:
        _unfinished(node, "pool", "the throughput of Ceph was not measured", answer, outcome)
        return
    series = Series("Throughput of a scratch pool, from one node", "MiB/s", high=True, limit=limit or None)
    for direction, value in answer["throughput"].items():
        series.add(direction, direction, value, bad=value < limit)
        outcome.checks += 1
        if value < limit:
            values = (f"{value:g} MiB/s", f"at least {limit:g} (see pve_accept_limits.pool_mib)")
            cause = "Look at the latency of the OSDs, and at the networks of Ceph"
            outcome.findings.append(Finding(f"all/pool/{direction}", "Ceph", f"{direction}s are slow", *values, cause))
    outcome.series.append(series)


def _burn_in(rack: Rack, node: Node, answers: Answers, outcome: Outcome) -> None:
    """The first finding of each part, whichever slice it is from."""
    found: dict[str, Finding] = {}
    written: Counter[str] = Counter()
    failed: dict[str, Data] = {}
    for title, _seconds in _slices(rack.settings.burn_in_minutes):
        of_memory, of_disks = (
            answer_to(answers, "burn", node.name, f"{part}: {title}") for part in ("memory", "empty disks")
        )
        if memory := of_memory.get("memory"):
            written["memory"] = max(written["memory"], memory["bytes"])
            if memory["corrupted"] or memory["ecc_errors"] > 0:
                measured = "corrupted data" if memory["corrupted"] else f"{memory['ecc_errors']} errors of ECC"
                cause = "A module is faulty or loose. The log of the BMC names it"
                finding = Finding(
                    f"{node.name}/memory/burn-in", f"{node.name} memory", "fails the burn-in", measured, "none", cause
                )
                found.setdefault("memory", finding)
        else:
            failed.setdefault("memory", of_memory)
        if "disks" not in of_disks:
            failed.setdefault("disks", of_disks)
        for disk in of_disks.get("disks", ()):
            written[disk["name"]] += disk["verified"]
            if measured := damage.in_burn_in(node, disk):
                name = f"{node.name}/{disk['name']}/burn-in"
                found.setdefault(
                    name,
                    Finding(
                        name, damage.title(node.name, disk), "fails the burn-in", measured, "no error", "Replace it"
                    ),
                )
    for part, answer in failed.items():
        _unfinished(node.name, f"{part}/burn-in", f"the burn-in of its {part} is incomplete", answer, outcome)
    outcome.findings += found.values()
    outcome.checks += len(written)
    if "disks" not in failed and written.keys() <= {"memory"}:
        outcome.notes.append(f"No disk of {node.name} was burned in, because none is empty.")
    if written:
        outcome.notes.append(
            f"Burn-in of {node.name}: {', '.join(f'{name} {units.size(size)}' for name, size in written.items())}."
        )
