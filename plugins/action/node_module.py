# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible.plugins.action.normal import ActionModule as Normal

from ..plugin_utils.common.payloads import KeepsPayloads
from ..plugin_utils.common.runs import PartOfRun
from ..plugin_utils.common.untrusted_results import WithoutFacts


class ActionModule(WithoutFacts, PartOfRun, KeepsPayloads, Normal):
    """Runs the modules of this collection that have no action of their own (plugin_routing in meta/runtime.yml)."""
