# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cloud-init files and hook scripts. The API lists and removes snippets, but neither reads nor writes them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...api.connection import Api
from ...core import awaited
from ...core.findings import Finding, listed
from ...definitions.changes import Change
from ...definitions.kinds import TEXT
from ...definitions.resource import Field, Reference, Resource
from ...resources import guest_references, in_use
from ...resources.guest_references import GuestUse
from ...storage.resources.storage import Storage
from ..images import Storages
from ..node_files import NEEDS_NODE, NodeFiles
from ..options.cloud_init import NEW_INSTANCE

_NAME = r"[A-Za-z0-9_][A-Za-z0-9_.-]*"


def _format_volume_id(identity: str) -> str:
    return identity.replace(" ", ":snippets/")


def _find_users(
    api: Api, identities: Sequence[str], references: guest_references.References
) -> dict[str, list[GuestUse]]:
    users = {}
    if identities:
        by_volume = guest_references.find_users(api, list(map(_format_volume_id, identities)), references)
        for volume, uses in by_volume.items():
            users[volume.replace(":snippets/", " ")] = uses
    return users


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

    def rows(self, api: Api, identity: str | None = None) -> Iterable[Mapping[str, object]]:
        if identity is None:
            return self.named(api, None)
        return self.named(api, [identity])

    def named(self, api: Api, identities: Sequence[str] | None) -> Iterable[Mapping[str, object]]:
        """A file has a C(content) if that is the same on all nodes."""
        storages = Storages(api)
        for storage in sorted(storages.rows):
            is_wanted = identities is None or any(identity.startswith(f"{storage} ") for identity in identities)
            if not (is_wanted and storages.accepts(storage, "snippets")):
                continue
            for name, texts in _read_copies(api, storages, storage, identities).items():
                contents = set(map(texts.get, storages.nodes(storage)))
                content = None
                if len(contents) == 1:
                    content = contents.pop()
                yield {"storage": storage, "name": name, "copies": texts, "content": content}

    def references(self, item: Mapping[str, object]) -> Iterator[Reference]:
        if item.get("storage"):
            yield Reference("storage", Storage, str(item["storage"]))

    def has_secret(self, secret: Field, item: Mapping[str, object], row: Mapping[str, object]) -> bool:
        return bool(row["copies"])

    def consent(self, key: str, row: Mapping[str, object]) -> str:
        return _format_volume_id(key)

    def users(self, api: Api, identities: Sequence[str]) -> Mapping[str, Sequence[GuestUse]]:
        return _find_users(api, identities, guest_references.list_snippets)

    def problems(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        storages = Storages(api)
        removed, edited = {}, {}
        for change in changes:
            if change.action == "delete":
                removed[change.key] = change
            elif change.to_set and set(_get_copies(change).values()) - {change.to_set["content"]}:
                edited[change.key] = change
        for key, users in self.users(api, list(removed)).items():
            yield from in_use.list_file_uses(api, removed[key], users)
        for key, users in _find_users(api, list(edited), guest_references.list_instance_snippets).items():
            problem = f"{NEW_INSTANCE} of {listed(users)}, unless the instance ID is fixed"
            yield edited[key].finding("content", problem, warning=True)
        for change in changes:
            if change.action != "delete":
                yield from _check_storage(api, storages, change)

    def write(self, api: Api, change: Change, form: Mapping[str, object]) -> None:
        storage, name = change.key.split(" ")
        copies = _get_copies(change)
        if change.action == "delete":
            for node in copies:
                api.delete(f"/nodes/{node}/storage/{storage}/content/{_format_volume_id(change.key)}")
            return
        storages, files, text = Storages(api), NodeFiles(api), str(form["content"])
        for node in storages.nodes(storage):
            if copies.get(node) != text:
                files.write(node, storages.path(storage, "snippets", name), text, executable=text.startswith("#!"))


def _read_copies(
    api: Api, storages: Storages, storage: str, identities: Sequence[str] | None
) -> dict[str, dict[str, str]]:
    """Return the texts of the files on a storage, by name and node."""
    files = NodeFiles(api)
    copies: dict[str, dict[str, str]] = {}
    for node in storages.nodes(storage):
        for snippet in storages.view.storages.list_volumes(node, storage, "snippets"):
            name = snippet.id.rpartition("/")[2]
            if re.fullmatch(_NAME, name) and (identities is None or f"{storage} {name}" in identities):
                copies.setdefault(name, {})[node] = files.read(node, storages.path(storage, "snippets", name))
    return copies


def _check_storage(api: Api, storages: Storages, change: Change) -> Iterator[Finding]:
    storage = change.key.split(" ")[0]
    if api.host:
        yield change.finding("content", NEEDS_NODE)
    elif change.to_unset:
        yield change.finding("content", "required, so it cannot be unset")
    elif storage not in storages.rows or storage in api.expected(Storage):
        return
    elif not storages.accepts(storage, "snippets"):
        hint = "Add snippets to its content"
        yield change.finding(
            "storage", f"`{storage}` does not accept snippets", hint, pending=True, awaits=awaited.STORAGES
        )
    elif not storages.nodes(storage):
        yield change.finding(
            "storage", f"`{storage}` is disabled, or its nodes are offline", pending=True, awaits=awaited.STORAGES
        )


def _get_copies(change: Change) -> Mapping[str, str]:
    if change.present is None:
        return {}
    return dict(change.present.raw["copies"])
