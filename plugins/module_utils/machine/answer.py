# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The types of RV(baremetal.proxmox.node_info#module:node), whose documentation explains the keys.

Hosts do not get this file, so modules and module_utils import it only under C(TYPE_CHECKING).
"""

from __future__ import annotations

from typing import Literal, TypedDict

DaemonKind = Literal["mons", "mgrs", "mds", "rgw"]


class ProxmoxInfo(TypedDict):
    installed: bool
    version: str | None
    release: str | None


class UnfinishedInfo(TypedDict):
    install: bool
    kernel: bool
    ceph: bool
    backup_server: bool
    recovery: bool


class DebianInfo(TypedDict):
    release: str | None
    version: str | None


class CpuInfo(TypedDict):
    vendor: str | None
    virtual: bool


class MemoryInfo(TypedDict):
    total: int
    promised: int


class KernelInfo(TypedDict):
    running: str
    proxmox: bool
    lacks_zfs: bool
    installed_proxmox: list[str]


class BondInfo(TypedDict, total=False):
    name: str
    members: list[str]
    down: list[str]
    outside: list[str]
    missing: list[str]


class MountInfo(TypedDict):
    entry: list[str] | None
    mounted: bool


class WatchdogInfo(TypedDict):
    name: str
    identity: str | None
    driver: str | None
    timeout: int | None
    active: bool


class FileSystemInfo(TypedDict):
    path: str
    size: int
    free: int
    free_inodes: int | None
    read_only: bool


class MemberInfo(TypedDict):
    name: str
    nodeid: int
    votes: int
    online: bool
    address: str | None
    links: dict[str, str]


class PeerInfo(TypedDict):
    nodeid: int
    connected: bool


class LinkInfo(TypedDict):
    number: int
    address: str | None
    peers: list[PeerInfo]


class VotesInfo(TypedDict):
    expected: int | None
    total: int | None


class QDeviceInfo(TypedDict, total=False):
    address: str
    state: str
    votes: int


class ClusterInfo(TypedDict, total=False):
    member: bool
    unfinished: str | None
    name: str | None
    nodeid: int | None
    config_version: int | None
    quorate: bool
    writable: bool
    nodes: list[MemberInfo]
    links: list[LinkInfo]
    lost: list[str]
    rejoining: list[str]
    root_keys: list[str]
    corosync_conf_local: bool
    authkey_sha256: str | None
    votes: VotesInfo
    qdevice: QDeviceInfo | None


class CephNetworksInfo(TypedDict):
    public: list[str]
    cluster: list[str]


class CephCheckInfo(TypedDict):
    check: str
    severity: str
    summary: str
    detail: list[str]
    muted: bool


class CephHealthInfo(TypedDict, total=False):
    status: str | None
    checks: list[CephCheckInfo]


class DaemonInfo(TypedDict, total=False):
    """Monitors have C(address) and C(in_quorum), the others C(host). Managers and metadata servers have C(state)."""

    name: str
    address: str | None
    in_quorum: bool
    state: str
    host: str | None


class CephFsInfo(TypedDict):
    name: str
    metadata_pool: str | None
    data_pools: list[str | None]
    max_mds: int
    active: list[str]


# "in" is a keyword, which a class cannot have as a field
_InCluster = TypedDict("_InCluster", {"in": bool})


class OsdInfo(_InCluster):  # pylint: disable=inherit-non-class
    id: int
    uuid: str
    host: str | None
    bucket: str | None
    up: bool
    destroyed: bool
    device_class: str | None
    weight: float | None
    devices: list[str]
    device_ids: dict[str, str]
    address: str | None


class CephPoolInfo(TypedDict):
    name: str
    id: int
    type: str
    size: int
    min_size: int
    pg_num: int
    pg_autoscale_mode: str | None
    applications: list[str]


class IncompleteInfo(TypedDict):
    name: str
    missing: list[str]


class OverriddenInfo(TypedDict):
    who: str
    name: str
    section: str


class StaleKeyInfo(TypedDict):
    storage: str
    path: str
    user: str
    renewable: bool


class CephInfo(TypedDict, total=False):
    installed: bool
    version: str | None
    release: str | None
    repository_release: str | None
    initialized: bool | None
    fsid: str | None
    networks: CephNetworksInfo
    answers: bool
    error: str | None
    versions: dict[str, int]
    health: CephHealthInfo
    mons: list[DaemonInfo]
    mgrs: list[DaemonInfo]
    mds: list[DaemonInfo]
    rgw: list[DaemonInfo]
    filesystems: list[CephFsInfo]
    osds: list[OsdInfo]
    pools: list[CephPoolInfo]
    pgs: dict[str, int]
    flags: list[str]
    overridden: list[OverriddenInfo]
    stale_keys: list[StaleKeyInfo]
    incomplete: dict[str, list[IncompleteInfo]]


class StorageInfo(TypedDict, total=False):
    storage: str
    type: str
    enabled: bool
    active: bool
    error: str | None
    encryption_key: str | None
    tested: bool
    master_key_error: str | None
    server: str
    datastore: str
    has_master_key: bool


class ZfsDiskInfo(TypedDict):
    disk: str
    state: str
    errors: int
    reason: str | None


class ZfsPoolInfo(TypedDict, total=False):
    pool: str
    state: str
    scan: str | None
    errors: str | None
    disks: list[ZfsDiskInfo]
    spares: list[ZfsDiskInfo]


class ThinPoolInfo(TypedDict):
    pool: str
    data_percent: float
    metadata_percent: float


class HaResourceInfo(TypedDict):
    sid: str
    node: str
    state: str


class HaManagerInfo(TypedDict):
    role: str
    node: str
    state: str


class ZoneInfo(TypedDict):
    zone: str
    status: str
    error: str | None


class SdnRuntimeInfo(TypedDict):
    """The other keys are the fields of the dataclass that sdn/readings.py has for this kind."""

    kind: str


class ReplicationInfo(TypedDict, total=False):
    id: str
    error: str | None
    target: str
    paused: bool


class ReadingInfo(TypedDict):
    """C(values): the fields of the dataclass whose name is C(kind)."""

    area: str
    kind: str
    values: dict[str, object]


class GuestKeyInfo(TypedDict):
    vmid: int
    host_key: str | None


class ApiInfo(TypedDict):
    fingerprint: str | None
    backup_fingerprint: str | None
    answers: bool
    error: str | None
    certificates: dict[str, int]


class Initiator(TypedDict):
    type: str
    name: str
    storages: list[str]


class Stray(TypedDict):
    kind: str
    vmid: str
    pid: int | None
    node: str | None


class PrivatePathsInfo(TypedDict):
    paths: list[str]
    links: dict[str, str]


class NodeInfo(TypedDict, total=False):
    """Has the keys of the groups that were gathered. Empty for a host that did not answer."""

    hostname: str
    proxmox: ProxmoxInfo
    python: dict[str, bool]
    fqdn: str
    resolves_to: list[str]
    certificate_names: list[str]
    localhost: bool
    addresses: list[str]
    interfaces: list[str]
    unfinished: UnfinishedInfo
    debian: DebianInfo
    architecture: str
    cpu: CpuInfo
    memory: MemoryInfo
    container: bool
    kernel: KernelInfo
    missing_nics: list[str]
    missing_nic_names: list[str]
    bonds: list[BondInfo]
    mounts: dict[str, MountInfo]
    vmids: list[int]
    secure_boot: bool
    enterprise: dict[str, str]
    watchdogs: list[WatchdogInfo]
    filesystems: list[FileSystemInfo]
    guests: int | None
    packages: dict[str, str | None]
    ceph_key_rejected: bool
    shutdown: bool
    maintenance: list[str]
    dpkg_unfinished: bool
    cluster: ClusterInfo
    services: dict[str, str]
    notify_worker: str
    disabled: list[str]
    networking_repairs: list[str]
    ceph: CephInfo
    storage: list[StorageInfo]
    zfs: list[ZfsPoolInfo]
    thin_pools: list[ThinPoolInfo]
    failing_disks: list[str]
    damaged_disks: dict[str, list[str]]
    silent_disks: list[str]
    unread: dict[str, str]
    ha: list[HaResourceInfo]
    ha_managers: list[HaManagerInfo]
    ha_disarmed: bool
    sdn: list[ZoneInfo]
    sdn_runtime: list[SdnRuntimeInfo]
    replication: list[ReplicationInfo]
    guest_keys: list[GuestKeyInfo]
    api: ApiInfo
    readings: list[ReadingInfo]
    strays: list[Stray]
    initiators: list[Initiator]
    private_paths: PrivatePathsInfo
