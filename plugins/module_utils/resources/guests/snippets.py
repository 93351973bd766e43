# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cloud-init files and hook scripts. The API lists and removes snippets, but neither reads nor writes them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, listed
from ...core.kinds import TEXT
from ...core.resource import Field, Item, Reference, Resource
from .. import cluster
from ..storage import Storage
from .cloud_init import CONSEQUENCE
from .images import Storages
from .node_files import NEEDS_NODE, NodeFiles

_NAME = r"[A-Za-z0-9_][A-Za-z0-9_.-]*"
_INSTANCE: cluster.References = tuple(("cicustom", rf"\b{one}=([^,]+)") for one in ("user", "network", "meta"))
_ANY: cluster.References = (*_INSTANCE, ("cicustom", r"\bvendor=([^,]+)"), ("hookscript", "(.+)"))


def _volume(identity: str) -> str:
    return identity.replace(" ", ":snippets/")


def _users(api: Api, identities: Sequence[str], references: cluster.References) -> dict[str, Sequence[str]]:
    volumes = {_volume(one): one for one in identities}
    return (
        {volumes[one]: users for one, users in cluster.uses(api, volumes, {"": references}).items()} if volumes else {}
    )


class GuestSnippet(Resource):
    name = "snippet"
    plural = "snippets"
    module = "guest_snippet"
    variable = "pve_guest_snippets"
    part = "files"
    description = (
        "Writes cloud-init files and hook scripts to the storages of a Proxmox VE cluster: to a shared storage once, to a local"
        " storage on each node that is online.",
    )
    notes = (
        "The API cannot write snippets, so the module runs as root on a node, without O(api_host). It reaches the other"
        " nodes over SSH.",
        "Only root can read a new file. A file that begins with C(#!) becomes executable.",
        "To remove a file, repeat it in O(allow_remove), such as V(local:snippets/vendor.yml). A file that a guest"
        " uses is never removed.",
    )
    examples = """
- name: Provide vendor data that installs the guest agent
  baremetal.proxmox.guest_snippet:
    config:
      - name: agent.yml
        storage: local
        content: |
          #cloud-config
          packages: [qemu-guest-agent]
  run_once: true
"""
    path = "/nodes/{node}/storage/{storage}/content"
    reported = ("copies",)
    key = Field("name", "Name of the file.", pattern=_NAME, meaning="letters, digits, '-', '_' and '.'")
    scope = (Field("storage", "Storage with the V(snippets) content type.", refers=Storage),)
    fields = (
        Field(
            "content",
            "Contents of the file. It is compared, but never shown.",
            TEXT,
            required=True,
            secret=True,
            readable=True,
        ),
    )
    guarded = True
    recreatable = False

    def rows(self, api: Api, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Api, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        """A file has a C(content) if that is the same on all nodes."""
        storages, files = Storages(api), NodeFiles(api)
        wanted = storages.rows.keys() if identities is None else {one.split(" ")[0] for one in identities}
        for storage in sorted(one for one in storages.rows if one in wanted and storages.accepts(one, "snippets")):
            nodes = storages.nodes(storage)
            copies: dict[str, dict[str, str]] = {}
            for node in nodes:
                for row in api.get(f"/nodes/{node}/storage/{storage}/content", content="snippets"):
                    name = row["volid"].rpartition("/")[2]
                    if re.fullmatch(_NAME, name) and (identities is None or f"{storage} {name}" in identities):
                        copies.setdefault(name, {})[node] = files.read(node, storages.path(storage, "snippets", name))
            for name, texts in copies.items():
                first, *others = {texts.get(node) for node in nodes}
                yield {"storage": storage, "name": name, "copies": texts, "content": None if others else first}

    def references(self, item: Item) -> Iterator[Reference]:
        if item.get("storage"):
            yield Reference("storage", Storage, str(item["storage"]))

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        return bool(row["copies"])

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        return _volume(key)

    def users(self, api: Api, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        return _users(api, identities, _ANY)

    def problems(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        storages, by_key = Storages(api), {one.key: one for one in changes}
        for key, users in self.users(api, [one.key for one in changes if one.action == "delete"]).items():
            yield by_key[key].finding("", f"cannot be removed: used by {listed(users)}", pending=by_key[key].absent)
        edited = [one.key for one in changes if one.to_set and set(_copies(one).values()) - {one.to_set["content"]}]
        for key, users in _users(api, edited, _INSTANCE).items():
            yield by_key[key].finding(
                "content", f"{CONSEQUENCE} of {listed(users)}, unless the instance ID is fixed", warning=True
            )
        for change in (one for one in changes if one.action != "delete"):
            storage = change.key.split(" ")[0]
            if api.host or change.to_unset:
                yield change.finding("content", NEEDS_NODE if api.host else "required, so it cannot be unset")
            elif storage not in storages.rows or storage in api.expected(Storage):
                continue
            elif not storages.accepts(storage, "snippets"):
                yield change.finding(
                    "storage", f"`{storage}` does not accept snippets", "Add snippets to its content", pending=True
                )
            elif not storages.nodes(storage):
                yield change.finding("storage", f"`{storage}` is disabled, or its nodes are offline", pending=True)

    def write(self, api: Api, change: Change, form: dict[str, Any]) -> None:
        storage, name = change.key.split(" ")
        if change.action == "delete":
            for node in _copies(change):
                api.delete(f"/nodes/{node}/storage/{storage}/content/{_volume(change.key)}")
            return
        storages, files, text = Storages(api), NodeFiles(api), form["content"]
        for node in (one for one in storages.nodes(storage) if _copies(change).get(one) != text):
            files.write(node, storages.path(storage, "snippets", name), text, executable=text.startswith("#!"))


def _copies(change: Change) -> Mapping[str, str]:
    return change.present.raw["copies"] if change.present else {}
