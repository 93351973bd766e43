# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a machine knows about its cluster, read from files, and the mark of an unfinished create or join.

The files, and what writes them when (PVE/API2/ClusterConfig.pm, PVE/Cluster/Setup.pm, pmxcfs):

* /etc/corosync/authkey: the first step of a create; in a join, written once the cluster has accepted the node.
* /etc/corosync/corosync.conf: the next step of a join; otherwise a copy that pmxcfs makes of the one in /etc/pve.
* /etc/pve/corosync.conf: written by a create; after a join it is the cluster's, because the node's database was replaced.
* /etc/pve/nodes/NAME/pve-ssl.pem: the last but one step of a join.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import stat
import time
from typing import Any

from ..core.errors import Timeout
from ..core.formats import Format, NewerFormat
from ..core.wait import Deadline
from ..machine import commands
from ..machine.files import write
from ..machine.machine import Machine, Unreadable
from .corosync import Conf, parse_conf, parse_links, parse_quorum

AUTHKEY = "/etc/corosync/authkey"
LOCAL_CONF = "/etc/corosync/corosync.conf"
CLUSTER_CONF = "/etc/pve/corosync.conf"
DATABASE = "/var/lib/pve-cluster/config.db"
MARK = "/var/lib/baremetal-proxmox/cluster.json"
_MARK_FORMAT = Format()
# seconds that pmxcfs needs to start or stop
PATIENCE = 10.0
# A node without quorum cannot tell whether the others are dead
MAYBE_CUT_OFF = "If 'pvecm status' shows quorum on the other nodes, this one is cut off: repair its corosync links"


@dataclasses.dataclass(frozen=True)
class Mark:
    """Our record of a create or join in progress: the action, the cluster with its key if known, and the start time."""

    action: str
    cluster: str
    authkey_sha256: str | None
    started: float


@dataclasses.dataclass(frozen=True)
class Member:
    """A node in /etc/pve/.members, as pmxcfs on this machine sees it."""

    nodeid: int
    online: bool
    address: str | None


@dataclasses.dataclass(frozen=True)
class Membership:
    """The state at one time. C(conf) is /etc/pve/corosync.conf, C(local_conf) the one in /etc/corosync.

    If the latter does not list this machine, it is C(other_conf): Debian's corosync installs an example.
    """

    hostname: str
    mounted: bool
    writable: bool
    conf: Conf | None
    local_conf: Conf | None
    other_conf: Conf | None
    authkey_sha256: str | None
    quorate: bool
    connected: bool
    members: dict[str, Member]
    guests: dict[str, str]
    database: bool
    certificate_time: float | None
    mark: Mark | None
    # the nodes that are offline, and have a certificate because they once completed their join
    lost: tuple[str, ...] = ()

    @property
    def known_conf(self) -> Conf | None:
        return self.conf or self.local_conf

    @property
    def name(self) -> str | None:
        """Name of the cluster that this machine is in, or is joining."""
        if self.known_conf:
            return self.known_conf.name
        return self.mark.cluster if self.mark else None

    @property
    def listed(self) -> bool:
        return self.known_conf is not None and self.hostname in self.known_conf.nodes

    @property
    def online(self) -> bool:
        """Whether pmxcfs is connected to the cluster, with quorum and write access."""
        own = self.members.get(self.hostname)
        return bool(self.listed and self.writable and self.quorate and self.connected and own and own.online)

    @property
    def stand_alone(self) -> bool:
        """A cluster is configured, but pmxcfs has not been restarted since and still runs in local mode."""
        return self.conf is not None and self.writable and not self.connected

    @property
    def unfinished(self) -> str | None:
        """C(create) or C(join) if the files show an unfinished one, else None."""
        if self.mark:
            return self.mark.action
        if not self.mounted:
            return None if self.database or not (self.local_conf or self.authkey_sha256) else "join"
        if self.conf is None:
            return "join" if self.local_conf else "create" if self.authkey_sha256 else None
        if self.stand_alone:
            return "create"
        return "join" if self.certificate_time is None else None

    @property
    def own_guests(self) -> int | None:
        """Number of guests on this machine. None if /etc/pve is not mounted."""
        if self.database and not self.mounted:
            return None
        return sum(self.conf is None or node == self.hostname for node in self.guests.values())


def read_membership(machine: Machine, deadline: Deadline | None = None) -> Membership:
    """The state, as soon as it can be read: pmxcfs briefly returns errors while it starts or stops."""

    def readable() -> tuple[bool, Any]:
        try:
            return True, _read(machine)
        except Unreadable as error:
            return False, error

    state: Membership = (deadline or Deadline(PATIENCE)).until("/etc/pve to be readable", readable)
    return state


def await_quorum(machine: Machine, seconds: float) -> Membership:
    """The state as soon as a cluster member has quorum and write access, or after C(seconds)."""

    def settled() -> tuple[bool, Membership]:
        state = read_membership(machine)
        return state.online or not state.listed, state

    with contextlib.suppress(Timeout):
        Deadline(seconds, sleep=time.sleep).until("quorum", settled, interval=1)
    return read_membership(machine)


