# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes the plan, with two remote executions per host: one reads it, and one makes the calls of all steps in check mode."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator

from ansible.errors import AnsibleError

from ...module_utils.core.effects import DESTROYS, INTERRUPTS, Change
from ...module_utils.core.errors import ProxmoxError
from ...module_utils.lease import shutdown_record
from ..apt import debian
from ..backups.phases import survivors
from ..catalog import registry
from ..common import awx, repeats
from ..guests.phases import guest, inner_servers
from ..hooks import journal
from ..host.phases import guest_system
from ..pbs.phases import server_guest
from ..resources import tracking
from ..resources.phases import resources
from ..steps import members, rejoining, selection
from ..steps.context import SEEN, Data, Host, Run
from ..steps.membership import is_isolated, select_speakers
from ..steps.model import Call, Note, Phase, Problem, Step, Unknown, Work
from ..validation.declared import index_interfaces
from . import approval, hook_lines, pending, postponement, releases
from .lines import Kind, Line, complete, line, remark
from .schedule import PLAN, Schedule
from .stored import FORMAT

_CREATING = ("create", "recreate", "rebuild")
PHASE = Phase("compare")
COMPARED = "__pve_compared"
POSTPONE = "postpone"
_OF_CLUSTER = "the settings of the whole cluster, because no member is part of this run"
_WITHOUT_QUORUM = "the settings of the whole cluster, because no member with quorum is part of this run"
_OF_VLANS = ("type", "bridge_ports", "bridge_vlan_aware", "bridge_vids", "extra")
_API = {"nodes": ("pve-cluster", "pvedaemon", "pveproxy"), "servers": ("proxmox-backup", "proxmox-backup-proxy")}
_TAGS = {tag for step in registry.STEPS.values() for tag in step.phase.tags or [step.phase.name]}


def _selected(run: Run) -> set[str]:
    """The tags of the phases that run. A tag of the user's own, on an import of site.yml, selects them all."""
    wanted, skipped = (set(run.variables.get(f"ansible_{kind}_tags") or ()) for kind in ("run", "skip"))
    ours = _TAGS | {"always", "compare", "preflight", "report", "validate", "verify"}
    tags = (_TAGS & wanted if wanted and wanted <= ours else _TAGS) - skipped
    return tags & {"guest"} if selection.active(run.own) else tags


def whole(run: Run) -> bool:
    """Phases that a tag selects always run, and so do all phases with --limit."""
    return not run.limited and bool({"all", "compare"} & set(run.variables["ansible_run_tags"]))


def thorough(host: Host) -> bool:
    """Whether somebody reads the plan. Otherwise, it only serves to skip steps."""
    return bool(host.run.variables.get("__pve_planning")) or approval.required(host)


@PHASE.decision
def wanted(host: Host) -> bool:
    return thorough(host) or whole(host.run)


def taking_part(run: Run) -> list[str]:
    absent = {*run.postponed, *inner_servers.awaited(run)}
    return [name for name in run.variables["ansible_play_hosts_all"] if name not in absent]


@PHASE.decision
def useful(host: Host) -> bool:
    """A host that is new or cannot be read needs nearly every step."""
    run = host.run
    nodes = {name: run.host(name).seen for name in taking_part(run)}
    return thorough(host) or all(
        one and (one["proxmox"]["installed"] or name not in run.nodes) for name, one in nodes.items()
    )


@PHASE.decision
def guests(host: Host) -> bool:
    return thorough(host) and "guest" in _selected(host.run)


@PHASE.decision
def hosts_change(host: Host) -> bool:
    """Whether the run may do more than settings before it gets to the resources of the cluster."""
    return not selection.active(host) and not Schedule(host.run).current(registry.STEPS["storage.survey"])


def _kinds(host: Host) -> list[str]:
    groups = {"nodes": host.run.nodes, "servers": host.run.servers}
    own = [kind for kind, names in groups.items() if host.name in names]
    return [*own, "machines"] if own else ["guests"]


