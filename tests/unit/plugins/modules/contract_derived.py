# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A contract case from the examples of a definition, and the plainest API that such a resource can have.

For new resources. Once the stand-in has their endpoint, a case of their own says more.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.kinds import BOOL, INT, STR
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Field, Resource
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract import Case
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import runner


def case(resource: type[Resource]) -> Case:
    """From the first task of the examples, which lists two or more complete items."""
    (arguments, *_more) = (task[f"baremetal.proxmox.{resource.module}"] for task in yaml.safe_load(resource.examples))
    items = [resource().canonical(item) for item in arguments["config"]]
    assert len(items) > 1, f"{resource.__name__}: the first example needs two items or more"
    first = items[0]
    label = first.get(resource.discriminator.option) if resource.discriminator else None
    variant = resource.variants[label]
    fields = [one for one in map(resource.field, variant.names) if one.option in first]
    free = [one for one in fields if one.name not in variant.fixed.split() and not (one.secret or one.refers)]
    changed = next(one for one in free if _other(one, first[one.option]) is not None)
    identity = [one.option for one in (*resource.scope, resource.key)]
    if resource.discriminator and resource().typed:
        identity.append(resource.discriminator.option)
    return Case(
        items=items,
        changed={**{name: first[name] for name in identity}, changed.option: _other(changed, first[changed.option])},
        dropped=[
            one.option
            for one in fields
            if one.name in variant.optional.split() and not (one.secret or one.generated or one.transient)
            if one.read(first[one.option]) != resource.default(variant, one)
        ],
        given=[one.option for one in fields if one.name in variant.needed],
        identity=identity,
        secrets=[str(first[one.option]) for one in fields if one.secret],
        releases=["9.2"],
    )


def _other(one: Field, value: Any) -> Any:
    """Another value that the field takes; None if only its author knows one."""
    if one.choices:
        return next((choice for choice in one.choices if choice != value), None)
    if one.kind is BOOL:
        return not value
    if one.kind is INT:
        return value - 1 if one.limits and value == one.limits[1] else value + 1
    return f"{value} again" if one.kind is STR and not one.pattern else None


class PlainApi:
    """GET, POST, PUT and DELETE as most of Proxmox's lists have them. Whatever the items refer to exists."""

    def __init__(self, resource: type[Resource], made: Case, monkeypatch: Any) -> None:
        self.resource = resource
        self.writes: list[tuple[str, str, dict[str, Any]]] = []
        self._monkeypatch = monkeypatch
        self._rows: dict[str, dict[str, Any]] = {}
        self._others: dict[str, list[dict[str, str]]] = {}
        for item in made.items:
            for one in resource().references(item):
                self._others.setdefault(one.resource.path, []).append({one.resource.key.name: one.name})

    def module(self, resource: type[Resource], *, check: bool = False, **arguments: Any) -> dict[str, Any]:
        self.writes = []
        arguments |= {"_ansible_check_mode": True} if check else {}
        start = runner(resource)
        return run_module(self._monkeypatch, lambda connect: start(resource, connect).run(), arguments, transport=self)

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        if method == "GET":
            return self._others[path] if path in self._others else [dict(row) for row in self._rows.values()]
        self.writes.append((method, path, dict(params)))
        name = str(params[self.resource.key.name]) if method == "POST" else path.rpartition("/")[2]
        if (name in self._rows) == (method == "POST"):
            raise ApiError(500, method, path, "exists already" if method == "POST" else "does not exist")
        if method == "DELETE":
            del self._rows[name]
            return None
        gone = str(params.get("delete", "")).split(",")
        row = {**self._rows.get(name, {}), **{key: value for key, value in params.items() if key != "delete"}}
        self._rows[name] = {key: value for key, value in row.items() if key not in gone}
        return None

    def close(self) -> None:
        pass
