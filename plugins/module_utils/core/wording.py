# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules of this collection have changed, or would change in check mode, in words."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .effects import effects_of


def changes(result: Mapping[str, Any], module: str = "") -> Iterator[str]:
    """One line for each change in the result of a module, or of M(baremetal.proxmox.resources)."""
    return (line for line, _effects in with_effects(result, module))


def with_effects(result: Mapping[str, Any], module: str = "") -> Iterator[tuple[str, tuple[str, ...]]]:
    """The same lines, each with its declared effects."""
    parts, listed = result.get("modules"), result.get("changes")
    if isinstance(parts, Mapping):
        for name, part in parts.items():
            if isinstance(part, Mapping) and part.get("changed"):
                whole = f"change {str(name).replace('_', ' ')}", effects_of(part)
                yield from list(with_effects(part, str(name))) or [whole]
    elif isinstance(listed, list):
        yield from ((_change(one, module), effects_of(one)) for one in listed if isinstance(one, Mapping) and one)
    else:
        yield from ((line, effects_of(result)) for line in _without_list(result))


def _without_list(result: Mapping[str, Any]) -> Iterator[str]:
    files, cluster = result.get("files"), result.get("cluster")
    installed, packages = result.get("installed"), result.get("packages")
    if isinstance(files, list):
        yield from (f"change {path}" for path in files)
    elif isinstance(installed, list):
        if result.get("upgraded"):
            yield "upgrade the installed packages"
        if installed:
            yield f"install {', '.join(map(str, installed))}"
    elif packages == [] and result.get("unfinished"):
        yield "finish the interrupted upgrade"
    elif isinstance(packages, list):
        reboot = ", which requires a reboot" if result.get("reboot_required") else ""
        yield f"upgrade {len(packages)} package{'s' if len(packages) != 1 else ''}{reboot}"
    elif isinstance(result.get("actions"), list):
        daemon = next((one for one in ("monitor", "manager", "MDS") if one in result), "daemon")
        yield from (f"{action} {daemon}" for action in result["actions"])
    elif isinstance(result.get("missing"), list) and result["missing"]:
        yield "initialize Ceph"
    elif isinstance(cluster, Mapping) and cluster.get("action") not in (None, "none"):
        yield f"{cluster['action']} cluster {cluster.get('name')}"


def _change(one: Mapping[str, Any], module: str) -> str:
    action = str(one.get("action", "create"))
    if "vmid" in one:
        return _of_guest(one)
    if "item" not in one:
        return _on_disk(one, action)
    item = str(one["item"])
    # of some there is only one, which is called like its module
    kind = "" if item.replace(" ", "_") == module or module == "cluster_gate" else module
    what = " ".join(word for word in (action, kind, item) if word)
    options = [str(option) for key in ("set", "unset") for option in one.get(key) or ()]
    return f"{what}: {', '.join(options)}" if options and action == "update" else what


def _of_guest(one: Mapping[str, Any]) -> str:
    """Of M(baremetal.proxmox.guest_migrate), M(baremetal.proxmox.guest_rollback) and M(baremetal.proxmox.node_maintenance)."""
    action = one.get("action") or ("migrate" if "to" in one else "roll back")
    names = [str(one[key]) for key in ("vmid", "name") if one.get(key)]
    return " ".join([str(action), "guest", *names, *([f"to {one['to']}"] if one.get("to") else [])])


def _on_disk(one: Mapping[str, Any], action: str) -> str:
    """Steps of M(baremetal.proxmox.ceph_osd), M(baremetal.proxmox.node_storage) and M(baremetal.proxmox.pbs_disk)."""
    if "replaces" in one:
        return f"replace disk {one['replaces']} of ZFS pool {one['name']}"
    if "class" in one:
        return f"add {one['class']} device to ZFS pool {one['name']}"
    if "filesystem" in one:
        kind = {"zfs": "ZFS pool", "lvm": "volume group", "lvmthin": "LVM-thin pool"}.get(one["filesystem"])
        return f"{action} {kind or one['filesystem'] + ' file system'} {one['name'] if kind else one['path']}"
    what = f"osd.{one['osd']}" if "osd" in one else "OSD" if action in ("create", "complete") else ""
    return " ".join(word for word in (action, what, f"on {one['device']}" if one.get("device") else "") if word)
