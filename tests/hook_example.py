"""The hook that docs/hooks.md shows."""

from __future__ import annotations

from pathlib import Path

PAGE = Path(__file__).parents[1] / "docs/hooks.md"
SERVER = "192.0.2.40"


def example(server: str = SERVER) -> str:
    return PAGE.read_text().partition("```yaml\n")[2].partition("```")[0].replace(SERVER, server)
