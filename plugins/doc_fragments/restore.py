# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options: {}
notes:
  - The module is refused while another run holds the cluster, see M(baremetal.proxmox.cluster_gate).
  - It first removes or completes what an interrupted restore or drill has left, and nothing else.
"""
