"""A Sphinx extension that highlights indented code blocks, for which Markdown cannot name a language."""

from __future__ import annotations

import re

from docutils import nodes
from sphinx.application import Sphinx

# By the first line that is no comment. Anything else is the output of a command.
LANGUAGES = {
    "bash": r"(/usr/|ansible[ -]|antsibull|proxmox-|pve[a-z]+ |qm)|(cat|ceph|cp|curl|export|git|make|pct|pip|python3|ssh|umask) ",
    "yaml+jinja": r"(- )?\{?[a-z][\w.]*:(\s|$)",
    "ini": r"\[[a-z]+\]$",
}


def language(code: str) -> str:
    first = next((line for line in map(str.strip, code.splitlines()) if not line.startswith("#")), "")
    return next((name for name, start in LANGUAGES.items() if re.match(start, first)), "text")


def highlight(app: Sphinx, page: nodes.document) -> None:
    if not app.env.docname.startswith("reference/"):
        for block in page.findall(nodes.literal_block):
            if block.get("language") in (None, "none", "default"):
                block["language"] = language(block.astext())


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("doctree-read", highlight)
    return {"parallel_read_safe": True}
