"""Prints the quick tests that depend on the files on the command line, the nearest first.

A Python file depends on what it imports, and on the files and packages that it names. A test also depends on the plugins, roles
and playbooks that it names, and a playbook or role on the roles that it names. This counts through any number of files.
"""

from __future__ import annotations

import argparse
import ast
import bisect
import fnmatch
import math
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cached_property
from pathlib import Path, PurePosixPath

ROOT = Path(__file__).resolve().parents[1]
COLLECTION = "ansible_collections.baremetal.proxmox."
QUICK = ("tests/conformance/", "tests/contracts/", "tests/unit/", "rehearsal/tests/")
STANDIN = "rehearsal/src/pve_rehearsal/standin"
# Where `import name` looks, beside the directory of the importing file
IMPORT_ROOTS = (
    "",
    "tests/",
    "rehearsal/src/",
    f"{STANDIN}/",
    "tests/conformance/",
    "tests/unit/",
    "tests/acceptance/",
    "tools/",
)
DATA = ("docs", "inventories", "meta", "molecule", "playbooks", "rehearsal", "roles", "tests")
QUALIFIED = re.compile(r"baremetal\.proxmox\.(\w+)")
# Every test depends on these
SETTINGS = {
    ".python-version",
    "pyproject.toml",
    "requirements.txt",
    "tests/requirements.txt",
    "tests/requirements-scenario.txt",
}
# Through a registry, half of all tests import a file that they never call
ENOUGH = 40


class Project:
    """Files by their path from the root, and what each of them needs."""

    def __init__(self, root: Path, files: Iterable[str]) -> None:
        self.root = root
        self.files = set(files)
        self.data = sorted(file for file in self.files if not file.endswith(".py"))
        self.tests = {file for file in self.files if file.startswith(QUICK) and "/test_" in file}
        self.named: dict[str, set[str]] = defaultdict(set)
        for file in self.files:
            parts = PurePosixPath(file).parts
            if parts[0] == "roles":
                self.named[parts[1]].add(file)
            elif parts[0] == "playbooks":
                self.named[parts[-1]].add(file)
            elif parts[0] == "plugins" and len(parts) == 3 and not parts[1].endswith("_utils"):
                self.named[PurePosixPath(file).stem].add(file)

    def needs(self, file: str) -> set[str]:
        if not (self.root / file).is_file():
            return set()
        if file.endswith(".py"):
            return self._of_python(file)
        if file.startswith(("playbooks/", "roles/")) and file.endswith(".yml") and "/meta/argument_specs" not in file:
            text = (self.root / file).read_text()
            names = {*QUALIFIED.findall(text), *re.findall(r"import_playbook: (\S+)", text)}
            return {one for name in names for one in self.named.get(name, ()) if not one.endswith(".py")}
        return set()

    def _of_python(self, file: str) -> set[str]:
        nodes = list(ast.walk(ast.parse((self.root / file).read_text())))
        found = {one for module in set(_imports(file, nodes)) for one in self._module(module, file)}
        for path in set(_paths(nodes)):
            found |= self._at(path) | self._package(path, file)
            found |= self.files & {f"{_directory(file)}/{path}"}
            if path.endswith("templates"):
                found.update(fnmatch.filter(self.data, f"{_directory(file)}/{path}/*"))
        if file.startswith(("rehearsal/", "tests/")):
            for text in _texts(nodes):
                for name in (text, *QUALIFIED.findall(text)):
                    found |= self.named.get(name, set())
        return found

    def _module(self, module: str, importer: str) -> Iterator[str]:
        """Its file, and those of the packages above it."""
        parts = module.removeprefix(COLLECTION).split(".")
        for top in (f"{_directory(importer)}/", *IMPORT_ROOTS):
            for length in range(1, len(parts) + 1):
                path = top + "/".join(parts[:length])
                yield from (file for file in (f"{path}.py", f"{path}/__init__.py") if file in self.files)

    def _package(self, name: str, importer: str) -> set[str]:
        """The stand-in imports its handlers and commands by the name of their package."""
        above = _directory(importer) if name.startswith(".") else STANDIN
        directory = f"{above}/{name.strip('.').replace('.', '/')}"
        if f"{directory}/__init__.py" not in self.files:
            return set()
        return {file for file in self.files if file.startswith(f"{directory}/")}

    def _at(self, path: str) -> set[str]:
        """The file with this path, or the data below a directory or pattern."""
        if path in self.files:
            return {path}
        if path.partition("/")[0] not in DATA:
            return set()
        return {*fnmatch.filter(self.data, path), *fnmatch.filter(self.data, f"{path.rstrip('/')}/*")}

    @cached_property
    def users(self) -> dict[str, set[str]]:
        """For each file, those that need it."""
        found = defaultdict(set)
        for file in self.files:
            for needed in self.needs(file):
                found[needed].add(file)
        return found

    def distances(self, file: str) -> dict[str, int]:
        """The tests that depend on a file, each with the number of steps to it."""
        if file in SETTINGS:
            return dict.fromkeys(self.tests, 1)
        if file.endswith("/conftest.py"):
            return {test: 1 for test in self.tests if test.startswith(f"{_directory(file)}/")}
        found = self._reaching({file})
        if (
            not found
            and file.startswith(("plugins/", "rehearsal/", "tests/", "tools/"))
            and _directory(file) != "tests"
        ):
            # Ansible or another process loads it, as it does its neighbours
            return self._reaching({one for one in self.files if _directory(one) == _directory(file)})
        return found

    def _reaching(self, files: set[str]) -> dict[str, int]:
        found: dict[str, int] = {}
        seen, steps = set(files), 0
        while files:
            found |= dict.fromkeys(files & self.tests, steps)
            files = {user for file in files for user in self.users.get(file, ())} - seen
            seen |= files
            steps += 1
        return found

    def affected(self, changed: Iterable[str], enough: float = ENOUGH) -> list[str]:
        """For each file its nearest tests, and those of further steps while they are no more than C(enough)."""
        chosen: dict[str, int] = {}
        for file in changed:
            distances = self.distances(file)
            steps = sorted(distances.values())
            for test, step in distances.items():
                if step == steps[0] or bisect.bisect_right(steps, step) <= enough:
                    chosen[test] = min(step, chosen.get(test, step))
        return sorted(chosen, key=lambda test: (chosen[test], test))


