"""Tells whether the code that a long test uses has changed since an earlier version of the checkout.

A playbook can reach any part of the collection and of the rack, so every file counts, except for those in ONLY_IF_USED.
"""

from __future__ import annotations

import fnmatch
import os
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

from affected import Project

# These count for a test that imports or names them, through any number of helpers. A star also matches slashes.
ONLY_IF_USED = (
    "*.md",
    ".ci/*",
    ".github/*",
    "changelogs/*",
    "docs/*",
    "rehearsal/long_tests/*",
    "rehearsal/tests/*",
    "tests/*.py",
    "tests/baseline.sh",
    "tests/inventories/*",
    "tests/official/*",
    "tests/sanity/*",
    "tests/stored/*",
    "tests/unit/*",
    "tools/*.py",
    "tools/site/*",
    "tools/untyped.txt",
)
# But for these, which a program reads or runs
ALWAYS = ("plugins/*", "rehearsal/src/*", "tests/rack/*")
# Files that a helper runs without naming each
RUNS = {"tests/acceptance/contracts_on_rack.py": "tests/contracts/*.py"}
# It names files that it does not use
THIS_FILE = "tests/used_code.py"
# With these variables, the same code tests something else
SETTINGS = ("RACK_BACKEND", "RACK_PROXMOX", "RACK_PROXMOX_REPOSITORY", "RACK_RELEASE", "RACK_REUSE", "SERVICES_SKIP")


def settings() -> dict[str, str]:
    return {name: os.environ[name] for name in SETTINGS if os.environ.get(name)}


def matches(file: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatch(file, pattern) for pattern in patterns)


class Checkout:
    """The git checkout that a directory is part of."""

    def __init__(self, directory: Path) -> None:
        top = subprocess.check_output(["git", "rev-parse", "--show-toplevel"], cwd=directory, text=True)
        self.root = Path(top.strip())

    def git(self, *words: str, **environment: str) -> str:
        return subprocess.check_output(["git", *words], cwd=self.root, env=os.environ | environment, text=True).strip()

    def has(self, name: str, kind: str) -> bool:
        """Whether git knows this commit or tree. In time, it drops a tree that was never committed."""
        try:
            self.git("rev-parse", "--verify", "--quiet", f"{name}^{{{kind}}}")
        except subprocess.CalledProcessError:
            return False
        return True

    def commit(self) -> str:
        return self.git("rev-parse", "HEAD")

    def commits_from(self, first: str) -> list[str]:
        return [self.git("rev-parse", f"{first}^{{commit}}"), *self.git("rev-list", f"{first}..HEAD").split()]

    def tree(self) -> str:
        """Identifies the code, with the changes that are not committed."""
        with tempfile.TemporaryDirectory() as directory:
            index = f"{directory}/index"
            self.git("read-tree", "HEAD", GIT_INDEX_FILE=index)
            self.git("add", "--all", GIT_INDEX_FILE=index)
            return self.git("write-tree", GIT_INDEX_FILE=index)

    def changes(self, user: Path, before: str, after: str) -> list[str]:
        """Return the files that differ between two trees or commits, and count for the Python file C(user)."""
        changed = self._names("diff-tree", before, after)
        if not changed:
            return []
        project = Project(self.root, [*self._names("ls-tree", after), *changed])
        used = _used(project, user.resolve().relative_to(self.root))
        return [file for file in changed if file in used or _counts_for_all(file)]

    def _names(self, command: str, *trees: str) -> list[str]:
        return self.git(command, "-r", "-z", "--name-only", *trees).split("\0")[:-1]


def _counts_for_all(file: str) -> bool:
    return matches(file, ALWAYS) or not matches(file, ONLY_IF_USED)


def _used(project: Project, user: Path) -> set[str]:
    found: set[str] = set()
    waiting = {str(user), *(str(directory / "conftest.py") for directory in user.parents)}
    while waiting:
        file = waiting.pop()
        found.add(file)
        if file != THIS_FILE and not _counts_for_all(file):
            waiting |= _needs(project, file) - found
    return found


def _needs(project: Project, file: str) -> set[str]:
    try:
        needed = project.needs(file)
    except SyntaxError:
        # pytest will report it
        return project.files
    # A page counts by its own path, and not as a part of a role or of a pattern
    for page in fnmatch.filter(needed, "*.md"):
        if page not in (project.root / file).read_text():
            needed.remove(page)
    if file in RUNS:
        needed.update(fnmatch.filter(project.files, RUNS[file]))
    return needed
