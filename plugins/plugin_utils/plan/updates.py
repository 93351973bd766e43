# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of upgrade.yml: what it has found on all hosts, as a page, a file and an artifact."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils.core import wording
from ...module_utils.core.effects import INTERRUPTS, Change
from ...module_utils.core.findings import first_of, listed
from ...module_utils.upgrade.updates.versions import Versions
from ..common import awx
from ..steps.context import Host, Run
from ..steps.model import Call, Phase, Problem, Work
from ..upgrade import request, saved_plan
from ..upgrade.phases import upgrade
from .page import for_approval, page

PHASE = Phase("upgrade_plan", run_by="playbooks/upgrade.yml")
_MOST_DIFFERENCES = 5
_FILE, _FAIL = "pve_upgrade_plan_file", "pve_upgrade_plan_fail"
_GUESTS = "pve_upgrade_guests"
# What the module's refusal of a guest begins with
_PLACE = re.compile(r"^guests\[(\d+)\][.\w]*: ")


def _line(host: Host, step: str, change: Change, **more: object) -> dict[str, Any]:
    place = {"step": "upgrade", "id": step, "host": host.name, "role": upgrade.role_of(host)}
    return {**place, **change.as_dict(), "kind": "change", **more}


def _versions(host: Host) -> list[Versions]:
    return [Versions.parse(entry, host.name) for entry in upgrade.found(host).get("versions", ())]


def _list_problems(host: Host) -> list[str]:
    """Return why the upgrade of a host would be refused, with one sentence for each guest."""
    forecast = host.answer("upgrade.drain_forecast")
    problems = list(map(str, upgrade.refuse_reboot(host)))
    if not ("kept" in forecast or forecast.get("skipped")) and forecast.get("msg"):
        problems += forecast.get("problems") or [forecast["msg"]]
    return problems


def _list_departures(host: Host) -> Iterator[Change]:
    """A node that only lacks its reboot is not emptied if a guest has to stay."""
    forecast = host.answer("upgrade.drain_forecast")
    for entry in forecast.get("changes", ()) if upgrade.has_packages(host) or not forecast.get("kept") else ():
        place = f"to {entry['to']}" if entry.get("to") else ""
        effects = [INTERRUPTS] if entry["vmid"] in forecast["interrupted"] else []
        (change,) = wording.guest(entry, entry["action"], effects, place=place).changes
        yield replace(change, new={}, summary="until the node is upgraded")


def _changes(host: Host) -> Iterator[dict[str, Any]]:
    if not upgrade.found(host):
        return
    for text in _list_problems(host):
        yield _line(host, "upgrade.drain", Change("", _PLACE.sub("", text)), kind="problem", **_find_guest(text))
    for change in _list_departures(host):
        yield _line(host, "upgrade.drain", change)
    for entry in _versions(host):
        old = {name: version for name, version in sorted(entry.previous.items()) if version is not None}
        new = {name: entry.packages[name] for name in sorted(entry.previous) if name in entry.packages}
        if entry.previous:
            change = Change("update", f"the packages of Debian {entry.release}", old=old, new=new)
            yield _line(host, saved_plan.PACKAGES, change, release=entry.release)
    if upgrade.found(host).get("unfinished"):
        yield _line(host, "upgrade.finish", Change("finish", "the interrupted upgrade"))
    if upgrade.would_reboot(host):
        yield _line(host, "upgrade.reboot", upgrade.describe_reboot(host))
    elif upgrade.found(host)["reboot_required"]:
        kept = host.answer("upgrade.drain_forecast").get("kept")
        why = f"guests {listed(kept)} keep running" if kept else "pve_upgrade_reboot is not auto"
        text = f"{upgrade.describe_reboot(host)}. Do that yourself, because {why}"
        yield _line(host, "upgrade.pending", Change("", text), kind="unknown", action="note")
    if kernels := host.answer("upgrade.kernel_forecast").get("removed"):
        yield _line(host, saved_plan.KERNELS, Change("remove", "old kernels", old=kernels, summary=listed(kernels)))


def _find_guest(problem: str) -> dict[str, str]:
    """Return the key C(interrupt) with the VMID of a guest whose interruption would solve the problem."""
    place = _PLACE.match(problem)
    return {"interrupt": place[1]} if place and _GUESTS in problem else {}


def _list_changes(run: Run) -> list[Any]:
    """The problems of all hosts come last."""
    lines = [line for name in run.play for line in _changes(run.host(name))]
    return sorted(lines, key=lambda line: line["kind"] == "problem")


def _list_unchanged(run: Run) -> list[dict[str, Any]]:
    """They take another cluster to the same versions, even if it is further behind. Equal hosts share a line."""
    lines: dict[str, dict[str, Any]] = {}
    for host in map(run.host, run.play):
        for entry in _versions(host):
            kept = {name: version for name, version in sorted(entry.packages.items()) if name not in entry.previous}
            change = Change("note", f"the other packages of Debian {entry.release}", new=kept)
            line = _line(host, saved_plan.UNCHANGED, change, kind="unknown", release=entry.release, hosts=[])
            key = json.dumps([line["role"], entry.release, kept])
            lines.setdefault(key, line)["hosts"].append(host.name)
    return list(lines.values())


