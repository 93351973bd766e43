# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replaces or leaves out what a twin cannot rehearse, and lists each difference.

Nothing here repairs an inventory: what would fail on new machines of the real rack is left to fail on the twin.
"""

from __future__ import annotations

from pve_rehearsal.rehearsal.model import Host, Replaced, Setting
from pve_rehearsal.rehearsal.replacements import (
    backups,
    ceph,
    guest_systems,
    guests,
    images,
    machines,
    netbox,
    references,
    repositories,
    services,
    site,
    storages,
)
from pve_rehearsal.rehearsal.replacements.draft import Draft

# Each step sees the result of those before it
STEPS = {
    "pve": (
        repositories.node,
        machines.preflight,
        machines.kernel,
        machines.bridges,
        machines.read_timeout,
        machines.timeouts,
        machines.watch,
        machines.cluster,
        services.replace,
        site.replace,
        ceph.replace,
        netbox.replace,
        guests.replace,
        images.replace,
        guest_systems.replace,
        backups.storages,
        storages.replace,
        references.replace,
    ),
    "pbs": (repositories.backup_server, machines.read_timeout, backups.server, site.replace),
}


def replace(hosts: list[Host], setting: Setting) -> Replaced:
    """Return the variables that differ on the twin. None stands for a variable that is not set."""
    drafts = [Draft(host, hosts, setting) for host in hosts if host.group in STEPS]
    for draft in drafts:
        for step in (one for group in draft.host.groups for one in STEPS[group]):
            step(draft)
    return Replaced(
        {draft.host.name: draft.changed for draft in drafts if draft.changed},
        list(dict.fromkeys(note for draft in drafts for note in draft.notes)),
    )
