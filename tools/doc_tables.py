"""The generated tables of the READMEs. Each follows a comment that names it; the text around it is kept."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import TypedDict

import yaml

_TABLE = re.compile(r'(<!-- "make generate" writes this table: (\w+) -->\n)\n?(?:\|.*\n)*')
# A default that is no fixed value is the last sentence of the description
_DEFAULT = re.compile(r" Defaults to ((?:(?!\. ).)+)\.$")
# A module belongs to the area with the longest pattern that matches
AREAS = {
    "Bare machines": "bmc",
    "Hosts": "node_* apt_repositories old_kernels packages subscription",
    "Networking": "node_network* sdn",
    "Cluster": "cluster* datacenter_* hardware_mapping metric_server node_options notification_* usage_info",
    "Certificates": "acme_* certificate",
    "Ceph": "ceph_*",
    "S3 storage": "ceph_rgw*",
    "Storage": "storage* multipath_lun node_storage replication_job",
    "Guests": "container guest_* vm",
    "Access control": "access_info acl group pool realm* role token user",
    "Firewall": "firewall_*",
    "High availability": "ha_*",
    "Backups": "backup_* file_backup guest_backup guest_drill guest_restore pbs_*",
    "Inventories and runs": "history_* inventory_* resources* validate_inventory",
    "Other": "*",
}


class Option(TypedDict, total=False):
    """An option in the argument spec of a role."""

    description: str | list[str]
    default: object
    required: bool
    choices: list[object]
    options: dict[str, Option]


def with_modules(page: str, modules: Iterable[str]) -> str:
    """Return the collection's README with a current table of modules."""
    areas = {pattern: area for area, patterns in AREAS.items() for pattern in patterns.split()}
    members: dict[str, list[str]] = {area: [] for area in AREAS}
    for name in sorted(modules):
        pattern = max((one for one in areas if fnmatchcase(name, one)), key=len)
        members[areas[pattern]].append(f"`{name}`")
    rows = [(area, ", ".join(names)) for area, names in members.items() if names]
    return _filled(page, "README.md", "modules", {"modules": table(("Area", "Modules"), rows)})


def with_checks(page: str, path: str, checks: Iterable[Sequence[str]]) -> str:
    head = ("ID", "Problem", "Severity", "Advice", "Explained by", "When it is checked")
    return _filled(page, path, "checks", {"checks": table(head, checks)})


def with_variables(page: str, path: str, options: Mapping[str, Option], steps: Sequence[Sequence[str]] = ()) -> str:
    """Return a role's README with current tables. A comment that names a variable gets the keys of that variable."""
    keys = {name: _options("Key", one["options"]) for name, one in options.items() if "options" in one}
    tables = {"variables": _options("Variable", options), "steps": table(("Step", "Module", "File"), steps), **keys}
    page = _filled(page, path, "variables", tables)
    return _filled(page, path, "steps", tables) if steps else page


def _filled(page: str, path: str, required: str, tables: Mapping[str, str]) -> str:
    named = {found[2] for found in _TABLE.finditer(page)}
    if required not in named:
        raise SystemExit(f'{path}: add the line <!-- "make generate" writes this table: {required} -->')
    if unknown := named - tables.keys():
        raise SystemExit(f"{path}: no table for {', '.join(sorted(unknown))}")
    return _TABLE.sub(lambda found: f"{found[1]}\n{tables[found[2]]}", page)


def _options(title: str, options: Mapping[str, Option]) -> str:
    return table((title, "Default", "Description"), [_row(name, one) for name, one in options.items()])


def _row(name: str, option: Option) -> tuple[str, str, str]:
    given = option["description"]
    text = markdown(given if isinstance(given, str) else " ".join(given)).replace("`baremetal.proxmox.", "`")
    default = "required" if option.get("required") else ""
    if "default" in option:
        default = f"`{yaml.dump(option['default'], default_flow_style=True, width=math.inf).splitlines()[0]}`"
    elif found := _DEFAULT.search(text):
        text, default = text[: found.start()], found[1]
    choices = [f"`{one}`" for one in option.get("choices", [])]
    if not all(one in text for one in choices):
        text += f" One of {', '.join(choices)}."
    return f"`{name}`", default, text


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    first, *lines = [f"| {' | '.join(map(cell, row))} |\n" for row in (head, *rows)]
    return "".join([first, "|---" * len(head) + "|\n", *lines])


def markdown(text: str) -> str:
    """Ansible's markup as Markdown."""
    text = re.sub(r"\bO\(([\w.]+)#module:(\w+)\)", r"the `\2` option of `\1`", text)
    text = re.sub(r"\b[OVCE]\((?:\w+\[\]\.|config\.)?([^()]*(?:\([^()]*\))?[^()]*)\)", r"`\1`", text)
    text = re.sub(r"\bM\(([\w.]+)\)", r"`\1`", text)
    return re.sub(r"\bU\(([^)]*)\)", r"<\1>", text)


def cell(text: str) -> str:
    return " ".join(text.split()).replace("|", "\\|")
