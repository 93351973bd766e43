# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/accept.yml: reading the rack, the plan, and the result. The stages themselves are in C(plugin_utils/accept)."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from ....module_utils.accept.options import CleanupOptions, InfoOptions, ToolsOptions
from ....module_utils.bmc.options import BmcOrder
from ....module_utils.core.findings import Invalid, listed, one_line
from ....module_utils.core.formats import NewerFormat
from ....module_utils.hardware.serials import is_distinctive
from ...common import repeats
from ...guests.phases import guest
from ...health import result_files
from ...health.phases import verify
from ...health.report import page
from ...inventory.values import arguments
from ...shutdown.phases import power
from ...steps import gate
from ...steps.context import Data, Host, cached
from ...steps.model import Call, Note, Phase, Problem, Work
from .. import earlier, junit, stages
from ..cables import segments
from ..model import Limits, Node, Rack, Settings, error_of

PHASE = Phase("accept", compared=False, run_by="playbooks/accept.yml")
_REASON = "acceptance"
_SETTINGS = ("confirm", "with_guests", "seconds", "burn_in_minutes", "port", "storage", "backup_storage", "reset_node")


def _hosts(host: Host) -> list[Host]:
    """Also those that have left the play, so that the rack stays the one of the plan."""
    return [host.run.host(str(name)) for name in host.run.variables["ansible_play_hosts_all"]]


def _answering(host: Host) -> list[Host]:
    return [one for one in _hosts(host) if takes_part(one)]


def takes_part(host: Host) -> bool:
    return "node" in host.answer("accept.survey")


def _serial(host: Host) -> str:
    return str(host.answer("accept.survey")["node"]["system"]["serial"] or "")


def _doubt_about_bmc(host: Host) -> str:
    """Say why the BMC may be that of another machine. The inventory is no proof: its entries may be swapped."""
    serial = _serial(host)
    if not is_distinctive(serial):
        return "it has no serial number of its own"
    for other in _answering(host):
        if other.name != host.name and _serial(other).lower() == serial.lower():
            return f"{other.name} has the same serial number"
    answer = host.answer("accept.identity")
    if "msg" in answer and "machine" not in answer:
        return error_of(answer)
    return ""


def bmc_options(host: Host, *, reset: bool = False) -> Data:
    """Empty unless the node's own serial number can tell that the BMC is that of this machine."""
    if not power.has_bmc(host) or _doubt_about_bmc(host):
        return {}
    return power.bmc_options(host, arguments(BmcOrder, serial=_serial(host), reset=reset))


def _selected(host: Host) -> list[str]:
    return stages.selected(host.run.variables["ansible_run_tags"], host.run.variables["ansible_skip_tags"])


def _source(host: Host) -> Host | None:
    """Of the nodes that can read the cluster, one of the largest: a new node may not have joined yet."""
    able = [one for one in _answering(host) if one.answer("accept.survey")["node"]["peers"]]
    return max(able, key=lambda one: one.answer("accept.survey")["node"]["peers"], default=None)


def _absent(host: Host, cluster: Data) -> Iterator[tuple[str, str]]:
    named = {one.answer("accept.survey")["node"]["hostname"] for one in _answering(host)}
    asked = _hosts(host)
    for name in host.run.nodes:
        other = host.run.host(name)
        if other not in asked:
            yield name, "it is not part of this run"
        elif not takes_part(other):
            yield name, error_of(other.answer("accept.survey") or other.answer("accept.reach"))
        named |= {name, other.values["pve_host_name"]}
    yield from ((name, "the inventory does not have it") for name in cluster.get("nodes", ()) if name not in named)


@cached
def _rack(host: Host) -> Rack:
    source, values = _source(host), host.values
    cluster = source.answer("accept.cluster").get("cluster", {}) if source else {}
    limits = Limits(**{key: value for key, value in values["pve_accept_limits"].items() if value is not None})
    kvm = not {"kvm_usable", "cpu_virtualization"} & set(values["pve_preflight_overrides"])
    nodes = [
        Node(
            one.name,
            one.answer("accept.survey")["node"],
            one.values.get("pve_network_interfaces") or (),
            bool(bmc_options(one)),
            bool(one.answer("accept.reach").get("controller")),
        )
        for one in _answering(host)
    ]
    return Rack(
        nodes,
        cluster,
        Settings(limits, kvm=kvm, **values.pick(**{name: f"pve_accept_{name}" for name in _SETTINGS})),
        absent=dict(_absent(host, cluster)),
        networks=values.get("pve_networks") or {},
        guest_bridge=str((values.get("pve_guest_defaults") or {}).get("bridge") or "vmbr0"),
        attached=list(segments.devices(guest.declared(host))),
        zones=values.get("pve_sdn_zones") or () if values.get("pve_sdn_state") != "deleted" else (),
        vnets=values.get("pve_sdn_vnets") or () if values.get("pve_sdn_state") != "deleted" else (),
    )


