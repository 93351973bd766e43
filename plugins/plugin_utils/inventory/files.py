# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What only the files of the inventory show."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.findings import Finding
from ..common.findings import looks_secret
from ..common.vault import decrypted
from .ini import changed_texts, comments

# the loader in C is ten times as fast, but not available everywhere
_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_NUMBERS = {"tag:yaml.org,2002:int", "tag:yaml.org,2002:float"}
_OCTAL = re.compile(r"[-+]?0[0-9_]+")
# Numbers that are spelled the same when they become text again
_EXACT = re.compile(r"-?\d+(\.(0|\d*[1-9]))?")
_TEXT_KEY = re.compile(r"(name|serial|comments?|description|tags|version)$")
_TIMESTAMP = "tag:yaml.org,2002:timestamp"
_EXACT_TIMESTAMP = re.compile(r"\d{4}-\d\d-\d\d( \d\d:\d\d:\d\d([-+]\d\d:\d\d)?)?")
# Of a ZFS dataset. Its value is any text.
_USER_PROPERTY = re.compile(r"\.properties\..*:")
_PERMISSIONS = re.compile(r"mode|mask|perm")
SUFFIXES = {"", ".yml", ".yaml", ".json"}


def ambiguous(
    variables: Mapping[str, Mapping[str, Any]], arguments: Iterable[str], known: Collection[str], loader: DataLoader
) -> Iterator[Finding]:
    """What YAML and INI misread in the inventory and in the C(arguments) of C(-e). C(known): the variables of the collection."""
    inventories = {Path(str(own.get("inventory_file"))) for own in variables.values()}
    files = {
        file: str(file.relative_to(one)) for one in directories(variables) for file in sorted(_files(one, inventories))
    }
    files |= {Path(one[1:]).expanduser().absolute(): one[1:] for one in arguments if one.startswith("@")}
    texts = [(name, read_text(file, loader)) for file, name in files.items() if file.is_file()]
    for name, text in (*texts, *(("-e", one) for one in arguments if one.startswith("{"))):
        for line, finding in ambiguities(compose(text), known):
            yield replace(finding, host=f"{name}, line {line}")

    def is_text(name: str) -> bool:
        return name in known and bool(looks_secret(name) or _TEXT_KEY.search(name))

    for file in sorted(one for one in inventories if one.suffix in ("", ".ini") and one.is_file()):
        text = read_text(file, loader)
        for line, finding in (*changed_texts(text, is_text), *comments(text, known)):
            yield replace(finding, host=f"{file.name}, line {line}")


def read_text(file: Path, loader: DataLoader) -> str:
    try:
        return decrypted(str(file), loader).decode(errors="replace")
    except AnsibleError:
        # the vault of other hosts
        return ""


def ambiguities(root: yaml.Node | None, known: Collection[str] | None = None) -> Iterator[tuple[int, Finding]]:
    """Misread numbers and repeated keys with their lines, but without values, which may be passwords.

    With C(known), those outside of these variables are warnings.
    """
    for path, node, ours in _walk(root, known):
        if isinstance(node, yaml.MappingNode):
            earlier: dict[str, tuple[int, yaml.Node]] = {}
            for key, value in (pair for pair in node.value if isinstance(pair[0].value, str) and pair[0].value != "<<"):
                if key.value in earlier:
                    line, lost = earlier[key.value]
                    # Ansible itself warns of the others
                    if ours or key.value in (known or ()) or any(inside for *_rest, inside in _walk(lost, known)):
                        found = Finding(key.value, f"also set in line {line}, which YAML would drop", "Merge the two")
                        yield key.start_mark.line + 1, found.inside(path if ours else "")
                earlier[key.value] = key.start_mark.line + 1, value
        elif ours and _is_respelled(node) and _USER_PROPERTY.search(path):
            yield node.start_mark.line + 1, Finding(path, "YAML does not keep this spelling", "Put the value in quotes")
        elif node.tag in _NUMBERS and (problem := _misread(path, node.value, ours)):
            yield node.start_mark.line + 1, Finding(path, *problem, warning=not ours)


def _is_respelled(node: yaml.Node) -> bool:
    if node.tag == _TIMESTAMP:
        return not _EXACT_TIMESTAMP.fullmatch(node.value)
    return node.tag in _NUMBERS and not _EXACT.fullmatch(node.value)


