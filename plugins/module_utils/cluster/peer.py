# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster that a node joins, as seen by one of its members (the peer)."""

from __future__ import annotations

import base64
import dataclasses
import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

from ..api import session
from ..api.client import Client, local_session
from ..core.errors import AuthError, InputError
from ..machine import commands
from ..machine.certificates import TrustError
from ..machine.machine import Machine
from . import corosync
from .membership import AUTHKEY, CLUSTER_CONF, parse_json, parse_members, read_membership

# short, because callers retry until their own deadline
SECONDS = 10.0


class Connections:
    """APIs of a cluster's nodes. Each call opens a new session, because a join invalidates tickets."""

    def local(self) -> Client:
        return Client(local_session(), timeout=SECONDS, local=True)

    def member(self, address: str, fingerprint: str | None, secret: str | None = None) -> Client:
        """Another node, as root@pam, with a password or ticket as C(secret), by default with a ticket of this cluster."""
        if fingerprint is None:
            raise AuthError(f"{address}: its certificate is not known yet.")
        pin = fingerprint.replace(":", "").lower()
        host = f"[{address}]" if ":" in address else address
        # the cluster to join has another CA: only the fingerprint counts
        authority = None if secret else f"{session.PMXCFS}/pve-root-ca.pem"

        def connect(identity: session.Identity | None) -> session.HttpSession:
            return session.HttpSession(host, 8006, identity, fingerprint=lambda: pin, authority=authority)

        def login() -> tuple[str, str]:
            answer = connect(None).send("POST", "/access/ticket", {"username": "root@pam", "password": secret}, SECONDS)
            if answer.get("NeedTFA"):
                raise InputError(
                    f"root@pam at {address} has two-factor authentication, so its password is not enough.",
                    hint="Use a ticket from baremetal.proxmox.cluster_join_info instead.",
                )
            return answer["ticket"], answer["CSRFPreventionToken"]

        fetch = login if secret else session.local_ticket
        return Client(connect(session.Ticket(fetch)), timeout=SECONDS)


@dataclasses.dataclass(frozen=True)
class Peer:
    """A member, and its view of the cluster.

    C(certificates) names the nodes with a certificate of the cluster, which shows that their join was once completed; None if
    that cannot be read. C(authkey) is only set for a node that has to finish its join.
    """

    address: str
    fingerprint: str | None
    secret: str | None = dataclasses.field(repr=False)
    use_ssh: bool
    conf: corosync.Conf
    online: frozenset[str]
    certificates: frozenset[str] | None = None
    authkey_sha256: str | None = None
    authkey: bytes | None = dataclasses.field(default=None, repr=False)

    @property
    def where(self) -> str:
        return f"cluster '{self.conf.name}' (peer {self.address})"


def join_info(machine: Machine, joining: Sequence[str]) -> dict[str, Any]:
    """What M(cluster_join_info) returns for this member, except the ticket.

    Corosync's key is only included if one of C(joining) is listed but offline, which means that its join was interrupted.
    """
    local = read_membership(machine)
    if local.conf is None or not local.listed:
        raise InputError(f"{local.hostname}: not in a cluster, so other nodes cannot join through it.")
    own = local.members.get(local.hostname)
    key = machine.read_bytes(AUTHKEY)
    online = {name for name, member in local.members.items() if member.online}
    waiting = (set(joining) & set(local.conf.nodes)) - online
    return {
        "name": local.conf.name,
        "node": local.hostname,
        "address": own.address
        if own and own.address
        else local.conf.nodes[local.hostname].links[min(local.conf.links)],
        "fingerprint": machine.certificate(local.hostname),
        "authkey_sha256": local.authkey_sha256,
        "corosync_conf": local.conf.text,
        "corosync_authkey": base64.b64encode(key).decode() if key and waiting else None,
        "online": sorted(online),
        "certificates": sorted(name for name in local.conf.nodes if machine.certificate(name)),
    }


