# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes of a cluster with their hardware and networks."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cached_property

from ..guest_config.values import get_list, get_number, get_table, get_text
from .answers import Answers, Row


@dataclass(frozen=True)
class Node:
    """C(is_online): corosync sees it. C(has_metrics) is false after its start, and while a storage blocks pvestatd.

    Sizes are in bytes. They and C(uptime) are 0 without metrics or without the privilege Sys.Audit.
    """

    name: str
    is_online: bool = True
    has_metrics: bool = True
    memory: int = 0
    used_memory: int = 0
    uptime: int = 0

    @classmethod
    def from_row(cls, row: Row) -> Node:
        status, memory, used = row.get("status"), get_number(row, "maxmem") or 0, get_number(row, "mem") or 0
        uptime = get_number(row, "uptime") or 0
        return cls(get_text(row, "node"), status != "offline", status == "online", memory, used, uptime)

    @property
    def free_memory(self) -> int:
        return self.memory - self.used_memory


class Nodes:
    def __init__(self, answers: Answers) -> None:
        self._answers = answers

    @cached_property
    def by_name(self) -> dict[str, Node]:
        nodes = {}
        for node in map(Node.from_row, self._answers.read_resources(["node"], "/nodes")):
            nodes[node.name] = node
        return dict(sorted(nodes.items()))

    @property
    def online(self) -> list[str]:
        return list(filter(self.is_online, self.by_name))

    def is_online(self, node: str) -> bool:
        return node in self.by_name and self.by_name[node].is_online

    def is_offline(self, node: str) -> bool:
        """A call to such a node would only end after a long time. A name that the cluster does not know is neither."""
        return not self._answers.api.client.runs_on(node) and node in self.by_name and not self.by_name[node].is_online

    @cached_property
    def addresses(self) -> dict[str, str]:
        """By node that is online, the address at which the others reach it."""
        return {name: get_text(row, "ip") for name, row in self._members.items() if row.get("online", 1)}

    def list_member_addresses(self) -> list[str]:
        """Include those of the nodes that are offline."""
        return sorted(filter(None, (get_text(row, "ip") for row in self._members.values())))

    def list_absent_members(self) -> list[str]:
        return sorted(self._members.keys() - self.addresses.keys())

    @property
    def _members(self) -> dict[str, Row]:
        return {
            get_text(row, "name"): row
            for row in self._answers.read_rows("/cluster/status")
            if row.get("type") == "node"
        }

    def list_link_addresses(self) -> list[str]:
        """Return those of corosync's links, on all nodes."""
        rows = self._answers.read_rows("/cluster/config/nodes")
        return [get_text(row, key) for row in rows for key in row if key.startswith("ring")]

    def read_version(self, node: str) -> tuple[int, ...]:
        return tuple(
            map(int, re.findall(r"\d+", get_text(self._answers.read_row(f"/nodes/{node}/version"), "version"))[:3])
        )

    def read_architecture(self, node: str) -> str:
        """Proxmox names none for x86."""
        for row in self._answers.resources:
            if (row["type"], row.get("node")) == ("node", node):
                return get_text(row, "host-arch")
        return ""

    def read_cpu_model(self, node: str) -> str:
        return get_text(get_table(self._answers.read_row(f"/nodes/{node}/status"), "cpuinfo"), "model")

    def list_cpu_types(self, node: str) -> list[str]:
        return sorted(self._answers.read_table(f"/nodes/{node}/capabilities/qemu/cpu", "name"))

    def read_interfaces(self, node: str) -> dict[str, Row]:
        """Return those of /etc/network/interfaces by name, which leaves out the VNets."""
        return self._answers.read_table(f"/nodes/{node}/network", "iface")

    def read_bridges(self, node: str) -> dict[str, Row]:
        """Return the bridges and VNets by name."""
        return self._answers.read_table(f"/nodes/{node}/network", "iface", type="any_bridge")

    def list_mappings(self, node: str, mapping_type: str) -> list[str]:
        """Return the hardware mappings that have an entry for a node."""
        names = []
        for name, row in self._answers.read_table(f"/cluster/mapping/{mapping_type}", "id").items():
            if f"node={node}" in ",".join(get_list(row, "map")).split(","):
                names.append(name)
        return names

    def check_mappings(self, node: str, mapping_type: str) -> dict[str, str]:
        """Return why the node would refuse to start a guest with a mapping, by its name (PVE/API2/Cluster/Mapping/*.pm)."""
        reasons = {}
        for name, row in self._answers.read_table(
            f"/cluster/mapping/{mapping_type}", "id", **{"check-node": node}
        ).items():
            # a warning only says that the mapping has no entry for the node
            results = row.get("errors" if mapping_type == "usb" else "checks")
            errors = [one for one in results if one["severity"] == "error"] if isinstance(results, list) else []
            if errors:
                reasons[name] = "; ".join(
                    one["message"].removeprefix("Invalid configuration: ").strip() for one in errors
                )
        return reasons

    def read_pci_devices(self, node: str) -> dict[str, Row]:
        """Return all by address, also the bridges and controllers that Proxmox hides by default."""
        return self._answers.read_table(f"/nodes/{node}/hardware/pci", "id", **{"pci-class-blacklist": ""})
