# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What SDN needs on each node beyond the API: working DHCP servers, no outdated NAT rules, and a check of the result."""

from __future__ import annotations

import os
from collections.abc import Iterator

from ansible.module_utils.basic import AnsibleModule

from ...core import wording
from ...core.effects import INTERRUPTS, Declared
from ...core.errors import CliError, ProxmoxError
from ...core.reader import require_reader
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...health.sdn import require_working
from ...machine.commands import SYSTEMCTL
from ...machine.machine import Machine
from ...network.sdn import dnsmasq, nat, runtime
from ..options import NodeSdnOptions


class NodeSdn(Operation):
    module = "node_sdn"
    options = NodeSdnOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(NodeSdnOptions, module.params)
        machine = Machine()
        # a play may reach the API with api_host from any machine
        if not machine.has_proxmox:
            return {"changed": False, "changes": []}
        if os.geteuid() != 0:
            module.warn(f"{machine.hostname}: SDN is not checked on this node, which requires root. Set become: true.")
            return {"changed": False, "changes": []}
        changes = [*self._dhcp(module, machine, options), *self._nat(module, machine)]
        result = {"changed": bool(changes), "changes": changes}
        if options.verify and not module.check_mode:
            try:
                require_working(machine, options.known, options.timeout, module.warn)
            except ProxmoxError as error:
                error.fields.update(result)
                raise
        return {**result, "diff": {"prepared": "\n".join(map(str, wording.changes_in(result)))}}

    def _dhcp(self, module: AnsibleModule, machine: Machine, options: NodeSdnOptions) -> Iterator[Declared]:
        servers = list(runtime.dhcp_servers(machine))
        if (servers or options.dhcp) and dnsmasq.is_unused_default(machine):
            if not module.check_mode:
                machine.cli.run(dnsmasq.DISABLE)
            yield wording.item("disable", "dnsmasq.service")
        for server in servers:
            if server.state not in ("inactive", "failed"):
                continue
            unit = f"dnsmasq@{server.zone}"
            try:
                if not module.check_mode:
                    machine.cli.run(SYSTEMCTL, verb="start", units=[unit])
            except CliError:
                # the next SDN change may be the repair, so this must not stop it
                module.warn(f"{machine.hostname}: {unit} does not start. Read 'journalctl -u {unit}'.")
                continue
            yield wording.item("start", unit)

    def _nat(self, module: AnsibleModule, machine: Machine) -> Iterator[Declared]:
        for rule in nat.outdated(machine):
            if not module.check_mode:
                require_reader()
                nat.remove(machine, rule)
            yield wording.item("remove", f"the NAT rule of {rule.subnet}", [INTERRUPTS])
        for rule in nat.unexplained(machine):
            module.warn(
                f"{machine.hostname}: the subnet {rule.subnet} has snat off, but a NAT rule for it is still active. Unless"
                f" the rule is your own, remove each copy with '{' '.join(rule.removal.words)}'."
            )
        if not module.check_mode:
            nat.remember(machine)

    documentation = """
short_description: Prepare a node for SDN, and check that SDN works on it
description:
  - Run this module on every node before and after M(baremetal.proxmox.sdn).
  - If a zone has DHCP, it disables Debian's default C(dnsmasq.service), and starts the DHCP servers of the zones.
  - It removes the NAT rules that SDN had during the previous run of this module and no longer has. Proxmox leaves them active.
extends_documentation_fragment: [baremetal.proxmox.node, baremetal.proxmox.internal]
notes:
  - A default C(dnsmasq.service) that has a configuration is left alone.
  - The module does nothing on a machine without Proxmox VE.
"""
    examples = """
- name: Prepare the nodes for a zone with DHCP
  baremetal.proxmox.node_sdn:
    dhcp: true

- name: Check the nodes after SDN was applied
  baremetal.proxmox.node_sdn:
    verify: true
"""
    returns = """
changes:
  description: The changes, each with C(action) and C(item).
  returned: success
  type: list
  elements: dict
  sample: [{action: disable, item: dnsmasq.service}]
"""
