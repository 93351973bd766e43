# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Entries of C(pve_untracked) and C(pve_superseded_commits) that can match nothing."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....module_utils.catalog.all import RESOURCES
from ....module_utils.catalog.tracking.existing import kind_of
from ....module_utils.core.findings import Finding, did_you_mean
from ....module_utils.resources.tracking.grants import SSH_KEY
from ....module_utils.resources.tracking.revisions import FEWEST_DIGITS
from ...inventory.inventory import Inventory
from ...inventory.plain_lists import PLAIN_LISTS

_VARIABLE = "pve_untracked"
_KINDS = sorted({SSH_KEY, *PLAIN_LISTS, *map(kind_of, RESOURCES)})
_HINT = "Write the kind and the ID as the plan prints them, such as `user alice@pve` or `vm 110`"


def untracked(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for entry in host.get(_VARIABLE, ()):
            if problem := _find_problem(str(entry)):
                yield host.place(_VARIABLE).finding(f"`{entry}` hands nothing over, because {problem}", _HINT)


def _find_problem(entry: str) -> str | None:
    kind, _space, identity = entry.partition(" ")
    if not identity:
        return "it needs both a kind and an ID"
    if kind not in _KINDS:
        return f"the kind `{kind}` is unknown{did_you_mean(kind, _KINDS)}"
    return None


def superseded(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for entry in host.get("pve_superseded_commits", ()):
            if not re.fullmatch(f"[0-9a-fA-F]{{{FEWEST_DIGITS},}}", str(entry)):
                problem = f"`{entry}` is not the ID of a commit"
                yield host.place("pve_superseded_commits").finding(problem, "Copy it from the plan")


RULES = (untracked, superseded)
