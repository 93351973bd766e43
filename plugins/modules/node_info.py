#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_info
short_description: Gather the state of a node and its cluster
version_added: 0.1.0
description:
  - Reads host name, kernel and Proxmox VE version, and this node's view of its cluster, Ceph, services, storages and API.
  - Also works on machines without Proxmox VE, where it only requires Python.
  - With V(host) and V(cluster), it takes about a tenth of a second.
options:
  gather:
    description:
      - Groups of facts to read.
      - V(storage), V(disks), V(ha), V(sdn), V(replication), V(guest_keys) and V(api) use the node's API, through C(pvesh) without
        C(python3-proxmoxer) and C(python3-requests).
      - V(ceph) requires C(python3-rados) where Ceph is installed.
      - V(packages) requires O(packages), V(guest_keys) requires O(guests).
      - V(health), added in 0.6.0, looks at the node's guests and lists their storages, which may wake sleeping disks.
        It also finds out why a storage is inactive.
      - V(strays), added in 0.7.0, looks for guests that run on the node without their configuration.
      - V(initiators), added in 0.8.0, reads the names that the targets of iSCSI and NVMe storages have to allow.
      - V(private_paths), added in 0.7.0, searches the system's directories for files that not all users may read.
    type: list
    elements: str
    choices: [host, packages, cluster, ceph, services, storage, disks, ha, sdn, replication, guest_keys, api, health, strays,
      initiators, private_paths]
    default: [host, packages, cluster, ceph, services, storage, disks, ha, sdn, replication, guest_keys, api]
  packages:
    description: Debian packages whose versions to return.
    type: list
    elements: str
    default: []
  services:
    description: Services whose state to return, without C(.service).
    type: list
    elements: str
    default:
      - corosync
      - pve-cluster
      - pvedaemon
      - pveproxy
      - pvestatd
      - pvescheduler
      - pve-ha-lrm
      - pve-ha-crm
      - pve-firewall
  python:
    description: Python modules whose availability to return.
    type: list
    elements: str
    default: []
  guests:
    description: Guests whose SSH host keys to return, by VMID.
    type: list
    elements: int
    default: []
  mounts:
    description: Mount points whose state to return.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  quorum_timeout:
    description: Time in seconds to wait until a cluster member has quorum. After that, the current state is returned.
    type: int
    default: 0
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
seealso:
  - module: baremetal.proxmox.cluster
  - module: baremetal.proxmox.cluster_join_info
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Read the machine and its cluster
  baremetal.proxmox.node_info:
    gather: [host, cluster]
  register: own

- name: Require quorum
  ansible.builtin.assert:
    that: own.node.cluster.quorate
    fail_msg: "{{ own.node.hostname }}: no quorum in {{ own.node.cluster.name }}"

- name: Read versions and services
  baremetal.proxmox.node_info:
    gather: [packages, services]
    packages: [pve-manager, pve-cluster, corosync]
    services: [pveproxy, corosync]
