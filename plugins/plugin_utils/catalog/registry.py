# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The phases of site.yml, and the steps that the plan has, in their order."""

from __future__ import annotations

from ..alerts.phases import alerts, target_tests
from ..backups.phases import backup, file_backup
from ..ceph.phases import ceph, ceph_gateways
from ..certificates.phases import certificate
from ..cluster.phases import cluster, qdevice
from ..firewall.phases import firewall
from ..guests.phases import guest
from ..ha.phases import ha
from ..health.phases import verify, verify_servers
from ..hooks.phases import hooks
from ..host.phases import base, guest_system, host, machines, reboot
from ..network.phases import network
from ..pbs.phases import (
    backup_server,
    server_certificate,
    server_guest,
    server_network,
    server_preflight,
    server_settings,
)
from ..preflight.phases import preflight
from ..resources.phases import resources
from ..sdn.phases import sdn
from ..security.phases import security
from ..steps import members
from ..steps.model import SITE_PLAYBOOK, list_phases
from ..storage.phases import storage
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
