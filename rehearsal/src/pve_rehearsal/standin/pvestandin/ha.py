"""HA's files below /etc/pve/ha, and what may stand in them (PVE/HA/{Config,Resources,Groups,Rules}.pm)."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import re
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any
from urllib.parse import unquote

from . import daemon, last_reports, migration, paths, peers, pvefiles, schema
from .errors import ApiError, Failure
from .section import OPTIONAL, REQUIRED, SectionConfig, Sections
from .text import digest, encode_text, split_list, truth

RESOURCES, GROUPS, RULES, STATUS = (
    f"ha/{name}" for name in ("resources.cfg", "groups.cfg", "rules.cfg", "manager_status")
)
TYPES = {"qemu": "vm", "lxc": "ct"}
_IDLE_ROUNDS = 60
# A round of the manager (PVE/HA/CRM.pm)
_MANAGER_SECONDS = 10
# /etc/pve cannot be read at every moment, and .members may grow between two reads
_UNREADABLE = (ApiError, OSError, json.JSONDecodeError)


class Guests(SectionConfig):
    """Sections are known by type and number together: `vm: 100` is vm:100."""

    def parse(self, raw: str, filename: str = "") -> Sections:
        parsed = super().parse(re.sub(r"^(vm|ct):[ \t]*(\S+)", r"\1: \1:\2", raw, flags=re.MULTILINE), filename)
        parsed.digest = digest(raw)
        return parsed

    def write(self, sections: Sections) -> str:
        return re.sub(r"^(vm|ct): \1:", r"\1: ", super().write(sections), flags=re.MULTILINE)


def _properties(kind: str) -> dict[str, Any]:
    return schema.description("POST", f"/cluster/ha/{kind}")["params"]


def _resources() -> SectionConfig:
    words = ["state", "group", "comment", "max_restart", "max_relocate"]
    if paths.release()[0] >= 9:
        words += ["failback", "auto-rebalance"]
    return Guests(dict.fromkeys(("vm", "ct"), dict.fromkeys(words, OPTIONAL)), _properties("resources"))


def _encode(_kind: str, key: str, value: Any) -> Any:
    if key == "comment":
        return encode_text(str(value))
    if key == "resources":
        return ",".join(sorted(set(split_list(str(value)))))
    if key == "nodes":
        return ",".join(sorted({word.removesuffix(":0") for word in split_list(str(value))}))
    return value


def _decode(_kind: str, key: str, value: Any) -> Any:
    if key != "comment":
        return value
    # what a caller gives is taken for octets as well, as in the file
    try:
        return unquote(str(value), encoding="latin-1").encode("latin-1").decode(errors="replace")
    except UnicodeEncodeError as error:
        raise Failure("Wide character at /usr/share/perl5/PVE/ParseUtils.pm line 67.") from error


_GROUP = {"group": {"nodes": REQUIRED, **dict.fromkeys(("comment", "nofailback", "restricted"), OPTIONAL)}}
_RULE = {
    "node-affinity": {
        **dict.fromkeys(("resources", "nodes"), REQUIRED),
        **dict.fromkeys(("strict", "disable", "comment"), OPTIONAL),
    },
    "resource-affinity": {
        **dict.fromkeys(("resources", "affinity"), REQUIRED),
        **dict.fromkeys(("disable", "comment"), OPTIONAL),
    },
}


def table(name: str) -> SectionConfig:
    if name == RESOURCES:
        return _resources()
    if name == GROUPS:
        return SectionConfig(_GROUP, _properties("groups"))
    kinds = dict(_RULE)
    if paths.release() >= (9, 3):
        kinds["node-affinity"] = {**_RULE["node-affinity"], "affinity": OPTIONAL}
    # Proxmox VE 8 has no rules
    properties = _properties("rules") if paths.release()[0] >= 9 else {}
    return SectionConfig(kinds, properties, decode=_decode, encode=_encode)


def read(name: str) -> Sections:
    return table(name).parse(pvefiles.read(name), name)


def write(name: str, sections: Sections) -> None:
    paths.pve("ha").mkdir(exist_ok=True)
    pvefiles.write(name, table(name).write(sections))


def lock(what: str) -> Any:
    return pvefiles.lock("domain-ha", what)


def migrated() -> bool:
    """Whether there is no group any more (have_groups_been_migrated); before 9.0 nothing is ever migrated."""
    return paths.release()[0] >= 9 and not read(GROUPS).ids


def sid(text: str) -> tuple[str, str, str]:
    """Identifier, type, name; a number alone is looked up among the guests."""
    if re.fullmatch(r"\d+", text):
        known = pvefiles.guests().get(text)
        if known is None:
            raise Failure(f"unable to detect SID from VMID - VM/CT {text} does not exist")
        kind = TYPES[known["type"]]
        return f"{kind}:{text}", kind, text
    kind, colon, name = text.partition(":")
    if not (colon and kind and name):
        raise Failure(f"unable to parse service id '{text}'")
    return text, kind, name


def _write_lrm(node: str, mode: str) -> None:
    with contextlib.suppress(*_UNREADABLE):
        if pvefiles.quorate():
            # the manager asks the cluster's file system for the release
            status = {**_lrm_work(node, mode), "mode": mode, "standin-release": paths.release()[0]}
            status[last_reports.KEY] = last_reports.make()
            pvefiles.write(_lrm_file(node), json.dumps({**status, "timestamp": int(time.time())}))


def _lrm_work(node: str, mode: str) -> dict[str, Any]:
    """An LRM takes its lock, and with it the watchdog, for the first active service. It keeps it long after the last one."""
    services = json.loads(pvefiles.read(STATUS).strip() or "{}").get("service_status", {})
    own, before = {name: one for name, one in services.items() if one["node"] == node}, lrm_status(node)
    idle = 0 if own or has_active(services, node) else before.get("standin-idle", 0) + 1
    kept = mode == "active" and before.get("state") == "active" and idle <= _IDLE_ROUNDS
    locked = mode in ("active", "maintenance") and (kept or has_active(services, node))
    done = {name: one for name, one in own.items() if locked and (one.get("running") or one["state"] == "stopped")}
    results = {_uid(name, one): {"exit_code": 0, "sid": name, "state": one["state"]} for name, one in done.items()}
    return {"state": mode if locked else "wait_for_agent_lock", "results": results, "standin-idle": idle}


def has_active(services: dict[str, Any], node: str) -> bool:
    """count_active_services of PVE/HA/Tools.pm."""
    idle = ("stopped", "freeze", "error", "request_start")
    return any(node in (one["node"], one.get("target")) and one["state"] not in idle for one in services.values())


def _uid(service: str, entry: dict[str, Any]) -> str:
    made = hashlib.sha256(f"{service} {entry['node']} {entry['state']}".encode()).digest()
    return base64.b64encode(made).decode()[:22]


def turn(node: str) -> None:
    """One round of the HA stack on a node."""
    from . import ha_fencing, maintenance  # which need this module

    def report(own: str) -> None:
        _write_lrm(own, maintenance.mode(own))

    for work in (
        maintenance.take_requests,
        report,
        ha_fencing.recover,
        maintenance.carry_out,
        migration.carry_out,
        _migrate_groups,
    ):
        with contextlib.suppress(*_UNREADABLE):
            work(node)


def stop_lrm(node: str) -> None:
    """A node stays in maintenance while it reboots (shutdown_request of PVE/HA/LRM.pm)."""
    with contextlib.suppress(*_UNREADABLE):
        _write_lrm(node, "maintenance" if lrm_status(node).get("mode") == "maintenance" else "restart")


def lrm(ready: Callable[[], None]) -> None:
    """The local resource manager, as far as others see it: it writes that it lives, and that it ends."""
    from . import maintenance  # which needs this module

    def end(*_: Any) -> None:
        stop_lrm(paths.node_name())
        raise SystemExit(0)

    def orders() -> Any:
        with contextlib.suppress(*_UNREADABLE):
            return [pvefiles.read(name) for name in (migration.HA_COMMANDS, maintenance.NOTES, RESOURCES)]
        return None

    signal.signal(signal.SIGTERM, end)
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    ready()
    while True:
        seen = orders()
        turn(paths.node_name())
        # tests should not wait for a whole round
        for _second in range(5):
            time.sleep(1)
            if orders() != seen:
                break


def _migrate_groups(own: str) -> None:
    """Groups become rules as soon as all nodes have the new release and none is in maintenance (PVE/HA/Manager.pm)."""
    if not read(GROUPS).ids or manager_status().get("master_node") != own:
        return
    states = [lrm_status(node) for node in pvefiles.node_names()]
    if any(one.get("standin-release", 8) < 9 or one["mode"] != "active" for one in states):
        return
    with lock("migrate groups failed"):
        rules, resources, groups = read(RULES), read(RESOURCES), read(GROUPS)
        rules.ids |= of_groups()
        for section in resources.ids.values():
            group = groups.ids.get(section.pop("group", None))
            if group and truth(group.get("nofailback")):
                section["failback"] = 0
        write(RULES, rules)
        write(RESOURCES, resources)
        pvefiles.remove(GROUPS)


def _lrm_file(node: str) -> str:
    return f"nodes/{node}/lrm_status"


def lrm_status(node: str) -> dict[str, Any]:
    text = pvefiles.read(_lrm_file(node))
    return json.loads(text) if text.strip() else {}


def age(timestamp: int) -> str:
    """timestamp_to_status of PVE/API2/HA/Status.pm."""
    seconds = time.time() - timestamp
    return "old timestamp - dead?" if seconds > 30 else "detected time drift!" if seconds < -2 else "active"


def manager_runs() -> bool:
    return daemon.running(paths.at("/run/pve-ha-crm.pid")) is not None


def manager_status() -> dict[str, Any]:
    """What the manager has written. It writes when there is something to manage; here, when it is asked for."""
    from . import ha_fencing, maintenance  # which need this module

    text = pvefiles.read(STATUS)
    status: dict[str, Any] = json.loads(text) if text.strip() else {}
    notes = maintenance.notes()
    has_work = read(RESOURCES).ids or notes["disarm"] or "disarm" in status or status.get("service_status")
    # can_get_active of PVE/HA/CRM.pm
    has_work = has_work or notes["nodes"] or "maintenance" in status.get("node_status", {}).values()
    if has_work and manager_runs() and pvefiles.quorate() and (online := peers.online()):
        stored = status
        was = status.get("disarm", {}).get("state")
        nodes = pvefiles.members().get("nodelist") or {paths.node_name(): {"online": 1}}
        requests = {name: {} for name in status.get("node_request", ())}
        requests |= {name: {"maintenance": 1} for name in notes["nodes"]}
        master, services = status.get("master_node"), _services(notes, online)
        fenced = {one["node"]: "fence" for one in services.values() if one["state"] == "fence"}
        status = {
            "master_node": master if master and not ha_fencing.is_fenced(master) else online[0],
            "node_status": {name: fenced.get(name) or _node_state(name, name in online) for name in sorted(nodes)},
            **({"node_request": requests} if requests else {}),
            "service_status": services,
            "timestamp": int(time.time()),
            **({"imbalance": 0} if paths.release() >= (9, 3) else {}),
        }
        if notes["disarm"]:
            modes = {lrm_status(name).get("mode") for name, state in status["node_status"].items() if state == "online"}
            moving = any("target" in one for one in status["service_status"].values())
            done = was == "disarmed" or (modes <= {"disarm"} and not moving)
            status["disarm"] = {"mode": notes["disarm"], "state": "disarmed" if done else "disarming"}
        if _is_current(stored, status):
            return stored
        pvefiles.write(STATUS, json.dumps(status))
    return status


def _is_current(stored: dict[str, Any], status: dict[str, Any]) -> bool:
    """Each write costs CPU time in corosync on all nodes."""
    seconds = status["timestamp"] - stored.get("timestamp", 0)
    return 0 <= seconds < _MANAGER_SECONDS and {**stored, "timestamp": status["timestamp"]} == status


def _node_state(node: str, online: bool) -> str:
    if lrm_status(node).get("mode") == "maintenance":
        return "maintenance"
    return "online" if online else "unknown"


def _services(notes: dict[str, Any], online: list[str]) -> dict[str, Any]:
    from . import ha_fencing, ha_power  # which need this module

    known, moved = pvefiles.guests(), notes["services"]
    found = {}
    for name, section in read(RESOURCES).ids.items():
        step = ha_power.step(notes, name, section)
        if name.partition(":")[2] not in known or section.get("state") == "ignored" or step == ha_power.QUEUED:
            continue
        node, move = known[name.partition(":")[2]]["node"], notes["moving"].get(name)
        if step == ha_power.ERROR and ha_power.wanted(section) == "disabled" and node not in online:
            # next_state_error of the manager, which needs no LRM
            step = ha_power.STOPPED
        if move and move["node"] in online:
            entry = dict(move)
        elif lrm_status(node).get("mode") == "restart" or notes["disarm"] == "freeze":
            entry = {"node": node, "state": "freeze"}
        elif not notes["disarm"] and (fencing := ha_fencing.state(node, step, section)):
            entry = {"node": node, "state": fencing}
        else:
            entry = {"node": node, **ha_power.SHOWN[step]}
        found[name] = {
            "uid": _uid(name, entry),
            **entry,
            **({"maintenance_node": moved[name]} if name in moved else {}),
        }
    return found


@dataclass(frozen=True)
class Rule:
    resources: frozenset[str]
    nodes: dict[str, int]
    affinity: str
    strict: bool = False


def rules(sections: Sections) -> dict[str, Rule]:
    """The enabled rules, with those that the groups will become (migrate_groups_to_rules)."""
    found = {}
    for name, section in {**sections.ids, **of_groups()}.items():
        if truth(section.get("disable")):
            continue
        nodes = {}
        for word in split_list(str(section.get("nodes") or "")):
            node, _colon, priority = word.partition(":")
            nodes[node] = int(priority or 0)
        affinity, strict = str(section.get("affinity") or ""), truth(section.get("strict"))
        if section["type"] == "node-affinity":
            if affinity == "negative":
                # invert_negative_node_affinity_rules
                nodes = {node: 0 for node in manager_status().get("node_status") or {} if node not in nodes}
            affinity = ""
        found[name] = Rule(frozenset(split_list(section["resources"])), nodes, affinity, strict)
    return found


def of_groups() -> dict[str, dict[str, Any]]:
    """The rules that groups with resources will be."""
    groups, found = read(GROUPS).ids, {}
    for name, group in groups.items():
        users = sorted(one for one, section in read(RESOURCES).ids.items() if section.get("group") == name)
        if users:
            found[f"ha-group-{name}"] = {
                "type": "node-affinity",
                "resources": ",".join(users),
                "nodes": group["nodes"],
                "strict": group.get("restricted"),
                "comment": group.get("comment") or f"Generated from HA group '{name}'.",
            }
    return found


def problems(sections: Sections) -> dict[str, list[str]]:
    """What the checks say, by rule (check_feasibility of PVE/HA/Rules.pm and its plugins)."""
    known = rules(sections)
    located = {name: one for name, one in known.items() if not one.affinity}
    positive = {name: one for name, one in known.items() if one.affinity == "positive"}
    negative = {name: one for name, one in known.items() if one.affinity == "negative"}
    found: dict[str, list[str]] = {}

    def say(text: str, *names: str) -> None:
        for name in names:
            found.setdefault(name, []).append(text)

    for name, one in located.items():
        for resource in sorted(one.resources):
            if sum(resource in other.resources for other in located.values()) > 1:
                say(f"resource '{resource}' is already used in another node affinity rule", name)
        if sections.ids.get(name, {}).get("affinity") == "negative":
            if not one.nodes:
                say("negative node affinity rule must not specify all cluster nodes", name)
            if ":" in sections.ids[name]["nodes"]:
                say("negative node affinity rule must not specify node priorities", name)
    for name, one in {**positive, **negative}.items():
        if len(one.resources) < 2:
            say("rule is ineffective as there are less than two resources", name)
    nodes = manager_status().get("node_status") or {}
    for name, one in negative.items():
        if len(one.resources) > len(nodes):
            say("rule defines more resources than available nodes", name)
    sets = _disjoint(positive)
    for names, resources in sets:
        for name, one in negative.items():
            if len(resources & one.resources) >= 2:
                say("rule shares two or more resources with a negative resource affinity rule", *names)
                say("rule shares two or more resources with a positive resource affinity rule", name)
    _between(located, {**positive, **negative}, sets, negative, say)
    return found


def _between(located: Any, affine: Any, sets: Any, negative: Any, say: Any) -> None:
    for name, one in affine.items():
        meeting = [key for key, other in located.items() if one.resources & other.resources]
        if any(len(set(located[key].nodes.values())) > 1 for key in meeting):
            text = "resources are in a resource affinity rule and cannot be in a node affinity rule with multiple priorities"
            say("resources are in node affinity rules with multiple priorities", name)
            say(text, *meeting)
    for names, resources in sets:
        meeting = [key for key, other in located.items() if resources & other.resources]
        if len(meeting) > 1:
            text = (
                "at least one resource is in a positive resource affinity rule and there are other resources in at least"
                " one other node affinity rule already"
            )
            say("resources are in multiple node affinity rules", *names)
            say(text, *meeting)
    for name, one in negative.items():
        meeting = [key for key, other in located.items() if one.resources & other.resources]
        placed = {resource for key in meeting for resource in one.resources & located[key].resources}
        allowed = {node for key in meeting for node in located[key].nodes}
        if len(allowed) < len(placed):
            text = (
                "at least one resource is in a negative resource affinity rule and this rule would restrict these to less"
                " nodes than available to the resources"
            )
            say("two or more resources are restricted to less nodes than available to the resources", name)
            say(text, *meeting)


def _disjoint(positive: dict[str, Rule]) -> list[tuple[list[str], set[str]]]:
    found: list[tuple[list[str], set[str]]] = []
    for name in sorted(positive, key=lambda key: min(positive[key].resources)):
        one = positive[name]
        entry = next((entry for entry in found if entry[1] & one.resources), None)
        if entry is None:
            found.append(([name], set(one.resources)))
        else:
            entry[0].append(name)
            entry[1].update(one.resources)
    return found
