# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All phases, and the steps that the plan has, in the order of site.yml."""

from __future__ import annotations

from . import (
    accept,
    accept_stages,
    alerts,
    backup,
    backup_recovery,
    backup_server,
    base,
    ceph,
    ceph_gateways,
    ceph_upgrade,
    certificate,
    cluster,
    drill,
    file_backup,
    firewall,
    gather,
    guest,
    guest_system,
    ha,
    history,
    hooks,
    host,
    install,
    machines,
    members,
    network,
    patch,
    power,
    preflight,
    qdevice,
    reboot,
    recover,
    resources,
    restore,
    sdn,
    security,
    server_certificate,
    server_guest,
    server_network,
    server_preflight,
    server_settings,
    storage,
    target_tests,
    upgrade,
    verify,
    verify_servers,
)
from .model import SITE_PLAYBOOK, Phase
from .order import ORDER

_FILES = (
    accept,
    accept_stages,
    alerts,
    backup,
    backup_recovery,
    backup_server,
    base,
    ceph,
    ceph_gateways,
    ceph_upgrade,
    certificate,
    cluster,
    drill,
    file_backup,
    firewall,
    gather,
    guest,
    guest_system,
    ha,
    history,
    host,
    install,
    machines,
    members,
    network,
    patch,
    power,
    preflight,
    qdevice,
    reboot,
    recover,
    resources,
    restore,
    sdn,
    security,
    server_certificate,
    server_guest,
    server_network,
    server_preflight,
    server_settings,
    storage,
    target_tests,
    upgrade,
    verify,
    verify_servers,
)
PHASES = [*(one for file in _FILES for one in vars(file).values() if isinstance(one, Phase)), *hooks.PHASES]
_COMPARED = {name: step for phase in PHASES if phase.compared for name, step in phase.steps.items()}

STEPS = {name: _COMPARED[name] for name in ORDER if name in _COMPARED}
# A step that ORDER lacks comes last, until "make generate" gives it its place or reports that site.yml has no task for it
STEPS |= {name: step for name, step in _COMPARED.items() if step.run_by == SITE_PLAYBOOK}
POSITION = {name: number for number, name in enumerate(STEPS)}
