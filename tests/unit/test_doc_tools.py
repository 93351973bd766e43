"""The generated tables of the READMEs, and the languages of the website's code blocks."""

import runpy
from pathlib import Path

import pytest

TOOLS = Path(__file__).parents[2] / "tools"
with_variables = runpy.run_path(str(TOOLS / "doc_tables.py"))["with_variables"]
MARK = '<!-- "make generate" writes this table: variables -->\n\n'


def test_a_stale_table_is_replaced_and_other_tables_are_kept():
    options = {
        "a": {"description": "V(x|y).", "required": True},
        "b": {"description": ["Mode.", "Defaults to O(a)."], "choices": ["x", "y"]},
        "c": {"description": "Switch.", "default": False},
    }
    assert with_variables(f"{MARK}| stale |\n\n| own |\n", "page", options).splitlines()[2:] == [
        "| Variable | Default | Description |",
        "|---|---|---|",
        r"| `a` | required | `x\|y`. |",
        "| `b` | `a` | Mode. One of `x`, `y`. |",
        "| `c` | `false` | Switch. |",
        "",
        "| own |",
    ]


@pytest.mark.parametrize(
    ("page", "error"), [("", "add the line"), (MARK + MARK.replace("variables", "gone"), "no table for gone")]
)
def test_a_missing_or_unknown_table_is_refused(page, error):
    with pytest.raises(SystemExit, match=f"page: {error}"):
        with_variables(page, "page", {})


def test_commands_and_inventories_are_highlighted_but_output_is_not():
    language = runpy.run_path(str(TOOLS / "site/code_blocks.py"))["language"]
    blocks = ["make demo", "# comment\npve_guests:\n", "- {name: nic0}", "[defaults]\n", "resources on pve1:"]
    assert [*map(language, blocks)] == ["bash", "yaml+jinja", "yaml+jinja", "ini", "text"]
