# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The external vote of a cluster with an even number of nodes."""

from __future__ import annotations

import base64

from ...module_utils.core.effects import DESTROYS, Change
from . import cluster, members
from .context import Data, Host
from .model import Call, Phase, Work

PHASE = Phase("qdevice")


@PHASE.decision
def server(host: Host) -> str:
    name = str(host.values.get("pve_cluster_qdevice", ""))
    return "" if name in host.run.postponed else name


@PHASE.decision
def needed(host: Host) -> bool:
    return bool(server(host)) and len(host.values["pve_cluster_members"]) % 2 == 0


def _key(answer: Data) -> list[str]:
    """Type, key and comment. One line, whatever the host has answered."""
    return base64.b64decode(answer.get("content", "")).decode().strip().partition("\n")[0].split()


@PHASE.step("packages", part_of="qdevice.vote")
def client_package(_host: Host) -> Work:
    yield Call({"name": ["corosync-qdevice"]}, ())


@PHASE.step("packages", part_of="qdevice.vote")
def server_package(_host: Host) -> Work:
    yield Call({"name": ["corosync-qnetd"]}, ())


@PHASE.step("ansible.builtin.slurp", reads=True, checkable=False)
def node_key(_host: Host) -> Work:
    """Before the cluster exists, there is none."""
    yield Call({"src": "/root/.ssh/id_rsa.pub"})


@PHASE.step("ansible.builtin.lineinfile", part_of="qdevice.vote", checkable=False)
def login(host: Host) -> Work:
    """'pvecm qdevice setup' logs in there."""
    line = " ".join(_key(host.answer("qdevice.node_key")))
    yield Call({"path": "/root/.ssh/authorized_keys", "line": line, "create": True, "mode": "0600"}, ())


@PHASE.step("ansible.builtin.slurp", reads=True, checkable=False)
def server_key(_host: Host) -> Work:
    yield Call({"src": "/etc/ssh/ssh_host_ed25519_key.pub"})


@PHASE.step("ansible.builtin.known_hosts", part_of="qdevice.vote", checkable=False)
def trust(host: Host) -> Work:
    address = host.values["pve_cluster_qdevice_address"]
    key = _key(host.answer("qdevice.server_key"))[:2]
    yield Call({"path": "/root/.ssh/known_hosts", "name": address, "key": " ".join([address, *key])}, ())


def _has_unregistered_node(host: Host) -> bool:
    """Such as one that has got a new boot disk."""
    for name in host.run.nodes:
        device = host.run.host(name).node.get("cluster", {}).get("qdevice")
        if device and device["state"] == "NR":
            return True
    return False


@PHASE.step("cluster_qdevice", once=True, leaf=True)
def vote(host: Host) -> Work:
    # Proxmox VE only changes it while all nodes are online
    if not server(host) or set(members.list_absent(host)) & set(host.run.nodes):
        return
    planning, address = host.run.planning, host.values["pve_cluster_qdevice_address"]
    found = host.node["cluster"]["qdevice"] if planning else None
    if needed(host):
        # a join removes it first
        votes_here = found and found["state"].startswith("A,V") and found["address"] == address
        if not votes_here or cluster.joiners(host) or _has_unregistered_node(host):
            yield Call({"address": address}, [Change("set up", "the QDevice", new={"address": address})])
    elif not planning or (found and not cluster.joiners(host)):
        yield Call({"state": "absent"}, [Change("remove", "the QDevice", (DESTROYS,))])
