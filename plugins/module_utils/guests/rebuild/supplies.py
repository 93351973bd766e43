# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the node has all that the new guest needs. For any other new guest, Proxmox's own error comes in time."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ...core import awaited
from ...core.errors import ProxmoxError
from ...core.findings import Finding, missing
from ...guest_config.devices import find_storage
from ...guest_config.guest import VM
from ...guest_config.options import GuestOptions, parse_options
from ...view.cluster import ClusterView
from ..node_files import NodeFiles
from ..planning.plan import GuestPlan
from .journal import Rebuild


def check_bridges(rebuild: Rebuild, plan: GuestPlan, source: GuestOptions, view: ClusterView) -> Iterator[Finding]:
    """Only those that the old guest does not use count. Once it is destroyed, the start names a missing one."""
    if rebuild.old is None:
        return
    node = rebuild.entry.node
    bridges = _list_bridges(source) | _list_bridges(plan.wanted)
    if plan.wanted.source and plan.wanted.source.bridge and not bridges:
        bridges["source.bridge"] = plan.wanted.source.bridge
    known = {*view.planned.vnets, *_list_bridges(parse_options(rebuild.old.values)).values()}
    if not known.issuperset(bridges.values()):
        known.update(view.nodes.read_bridges(node))
    for option, bridge in bridges.items():
        if bridge not in known:
            yield Finding(
                option, f"{missing('bridge', bridge, known)} on {node}", pending=True, awaits=awaited.phases("network")
            )


def _list_bridges(options: GuestOptions) -> dict[str, str]:
    return {f"networks.{slot}.bridge": nic.bridge for slot, nic in options.nics.items() if nic.bridge}


def check_snippets(guest: GuestOptions, view: ClusterView) -> Iterator[Finding]:
    """C(guest): the options of the new guest, over those of its source."""
    for option, text in (("hookscript", guest.hookscript), ("cicustom", guest.cicustom)):
        for storage, name in re.findall(r"([\w.-]+):snippets/([^,]+)", text):
            if f"{storage} {name}" in view.planned.snippets:
                continue
            stored = view.storages.list_volumes(guest.node, storage, "snippets")
            names = [snippet.id.partition("/")[2] for snippet in stored]
            if name not in names:
                yield Finding(option, f"{missing('snippet', name, names)} on {guest.node}", pending=True)


def check_paths(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Check the images, disks, directories and devices of the node."""
    for disk in plan.wanted.disks.values():
        # the second step of a new VM would take such a volume for its own disk, and fail
        if plan.kind is VM and find_storage(disk.source):
            yield Finding(f"{disk.option}.source", f"expected a path on the node, found the volume {disk.source}")
        yield from _check_path(view, plan.wanted.node, disk.option, disk.import_from or disk.source)
    for slot, device in plan.wanted.passthrough.items():
        yield from _check_path(view, plan.wanted.node, f"{device.option}.{slot}", device.path)


def _check_path(view: ClusterView, node: str, option: str, path: str) -> Iterator[Finding]:
    try:
        if path.startswith("/"):
            NodeFiles(view.api).work(node, 'stat -L "$1"', path)
    except ProxmoxError as error:
        yield Finding(option, error.message.removesuffix("."), pending=True, awaits=(*awaited.HOOKS, *awaited.STORAGES))


def check_mappings(guest: GuestOptions, view: ClusterView) -> Iterator[Finding]:
    for slot, device in guest.passthrough.items():
        if not device.mapping or f"{device.mapping_type}:{device.mapping}" in view.planned.mappings:
            continue
        names = view.nodes.list_mappings(guest.node, device.mapping_type)
        key = "mapping"
        if device.option == "virtiofs":
            key = "dirid"
        if device.mapping not in names:
            problem = f"{missing('hardware mapping', device.mapping, names)} on {guest.node}"
            yield Finding(f"{device.option}.{slot}.{key}", problem, pending=True)
