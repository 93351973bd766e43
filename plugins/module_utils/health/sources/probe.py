# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the collectors of one machine share, so that nothing is asked or waited for twice."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, cast

from ...api import status
from ...api.client import Client
from ...api.connection import Api
from ...api.product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT, Product
from ...cluster import corosync
from ...cluster.membership import parse_json
from ...core.errors import ProxmoxError
from ...machine.machine import Machine
from ...view.cluster import ClusterView
from ..check import Data

if TYPE_CHECKING:
    from ...machine.answer import NodeInfo, StorageInfo

CALL_SECONDS = 30.0


class Blocked(Exception):
    """A reading cannot be taken, or only in part. See C(Unread.blamed)."""

    def __init__(self, reason: str, **blamed: str) -> None:
        super().__init__(reason)
        self.blamed = blamed


class Probe:
    """C(services): the units to look at. C(known): what node_info has read already. C(client), C(server): open connections.

    C(accepted): the problems that the user has accepted, with their reasons.
    """

    def __init__(
        self,
        machine: Machine,
        *,
        services: Collection[str] = (),
        known: NodeInfo | None = None,
        client: Client | None = None,
        server: Client | None = None,
        accepted: Mapping[str, str] | None = None,
        is_watch: bool = False,
    ) -> None:
        self.machine = machine
        self.name = machine.hostname
        self.services = services
        self.accepted = accepted or {}
        self.is_watch = is_watch
        self._known: NodeInfo = known or {}
        self._connections: dict[str, Client | ProxmoxError] = {BACKUP_SERVER.service: server} if server else {}
        if client:
            self._connections[VIRTUAL_ENVIRONMENT.service] = client
        if "api" in self._known and not self._known["api"]["answers"]:
            self._connections[VIRTUAL_ENVIRONMENT.service] = ProxmoxError(str(self._known["api"]["error"]))

    def connect(self, product: Product = VIRTUAL_ENVIRONMENT) -> Client | ProxmoxError:
        """Return the API, or its error: a dead one is only waited for once."""
        if product.service not in self._connections:
            try:
                client = Client.local(product, reads=True, timeout=CALL_SECONDS)
                if "api" not in self._known:
                    with client.limited_to(status.VERSION_SECONDS):
                        client.get("/version")
                self._connections[product.service] = client
            except ProxmoxError as error:
                self._connections[product.service] = error
        return self._connections[product.service]

    @property
    def client(self) -> Client:
        """The API of a node."""
        connection = self.connect()
        if isinstance(connection, ProxmoxError):
            raise Blocked(str(connection), api=self.name)
        return connection

    @property
    def server(self) -> Client:
        """The API of a backup server."""
        connection = self.connect(BACKUP_SERVER)
        if isinstance(connection, ProxmoxError):
            raise Blocked(str(connection), server=self.name)
        return connection

    def ask(self, part: str) -> NodeInfo:
        """Return one of the parts of node_info that come from the API."""
        return cast("NodeInfo", status.READERS[part](self.client, self.name))

    @cached_property
    def _members(self) -> Data:
        return parse_json(self.machine.read("/etc/pve/.members")).get("nodelist") or {}

    @cached_property
    def member_names(self) -> set[str]:
        """Including this node. pmxcfs only lists the others once corosync has run."""
        text = self.machine.read("/etc/pve/corosync.conf")
        return {self.name, *self._members, *(corosync.parse_conf(text).nodes if text else ())}

    @property
    def may_have_offline_nodes(self) -> bool:
        return not all(one.get("online") for one in self._members.values())

    @property
    def online_nodes(self) -> set[str]:
        return {self.name, *(name for name, one in self._members.items() if one.get("online"))}

    @cached_property
    def view(self) -> ClusterView:
        return ClusterView(Api(self.client), self.machine)

    @cached_property
    def definitions(self) -> dict[str, Data]:
        """The storages of the cluster by name."""
        return {name: storage.settings for name, storage in self.view.storages.by_name.items()}

    @cached_property
    def hanging(self) -> list[StorageInfo]:
        return cast("list[StorageInfo]", status.hanging(self.machine, self.definitions.values(), self.name))

    @cached_property
    def storages(self) -> Sequence[StorageInfo]:
        """All storages of this node, or only those that hang, because then Proxmox's own list would hang too."""
        if "storage" in self._known:
            return self._known["storage"]
        return self.hanging or cast("list[StorageInfo]", status.storage_states(self.client, self.name))

    @property
    def inactive(self) -> set[str]:
        return {one["storage"] for one in self.storages if one["enabled"] and not one["active"]}
