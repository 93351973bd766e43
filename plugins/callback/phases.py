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
    changed resources or tasks, messages and errors.
  - In a terminal, the last line shows the running task. Otherwise, a task that takes long is announced once. Both say how long it
    took the last time, which C(~/.ansible/baremetal_proxmox_seconds.json) remembers.
  - With C(-v), the output is that of P(ansible.builtin.default#callback).
extends_documentation_fragment:
  - default_callback
  - result_format_callback
requirements:
  - Set C(stdout_callback) to V(baremetal.proxmox.phases) in C(ansible.cfg). For AWX and C(ansible-runner), set the environment
    variable C(ANSIBLE_STDOUT_CALLBACK) instead.
"""

import contextlib
import json
import os
import re
import shutil
import sys
import textwrap
import threading
import time
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.plugins.callback.default import CallbackModule as Default

from ..module_utils.core import wording
from ..plugin_utils.validation.files import unreadable

# Seconds after which a running task is shown
LONG = {True: 1.0, False: 15.0}
# Seconds after which the duration of a task is remembered
MEMORABLE = 10
# Hosts that are listed by name
SHOWN = 8
COLORS = {"ok": C.COLOR_OK, "changed": C.COLOR_CHANGED, "ended": None}
DEBUG = ("debug", "ansible.builtin.debug")
STEP = "baremetal.proxmox.step"
_FILTER = re.compile(r"^.*The filter plugin 'baremetal\.proxmox\.\w+' failed: ")


def duration(seconds: float) -> str:
    minutes, rest = divmod(round(seconds), 60)
    if minutes:
        return f"{minutes} min {rest} s"
    return f"{rest} s" if rest >= 10 else f"{seconds:.1f} s"


def title(task: Any) -> str:
    """The name of a task without its role."""
    return str(task.get_name()).rpartition(" : ")[2].strip()


def names(hosts: Iterable[str]) -> str:
    known = sorted(set(hosts))
    return ", ".join(known[:SHOWN]) + (f" and {len(known) - SHOWN} more" if len(known) > SHOWN else "")


def wrapped(text: str) -> str:
    """A line that is too long for the terminal, broken between words and indented."""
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


def _task(result: Any) -> Any:
    """The public names exist since ansible-core 2.19."""
    return result.task if hasattr(result, "task") else result._task


def _result(result: Any) -> Any:
    return result.result if hasattr(result, "result") else result._result


def _only_asked(result: Any) -> bool:
    """Whether a host has not answered a step that does without it. If that matters, a later task says so."""
    task = _task(result)
    asks = task.action == STEP and str(task.args.get("name")).endswith(("compare.read", ".others"))
    return bool(asks and _result(result).get("unreachable"))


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
        # hosts by what happened on them, whether it is a change, and how often the result has had this line before
        self.lines: dict[tuple[str, bool, int], list[str]] = {}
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
                tags = sorted(set(self._play.tags) - {"always"})
                short = self._play.vars.get("__pve_title") or (tags[0] if len(tags) == 1 else self.phase)
                self.quiet.append((self.phase, str(short), time.monotonic() - self.phase_begin))
        self.phase, self.heading, self.state = "", False, "ok"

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
        told = _result(result)
        self._handle_warnings(told)
        if _task(result).loop and "results" in told:
            return
        self._ok(result, told)

    def v2_runner_item_on_ok(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_item_on_ok(result)
        else:
            self._ok(result, _result(result))
            if "progress" in _result(result):
                # items that take long are shown as they end
                running = self.running.task
                self._flush()
                self.running.task = running

    def _ok(self, result: Any, told: Mapping[str, Any]) -> None:
        task = _task(result)
        if task.action in DEBUG and "msg" in told:
            message = told["msg"]
            lines = [str(line) for line in (message if isinstance(message, list) else str(message).splitlines())]
        elif task.action == STEP and "done" in told:
            lines = [f"{line} ({told['progress']})" if "progress" in told else line for line in told["done"]]
        else:
            lines = wording.done(told) or [title(task)]
        if told.get("changed"):
            self.state = "changed" if self.state == "ok" else self.state
        if told.get("changed") or task.action in DEBUG:
            seen: Counter[str] = Counter()
            for line in lines:
                hosts = self.lines.setdefault((line, bool(told.get("changed")), seen[line]), [])
                hosts.append(self.host_label(result))
                seen[line] += 1
        for note in told.get("notes", ()) if task.action in (STEP, "baremetal.proxmox.validate_inventory") else ():
            self.lines.setdefault((str(note), False, 0), [])

    def v2_runner_on_skipped(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_on_skipped(result)
        elif "__pve_builds" in str(_result(result).get("false_condition")):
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
        elif not (_task(result).loop and "results" in _result(result)):
            self._failed(result, "ignored" if ignore_errors else "failed")

    def v2_runner_item_on_failed(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_item_on_failed(result)
        elif not _only_asked(result):
            self._failed(result, "failed")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_on_unreachable(result)
        elif not _only_asked(result):
            self._failed(result, "unreachable")

    def v2_runner_retry(self, result: Any) -> None:
        if self.verbose:
            super().v2_runner_retry(result)

    def _failed(self, result: Any, state: str) -> None:
        """All that helps: the message, and the output of a command."""
        told = _result(result)
        message = told.get("msg") or told.get("censored") or "no message"
        if "censored" in told and hasattr(self, "_handle_exception"):
            # since ansible-core 2.19, this has the message without the secrets
            self._handle_exception(told)
        # Ansible puts where it was in front of what our filters say
        lines: Sequence[Any] = message if isinstance(message, list) else _FILTER.sub("", str(message)).splitlines()
        # over a terminal, both are in stdout
        output = told.get("stderr") or told.get("module_stderr") or (told.get("stdout") if told.get("rc") else "")
        lines = [*lines, *str(output or "").splitlines()[-10:]]
        self._handle_warnings(told)
        # a rescue may follow, so only the end of the run tells whether it failed
        self.state = "ended"
        self._flush()
        self._heading()
        self._show(f"  {state}  {self.host_label(result)}: {title(_task(result))}", C.COLOR_ERROR)
        for line in lines:
            self._show(f"    {line}", C.COLOR_ERROR)

    def v2_on_file_diff(self, result: Any) -> None:
        told = _result(result)
        rows = told["results"] if _task(result).loop and "results" in told else [told]
        if not self.verbose and any(one.get("changed") and one.get("diff") for one in rows):
            self._flush()
            self._heading()
            # which would print it otherwise
            self._last_task_banner = _task(result)._uuid
        super().v2_on_file_diff(result)

    # -- output

    def _flush(self) -> None:
        """Prints what the hosts had in common once."""
        self.running.clear()
        lines, self.lines = self.lines, {}
        for (line, changed, _count), hosts in lines.items():
            self._heading()
            self._show(f"  {names(hosts)}: {line}" if changed else f"  {line}", C.COLOR_CHANGED if changed else None)

    def _heading(self) -> None:
        if not self.heading:
            self._show_quiet()
            self._show(self.phase)
            self.heading = True

    def _show(self, text: str, color: str | None = None) -> None:
        self._display.display(wrapped(text) if self.running.terminal else text, color=color)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        if self.verbose:
            super().v2_playbook_on_stats(stats)
            return
        self._end_phase()
        self._show_quiet()
        self.running.end()
        hosts = {host: stats.summarize(host) for host in sorted(stats.processed)}
        bad = [host for host, one in hosts.items() if one["failures"] or one["unreachable"]]
        touched = [host for host, one in hosts.items() if one["changed"]]
        took = duration(time.monotonic() - self.begin)
        if bad:
            self._show(f"Failed after {took}: {names(bad)}", C.COLOR_ERROR)
        elif touched:
            self._show(f"{'Would change' if self.check else 'Changed'} after {took}: {names(touched)}", C.COLOR_CHANGED)
        else:
            self._show(f"Nothing was changed ({took})", C.COLOR_OK)
