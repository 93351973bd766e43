"""What /nodes/{node}/qemu/{vmid} and /nodes/{node}/lxc/{vmid} have in common: settings, states and removal."""

from __future__ import annotations

import time
from typing import Any

from .. import configs, guest_volumes, guests, ha, maintenance, paths, pvefiles, states, tasks
from ..configs import Sort
from ..devices import Config
from ..errors import ApiError, Failure
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..text import hash_order, split_list, truth
from . import guest_removal
from .ha import update_resource

ABOUT = ("node", "vmid", "delete", "digest", "revert", "force", "skiplock", "background_delay")
# The tasks are called like the commands pct and qm of old
TASKS = {"lxc": "vz", "qemu": "qm"}


def managed(sort: Sort, vmid: str) -> str | None:
    """Its service in the HA manager, if that is responsible for it."""
    service = f"{ha.TYPES[sort.kind]}:{vmid}"
    known = ha.read(ha.RESOURCES).ids
    if service not in known or known[service].get("state") == "ignored":
        return None
    return None if maintenance.notes()["disarm"] == "ignore" else service


def ask_to_start(node: str, service: str, title: str) -> None:
    """The tasks hastart and hastop end as soon as the request is written."""
    print(f"Requesting HA start for {title}")
    update_resource(Context("root@pam", node), {"sid": service, "state": "started"})


def ask_to_stop(service: str, title: str, timeout: int) -> None:
    print(f"Requesting HA stop for {title}")
    maintenance.queue(f"stop {service} {timeout}")


def time_out() -> None:
    """The shutdown of a machine that cannot react."""
    raise Failure("VM quit/powerdown failed - got timeout")


def wanted_change(params: dict[str, Any]) -> dict[str, Any]:
    """The arguments of configs.change in a call."""
    return {
        "settings": {key: value for key, value in params.items() if key not in ABOUT},
        "delete": split_list(params.get("delete")),
        "revert": split_list(params.get("revert")),
        "digest": params.get("digest"),
        "skiplock": truth(params.get("skiplock")),
    }


def _shown(values: Config) -> Config:
    return {**values, **({"cipassword": "**********"} if "cipassword" in values else {})}