def _questions(host: Host) -> Data:
    """All that the phases would ask node_info."""
    asked: dict[str, list[object]] = {"packages": [], "services": [], "python": []}
    phases = [one for one in registry.PHASES if one.hosts in _kinds(host) and one.asks]
    for phase in phases:
        for option, names in phase.asks(host).items() if phase.asks else ():
            asked[option] = list(dict.fromkeys([*asked.get(option, ()), *names]))
    return asked


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    yield Call(_questions(host))


@PHASE.step(reads=True)
def postpone(host: Host) -> Work:
    if names := postponement.hosts(host.run):
        reason = " ".join(str(host.result(SEEN).get("msg")).split())
        leaving = {"unreachable": True, "msg": postponement.explain(host, reason)}
        yield Call(returns={"hosts": names, **(leaving if host.name in names else {})})


@PHASE.step(reads=True)
def release(host: Host) -> Work:
    nodes = {name: host.run.host(name).seen for name in host.run.nodes}
    versions = {name: node.get("proxmox", {}).get("version") for name, node in nodes.items()}
    yield from map(Note, releases.untested(versions))


@PHASE.step("node_info", reads=True)
def others(host: Host) -> Work:
    """Members outside --limit decide whether to create or to join."""
    if host.name == host.run.play[0]:
        yield from (Call(on=name) for name in host.run.nodes if name not in host.run.play)


def _first(run: Run) -> Host | None:
    """The node on which the steps for the whole cluster are compared."""
    nodes = {name: run.host(name).node for name in run.nodes if name in run.play}
    for name in select_speakers(nodes, members.cluster_name(run.own)):
        return run.host(name)
    return None


def _is_outside(host: Host) -> bool:
    """With --limit, the only members may be nodes that are not compared."""
    nodes = {name: host.run.host(name).node for name in host.run.nodes}
    return bool(host.node) and host.name not in select_speakers(nodes, members.cluster_name(host))


@PHASE.step("guest_address", reads=True)
def addresses(host: Host) -> Work:
    if "nodes" in _kinds(host) and "guest" in _selected(host.run):
        yield from guest.survey(host)


@PHASE.step("pbs_backup_info", reads=True)
def backups(host: Host) -> Work:
    if guests(host) and _first(host.run) is host:
        yield from (one for one in survivors.ask(host) if isinstance(one, Call) and host.run.host(one.on).node)


def _work(step: Step, host: Host) -> list[Call | Problem | Note | Unknown]:
    if selection.excludes(host, step.phase):
        return []
    try:
        return step.work(host) if step.phase.applies(host) else []
    except ProxmoxError as error:
        return [Problem(text) for text in error.fields.get("problems") or [str(error)]]
    except AnsibleError as error:
        return [Problem(error.message)]


def entry_for(step: Step, call: Call) -> Data:
    modules = call.arguments["config"] if step.module == "resources" else {step.module: call.with_variables}
    return {"step": step.phase.title or step.phase.name, "id": step.id, "modules": modules, **call.comparison}


def describe(host: Host, *, only_hooks: bool = False) -> tuple[list[Line], list[Data]]:
    """The lines that the state of a host tells, and the steps that planned_changes has to compare on it.

    C(only_hooks): they need no state.
    """
    run, kinds, tags = host.run, _kinds(host), _selected(host.run)
    run.planning = run.check_mode = True
    run.only = [tag for tag in resources.OF_CLUSTER if tag in tags]
    first = None if kinds == ["guests"] else _first(run)
    if host is first:
        run.planned_nodes, run.are_nodes_approved = approval.read_nodes(host), True
    lines: list[Line] = []
    entries: list[Data] = []
    for step in registry.STEPS.values():
        if not step.planned or (only_hooks and not step.opaque) or not tags & set(step.phase.tags or [step.phase.name]):
            continue
        own = host is first if step.once else step.phase.hosts in kinds
        source = host if own else first if step.delegates else None
        if own and step.once and step.module and _is_outside(host):
            lines.append(remark(step, host.name, _OF_CLUSTER, "unknown"))
            continue
        if own and step.once and step.module and host.name in members.membership(host).cut_off:
            lines.append(remark(step, host.name, _WITHOUT_QUORUM, "unknown"))
            continue
        for one in _work(step, source) if source else ():
            if isinstance(one, Call) and one.changes is None and own and one.on and one.on not in run.play:
                if step.anywhere and host.node["ceph"]["answers"]:
                    entries.append(entry_for(step, one))
                else:
                    lines.append(remark(step, one.on, f"{step.id.replace('.', ' ')}, outside of this run", "unknown"))
            elif isinstance(one, Call) and one.changes is None:
                entries += [entry_for(step, one)] if one.on == host.name or (own and not one.on) else []
            elif isinstance(one, Call):
                lines += [line(step, one.on or host.name, change) for change in one.changes or () if own]
            elif own:
                action = "note" if isinstance(one, Note) else ""
                lines.append(remark(step, host.name, one, "problem" if isinstance(one, Problem) else "unknown", action))
    return lines, entries


