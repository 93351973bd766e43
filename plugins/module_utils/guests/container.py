# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Containers (PVE/API2/LXC.pm, PVE/API2/LXC/Config.pm, PVE/LXC/Config.pm).

PUT on the configuration writes nothing if one of the settings cannot be applied to a running container.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..core.identifiers import GUEST, GUEST_MEANING
from ..core.parsers import read_keys
from ..definitions.kinds import BOOL, INT, MEBIBYTES, texts
from ..definitions.resource import Field, Item
from ..guest_config.guest import CONTAINER
from .common import ManagedGuest
from .fields import CREATION, FIELDS, SERVERS
from .options import lxc_lines
from .options.container_devices import DEVICE, FEATURES, MOUNT, NETWORK, PARTS
from .slots import device, keyed, slots

KEYS = replace(texts("public keys"), read=lambda value: sorted(set(read_keys(value))) or None, write="\n".join)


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
        "A changed O(config[].password) or O(config[].ssh_public_keys), and those of a clone, are set inside the running"
        " container. They are refused for a stopped container, and with O(api_host). V(on_create) in"
        " O(config[].update_password) keeps both.",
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
    kind = CONTAINER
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
            " and have a C(size) of V(8G) by default. Listed volumes, and all volumes of a new clone, get C(backup=true) if"
            " they lack that key. Directories and devices of the host require C(source), and are never backed up.",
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
        Field("password", "Password of root.", secret=True, transient=True),
        Field("ssh-public-keys", "SSH keys of root. An empty list removes them.", KEYS, transient=True),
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
            lxc_lines.VARIABLES,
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
            lxc_lines.LINES,
            generated=True,
        ),
        *FIELDS,
    )
    compound = {"features": None, "startup": "order"}

    def same_secret(self, one: Field, secret: Any, marker: Any) -> bool | None:
        return lxc_lines.merge_environment(secret, marker) == marker

    def by_option(self, item: Mapping[Any, Any]) -> Item:
        return super().by_option(
            {"hostname" if key == "name" and "hostname" not in item else key: item[key] for key in item}
        )
