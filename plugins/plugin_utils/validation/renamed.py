# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validates deprecated variables under their new names, and reports them under the names that the user wrote."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ...module_utils.core.deprecated import VARIABLES
from ...module_utils.core.findings import Finding

Variables = Mapping[str, object]


def select_renamed(variables: Variables) -> Variables:
    """Return the values of the deprecated variables under their new names, unless these are set."""
    return {new: variables[old] for old, new in VARIABLES.items() if old in variables and new not in variables}


def with_new_names(variables: Variables) -> Variables:
    added = select_renamed(variables)
    return {**added, **variables} if added else variables


def deprecations(host: str, variables: Variables) -> Iterator[Finding]:
    for old, new in VARIABLES.items():
        if old in variables and new in variables:
            yield Finding(old, f"would be ignored, because `{new}` is set, too", f"Move its items to `{new}`", host)
        elif old in variables:
            yield Finding(old, "deprecated", f"Rename it to `{new}`", host, warning=True)


def as_written(finding: Finding, variables: Variables) -> Finding:
    for old, new in VARIABLES.items():
        if old in variables and new not in variables and finding.path.startswith(new):
            return replace(finding, path=old + finding.path.removeprefix(new))
    return finding
