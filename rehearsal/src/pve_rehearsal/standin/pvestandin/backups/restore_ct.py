"""The task vzrestore (create_vm of PVE/API2/LXC.pm, PVE/LXC/Create.pm).

A restore that fails leaves no container behind. One that was to be replaced is lost too, unless the error came before
the first volume was made.
"""

from __future__ import annotations

import re
from typing import Any

from .. import configs, containers, copies, devices, faults, guests, identities, pvefiles, tasks, usercfg
from ..devices import Config
from ..errors import ApiError, Failure
from ..permissions import Permissions
from ..storage import records, volumes
from ..text import truth
from . import restoring, stores
from .model import ROOT, Opened, interruptible

_MOUNT = devices.VOLUMES["lxc"]
_NOT_MERGED = re.compile(r"rootfs|unprivileged|parent|template|(?:mp|unused)\d+")


def work(node: str, vmid: str, user: str, options: dict[str, Any], settings: Config) -> None:
    """C(options): ostemplate, storage, pool, unique, start, unprivileged, and whether the container `exists`."""
    interruptible()
    with configs.exclusive("lxc", vmid):
        old, lost, made = guests.read(node, vmid, "lxc"), not options["exists"], set[str]()
        try:
            print(f"recovering backed-up configuration from '{options['ostemplate']}'")
            store, name = stores.find(options["ostemplate"])
            backup = store.open(name)
            if backup.kind != "lxc":
                raise Failure(f"'{name}' is no backup of a container")
            allowed = truth(options.get("allow-identity-mismatch"))
            uid = identities.to_adopt(f"CT {vmid}", options["before"], backup.config, allow_mismatch=allowed)
            saved = guests.parse("lxc", backup.config)
            current = devices.written("lxc", vmid, _only(settings, mounts=False), set())
            if truth(options.get("unprivileged", saved.get("unprivileged"))):
                current["unprivileged"] = 1
            elif not options["exists"] or truth(old.current.get("unprivileged")):
                Permissions().check(user, "/", ["Sys.Modify"])
            mounts = _only(settings, mounts=True) or _mounts(saved, options["storage"], user)
            lost = True
            current |= _allocate(vmid, mounts, old, made)
            _replace(node, vmid, old)
            print(f"restoring '{options['ostemplate']}' now..")
            _extract(backup, vmid, current)
            print("merging backed-up and given configuration..")
            _merge(current, saved, user, unique=truth(options.get("unique")))
            if backup.firewall:
                restoring.write_firewall(vmid, backup.firewall)
            defaults = {"hostname": f"CT{vmid}", "memory": 512, "swap": 512}
            guests.write(node, vmid, guests.Guest({**defaults, **current}), "lxc")
            identities.adopt(guests.file(node, vmid, "lxc"), None if truth(options.get("unique")) else uid)
            if truth(saved.get("template")):
                print("Convert restored container to template...")
                copies.template("lxc", node, vmid)
        except (ApiError, OSError) as error:
            for volid in made:
                volumes.free(volid)
            if lost:
                containers.destroy(vmid)
                pvefiles.remove(guests.file(node, vmid, "lxc"))
                pvefiles.remove(f"firewall/{vmid}.fw")
            else:
                del old.current["lock"]
                guests.write(node, vmid, old, "lxc")
            raise Failure(f"unable to restore CT {vmid} - {error}") from error
    if options.get("pool"):
        usercfg.join_pool(vmid, options["pool"])
    if truth(options.get("start")):
        configs.start("lxc", node, vmid)


def _only(values: Config, *, mounts: bool) -> Config:
    return {key: value for key, value in values.items() if bool(_MOUNT.fullmatch(key)) == mounts}


def _mounts(saved: Config, storage: str, user: str) -> Config:
    """Without `rootfs`, all volumes of the backup are made on one storage. Those without backup stay empty."""
    found = {}
    for slot, value in _only(saved, mounts=True).items():
        volid, given = devices.parse(str(value))
        if volid.startswith("/"):
            kind = "device" if volid.startswith("/dev/") else "bind"
            if slot == "rootfs":
                raise Failure(f"restoring rootfs to {kind} mount is only possible by specifying -rootfs manually!")
            if user != "root@pam":
                raise Failure(f"restoring '{slot}' to {kind} mount is only possible for root")
            found[slot] = value
        elif "size" not in given:
            raise Failure(f"unable to detect disk size - please specify {slot} (size)")
        else:
            found[slot] = devices.join(f"{storage}:{devices.number_of_bytes(given.pop('size')) / 2**30:.12f}", given)
    if "rootfs" not in found:
        raise Failure("rootfs configuration could not be recovered, please check and specify manually!")
    return found


def _allocate(vmid: str, mounts: Config, old: guests.Guest, made: set[str]) -> Config:
    """While the old volumes are still there, so the new ones get other names. They are added to C(made)."""
    named = devices.written("lxc", vmid, mounts, old.volumes)
    for slot, value in named.items():
        volid = devices.parse(value)[0]
        if volid not in str(mounts[slot]):
            made.add(volid)
    return named


def _replace(node: str, vmid: str, old: guests.Guest) -> None:
    for volid in configs.owned("lxc", vmid, old):
        volumes.free(volid)
    containers.destroy(vmid)
    guests.write(node, vmid, guests.Guest({"lock": "create"}), "lxc")


def _extract(backup: Opened, vmid: str, current: Config) -> None:
    faults.pause("vzrestore", vmid)
    with restoring.fetched(backup, ROOT, current["rootfs"]) as stream:
        containers.unpack(vmid, stream)
    for slot in backup.stamps.keys() & current.keys():
        records.set_stamp(devices.parse(str(current[slot]))[0], backup.stamps[slot])


def _merge(current: Config, saved: Config, user: str, *, unique: bool) -> None:
    """sanitize_and_merge_config. With C(unique), an interface of the backup wins over one that was given."""
    restricted = user != "root@pam"
    for key, value in saved.items():
        if _NOT_MERGED.fullmatch(key):
            continue
        if restricted and key == "features" and saved.get("unprivileged") and not current.get("unprivileged"):
            print("changing from unprivileged to privileged, skipping features")
        elif restricted and key == "lxc":
            lines = "".join(f"\n{name}: {setting}" for name, setting in value)
            tasks.warn(f"skipping custom lxc options, restore manually as root:{lines}")
        elif unique and re.fullmatch(r"net\d+", key):
            current[key] = devices.join("", {**devices.parse(value)[1], "hwaddr": devices.mac_address()})
        else:
            current.setdefault(key, value)
