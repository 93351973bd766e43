# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan's notes on objects that the inventory does not declare. They are no lines, so they are not approved."""

from __future__ import annotations

import json
import re
import sys
import textwrap
from collections.abc import Iterator, Mapping, Sequence

import yaml

from ...module_utils.catalog.tracking.existing import GUESTS
from ..health.report.undeclared import label, title
from ..inventory.plain_lists import PLAIN_LISTS
from ..inventory.presence import PLACEMENT
from ..resources.declarations import KINDS, sweeping_state, variable_of
from ..steps.consents import REMOVALS
from ..steps.context import Data, Host, Run
from .page import WIDTH

# Further objects are only named
_MOST_EXPLAINED = 20


def notes(run: Run, by_host: Mapping[str, Sequence[Data]], behind: Sequence[str] = ()) -> list[str]:
    """Return lines for the page. Those to copy are not wrapped. C(behind): sentences about commits that the checkout lacks."""
    lines = []
    for sentence in behind:
        lines += textwrap.wrap(sentence, WIDTH)
    others = 0
    for host, objects in by_host.items():
        former = [one for one in objects if one["former"] and one["kind"] in (*KINDS, *PLAIN_LISTS)]
        newer = [one for one in objects if one.get("newer")]
        others += len(objects) - len(former) - len(newer)
        if newer:
            lines.append(f"Not in this checkout, but on {host}:")
            lines += [f"  {title(one)}" for one in newer]
        if former:
            lines.append(f"No longer in the inventory, but still on {host}:")
        for number, one in enumerate(former):
            lines.append(f"  {title(one)}")
            if number < _MOST_EXPLAINED:
                lines += _choices(run.host(host), one)
    if others:
        lines.append(f"Objects that this inventory does not manage: {others}. report.yml lists them.")
    # names come from hosts, which must not control the terminal
    return [re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", line) for line in lines]


def _choices(host: Host, one: Data) -> Iterator[str]:
    if one["shared"]:
        yield "    another inventory declares it"
    elif plain := PLAIN_LISTS.get(one["kind"]):
        yield f"    to remove it, put its item back into {plain.variable}, with state: absent"
        if plain.consent:
            yield f"      and add it to {plain.consent}"
    elif setting := sweeping_state(host, one["kind"]):
        yield f"    to remove it, set {variable_of(one['kind'])} to everything that should stay"
        yield f"      warning: with {setting}, that also removes all others that it does not list"
    else:
        yield from _removal(host, one)
    yield f"    to stop tracking it, add to pve_untracked: {_flow([label(one)])}"


def _removal(host: Host, one: Data) -> Iterator[str]:
    kind, keys = one["kind"], one["keys"]
    variable, resource = variable_of(kind), KINDS[kind]()
    if variable == PLACEMENT:
        keys = {"name": one["id"]}
    elif kind in GUESTS and (
        variable not in host.values or ("pve_guests" in host.values and not host.values[variable])
    ):
        variable = "pve_guests"
        keys = {"name": one["name"] or f"{kind}{one['id']}", "kind": kind, **keys}
    yield f"    to remove it, add to {variable}:"
    yield f"      - {_flow({**keys, 'state': 'absent'})}"
    if resource.guarded:
        consent = f"{one['id']} {one['name']}".strip() if kind in GUESTS else resource.consent(one["id"], {})
        yield f"      and add to {REMOVALS[kind]}: {_flow([consent])}"


def _flow(value: object) -> str:
    # YAML cannot write the types with which Ansible marks texts
    plain = json.loads(json.dumps(value))
    return str(yaml.safe_dump(plain, default_flow_style=True, sort_keys=False, width=sys.maxsize)).strip()