def _joining(run: Run) -> list[str]:
    """Return the names of the nodes that are in no cluster yet, if this run adds them to one."""
    if "cluster" not in _selected(run):
        return []
    hosts = [run.host(name) for name in taking_part(run) if name in run.nodes]
    outside = [host for host in hosts if not host.seen.get("cluster", {}).get("member")]
    return [str(host.values["pve_host_name"]) for host in outside if "pve_cluster_name" in host.values]


def _describe_nodes(run: Run) -> dict[str, Data]:
    """Return what the choice of a node for a guest depends on, as the earlier phases of the run will leave it."""
    nodes: dict[str, Data] = {}
    for host in (run.host(name) for name in taking_part(run) if name in run.nodes):
        rows = host.values.read("pve_network_interfaces").value if "network" in _selected(run) else None
        interfaces = index_interfaces(rows if isinstance(rows, list) else ())
        node: dict[str, object] = {
            "memory": host.seen.get("memory", {}).get("total"),
            "interfaces": {
                name: {key: row[key] for key in _OF_VLANS if key in row} for name, row in interfaces.items()
            },
        }
        if host.seen.get("interfaces") and not host.seen.get("cluster", {}).get("member"):
            node["links"] = host.seen["interfaces"]
        nodes[str(host.values["pve_host_name"])] = node
    return nodes


@PHASE.step("planned_changes", reads=True)
def check(host: Host) -> Work:
    node, kinds = host.seen, _kinds(host)
    if node or kinds == ["guests"]:
        lines, entries = describe(host)
        states = node.get("services", {})
        stopped = [name for kind in kinds for name in _API.get(kind, ()) if states.get(name) in ("failed", "inactive")]
        arguments: dict[str, object] = {"steps": entries, "host": host.name, "stopped": stopped if entries else []}
        if node:
            requests = tracking.of_comparison(host, entries, _selected(host.run), first=_first(host.run) is host)
            arguments["tracking"] = [{**one, "unapproved": approval.required(host)} for one in requests]
        if "nodes" in kinds and (joining := _joining(host.run)):
            arguments["joining"] = joining
        if any(entry["modules"].keys() & {"vm", "container", "ha", "ha_resource"} for entry in entries):
            arguments["nodes"] = _describe_nodes(host.run)
        if "nodes" in kinds and host is _first(host.run) and not host.run.variables.get("__pve_planning"):
            arguments["wait"] = True
        yield Call({**arguments, "return_warnings": True}, returns={"declared": lines})


