# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Containers (PVE/API2/LXC.pm, PVE/API2/LXC/Config.pm, PVE/LXC/Config.pm).

PUT on the configuration writes nothing if one of the settings cannot be applied to a running container.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...core.findings import Finding, Invalid, expected
from ...core.identifiers import GUEST, GUEST_MEANING
from ...core.kinds import (
    BOOL,
    INT,
    LIST,
    MEBIBYTES,
    NUMBER,
    STR,
    parse_property_string,
    properties,
    read_bool,
    split_list,
    texts,
    within,
)
from ...core.parsers import MIB, read_keys, read_mac
from ...core.resource import Field, Item
from ..storage_types import rounded_up
from . import raw_lines
from .common import ManagedGuest
from .fields import ADDRESSING, CREATION, FIELDS, Part
from .node_files import NEEDS_NODE
from .slots import GIB, Entry, device, given, keyed, number_of_bytes, origin, read_size, slots

_OPTIONS = ("discard", "lazytime", "noatime", "nodev", "noexec", "nosuid")
_VLAN = within(1, 4094)


def _read_options(value: Any) -> list[str] | None:
    found = sorted(set(split_list(value)))
    if strange := set(found) - set(_OPTIONS):
        raise expected(f"some of {', '.join(_OPTIONS)}", ", ".join(sorted(strange)))
    return found or None


def _settle_volume(values: Entry) -> Entry:
    """C(STORAGE:SIZE_IN_GIB) is Proxmox's own form of a new volume."""
    volume = str(values.pop("volume", ""))
    if not volume:
        return values
    if volume.startswith("/"):
        return {**values, "source": volume}
    new = re.fullmatch(r"([^:]+):(\d+(?:\.\d+)?)", volume)
    if new is None:
        raise Invalid("existing volumes cannot be attached", "Set storage and size for a new one", "volume")
    return {**values, "storage": new[1], "size": read_size(f"{new[2]}G")}


_VOLUME = {
    **dict.fromkeys(("volume", "storage", "source", "mp", "idmap"), STR.read),
    "size": read_size,
    **dict.fromkeys(("acl", "quota", "replicate", "ro", "shared", "backup", "keepattrs"), read_bool),
    "mountoptions": _read_options,
}
MOUNT = properties("mount point", _VOLUME, settle=_settle_volume, short="volume")
# Not in Proxmox's text for a volume, but in front of it
_PLACE = ("storage", "size", "source")
NETWORK = properties(
    "network interface",
    {
        **dict.fromkeys(("name", "bridge"), STR.read),
        **ADDRESSING,
        "hwaddr": read_mac,
        "tag": _VLAN,
        "trunks": lambda value: sorted({_VLAN(one) for one in split_list(value)}) or None,
        "mtu": within(64, 65535),
        "rate": NUMBER.read,
        **dict.fromkeys(("firewall", "link_down", "host-managed"), read_bool),
        "type": STR.read,
    },
    # there is only one
    settle=lambda values: {key: value for key, value in values.items() if key != "type"},
)
DEVICE = properties(
    "device",
    {"path": STR.read, "mode": STR.read, "uid": INT.read, "gid": INT.read, "deny-write": read_bool},
    short="path",
)
FEATURES = properties(
    "features",
    {
        **dict.fromkeys(("nesting", "keyctl", "fuse", "mknod", "force_rw_sys"), read_bool),
        "mount": lambda value: split_list(value) or None,
    },
)
# Resolvers are asked in their order
SERVERS = replace(LIST, name="list of servers", write=" ".join)
KEYS = replace(texts("public keys"), read=lambda value: sorted(set(read_keys(value))) or None, write="\n".join)

PARTS = (
    Part("rootfs", "rootfs", MOUNT, volume=True, single=True),
    Part("mounts", r"mp[0-9]+", MOUNT, volume=True),
    Part("networks", r"net[0-9]+", NETWORK),
    Part("devices", r"dev[0-9]+", DEVICE, short="path"),
)