def _misread(path: str, text: str, ours: bool) -> tuple[str, str] | None:
    """In YAML 1.1, 22:00 is 1320 and 010 is 8."""
    key = path.rpartition(".")[2].partition("[")[0]
    if ":" in text:
        return "YAML reads digits with colons as a number", "Put the value in quotes"
    if _OCTAL.fullmatch(text) and (ours or not _PERMISSIONS.search(key)):
        return "YAML reads digits with a leading zero as an octal number", "Remove the zero, or put the value in quotes"
    if not _EXACT.fullmatch(text) and (looks_secret(key) or (ours and _TEXT_KEY.search(key))):
        return "YAML reads this text as a number and changes its spelling", "Put the value in quotes"
    return None


def unreadable(sources: Iterable[str]) -> Iterator[Finding]:
    """Files of an inventory that are not YAML. Of those with variables, Ansible only says that there is one.

    C(sources): what the command line names as inventories.
    """
    for source in (Path(one) for one in sources if "," not in one):
        directory = source if source.is_dir() else source.parent
        inventories = {path for path in directory.glob("*.y*ml") if source in (path, directory)}
        for file in sorted(_files(directory, inventories)):
            text = file.read_text(errors="replace")
            try:
                found = _braces(yaml.compose(text, _LOADER))
            except yaml.MarkedYAMLError as error:
                mark = error.problem_mark or error.context_mark
                found = (mark.line, str(error.problem)) if mark else (0, str(error.problem))
            except yaml.YAMLError as error:
                found = (0, " ".join(str(error).split()))
            if found:
                line, problem = found
                row = text.split("\n")[min(line, text.count("\n"))]
                if "\t" in row[: len(row) - len(row.lstrip())]:
                    problem, hint = "a tab in the indentation", "Use spaces"
                elif re.search(r"[:-] +{{", row):
                    problem, hint = "a value that begins with {{ has no quotes", 'Write "{{ … }}"'
                else:
                    hint = ""
                yield Finding("", problem, hint, host=f"{file}, line {line + 1}")


def _braces(root: yaml.Node | None) -> tuple[int, str] | None:
    """A template without quotes, which is a dictionary as the key of another one."""
    for _path, node, _ours in _walk(root, None):
        for key, _value in node.value if isinstance(node, yaml.MappingNode) else ():
            if isinstance(key, yaml.MappingNode):
                return key.start_mark.line, "a dictionary as a key"
    return None


def directories(variables: Mapping[str, Mapping[str, Any]]) -> list[Path]:
    return [
        Path(one)
        for one in sorted({str(own["inventory_dir"]) for own in variables.values() if own.get("inventory_dir")})
    ]


def _files(directory: Path, inventories: Collection[Path]) -> set[Path]:
    found = {file for file in inventories if file.parent == directory}
    found |= {file for folder in ("group_vars", "host_vars") for file in (directory / folder).rglob("*")}
    return {file for file in found if file.suffix in SUFFIXES and file.is_file()}


@cache
def compose(text: str) -> yaml.Node | None:
    """Several checks read the same files, which may list thousands of guests."""
    try:
        # the loader in C refuses Ansible's subclasses of str
        return yaml.compose(text.encode(errors="replace"), _LOADER)
    except yaml.YAMLError:
        # an inventory in another format
        return None


def _walk(root: yaml.Node | None, known: Collection[str] | None) -> Iterator[tuple[str, yaml.Node, bool]]:
    """(path, node, whether it is in a known variable). Repeated aliases are followed once."""
    left = [("", root, known is None)] if root else []
    seen = set()
    while left:
        path, node, ours = left.pop()
        if (node, ours) in seen:
            continue
        seen.add((node, ours))
        yield path, node, ours
        if isinstance(node, yaml.MappingNode):
            for key, value in reversed(node.value):
                name = str(key.value)
                begins = not ours and name in (known or ())
                left.append((name if begins or not path else f"{path}.{name}", value, ours or begins))
        elif isinstance(node, yaml.SequenceNode):
            left += reversed([(f"{path}[{index}]", value, ours) for index, value in enumerate(node.value)])
