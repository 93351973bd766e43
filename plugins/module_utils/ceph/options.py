# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the modules for Ceph's configuration and daemons."""

from __future__ import annotations

import ipaddress
from dataclasses import dataclass
from typing import Literal

from ..core.findings import Invalid, expected
from ..core.parsers import matching, read_bytes
from ..definitions.option import option

# The copies of a pool, unless the user chooses others (PVE/API2/Ceph.pm, PVE/API2/Ceph/Pool.pm)
POOL_SIZES = {"size": 3, "min_size": 2}

# SERVICE_REGEX in PVE/Ceph/Services.pm
_read_daemon_name = matching(r"[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?", "letters, digits and inner hyphens")


def _read_network(text: str) -> str:
    try:
        ipaddress.ip_network(text or "::/0", strict=False)
    except ValueError:
        raise expected("a network such as 10.98.0.0/24", text) from None
    return text


def _read_memory(text: str) -> str:
    read_bytes(text, example="2G")
    return text


def _read_shared_address(text: str) -> str:
    try:
        if text:
            ipaddress.IPv4Address(text)
    except ValueError:
        raise expected("an IPv4 address without a prefix", text) from None
    return text


@dataclass(frozen=True, kw_only=True)
class InitOptions:
    network: str | None = option(None, read=_read_network, origin="pve_ceph_network")
    """Public network of Ceph, for monitors and clients. By default, that of the node's address."""
    cluster_network: str | None = option(None, read=_read_network, origin="pve_ceph_cluster_network")
    """Network for replication between OSDs. The default is O(network)."""
    size: int | None = option(None, least=1, most=7, variable="pve_ceph_size")
    """Number of copies in new pools that do not set C(size). The default is 3."""
    min_size: int | None = option(None, least=1, most=7, variable="pve_ceph_min_size")
    """Number of copies that a new pool needs for I/O, unless it sets C(min_size). The default is 2."""
    disable_cephx: bool | None = None
    """Whether authentication is disabled, so that everybody in the network can read and write all data.

    Cannot be changed later."""

    def __post_init__(self) -> None:
        if self.cluster_network and not self.network:
            raise Invalid("only valid with network", path="cluster_network")


@dataclass(frozen=True, kw_only=True)
class DaemonOptions:
    name: str | None = option(None, read=_read_daemon_name)
    """Name of the daemon. The default is the name of the machine."""
    state: Literal["present", "absent"] = "present"
    """Whether the daemon exists on this machine."""
    timeout: int = option(300, variable="pve_ceph_timeout")
    """Time limit in seconds for all work on a monitor, manager or metadata server, including the wait for Ceph, and for an
    object gateway to answer."""


@dataclass(frozen=True, kw_only=True)
class MonitorOptions(DaemonOptions):
    address: str | None = None
    """Address of the monitor. Needed only if the node has several addresses in the public network of Ceph.

    The address of an existing monitor cannot be changed."""
    recreate: list[str] = option([], added="0.6.0")
    """Names of monitors that may be removed and created anew, such as one with a damaged store.

    This only happens if the monitor is out of quorum, fails again when it is started, and the other monitors have quorum. Its
    store is moved to C(/var/lib/ceph/set-aside).

    Check mode does not start the monitor, and predicts a recreation if its unit has failed."""


@dataclass(frozen=True, kw_only=True)
class ServiceOptions(DaemonOptions):
    allow_last: bool = False
    """Whether the daemon may be removed although it is the last manager, or a metadata server that a file system needs."""


@dataclass(frozen=True, kw_only=True)
class GatewayOptions(DaemonOptions):
    ceph_key: str | None = option(None, no_log=True)
    """Key of the Ceph user C(client.rgw.NAME), as C(ceph auth get-or-create-key) prints it.

    Only required for a new gateway."""
    monitors: str | None = None
    """Addresses of the monitors, as C(mon_host) in C(ceph.conf). Only required outside of the cluster."""
    port: int = option(7480, variable="pve_ceph_rgw_port")
    """TCP port of the object gateway for HTTPS."""
    memory: str = option("2G", read=_read_memory, variable="pve_ceph_rgw_memory")
    """Maximum memory of the object gateway. The number of simultaneous transfers depends on it."""
    certificate: str | None = option(None, variable="pve_ceph_rgw_certificate")
    """Certificate of the object gateway in PEM format, followed by its chain. The default is that of its Proxmox VE node."""
    key: str | None = option(None, variable="pve_ceph_rgw_key", no_log=True)
    """Private key of O(certificate) in PEM format, without a passphrase."""
    address: str | None = option(None, read=_read_shared_address, variable="pve_ceph_rgw_address")
    """IPv4 address that the object gateways share. One holds it, and another takes over if that one fails. Its last octet is
    the VRRP router ID.

    Each machine needs its own address in the same network."""


@dataclass(frozen=True, kw_only=True)
class ManagerModule:
    name: str
    """Name of the manager module."""
    enabled: bool = True
    """Whether the manager module is enabled."""
    force: bool = False
    """Enable the manager module even if the active manager reports that it cannot run."""


@dataclass(frozen=True, kw_only=True)
class ManagerModuleOptions:
    config: list[ManagerModule] | None = option(None, origin="pve_ceph_mgr_modules")
    """Manager modules. Required unless O(state=gathered)."""
    state: Literal["merged", "overridden", "gathered"] = "merged"
    """V(merged) leaves manager modules alone that are not listed.

    V(overridden) disables them, including those that Ceph enables in a new cluster (C(iostat), C(nfs), C(restful)).

    V(gathered) changes nothing and returns the enabled manager modules as O(config) takes them."""
    timeout: int = 120
    """Time limit in seconds for the wait for an active manager, before and after a change."""


@dataclass(frozen=True, kw_only=True)
class QuorumOptions:
    without: list[str] = option(read=_read_daemon_name, origin="pve_recover_remove")
    """Names of the nodes that never return. Their monitors have the same names, unless you chose others."""
    timeout: int = 120
    """Time limit in seconds for the monitors to get quorum."""


@dataclass(frozen=True, kw_only=True)
class StorageKeyOptions:
    storages: list[str]
    """IDs of RBD and CephFS storages without C(monhost), whose Ceph user is C(admin)."""


@dataclass(frozen=True, kw_only=True)
class HealthOptions:
    accept: list[str] = option([])
    """Health checks that do not matter, such as V(OSDMAP_FLAGS) while V(noout) is set."""
    require: list[Literal["mons_quorum", "mgr_active", "osds_up", "pgs_clean", "mds_active"]] = option([])
    """Further conditions, whatever O(accept) says.

    V(mons_quorum) requires all monitors in quorum, V(mgr_active) an active manager, V(osds_up) all OSDs up and in,
    V(pgs_clean) all placement groups active and clean, and V(mds_active) all active metadata servers of each file system."""
    until: Literal["healthy", "available"] = option("healthy", added="0.7.0")
    """V(healthy) waits for all health checks that O(accept) does not list.

    V(available) only waits until all placement groups are active, and the file systems are up. Other health checks cause a
    warning, for example while Ceph recovers. O(accept) still applies, so V(PG_AVAILABILITY) skips the placement groups."""
    timeout: int = 300
    """Time limit in seconds. With V(0), the module checks once."""
