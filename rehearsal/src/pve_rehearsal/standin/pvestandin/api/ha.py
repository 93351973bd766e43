"""/cluster/ha: resources, groups, status (PVE/API2/HA/{Resources,Groups,Status}.pm of pve-ha-manager)."""

from __future__ import annotations

import re
import time
from typing import Any

from .. import ha, ha_power, maintenance, paths, pvefiles
from ..errors import Failure
from ..registry import Context, endpoint
from ..section import SectionConfig, Sections
from ..text import hash_order, split_list, truth

_MIGRATED = "ha groups have been migrated to rules"


@endpoint("GET", "/cluster/ha")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    parts = ("status", "resources", "groups", *(("rules",) if paths.release()[0] >= 9 else ()))
    return [{"id": name} for name in parts]


def change(table: SectionConfig, section: dict[str, Any], values: dict[str, Any], delete: list[str]) -> None:
    """What their handlers do with a section: the new values, then what is taken away."""
    section.update(table.check_config(section["type"], values, create=False))
    for key in delete:
        option = table.types[section["type"]].get(key)
        if option is None:
            raise Failure(f"no such option '{key}'")
        if not option.optional:
            raise Failure(f"unable to delete required option '{key}'")
        section.pop(key, None)


# Resources


def _row(sections: Sections, name: str) -> dict[str, Any]:
    if name not in sections.ids:
        raise Failure(f"no such resource '{name}'")
    row = {**sections.ids[name], "sid": name, "digest": sections.digest}
    if ha.migrated():
        row.pop("group", None)
    elif row.get("group") and row["group"] not in ha.read(ha.GROUPS).ids and paths.release()[0] >= 9:
        row["errors"] = {"group": f"group '{row['group']}' does not exist"}
    return row


