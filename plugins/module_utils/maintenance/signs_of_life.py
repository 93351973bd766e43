# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a node that the cluster calls offline still runs. One without HA guests never fences itself (ha-manager.adoc)."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Iterator, Mapping

from ..ceph.connection import Ceph
from ..ceph.sparing import Daemons
from ..cluster.membership import Membership
from ..core.errors import CliError, NotInstalled, ProxmoxError
from ..core.findings import listed
from ..guests.config import Section
from ..guests.storages import Storage
from ..node.certificates import presented_fingerprint
from ..node.commands import Command
from ..node.machine import Machine
from . import answers

TURN_IT_OFF = "Its guests may still run, and would get a second writer on their disks. Turn it off, or repair its links"
_RBD_STATUS = Command(("rbd", "status", "--format", "json"), rest="arguments")
_RBD_SECONDS = 20
_KEYSCAN = Command(("ssh-keyscan", "-T", "3", "-t", "rsa", "--"), ("address",), ok=(0, 1))


def list_addresses(local: Membership, node: str) -> set[str]:
    """Return the addresses of a node that the cluster knows."""
    entry = local.conf.nodes.get(node) if local.conf else None
    member = local.members.get(node)
    return answers.resolve([*(entry.links.values() if entry else ()), (member and member.address) or ""])


def list_guest_addresses(config: Section) -> set[str]:
    """Return the static addresses of a container, or those that cloud-init gives to a VM."""
    nics = [*config.nics.values(), *config.ipconfig.values()]
    return answers.resolve(address for nic in nics for address in (nic.ip, nic.ip6) if "/" in address)


def of_addresses(machine: Machine, owners: Mapping[str, str]) -> list[str]:
    """C(owners): by address, what has it."""
    found = answers.probe(machine, owners)
    return [f"{address} of {owners[address]} {answer}" for address, answer in sorted(found.items())]


def is_installed_anew(machine: Machine, node: str, addresses: Iterable[str]) -> bool:
    """Return whether another system has the node's addresses: it has neither its SSH host key nor its certificate."""
    known = (machine.read(f"/etc/pve/nodes/{node}/ssh_known_hosts") or "").split()[2:3]
    keys = set()
    for address in addresses:
        if (certificate := presented_fingerprint(address)) and certificate == machine.certificate(node):
            return False
        keys.update(machine.cli.run(_KEYSCAN, address=address).stdout.split()[2:3])
    return bool(known and keys) and keys.isdisjoint(known)


def of_ceph(ceph: Ceph, node: str) -> Iterator[str]:
    own = Daemons(ceph, node).osds
    running = [f"osd.{one['osd']}" for one in ceph.command("osd dump")["osds"] if one["up"] and one["osd"] in own]
    if running:
        yield f"Ceph reports {listed(running)} of {node} as up"
    if node in ceph.command("quorum_status")["quorum_names"]:
        yield f"the monitor of {node} is in Ceph's quorum"


def of_images(machine: Machine, title: str, config: Section, storages: Mapping[str, Storage]) -> Iterator[str]:
    """Yield the RBD images of a guest that a client has open. Raises ProxmoxError if Ceph does not tell."""
    for disk in config.disks.values():
        storage = storages.get(disk.storage)
        is_image = storage and storage.settings.get("type") == "rbd"
        if storage and is_image and (watchers := _list_watchers(machine, storage, disk.volume)):
            yield f"{listed(watchers)} has {disk.volume} of {title} open"


def _list_watchers(machine: Machine, storage: Storage, volume: str) -> Collection[str]:
    """With the connection that Proxmox makes (ceph_connect_option in PVE/CephConfig.pm)."""
    settings, files = storage.settings, f"/etc/pve/priv/ceph/{storage.name}"
    options = {
        "--pool": settings.get("pool") or "rbd",
        "--namespace": settings.get("namespace"),
        "--image": volume.partition(":")[2].rpartition("/")[2],
        "--id": settings.get("username") or "admin",
        "--conf": "/etc/pve/ceph.conf",
        "--keyring": f"{files}.keyring" if machine.lstat(f"{files}.keyring") else None,
    }
    if monitors := str(settings.get("monhost") or ""):
        options["--conf"] = f"{files}.conf" if machine.lstat(f"{files}.conf") else "/dev/null"
        options["--mon_host"] = ",".join(monitors.replace(";", " ").replace(",", " ").split())
    arguments = [f"{name}={value}" for name, value in options.items() if value]
    try:
        answer = machine.cli.run(_RBD_STATUS, arguments=arguments, timeout=_RBD_SECONDS).stdout
    except CliError as error:
        if "error opening image" in error.stderr and "No such file" in error.stderr:
            return ()
        raise ProxmoxError(f"rbd cannot tell whether {volume} is in use: {error.stderr.strip()}") from error
    except NotInstalled as error:
        raise ProxmoxError(f"rbd is not installed, so nothing tells whether {volume} is in use") from error
    return sorted(str(one["address"]).rpartition(":")[0] for one in json.loads(answer).get("watchers", ()))
