"""The table of endpoints. A handler is a function with a decorator:

    @endpoint("POST", "/pools")
    def create_pool(ctx: Context, params: dict[str, Any]) -> Any: ...

Parameters, permission and the node that answers are those of Proxmox's own description of the path (apidoc), of the
release that is played: a path that it does not have is not served.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from importlib import import_module
from importlib.util import find_spec
from typing import Any

from . import errors, schema

MODULES = (
    "version",
    "access",
    "users",
    "tokens",
    "groups",
    "roles",
    "acl",
    "realms",
    "realm_sync",
    "pools",
    "storage",
    "multipath",
    "nodes",
    "node_storage",
    "images",
    "subscription",
    "network",
    "tasks",
    "hardware",
    "disks",
    "cluster",
    "options",
    "mapping",
    "cluster_config",
    "ha",
    "ha_rules",
    "backup",
    "vzdump",
    "replication",
    "metrics",
    "notifications",
    "node_config",
    "firewall",
    "sdn",
    "sdn_zones",
    "sdn_controllers",
    "sdn_fabrics",
    "sdn_services",
    "sdn_vnets",
    "sdn_subnets",
    "guest",
    "guest_addresses",
    "guest_agent",
    "guest_snapshots",
    "guest_copies",
    "guest_migration",
    "qemu",
    "qemu_pause",
    "lxc",
    "acme",
    "node_certificates",
    "ceph",
    "ceph_daemons",
    "ceph_osd",
    "ceph_pool",
    "ceph_cluster",
)
"""The modules of pvestandin.api that declare endpoints."""

Handler = Callable[["Context", dict[str, Any]], Any]


@dataclass
class Context:
    """Who asks, where, and what else goes into the answer."""

    user: str
    """root@pam, or for a token root@pam!name."""
    node: str
    cli: bool = False
    """Called by a command instead of the API: tasks run in the foreground."""
    ticket: str | None = None
    attributes: dict[str, Any] = field(default_factory=dict)
    """Beside `data` in the answer: total."""

    @property
    def owner(self) -> str:
        """The user, also when a token asks."""
        return self.user.split("!", 1)[0]


@dataclass(frozen=True)
class Endpoint:
    method: str
    path: str
    handler: Handler
    resolve_type: Callable[[dict[str, Any]], str] | None = None
    """For a call whose parameters depend on a type that the caller may leave out (PVE/RESTHandler.pm)."""

    @cached_property
    def pattern(self) -> re.Pattern[str]:
        """Compiled when needed: a command asks for one path, and a task for none."""
        return _pattern(self.path)


class Table:
    """The endpoints of one API: Proxmox VE's below, and pbsstandin has its own."""

    def __init__(self, package: str, modules: Sequence[str]) -> None:
        """`modules` are those of the Python package that declare endpoints."""
        self._package = package
        self._modules = modules
        self._entries: dict[tuple[str, str], Endpoint] = {}
        self._match = lru_cache(maxsize=1024)(self._search)

    def endpoint(
        self, method: str, path: str, resolve_type: Callable[[dict[str, Any]], str] | None = None
    ) -> Callable[[Handler], Handler]:
        """Register a handler."""

        def register(handler: Handler) -> Handler:
            key = (method, path)
            if key in self._entries:
                raise ValueError(f"{method} {path} is declared twice")
            self._entries[key] = Endpoint(method, path, handler, resolve_type)
            self._match.cache_clear()
            return handler

        return register

    def load(self) -> None:
        """Import every module with endpoints."""
        for name in self._modules:
            if find_spec(f"{self._package}.{name}"):
                import_module(f"{self._package}.{name}")

    def endpoints(self) -> list[Endpoint]:
        return list(self._entries.values())

    def find(self, method: str, path: str) -> tuple[Endpoint, dict[str, str]] | None:
        """The endpoint and the parameters in the path; a fixed name wins over a placeholder."""
        found = self._match(method, path)
        if not found:
            return None
        entry, parameters = found
        return entry, dict(parameters)

    def _search(self, method: str, path: str) -> tuple[Endpoint, dict[str, str]] | None:
        clean = "/" + "/".join(part for part in path.split("/") if part)
        exact = self._entries.get((method, clean))
        if exact and "{" not in exact.path:
            return exact, {}
        possible = (
            entry
            for entry in self._entries.values()
            if entry.method == method and clean.startswith(entry.path.partition("{")[0])
        )
        for candidate in sorted(possible, key=lambda entry: (entry.path.count("{"), entry.path)):
            match = candidate.pattern.fullmatch(clean)
            if match:
                return candidate, {name.replace("__", "-"): value for name, value in match.groupdict().items()}
        return None


def _pattern(path: str) -> re.Pattern[str]:
    # Networks and volumes hold a slash; pool names and some other last components do so in no release that is served here.
    return re.compile(
        "".join(
            f"(?P<{part[1:-1].replace('-', '__')}>{'.+' if part in ('{cidr}', '{volume}') else '[^/]+'})"
            if part.startswith("{")
            else re.escape(part)
            for part in re.split(r"({[^}]+})", path)
        )
    )


_TABLE = Table(f"{__package__}.api", MODULES)
endpoint = _TABLE.endpoint
load = _TABLE.load
endpoints = _TABLE.endpoints


def find(method: str, path: str) -> tuple[Endpoint, dict[str, str]]:
    """As Table.find. Raises 501."""
    found = _TABLE.find(method, path)
    if not found or not schema.description(found[0].method, found[0].path):
        raise errors.not_implemented(method, path)
    return found
