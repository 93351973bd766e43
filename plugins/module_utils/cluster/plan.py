# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether a machine creates its cluster, joins it, or finishes an interrupted join. Changes nothing.

The filter C(cluster_plan) decides which host creates it.

The identity check is here: a machine only becomes a member if all cluster files it already has belong to that cluster.
"""

from __future__ import annotations

import dataclasses
import enum
from collections.abc import Callable, Iterable, Mapping
from typing import NoReturn

from ..core.errors import InputError
from ..lease.lost_node import advice
from ..machine import machine
from . import corosync
from .membership import AUTHKEY, LOCAL_CONF, Membership
from .options import LinkOptions
from .peer import Peer
from .running import resolve

REINSTALL = "Nothing was changed. Proxmox VE requires a reinstallation before it can join again."


class Action(enum.Enum):
    """FINISH: the node is listed but not operational. ENTER: the node is listed, but still has its own files."""

    NONE = "none"
    CREATE = "create"
    JOIN = "join"
    ENTER = "enter"
    FINISH = "finish"


@dataclasses.dataclass(frozen=True)
class Link:
    address: str
    priority: int | None = None

    def __str__(self) -> str:
        return self.address if self.priority is None else f"address={self.address},priority={self.priority}"


def index_links(links: Iterable[LinkOptions]) -> dict[int, Link]:
    return {link.number: Link(link.address, link.priority) for link in links}


@dataclasses.dataclass(frozen=True)
class ClusterSettings:
    name: str
    links: dict[int, Link] = dataclasses.field(default_factory=dict)
    votes: int | None = None
    nodeid: int | None = None
    rejoin: bool = False


def next_action(
    local: Membership, wanted: ClusterSettings, peer: Peer | None, own_addresses: Callable[[], Iterable[str]]
) -> Action:
    """Raises InputError if the machine cannot become a member. C(own_addresses) is only called if there is something to do."""
    check_identity(local, wanted, peer)
    peer = with_latest_conf(local, peer)
    if local.conf is None and not (local.local_conf and not local.mounted):
        if peer is None:
            return _plan_create(local, wanted, own_addresses)
        return _plan_join(local, wanted, peer, own_addresses)
    if not local.listed:
        raise InputError(
            f"{local.hostname}: the cluster '{wanted.name}' has no node of this name.",
            hint="Proxmox VE nodes cannot be renamed: restore the old host name.",
        )
    if peer and local.hostname not in peer.conf.nodes:
        _refuse_removed(local, peer)
    _refuse_drift(local.hostname, wanted, peer.conf if peer else local.known_conf)
    return Action.NONE if local.online and local.unfinished is None else Action.FINISH


def with_latest_conf(local: Membership, peer: Peer | None) -> Peer | None:
    """The peer with the latest known configuration of the cluster. Call check_identity() first.

    The peer's answer may be outdated, because another join may have completed since.
    """
    known = local.known_conf
    if peer and known and known.version > peer.conf.version:
        return dataclasses.replace(peer, conf=known)
    return peer


def check_identity(local: Membership, wanted: ClusterSettings, peer: Peer | None) -> None:
    """Refuses a machine or a peer that belongs to another cluster."""
    if local.name is not None and local.name != wanted.name:
        state = "is in" if local.listed and not local.unfinished else "has started to join"
        raise InputError(
            f"{local.hostname}: this node {state} the cluster '{local.name}', not '{wanted.name}'.",
            hint="Nothing was changed. Nodes cannot move between clusters: reinstall this one, or correct the name.",
            node=local.hostname,
            found=local.name,
            wanted=wanted.name,
        )
    if peer is None:
        return
    if peer.conf.name != wanted.name:
        raise InputError(
            f"{local.hostname}: cannot join '{wanted.name}' through {peer.address}, which is in '{peer.conf.name}'.",
            hint="Nothing was changed.",
            node=local.hostname,
            found=peer.conf.name,
            wanted=wanted.name,
        )
    if local.authkey_sha256 and peer.authkey_sha256 and local.authkey_sha256 != peer.authkey_sha256:
        raise InputError(
            f"{local.hostname}: {AUTHKEY} does not belong to the {peer.where}"
            + (", but to another cluster of this name." if local.name else "."),
            hint="Nothing was changed. Delete the file if its cluster no longer exists.",
            node=local.hostname,
            wanted=wanted.name,
        )


def _refuse_other_corosync(local: Membership) -> None:
    """Corosync may be in use without Proxmox VE. Debian's example configuration only uses loopback addresses."""
    conf = local.other_conf
    addresses = [address for node in conf.nodes.values() for address in node.links.values()] if conf else []
    if conf and not all(corosync.is_loopback(address) for address in addresses):
        raise InputError(
            f"{local.hostname}: {LOCAL_CONF} configures the cluster '{conf.name}' ({', '.join(sorted(conf.nodes))}).",
            hint="Nothing was changed. Delete the file if that cluster no longer exists.",
            node=local.hostname,
            found=conf.name,
        )


