# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The work on each node before and after SDN is applied. The step resources.cluster applies it."""

from __future__ import annotations

from ....module_utils.sdn.objects import TABLES
from ....module_utils.sdn.options import NodeSdnOptions
from ...inventory.values import arguments
from ...steps import health_policy
from ...steps.context import Host
from ...steps.model import Call, Phase, Work

PHASE = Phase("sdn", title="resources")
# By the first word of a subject in the plan: that of an SDN object, and of "the SDN configuration"
_APPLIES = ("resources.cluster sdn", "resources.cluster the")


def _is_managed(host: Host) -> bool:
    return any(table.variable in host.values for table in TABLES.values())


@PHASE.step("node_sdn", leaf=True, after=_APPLIES)
def prepare(host: Host) -> Work:
    if _is_managed(host):
        has_dhcp = any(zone.get("dhcp") for zone in host.values.get("pve_sdn_zones", ()))
        yield Call(arguments(NodeSdnOptions, dhcp=has_dhcp))


@PHASE.step("node_sdn", part_of="sdn.prepare", checkable=False)
def finish(host: Host) -> Work:
    """It follows the firewall, which may have to let BGP in first. A peer that is down must not hold up a restore."""
    if host.answer("sdn.prepare").get("unreachable"):
        return
    if _is_managed(host) and not host.run.settled("sdn.prepare", "sdn.prepare"):
        is_restoring = bool(host.run.variables.get("__pve_before_guests"))
        yield Call(arguments(NodeSdnOptions, verify=not is_restoring, known=health_policy.known(host)), ())
