# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the modules that build a cluster: its members, its corosync links and its QDevice."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass
from typing import Literal

from ..core import identifiers
from ..core.findings import Invalid, expected
from ..core.parsers import matching
from ..definitions.option import option

_PUBLIC_KEY = re.compile(r"\s*[\w@.-]+\s+[A-Za-z0-9+/]+=*(\s|$)")
_read_address = matching(identifiers.HOST, "an IP address or a host name")


def _read_peer_address(address: str) -> str:
    """In check mode, there may be no cluster yet that has an address."""
    return address and _read_address(address)


def _read_public_key(line: str) -> str:
    if not _PUBLIC_KEY.match(line):
        raise Invalid("expected a public SSH key")
    return line


def _require_unique(names: list[str], path: str) -> None:
    for name in names:
        if names.count(name) > 1:
            raise Invalid(f"{name} is listed twice", path=path)


@dataclass(frozen=True, kw_only=True)
class LinkOptions:
    number: Literal[0, 1, 2, 3, 4, 5, 6, 7]
    """Number of the link."""
    address: str = option(read=_read_address)
    """Address of the node on the link, which one of its interfaces must have."""
    priority: int | None = option(None, least=0, most=255)
    """Priority of the link in the whole cluster, from 0 to 255.

    M(baremetal.proxmox.cluster) sets it when it creates the cluster. If it is omitted, M(baremetal.proxmox.cluster_links) keeps
    the priority of the link."""


@dataclass(frozen=True, kw_only=True)
class PeerOptions:
    address: str | None = option(None, read=_read_peer_address)
    """Address of its API."""
    fingerprint: str | None = None
    """SHA-256 fingerprint of its API certificate."""
    ticket: str | None = option(None, no_log=True)
    """Ticket of C(root@pam)."""
    password: str | None = option(None, no_log=True)
    """Password of C(root@pam). C(pvecm) reads it from stdin."""
    use_ssh: bool = False
    """Join over SSH. This requires root's key on the peer, and the peer's host key on this node."""
    name: str | None = None
    """Name of its cluster."""
    node: str | None = None
    """Its node name."""
    authkey_sha256: str | None = option(None, no_log=False)
    """SHA-256 checksum of corosync's key."""
    corosync_conf: str | None = None
    """Content of C(corosync.conf). By default, it is read from the peer."""
    corosync_authkey: str | None = option(None, no_log=True)
    """Base64-encoded key of corosync, to complete an interrupted join."""
    online: list[str] | None = None
    """Names of the online nodes."""
    certificates: list[str] | None = None
    """Names of the nodes that have completed a join."""


@dataclass(frozen=True, kw_only=True)
class ClusterOptions:
    name: str = option(read=matching(identifiers.CLUSTER, identifiers.CLUSTER_MEANING), origin="pve_cluster_name")
    """Name of the cluster, at most 15 letters, digits and hyphens."""
    links: list[LinkOptions] = option([], origin="pve_cluster_links")
    """Corosync links with the addresses of this node. All nodes of a cluster have the same link numbers.

    The default is a single link on the address of the host name."""
    votes: int | None = option(None, least=1, variable="pve_cluster_votes")
    """Number of votes of this node. The default of Proxmox VE is 1."""
    nodeid: int | None = option(None, least=1, variable="pve_cluster_nodeid")
    """Corosync node ID of this node. The default is the lowest free one."""
    peer: PeerOptions | None = None
    """A member of the cluster to join, as returned by M(baremetal.proxmox.cluster_join_info).

    Alternatively, set O(peer.address) and either O(peer.use_ssh), or O(peer.fingerprint) and O(peer.password)."""
    rejoin: bool = option(False, added="0.6.0")
    """Let a newly installed machine take the place of the offline node with its name, with that node's ID and guests.

    Run M(baremetal.proxmox.node_recover) with C(state=rejoining) first, as C(playbooks/recover.yml) does."""
    members: list[str] = option([])
    """Names of all nodes that belong in the cluster. The module returns a warning about any others."""
    timeout: int = option(300, variable="pve_cluster_timeout")
    """Time limit in seconds for all that a node does to create the cluster or to join it."""

    def __post_init__(self) -> None:
        _require_unique([f"link {link.number}" for link in self.links], "links")


@dataclass(frozen=True, kw_only=True)
class MemberOptions:
    name: str
    """Name of the node."""
    links: list[LinkOptions] = option([])
    """All links of the node. Others are removed. An empty list asks for no change."""

    def __post_init__(self) -> None:
        _require_unique([f"link {link.number}" for link in self.links], "links")


@dataclass(frozen=True, kw_only=True)
class LinksOptions:
    nodes: list[MemberOptions]
    """The members with their links. If the links of any of them differ, all members have to be listed with links."""
    timeout: int = option(60, least=1)
    """Seconds to wait for each reload of corosync, and for each link to come up."""
    variable: str = "links"
    """Name of the variable with O(nodes[].links) for error messages."""

    def __post_init__(self) -> None:
        _require_unique([node.name for node in self.nodes], "nodes")


@dataclass(frozen=True, kw_only=True)
class QdeviceOptions:
    address: str | None = None
    """IP address of the QNetd host. Required for O(state=present)."""
    state: Literal["present", "absent"] = "present"
    """Whether the cluster has the QDevice."""
    timeout: int = 300
    """Time limit in seconds."""

    def __post_init__(self) -> None:
        """Proxmox VE takes no host names. It would only say so after the old QDevice is gone."""
        if self.state == "present":
            try:
                ipaddress.ip_address(self.address or "")
            except ValueError:
                raise expected("an IP address", self.address).inside("address") from None


@dataclass(frozen=True, kw_only=True)
class LoginOptions:
    grant: str | None = option(None, read=_read_public_key)
    """Public key that may log in as root until the next call, and for an hour at most."""
    revoke: list[str] = option([])
    """Public keys of nodes to remove. A line stays if it has options, or if its comment is not C(root@HOST)."""


@dataclass(frozen=True, kw_only=True)
class JoinInfoOptions:
    joining: list[str] = option([])
    """Host names of the nodes that will join.

    If the cluster lists one of them as offline, its join was interrupted. The result then includes
    RV(join.corosync_authkey), with which M(baremetal.proxmox.cluster) completes the join, even without quorum."""
