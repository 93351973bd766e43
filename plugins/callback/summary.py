# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: aggregate
short_description: End a job of AWX with its changes, messages and errors
version_added: 0.4.0
description:
  - AWX lists every task, but not what it has changed, and cuts long messages. After the recap, this callback shows the warnings,
    and then for each play what P(baremetal.proxmox.phases#callback) shows in a shell. Its events are so small that none is cut.
  - It prints nothing outside of AWX and C(ansible-runner).
requirements:
  - Add V(baremetal.proxmox.summary) to C(callbacks_enabled) in the C(ansible.cfg) of the project.
"""

import os
import textwrap
from collections.abc import Sequence
from typing import Any

from ansible import context
from ansible.plugins.callback import CallbackBase

from ..plugin_utils.common import awx, task_output
from ..plugin_utils.common.task_output import Failures, TaskOutput

# Only a line that might not fit into an event is broken
_WIDTH = 800


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "baremetal.proxmox.summary"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        # ansible-runner builds its own callback on that one
        shown_anyway = os.environ.get("ORIGINAL_STDOUT_CALLBACK") == "baremetal.proxmox.phases"
        self.disabled = shown_anyway or not awx.has_events({})
        self.output, self.failures = TaskOutput(), Failures()
        # the name of the play, until it has a line
        self.heading = ""
        self.lines: list[str] = []
        self.warnings: list[str] = []
        # of the running task
        self.errors: list[str] = []

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._end_task()
        self.heading = play.get_name().strip()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        self._end_task()

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        self._end_task()

    def v2_runner_on_ok(self, result: Any) -> None:
        self.output.take_warnings(self.host_label(result), result)
        if not task_output.ends_loop(result):
            self.output.add(self.host_label(result), result)

    def v2_runner_item_on_ok(self, result: Any) -> None:
        self.output.add(self.host_label(result), result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._failed(result, "ignored" if ignore_errors else "failed")

    def v2_runner_item_on_failed(self, result: Any) -> None:
        self._failed(result, "failed")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._failed(result, "unreachable")

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._end_task()
        word, hosts = task_output.outcome(stats, check=bool(context.CLIARGS.get("check")))
        warnings = [f"Warning: {text}" for text in dict.fromkeys(self.warnings)]
        self._show([*warnings, *self.lines, f"{word}: {task_output.names(hosts)}" if hosts else word])
        # one run can have several playbooks
        self.lines, self.warnings = [], []

    def _failed(self, result: Any, state: str) -> None:
        self.output.take_warnings(self.host_label(result), result)
        if task_output.ends_loop(result) or task_output.only_asked(result) or task_output.is_preview(result):
            return
        if result.task.action == task_output.VALIDATION:
            self.errors += result.result.get("errors", ())
        self.errors += self.failures.add(self.host_label(result), result, state)

    def _end_task(self) -> None:
        lines = [*self.output.changes(), *self.output.messages(), *self.errors, *self.failures.repeated()]
        if lines and self.heading:
            self.lines.append(self.heading)
            self.heading = ""
        self.lines += [f"  {line}" for line in lines]
        self.warnings += self.output.warnings()
        self.output, self.failures, self.errors = TaskOutput(), Failures(), []

    def _show(self, lines: Sequence[str]) -> None:
        """Each call of the display is an event."""
        short = []
        for line in lines:
            short += textwrap.wrap(
                task_output.printable(line), _WIDTH, subsequent_indent=" " * 6, break_on_hyphens=False
            )
        self._display.banner("SUMMARY")
        for message in awx.events(short):
            self._display.display("\n".join(message))