def _plan_create(local: Membership, wanted: ClusterSettings, own_addresses: Callable[[], Iterable[str]]) -> Action:
    found = (
        "an unfinished join" if local.mark and local.mark.action == "join" else LOCAL_CONF if local.local_conf else None
    )
    if found:
        raise InputError(
            f"{local.hostname}: cannot create the cluster '{wanted.name}': found {found} for a cluster of this name.",
            hint="It already exists on another node. Set a peer to finish the join.",
            node=local.hostname,
        )
    _refuse_other_corosync(local)
    _refuse_foreign_addresses(local, {number: link.address for number, link in wanted.links.items()}, own_addresses)
    return Action.CREATE


def _plan_join(
    local: Membership, wanted: ClusterSettings, peer: Peer, own_addresses: Callable[[], Iterable[str]]
) -> Action:
    if local.guests:
        raise InputError(
            f"{local.hostname}: a node with guests ({', '.join(sorted(local.guests))}) cannot join the {peer.where}, because"
            " their configuration would be lost.",
            hint="Nothing was changed. Back up and remove the guests, and restore them after the join.",
            node=local.hostname,
            guests=sorted(local.guests),
        )
    _refuse_other_corosync(local)
    listed = peer.conf.nodes.get(local.hostname)
    if listed:
        _refuse_stranger(local, wanted, peer)
        _refuse_foreign_addresses(local, listed.links, own_addresses)
        _refuse_drift(local.hostname, wanted, peer.conf)
        return Action.ENTER
    if local.authkey_sha256:
        _refuse_removed(local, peer)
    _refuse_links(local, wanted, peer)
    _refuse_foreign_addresses(local, {number: link.address for number, link in wanted.links.items()}, own_addresses)
    return Action.JOIN


def _refuse_stranger(local: Membership, wanted: ClusterSettings, peer: Peer) -> None:
    """The cluster lists a node of this name: this machine, whose join was interrupted, or another one?"""
    node = peer.conf.nodes[local.hostname]
    if local.hostname in peer.online:
        raise InputError(
            f"{local.hostname}: another machine with this name is online in the {peer.where}.",
            hint="Nothing was changed. Choose another host name for this machine.",
            node=local.hostname,
        )
    same_key = local.authkey_sha256 is not None and local.authkey_sha256 == peer.authkey_sha256
    mark = local.mark
    begun_here = mark is not None and mark.action == "join" and mark.cluster == wanted.name
    if begun_here and mark and mark.authkey_sha256 and peer.authkey_sha256:
        begun_here = mark.authkey_sha256 == peer.authkey_sha256
    never_finished = peer.certificates is not None and local.hostname not in peer.certificates
    if not (same_key or begun_here or never_finished or wanted.rejoin):
        raise InputError(
            f"{local.hostname}: the {peer.where} lists another machine with this name (node ID {node.nodeid}, offline). This one"
            " was reinstalled, or reuses the name.",
            hint=f"Nothing was changed. {advice(local.hostname)}, which lists its guests and takes it back with its data.",
            node=local.hostname,
        )


def _refuse_removed(local: Membership, peer: Peer) -> NoReturn:
    if local.mark:
        raise InputError(
            f"{local.hostname}: this node has started to join the {peer.where}, but the join information is outdated.",
            hint="Get new join information (baremetal.proxmox.cluster_join_info) and try again.",
            node=local.hostname,
        )
    raise InputError(
        f"{local.hostname}: this node was removed from the {peer.where}.",
        hint=REINSTALL,
        node=local.hostname,
    )