@endpoint("GET", "/cluster/ha/resources")
def resources(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    sections = ha.read(ha.RESOURCES)
    names = [name for name in hash_order(sections.ids) if params.get("type") in (None, sections.ids[name]["type"])]
    return [_row(sections, name) for name in names]


@endpoint("GET", "/cluster/ha/resources/{sid}")
def resource(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _row(ha.read(ha.RESOURCES), ha.sid(params["sid"])[0])


@endpoint("POST", "/cluster/ha/resources")
def create_resource(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, kind, number = ha.sid(values.pop("sid"))
    if values.pop("type", kind) != kind:
        raise Failure("types does not match")
    if values.get("group") is not None and ha.migrated():
        raise Failure(f"invalid parameter 'group': {_MIGRATED}")
    if kind not in ("vm", "ct"):
        raise Failure(f"unknown type '{kind}'" if paths.release()[0] >= 9 else f"unknown section type '{kind}'")
    if not re.fullmatch(r"[1-9][0-9]+", number):
        raise Failure("invalid VMID")
    known = pvefiles.guests().get(number)
    if known is None:
        raise Failure(f"resource '{name}' does not exist in cluster")
    # 8.4 does not look
    if ha.TYPES[known["type"]] != kind and paths.release()[0] >= 9:
        raise Failure(f"resource '{name}' - guest with ID {number} is not a {dict(vm='VM', ct='container')[kind]}")
    section = ha.table(ha.RESOURCES).check_config(kind, values, create=True)
    if ha.manager_runs() and name not in ha.read(ha.RESOURCES).ids:
        maintenance.note_step(name, ha_power.QUEUED)
    with ha.lock("create resource failed"):
        sections = ha.read(ha.RESOURCES)
        if name in sections.ids:
            raise Failure(f"resource ID '{name}' already defined")
        sections.ids[name] = section
        ha.write(ha.RESOURCES, sections)


@endpoint("PUT", "/cluster/ha/resources/{sid}")
def update_resource(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name = ha.sid(values.pop("sid"))[0]
    expected, delete = values.pop("digest", None), split_list(values.pop("delete", None))
    if group := values.get("group"):
        if ha.migrated():
            raise Failure(f"invalid parameter 'group': {_MIGRATED}")
        if group not in ha.read(ha.GROUPS).ids:
            raise Failure(f"HA group '{group}' does not exist")
    state = ha.manager_status().get("service_status", {}).get(name, {}).get("state")
    if state == "error" and values.get("state") != "disabled":
        raise Failure(f"service '{name}' in error state, must be disabled and fixed first")
    before = ha.read(ha.RESOURCES).ids.get(name)
    if ha.manager_runs() and before is not None and "state" in (*values, *delete):
        if before.get("state") == "ignored":
            maintenance.note_step(name, ha_power.QUEUED)
        elif name not in maintenance.notes()["steps"]:
            maintenance.note_step(name, ha_power.step(maintenance.notes(), name, before))
    with ha.lock("update resources config failed"):
        sections = ha.read(ha.RESOURCES)
        sections.assert_unmodified(expected)
        if name not in sections.ids:
            raise Failure(f"no such resource '{name}'")
        change(ha.table(ha.RESOURCES), sections.ids[name], values, delete)
        ha.write(ha.RESOURCES, sections)


@endpoint("DELETE", "/cluster/ha/resources/{sid}")
def delete_resource(ctx: Context, params: dict[str, Any]) -> None:
    name = ha.sid(params["sid"])[0]
    if name not in ha.read(ha.RESOURCES).ids:
        raise Failure(f"cannot delete service '{name}', not HA managed!")
    with ha.lock("delete resource failed"):
        sections = ha.read(ha.RESOURCES)
        del sections.ids[name]
        ha.write(ha.RESOURCES, sections)
        if paths.release()[0] >= 9 and truth(params.get("purge", 1)):
            _purge(name)


def _purge(name: str) -> None:
    """Out of all rules; a rule that then has no resource goes."""
    rules = ha.read(ha.RULES)
    for rule, section in list(rules.ids.items()):
        left = [one for one in split_list(section["resources"]) if one != name]
        section["resources"] = ",".join(left)
        if not left:
            del rules.ids[rule]
    ha.write(ha.RULES, rules)


# Groups


def _groups(verb: str) -> Sections:
    if ha.migrated():
        raise Failure(f"cannot {verb}: {_MIGRATED}")
    return ha.read(ha.GROUPS)


def _group(sections: Sections, name: str) -> dict[str, Any]:
    if name not in sections.ids:
        raise Failure(f"no such ha group '{name}'")
    return {**sections.ids[name], "group": name, "digest": sections.digest}


@endpoint("GET", "/cluster/ha/groups")
def groups(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    sections = _groups("index groups")
    return [_group(sections, name) for name in hash_order(sections.ids)]


@endpoint("GET", "/cluster/ha/groups/{group}")
def group(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _group(_groups("read group"), params["group"])


@endpoint("POST", "/cluster/ha/groups")
def create_group(ctx: Context, params: dict[str, Any]) -> None:
    _groups("create group")
    values = dict(params)
    name = values.pop("group")
    if values.pop("type", "group") != "group":
        raise Failure("types does not match")
    section = ha.table(ha.GROUPS).check_config("group", values, create=True)
    with ha.lock("create ha group failed"):
        sections = ha.read(ha.GROUPS)
        if name in sections.ids:
            raise Failure(f"ha group ID '{name}' already defined")
        sections.ids[name] = section
        ha.write(ha.GROUPS, sections)


@endpoint("PUT", "/cluster/ha/groups/{group}")
def update_group(ctx: Context, params: dict[str, Any]) -> None:
    _groups("update group")
    values = dict(params)
    name, expected = values.pop("group"), values.pop("digest", None)
    delete = split_list(values.pop("delete", None))
    with ha.lock("update ha group failed"):
        sections = ha.read(ha.GROUPS)
        sections.assert_unmodified(expected)
        _group(sections, name)
        change(ha.table(ha.GROUPS), sections.ids[name], values, delete)
        ha.write(ha.GROUPS, sections)


@endpoint("DELETE", "/cluster/ha/groups/{group}")
def delete_group(ctx: Context, params: dict[str, Any]) -> None:
    _groups("delete group")
    with ha.lock("delete ha group failed"):
        for name, section in ha.read(ha.RESOURCES).ids.items():
            if section.get("group") == params["group"]:
                raise Failure(f"ha group is used by service '{name}'")
        sections = ha.read(ha.GROUPS)
        sections.ids.pop(params["group"], None)
        ha.write(ha.GROUPS, sections)


# Status


@endpoint("GET", "/cluster/ha/status")
def status(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    arming = ("disarm-ha", "arm-ha") if paths.release()[0] >= 9 else ()
    return [{"name": name} for name in ("current", "manager_status", *arming)]


@endpoint("POST", "/cluster/ha/status/disarm-ha")
def disarm(ctx: Context, params: dict[str, Any]) -> None:
    maintenance.queue(f"disarm-ha {params['resource-mode']}")


@endpoint("POST", "/cluster/ha/status/arm-ha")
def arm(ctx: Context, params: dict[str, Any]) -> None:
    maintenance.queue("arm-ha")


@endpoint("GET", "/cluster/ha/status/manager_status")
def manager_status(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    known = ha.manager_status()
    quorum = {"node": ctx.node, "quorate": "1" if pvefiles.quorate() else "0"}
    lrms = {node: ha.lrm_status(node) for node in known.get("node_status", {})}
    for one in lrms.values():
        for key in [key for key in one if key.startswith("standin-")]:
            del one[key]
    return {"manager_status": {"node_status": {}, **known}, "quorum": quorum, **({"lrm_status": lrms} if lrms else {})}


@endpoint("GET", "/cluster/ha/status/current")
def current(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    good = int(pvefiles.quorate())
    text = "OK" if good else "No quorum on node '{}'!"
    answer: list[dict[str, Any]] = [
        {"id": "quorum", "type": "quorum", "node": ctx.node, "status": text.format(ctx.node), "quorate": good}
    ]
    known = ha.manager_status()
    disarmed = known.get("disarm")
    how = f"{disarmed['state']}, resource mode: {disarmed['mode']}" if disarmed else ""
    if master := known.get("master_node"):
        state = ha.age(known["timestamp"])
        if good and state != "active" and not ha.read(ha.RESOURCES).ids:
            state = "idle"
        text = f"{master} ({state}, {time.ctime(known['timestamp'])})" + (how and f" - {how}")
        answer.append(
            {"id": "master", "type": "master", "node": master, "status": text, "timestamp": known["timestamp"]}
        )
    if disarmed:
        text = f"{how} (CRM watchdog {'released' if disarmed['state'] == 'disarmed' else 'active'})"
        fencing = {"armed-state": disarmed["state"], "resource_mode": disarmed["mode"], "status": text}
        answer.append({"id": "fencing", "type": "fencing", "node": master or ctx.node, **fencing})
    elif paths.release()[0] >= 9:
        armed, text = (
            ("armed", "armed (CRM watchdog active)")
            if known.get("master_node")
            else (
                "standby",
                "standby (CRM watchdog standby)",
            )
        )
        answer.append(
            {"id": "fencing", "type": "fencing", "node": master or ctx.node, "armed-state": armed, "status": text}
        )
    answer += [_lrm(node, known.get("service_status", {})) for node in sorted(known.get("node_status", {}))]
    return answer + [_service(name, section, known) for name, section in sorted(ha.read(ha.RESOURCES).ids.items())]


def _lrm(node: str, services: dict[str, Any]) -> dict[str, Any]:
    entry, status = {"id": f"lrm:{node}", "type": "lrm", "node": node}, ha.lrm_status(node)
    if not status:
        return {**entry, "status": f"{node} (unable to read lrm status)"}
    state, mode, own = ha.age(status["timestamp"]), status["mode"], status.get("state", "wait_for_agent_lock")
    if state == "active" and own in ("active", "maintenance"):
        watchdog = "watchdog active"
    else:
        watchdog = "watchdog released" if mode == "disarm" else "watchdog standby"
    if state == "active" and mode == "active":
        state = "idle" if own == "wait_for_agent_lock" and not ha.has_active(services, node) else own
    elif state == "active" or mode in ("maintenance", "disarm"):
        state = f"{mode} mode"
    parts = [state, *([watchdog] if paths.release()[0] >= 9 else []), time.ctime(status["timestamp"])]
    return {**entry, "status": f"{node} ({', '.join(parts)})", "timestamp": status["timestamp"]}


def _verbose(service: dict[str, Any], wanted: str) -> str:
    """get_verbose_service_state of PVE/HA/Tools.pm."""
    state = service.get("state", "queued")
    if state == "started" and not service.get("running"):
        return "starting"
    ahead = {
        ("stopped", "started"): "starting",
        ("stopped", "disabled"): "disabled",
        ("started", "stopped"): "stopping",
        ("started", "disabled"): "stopping",
        ("error", "disabled"): "clearing error flag",
    }
    return "ignored" if wanted == "ignored" else ahead.get((state, wanted), state)


def _service(name: str, section: dict[str, Any], known: dict[str, Any]) -> dict[str, Any]:
    guest = pvefiles.guests().get(name.partition(":")[2])
    service = known.get("service_status", {}).get(name, {})
    state = _verbose(service, ha_power.wanted(section)) if guest else "deleting"
    state = "ignore" if known.get("disarm", {}).get("mode") == "ignore" else state
    node = service.get("node") or (guest["node"] if guest else None)
    entry = {
        "id": f"service:{name}",
        "type": "service",
        "sid": name,
        "node": node,
        "state": state,
        **({"crm_state": service["state"]} if service else {}),
        "status": f"{name} ({node or '-'}, {state})",
        "request_state": section.get("state", "started"),
        "max_restart": section.get("max_restart", 1),
        "max_relocate": section.get("max_relocate", 1),
    }
    if paths.release()[0] >= 9:
        entry["failback"] = section.get("failback", 1)
    return {**entry, **{key: section[key] for key in ("group", "comment") if section.get(key)}}
