# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Passwords with the line end that a file, a vault or a YAML block leaves on them. Resources refuse those themselves."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import Finding
from ...inventory.inventory import Inventory

_VARIABLES = ("pve_cluster_root_password", "pve_install_root_password", "pve_install_bmc_password")


def line_ends(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        passwords = {name: host.get(name, "") for name in _VARIABLES}
        if "pve_power_bmc" in host.given:
            passwords["pve_power_bmc.password"] = host.get("pve_power_bmc", {}).get("password", "")
        for path, password in passwords.items():
            if password.endswith(("\n", "\r")):
                yield host.place(path).finding("has a line end", "Remove it with the filter trim", warning=True)


RULES = (line_ends,)
