"""The manual lists every file, unit and account that has the collection's name, and no others."""

import re
from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import records

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/terraform.md").read_text().partition("## What the collection leaves behind")[2]
# With its directory, if the code has the whole path
NAME = re.compile(r"(/[\w./-]*/)?([\w.-]*baremetal-[\w.-]*\w)")
# A lock, a volume group's name during an inspection, and a progress file: they end with their task
SHORT_LIVED = {"baremetal-shared-lvm", "baremetal-inspect", "baremetal-proxmox-progress"}


def names_in_code():
    """Return each directory and name. Some modules keep their records in a directory that is named after their subject."""
    found = {("", f"baremetal-proxmox-{subject}") for subject in records._FORMATS}
    for file in ROOT.glob("plugins/*_utils/**/*.py"):
        found.update(NAME.findall(file.read_text()))
    return found


def test_the_page_lists_each_name_in_the_code():
    missing = []
    for directory, name in sorted(names_in_code()):
        if directory.startswith("/run/") or name in SHORT_LIVED:
            continue
        if name not in PAGE or directory.rstrip("/") not in PAGE:
            missing.append(directory + name)
    assert missing == [], "Add these to docs/terraform.md"


def test_the_code_has_each_name_on_the_page():
    known = {name for _directory, name in names_in_code()}
    listed = {re.sub(r"(-NAME)?\.timer$", "", name) for _directory, name in NAME.findall(PAGE)}
    # the code fills in the name of an interface
    assert {name for name in listed - known if "NAME" not in name} == set()
