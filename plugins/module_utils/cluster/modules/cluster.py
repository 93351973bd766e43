# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster)."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...core import errors
from ...core.effects import Change, Declared
from ...core.wait import Deadline
from ...definitions.operation import Operation, Result
from ...definitions.option import as_arguments, read_options
from ...machine.machine import Machine, require_root
from ..join import Enrollment
from ..membership import Membership, read_membership
from ..options import ClusterOptions
from ..peer import Connections, find_peer
from ..plan import Action, ClusterSettings, index_links


def _result(
    wanted: ClusterSettings,
    step: Action,
    before: Membership,
    after: Membership,
    *,
    changed: bool,
    members: list[str],
) -> dict[str, Any]:
    conf = after.known_conf
    nodes = sorted({*(conf.nodes if conf else members), *([after.hostname] if step is not Action.NONE else [])})
    result = {
        "changed": changed,
        "cluster": {
            "name": wanted.name,
            "node": after.hostname,
            "nodeid": conf.nodes[after.hostname].nodeid if conf and after.listed else None,
            "action": step.value,
            "nodes": nodes,
            "quorate": after.quorate,
        },
        "diff": {
            "before": _view(before, sorted(before.known_conf.nodes) if before.known_conf else []),
            "after": {"cluster": wanted.name, "nodes": nodes, "ready": True} if changed else _view(before, nodes),
        },
    }
    if step is Action.NONE:
        return Declared(result)
    links = [f"corosync link {number} on {link.address}" for number, link in sorted(wanted.links.items())]
    return Declared(result, Change(step.value, f"cluster {wanted.name}", summary=", ".join(links)))


def _view(local: Membership, nodes: list[str]) -> dict[str, Any]:
    return {"cluster": local.name, "nodes": nodes, "ready": local.online and local.unfinished is None}


class Cluster(Operation):
    module = "cluster"
    options = ClusterOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(ClusterOptions, module.params)
        require_root()
        machine, api = Machine(), Connections()
        wanted = ClusterSettings(
            options.name, index_links(options.links), options.votes, options.nodeid, options.rejoin
        )
        before = read_membership(machine)
        if not machine.has_proxmox and not module.check_mode:
            raise errors.NotInstalled(f"{machine.hostname}: Proxmox VE is not installed.")
        given = options.peer
        undefined = given is not None and not given.address
        if module.check_mode and (undefined or not machine.has_proxmox):
            reason = f"it has not contacted the cluster '{wanted.name}'" if given else "Proxmox VE is not installed yet"
            module.warn(f"{machine.hostname}: this is a prediction, because {reason}.")
            return _result(wanted, Action.JOIN if given else Action.CREATE, before, before, changed=True, members=[])
        if undefined:
            raise errors.InputError("peer: address is required.")
        peer = find_peer(as_arguments(given), machine, api) if given else None
        run = Enrollment(machine, api, wanted, peer, Deadline(options.timeout))
        step, after = run.predict() if module.check_mode else run.run()
        if options.members and (others := sorted(set(after.members) - set(options.members))):
            run.warnings.append(f"The cluster '{wanted.name}' has unexpected nodes: {', '.join(others)}.")
        for warning in run.warnings:
            module.warn(warning)
        return _result(wanted, step, before, after, changed=run.changed, members=list(peer.conf.nodes) if peer else [])

    documentation = """
short_description: Create a Proxmox VE cluster or join a node to it
description:
  - Without O(peer), creates the cluster with this node as its first member. With O(peer), joins this node to the cluster of that
    member.
  - Returns when the node is operational. C(/etc/pve) is writable, the cluster has quorum, the API accepts new tickets and
    presents its new certificate, and all online members see this node online.
  - Existing members are not changed. If corosync or the cluster file system is stopped, the module starts it.
  - The next run completes a create or join that was interrupted, even by a power failure.
  - Join one node at a time. Proxmox VE 8.4 and 9 can lose nodes if several join in parallel.
notes:
  - Before any change, the module verifies the identity of the cluster. It fails if this node or the peer belongs to another
    cluster, by name or by corosync's key, if the cluster has removed this node, or if this node has guests, whose configuration
    a join would replace.
  - If the cluster lists an offline node of the same name, the module has to tell whether it is this machine. It accepts a join
    that this machine has started (recorded in C(/var/lib/baremetal-proxmox)), the cluster's key, or a node that never completed
    a join. Otherwise it fails, and the old node has to be removed manually.
  - Links, votes and node IDs of a running cluster are not changed. If they differ from the options, the module fails.
    M(baremetal.proxmox.cluster_links) changes the links.
  - C(pvecm) continues if the module is killed or times out. The next run waits for it.
extends_documentation_fragment:
  - baremetal.proxmox.node
seealso:
  - module: baremetal.proxmox.cluster_join_info
  - module: baremetal.proxmox.node_info
"""
    examples = """
- name: Create a cluster with two links
  baremetal.proxmox.cluster:
    name: prod
    links:
      - {number: 0, address: 10.98.0.11}
      - {number: 1, address: 10.99.0.11}

- name: Join the cluster with the result of cluster_join_info
  baremetal.proxmox.cluster:
    name: prod
    links:
      - {number: 0, address: 10.98.0.12}
      - {number: 1, address: 10.99.0.12}
    peer: "{{ info.join }}"

- name: Join with the root password
  baremetal.proxmox.cluster:
    name: prod
    peer:
      address: 10.99.0.11
      fingerprint: "{{ fingerprint }}"
      password: "{{ root_password }}"
"""
    returns = """
cluster:
  description: The resulting state of the cluster, as seen by this node.
  returned: success
  type: dict
  contains:
    name:
      description: Name of the cluster.
      type: str
    node:
      description: Name of this node.
      type: str
    nodeid:
      description: Corosync node ID of this node, null if unknown.
      type: int
    action:
      description:
        - The action, V(none), V(create), V(join), V(enter) (the last part of an interrupted join), or V(finish) (completed an
          interrupted operation, or started a stopped member).
      type: str
    nodes:
      description: Names of all nodes.
      type: list
      elements: str
    quorate:
      description: Whether the cluster has quorum.
      type: bool
"""