class Container(ManagedGuest):
    name = "container"
    plural = "containers"
    module = "container"
    variable = "pve_guest_containers"
    state_variable = "pve_guest_state"
    description = (
        "Creates, changes and removes the containers of a Proxmox VE cluster.",
        "A container is identified by its VMID, on whatever node it runs. A container that was moved stays where it is.",
        "Only the options that you set are managed. This also applies to each network interface, mount point and device,"
        " and to the keys of O(config[].features) and O(config[].startup). No state resets the omitted options of a clone.",
    )
    notes = (
        "Volumes only grow. Removing a mount point keeps its volume as an unused disk of the container.",
        "Settings that Proxmox cannot apply to a running container are pending until it restarts. The module returns them as"
        " RV(pending), and restarts the container only with O(config[].restart).",
        "Before the first change, the module checks node, template and storages of new containers.",
        "To remove a container, repeat its VMID and host name in O(allow_remove), such as V(120 dns). Its volumes are destroyed,"
        " and it is removed from backup jobs, replication jobs and HA. A protected container is never removed.",
    )
    examples = """
- name: Create a DNS server and a web server
  baremetal.proxmox.container:
    config:
      - vmid: 120
        hostname: dns
        node: pve1
        ostemplate: local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst
        rootfs: {storage: local-lvm, size: 8G}
        networks:
          net0: {name: eth0, bridge: vmbr0, tag: 30, ip: 192.0.2.53/24, gw: 192.0.2.1}
        ssh_public_keys: ["{{ lookup('ansible.builtin.file', '~/.ssh/id_ed25519.pub') }}"]
        features: {nesting: true}
        onboot: true
        running: true
      - vmid: 121
        hostname: web
        ostemplate: local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst
        cores: 2
        memory: 2048
        rootfs: {storage: local-lvm, size: 8G}
        mounts:
          mp0: {mp: /srv, storage: local-lvm, size: 50G}
        networks:
          net0: {name: eth0, bridge: vmbr0, ip: dhcp}
  run_once: true

- name: Grow a mount point and add memory, with a restart if necessary
  baremetal.proxmox.container:
    config:
      - vmid: 121
        memory: 4096
        mounts: {mp0: {size: 100G}}
        restart: true
  run_once: true

- name: Create a template, and a container from it
  baremetal.proxmox.container:
    config:
      - vmid: 900
        hostname: golden
        ostemplate: local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst
        rootfs: {storage: local-lvm, size: 8G}
        template: true
      - vmid: 122
        hostname: wiki
        clone: 900
        networks:
          net0: {name: eth0, bridge: vmbr0, ip: dhcp}
        running: true
  run_once: true

- name: Remove a container with its data
  baremetal.proxmox.container:
    config:
      - vmid: 121
    state: deleted
    allow_remove: [121 web]
  run_once: true
"""
    path = "/nodes/{node}/lxc"
    type = "lxc"
    new_size = "8G"
    returns = {
        **ManagedGuest.returns,
        "not_backed_up": {
            "description": "A sentence for each container with volumes that backups leave out because they lack C(backup).",
            "returned": "if there are any",
            "type": "list",
            "elements": "str",
            "version_added": "0.3.0",
        },
    }
    title = "hostname"
    parts = PARTS
    workers = frozenset(
        {"vzcreate", "vzclone", "vztemplate", "vzstart", "vzshutdown", "vzreboot", "vzdestroy", "resize", "move_volume"}
    )
    key = Field("vmid", "VMID of the container.", pattern=r"[1-9][0-9]{2,8}", meaning="a number from 100 to 999999999")
    fields = (
        Field(
            "hostname",
            "Host name. Can also be written as C(name).",
            generated=True,
            pattern=GUEST,
            meaning=GUEST_MEANING,
        ),
        *CREATION,
        Field(
            "ostemplate",
            "Archive to create the container from, such as V(local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst). Required for"
            " a new container that is not a clone.",
            transient=True,
        ),
        Field(
            "rootfs",
            "Root file system. C(storage) is required for a new container that is not a clone, and ignored otherwise. C(size) is"
            " V(8G) by default.",
            device("root file system", MOUNT),
            generated=True,
        ),
        Field(
            "mounts",
            "Mount points by slot, C(mp0) to C(mp255). C(mp) is the path in the container. New volumes require C(storage)"
            " and have a C(size) of V(8G) and C(backup=true) by default. Directories and devices of the host require"
            " C(source), and are never backed up.",
            slots("mount points", PARTS[1].slot, MOUNT, "volume"),
            generated=True,
        ),
        Field(
            "networks",
            "Network interfaces by slot, C(net0) to C(net31). C(name) is the interface name inside the container, and C(tag) is"
            " the VLAN tag.",
            slots("network interfaces", PARTS[2].slot, NETWORK),
            generated=True,
        ),
        Field(
            "devices",
            "Devices of the host by slot, C(dev0) to C(dev255).",
            slots("devices", PARTS[3].slot, DEVICE, "path"),
            generated=True,
        ),
        Field("cores", "Number of cores. All cores of the node if unset.", INT, limits=(1, 8192)),
        Field(
            "memory", "Memory in MiB, or a size such as V(2G).", MEBIBYTES, default=512, resets=True, limits=(16, 2**31)
        ),
        Field("swap", "Swap in MiB, or a size such as V(2G).", MEBIBYTES, default=512, resets=True, limits=(0, 2**31)),
        Field("password", "Password of root. Only used at creation.", secret=True, transient=True),
        Field("ssh-public-keys", "SSH keys of root. Only used at creation.", KEYS, transient=True),
        Field(
            "unprivileged",
            "Run the container unprivileged, which is the default for new containers.",
            BOOL,
            fixed=True,
            generated=True,
        ),
        Field(
            "features",
            "Optional container features. Docker needs C(nesting) and C(keyctl).",
            keyed(FEATURES),
        ),
        Field(
            "nameserver",
            "DNS servers. If neither this option nor O(config[].searchdomain) is set, the container uses the node's DNS"
            " settings.",
            SERVERS,
        ),
        Field("searchdomain", "DNS search domains.", SERVERS),
        Field("timezone", "Time zone, such as V(Europe/Vienna). V(host) selects the node's time zone."),
        Field("ostype", "Operating system. Detected at creation.", generated=True),
        Field("arch", "Architecture. Detected at creation.", generated=True),
        Field("console", "Attach a console.", BOOL, default=True),
        Field("tty", "Number of TTYs.", INT, default=2, limits=(0, 6)),
        Field("cmode", "Console mode.", default="tty", choices=["console", "shell", "tty"]),
        Field("entrypoint", "Command to run as init.", generated=True, since=(9, 1)),
        Field("debug", "Write debug messages to the log at start.", BOOL, default=False),
        Field(
            "env",
            "Environment variables as C(NAME=value). Unlisted variables are kept. A name without a value removes that variable,"
            " and C(null) removes all variables.",
            raw_lines.VARIABLES,
            pattern=r"\w+(=.*)?",
            meaning="a list of NAME=value",
            secret=True,
            marker=True,
            since=(9, 1),
        ),
        Field(
            "lxc",
            "Raw LXC settings, such as C(lxc.cap.drop = sys_time). Each setting replaces the existing lines with the same key."
            " A key without a value removes its lines, and C(null) removes all raw settings. The settings take effect at the"
            " next start, and cannot be changed with O(api_host).",
            raw_lines.LINES,
            generated=True,
        ),
        *FIELDS,
    )
    compound = {"features": None, "startup": "order"}

    def amend(self, api: Any, row: Item) -> None:
        for line in raw_lines.read(api, row["location"], row["vmid"]) if self.reads_raw else ():
            if line.startswith(raw_lines.PRIVATE):
                row["omitted"][line.partition(":")[0]] = "it may hold secrets"
            else:
                row.setdefault("lxc", []).append(line)

    def same_secret(self, one: Field, secret: Any, marker: Any) -> bool | None:
        return raw_lines.environment(secret, marker) == marker

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """A container without variables has none to remove."""
        found = []
        for item in items:
            values, row = dict(item.values), self._rows.get(item.key)
            if values.get("env") is not None and row and not raw_lines.environment(values["env"], row.get("env")):
                values["env"] = None
            found.append(replace(item, values=values))
        return super().settle(api, found)

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """An OCI image overwrites some settings of the first call (PVE/LXC/Create.pm), so they follow before the start."""
        values = change.goal.values
        image = str(values.get("ostemplate")).endswith(".tar")
        if self.copied(values) or not (image or values.get("lxc") or "env" in form):
            super().create(api, change, form)
            return
        first = {name: value for name, value in change.to_set.items() if name not in ("running", "template", "env")}
        super().create(api, replace(change, to_set=first), {name: form[name] for name in first})
        self.complete(api, change)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if "env" in form:
            form["env"] = raw_lines.environment(change.to_set["env"], change.present.raw.get("env"))
            if not form["env"]:
                del form["env"]
                change = replace(change, to_unset=(*change.to_unset, "env"))
        super().update(api, change, form)

    def write_raw(self, api: Any, change: Any) -> bool:
        if "lxc" not in (*change.to_set, *change.to_unset):
            return False
        row = change.present.raw
        raw_lines.write(api, row["location"], change.key, row.get("lxc", ()), change.to_set.get("lxc", ()))
        return True

    def by_option(self, item: Mapping[Any, Any]) -> Item:
        return super().by_option(
            {"hostname" if key == "name" and "hostname" not in item else key: item[key] for key in item}
        )

    def named(self, api: Any, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        """Proxmox leaves out C(unprivileged) for a privileged container."""
        return ({"unprivileged": 0, **row} for row in super().named(api, identities))

    def described(self, part: Part, text: str) -> Item:
        """A mount point has its storage in place of the volume's whole name."""
        if not part.volume:
            return super().described(part, text)
        values: Item = parse_property_string(text, "volume")
        volume = str(values.pop("volume", ""))
        return {**values, **origin(volume)}

    def written(self, part: Part, entry: Entry, volume: str = "") -> str:
        if not part.volume:
            return super().written(part, entry)
        new = f"{entry.get('storage')}:{number_of_bytes(entry.get('size') or '0G') / GIB:.17g}"
        size = f"size={entry['size']}" if volume and entry.get("size") else ""
        rest = {key: value for key, value in entry.items() if key not in _PLACE}
        return ",".join(filter(None, [volume or entry.get("source") or new, super().written(part, rest), size]))

    def prepare_volume(self, place: str, entry: Entry, old: Entry | None) -> None:
        """As in Proxmox's own dialog. Its API leaves a mount point out of backups unless told otherwise."""
        super().prepare_volume(place, entry, old)
        if old is None and place != "rootfs" and "source" not in entry:
            entry.setdefault("backup", True)
        if entry.get("size") and entry["size"] != (old or {}).get("size"):
            # a creation and a restore round down to whole MiB (create_disks in PVE/LXC.pm)
            entry["size"] = read_size(f"{rounded_up(number_of_bytes(entry['size']), MIB) // MIB}M")

    def combine(self, values: Item, present: Item | None) -> Item:
        """Before Proxmox VE 9, new containers are privileged by default."""
        if present is None and not self.copied(values) and values.get("unprivileged") is None:
            values["unprivileged"] = True
        if present is not None and values.get("lxc") is not None:
            values["lxc"] = raw_lines.merged(values["lxc"], present.get("lxc", ()), ":") or None
        return super().combine(values, present)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in (one for one in changes if one.to_set.get("lxc") or "lxc" in one.to_unset):
            runs = change.present and change.present.raw["running"] and "running" not in change.to_set
            if api.host:
                yield change.finding("lxc", NEEDS_NODE)
            elif runs and not change.goal.values.get("restart"):
                yield change.finding("lxc", "will only take effect after a restart", warning=True)
            if not (api.host or (api.forecast and api.forecast.of_batch)):
                yield from raw_lines.warn_of_missing_ranges(change)
        for change in (one for one in changes if one.action == "create" and not self.copied(one.goal.values)):
            for name in ("ostemplate", "rootfs"):
                if not change.goal.values.get(name):
                    yield change.finding(name, "required for a new container")

    def files(self, values: Item) -> Iterator[tuple[str, str]]:
        if values.get("ostemplate"):
            yield "ostemplate", str(values["ostemplate"])

    def convert(self, api: Any, path: str) -> None:
        """Proxmox does not tell the task, which only then has checked the storages."""
        super().convert(api, path)
        _empty, _nodes, node, _type, vmid = path.split("/")
        (task,) = api.get(f"/nodes/{node}/tasks", source="all", typefilter="vztemplate", vmid=vmid, limit=1)
        api.client.task(task["upid"], api.patience)

    def check(self, item: Item) -> Iterable[Finding]:
        yield from super().check(item)
        needed = {"mounts": "mp", "networks": "name", "devices": "path"}
        for option, name in needed.items():
            for slot, entry in given(item.get(option)).items():
                if name not in entry and not self.copied(item):
                    yield Finding(f"{option}.{slot}.{name}", "required")
