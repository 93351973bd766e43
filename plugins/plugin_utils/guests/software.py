# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an entry of C(pve_guests) asks the role guest_system to configure inside the guest."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.findings import expected
from ...module_utils.host.locales import read_locale
from .guest import Guest


@dataclass(frozen=True)
class Software:
    """C(user): who has the SSH keys. C(implied_timezone): whether nobody has asked for the time zone.

    C(golden): whether the guest becomes a template after the installation.
    """

    user: str | None = None
    packages: tuple[str, ...] = ()
    locale: str | None = None
    timezone: str | None = None
    implied_timezone: bool = False
    golden: bool = False


def read_software(guest: Guest) -> Software:
    """Raises C(Invalid)."""
    values = guest.data
    packages = _packages(values.get("packages") or [])
    locale = read_locale(values["locale"]) if values.get("locale") else None
    return Software(
        user=_user(guest.kind, values),
        packages=packages,
        locale=locale,
        timezone=values.get("timezone") if guest.kind == "vm" else None,
        implied_timezone="timezone" in values and not guest.values["timezone"].enforced,
        golden=bool((packages or locale) and values.get("template")),
    )


def _packages(value: object) -> tuple[str, ...]:
    if not isinstance(value, list) or not all(isinstance(one, str) for one in value):
        raise expected("a list of packages", value).inside("packages")
    return tuple(value)


def _user(kind: str, values: Mapping[str, Any]) -> str | None:
    """In a VM the user of cloud-init, which images name after their distribution."""
    if kind == "container":
        return "root"
    if "ciuser" in values:
        return str(values["ciuser"])
    distribution = re.search("debian|ubuntu", str(values.get("image", "")))
    return distribution[0] if distribution else None