def _register(sort: Sort) -> None:
    kind, task = sort.kind, TASKS[sort.kind]
    one = f"/nodes/{{node}}/{kind}/{{vmid}}"

    @endpoint("GET", f"/nodes/{{node}}/{kind}")
    def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        allowed, row = Permissions(), states.full if truth(params.get("full")) else states.vmstatus
        return [
            row(kind, vmid, guests.read(ctx.node, vmid, kind).current)
            for vmid, known in pvefiles.guests().items()
            if (known["node"], known["type"]) == (ctx.node, kind)
            and paths.pve(guests.file(ctx.node, vmid, kind)).exists()
            and allowed.allowed(ctx.user, f"/vms/{vmid}", ["VM.Audit"])
        ]

    @endpoint("GET", f"{one}/config")
    def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        guest = guests.read(ctx.node, params["vmid"], kind)
        if params.get("snapshot"):
            if params["snapshot"] not in guest.snapshots:
                raise Failure(f"snapshot '{params['snapshot']}' does not exist")
            return _shown({**guest.snapshots[params["snapshot"]], "digest": guest.current["digest"]})
        if truth(params.get("current")):
            return _shown(guest.current)
        gone = split_list(guest.pending.pop("delete", ""))
        for pair in guest.current.get("lxc", ()):
            # Proxmox does not decode the file
            pair[1] = pair[1].encode().decode("latin-1")
        return _shown({key: value for key, value in {**guest.current, **guest.pending}.items() if key not in gone})

    @endpoint("GET", f"{one}/pending")
    def pending(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        guest = guests.read(ctx.node, params["vmid"], kind)
        gone = split_list(guest.pending.pop("delete", ""))
        current, waiting = _shown(guest.current), _shown(guest.pending)
        current.pop("lxc", None)
        rows = []
        for key in hash_order({**current, **waiting}):
            row = {"key": key, **({"value": current[key]} if key in current else {})}
            row |= {"pending": waiting[key]} if key in waiting else {}
            rows.append({**row, **({"delete": 1} if key in gone else {})})
        return rows

    @endpoint("PUT", f"{one}/config")
    def update(ctx: Context, params: dict[str, Any]) -> None:
        configs.change(kind, ctx.node, str(params["vmid"]), force=truth(params.get("force")), **wanted_change(params))

    @endpoint("PUT", f"{one}/resize")
    def resize(ctx: Context, params: dict[str, Any]) -> str:
        vmid = str(params["vmid"])
        configs.require_unlocked(sort, guests.read(ctx.node, vmid, kind).current)
        arguments = {"of": kind, "node": ctx.node, "vmid": vmid, "slot": params["disk"], "size": params["size"]}
        return tasks.start(ctx, "resize", vmid, configs.resize, **arguments)

    @endpoint("GET", f"{one}/status/current")
    def current_status(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        vmid = str(params["vmid"])
        guest = guests.read(ctx.node, vmid, kind)
        answer = {**states.current(kind, vmid, guest.current), "ha": {"managed": 0}}
        if service := managed(sort, vmid):
            # PVE/HA/Config.pm, get_service_status
            state = ha.manager_status().get("service_status", {}).get(service, {}).get("state")
            answer["ha"] = {"managed": 1, "state": state}
        return answer

    @endpoint("POST", f"{one}/status/start")
    def start(ctx: Context, params: dict[str, Any]) -> str:
        vmid = str(params["vmid"])
        service = None if params.get("stateuri") else managed(sort, vmid)
        if guests.running(vmid) and not (service and kind == "qemu"):
            raise Failure(f"{sort.title} {vmid} already running")
        if service:
            title = f"{sort.title} {vmid}"
            return tasks.start(ctx, "hastart", vmid, ask_to_start, node=ctx.node, service=service, title=title)
        arguments = {"of": kind, "node": ctx.node, "vmid": vmid, "is_arriving": bool(params.get("stateuri"))}
        return tasks.start(ctx, f"{task}start", vmid, configs.start, **arguments)

    def stopped(ctx: Context, vmid: str, name: str, timeout: int, skiplock: bool) -> str:
        service = managed(sort, vmid)
        current = guests.read(ctx.node, vmid).current if kind == "qemu" else {}
        if states.vmstatus(kind, vmid, current)["status"] != "running" and not (service and kind == "qemu"):
            raise Failure(f"{sort.title} {vmid} not running")
        if service:
            title = f"{sort.title} {vmid}"
            return tasks.start(ctx, "hastop", vmid, ask_to_stop, service=service, title=title, timeout=timeout)
        lock = None if skiplock else current.get("lock")
        return tasks.start(ctx, f"{task}{name}", vmid, configs.stop, vmid=vmid, lock=lock)

    @endpoint("POST", f"{one}/status/shutdown")
    def shutdown(ctx: Context, params: dict[str, Any]) -> str:
        vmid, forced = str(params["vmid"]), truth(params.get("forceStop"))
        if guests.run_state(vmid) == "paused" and not forced:
            raise Failure("VM is paused - cannot shutdown")
        if guests.run_state(vmid) == "io-error" and not (forced or managed(sort, vmid)):
            return tasks.start(ctx, "qmshutdown", vmid, time_out)
        return stopped(ctx, vmid, "shutdown", int(params.get("timeout", 60)), truth(params.get("skiplock")))

    @endpoint("POST", f"{one}/status/stop")
    def stop(ctx: Context, params: dict[str, Any]) -> str:
        return stopped(ctx, str(params["vmid"]), "stop", 0, truth(params.get("skiplock")))

    @endpoint("POST", f"{one}/status/reboot")
    def reboot(ctx: Context, params: dict[str, Any]) -> str:
        vmid = str(params["vmid"])
        if not guests.running(vmid):
            raise Failure(f"{sort.title} {vmid} not running")
        return tasks.start(ctx, f"{task}reboot", vmid, configs.start, of=kind, node=ctx.node, vmid=vmid)

    @endpoint("DELETE", one)
    def destroy(ctx: Context, params: dict[str, Any]) -> str:
        return guest_removal.start(ctx, kind, params)


for _sort in configs.SORTS.values():
    _register(_sort)


@endpoint("POST", "/nodes/{node}/startall")
def start_all(ctx: Context, params: dict[str, Any]) -> str:
    """When a node boots (PVE/API2/Nodes.pm). The HA manager starts its own guests."""
    chosen = split_list(params.get("vms"))
    return tasks.start(ctx, "startall", "", start_all_work, node=ctx.node, vms=chosen, force=truth(params.get("force")))


def start_all_work(node: str, vms: list[str], force: bool) -> None:
    while not pvefiles.quorate():
        time.sleep(1)
    guest_volumes.adopt()
    for vmid, known in pvefiles.guests().items():
        if known["node"] != node or (vms and vmid not in vms) or guests.running(vmid):
            continue
        sort = configs.SORTS[known["type"]]
        current = guests.read(node, vmid, sort.kind).current
        wanted = (force or truth(current.get("onboot"))) and not truth(current.get("template"))
        if wanted and (vms or not managed(sort, vmid)):
            print(f"Starting {sort.title} {vmid}")
            try:
                configs.start(sort.kind, node, vmid)
            except ApiError as error:
                print(f"Starting {sort.title} {vmid} failed: {error.message}")
