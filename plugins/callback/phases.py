# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: phases
type: stdout
short_description: Show one line per play, and below it only what changes or fails
version_added: 0.1.0
description:
  - Plays without changes that follow each other share one line, with their tags or else their names. Below the others are the
    changed resources or tasks, messages and errors. What several hosts have in common is shown once.
  - In a terminal, the last line shows the running task. Otherwise, a task that takes long is announced once. Both say how long it
    took the last time, which C(~/.ansible/baremetal_proxmox_seconds.json) remembers.
  - The verdict of C(plan.yml) is the last line.
  - With C(-v), the output is that of P(ansible.builtin.default#callback).
extends_documentation_fragment:
  - default_callback
  - result_format_callback
requirements:
  - Set C(stdout_callback) to V(baremetal.proxmox.phases) in C(ansible.cfg). AWX uses its own callback, see
    P(baremetal.proxmox.summary#callback).
"""

import atexit
import contextlib
import json
import os
import shutil
import sys
import textwrap
import threading
import time
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.plugins.callback.default import CallbackModule as Default

from ..plugin_utils.common import ledger
from ..plugin_utils.common.task_output import (
    Failures,
    TaskOutput,
    ends_loop,
    get_verdict,
    is_preview,
    names,
    only_asked,
    outcome,
    printable,
    title,
)
from ..plugin_utils.inventory.files import unreadable

# Seconds after which a running task is shown
LONG = {True: 1.0, False: 15.0}
# Seconds after which the duration of a task is remembered
MEMORABLE = 10
COLORS = {"ok": C.COLOR_OK, "changed": C.COLOR_CHANGED, "ended": None}
# By their tags, the plays that precede the phases
PREPARATIONS = {"validate": "inventory validation", "compare": "search for changes"}
INTERRUPTED = (
    "The run was interrupted. It may have made changes that are not shown above, and a step may still be running on a host.",
    "To see what was done and begun, run baremetal.proxmox.history. To complete the work, run this playbook again.",
)


def duration(seconds: float) -> str:
    minutes, rest = divmod(round(seconds), 60)
    if minutes:
        return f"{minutes} min {rest} s"
    return f"{rest} s" if rest >= 10 else f"{seconds:.1f} s"


def wrapped(text: str) -> str:
    """A line that is too long for the terminal, broken between words and indented."""
    if "\n" in text:
        return "\n".join(map(wrapped, text.split("\n")))
    width = shutil.get_terminal_size().columns
    if len(text) <= width:
        return text
    indent = " " * (len(text) - len(text.lstrip()) + 4)
    lines = textwrap.wrap(text, width, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)
    return "\n".join(lines)


def remembered(memory: Path) -> dict[str, float]:
    try:
        found = json.loads(memory.read_text())
        return {str(name): float(seconds) for name, seconds in found.items()}
    except (OSError, ValueError, TypeError, AttributeError):
        return {}


class Running(threading.Thread):
    """Shows the task that is running.

    It takes no lock and writes past Ansible's display: a process that Ansible forks meanwhile would inherit a lock that nobody
    releases.
    """

    def __init__(self, terminal: bool, memory: Path) -> None:
        super().__init__(daemon=True)
        self.terminal = terminal
        self.memory = memory
        # by the title of the task, in earlier runs and this one
        self.seconds = remembered(memory)
        self.task: tuple[str, float] | None = None
        # the last one that was shown
        self.told: tuple[str, float] | None = None
        self.ended = threading.Event()

    def run(self) -> None:
        while not self.ended.wait(0.5):
            task = self.task
            if task is None or time.monotonic() - task[1] < LONG[self.terminal]:
                continue
            told, self.told = self.told, task
            last = self.seconds.get(task[0], 0)
            if self.terminal:
                now = time.monotonic() - task[1]
                text = f"  {task[0]} ({duration(now)}{f' of about {duration(last)}' if last > now else ''})"
                width = shutil.get_terminal_size().columns - 1
                # whatever is printed next begins at the first column
                self._write(f"\r\x1b[K{text[:width]}\r")
            elif told != task:
                self._write(f"  {task[0]} ...{f' (about {duration(last)})' if last else ''}\n")

    def clear(self) -> None:
        task, self.task = self.task, None
        if task and time.monotonic() - task[1] >= MEMORABLE:
            self.seconds[task[0]] = round(time.monotonic() - task[1])
        if self.terminal and self.told:
            self.told = None
            self._write("\r\x1b[K")

    def end(self) -> None:
        self.ended.set()
        if self.seconds != remembered(self.memory):
            # it is only a convenience
            with contextlib.suppress(OSError):
                self.memory.write_text(json.dumps(self.seconds, indent=1))

    @staticmethod
    def _write(text: str) -> None:
        os.write(sys.stdout.fileno(), text.encode(errors="replace"))


class CallbackModule(Default):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "baremetal.proxmox.phases"

    def __init__(self) -> None:
        super().__init__()
        self.begin = self.phase_begin = time.monotonic()
        self.phase = ""
        self.heading = False
        # restore.yml leaves out the plays of site.yml
        self.left_out = False
        # plays without changes that are not shown yet: name, short name, seconds
        self.quiet: list[tuple[str, str, float]] = []
        self.state = "ok"
        # of plan.yml, until it is printed
        self.verdict = ""
        self.output, self.failures = TaskOutput(), Failures()
        # ansible-runner, and so AWX, keeps all that is written to its terminal
        terminal = sys.stdout.isatty() and "AWX_ISOLATED_DATA_DIR" not in os.environ
        memory = Path(C.config.get_config_value("ANSIBLE_HOME")) / "baremetal_proxmox_seconds.json"
        self.running = Running(terminal, memory)

    @property
    def verbose(self) -> bool:
        return bool(self._display.verbosity)

    @property
    def check(self) -> bool:
        return bool(context.CLIARGS.get("check"))

    # -- phases

    def v2_playbook_on_start(self, playbook: Any) -> None:
        # Ansible has no callback for Ctrl-C
        atexit.register(self._interrupted)
        for finding in unreadable(context.CLIARGS.get("inventory") or ()):
            self._display.error(str(finding), wrap_text=False)
        if self.verbose:
            super().v2_playbook_on_start(playbook)
        else:
            # one run can have several playbooks
            self.begin, self.left_out = time.monotonic(), False
            self.running = Running(self.running.terminal, self.running.memory)
            self.running.start()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        if self.verbose:
            super().v2_playbook_on_play_start(play)
            return
        self._end_phase()
        self._show_verdict()
        self._play = play
        self.phase, self.phase_begin = play.get_name().strip(), time.monotonic()

    def v2_playbook_on_no_hosts_matched(self) -> None:
        if self.verbose:
            super().v2_playbook_on_no_hosts_matched()
        else:
            self.phase = ""

    def _end_phase(self) -> None:
        self._flush()
        if self.phase:
            took = duration(time.monotonic() - self.phase_begin)
            if self.heading:
                state = "would change" if self.check and self.state == "changed" else self.state
                self._show(f"  {state} after {took}", COLORS[self.state])
            elif not self.left_out:
                self.quiet.append((self.phase, self._short_name(), time.monotonic() - self.phase_begin))
        self.phase, self.heading, self.state = "", False, "ok"

    def _short_name(self) -> str:
        """A play that a tag selects is called by that tag."""
        if own := self._play.vars.get("__pve_title"):
            return str(own)
        tags = sorted(set(self._play.tags) - {"always"})
        return str(PREPARATIONS.get(tags[0], tags[0])) if len(tags) == 1 else self.phase

    def _show_quiet(self) -> None:
        plays, self.quiet = self.quiet, []
        if plays:
            label = ", ".join(dict.fromkeys(short for _name, short, _seconds in plays)) if plays[1:] else plays[0][0]
            self._show(f"{label}: ok ({duration(sum(seconds for *_names, seconds in plays))})", C.COLOR_OK)

    # -- tasks

    def _task_start(self, task: Any, prefix: str | None = None) -> None:
        if self.verbose:
            super()._task_start(task, prefix)
            return
        self._flush()
        self.running.task = (title(task), time.monotonic())

    def v2_runner_on_ok(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_on_ok(result)
            return
        self._warn(result)
        if not ends_loop(result):
            self._ok(result)

    def v2_runner_item_on_ok(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_item_on_ok(result)
        else:
            self._ok(result)
            if "progress" in result.result:
                # items that take long are shown as they end
                running = self.running.task
                self._flush()
                self.running.task = running

    def _ok(self, result: Any) -> None:
        if result.result.get("changed") and not is_preview(result):
            self.state = "changed" if self.state == "ok" else self.state
        self.verdict = get_verdict(result) or self.verdict
        self.output.add(self.host_label(result), result)

    def _warn(self, result: Any) -> None:
        if C.ACTION_WARNINGS:
            self.output.take_warnings(self.host_label(result), result)
        # deprecations
        self._handle_warnings(result.result)

    def v2_runner_on_skipped(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_on_skipped(result)
        elif "__pve_builds" in str(result.result.get("false_condition")):
            self.left_out = True

    def v2_runner_item_on_skipped(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_item_on_skipped(result)

    def v2_playbook_on_include(self, included_file: Any) -> None:
        if self.verbose:
            super().v2_playbook_on_include(included_file)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if self.verbose:
            super().v2_runner_on_failed(result, ignore_errors)
        elif not ends_loop(result):
            self._failed(result, "ignored" if ignore_errors else "failed")

    def v2_runner_item_on_failed(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_item_on_failed(result)
        elif not (only_asked(result) or is_preview(result)):
            self._failed(result, "failed")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_on_unreachable(result)
        elif not only_asked(result):
            self._failed(result, "unreachable")

    def v2_runner_retry(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_retry(result)

    def _failed(self, result: Any, state: str) -> None:
        if state != "failed" and is_preview(result):
            return
        told = result.result
        if "censored" in told:
            # this has the message without the secrets
            self._handle_exception(told)
        self._warn(result)
        # a rescue may follow, so only the end of the run tells whether it failed
        self.state = "ended"
        self._show_results()
        self._show_all(self.failures.add(self.host_label(result), result, state), C.COLOR_ERROR)

    def v2_on_file_diff(self, result: Any) -> None:
        if is_preview(result):
            return
        told = result.result
        rows = told["results"] if result.task.loop and "results" in told else [told]
        if not self.verbose and any(one.get("changed") and one.get("diff") for one in rows):
            self._flush()
            self._heading()
            # which would print it otherwise
            self._last_task_banner = result.task._uuid
        super().v2_on_file_diff(result)

    # -- output

    def _flush(self) -> None:
        """Prints what the hosts had in common once."""
        self._show_results()
        self._show_all(self.failures.repeated(), C.COLOR_ERROR)
        self.failures = Failures()

    def _show_results(self) -> None:
        self.running.clear()
        output, self.output = self.output, TaskOutput()
        for warning in output.warnings():
            self._display.warning(warning)
        self._show_all(output.changes(), C.COLOR_CHANGED)
        self._show_all(line for line in output.messages() if not self.verdict or line != self.verdict)

    def _show_all(self, lines: Iterable[str], color: str | None = None) -> None:
        for line in lines:
            self._heading()
            self._show(f"  {printable(line)}", color)

    def _heading(self) -> None:
        if not self.heading:
            self._show_quiet()
            self._show(self.phase)
            self.heading = True

    def _show(self, text: str, color: str | None = None) -> None:
        self._display.display(wrapped(text) if self.running.terminal else text, color=color)

    def _show_verdict(self) -> None:
        verdict, self.verdict = self.verdict, ""
        if verdict:
            self._show(printable(verdict))

    def _interrupted(self) -> None:
        self._flush()
        if ledger.get(ledger.STARTED):
            for line in INTERRUPTED:
                self._show(line, C.COLOR_WARN)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        atexit.unregister(self._interrupted)
        if self.verbose:
            super().v2_playbook_on_stats(stats)
            return
        self._end_phase()
        self._show_quiet()
        self.running.end()
        word, hosts = outcome(stats, check=self.check)
        took = duration(time.monotonic() - self.begin)
        if hosts:
            self._show(f"{word} after {took}: {names(hosts)}", C.COLOR_ERROR if word == "Failed" else C.COLOR_CHANGED)
        else:
            self._show(f"{word} ({took})", C.COLOR_OK)
        self._show_verdict()
