# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewalls of the entries of C(pve_guests), and whether those of C(pve_guest_firewalls) have a guest."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ....module_utils.firewall.guest import GuestFirewall
from ....module_utils.resources.exclusion import POOLS, TAGS
from ...inventory.guest_keys import KINDS, VARIABLE
from ...inventory.inventory import Host, Inventory
from ...inventory.resources import judge
from ..all_entries import Described
from ..firewalls import vmid_of

LIST = GuestFirewall.variable
# Further variables that decide the findings
USED = ("pve_guest_state", GuestFirewall.state_variable, TAGS, POOLS)


def judged(inventory: Inventory, host: Host, described: Described) -> Iterator[Finding]:
    own = {one.entry.key: one.entry.firewall for one in described.systems if one.entry.firewall is not None}
    short = replace(host, values={**host.values, LIST: [{"vmid": vmid, **one} for vmid, one in own.items()]})
    for finding in judge(inventory, short, GuestFirewall(), "merged") if own else ():
        vmid, _bracket, option = finding.path.partition("[")[2].partition("]")
        # that of the guest has its own finding
        if option != ".vmid":
            yield replace(finding, path=f"{VARIABLE}[{described.names.get(vmid, vmid)}].firewall{option}")
    lists = (host.get(one.variable, ()) for one in KINDS.values())
    guests = {*described.names, *(vmid_of(one) for some in lists for one in some if isinstance(one, Mapping))}
    # only the cluster knows which guests are excluded
    removes_unlisted = host.get("pve_guest_state") == "overridden" and not (host.get(TAGS) or host.get(POOLS))
    for vmid in (vmid_of(one) for one in host.get(LIST, ()) if isinstance(one, Mapping)):
        if vmid in own:
            hint = "Remove one of them. firewall: null cancels that of pve_guest_defaults"
            yield Finding(f"{VARIABLE}[{described.names[vmid]}].firewall", f"{vmid} is also in {LIST}", hint)
        elif removes_unlisted and vmid not in guests and not described.findings:
            problem = "this guest is not listed, so pve_guest_state: overridden removes it"
            yield Finding(f"{LIST}[{vmid}]", problem, "List the guest, or remove its firewall from the inventory")
