"""What the tasks of a playbook have returned."""

from __future__ import annotations

import json
import re
from typing import Any

from site_under_test import Run

SUCCESS = re.compile(r"^(?:ok|changed): \[[^\]]*\].*? => (?=\{)", re.MULTILINE)


def returned(run: Run, key: str) -> list[Any]:
    """The items under this key in the results of all tasks that succeeded. Only a run with -v shows them."""
    results = [json.JSONDecoder().raw_decode(run.output, match.end())[0] for match in SUCCESS.finditer(run.output)]
    assert results, run.output
    return [item for result in results for item in result.get(key) or ()]


def assert_unchanged(run: Run) -> None:
    assert set(run.changed.values()) == {0}, run.output
