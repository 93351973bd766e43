# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Imports the code of a step before Ansible forks for its task. Otherwise, each worker would compile it again."""

from __future__ import annotations

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.task_output import STEP


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "baremetal_proxmox_imports"
    CALLBACK_NEEDS_ENABLED = False

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        if task.action == STEP:
            # validate.yml has no step, and does without the phases
            from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import catalog

            catalog.load_for(str(task.args.get("name")))