def _from_join_info(given: Mapping[str, Any]) -> Peer:
    key = given.get("corosync_authkey")
    return Peer(
        address=given["address"],
        fingerprint=given.get("fingerprint"),
        secret=given.get("password") or given.get("ticket"),
        use_ssh=bool(given.get("use_ssh")),
        conf=corosync.parse_conf(given["corosync_conf"]),
        online=frozenset(given.get("online") or ()),
        certificates=None if given.get("certificates") is None else frozenset(given["certificates"]),
        authkey_sha256=given.get("authkey_sha256"),
        authkey=base64.b64decode(key) if key else None,
    )


def _over_ssh(machine: Machine, address: str) -> Peer:
    """As root with SSH keys, as C(pvecm add --use_ssh) reads the same files."""

    def remote(*arguments: str) -> str:
        return machine.cli.run(commands.PEER_READ, peer=address, remote=arguments).stdout

    conf = corosync.parse_conf(remote("cat", CLUSTER_CONF))
    members = parse_members(parse_json(remote("cat", "/etc/pve/.members")))
    key = base64.b64decode(remote("base64", AUTHKEY))
    folders = remote("find", "/etc/pve/nodes", "-mindepth", "2", "-maxdepth", "2", "-name", "pve-ssl.pem")
    return Peer(
        address=address,
        fingerprint=None,
        secret=None,
        use_ssh=True,
        conf=conf,
        online=frozenset(name for name, member in members.items() if member.online),
        certificates=frozenset(path.split("/")[-2] for path in folders.split()),
        authkey_sha256=hashlib.sha256(key).hexdigest(),
        authkey=key if machine.hostname in conf.nodes else None,
    )


def _over_api(connections: Connections, address: str, fingerprint: str | None, secret: str | None) -> Peer:
    """Not by GET /cluster/config/join, which returns 500 as long as any node has no certificate."""
    api = connections.member(address, fingerprint, secret)
    try:
        totem = api.get("/cluster/config/totem")
    except AuthError as error:
        raise InputError(
            f"peer: {address} rejected the password or ticket of root@pam.", hint="Nothing was changed."
        ) from error
    except TrustError as error:
        raise InputError(
            f"peer: the API certificate of {address} does not have the fingerprint {fingerprint}.",
            hint="Nothing was changed. Copy the fingerprint from its web interface: Datacenter, Cluster, Join Information.",
        ) from error
    nodes = {
        entry["node"]: corosync.NodeEntry(
            entry["node"],
            int(entry["nodeid"]),
            int(entry.get("quorum_votes", 1)),
            corosync.link_addresses(entry),
        )
        for entry in api.get("/cluster/config/nodes")
    }
    status = api.get("/cluster/status")
    priorities = {
        int(number): int(entry.get("knet_link_priority", 0)) for number, entry in (totem.get("interface") or {}).items()
    }
    return Peer(
        address=address,
        fingerprint=fingerprint,
        secret=secret,
        use_ssh=False,
        conf=corosync.Conf(totem["cluster_name"], int(totem["config_version"]), nodes, priorities),
        online=frozenset(
            entry["name"] for entry in status if entry["type"] == "node" and int(entry.get("online") or 0)
        ),
    )


def find_peer(given: Mapping[str, Any], machine: Machine, connections: Connections) -> Peer:
    """From the option C(peer) of M(cluster). The peer is contacted unless C(given) is the result of M(cluster_join_info)."""
    if given.get("corosync_conf"):
        return _from_join_info(given)
    if given.get("use_ssh"):
        return _over_ssh(machine, given["address"])
    secret = given.get("password") or given.get("ticket")
    if not secret or not given.get("fingerprint"):
        raise InputError(
            f"peer: {given['address']} requires a fingerprint and a ticket or password, or use_ssh.",
            hint="Run baremetal.proxmox.cluster_join_info on a member to get them.",
        )
    return _over_api(connections, given["address"], given["fingerprint"], secret)