def _files(host: Host) -> list[Path]:
    """Ansible would take the directory of the playbook."""
    return [Path(name).expanduser().resolve() for name in host.values["pve_accept_files"]]


def _earlier(host: Host) -> Data | None:
    """Raises Invalid, but only for a file that is named, and NewerFormat."""
    if name := host.values.get("pve_accept_earlier"):
        try:
            return earlier.read(Path(name).expanduser().read_text(errors="replace"), f"pve_accept_earlier: {name}")
        except OSError as error:
            raise Invalid(f"cannot be read: {error.strerror}") from None
    for path in (one for one in _files(host) if one.suffix == ".json" and one.is_file()):
        try:
            found = earlier.read(path.read_text(errors="replace"), f"pve_accept_files: {path}")
        except Invalid:
            continue
        return found if found["cluster"] == _rack(host).cluster_name else None
    return None


@PHASE.step("host_connection", reads=True)
def reach(_host: Host) -> Work:
    yield Call()


@PHASE.step("accept_info", reads=True)
def survey(host: Host) -> Work:
    if host.answer("accept.reach").get("up"):
        yield Call()


@PHASE.step("accept_info", reads=True)
def cluster(host: Host) -> Work:
    if _source(host) is host:
        yield Call(arguments(InfoOptions, gather="cluster"))


@PHASE.step("bmc", reads=True)
def identity(host: Host) -> Work:
    may_reset = "failure" in _selected(host) and host.values.get("pve_accept_confirm")
    if may_reset and takes_part(host) and (options := bmc_options(host)):
        yield Call(options)


def _problems(host: Host) -> Iterator[str]:
    if not _selected(host):
        yield f"--tags selects no stage. The stages are {listed(stages.STAGES)}"
    for path in (one for one in _files(host) if not one.parent.is_dir()):
        yield f"{host.name}: pve_accept_files: there is no directory {path.parent}"
    yield from result_files.problems(host)
    if not _answering(host):
        yield from (f"{name}: {why}" for name, why in _absent(host, {}))
        return
    yield from (f"{host.name}: {text}" for text in stages.problems(_rack(host), _selected(host)))
    try:
        _earlier(host)
    except Invalid as error:
        yield f"{host.name}: pve_accept_earlier: {host.values['pve_accept_earlier']}: {error.finding}"
    except NewerFormat as error:
        yield f"{host.name}: {error}"


@PHASE.step(reads=True)
def plan(host: Host) -> Work:
    if problems := [Problem(f"{text.rstrip('.')}.") for text in _problems(host)]:
        yield from problems
        return
    rack = _rack(host)
    plans = stages.plan(rack, _selected(host), host.run.variables["ansible_run_tags"])
    tools = {tool for one in plans.values() for tool in one["tools"]} if host.values["pve_accept_install"] else set()
    lacking = {node.name: sorted(tools - set(node.seen["tools"])) for node in rack.nodes}
    names = sorted({name for some in lacking.values() for name in some})
    lines = [f"install {listed(names)} where missing"] if names else []
    lines += [*(f"{name} is left out: {why}" for name, why in rack.absent.items()), *stages.describe(plans)]
    calls = plans["failure"]["calls"]
    for victim in map(host.run.host, calls.get("reset", ())):
        if power.has_bmc(victim) and (doubt := _doubt_about_bmc(victim)):
            lines.append(f"{victim.name} resets itself, without its BMC: {doubt}")
    # a node that is reset may not come back
    able = [node.name for node in (*rack.ceph_nodes, *rack.members) if node.name not in calls.get("reset", ())]
    yield Call(returns={"stages": plans, "tools": lacking, "keeper": next(iter(able), None), "lines": lines})


@PHASE.step(reads=True)
def outline(host: Host) -> Work:
    return map(Note, host.answer("accept.plan")["lines"])