def _list_lines(run: Run) -> list[Any]:
    return [saved_plan.FORMAT.stamp(line) for line in (*_list_changes(run), *_list_unchanged(run))]


def _summarize(changes: Sequence[Any]) -> str:
    if problems := sum(line["kind"] == "problem" for line in changes):
        return f"upgrade.yml would fail: {problems} problem{'s' * (problems != 1)}, marked with x."
    hosts = dict.fromkeys(line["host"] for line in changes if line["kind"] == "change")
    return f"upgrade.yml would change {listed(hosts)}." if hosts else "No host has updates."


def _advise(host: Host, changes: Sequence[Any]) -> list[str]:
    """Return the variable that lets the guests in the way be interrupted. The first rule that fits counts."""
    rules = {line["interrupt"]: "interrupt" for line in changes if "interrupt" in line}
    if not rules:
        return []
    for name, rule in host.values.get(_GUESTS, {}).items():
        rules.setdefault(str(name), rule)
    return [
        "To let the upgrade interrupt these guests, put this into the inventory:",
        f"  {_GUESTS}: {json.dumps(rules)}",
    ]


def _warn(text: str) -> Call:
    return Call(returns={"warnings": [text]})


def _list_failed(run: Run) -> list[str]:
    """Return the backup servers and gateways that have answered with an error."""
    names = []
    for name in run.play:
        if any(run.host(name).answer(step).get("failed") for step in ("upgrade.others", "upgrade.download_others")):
            names.append(name)
    return names


@PHASE.step(reads=True)
def failures(host: Host) -> Work:
    """An approved plan is installed as a whole or not at all."""
    names = _list_failed(host.run)
    if any(upgrade.read_approved(host.run.host(name)) for name in names):
        yield Problem(f"{listed(names)} cannot be upgraded, so no host is. Fix the error above, or use --limit.")
    elif names:
        yield _warn(f"{listed(names)} cannot be upgraded now. The run tries again after the nodes.")


@PHASE.step(reads=True)
def differences(host: Host) -> Work:
    """A release may appear while the nodes refresh their lists, or their mirrors may differ."""
    final = {}
    changing: set[str] = set()
    for name in host.run.play:
        if name in host.run.nodes and (entries := _versions(host.run.host(name))):
            final[name] = entries[-1].packages
            changing.update(entries[-1].previous)
    texts = []
    for package in sorted(changing):
        nodes: dict[str, list[str]] = {}
        for name, packages in final.items():
            if package in packages:
                nodes.setdefault(packages[package], []).append(name)
        if len(nodes) > 1:
            places = "; ".join(f"{version} on {listed(names)}" for version, names in nodes.items())
            texts.append(f"{package} ({places})")
    if texts:
        warning = f"The nodes will have different versions of {first_of(texts, _MOST_DIFFERENCES)}."
        yield _warn(f"{warning} Check their repositories, holds and pins.")


@PHASE.decision
def messages(host: Host) -> list[dict[str, object]]:
    """A terminal shows the end of a message, and AWX only its beginning."""
    changes = _list_changes(host.run)
    if awx.has_events(host.run.variables):
        parts = awx.events([*for_approval(changes, _summarize(changes)), *_advise(host, changes)])
    else:
        parts = [[*page(changes), *_advise(host, changes), _summarize(changes)]]
    return [{"label": f"{number} of {len(parts)}", "lines": part} for number, part in enumerate(parts, 1)]


@PHASE.step(reads=True)
def destination(host: Host) -> Work:
    path = host.values.get(_FILE)
    if path and saved_plan.is_plan_of_site(path):
        yield Problem(
            f"'{path}' has a plan of site.yml, so the plan of the upgrade is not saved. Set {_FILE} to another file."
        )
    elif path and (names := _list_failed(host.run)):
        yield _warn(f"The plan is not saved, because it would lack {listed(names)}.")


@PHASE.step("ansible.builtin.copy", reads=True)
def file(host: Host) -> Work:
    path = host.values.get(_FILE)
    if path and not list(destination(host)):
        content = json.dumps(_list_lines(host.run), indent=4, sort_keys=True) + "\n"
        # Ansible would take the directory of the playbook
        yield Call({"content": content, "dest": os.path.realpath(os.path.expanduser(path)), "mode": "0644"})


@PHASE.decision
def returned(host: Host) -> dict[str, str]:
    return {saved_plan.ARTIFACT: saved_plan.ARTIFACT_PREFIX + json.dumps(_list_lines(host.run))}


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    changes = [line for line in _list_changes(host.run) if line["kind"] != "unknown"]
    if any(line["kind"] == "problem" for line in changes):
        yield Problem(_summarize(changes))
    elif changes and host.values.get(_FAIL):
        yield Problem(f"{_FAIL}: {_summarize(changes)}")
    elif changes and host.values.get("pve_plan_fail") and request.is_extra("pve_plan_fail", host.run.loader):
        yield _warn(f"pve_plan_fail only applies to plan.yml. To make upgrade.yml --check fail, set {_FAIL}.")
