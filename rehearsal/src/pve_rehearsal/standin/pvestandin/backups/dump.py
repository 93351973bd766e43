"""The task vzdump (PVE/VZDump.pm of pve-manager, PVE/VZDump/QemuServer.pm and PVE/VZDump/LXC.pm).

It runs no hook scripts, sends no notifications and keeps no log beside the backup.
"""

from __future__ import annotations

import re
import shlex
import time
from contextlib import ExitStack
from typing import Any

from .. import configs, containers, devices, faults, guests, ha, paths, pvefiles
from ..devices import Config
from ..errors import ApiError, Failure
from ..filelock import file_lock
from ..storage import activation, extents, records, volumes
from ..storage import config as storage
from ..text import truth
from . import stores
from .model import ROOT, Backup, Interrupted, Store, interruptible

_TPM_STATE = 9 << 10
DEFAULTS = {
    "all": 0,
    "bwlimit": 0,
    "compress": "0",
    "fleecing": {"enabled": 0},
    "ionice": 7,
    "lockwait": 180,
    "mailnotification": "always",
    "mode": "snapshot",
    "notification-mode": "auto",
    "performance": {"max-workers": 16, "pbs-entries-max": 1048576},
    "pigz": 0,
    "prune-backups": "keep-all=1",
    "quiet": 0,
    "remove": 1,
    "stdexcludes": 1,
    "stop": 0,
    "stopwait": 10,
    "zstd": 1,
}


def defaults() -> dict[str, Any]:
    """With the node's /etc/vzdump.conf."""
    file = paths.at("/etc/vzdump.conf")
    own = re.findall(r"^([a-z-]+):\s*(.*\S)", file.read_text() if file.exists() else "", re.MULTILINE)
    found = {**DEFAULTS, **{key: int(value) if isinstance(DEFAULTS.get(key), int) else value for key, value in own}}
    if "exclude-path" in found:
        found["exclude-path"] = [path for key, value in own if key == "exclude-path" for path in shlex.split(value)]
    return found


def included(kind: str, current: Config) -> list[tuple[str, str, bool, str]]:
    """get_backup_volumes: slot, volume, whether a backup has it, and why."""
    found = []
    for slot in sorted(filter(devices.VOLUMES[kind].fullmatch, current), key=lambda slot: (slot != "rootfs", slot)):
        volid, given = devices.parse(str(current[slot]))
        if kind == "qemu":
            verdict = (truth(given.get("backup", 1)), f"backup={'no' if 'backup' in given else 'yes'}")
            if slot == "efidisk0" and current.get("bios") != "ovmf":
                verdict = (False, "efidisk but no OVMF BIOS")
        elif slot == "rootfs" or volid.startswith("/"):
            verdict = (True, "rootfs") if slot == "rootfs" else (False, "not a volume")
        else:
            verdict = (True, "enabled") if truth(given.get("backup")) else (False, "disabled")
        if given.get("media") != "cdrom":
            found.append((slot, volid, *verdict))
    return found


def check_storage(name: str) -> None:
    if "backup" not in storage.get(storage.read(), name)["content"]:
        raise Failure(f"can't use storage '{name}' for backups - wrong content type")


