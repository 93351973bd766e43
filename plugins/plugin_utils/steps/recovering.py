# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells a recovery from an ordinary run. No refusal may block a recovery."""

from __future__ import annotations

from .context import Host


def is_recovering(host: Host) -> bool:
    """Return whether the run brings back a lost site, node or server."""
    run = host.run
    if host.values.get("pbs_server_recover") and not run.variables.get("__pve_site"):
        return True
    # only the nodes take part in the play that decides this
    variables = run.variables
    if host.name not in run.nodes and run.nodes:
        variables = variables["hostvars"].raw_get(run.nodes[0])
    return bool(variables.get("__pve_builds"))
