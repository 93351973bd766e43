# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_fault)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...cluster.membership import read_membership
from ...core import wording
from ...core.errors import InputError
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...lease.identity import Run
from ...lease.lock import held
from ...lease.record import Record
from ...machine.machine import Machine
from ...network.ping import Target
from .. import echo, link_faults, probes, reset, scratch_pool
from ..options import FaultOptions

_STEPS = {"member": "network", "corosync": "network", "reset": "reboot"}


def _require_consent(module: AnsibleModule, machine: Machine, options: FaultOptions) -> None:
    step = _STEPS[options.fault]
    name = read_membership(machine).name or machine.hostname
    if options.confirm != name:
        raise InputError(f"confirm: expected the name of the cluster, {name}.")
    entered = Record(machine).read().steps.get(machine.hostname)
    if not module.check_mode and not (entered and (entered.run, entered.kind) == (Run.current().id, step)):
        raise InputError("This run has not passed the gate.", hint=f"Use cluster_gate with step: {step} first.")


def _with_pool(ceph: Ceph | None) -> Ceph | None:
    return ceph if ceph and scratch_pool.exists(ceph) else None


class AcceptFault(OnCluster):
    module = "accept_fault"
    options = FaultOptions
    relations = {"required_if": [("fault", "member", ["nic"]), ("fault", "corosync", ["link"])]}

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        options = read_options(FaultOptions, module.params)
        _require_consent(module, machine, options)
        if options.fault == "reset":
            if not options.with_guests:
                reset.require_spare(api, machine, machine.hostname)
            if not module.check_mode:
                reset.trigger(machine)
            return _result("reset", machine.hostname)
        if options.fault == "member":
            fault = link_faults.of_member(machine, options.nic or "")
        else:
            fault = link_faults.of_corosync(machine, options.link or 0)
        if module.check_mode:
            return _result("interrupt", fault.title)
        attempts = {"cluster": probes.cluster(machine)}
        if options.peers:
            attempts["traffic"] = probes.traffic([Target(one.source, one.address) for one in options.peers])
        elif asked := options.echo:
            attempts["traffic"] = echo.Asker(asked.run, asked.bond, asked.vlan)
        if pooled := _with_pool(ceph):
            attempts["ceph"] = probes.storage(pooled, machine.hostname)
        with held(machine, "acceptance"):
            return {**_result("interrupt", fault.title), **link_faults.test(machine, fault, attempts, options.hold)}

    documentation = """
short_description: Take a link of a node down for a moment, or reset the node
description:
  - Measures how long traffic, writes to C(/etc/pve), and writes to the pool of M(baremetal.proxmox.accept_pool) pause.
  - A link is only taken down if the others work. A timer on the node brings it back, even if the run is killed.
  - The run has to pass M(baremetal.proxmox.cluster_gate) on this node first, with the step V(network) or V(reboot).
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Take a member of the bond down
  baremetal.proxmox.accept_fault:
    fault: member
    nic: eno2
    confirm: prod
    peers: [{source: 203.0.113.11, address: 203.0.113.12}]
"""
    returns = """
changes:
  description: The fault.
  returned: success
  type: list
  elements: dict
outages:
  description: The longest pause in seconds of C(traffic), C(cluster) and C(ceph). Null for what did not work without the link.
  returned: for a link, except in check mode
  type: dict
unmeasured:
  description: The probes that did not work before the fault.
  returned: for a link, except in check mode
  type: list
  elements: str
returned:
  description: Whether the link is in use again.
  returned: for a link, except in check mode
  type: bool
"""


def _result(action: str, what: str) -> Result:
    return {"changed": True, "changes": [wording.item(action, what)], "diff": {"prepared": f"{action} {what}\n"}}
