"""What POST /nodes/{node}/qemu and /lxc check of a restore before its task begins (create_vm of PVE/API2/Qemu.pm and LXC.pm)."""

from __future__ import annotations

import re
from typing import Any

from .. import configs, devices, guests, paths, pvefiles, tasks
from ..backups import restore_ct, restore_vm, restoring, stores
from ..backups.directory import Directory
from ..errors import Failure, bad_parameters, forbidden, not_implemented
from ..permissions import Permissions
from ..registry import Context
from ..storage import activation, probe
from ..text import truth

_OPTIONS = re.compile(
    r"node|vmid|archive|ostemplate|restore|force|storage|pool|unique|start|bwlimit|unprivileged|password|ssh-public-keys"
    r"|ignore-unpack-errors|import-working-storage|live-restore|ha-managed|allow-identity-mismatch"
)


def _split(ctx: Context, kind: str, params: dict[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """The options of the restore, and the guest's settings."""
    if truth(params.get("live-restore")) or truth(params.get("ha-managed")):
        raise not_implemented("POST", f"/nodes/{ctx.node}/{kind} with live-restore or ha-managed")
    options = {key: value for key, value in params.items() if _OPTIONS.fullmatch(key)}
    options["exists"] = paths.pve(guests.file(ctx.node, params["vmid"], kind)).exists()
    options["before"] = pvefiles.read(guests.file(ctx.node, params["vmid"], kind))
    return options, {key: value for key, value in params.items() if key not in options}


def machine(ctx: Context, params: dict[str, Any]) -> str:
    vmid, (options, settings) = str(params["vmid"]), _split(ctx, "qemu", params)
    restoring.check_rights(ctx.user, params, exists=options["exists"])
    if "storage" in options:
        Permissions().check(ctx.user, f"/storage/{options['storage']}", ["Datastore.AllocateSpace"])
    for key in sorted(filter(devices.VOLUMES["qemu"].fullmatch, settings)):
        raise bad_parameters({key: "option conflicts with option 'archive'"})
    stores.check_access(ctx.user, options["archive"], vmid)
    store, name = stores.find(options["archive"])
    if isinstance(store, Directory):
        store.existing(name)
    for key in sorted(settings.keys() & {"args", "hookscript", "lock"}) if ctx.user != "root@pam" else ():
        raise Failure(f"only root can set '{key}' config")
    networks = {key: value for key, value in settings.items() if re.fullmatch(r"net\d+", key)}
    settings |= devices.written("qemu", vmid, networks, set())
    restoring.reserve("qemu", ctx.node, vmid, force=truth(options.get("force")))
    arguments = {"node": ctx.node, "vmid": vmid, "user": ctx.user, "options": options, "settings": settings}
    return tasks.start(ctx, "qmrestore", vmid, restore_vm.work, **arguments)


def container(ctx: Context, params: dict[str, Any]) -> str:
    vmid, (options, settings) = str(params["vmid"]), _split(ctx, "lxc", params)
    if not (options["exists"] and truth(options.get("force"))):
        restoring.check_unused(vmid)
    elif guests.running(vmid):
        raise Failure("can't overwrite running container")
    else:
        configs.require_unprotected(guests.read(ctx.node, vmid, "lxc").current, f"unable to restore CT {vmid}")
    restoring.check_rights(ctx.user, params, exists=options["exists"])
    if ctx.user != "root@pam" and "hookscript" in settings:
        raise forbidden("changing the hookscript is only allowed for root@pam")
    if ctx.user != "root@pam" and any(re.fullmatch(r"dev\d+", key) for key in settings):
        raise forbidden("configuring device passthrough is only allowed for root@pam")
    stores.check_access(ctx.user, options["ostemplate"], vmid)
    settings = {key: value for key, value in settings.items() if not key.startswith("unused")}
    _check_mounts(ctx, settings, options.setdefault("storage", "local"))
    restoring.reserve("lxc", ctx.node, vmid, force=truth(options.get("force")))
    arguments = {"node": ctx.node, "vmid": vmid, "user": ctx.user, "options": options, "settings": settings}
    return tasks.start(ctx, "vzrestore", vmid, restore_ct.work, **arguments)


def _check_mounts(ctx: Context, settings: dict[str, Any], default: str) -> None:
    """A plain number in C(settings) becomes a volume of that size on the default storage."""
    slots = list(filter(devices.VOLUMES["lxc"].fullmatch, settings))
    if slots and "rootfs" not in slots:
        raise Failure("mount points configured, but 'rootfs' not set - aborting")
    used = set() if slots else {default}
    for slot in slots:
        if re.fullmatch(r"\d+(\.\d+)?", str(settings[slot])):
            settings[slot] = f"{default}:{settings[slot]}"
        volid, given = devices.parse(str(settings[slot]))
        volid = volid or given.get("volume", "")
        if not volid.startswith("/"):
            used.add(volid.partition(":")[0])
        elif ctx.user != "root@pam":
            raise forbidden("mount point type bind is only allowed for root@pam")
    for name in sorted(used):
        section = activation.enabled(name)
        if not {"rootdir", "ct-vol"} & section["content"]:
            raise bad_parameters({"storage": f"storage '{name}' does not support container directories"})
        Permissions().check(ctx.user, f"/storage/{name}", ["Datastore.AllocateSpace"])
        probe.activate(name, section)
