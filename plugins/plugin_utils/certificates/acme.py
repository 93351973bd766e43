# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Convert ACME domains to node options."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.core.errors import InputError
from ...module_utils.datacenter.datacenter import ACME_DOMAINS


def node_options(
    domains: Sequence[Mapping[str, Any]],
    account: str,
    slots: Sequence[str] = ACME_DOMAINS,
    variable: str = "pve_certificate_domains",
) -> dict[str, Any]:
    """Return the config of the module node_options or pbs_node_options. Without domains, the account is removed as well."""
    if len(domains) > len(slots):
        raise InputError(f"{variable}: expected at most {len(slots)} domains, found {len(domains)}.")
    rows: list[dict[str, Any] | None] = [
        {name: one[name] for name in ("domain", "plugin", "alias") if one.get(name)} for one in domains
    ]
    rows += [None] * (len(slots) - len(rows))
    return {"acme": {"account": account} if domains else None, **dict(zip(slots, rows, strict=True))}
