# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A DVD as a package source only stops a host whose installation would fail on it."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.preflight import server

from . import racks
from .test_findings import BARE


@pytest.mark.parametrize(
    ("installed", "hooks", "level"), [(False, False, "failures"), (False, True, "warnings"), (True, False, "warnings")]
)
def test_dvd_source_of_a_backup_server(installed, hooks, level):
    facts = racks.facts(1) | {"proxmox": BARE, "apt": {"cdrom_sources": ["/etc/apt/sources.list"]}}
    verdict = server.judge("pbs1", {"facts": facts}, {"devices": [], "hooks": hooks}, installed=installed)
    assert [one.path for one in getattr(verdict, level)] == ["apt_cdrom"]