def job(node: str, vmids: list[str], given: dict[str, Any], max_protected: int) -> None:
    interruptible()
    name = given.get("storage") or defaults().get("storage") or "local"
    errors = []
    try:
        store = stores.get(name, activate=True)
    except ApiError as error:
        errors.append(f"could not activate storage '{name}': {error.message}")
    try:
        check_storage(name)
    except ApiError as error:
        errors.append(f"could not get storage information for '{name}': {error.message}")
    if errors:
        raise Failure("\n".join(errors))
    section = activation.enabled(name)
    options = {**defaults(), **{key: section[key] for key in ("prune-backups",) if key in section}, **given}
    patterns = given.get("exclude-path", [])
    patterns = [*defaults().get("exclude-path", []), *(patterns.split("\0") if isinstance(patterns, str) else patterns)]
    # a trailing slash matches a directory for the backup server's client, and nothing for tar
    options["exclude-path"] = [one.rstrip("/") if section["type"] == "pbs" else one for one in patterns]
    options |= {"storage": name, "max-protected": int(section.get("max-protected-backups", max_protected))}
    failed = False
    with file_lock("/var/run/vzdump.lock", int(options["lockwait"]) * 60):
        words = "".join(f" --{key} {value}" for key, value in given.items() if key != "vmid")
        print(f"INFO: starting new backup job: vzdump {' '.join(vmids)}{words}")
        for vmid in vmids:
            try:
                _guest(store, node, vmid, options)
            except (ApiError, OSError) as error:
                print(f"ERROR: Backup of VM {vmid} failed - {error}\nINFO: Failed at {time.strftime('%F %T')}")
                if isinstance(error, Interrupted):
                    raise
                failed = True
    print(f"INFO: Backup job finished {'with errors' if failed else 'successfully'}")
    if failed:
        raise Failure("job errors")


def _guest(store: Store, node: str, vmid: str, options: dict[str, Any]) -> None:
    known = pvefiles.guests().get(vmid)
    if not known or known["node"] != node:
        raise Failure(f"unable to find VM '{vmid}'")
    kind, keep = known["type"], stores.retention(str(options["prune-backups"]))
    service = ha.read(ha.RESOURCES).ids.get(f"{ha.TYPES[kind]}:{vmid}")
    if options["mode"] == "stop" and service is not None and service.get("state", "started") == "started":
        raise Failure(
            "Cannot execute a backup with stop mode on a HA managed and enabled Service. "
            "Use snapshot mode or disable the Service."
        )
    earlier = [one for one in store.listed(vmid) if one["subtype"] == kind]
    _check_limits(earlier, 0 if keep.get("keep-all") else sum(keep.values()), options)
    # The name of a backup is its second, and a real one takes longer than that.
    while any(one["ctime"] == int(time.time()) for one in earlier):
        time.sleep(0.05)
    running = guests.running(vmid)
    print(f"INFO: Starting Backup of VM {vmid} ({kind})\nINFO: status = {'running' if running else 'stopped'}")
    current = configs.set_lock(kind, node, vmid, "backup")
    stopped = running and options["mode"] == "stop"
    try:
        print(f"INFO: backup mode: {options['mode'] if running else 'stop'}")
        if stopped:
            guests.switch(vmid, False)
        _log_volumes(kind, current)
        for _slot, volid, wanted, _reason in included(kind, current):
            if wanted:
                activation.require(volid, kind)
        if kind == "qemu":
            _log_sections(guests.read(node, vmid))
        name = _save(store, kind, vmid, current, options)
        if template := options.get("notes-template"):
            store.update(name, notes=_notes(template, node, vmid, guests.name(vmid, kind, current)))
        if truth(options.get("protected")):
            store.update(name, protected=True)
        if truth(options["remove"]) and not keep.get("keep-all"):
            print(f"INFO: prune older backups with retention: {options['prune-backups']}")
            pruned = sum(one["mark"] == "remove" for one in store.prune(keep, vmid, kind, dry=False))
            print(f"INFO: pruned {pruned} backup(s)")
    finally:
        configs.remove_lock(kind, node, vmid, "backup")
        if stopped:
            guests.switch(vmid, True)
    print(f"INFO: Finished Backup of VM {vmid} (00:00:01)")


def _log_volumes(kind: str, current: Config) -> None:
    """These lines are the only sign of what is left out: the task still ends with OK."""
    for slot, volid, wanted, reason in included(kind, current):
        given = devices.parse(str(current[slot]))[1]
        if kind == "qemu" and wanted:
            print(f"INFO: include disk '{slot}' '{volid}' {given.get('size', '')}".rstrip())
        elif kind == "qemu":
            print(f"INFO: exclude disk '{slot}' '{volid}' ({reason})")
        elif wanted:
            print(f"INFO: including mount point {slot} ('{given.get('mp', '/')}') in backup")
        else:
            sort = "device" if volid.startswith("/dev/") else "bind" if volid.startswith("/") else "volume"
            print(f"INFO: excluding {sort} mount point {slot} ('{given['mp']}') from backup ({reason})")


