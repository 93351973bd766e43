"""The documentation as data: its code blocks, and the commands in it."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).parents[2]
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("roles/*/README.md")])
_INDENTED = re.compile(r"(?m)(?:^    .*\n(?:\n+(?=    ))?)+")
_INLINE = re.compile(r"`([^`\n]+)`")


def blocks(page: Path) -> list[str]:
    """Code blocks, also those in lists."""
    return [textwrap.dedent(block) for block in _INDENTED.findall(page.read_text())]


def commands(page: Path, *programs: str) -> Iterator[str]:
    """Calls of these programs, in code blocks and in the text."""
    lines = "".join(blocks(page)).splitlines()
    for line in [*lines, *_INLINE.findall(page.read_text())]:
        for command in re.sub(r"\s+#.*", "", line).split(" && "):
            program, _space, rest = command.partition(" ")
            if program in programs and rest:
                yield command
