# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the resources of Ceph share: connections to Proxmox's API and to the monitors, and storages on pools and file systems."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...core.findings import Finding
from ...definitions.resource import Resource, Variant
from ...resources.run import ResourceModule
from ...view.cluster import ClusterView
from ..connection import Ceph

REMOVE_STORAGES: dict[str, Any] = {
    "type": "list",
    "elements": "str",
    "version_added": "0.5.0",
    "description": "Storage definitions that may be removed with the item that they use, although they have another name.",
}


def other_storages(api: Any, name: str, storages: Iterable[str]) -> list[str]:
    """Return those that may not be removed with the pool or file system C(name)."""
    return sorted(set(storages) - {name, *(api.options.get("remove_storages") or ())})


def _local(module: AnsibleModule) -> Client:
    """The API of this node; opens nothing yet. In check mode, reading works without the HTTP library as well."""
    return Client.local(reads=module.check_mode)


class CephApiModule(ResourceModule):
    """For what Proxmox's API does alone, if Ceph is set up."""

    def ceph(self, module: AnsibleModule) -> Any:
        return Ceph.from_module(module)


class CephModule(CephApiModule):
    """For what needs the monitors, which only a node of the cluster can reach."""

    fragments = ("ceph", "resource")
    connection = {}

    def __init__(self, resource: type[Resource], connect: Callable[[AnsibleModule], Client] = _local) -> None:
        super().__init__(resource, connect)


class CephResource(Resource):
    """Its rows are assembled from Ceph's answers. Their key C(unsupported) names what no field describes of these."""

    runner = "ceph.resources.common.CephModule"
    part = "ceph"

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        """A name such as C(quota.max_objects) belongs to the option that it begins with."""
        yield from super().unknown({**row, "unsupported": None}, variant)
        options = {one.option for one in self.fields}
        for name in row.get("unsupported", ()):
            option = name.partition(".")[0]
            yield option if option in options else "", name


def other_keys(
    answer: Mapping[str, Any], known: Collection[str], usual: Mapping[str, Collection[Any]] | None = None
) -> list[str]:
    """Return the keys that are set, except the C(known) ones and those with one of their C(usual) values."""
    return [
        key
        for key, value in sorted(answer.items())
        if key not in known and value not in (None, "", [], {}, *(usual or {}).get(key, ()))
    ]


def name_taken(api: Any, change: Any, option: str, uses: Callable[[Mapping[str, Any], str], bool]) -> Iterator[Finding]:
    """Whether the storage to create has the name of one that is not on this pool or file system, as C(uses) tells."""
    storage = ClusterView(api).storages.get(change.key)
    if storage.is_known and not uses(storage.settings, change.key):
        problem = f"a storage of type {storage.type} already has the name {change.key}"
        yield change.finding(option, problem, "Set this to false, or rename that storage")
