# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The text of a patch for C(git apply)."""

from __future__ import annotations

import difflib
import json
import os
import re
from collections.abc import Sequence
from pathlib import Path

from .editor import Editor

START = "diff --git "


def root(files: Sequence[Path]) -> Path:
    """Return the directory in which the patch applies. Git takes its paths from the top of a repository."""
    common = Path(os.path.commonpath([file.parent for file in files]))
    for directory in (common, *common.parents):
        if (directory / ".git").exists():
            return directory
    return Path.cwd() if common.is_relative_to(Path.cwd()) else common


def diff(editor: Editor, top: Path) -> str:
    name = editor.document.path.relative_to(top)
    old, new = _quoted(f"a/{name}"), _quoted(f"b/{name}")
    # Git needs one line of context
    context = 1 if editor.secret_spans else 3
    lines = difflib.unified_diff(_lines(editor.document.text), _lines(editor.result()), old, new, n=context)
    body = "".join(line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n" for line in lines)
    return f"{START}{old} {new}\n{body}" if body else ""


def shows_secret(editor: Editor, patch: str) -> bool:
    secret = {line for start, end in editor.secret_spans for line in _lines(editor.document.text[start:end])}
    return any(line.strip() in patch for line in secret if line.strip())


def _lines(text: str) -> list[str]:
    """For Git, only a line feed ends a line."""
    return re.findall(r"[^\n]*\n|[^\n]+", text)


def _quoted(name: str) -> str:
    return json.dumps(name, ensure_ascii=False) if re.search(r'[\s"\\]', name) else name
