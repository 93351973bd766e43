# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The host networks of the nodes. Applying SDN also activates their pending changes (PVE/API2/Network.pm of pve-manager)."""

from __future__ import annotations

from ..api.connection import Api
from ..api.session import Unapplied
from ..core.errors import ApiError, ConnectionLost, InputError
from ..view.cluster import ClusterView


def addresses(api: Api, node: str) -> set[str]:
    found = set()
    for row in api.get(f"/nodes/{node}/network"):
        found |= {row[key] for key in ("address", "address6") if row.get(key)}
    return found


def refuse_pending(api: Api, done: str = "Nothing was changed.") -> None:
    """Raise InputError unless every node that will reload its network confirms that it has no pending changes."""
    pending = []
    for node in ClusterView(api).nodes.online:
        try:
            interfaces = api.get(f"/nodes/{node}/network")
        except (ApiError, ConnectionLost) as error:
            if "hostname lookup" in error.message:
                # Proxmox has no address of that node, so it cannot reload it either
                continue
            raise InputError(
                f"{node}: cannot check for unapplied network changes before applying SDN ({error.message}). {done}",
                hint="Check pveproxy on that node.",
            ) from error
        if isinstance(interfaces, Unapplied):
            pending.append(node)
    if pending:
        raise InputError(
            f"{', '.join(pending)}: unapplied network configuration in /etc/network/interfaces.new, which applying SDN"
            f" would activate without a rollback. {done}",
            hint="Apply or revert the pending changes in the web interface first.",
        )
