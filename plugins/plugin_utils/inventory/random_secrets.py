# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Secrets whose template gives another value each time, so that every run would replace them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...module_utils.catalog.all import RESOURCES
from ...module_utils.core.findings import Finding
from .values import Values

# By variable, the secrets that a run compares
COMPARED = {
    resource.variable: [field.option for field in resource.fields if field.stored]
    for resource in RESOURCES
    if resource.variable and any(field.stored for field in resource.fields)
} | {name: ["cipassword"] for name in ("pve_guests", "pve_guest_defaults")}
_HINT = "Use a fixed value or salt, or set update_password: on_create"


def _list_secrets(variable: str, value: object) -> dict[str, object]:
    secrets: dict[str, object] = {}
    for position, item in enumerate(value if isinstance(value, list) else [value]):
        if not isinstance(item, Mapping) or item.get("update_password") in ("on_create", "always"):
            continue
        place = f"{variable}[{position}]" if isinstance(value, list) else variable
        secrets |= {f"{place}.{option}": item[option] for option in COMPARED[variable] if item.get(option)}
    return secrets


def find(values: Values, variable: str) -> Iterator[Finding]:
    first = _list_secrets(variable, values.read(variable).source)
    second = _list_secrets(variable, values.assuming().read(variable).source) if first else {}
    for path in (path for path in first if path in second and first[path] != second[path]):
        yield Finding(path, "differs each time that it is evaluated, so every run would replace it", _HINT)