"""

RETURN = r"""
node:
  description: Facts of the requested groups.
  returned: success
  type: dict
  contains:
    hostname:
      description: Host name up to the first dot, which is the node name in Proxmox VE. Always returned.
      type: str
    proxmox:
      description: C(installed), C(version) such as V(9.2.11), and C(release) such as V(9.2). Always returned.
      type: dict
    python:
      description: Whether each module in O(python) can be imported.
      type: dict
    fqdn:
      description: Fully qualified host name. With V(host).
      type: str
    certificate_names:
      description: Names and addresses in the node's certificate from the cluster's CA, if it has one. With V(cluster).
      type: list
      elements: str
      version_added: 0.8.0
    resolves_to:
      description: Addresses that the machine's own host name resolves to. With V(host).
      type: list
      elements: str
    localhost:
      description: Whether C(/etc/hosts) has C(localhost) for 127.0.0.1. With V(host).
      type: bool
    addresses:
      description: All addresses of the machine's interfaces. With V(host).
      type: list
      elements: str
    interfaces:
      description: The names of the machine's interfaces, without those of guests. With V(host).
      type: list
      elements: str
      version_added: 0.8.0
    unfinished:
      description:
        - Unfinished operations of the roles pve_host (C(install), and C(kernel) for the replacement of Debian's kernel), pve_ceph
          (C(ceph)) and pbs_server (C(backup_server), and C(recovery) while a lost server is recovered).
          With V(host).
      type: dict
    debian:
      description: C(release), such as V(trixie), and C(version), such as V(13.1). With V(host).
      type: dict
    architecture:
      description: Machine architecture, such as V(x86_64). With V(host).
      type: str
    cpu:
      description: C(vendor), such as V(GenuineIntel), and whether the processor is C(virtual). With V(host).
      type: dict
    memory:
      description: The C(total) memory of the machine, and how much of it is C(promised) to its guests, in MiB. With V(host).
      type: dict
    container:
      description: Whether the machine is a container. With V(host).
      type: bool
    kernel:
      description:
        - The C(running) kernel, whether it is a C(proxmox) kernel, and all C(installed_proxmox) kernels. With V(host).
        - C(lacks_zfs) is true if the modules of the running kernel do not include ZFS.
      type: dict
    missing_nics:
      description: A sentence for each NIC that C(/etc/network/interfaces) needs and the machine lacks. With V(host).
      type: list
      elements: str
      version_added: 0.3.0
    missing_nic_names:
      description: The names of the NICs in RV(node.missing_nics), in the same order. With V(host).
      type: list
      elements: str
      version_added: 0.5.0
    bonds:
      description:
        - Bonds of the kernel, each with C(name), its C(members), and those that are C(down). With V(host), if any.
        - If there are any, C(outside) has the members that are not in the LACP group, and C(missing) the configured NICs that
          are no members.
      type: list
      elements: dict
      version_added: 0.3.0
    mounts:
      description:
        - For each of O(mounts), whether it is C(mounted), and its C(entry) in C(/etc/fstab) or null, as source, type and options.
      type: dict
      version_added: 0.3.0
    vmids:
      description: The guests of the whole cluster. With V(cluster), if there are any.
      type: list
      elements: int
      version_added: 0.3.0
    enterprise:
      description: >-
        By C(pve) and C(pbs), V(official) or V(mirror) if the enterprise repository is enabled and usable, and V(lapsed) if the
        subscription has ended.
      returned: if there is any
      type: dict
      version_added: 0.8.0
    secure_boot:
      description: Whether the machine was started with Secure Boot. False in a container. With V(host).
      type: bool
      version_added: 0.3.0
    watchdogs:
      description: As RV(baremetal.proxmox.node_facts#module:facts.watchdogs). With V(host).
      type: list
      elements: dict
    filesystems:
      description:
        - File systems of C(/), C(/var) and C(/boot), each with C(path), C(size) and C(free) in bytes, C(free_inodes) (null if not
          limited), and C(read_only). With V(host).
      type: list
      elements: dict
    guests:
      description:
        - Number of guests on this node, null if C(/etc/pve) is not mounted. With V(host) or V(cluster).
      type: int
    packages:
      description: Version of each package, null if not installed.
      type: dict
    ceph_key_rejected:
      description: Whether C(libpve-storage-perl) is too old for the key of the cluster's own Ceph. With V(ceph).
      type: bool
    shutdown:
      description: True from C(shutdown.yml) until C(startup.yml) has finished, otherwise missing. With V(cluster).
      type: bool
    maintenance:
      description: The nodes that M(baremetal.proxmox.node_maintenance) has emptied, or missing. With V(cluster).
      type: list
      elements: str
    dpkg_unfinished:
      description: Whether an interrupted dpkg left packages half installed. With V(packages).
      type: bool
    cluster:
      description: This node's view of its cluster.
      type: dict
      contains:
        member:
          description: Whether the cluster lists this node.
          type: bool
        unfinished:
          description: An unfinished V(create) or V(join), which M(baremetal.proxmox.cluster) completes, else null.
          type: str
        name:
          description: Name of the cluster that this node is in or has started to join, else null.
          type: str
        nodeid:
          description: Corosync node ID.
          type: int
        config_version:
          description: Version of C(corosync.conf).
          type: int
        quorate:
          description: Whether the cluster file system has quorum. False outside a cluster.
          type: bool
        writable:
          description: Whether C(/etc/pve) is writable, which it becomes some seconds after quorum.
          type: bool
        nodes:
          description: All nodes by node ID, each with C(name), C(nodeid), C(votes), C(online), C(address) and C(links).
          type: list
          elements: dict
        links:
          description: Corosync links, each with C(number), C(address), and the connection state of all C(peers).
          type: list
          elements: dict
        lost:
          description: Nodes that are offline, without those whose join was never completed.
          returned: if there are any
          type: list
          elements: str
          version_added: 0.6.0
        rejoining:
          description: Nodes that C(playbooks/recover.yml) has begun to take back.
          returned: if there are any
          type: list
          elements: str
          version_added: 0.6.0
        root_keys:
          description: Public SSH keys of root on this node and on the other members, including earlier ones.
          returned: if there are any
          type: list
          elements: str
          version_added: 0.8.0
        corosync_conf_local:
          description: Whether C(/etc/corosync/corosync.conf) exists.
          type: bool
        authkey_sha256:
          description: SHA-256 checksum of corosync's key, which identifies the cluster.
          type: str
        votes:
          description: C(expected) and C(total) votes, null if corosync is not running.
          type: dict
        qdevice:
          description:
            - C(address), C(votes) and C(state) of the QDevice, null without one.
            - The state is as in C(corosync-quorumtool), such as V(A,V,NMW), or V(NR) if the node is not registered.
          type: dict
    services:
      description: State of each service, such as V(active), V(inactive), V(failed) or V(missing).
      type: dict
    notify_worker:
      description: State of the service C(pve-notify-worker), on a node that has it. With V(services).
      type: str
      version_added: 0.5.0
    disabled:
      description: Disabled and masked services. With V(services).
      type: list
      elements: str
    networking_repairs:
      description:
        - What the option C(networking) of M(baremetal.proxmox.packages) would do, V(purge) or V(enable).
        - With V(services), if V(networking) is among O(services) and there is anything to do.
      type: list
      elements: str
      version_added: 0.7.0
    ceph:
      description:
        - State of Ceph. While Ceph does not answer, lists are empty and single values null. Each request to Ceph has 15 seconds.
      type: dict
      contains:
        installed:
          description: Whether Ceph is installed on this machine.
          type: bool
        version:
          description: Version of the installed package, such as V(19.2.3).
          type: str
        release:
          description: Name of this version, such as V(squid).
          type: str
        repository_release:
          description: Release that the URL of the enabled Ceph repository names, if Ceph is installed.
          type: str
        initialized:
          description: Whether there is an C(fsid) in C(/etc/pve/ceph.conf). Null on a node whose C(/etc/pve) is not mounted.
          type: bool
        fsid:
          description: Identifier of the Ceph cluster.
          type: str
        networks:
          description: C(public) and C(cluster), the networks in C(ceph.conf) as lists.
          type: dict
        answers:
          description: Whether Ceph answered. If not, the monitors are those in C(ceph.conf).
          type: bool
        error:
          description: Why Ceph did not answer.
          type: str
        versions:
          description: Number of running daemons by version.
          type: dict
        health:
          description: C(status), such as V(HEALTH_OK), and C(checks), each with check, severity, summary, detail and muted.
          type: dict
        mons:
          description: Monitors, each with name, address and in_quorum.
          type: list
          elements: dict
        mgrs:
          description: Managers, each with name, state (V(active) or V(standby)) and host.
          type: list
          elements: dict
        mds:
          description: Metadata servers, each with name, state (such as V(up:active)) and host.
          type: list
          elements: dict
        rgw:
          description: Running object gateways, each with name and host.
          type: list
          elements: dict
        filesystems:
          description: File systems, each with name, metadata_pool, data_pools, max_mds, and the names of the active servers.
          type: list
          elements: dict
        osds:
          description:
            - OSDs, each with id, uuid, host (where it last ran), bucket (in the CRUSH map), up, in, destroyed, device_class,
              weight, devices (kernel names at its start), device_ids and address.
          type: list
          elements: dict
        pools:
          description: Pools, each with name, id, type, size, min_size, pg_num, pg_autoscale_mode and applications.
          type: list
          elements: dict
        pgs:
          description: Number of placement groups by state.
          type: dict
        flags:
          description: Flags that are set for all OSDs, such as V(noout).
          type: list
          elements: str
        stale_keys:
          description:
            - Each C(storage) whose key file at C(path) has a key that Ceph does not accept for its C(user).
            - C(renewable) says whether M(baremetal.proxmox.ceph_storage_keys) can replace it.
          returned: if there are any
          type: list
          elements: dict
          version_added: 0.8.0
        overridden:
          description: Settings of the monitors' database, with C(who) and C(name), that a C(section) of C(ceph.conf) overrides.
          returned: if there are any
          type: list
          elements: dict
          version_added: 0.8.0
        incomplete:
          description:
            - Incomplete daemons of this node by V(mon), V(mgr) and V(mds), each with name and what is C(missing).
            - M(baremetal.proxmox.ceph_mon), M(baremetal.proxmox.ceph_mgr) and M(baremetal.proxmox.ceph_mds) complete them.
          type: dict
    storage:
      description:
        - Storages of this node, each with C(storage), C(type), C(enabled), C(active), C(error), and C(encryption_key), the
          fingerprint of the key for backups.
        - Those on a backup server also have C(tested), whether a backup has worked with their present settings and keys, and
          C(master_key_error), why their master key must not be used, C(has_master_key), C(server) and C(datastore).
      type: list
      elements: dict
    zfs:
      description:
        - ZFS pools, each with C(pool), C(state) such as V(DEGRADED), C(scan) (the last scrub or resilver), C(errors) in the data,
          and C(disks), each with C(disk), C(state), the number of C(errors), and the C(reason) of a failure. With V(disks).
        - A pool with hot spares also has C(spares), with the same keys as C(disks).
      type: list
      elements: dict
    thin_pools:
      description: LVM-thin pools, each with C(pool) as V(GROUP/NAME), C(data_percent) and C(metadata_percent). With V(disks).
      type: list
      elements: dict
    failing_disks:
      description: Disks whose failure SMART predicts. With V(disks).
      type: list
      elements: str
    damaged_disks:
      description: Signs of wear or damage in the SMART data of the other disks, by disk. With V(disks), if any.
      type: dict
      version_added: 0.4.0
    silent_disks:
      description: Disks that sleep or have no SMART data. With V(disks), if any.
      type: list
      elements: str
      version_added: 0.4.0
    unread:
      description: What hangs or fails, by the reading C(smart) or C(thin-pools). With V(disks), if any.
      type: dict
      version_added: 0.4.0
    ha:
      description: HA resources, each with C(sid), C(node) and C(state), such as V(started), V(queued) or V(error).
      type: list
      elements: dict
    ha_managers:
      description:
        - HA managers, each with C(role) (V(master), or V(lrm) for a node's local resource manager), C(node), and C(state), such
          as V(active), V(idle) or V(old timestamp - dead?). With V(ha).
      type: list
      elements: dict
    ha_disarmed:
      description: Whether HA is disarmed, so that it recovers no guests. With V(ha).
      type: bool
    sdn:
      description: SDN zones, each with C(zone), C(status) (V(available), V(pending) or V(error)), and C(error).
      type: list
      elements: dict
    sdn_runtime:
      description:
        - What the node runs for SDN. Each entry has a C(kind) (V(bridge), V(tunnel), V(dhcp) or V(bgp)) and a C(state).
        - An entry of the kind V(frr) has an C(error) instead, if the BGP sessions cannot be read.
      returned: if the node has any of these
      type: list
      elements: dict
      version_added: 0.5.0
    replication:
      description:
        - Replication jobs of this node's guests, each with C(id), and C(error) and C(target) if the last run failed.
        - C(paused) is set for such a job while the recovery of a node holds it.
      type: list
      elements: dict
    guest_keys:
      description:
        - C(vmid) and C(host_key) (Ed25519, in the format of C(known_hosts)) of the guests in O(guests) that run on this node.
        - The node reads them in the containers themselves. VMs need the QEMU guest agent. The key is null if a guest does not
          reveal it.
      type: list
      elements: dict
    api:
      description:
        - C(fingerprint) (SHA-256) of the API certificate, whether the API C(answers), and the C(error) of a failed call.
        - C(backup_fingerprint) is that of a Proxmox Backup Server on this machine.
        - C(certificates) has the remaining validity of the node's certificates in days, by file name.
      type: dict
    readings:
      description:
        - Further data for the health checks, such as guests that have lost a volume. With V(health).
        - The form of the entries may change with any release.
      type: list
      elements: dict
      version_added: 0.6.0
    strays:
      description:
        - The guests that run here without their configuration, each with C(kind), C(vmid), C(pid), and the C(node) that has the
          configuration. With V(strays).
      type: list
      elements: dict
      version_added: 0.7.0
    initiators:
      description:
        - For each C(type) of storage on a SAN, the C(name) of this node there, and its C(storages). With V(initiators).
      type: list
      elements: dict
      version_added: 0.8.0
    private_paths:
      description:
        - The C(paths) of the files and directories that not all users may read, or that were not searched, and the targets of the
          symbolic C(links) to directories. With V(private_paths).
      type: dict
      version_added: 0.7.0
"""

import functools
import re
from collections.abc import Iterable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.apt import ceph_keys, enterprise, secure_boot
from ..module_utils.cluster.membership import await_quorum, cluster_info, corosync_status
from ..module_utils.cluster.root_keys import list_root_keys
from ..module_utils.core import errors
from ..module_utils.core.parsers import MIB
from ..module_utils.core.prepared import PreparedModule
from ..module_utils.guest_config.config import GuestConfig
from ..module_utils.hardware import bonds, firmware, nics
from ..module_utils.health import notify_worker
from ..module_utils.interfaces import networking
from ..module_utils.lease import losses, shutdown_record
from ..module_utils.lease.record import Record
from ..module_utils.machine import fstab
from ..module_utils.machine.machine import SERVICES, Machine, require_root
from ..module_utils.network.sdn import runtime as sdn_runtime

PARTS = [
    "host",
    "packages",
    "cluster",
    "ceph",
    "services",
    "storage",
    "disks",
    "ha",
    "sdn",
    "replication",
    "guest_keys",
    "api",
]
CALLS = {"storage", "disks", "ha", "sdn", "replication", "guest_keys", "api"}


def _maintenance(machine: Machine) -> dict[str, list[str]]:
    try:
        nodes = sorted(Record(machine).read().nodes)
    except errors.ProxmoxError:
        # the gate reports a record that cannot be read
        return {}
    return {"maintenance": nodes} if nodes else {}


def _memory(machine: Machine, guests: Iterable[str]) -> dict[str, int]:
    """In MiB. A template uses none."""
    found = re.search(r"^MemTotal: +(\d+) kB$", machine.read("/proc/meminfo") or "", re.MULTILINE)
    promised = 0
    for vmid in guests:
        files = (machine.read(f"/etc/pve/local/{kind}/{vmid}.conf") for kind in ("qemu-server", "lxc"))
        config = GuestConfig.from_file(next(filter(None, files), "")).current
        if not config.is_template:
            promised += config.memory // MIB
    return {"total": int(found[1]) // 1024 if found else 0, "promised": promised}


def main_info(module: AnsibleModule) -> dict[str, Any]:
    asked, machine = set(module.params["gather"]), Machine()
    if machine.has_proxmox:
        require_root()
    node: dict[str, Any] = {"hostname": machine.hostname, "proxmox": machine.proxmox()}
    node["python"] = machine.python(module.params["python"])
    if "host" in asked:
        missing = nics.missing(machine, nics.links(machine))
        node |= {
            **machine.host(),
            "watchdogs": firmware.watchdogs(machine),
            "secure_boot": secure_boot.enabled(machine),
            "missing_nics": list(missing.values()),
            "missing_nic_names": list(missing),
        }
        node |= {"bonds": states} if (states := bonds.states(machine)) else {}
    if repositories := enterprise.find_repositories(machine):
        node["enterprise"] = repositories
    if paths := module.params["mounts"]:
        node["mounts"] = fstab.states(machine, paths)
    if asked & {"host", "cluster"}:
        local = await_quorum(machine, module.params["quorum_timeout"])
        node["guests"] = local.own_guests
        node["memory"] = _memory(machine, [vmid for vmid, where in local.guests.items() if where == machine.hostname])
        if "cluster" in asked:
            node["cluster"] = cluster_info(local, *corosync_status(machine))
            if local.certificate_time is not None:
                node["certificate_names"] = machine.list_certificate_names()
            if rejoining := losses.list_rejoining(machine):
                node["cluster"]["rejoining"] = rejoining
            if root_keys := list_root_keys(machine, local.members):
                node["cluster"]["root_keys"] = root_keys
            node |= {"shutdown": True} if shutdown_record.is_open(machine) else {}
            node |= _maintenance(machine)
            node |= {"vmids": sorted(map(int, local.guests))} if local.guests else {}
    if "packages" in asked:
        node["packages"] = machine.packages(module.params["packages"])
        node["dpkg_unfinished"] = machine.dpkg_unfinished()
    if "services" in asked:
        units = machine.units(module.params["services"])
        node["services"] = {name: state for name, (state, _disabled) in units.items()}
        node["disabled"] = [name for name, (_state, disabled) in units.items() if disabled]
        if networking.UNIT in units and (repairs := networking.list_repairs(machine, units[networking.UNIT])):
            node["networking_repairs"] = repairs
        if worker := notify_worker.state(machine):
            node["notify_worker"] = worker
    if "ceph" in asked:
        node["ceph"] = _ceph(module, machine)
        node["ceph_key_rejected"] = bool(node["ceph"]["initialized"]) and ceph_keys.rejected(machine)
    if "sdn" in asked and (parts := sdn_runtime.as_result(machine)):
        node["sdn_runtime"] = parts
    if asked & CALLS:
        node |= _api(module, machine, asked & CALLS)
    definitions = node.pop("definitions", ())
    if "health" in asked:
        node |= _health(machine, node, definitions)
    if "strays" in asked and machine.has_proxmox:
        node["strays"] = _list_strays(machine)
    if "initiators" in asked and machine.has_proxmox:
        from ..module_utils.storage.initiators import list_initiators

        node["initiators"] = list_initiators(machine)
    if "private_paths" in asked:
        from ..module_utils.machine import private_paths

        node["private_paths"] = vars(private_paths.read(machine))
    return {"changed": False, "node": node}


def _health(machine: Machine, node: Any, definitions: Any) -> Any:
    from ..module_utils.health.sources import declared

    return declared.of_node(machine, node, definitions)


def _list_strays(machine: Machine) -> list[dict[str, Any]]:
    from ..module_utils.health.running_guests import list_stray_guests

    return [vars(guest) for guest in list_stray_guests(machine)]


def _ceph(module: AnsibleModule, machine: Machine) -> dict[str, Any]:
    from ..module_utils.ceph import info

    return info.gather(module, machine)


def _api(module: AnsibleModule, machine: Machine, asked: set[str]) -> dict[str, Any]:
    # Not at the top: the bare-machine part must not pay for the client, nor need its libraries
    from ..module_utils.api import disk_health, status
    from ..module_utils.health.guests import host_keys

    keys = functools.partial(host_keys.read, machine, module.params["guests"], module.warn)
    readers = {**status.READERS, "guest_keys": keys, "disks": functools.partial(disk_health.read, machine)}
    found = status.read_status(machine, {part: readers[part] for part in asked})
    losses.mark_paused(machine, found.get("replication", ()))
    return {name: part for name, part in found.items() if name != "api" or "api" in asked}


def main() -> None:
    module = PreparedModule(
        argument_spec={
            "gather": {
                "type": "list",
                "elements": "str",
                "choices": [*PARTS, "health", "strays", "initiators", "private_paths"],
                "default": PARTS,
            },
            "packages": {"type": "list", "elements": "str", "default": []},
            "services": {"type": "list", "elements": "str", "default": list(SERVICES)},
            "python": {"type": "list", "elements": "str", "default": []},
            "guests": {"type": "list", "elements": "int", "default": []},
            "mounts": {"type": "list", "elements": "str", "default": []},
            "quorum_timeout": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    errors.run(module, main_info)


if __name__ == "__main__":
    main()