def _refuse_links(local: Membership, wanted: ClusterSettings, peer: Peer) -> None:
    """Checks what the cluster would refuse in the middle of pvecm add, or would accept and then fail on."""
    there = peer.conf.links
    if wanted.links:
        problems = [f"the cluster has no link {n}" for n in sorted(set(wanted.links) - there)]
        problems += [f"no address for link {n}" for n in sorted(there - set(wanted.links))]
    else:
        problems = [f"no addresses for links {_numbers(there)}"] if len(there) != 1 else []
    for node in peer.conf.nodes.values():
        problems += [
            f"{node.name} already uses address {link.address} of link {number}"
            for number, link in sorted(wanted.links.items())
            if any(corosync.same_address(link.address, used) for used in node.links.values())
        ]
        if wanted.nodeid == node.nodeid:
            problems.append(f"{node.name} already uses node ID {node.nodeid}")
    problems += _priority_drift(wanted.links, peer.conf)
    if problems:
        raise InputError(
            f"{local.hostname}: cannot join the {peer.where}: {'; '.join(problems)}.",
            hint=f"Nothing was changed. Set an address of this node for each link of the cluster ({_numbers(there)}).",
            node=local.hostname,
            problems=problems,
        )


def _refuse_foreign_addresses(
    local: Membership, links: dict[int, str], own_addresses: Callable[[], Iterable[str]]
) -> None:
    if not links:
        return
    own = list(own_addresses())
    missing = [
        f"link {number}: {address}"
        for number, address in sorted(links.items())
        if not any(corosync.same_address(found, have) for found in machine.resolve(address)[1] for have in own)
    ]
    if missing:
        raise InputError(
            f"{local.hostname}: no interface has the address of {', '.join(missing)}.",
            hint=f"Nothing was changed. Addresses of this node: {', '.join(own)}.",
            node=local.hostname,
        )


def _refuse_drift(hostname: str, wanted: ClusterSettings, conf: corosync.Conf | None) -> None:
    """Links, votes and node IDs of a running cluster are not changed here, so differences are errors."""
    if conf is None:
        return
    own = conf.nodes[hostname]
    found = []
    if wanted.votes is not None and wanted.votes != own.votes:
        found.append(f"votes: expected {wanted.votes}, found {own.votes}")
    if wanted.nodeid is not None and wanted.nodeid != own.nodeid:
        found.append(f"node ID: expected {wanted.nodeid}, found {own.nodeid}")
    if wanted.links:
        found += link_drift(hostname, wanted.links, conf)
    if found:
        raise InputError(
            f"{hostname}: settings differ from the cluster '{conf.name}': {'; '.join(found)}.",
            hint="Adapt the inventory. Otherwise, change links with the module cluster_links, and votes or node IDs in"
            " /etc/pve/corosync.conf as described in the Proxmox VE manual.",
            node=hostname,
            drift=found,
        )


def link_drift(hostname: str, links: Mapping[int, Link], conf: corosync.Conf) -> list[str]:
    """How the links of a member differ from C(links). A host name equals the address that it resolves to."""
    own, found = conf.nodes[hostname].links, []
    for number in sorted(set(links) | set(own)):
        want, have = links.get(number), own.get(number)
        if not (want and have and resolve(want.address, conf.ip_version) == resolve(have, conf.ip_version)):
            found.append(f"link {number}: expected {want.address if want else 'none'}, found {have or 'none'}")
    return found + _priority_drift(links, conf)


def _priority_drift(links: Mapping[int, Link], conf: corosync.Conf) -> list[str]:
    return [
        f"priority of link {number}: expected {link.priority}, found {conf.priorities.get(number, 0)}"
        for number, link in sorted(links.items())
        if link.priority is not None and number in conf.links and link.priority != conf.priorities.get(number, 0)
    ]


def _numbers(links: Iterable[int]) -> str:
    return ", ".join(str(number) for number in sorted(links)) or "none"
