# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The text of a patch for C(git apply)."""

from __future__ import annotations

import difflib
import json
import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from .document import Kept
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
    """Raises C(Kept) if the patch would show a secret, although the editor has refused the edits next to one."""
    document = editor.document
    name = document.path.relative_to(top)
    old_name, new_name = _quoted(f"a/{name}"), _quoted(f"b/{name}")
    old, new = _lines(document.text), _lines(editor.result())
    if old == new:
        return ""
    if editor.secret_spans:
        lines = [f"--- {old_name}\n", f"+++ {new_name}\n", *_narrow_hunks(editor, old, new)]
    else:
        lines = list(difflib.unified_diff(old, new, old_name, new_name))
    body = "".join(line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n" for line in lines)
    return f"{START}{old_name} {new_name}\n{body}"


def _narrow_hunks(editor: Editor, old: Sequence[str], new: Sequence[str]) -> Iterator[str]:
    """Git needs one line of context after a change, but none before it (apply_one_fragment in apply.c)."""
    secret = _secret_lines(editor)
    shown_until = 0
    for action, start, end, new_start, new_end in difflib.SequenceMatcher(None, old, new).get_opcodes():
        if action == "equal":
            continue
        before = old[start - 1 : start] if start > shown_until and start - 1 not in secret else []
        after = old[end : end + 1]
        shown_until = end + len(after)
        if not secret.isdisjoint(range(start, shown_until)):
            raise Kept(f"{editor.document.path}:{start + 1}", "the patch would show an unencrypted secret")
        context = len(before) + len(after)
        old_range = f"{start - len(before) + 1},{end - start + context}"
        new_range = f"{new_start - len(before) + 1},{new_end - new_start + context}"
        yield f"@@ -{old_range} +{new_range} @@\n"
        for sign, lines in ((" ", before), ("-", old[start:end]), ("+", new[new_start:new_end]), (" ", after)):
            yield from (sign + line for line in lines)


def _secret_lines(editor: Editor) -> set[int]:
    """Return their positions in the list of lines."""
    found: set[int] = set()
    for start, end in editor.secret_spans:
        found.update(range(editor.document.line_number(start) - 1, editor.document.line_number(end - 1)))
    return found


def _lines(text: str) -> list[str]:
    """For Git, only a line feed ends a line."""
    return re.findall(r"[^\n]*\n|[^\n]+", text)


def _quoted(name: str) -> str:
    return json.dumps(name, ensure_ascii=False) if re.search(r'[\s"\\]', name) else name
