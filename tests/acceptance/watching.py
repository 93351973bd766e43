"""What the tasks of a playbook have returned, and how far it has come."""

from __future__ import annotations

import json
import re
import subprocess
from typing import Any

from site_under_test import TASK, Run

SUCCESS = re.compile(r"^(?:ok|changed): \[[^\]]*\].*? => (?=\{)", re.MULTILINE)


def returned(run: Run, key: str) -> list[Any]:
    """The items under this key in the results of all tasks that succeeded. Only a run with -v shows them."""
    results = [json.JSONDecoder().raw_decode(run.output, match.end())[0] for match in SUCCESS.finditer(run.output)]
    assert results, run.output
    return [item for result in results for item in result.get(key) or ()]


def until_task(process: subprocess.Popen[str], name: str) -> Run:
    """The run up to the start of a task. Fails if it ends without that task."""
    assert process.stdout
    output = ""
    for line in process.stdout:
        output += line
        if (task := TASK.match(line)) and task[1].rpartition(" : ")[2] == name:
            return Run(0, output)
    raise AssertionError(f"The task '{name}' never came:\n{output}")


def assert_unchanged(run: Run) -> None:
    assert set(run.changed.values()) == {0}, run.output