def _directory(file: str) -> str:
    return file.rpartition("/")[0]


def _imports(file: str, nodes: list[ast.AST]) -> Iterator[str]:
    """Names of modules, and of what may be one: `from a import b` gives a.b."""
    package = PurePosixPath(file).parent.parts
    for node in nodes:
        if isinstance(node, ast.Import):
            yield from (name.name for name in node.names)
        elif isinstance(node, ast.ImportFrom):
            above = package[: len(package) - node.level + 1] if node.level else ()
            module = ".".join([*above, *([node.module] if node.module else [])])
            yield from (f"{module}.{name.name}" for name in node.names)


def _texts(nodes: list[ast.AST]) -> Iterator[str]:
    return (node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str))


def _paths(nodes: list[ast.AST]) -> Iterator[str]:
    """Texts that are used as a path: those with a slash or a dot, and those after the operator /."""
    yield from (text for text in _texts(nodes) if "/" in text or "." in text)
    for node in nodes:
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Div) and isinstance(node.right, ast.Constant):
            yield str(node.right.value)


def checkout(also: Iterable[str] = ()) -> Project:
    """C(also): files that are gone."""
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard"]
    files = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    return Project(ROOT, [*files, *also])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="also the tests that are far from a file")
    parser.add_argument("files", nargs="*")
    arguments = parser.parse_args()
    project = checkout(arguments.files)
    every = project.affected(arguments.files, math.inf)
    tests = every if arguments.all else project.affected(arguments.files)
    print(*(test for test in tests if (ROOT / test).exists()), sep="\n")
    if len(tests) < len(every):
        print(f"Running the nearest {len(tests)} of {len(every)} test files. ALL=1 runs all.", file=sys.stderr)


if __name__ == "__main__":
    main()
