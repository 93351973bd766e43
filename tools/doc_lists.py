"""The generated lists of steps, health checks and playbooks in the documentation."""

from __future__ import annotations

import importlib
import inspect
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import site_order
from generated import PLUGINS, ROOT

Row = tuple[str, ...]
_CONSUMERS = {"report": "the report", "verify": "`verify.yml`", "watch": "the health monitor"}


def steps(role: Path) -> Iterator[Row]:
    """Name, module and file of each step that the tasks of a role name."""
    known = importlib.import_module(f"{PLUGINS}.plugin_utils.plan.catalog").load_all().steps
    for name in site_order.steps_of_role(role):
        step = known[name]
        source = Path(inspect.getfile(step.decide)).resolve().relative_to(ROOT / "plugins/plugin_utils")
        yield f"`{name}`", f"`{step.module}`" if step.module else "none: it only checks", f"`{source}`"


def checks() -> Iterator[Row]:
    for row in importlib.import_module(f"{PLUGINS}.module_utils.health.table").TABLE:
        pattern = re.sub(r"\{(\w+)\}", lambda name: name[1].upper(), row.pattern)
        causes = dict.fromkeys(f"`{one.partition('/')[0]}`" for one in row.explained_by)
        advice = re.sub(r"(?<!\w)'(.+?)'", r"`\1`", row.advice)
        yield (
            f"`{pattern}`",
            row.title.format(limit=row.limit),
            row.severity.value,
            advice,
            ", ".join(causes),
            _use(row),
        )


def _use(row: Any) -> str:
    """Say how often the watch makes a check, and who leaves it out."""
    without = [consumer.value for consumer in row.left_out]
    parts = []
    if "watch" not in without:
        parts.append("Every interval" if row.rounds == 1 else f"Every {row.rounds} intervals")
        if row.quiet.name != "NEVER":
            parts.append(f"Alerts are normally suppressed {row.quiet.value}")
    if without:
        consumers = " or ".join(_CONSUMERS[name] for name in without)
        parts += [f"Not checked by {consumers}", *dict.fromkeys(row.left_out.values())]
    return ". ".join(parts)
