# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes and guests of a cluster, which definitions refer to."""

from __future__ import annotations

from typing import Any

from ..core import identifiers
from ..definitions.resource import Field, Resource


class Node(Resource):
    name = "node"
    path = "/nodes"
    key = Field("node", "Name of the node.", pattern=identifiers.NODE.pattern, meaning="a node name without its domain")
    # it may join later
    optional = True


class Guest(Resource):
    name = "guest"
    path = "/cluster/resources"
    key = Field("vmid", "VMID of the guest.")

    def names(self, api: Any) -> set[str]:
        return {str(row["vmid"]) for row in api.get(self.path, type="vm")}


KINDS = {"qemu": "VM", "lxc": "container"}
