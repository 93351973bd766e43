# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Entries of pve_guests as the items of modules."""

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.site import Site
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.stages import Wanted, stages


def stages_of(guests, state="merged", firewalls=(), created=None, ready=None, **site):
    return stages(Wanted(guests, Site(**site), state, firewalls, ()), created, ready)
