# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a node that the cluster calls offline still runs. One without HA guests never fences itself (ha-manager.adoc)."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...ceph.connection import Ceph
from ...ceph.sparing import Daemons
from ...cluster.membership import Membership
from ...core.errors import CliError, NotInstalled, ProxmoxError, Timeout
from ...core.findings import listed
from ...core.wait import Deadline
from ...guest_config.config import Section
from ...guest_config.guest import Guest
from ...guest_config.storages import Storage
from ...machine.certificates import presented_fingerprint
from ...machine.commands import Command
from ...machine.machine import Machine
from ...upgrade import answers
from ...view.cluster import ClusterView

TURN_IT_OFF = "Its guests may still run, and would get a second writer on their disks. Turn it off, or repair its links"
_RBD_STATUS = Command(("rbd", "status", "--format", "json"), rest="arguments")
_RBD_SECONDS = 20
_KEYSCAN = Command(("ssh-keyscan", "-T", "3", "-t", "rsa", "--"), ("address",), ok=(0, 1))
# The default of osd_client_watch_timeout
_WATCH_SECONDS = 30


@dataclass(frozen=True)
class Watcher:
    """A client that has an RBD image of the guest C(title) open."""

    address: str
    volume: str
    title: str

    def __str__(self) -> str:
        return f"{self.address} has {self.volume} of {self.title} open"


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


def of_images(view: ClusterView, guest: Guest) -> Iterator[Watcher]:
    """Yield the clients that have an RBD image of a guest open. Raises ProxmoxError if Ceph does not tell."""
    config = view.guests.read_settings(guest)
    for disk in config.disks.values():
        storage = view.storages.get(disk.storage)
        # the clones of a template have its images open
        if storage.type == "rbd" and not config.is_template:
            for address in _list_watchers(view.machine, storage, disk.volume):
                yield Watcher(address, disk.volume, guest.title)


def list_lasting(list_watchers: Callable[[], Sequence[Watcher]], ceph: Ceph | None) -> list[str]:
    """Return the watchers that do not time out.

    If the primary OSD of an image has died with its client, the new one only starts that timeout at the first request.
    """
    watchers = list_watchers()

    def have_expired() -> tuple[bool, None]:
        nonlocal watchers
        watchers = list_watchers()
        return not watchers, None

    if watchers:
        with contextlib.suppress(Timeout):
            Deadline(2 * _read_watch_timeout(ceph)).until("the watchers to expire", have_expired, interval=5)
    return list(map(str, watchers))


def _read_watch_timeout(ceph: Ceph | None) -> int:
    with contextlib.suppress(ProxmoxError):
        for row in ceph.command("config dump") if ceph else ():
            if row["name"] == "osd_client_watch_timeout":
                return max(int(row["value"]), _WATCH_SECONDS)
    return _WATCH_SECONDS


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
    return sorted(
        {str(one["address"]).rpartition(":")[0].strip("[]") for one in json.loads(answer).get("watchers", ())}
    )
