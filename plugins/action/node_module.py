# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

from ansible.plugins.action.normal import ActionModule as Normal

from ..plugin_utils.shipping.action import RunsOwnModule


class ActionModule(RunsOwnModule, Normal):
    """Runs the modules of this collection that have no action of their own (plugin_routing in meta/runtime.yml)."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        # Mitogen cannot load most of the modules, and replaces the method that the base classes extend
        if self._execute_module.__module__.startswith("ansible_mitogen."):
            self._display.warning(
                "The modules of baremetal.proxmox do not support Mitogen. Set `strategy: linear` for this play."
            )
        return dict(super().run(tmp, task_vars))
