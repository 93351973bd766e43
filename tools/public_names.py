"""Print the public names of a checkout, one on each line: public_names.py [DIRECTORY].

tests/unit/public_names.txt has those of all releases. Only files are read, so that this works on any release.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

PLUGINS = {"modules": "module", "filter": "filter", "inventory": "inventory", "callback": "callback"}


def load(text: str) -> Any:
    return yaml.load(text, yaml.CSafeLoader) or {}


def texts(file: Path) -> dict[str, str]:
    """The string constants of a plugin or a documentation fragment, such as DOCUMENTATION."""
    return {
        ast.unparse(node.targets[0]): node.value.value
        for node in ast.walk(ast.parse(file.read_text()))
        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
    }


def nested(prefix: str, options: Mapping[str, Any] | None) -> Iterator[str]:
    """Options or result keys with their aliases, and everything inside them."""
    for name, option in (options or {}).items():
        for spelling in (name, *option.get("aliases", ())):
            yield f"{prefix}{spelling}"
            for key in ("options", "suboptions", "contains"):
                yield from nested(f"{prefix}{spelling}.", option.get(key))


def of_plugin(root: Path, file: Path) -> Iterator[str]:
    title, found = f"{PLUGINS[file.parent.name]} {file.stem}", texts(file)
    documentation = load(found["DOCUMENTATION"])
    yield title
    yield from nested(f"{title} option ", documentation.get("options"))
    yield from nested(f"{title} result ", load(found.get("RETURN", "")))
    for fragment in documentation.get("extends_documentation_fragment", ()):
        if fragment.startswith("baremetal.proxmox."):
            name, _dot, part = fragment.removeprefix("baremetal.proxmox.").partition(".")
            text = texts(root / f"plugins/doc_fragments/{name}.py")[part.upper() or "DOCUMENTATION"]
            yield from nested(f"{title} option ", load(text).get("options"))


def of_tasks(value: object) -> Iterator[str]:
    """The tags of plays and tasks, and the variables that they leave behind."""
    if isinstance(value, list):
        for item in value:
            yield from of_tasks(item)
    elif isinstance(value, dict):
        tags = value.get("tags", [])
        yield from (f"tag {tag}" for tag in ([tags] if isinstance(tags, str) else tags))
        names = [value.get("register", ""), *value.get("ansible.builtin.set_fact", ())]
        yield from (f"result {name}" for name in names if name.startswith(("pve_", "pbs_", "guest_")))
        for key in ("pre_tasks", "roles", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from of_tasks(value.get(key))


def of_role(role: Path) -> Iterator[str]:
    for entry, spec in load((role / "meta/argument_specs.yml").read_text())["argument_specs"].items():
        if (role / f"tasks/{entry}.yml").exists():
            yield f"role {role.name} {entry}"
        yield from nested("variable ", spec.get("options"))
    for file in role.glob("tasks/*.yml"):
        yield from of_tasks(load(file.read_text()))


def public_names(root: Path) -> set[str]:
    names: set[str] = set()
    for folder in PLUGINS:
        for file in root.glob(f"plugins/{folder}/[a-z]*.py"):
            names.update(of_plugin(root, file))
    for role in root.glob("roles/*"):
        names.update(of_role(role))
    for file in root.glob("playbooks/*.yml"):
        names.update([f"playbook {file.stem}", *of_tasks(load(file.read_text()))])
    return names


if __name__ == "__main__":
    print(*sorted(public_names(Path(sys.argv[1] if len(sys.argv) > 1 else "."))), sep="\n")
