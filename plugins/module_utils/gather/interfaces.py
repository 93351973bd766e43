# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The interfaces of a file as a list that is valid and changes nothing, with the reason for all that it leaves out."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..interfaces.file import Interface, kind_of, parse
from ..interfaces.terms import TYPES
from ..network.interfaces.address_checks import warn_of_empty_prefix
from ..network.interfaces.checks import check_interfaces
from ..network.interfaces.plan import InterfacesPlan, gather_interfaces, plan_interfaces

# such as wpa-psk
_SECRET = re.compile(r"(?is)(\S*(?:psk|passw|passphrase|secret|key)[\w-]*)[\s=].*")


def adoptable(
    text: str, physical: Collection[str], known: Collection[str], sourced: Mapping[str, str]
) -> tuple[list[dict[str, Any]], list[str]]:
    """The list and the notes. C(sourced) names the file of each interface that an included file configures."""
    config, kept = gather_interfaces(text, physical)
    document, listed = parse(text), {item["name"] for item in config}
    reasons = {name: f"it is configured in {path}" for name, path in sourced.items()}
    while True:
        config = [item for item in config if item["name"] not in reasons]
        # an interface takes those with it that are built on it
        if not (more := _obstacles(text, config, physical, known)):
            break
        reasons |= more
    notes = [f"{name} is left out and stays as it is: {reason}" for name, reason in reasons.items()]
    notes += [f"{item['name']}: {finding}" for item in config for finding in warn_of_empty_prefix(item)]
    for name, lines in sorted(kept.items()):
        problem = "no option for" if name in listed else _unreadable(document.interfaces[name], physical)
        notes.append(f"{name}: {problem}: {_shown(lines)}. The lines stay")
    others = [line.text for line in document.lines if not line.text.lstrip().startswith(("#", "source"))]
    return config, notes + [f"no option for: {_shown(other.splitlines())}. The lines stay" for other in others]


def _unreadable(interface: Interface, physical: Collection[str]) -> str:
    kind = kind_of(interface.name, interface.options(), physical)
    return "invalid address or gateway" if kind in TYPES else f"unsupported type ({kind})"


def _shown(lines: Sequence[str]) -> str:
    return "; ".join(_SECRET.sub(r"\1 ********", line.strip()) for line in lines if line.strip())


def _obstacles(
    text: str, config: Sequence[Mapping[str, Any]], physical: Collection[str], known: Collection[str]
) -> dict[str, str]:
    def plan(some: Sequence[Mapping[str, Any]]) -> InterfacesPlan:
        return plan_interfaces(text, some, overridden=False, physical=physical, known=known)

    names = [item["name"] for item in config]
    findings = check_interfaces(config) or plan(config).findings
    if found := {
        name: ": ".join(filter(None, [one.path[len(name) + 3 :], one.problem]))
        for one in reversed(findings)
        for name in names
        if one.path.startswith(f"[{name}]")
    }:
        return found
    if findings or plan(config).text != text:
        changing = [item["name"] for item in config if plan([item]).text != text]
        return dict.fromkeys(changing or names, "listing it would change its lines or those of its aliases")
    return {}
