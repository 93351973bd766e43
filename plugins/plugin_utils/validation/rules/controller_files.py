# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files on the controller that would be lost: in the installed collection, or with a job.

In an imported playbook, C(playbook_dir) is that of the collection, and lookups take relative paths from there.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from functools import partial

from ....module_utils.core import installed, lasting
from ....module_utils.core.findings import Finding, Invalid
from ...health.report import archive
from ...inventory.inventory import Inventory, Memory
from ...inventory.raw import survey

Variables = Mapping[str, object]

_WRITTEN = (
    "pve_install_directory",
    "pve_install_known_hosts",
    "pve_gather_directory",
    "pve_plan_file",
    "pve_upgrade_plan_file",
    "pve_preflight_artifact",
    "pve_report_files",
    "pve_accept_files",
)
_ARTIFACTS = {
    "pve_plan_file": "proxmox_plan",
    "pve_upgrade_plan_file": "proxmox_upgrade_plan",
    "pve_preflight_artifact": "proxmox_preflight",
}
_PASSWORD = re.compile(
    r"""\b(?:lookup|query|q)\s*\(\s*['"](?:ansible\.(?:builtin|legacy)\.)?password['"]\s*,[\s(\[]*"""
)
_OPERAND = re.compile(
    r"""(?:['"](?P<text>[^'"]*)['"]|(?P<name>\w+))\s*(?P<filters>(?:\|\s*[\w.]+\s*)*)(?P<joint>[~+]\s*)?"""
)
_TEMPLATE = re.compile(r"{{\s*(.*?)}}")
_DEEPEST = 4


def written(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for variable in sorted(host.given.intersection(_WRITTEN)):
            value = host.get(variable)
            for path in value if isinstance(value, list) else [value]:
                if path and installed.is_inside(path):
                    yield host.place(variable).finding(f"{path} is {installed.INSIDE}", installed.HINT, warning=True)


def of_jobs(inventory: Inventory) -> Iterator[Finding]:
    """Pages get their warning when they are written, because most playbooks write none."""
    for host in inventory.all():
        for variable, artifact in _ARTIFACTS.items():
            path = host.get(variable)
            if path and lasting.ends_with_job(path):
                hint = f"Use the job's artifact {artifact}"
                yield host.place(variable).finding(f"{path} {lasting.WITH_THE_JOB}", hint, warning=True)


def archives(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        if given := host.get(archive.VARIABLE):
            yield from archive.Archive(**given).findings(host.name, inventory.everyone)


def password_lookups(variables: Mapping[str, Variables]) -> Iterator[Finding]:
    """C(variables): by host, not templated yet. Those of the user count, too, because ours may refer to them."""
    problem = f"the lookup `password` keeps its file {installed.INSIDE}"
    hint = f"Move the file, or a later run generates another password. {installed.HINT}"
    once = Memory()
    for host, own in variables.items():
        for name, value in own.items():
            arguments = once("lookups", [value], partial(_arguments, value))
            if any(_leads_inside(argument, own) for argument in arguments):
                yield Finding(name, problem, hint, host, warning=True)
                continue
            for argument in arguments:
                if reason := _why_forgotten(argument, own):
                    lost = f"the lookup `password` generates a password, and its file {reason}"
                    yield Finding(name, lost, "Put the password in a vault", host, warning=True)


def _arguments(value: object) -> list[str]:
    """Return the text after the name of each lookup C(password) in a value."""
    try:
        templates = survey(value).templates
    except Invalid:
        # reported where the variable is read
        return []
    return [rest for text in templates for rest in _PASSWORD.split(text)[1:]]


def _leads_inside(argument: str, own: Variables) -> bool:
    start = _beginning(argument, own, _DEEPEST)
    if not start or start.startswith(("%", "{", "$")):
        return False
    return installed.is_inside(os.path.join(str(own.get("playbook_dir", "")), os.path.expanduser(start)))


def _why_forgotten(argument: str, own: Variables) -> str | None:
    """A file that exists has come with the project. Of a name that only Jinja could complete, the directory counts."""
    path = re.split(r" \w+=", _beginning(argument, own, _DEEPEST))[0]
    if "{" in path:
        path = os.path.dirname(path.partition("{")[0])
    if not path or path.startswith(("%", "$")):
        return None
    path = os.path.join(str(own.get("playbook_dir", "")), os.path.expanduser(path))
    return None if os.path.exists(path) else lasting.why_lost(path)


def _beginning(expression: str, own: Variables, depth: int) -> str:
    """Join the texts and variables with which an expression starts. A brace stands for what only Jinja could tell."""
    found = ""
    while depth and (operand := _OPERAND.match(expression)):
        text = own.get(operand["name"]) if operand["name"] else operand["text"]
        if not isinstance(text, str):
            break
        text = _TEMPLATE.sub(lambda inner: _beginning(inner[1], own, depth - 1), text)
        for name in re.findall(r"[\w.]+", operand["filters"]):
            if "{" in text or name.rpartition(".")[2] != "dirname":
                return found + "{"
            text = os.path.dirname(text)
        found += text
        if not operand["joint"]:
            return found
        expression = expression[operand.end() :]
    return found + "{"


RULES = (written, of_jobs, archives)
