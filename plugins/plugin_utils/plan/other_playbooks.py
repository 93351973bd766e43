# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The phases that site.yml does not run. Only C(catalog.load_all) imports this file."""

from __future__ import annotations

from ..accept.phases import accept, accept_stages
from ..ceph.phases import ceph_upgrade
from ..gather.phases import gather, patch
from ..health.phases import history
from ..install.phases import install
from ..pbs.phases import backup_recovery
from ..recover.phases import recover, recover_ceph, recover_power, recover_report
from ..restore.phases import drill, restore
from ..shutdown.phases import power
from ..steps.model import list_phases
from ..upgrade.phases import upgrade
from . import updates

_FILES = (
    accept,
    accept_stages,
    backup_recovery,
    ceph_upgrade,
    drill,
    gather,
    history,
    install,
    patch,
    power,
    recover,
    recover_ceph,
    recover_power,
    recover_report,
    restore,
    upgrade,
    updates,
)
PHASES = list_phases(_FILES)
