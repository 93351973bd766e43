"""What stands against the migration of a guest, and the migration itself (PVE/QemuMigrate.pm, PVE/LXC/Migrate.pm).

The configuration moves to its new node, and so do the local volumes, but without their data.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from typing import Any

from . import bridges, containers, devices, guests, identities, paths, pvefiles, replicating
from .api import replication
from .devices import Config
from .errors import Failure
from .guests import Guest
from .section import Sections
from .storage import activation, datasets, features, records, volumes
from .storage import config as storage
from .text import truth

HA_COMMANDS = "ha/crm_commands"
_DEVICE = re.compile(r"(usb|hostpci|serial|parallel|virtiofs)\d+")
_MAPPINGS = {"usb": ("usb", "mapping"), "hostpci": ("pci", "mapping"), "virtiofs": ("directory", "dirid")}


def local_disks(guest: Guest, of: str = "qemu") -> dict[str, dict[str, Any]]:
    """Volumes that only this node has, also of snapshots (foreach_volid of PVE/QemuServer.pm)."""
    found: dict[str, dict[str, Any]] = {}
    sections = storage.read()
    parts = [("", guest.current), ("pending", guest.pending), *guest.snapshots.items()]
    for part, settings in parts:
        for key, value in settings.items():
            drive = devices.VOLUMES[of].fullmatch(key)
            if not (drive or key == "vmstate" or key.startswith("unused")):
                continue
            volid, given = devices.parse(str(value))
            name = volid.partition(":")[0]
            if volid == "none" or truth(given.get("shared")) or truth(sections.ids.get(name, {}).get("shared")):
                continue
            cdrom = int(given.get("media") == "cdrom")
            row = found.setdefault(volid, dict.fromkeys(("is_attached", "is_unused", "is_vmstate", "is_tpmstate"), 0))
            row |= {"volid": volid, "cdrom": cdrom, "is_cloudinit": int("cloudinit" in volid), "shared": 0}
            row |= {"replicate": int(given.get("replicate", 1)), **({"drivename": key} if drive else {})}
            row |= {"size": devices.size_of(str(value))} if "size" in given else {}
            row["is_attached"] |= int(bool(drive) and not part)
            row["is_unused"] |= int(key.startswith("unused"))
            row["is_vmstate"] |= int(key == "vmstate")
            row["is_tpmstate"] |= int(key == "tpmstate0")
            if part and part != "pending":
                row.setdefault("referenced_in_snapshot", {})[part] = 1
    return found


def resources(current: Config, *, running: bool) -> tuple[list[str], dict[str, Any], dict[str, list[str]]]:
    """Devices that bind a machine to its node, those with a mapping, and by node the ones without one there."""
    bound, mapped = [], {}
    lacking: dict[str, list[str]] = {node: [] for node in pvefiles.node_names()}
    for key in sorted(key for key in current if _DEVICE.fullmatch(key)):
        kind = key.rstrip("0123456789")
        first, given = devices.parse(str(current[key]))
        family, option = _MAPPINGS.get(kind, ("", ""))
        name = given.get(option) or (first if kind == "virtiofs" else "")
        if (first or given.get("host")) == "spice" or (kind == "serial" and first == "socket"):
            continue
        if name:
            mapped[key] = {"name": name}
            for node in (node for node in lacking if not _is_mapped(family, name, node)):
                lacking[node].append(key)
            if kind == "hostpci" and not running:
                continue
        bound.append(key)
    return bound, mapped, lacking


def _is_mapped(family: str, name: str, node: str) -> bool:
    text = pvefiles.read(f"mapping/{family}.cfg")
    section = re.search(rf"^{re.escape(name)}\n((?:\t.*\n?)*)", text, re.MULTILINE)
    return bool(section and re.search(rf"\bnode={re.escape(node)}\b", section[1]))


def unavailable_storages(sections: Sections, current: Config, node: str, of: str = "qemu") -> list[str]:
    slots = [key for key in current if devices.VOLUMES[of].fullmatch(key) or key.startswith("unused")]
    drives = [devices.parse(str(current[slot]))[0] for slot in slots]
    names = {volid.partition(":")[0] for volid in drives if ":" in volid} & sections.ids.keys()
    return sorted(
        name
        for name in names
        if truth(sections.ids[name].get("disable")) or not storage.on_node(sections.ids[name], node)
    )


def preconditions(node: str, vmid: str, service: str | None = None) -> dict[str, Any]:
    guest, sections = guests.read(node, vmid), storage.read()
    running = guests.running(vmid)
    bound, mapped, lacking = resources(guest.current, running=running)
    refused: dict[str, dict[str, Any]] = {}
    for other in (name for name in pvefiles.node_names() if name != node):
        storages = unavailable_storages(sections, guest.current, other)
        refused[other] = {"unavailable_storages": storages} if storages else {}
        refused[other] |= {"unavailable-resources": lacking[other]} if lacking[other] else {}
    for other, reasons in blocked(service, node).items():
        refused[other] |= reasons
    return {
        "running": int(running),
        "allowed_nodes": [name for name, reasons in refused.items() if not reasons],
        "not_allowed_nodes": refused,
        "local_disks": list(local_disks(guest).values()),
        "local_resources": bound,
        "mapped-resources": sorted(mapped),
        "mapped-resource-info": mapped,
        **({"has-dbus-vmstate": 1} if paths.release()[0] >= 9 else {}),
    }


def _log(text: str) -> None:
    print(f"{time.strftime('%Y-%m-%d %H:%M:%S')} {text}", flush=True)


def _refusals(guest: Guest, running: bool, with_disks: bool, replicated: bool) -> list[str]:
    found = []
    for volid, row in sorted(local_disks(guest).items()):
        if row["cdrom"] and not row["is_cloudinit"]:
            found.append(f"can't migrate local disk '{volid}': local cdrom image")
        elif running and row["is_attached"] and not row["cdrom"] and not with_disks:
            reason = "can't live migrate attached local disks without with-local-disks option"
            found.append(f"can't migrate local disk '{volid}': {reason}")
        elif running and row.get("referenced_in_snapshot") and not (replicated and row["replicate"]):
            found.append(f"can't migrate local disk '{volid}': it has a snapshot and is not replicated")
    return found


def _storage_refusals(of: str, guest: Guest, live: bool, replicated: bool, storages: str | None) -> Iterator[str]:
    for volid, row in sorted(local_disks(guest, of).items()):
        start = f"can't migrate local {'disk' if of == 'qemu' else 'volume'} '{volid}'"
        snapshots = "referenced_in_snapshot" in row and not (row["is_vmstate"] or row["cdrom"])
        mirrored = live and row["is_attached"] and not (row["is_tpmstate"] or row["cdrom"])
        if volid.startswith("/"):
            yield f"{start}: local file/device"
        elif base := features.base_of(volid):
            yield f"{start}: clone of '{base}'"
        elif of == "qemu" and features.is_used_base(volid):
            yield f"{start}: referenced by linked clone(s)"
        elif snapshots and not features.migrates_snapshots(volid):
            yield f"{start}: non-migratable snapshot exists"
        elif not (mirrored or (replicated and row["replicate"] and not row["cdrom"])):
            target = _mapped(volid.partition(":")[0], storages or "1")
            if error := features.transfer_error(volid, target, snapshots):
                yield f"ERROR: storage migration for '{volid}' to storage '{target}' failed - {error}"


def _job(vmid: str, target: str) -> re.Match[str] | None:
    """The replication job of a guest to a node, up to the name of that node."""
    pattern = rf"^local: {vmid}-\d+\n(?:\t.*\n)*?\ttarget ({re.escape(target)})$"
    return re.search(pattern, pvefiles.read("replication.cfg"), re.MULTILINE)


def _check_jobs(vmid: str, target: str, *, running: bool) -> None:
    """prepare in PVE/QemuMigrate.pm"""
    jobs = [job for name, job in replication._read().ids.items() if name.startswith(f"{vmid}-")]
    to_target = [job for job in jobs if job["target"] == target]
    if any("remove_job" in job for job in to_target):
        raise Failure(f"the replication job of VM {vmid} is marked for removal")
    if running and jobs and not to_target:
        raise Failure(f"node '{target}' is not a replication target of the running VM {vmid}")


def migrate(of: str, node: str, vmid: str, target: str, running: bool, with_disks: bool, storages: str | None) -> None:
    """C(running): whether it has to run on its new node, after a moment for a container."""
    replicating.require_idle(vmid)
    guest = guests.read(node, vmid, of)
    _log(f"starting migration of {'CT' if of == 'lxc' else 'VM'} {vmid} to node '{target}'")
    if "uid=" in str(guest.current.get("meta")):
        identities.require_support(target)
    job = _job(vmid, target)
    if of == "qemu":
        _check_jobs(vmid, target, running=running)
    refusals = _refusals(guest, running, with_disks, bool(job)) if of == "qemu" else []
    refusals += _storage_refusals(of, guest, running and of == "qemu", bool(job), storages)
    if not storages:
        for name in unavailable_storages(storage.read(), guest.current, target, of):
            raise Failure(f"storage '{name}' is not available on node '{target}'")
    bound = resources(guest.current, running=running)[0] if of == "qemu" else []
    for line in [*refusals, *([f"can't migrate VM which uses local devices: {', '.join(bound)}"] if bound else [])]:
        _log(line)
    if refusals or bound:
        raise Failure("migration aborted")
    if running and of == "qemu":
        _require_bridges(guest.current, target)
    if error := replication.run_to(vmid, target):
        _log(f"ERROR: {error}")
        raise Failure("migration aborted")
    replicated = replicating.replicatable(vmid) if job else []
    left = _send_volumes(of, vmid, guest, target, storages or "1", replicated, live=running and of == "qemu")
    if running and of == "qemu":
        _note_formats(guest)
    guests.switch(vmid, False)
    guests.write(node, vmid, guest, of)
    new = paths.pve(guests.file(target, vmid, of))
    new.parent.mkdir(parents=True, exist_ok=True)
    paths.pve(guests.file(node, vmid, of)).rename(new)
    if of == "lxc":
        containers.locate(vmid, target, str(guest.current.get("rootfs", "")))
    is_clean = _free_originals(left)
    replication.follow(vmid, node, target)
    if running:
        start(of, target, vmid)
    if not is_clean:
        raise Failure("migration problems")
    _log("migration finished successfully")


def _require_bridges(current: Config, target: str) -> None:
    """A live migration starts the VM on its target first. If that fails, the VM keeps running where it is."""
    from .dispatch import Call, answer  # the dispatcher imports the handlers that call this
    from .registry import load

    load()
    listed = answer(Call("GET", f"/nodes/{target}/network", {"type": "any_bridge"}, "root@pam")).data or ()
    there = {row["iface"] for row in listed}
    # the API does not list the bridges of included files, which the target is taken to have, too
    for bridge in bridges.list_used(current) if there else ():
        if bridge not in there and not bridges.is_included(bridge):
            _log(f"ERROR: online migrate failure - bridge '{bridge}' does not exist")
            raise Failure("migration problems")


def _free_originals(volids: list[str]) -> bool:
    """Return whether all are gone. The guest has moved, so the migration goes on after an error (phase3_cleanup, phase3)."""
    is_clean = True
    for volid in volids:
        try:
            volumes.free(volid)
        except Failure as error:
            _log(f"ERROR: removing local copy of '{volid}' failed - {error.message}")
            is_clean = False
    return is_clean


def _note_formats(guest: Guest) -> None:
    """The target of a live migration names the format of each disk that it has allocated."""
    for volid, row in local_disks(guest).items():
        if row["is_attached"] and not (row["cdrom"] or row["is_tpmstate"]):
            given = devices.parse(str(guest.current[row["drivename"]]))[1]
            form = volid.rpartition(".")[2] if "." in volid else "raw"
            guest.current[row["drivename"]] = devices.join(volid, {**given, "format": form})


def _mapped(old: str, storages: str) -> str:
    """C(storages): the new one for all volumes, or pairs old:new."""
    pairs = dict(part.partition(":")[::2] for part in storages.split(","))
    new = pairs.get(old) or next((name for name, to in pairs.items() if not to), old)
    return old if new == "1" else new


def _send_volumes(
    of: str, vmid: str, guest: Guest, target: str, storages: str, replicated: list[str], *, live: bool
) -> list[str]:
    """Allocate the local volumes on the target, and give the guest their names. Return those that the source has to free."""
    local = [one for one in local_disks(guest, of) if volumes.owner(one) and not records.is_shared(one)]
    sent = sorted(set(local) - set(replicated))
    for volid in sent:
        try:
            activation.require(volid, of)
        except Failure as error:
            _log(f"ERROR: {error.message}")
            raise Failure("migration aborted") from error
    mirrored = [volid for volid in _list_mirrored(guest) if live and volid in sent]
    names = {}
    for volid in [*(volid for volid in sent if volid not in mirrored), *mirrored]:
        name = _mapped(volid.partition(":")[0], storages)
        names[volid] = _name_on_target(of, vmid, volid, name, target, is_mirrored=volid in mirrored)
        volumes.provide(names[volid], volumes.size_of(volid), target)
        records.set_stamp(names[volid], records.get_stamp(volid), target)
        if volid not in mirrored:
            datasets.send_snapshots(volid, names[volid], target)
    for part in (guest.current, guest.pending, *guest.snapshots.values()):
        for key, value in list(part.items()):
            if (volid := str(value).partition(",")[0]) in names:
                part[key] = names[volid] + str(value).removeprefix(volid)
    return sent


def _list_mirrored(guest: Guest) -> list[str]:
    """The disks that the target of a live migration allocates, in the order of their slots (vm_migrate_alloc_nbd_disks)."""
    rows = [
        row for row in local_disks(guest).values() if row["is_attached"] and not (row["cdrom"] or row["is_tpmstate"])
    ]
    return [row["volid"] for row in sorted(rows, key=lambda row: row["drivename"])]


def _name_on_target(of: str, vmid: str, volid: str, name: str, target: str, *, is_mirrored: bool) -> str:
    """A disk gets the next free name if it is mirrored, or if the target has its own (volume_import of the plugins)."""
    old, _colon, rest = volid.partition(":")
    if devices.on_blocks(name) and not devices.on_blocks(old):
        rest = records.name_of(volid).rpartition(".")[0]
    elif devices.on_blocks(old) and not devices.on_blocks(name):
        rest = f"{volumes.owner(volid)}/{rest}.{features.format_of(volid)}"
    taken = {one.volid for one in records.of_storage(name, vmid, target) if not one.freed}
    if is_mirrored:
        return devices.first_free(of, name, vmid, taken, form=features.format_of(volid))
    if f"{name}:{rest}" in taken and "-disk-" in rest:
        return devices.allocated(of, name, vmid, taken, form=features.format_of(volid))
    return f"{name}:{rest}"


def start(of: str, target: str, vmid: str) -> None:
    """That a guest runs is known to its node alone, so that node has to start it."""
    from .dispatch import Call, answer  # the dispatcher imports the handlers that call this
    from .registry import load

    load()
    path = f"/nodes/{target}/{of}/{vmid}/status"
    # with the source of its state, the start is no matter for the HA manager
    started = answer(Call("POST", f"{path}/start", {"stateuri": "unix"} if of == "qemu" else {}, "root@pam"))
    if started.status != 200:
        raise Failure(f"migration problems: {started.message}")
    deadline = time.monotonic() + 30
    # no data: somebody has moved it again
    while (answer(Call("GET", f"{path}/current", {}, "root@pam")).data or {}).get("status") != "running":
        if time.monotonic() > deadline:
            raise Failure("migration problems")
        time.sleep(0.1)


def together(service: str) -> list[str]:
    """Other services that rules keep with this one."""
    from . import ha_placement  # which needs this module

    return sorted(ha_placement.current().bundle(service) - {service})


def blocked(service: str | None, node: str) -> dict[str, dict[str, Any]]:
    """The other nodes that rules close to a service."""
    from . import ha_placement  # which needs this module

    if service is None:
        return {}
    placement = ha_placement.current()
    found = {other: placement.blockers(service, other) for other in placement.online - {node}}
    return {other: {"blocking-ha-resources": causes} for other, causes in found.items() if causes}


def _is_heard(service: str) -> bool:
    """The manager forgets a request for a service that is about to change its state, or frozen."""
    from . import ha, ha_power, maintenance  # which need this module

    notes = maintenance.notes()
    if notes["disarm"] or ha.lrm_status(paths.node_name()).get("mode") == "restart":
        return False
    busy = notes["steps"].get(service) in (ha_power.QUEUED, ha_power.STOPPING)
    return not busy and "target" not in notes["moving"].get(service, {})


def ask_ha(service: str, target: str) -> None:
    """`ha-manager migrate` returns as soon as the manager knows of the wish."""
    print(f"Requesting HA migration for {service} to node {target}")
    if target in blocked(service, paths.node_name()):
        raise Failure(f"command 'ha-manager migrate {service} {target}' failed: exit code 2")
    paths.pve("ha").mkdir(exist_ok=True)
    wishes = "".join(f"migrate {one} {target}\n" for one in [service, *together(service)] if _is_heard(one))
    pvefiles.write(HA_COMMANDS, pvefiles.read(HA_COMMANDS) + wishes)


def carry_out(node: str) -> None:
    """What the HA manager was asked for, as far as the guests are on this node. It forgets a wish for one that is moving."""
    from . import maintenance  # which needs this module

    lines = pvefiles.read(HA_COMMANDS).splitlines()
    known = pvefiles.guests()
    wishes = [line for line in lines if line.startswith("migrate ")]
    own = [line for line in wishes if known.get(line.split()[1].partition(":")[2], {}).get("node") == node]
    if not own:
        return
    pvefiles.write(HA_COMMANDS, "".join(f"{line}\n" for line in lines if line not in own))
    for line in own:
        _migrate, service, target = line.split()
        vmid = service.partition(":")[2]
        moving = "target" in maintenance.notes()["moving"].get(service, {})
        if pvefiles.guests()[vmid]["node"] == node != target and not moving:
            maintenance.announce(service, node, target)