def _read(machine: Machine) -> Membership:
    seen = parse_json(machine.read("/etc/pve/.members"))
    cluster = seen.get("cluster") or {}
    copy = _conf(machine, LOCAL_CONF)
    own_conf = copy if copy and machine.hostname in copy.nodes else None
    local = machine.lstat("/etc/pve/local")
    certificate = machine.lstat(f"/etc/pve/nodes/{machine.hostname}/pve-ssl.pem")
    members = parse_members(seen)
    offline = sorted(name for name, member in members.items() if not member.online)
    return Membership(
        hostname=machine.hostname,
        mounted=local is not None and stat.S_ISLNK(local.st_mode),
        # root passes every access check, so only the mode bit tells (PVE::Cluster::check_cfs_quorum)
        writable=local is not None and bool(local.st_mode & 0o200),
        conf=_conf(machine, CLUSTER_CONF),
        local_conf=own_conf,
        other_conf=None if own_conf else copy,
        authkey_sha256=authkey_sha256(machine),
        quorate=bool(cluster.get("quorate")),
        connected=bool(cluster),
        members=members,
        guests={
            vmid: str(entry.get("node", ""))
            for vmid, entry in parse_json(machine.read("/etc/pve/.vmlist")).get("ids", {}).items()
        },
        database=machine.path(DATABASE).exists(),
        certificate_time=certificate.st_mtime if certificate else None,
        mark=read_mark(machine),
        lost=tuple(name for name in offline if machine.lstat(f"/etc/pve/nodes/{name}/pve-ssl.pem")),
    )


def parse_members(seen: dict[str, Any]) -> dict[str, Member]:
    """The nodes in /etc/pve/.members."""
    return {
        name: Member(int(entry.get("id", 0)), bool(entry.get("online")), entry.get("ip"))
        for name, entry in (seen.get("nodelist") or {}).items()
    }


def parse_json(text: str | None) -> dict[str, Any]:
    """A JSON object. A missing or truncated file counts as empty."""
    try:
        data = json.loads(text or "{}")
    except ValueError:
        return {}
    return data if isinstance(data, dict) else {}


def authkey_sha256(machine: Machine) -> str | None:
    """Identifies the cluster without revealing its key: 2048 random bits cannot be guessed from their hash."""
    key = machine.read_bytes(AUTHKEY)
    return hashlib.sha256(key).hexdigest() if key else None


def corosync_status(machine: Machine) -> tuple[list[dict[str, Any]], dict[str, Any] | None]:
    """Links and quorum of the running corosync; empty if it is not running."""
    if not machine.has_corosync():
        return [], None
    links = parse_links(machine.cli.run(commands.CFGTOOL).stdout)
    return links, parse_quorum(machine.cli.run(commands.QUORUMTOOL).stdout)


def cluster_info(local: Membership, links: list[dict[str, Any]], quorum: dict[str, Any] | None) -> dict[str, Any]:
    """RV(baremetal.proxmox.node_info#module:node.cluster)."""
    conf = local.known_conf
    own = conf.nodes.get(local.hostname) if conf else None
    return {
        # without /etc/pve, the copy in /etc/corosync counts: a member stays one when its pve-cluster is down
        "member": local.listed and (local.conf is not None or not local.mounted),
        "name": local.name,
        "nodeid": own.nodeid if own else None,
        "config_version": conf.version if conf else None,
        "quorate": local.quorate if local.conf else False,
        "writable": local.writable,
        "nodes": [
            {
                "name": node.name,
                "nodeid": node.nodeid,
                "votes": node.votes,
                "online": bool((member := local.members.get(node.name)) and member.online),
                "address": member.address if member else None,
                "links": {str(number): address for number, address in sorted(node.links.items())},
            }
            for node in sorted(conf.nodes.values(), key=lambda node: node.nodeid)
        ]
        if conf
        else [],
        "links": links,
        **({"lost": list(local.lost)} if local.lost else {}),
        "corosync_conf_local": local.local_conf is not None,
        "authkey_sha256": local.authkey_sha256,
        "unfinished": local.unfinished,
        "votes": {name: (quorum or {}).get(name) for name in ("expected", "total")},
        # corosync shows a removed one until it is restarted
        "qdevice": {**found, "address": conf.qdevice}
        if conf and conf.qdevice and (found := (quorum or {}).get("qdevice"))
        else None,
    }


def read_mark(machine: Machine) -> Mark | None:
    try:
        data = _MARK_FORMAT.migrate(parse_json(machine.read(MARK)), MARK)
    except NewerFormat:
        # the node stays readable, and set_mark refuses
        return None
    fields = {field.name for field in dataclasses.fields(Mark)}
    return Mark(**data) if set(data) == fields else None


def set_mark(machine: Machine, action: str, cluster: str, authkey: str | None) -> None:
    _MARK_FORMAT.require_known(parse_json(machine.read(MARK)), MARK)
    machine.path(MARK).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    text = json.dumps(_MARK_FORMAT.stamp(dataclasses.asdict(Mark(action, cluster, authkey, time.time()))))
    write(machine.path(MARK), text, 0o600)


def clear_mark(machine: Machine) -> None:
    machine.path(MARK).unlink(missing_ok=True)
    folder = machine.path(MARK).parent
    # the role pve_host keeps its own marks there
    if folder.is_dir() and not any(folder.iterdir()):
        folder.rmdir()


def _conf(machine: Machine, absolute: str) -> Conf | None:
    text = machine.read(absolute)
    return parse_conf(text) if text else None
