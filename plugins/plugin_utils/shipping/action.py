# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets an action send a bundle in the place of its module."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase

from ...module_utils.ceph.connection import OTHER_PYTHON, PYTHON
from ..common.progress import ShowsProgress
from ..common.runs import PartOfRun
from ..common.turns import TakesTurns
from ..common.untrusted_results import WithoutFacts
from ..history.actions import Recorded
from ..steps.context import Data
from . import bundle
from .launcher import BUNDLE, NOT_UNPACKED


class SendsBundle(ActionBase):
    _bundle: Data | None = None
    _needs_other_python = False

    def send_only(self, module: str, files: Mapping[str, str], *, keep_bytecode: bool) -> None:
        """Without this call, Ansible sends the module with all that it could import."""
        launcher = bundle.write_launcher(Path(constants.DEFAULT_LOCAL_TMP, "launcher"))
        self._shared_loader_obj.module_loader.add_directory(str(launcher.parent))
        self._bundle = bundle.pack(module, files, keep_bytecode=keep_bytecode)

    def _configure_module(self, module_name: str, module_args: Data, task_vars: Data) -> Any:
        """The arguments are complete by now, so the module has its usual name in messages and in the journal."""
        if self._bundle and module_name == self._task.action:
            module_name, module_args = f"ansible.legacy.{bundle.LAUNCHER}", {**module_args, BUNDLE: self._bundle}
        if self._needs_other_python:
            task_vars = _with_python(task_vars, PYTHON)
        return super()._configure_module(module_name, module_args, task_vars)

    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        result = super()._execute_module(*args, **kwargs)
        if self._bundle and result.get(OTHER_PYTHON):
            self._needs_other_python = True
            result = super()._execute_module(*args, **kwargs)
        if self._bundle and result.get(NOT_UNPACKED):
            self._bundle = None
            result = super()._execute_module(*args, **kwargs)
        return dict(result)


def _with_python(variables: Data, path: str) -> Data:
    python = {"ansible_python_interpreter": path}
    delegated = {host: {**own, **python} for host, own in variables.get("ansible_delegated_vars", {}).items()}
    return {**variables, **python, "ansible_delegated_vars": delegated}


class RunsOwnModule(WithoutFacts, Recorded, ShowsProgress, TakesTurns, PartOfRun, SendsBundle):
    """The base of the action C(node_module). C(step) imports it before Ansible forks, so that no worker compiles it."""