def collect(run: Run) -> list[Line]:
    """The lines of all hosts in the order of the run. What two steps would both find, the first one does."""
    lines: list[Line] = []
    start = next(step for step in registry.STEPS.values() if not step.opaque)
    for name in taking_part(run):
        lines += _of_host(run.host(name), start, "problem")
    awaited = inner_servers.awaited(run) if "backup_server" in _selected(run) else {}
    for name in (*silent(run), *awaited):
        lines += describe(run.host(name), only_hooks=True)[0]
    for name, entry in awaited.items():
        summary = f"installs Proxmox Backup Server in guest {entry.vmid}, with all pbs_server_* variables of {name}"
        change = Change(
            approval.SET_UP, "the backup server", new=server_guest.summary(run, name, entry), summary=summary
        )
        lines.append(line(registry.STEPS[approval.SERVER_GUEST], name, change))
    lines += [remark(start, name, f"{name} {postponement.REASON}", "unknown", POSTPONE) for name in run.postponed]
    lines += _of_cuts(run, list(lines))
    if guests(run.own) and (first := _first(run)):
        created = {one["subject"] for one in lines if one["action"] == "create"}
        step = registry.STEPS["resources.cluster"]
        for text in survivors.notes(first, created):
            kind = ("problem",) if isinstance(text, Problem) else ("unknown", "note")
            lines.append(remark(step, first.name, str(text), *kind))
        lines += _of_guests(first, list(lines))
    lines = list(pending.settled(run, hook_lines.with_tasks(run, taking_part(run), lines)))
    if all(_only_for_changes(run, one) or _is_advice(one) for one in lines):
        return [one for one in lines if _is_advice(one)]
    return list(_with_conversions(sorted(lines, key=lambda one: registry.POSITION[one["id"]])))


def _of_cuts(run: Run, lines: list[Line]) -> Iterator[Line]:
    """Name the nodes that are cut off. The run postpones such a node, unless it may repair its network or its services."""
    found = members.membership(run.own)
    repaired = {one["host"] for one in lines if one["kind"] == "change" and one["step"] in ("network", "cluster")}
    for name in found.cut_off:
        if name not in run.play:
            continue
        stays = is_isolated(run.host(name).seen) and name not in repaired
        text = f"{found.describe_cut(name)}. {members.RECONNECT}"
        yield remark(registry.STEPS["cluster.member"], name, text, "unknown", POSTPONE if stays else "note")


def _is_advice(one: Line) -> bool:
    """Whether it is a remark on a guest, on Ceph's health or on a host that is away, which gives no step anything to do."""
    on_state = one["id"] in ("resources.cluster", "ceph_end.health", "cluster.member") and one["action"] == "note"
    return on_state or one["action"] == POSTPONE


def _only_for_changes(run: Run, one: Line) -> bool:
    """Whether it installs a library that reading does not need. A host gets these with its first change."""
    steps = ("host.libraries", "host.packages", "backup_server.packages")
    library = one["id"] in steps and one["subject"] in debian.PYTHON_PACKAGES
    listed = "pve_host_packages" if one["id"].startswith("host.") else "pbs_server_packages"
    return library and one["subject"] not in run.host(one["host"]).values.get(listed, ())


def _with_conversions(lines: list[Line]) -> Iterator[Line]:
    """In check mode, a new template does not exist when its phase comes. In the run, it is a running guest by then."""
    created = {one["subject"] for one in lines if one["id"] == "resources.cluster" and one["action"] in _CREATING}
    for one in lines:
        if one["id"] == "templates.finish" and one["action"] in _CREATING and one["subject"] in created:
            new = {"running": False, "template": True}
            change = Change(
                "update", one["subject"], (DESTROYS, INTERRUPTS), {"running": True}, new, tuple(new), one["name"]
            )
            yield line(registry.STEPS[one["id"]], one["host"], change)
        else:
            yield one


def _of_host(host: Host, step: Step, kind: Kind) -> list[Line]:
    """C(step) and C(kind): of the line for a host that could not be compared."""
    result = host.result(COMPARED)
    if "planned" in result and "declared" in result:
        # a host speaks only for itself
        found = [complete({**one, "host": host.name}) for one in result["planned"] if one.get("id") in registry.STEPS]
        return [*result["declared"], *found]
    failure = result or host.result(SEEN)
    parts = [str(failure.get("msg") or "no answer")]
    # the task that reads a host never fails, so no callback shows why its module has crashed
    for key in ("module_stdout", "module_stderr"):
        parts += str(failure.get(key) or "").strip().splitlines()[-1:]
    reason = " ".join(" ".join(parts).split())
    return [remark(step, host.name, f"cannot be compared: {reason}", kind)]


