# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings of the inventory that verify.yml, the watch and the report share."""

from __future__ import annotations

from ...module_utils.definitions.changes import refuse
from ...module_utils.health.known import mistakes
from .context import Host, cached

KNOWN = "pve_verify_known"


@cached
def known(host: Host) -> dict[str, str]:
    """Return the accepted problems of all machines: whichever of them judges a problem has to know."""
    others = [*host.run.nodes, *host.run.servers] if "groups" in host.run.variables else []
    found: dict[str, str] = {}
    for name in dict.fromkeys([*others, host.name]):
        found.update(host.run.host(name).values.get(KNOWN) or {})
    refuse([one.inside(KNOWN) for one in mistakes(found)])
    return found
