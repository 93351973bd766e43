"""Answers of real programs, by the contract test that got them. `pytest --real --record` writes them."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

FOLDER = Path(__file__).with_name("recorded")


@dataclass(frozen=True)
class Answer:
    """`text` has both stdout and stderr if the caller reads them together."""

    command: str
    rc: int
    text: str
    stderr: str = ""


def answers(program: str, case: str) -> list[Answer]:
    rows = json.loads((FOLDER / f"{program}.json").read_text())[case]
    return [Answer(row["command"], row["rc"], "".join(row["text"]), "".join(row.get("stderr", ()))) for row in rows]


def recorded(program: str, case: str, words: str = "") -> Answer:
    """Return the first answer that the test `test_CASE` got to a command with these words."""
    return next(one for one in answers(program, case) if words in one.command)


def save(program: str, case: str, given: list[Answer]) -> None:
    path = FOLDER / f"{program}.json"
    cases = json.loads(path.read_text()) if path.exists() else {}
    cases[case] = [
        {"command": one.command, "rc": one.rc, "text": one.text.splitlines(keepends=True)}
        | ({"stderr": one.stderr.splitlines(keepends=True)} if one.stderr else {})
        for one in given
    ]
    path.write_text(json.dumps(dict(sorted(cases.items())), indent=1) + "\n")