def _log_sections(guest: guests.Guest) -> None:
    for key in filter(re.compile(r"unused\d+").fullmatch, guest.current):
        print(f"INFO: skip unused drive '{guest.current[key]}' (not included into backup)")
    if guest.snapshots:
        print("INFO: snapshots found (not included into backup)")
    if guest.pending:
        print("INFO: pending configuration changes found (not included into backup)")


def _check_limits(earlier: list[dict[str, Any]], limit: int, options: dict[str, Any]) -> None:
    protected = sum(1 for one in earlier if one.get("protected"))
    if truth(options.get("protected")):
        if -1 < options["max-protected"] <= protected:
            raise Failure(
                f"The number of protected backups per guest is limited to {options['max-protected']} "
                f"on storage '{options['storage']}'"
            )
    elif limit and not truth(options["remove"]) and len(earlier) - protected >= limit:
        raise Failure(
            f"There is a max backup limit of {limit} enforced by the target storage or the vzdump parameters. "
            "Either increase the limit or delete old backups."
        )


def _save(store: Store, kind: str, vmid: str, current: Config, options: dict[str, Any]) -> str:
    left_out = r"lock|parent|unused\d+" if kind == "qemu" else "lock|parent"
    text = guests.text({key: value for key, value in current.items() if not re.fullmatch(left_out, key)})
    rules = f"firewall/{vmid}.fw"
    firewall = pvefiles.read(rules) if paths.pve(rules).exists() else None
    backup = Backup(kind, vmid, int(time.time()), text, firewall, str(options["compress"]))
    faults.pause("vzdump", vmid)
    with ExitStack() as stack:
        if kind == "lxc":
            stream = stack.enter_context(volumes.scratch())
            containers.pack(vmid, stream, _excluded(current, options))
            backup.archives[ROOT] = (stream, stream.seek(0, 2))
        for slot, volid, wanted, _reason in included(kind, current):
            if wanted and (stamp := records.get_stamp(volid)):
                backup.stamps[slot] = stamp
            if kind == "qemu" and wanted:
                stream, size = stack.enter_context(volumes.scratch()), devices.size_of(str(current[slot]))
                if slot == "tpmstate0":
                    # swtpm cuts its file to what the state needs
                    size = _TPM_STATE if volumes.file(volid) and volid.endswith(".raw") else size
                extents.write(stream, size, volumes.data(volid))
                device = "drive-tpmstate0-backup" if slot == "tpmstate0" else f"drive-{slot}"
                backup.archives[device] = (stream, size)
                name = "" if volid.startswith("/") else volid.partition(":")[0]
                form = volid.rpartition(".")[2] if volid.endswith((".qcow2", ".vmdk")) else "raw"
                backup.config += f"#qmdump#map:{slot}:{device}:{name}:{form}:\n"
        return store.save(backup)


def _excluded(current: Config, options: dict[str, Any]) -> list[str]:
    """Mount points are plain directories here, so those without backup are left out by their path."""
    slots = [slot for slot, _volid, wanted, _reason in included("lxc", current) if not wanted]
    found = [f"{devices.parse(str(current[slot]))[1]['mp'].rstrip('/')}/?*" for slot in slots]
    found += ["/tmp/?*", "/var/tmp/?*", "/var/run/?*.pid"] if truth(options["stdexcludes"]) else []
    found += ["lost+found"] if truth(current.get("unprivileged")) else []
    return [*found, *options["exclude-path"]]


def _notes(template: str, node: str, vmid: str, name: str) -> str:
    cluster = pvefiles.members().get("cluster", {}).get("name", "standalone node")
    values = {"cluster": cluster, "guestname": name, "node": node, "vmid": vmid}
    text = re.sub(r"\\([\\n])", lambda match: "\n" if match[1] == "n" else "\\", template)
    return re.sub(r"\{\{(\w+)\}\}", lambda match: values.get(match[1], match[0]), text)
