# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables that are options of operations. They get the same checks as in their modules."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.catalog.variables import CHECKED
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.option import options_of, read_value
from ...inventory.inventory import Inventory
from ...inventory.values import SPECS

_DECLARED = {variable: one for kind in CHECKED for one in options_of(kind).values() for variable in one.variables}
# In the order of the reference
_OPTIONS = {variable: _DECLARED[variable] for variable in SPECS.options if variable in _DECLARED}


def options(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        findings: list[Finding] = []
        for variable, option in _OPTIONS.items():
            if variable in host.given and variable in host.values:
                read_value(option, host.values[variable], variable, findings)
        yield from (replace(finding, host=host.name) for finding in findings)


RULES = (options,)