def _of_guests(first: Host, lines: list[Line]) -> Iterator[Line]:
    step = registry.STEPS["guest_system.system"]
    starting = {one["subject"] for one in lines if one["action"] in _CREATING or one["new"].get("running")}
    for system in guest.items(first).hosts:
        name = guest.host_name(system)
        if starting & {f"{kind} {system['vmid']}" for kind in guest.KINDS}:
            content, summary = guest_system.content(system), guest_system.summarize(system)
            yield line(step, name, Change(approval.SET_UP, "the system", new=content, summary=summary))
        elif first.run.host(name).result(COMPARED):
            yield from _of_host(first.run.host(name), step, "unknown")


@PHASE.step(reads=True)
def plan(host: Host) -> Work:
    run = host.run
    if any(run.host(name).seen.get("shutdown") for name in run.play):
        yield Problem(f"{host.name}: {shutdown_record.OPEN}. {shutdown_record.REMEDY} first.")
        return
    if reinstalled := list(rejoining.list_unconfirmed(host)):
        yield from reinstalled
        return
    refusals = [
        (name, text) for name in taking_part(run) for text in run.host(name).result(COMPARED).get("refusals", ())
    ]
    if refusals and not run.variables.get("__pve_planning"):
        yield from (Problem(f"{text}\nNothing was changed.") for text in repeats.once(refusals))
        return
    if not (wanted(host) and useful(host)):
        return
    # Ansible drops a host whose include fails, in spite of a rescue
    for name in taking_part(run):
        if declared_hooks(run.host(name)) and name not in run.play:
            problem = f"{name}: pve_task_hooks: a hook cannot be loaded, see the error above."
            yield Problem(f"{problem} {journal.describe_changes()}")
            return
    run.planning = True
    lines = collect(run)
    work: dict[str, list[str]] = {}
    # plan.yml runs no hook, so the health that it checks is that of now
    idle = {name for name, step in registry.STEPS.items() if step.opaque and run.variables.get("__pve_planning")}
    for one in (one for one in lines if not _is_advice(one) and one["id"] not in idle):
        for name in (one["id"], f"{one['id']} {one['subject'].partition(' ')[0]}"):
            work[name] = sorted({*work.get(name, ()), one["host"]})
    previewed = hook_lines.previewed(run, taking_part(run))
    work |= _hooks_after(work, previewed)
    changes = [one for one in lines if one["kind"] != "unknown" or _may_change_anything(one)]
    prepares = {one["id"] for one in changes if registry.STEPS[one["id"]].prepares(one["action"])}
    unique: dict[tuple[str, str, str], Line] = {}
    for one in lines:
        unique.setdefault((one["host"], one["change"], repr(one["new"])), one)
    shown = list(unique.values())
    approved = approval.required(host) and not run.variables.get("__pve_planning")
    if approved and (refusal := approval.refusal(host, shown)):
        yield from map(Problem, refusal)
    compared = not silent(run)
    schedule = {
        "work": work,
        "prepares": sorted(prepares),
        "complete": compared and (approved or whole(run)),
        "approved": approved,
        "turn": _mark(run),
        "previewed": previewed,
    }
    yield Call(returns={"lines": shown, "warnings": _warnings(run), **schedule})


def declared_hooks(host: Host) -> list[Data]:
    """Return the lines that the comparison has made for the hooks that this run selects."""
    return [one for one in host.result(COMPARED).get("declared", ()) if one["step"] == "hooks"]


def _may_change_anything(one: Line) -> bool:
    """For a task of a previewed hook, the run will tell."""
    return registry.STEPS[one["id"]].opaque and not hook_lines.is_task(one)


def _hooks_after(work: Data, previewed: list[dict[str, str]]) -> dict[str, list[str]]:
    """Return the hosts by step for the previewed hooks that come after any work, because they may depend on it."""
    first = min((registry.POSITION[name.partition(" ")[0]] for name in work), default=len(registry.POSITION))
    later: dict[str, list[str]] = {}
    for hook in previewed:
        if registry.POSITION[hook["id"]] > first and hook["id"] not in work:
            later.setdefault(hook["id"], []).append(hook["host"])
    return later


@PHASE.step("planned_changes", reads=True)
def record(host: Host) -> Work:
    """Write the records of declared objects that had to wait for the approval."""
    if scopes := host.result(COMPARED).get("unrecorded"):
        configs = [entry["modules"] for entry in describe(host)[1]]
        members = host.result(COMPARED).get("unrecorded_members", {})
        requests = [{**tracking.recording(host, scope, configs), "members": members} for scope in scopes]
        yield Call({"steps": [], "tracking": requests})


