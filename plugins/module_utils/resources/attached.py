# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The bridges and storages that the guests of a cluster are attached to now, without their pending changes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..api.connection import Api
from ..core.errors import ApiError
from .cluster import KINDS

_VOLUME = re.compile(r"(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)\d+|rootfs")


@dataclass(frozen=True)
class Attached:
    """C(name): such as V(VM 140 shop). C(tagged): the bridges on which the guest uses VLANs."""

    name: str
    node: str
    path: str
    bridges: frozenset[str]
    tagged: frozenset[str]
    storages: frozenset[str]

    def is_running(self, api: Api) -> bool:
        """Ask the guest's node, because the status in the cluster may be ten seconds old."""
        return bool(api.get(f"{self.path}/status/current")["status"] != "stopped")


def read(api: Api) -> Iterator[Attached]:
    """Yield the guests of the nodes that are not offline."""
    offline = {row["node"] for row in api.get("/nodes") if row["status"] == "offline"}
    for row in api.get("/cluster/resources", type="vm"):
        if row["node"] in offline:
            continue
        path = f"/nodes/{row['node']}/{row['type']}/{row['vmid']}"
        try:
            config = api.get(f"{path}/config", current=1)
        except ApiError as error:
            if "does not exist" in error.reason:
                continue
            raise
        title = config.get("name") or config.get("hostname") or ""
        yield _guest(f"{KINDS[row['type']]} {row['vmid']} {title}".strip(), row["node"], path, config)


def _guest(name: str, node: str, path: str, config: Mapping[str, object]) -> Attached:
    bridges, tagged, storages = set(), set(), set()
    for setting, value in config.items():
        if _VOLUME.fullmatch(setting):
            storages.add(str(value).partition(":")[0])
        elif re.fullmatch(r"net\d+", setting):
            keys = dict(re.findall(r"([^,=]+)=([^,]*)", str(value)))
            bridge = keys.get("bridge", "")
            bridges.add(bridge)
            if "tag" in keys or "trunks" in keys:
                tagged.add(bridge)
    return Attached(name, node, path, frozenset(bridges), frozenset(tagged), frozenset(storages))
