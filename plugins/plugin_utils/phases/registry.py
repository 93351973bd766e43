# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The phases of site.yml, and the steps that the plan has, in their order."""

from __future__ import annotations

from . import (
    alerts,
    backup,
    backup_server,
    base,
    ceph,
    ceph_gateways,
    certificate,
    cluster,
    file_backup,
    firewall,
    guest,
    guest_system,
    ha,
    hooks,
    host,
    machines,
    members,
    network,
    preflight,
    qdevice,
    reboot,
    resources,
    sdn,
    security,
    server_certificate,
    server_guest,
    server_network,
    server_preflight,
    server_settings,
    storage,
    target_tests,
    verify,
    verify_servers,
)
from .model import SITE_PLAYBOOK, list_phases
from .order import ORDER

_FILES = (
    alerts,
    backup,
    backup_server,
    base,
    ceph,
    ceph_gateways,
    certificate,
    cluster,
    file_backup,
    firewall,
    guest,
    guest_system,
    ha,
    host,
    machines,
    members,
    network,
    preflight,
    qdevice,
    reboot,
    resources,
    sdn,
    security,
    server_certificate,
    server_guest,
    server_network,
    server_preflight,
    server_settings,
    storage,
    target_tests,
    verify,
    verify_servers,
)
PHASES = [*list_phases(_FILES), *hooks.PHASES]
_COMPARED = {name: step for phase in PHASES if phase.compared for name, step in phase.steps.items()}

STEPS = {name: _COMPARED[name] for name in ORDER if name in _COMPARED}
# A step that ORDER lacks comes last, until "make generate" gives it its place or reports that site.yml has no task for it
STEPS |= {name: step for name, step in _COMPARED.items() if step.run_by == SITE_PLAYBOOK}
POSITION = {name: number for number, name in enumerate(STEPS)}