def planned(host: Host, step: str, name: str | None = None) -> list[Data]:
    """The calls of a host in the plan, by default of this one."""
    plans = host.answer("accept.plan")["stages"].values()
    return [call for one in plans for call in one["calls"].get(step, {}).get(name or host.name, ())]


def answers(host: Host, step: str, name: str) -> Sequence[Data]:
    other = host.run.host(name)
    if step in ("receive", "load"):
        return [one[step] for one in other.answer("accept.kept").get("networks", ())]
    found = other.answer(f"accept.{step}")
    return found.get("results") or ([found] if found else [])


@PHASE.step("cluster_gate")
def lock(host: Host) -> Work:
    if takes_part(host) and host.answer("accept.survey")["node"]["peers"]:
        yield gate.call(host, state="locked", reason=_REASON)


@PHASE.step("cluster_gate")
def unlock(host: Host) -> Work:
    if host.answer("accept.lock"):
        yield gate.call(host, state="unlocked", reason=_REASON)


@PHASE.step("accept_cleanup")
def clear_node(host: Host) -> Work:
    if takes_part(host):
        yield Call()


@PHASE.step("accept_cleanup")
def clear_cluster(host: Host) -> Work:
    if host.name == host.answer("accept.plan")["keeper"]:
        yield Call(arguments(CleanupOptions, scope="guests"), item="guests")
        if host.answer("accept.survey")["node"]["ceph"]:
            yield Call(arguments(CleanupOptions, scope="pool"), item="pool")


@PHASE.step("accept_tools")
def tools(host: Host) -> Work:
    if names := host.answer("accept.plan")["tools"].get(host.name):
        yield Call(arguments(ToolsOptions, name=names))


def _leftovers(host: Host) -> Iterator[str]:
    for one in _answering(host):
        if one.name not in host.run.play:
            yield f"{one.name}: not all is cleared up, which the next run tries again: a task has failed on it"
        for step in ("clear_node", "clear_cluster", "unlock"):
            for answer in answers(host, step, one.name):
                if "msg" in answer:
                    yield f"{one.name}: not all is cleared up, which the next run tries again: {error_of(answer)}"


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    known = {str(pattern): one_line(str(reason)) for pattern, reason in host.values["pve_accept_known"].items()}
    plans, leftovers = host.answer("accept.plan")["stages"], list(_leftovers(host))
    found = stages.result(
        _rack(host), plans, lambda step, name: answers(host, step, name), known, leftovers, time.time()
    )
    found = stages.with_health(found, repeats.merged(verify.all_findings(host), host.run.nodes))
    before = _earlier(host)
    found["since"] = before and earlier.compare(before, found)
    yield Call(returns={"result": found})


@PHASE.step(reads=True)
def summary(host: Host) -> Work:
    for one in _answering(host):
        if "msg" in (answer := one.answer("accept.tools")):
            yield Note(f"{one.name}: no tools were installed: {error_of(answer)}")
    yield from map(Note, stages.summary(host.answer("accept.verdict")["result"]))


def _write(host: Host, texts: dict[Path, str], label: str) -> Work:
    moment = host.answer("accept.verdict")["result"]["time"]
    return result_files.calls(host, texts, label, "proxmox_acceptance", moment)


@PHASE.step("ansible.builtin.copy", reads=True)
def data_files(host: Host) -> Work:
    found = host.answer("accept.verdict")["result"]
    texts = {}
    for path in _files(host):
        if path.suffix == ".xml":
            texts[path] = junit.render(found)
        elif path.suffix == ".json":
            texts[path] = f"{json.dumps(found, indent=2)}\n"
    return _write(host, texts, "Result")


@PHASE.decision
def pages(host: Host) -> list[str]:
    return [str(one) for one in _files(host) if one.suffix in (".html", ".md")]


@PHASE.step("ansible.builtin.copy", reads=True)
def page_files(host: Host) -> Work:
    found = host.answer("accept.verdict")["result"]
    report = {**verify.report_data(host, found["problems"]), "acceptance": found, "since": None}
    full_percent = host.values["pve_alerts_full_percent"]
    texts = {path: page.render(report, path.suffix[1:], full_percent) for path in map(Path, pages(host))}
    return _write(host, texts, "Page")


@PHASE.step(reads=True)
def result(host: Host) -> Work:
    return map(Problem, host.answer("accept.verdict")["result"]["errors"])