def _mark(run: Run) -> str:
    """Return the mark of the last other run, as the first node has seen it."""
    first = _first(run)
    return str(first.result(COMPARED).get("turn", "")) if first else ""


def _list_merged(run: Run) -> set[str]:
    return {str(commit) for name in taking_part(run) for commit in run.host(name).result(COMPARED).get("merged", ())}


def _list_unrefuted(host: Host, key: str, merged: set[str]) -> list[str]:
    """Return the texts of a comparison, without those about missing commits that another record proves to be merged."""
    compared = host.result(COMPARED)
    texts = list(map(str, compared.get(key, ())))
    for doubt in compared.get("unproven", ()):
        if merged.issuperset(doubt["commits"]):
            for sentence in doubt["sentences"]:
                # only once, because a second record of the host may have evidence for the same words
                if sentence in texts:
                    texts.remove(sentence)
    return texts


def _warnings(run: Run) -> list[str]:
    said = []
    merged = _list_merged(run)
    for name in (*taking_part(run), *run.variables["groups"].get("guest_system", ())):
        host = run.host(name)
        own = f"{host.seen.get('hostname')}: "
        for text in _list_unrefuted(host, "warned", merged):
            said.append((name, text.replace(own, f"{name}: ", 1) if text.startswith(own) else text))
    return repeats.once(said)


@PHASE.step("ansible.builtin.copy", reads=True, run_by="playbooks/plan.yml")
def file(host: Host) -> Work:
    if path := host.values.get("pve_plan_file"):
        stored = [FORMAT.stamp(one) for one in host.result(PLAN)["lines"]]
        content = json.dumps(stored, indent=4, sort_keys=True) + "\n"
        # Ansible would take the directory of the playbook
        yield Call({"content": content, "dest": os.path.realpath(os.path.expanduser(path)), "mode": "0644"})


def undeclared(run: Run) -> dict[str, list[Data]]:
    """By host, the objects that exist and that the inventory does not declare."""
    return {name: run.host(name).result(COMPARED).get("undeclared", []) for name in taking_part(run)}


def count_dropped(run: Run) -> int:
    """Return how many objects have left the inventory, and are neither removed nor handed over."""
    return sum(one["former"] and not one["shared"] for objects in undeclared(run).values() for one in objects)


def list_missing_commits(run: Run) -> list[str]:
    """Return a sentence for each applied commit that this checkout does not contain."""
    sentences = []
    merged = _list_merged(run)
    for name in taking_part(run):
        sentences += _list_unrefuted(run.host(name), "behind", merged)
    return list(dict.fromkeys(sentences))


def silent(run: Run) -> list[str]:
    """The hosts that could not be compared."""
    return [name for name in taking_part(run) if "planned" not in run.host(name).result(COMPARED)]


@PHASE.step(reads=True, run_by="playbooks/plan.yml")
def verdict(host: Host) -> Work:
    kinds = [one["kind"] for one in host.result(PLAN)["lines"]]
    if names := [*silent(host.run), *host.run.postponed]:
        yield Problem(f"Cannot be compared: {', '.join(names)}")
    elif host.values.get("pve_plan_fail") and set(kinds) - {"unknown"}:
        problems = f" and {kinds.count('problem')} problems" if "problem" in kinds else ""
        yield Problem(f"The plan has {kinds.count('change')} changes{problems}.")
    elif host.values.get("pve_plan_fail") and (dropped := count_dropped(host.run)):
        yield Problem(f"Objects that are no longer in the inventory: {dropped}. Remove them, or hand them over.")
    elif host.values.get("pve_plan_fail") and hook_lines.has_failed(host.run, host.result(PLAN)["lines"]):
        yield Problem("The preview of a hook has failed, so the plan may lack changes.")
    elif "problem" in kinds and awx.is_job(host.run.variables):
        # a workflow would go on to the approval
        yield Problem("site.yml would fail. Solve the problems that are marked with x, and plan again.")
