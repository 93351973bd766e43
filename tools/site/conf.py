"""The website that `make docs` builds with Sphinx. Its start page is the README, its navigation is index.md."""

from __future__ import annotations

import gc
import re
import sys
from pathlib import Path
from typing import Any

from docutils import nodes

# It takes a third of the time, and a build ends before memory runs out
gc.disable()

project = "baremetal.proxmox"
html_title = "baremetal.<wbr>proxmox"
html_theme = "furo"
html_show_copyright = html_show_sphinx = html_copy_source = False
html_static_path = ["static"]
html_css_files = ["site.css"]
html_use_index = False
# A page opened as a file may not read the others
html_show_search_summary = False
# The tables of antsibull-docs in the colors of the theme, which has a light and a dark one
antsibull_ext_color_scheme = "none"
html_theme_options = {
    "light_css_variables": {
        "antsibull-table-background-header": "var(--color-background-secondary)",
        "antsibull-table-background-even": "var(--color-background-primary)",
        "antsibull-table-background-odd": "var(--color-background-primary)",
        "antsibull-table-border": "var(--color-background-border)",
        "antsibull-narrowtable-background": "var(--color-background-secondary)",
        **dict.fromkeys(
            [
                f"antsibull-option-{part}"
                for part in ("type", "elements", "version-added", "aliases", "default", "sample")
            ],
            "var(--color-foreground-muted)",
        ),
        "antsibull-option-required": "var(--color-problematic)",
    }
}

sys.path.append(str(Path(__file__).parent))
extensions = ["code_blocks", "myst_parser", "sphinx_antsibull_ext"]
include_patterns = [
    "index.md",
    "CONTRIBUTING.md",
    "docs/*.md",
    "docs/development/*.md",
    "docs/variables/*.md",
    "inventories/*.md",
    "reference/*.rst",
    "roles/*/README.md",
    "tests/contracts/README.md",
]
myst_heading_anchors = 3
highlight_language = "text"
nitpicky = True

ANSIBLE = "https://docs.ansible.com/ansible/latest"
# Labels that antsibull-docs uses for pages of Ansible's own documentation
LABELS = {
    "action_plugins": "plugins/action.html",
    "ansible_configuration_settings": "reference_appendices/config.html",
    "callback_plugins": "plugins/callback.html",
    "common_return_values": "reference_appendices/common_return_values.html",
}


def ansible_page(_app: Any, _env: Any, node: Any, content: Any) -> nodes.reference | None:
    """Sphinx would otherwise have to download Ansible's index of labels."""
    target = node["reftarget"]
    page = LABELS.get(target)
    if found := re.fullmatch(r"ansible_collections\.ansible\.builtin\.(\w+)", target):
        page = f"collections/ansible/builtin/{found[1]}.html"
    if target.startswith("ANSIBLE_"):
        page = f"reference_appendices/config.html#envvar-{target}"
    return nodes.reference("", "", content, refuri=f"{ANSIBLE}/{page}", internal=False) if page else None


def without_contents(_app: Any, _name: str, source: list[str]) -> None:
    """The theme shows the contents of a page beside it."""
    source[0] = re.sub(r"\.\. contents::\n   :local:\n   :depth: \d\n", "", source[0])


def setup(app: Any) -> None:
    app.connect("missing-reference", ansible_page)
    app.connect("source-read", without_contents)
