# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that guests are created from (PVE/API2/Storage/Status.pm, PVE/API2/Nodes.pm, download_file_from_url in PVE/Tools.pm).

Proxmox downloads to a temporary name and renames the file when it is complete and its checksum is right. It never overwrites one.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...core.errors import ProxmoxError, TaskError
from ...core.findings import Finding, listed, missing
from ...core.kinds import BOOL, SET, read_bool, split_list
from ...core.resource import Field, Item, Reference, Resource, Variant
from .. import cluster
from ..cluster import Node
from ..storage import Storage

# How the names of each content type end (PVE/Storage.pm)
_ENDINGS = {
    "import": ("qcow2", "raw", "vmdk", "ova"),
    "iso": ("iso", "img"),
    "vztmpl": ("tar.zst", "tar.xz", "tar.gz", "tar.bz2", "tar"),
}
_DIGITS = {"md5": 32, "sha1": 40, "sha224": 56, "sha256": 64, "sha384": 96, "sha512": 128}
_DRIVE: cluster.References = ((r"(?:ide|sata|scsi|virtio)\d+", r"^(?:file=)?([^,]+)"),)


def content_type(name: str) -> str | None:
    return next(
        (kind for kind, endings in _ENDINGS.items() if name.endswith(tuple(f".{one}" for one in endings))), None
    )


def volume_id(identity: str) -> str:
    """As guests refer to it."""
    storage, name = identity.split(" ")
    return f"{storage}:{content_type(name)}/{name}"


class Storages:
    """The storages of the cluster, and which nodes can use them now."""

    def __init__(self, api: Any) -> None:
        self.rows = {str(row["storage"]): row for row in api.get("/storage")}
        # a node that has just started is unknown for some seconds
        self.online = {str(row["node"]): row["status"] != "offline" for row in api.get("/nodes")}

    def accepts(self, storage: str, kind: str | None) -> bool:
        row = self.rows[storage]
        return bool(row.get("path")) and kind in split_list(row.get("content", ""))

    def shared(self, storage: str) -> bool:
        return read_bool(self.rows[storage].get("shared", 0))

    def nodes(self, storage: str) -> list[str]:
        """Of a shared storage, one is enough."""
        row = self.rows[storage]
        if read_bool(row.get("disable", 0)):
            return []
        allowed = split_list(row.get("nodes") or list(self.online))
        found = sorted(node for node in allowed if self.online.get(node))
        return found[:1] if self.shared(storage) else found


class GuestImage(Resource):
    name = "image"
    plural = "images"
    module = "guest_image"
    variable = "pve_guest_images"
    # Nobody can tell where an existing file came from, so an inventory that is gathered has none
    part = "files"
    description = (
        "Downloads ISO images, cloud images and container templates to the storages of a Proxmox VE cluster.",
        "The nodes download the files themselves: to a shared storage once, to a local storage on each node.",
    )
    notes = (
        "A file that exists under its name is never downloaded again or replaced, whatever its content: Proxmox does not tell the"
        " checksum of existing files. Give a new version a new name.",
        "The file appears on the storage when it is complete and its checksum is correct. If a download fails, nothing remains.",
        "Nodes download through the proxy in the datacenter options.",
        "Requires the privilege C(Datastore.AllocateTemplate) on the storage and C(Sys.AccessNetwork) on the nodes, to remove a"
        " file C(Datastore.Allocate).",
        "To remove a file, repeat it in O(allow_remove) as guests refer to it, such as V(local:iso/debian-13.iso). An ISO image"
        " that a VM uses is never removed. O(state=overridden) refuses to remove files that O(allow_remove) does not list.",
    )
    examples = """
- name: Download a container template, a cloud image and an ISO image
  baremetal.proxmox.guest_image:
    config:
      - {name: debian-13-standard_13.1-2_amd64.tar.zst, storage: local}
      - name: debian-13.qcow2
        storage: local
        url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-generic-amd64.qcow2
      - name: debian-13.2.0-netinst.iso
        storage: nas
        url: https://cdimage.debian.org/cdimage/archive/13.2.0/amd64/iso-cd/debian-13.2.0-amd64-netinst.iso
        checksum: "sha256:{{ debian_13_2_sha256 }}"
  run_once: true

- name: Remove the template of the last release
  baremetal.proxmox.guest_image:
    config:
      - {name: debian-12-standard_12.12-1_amd64.tar.zst, storage: local}
    state: deleted
    allow_remove: ['local:vztmpl/debian-12-standard_12.12-1_amd64.tar.zst']
  run_once: true
"""

    path = "/nodes/{node}/storage/{storage}/content"
    reported = ("places",)
    key = Field(
        "name",
        "Name of the file on the storage. Cloud images that end in C(.img) need a name that ends in C(.qcow2) or C(.raw).",
        pattern=rf"[A-Za-z0-9_.-]+\.(?:{'|'.join(one for endings in _ENDINGS.values() for one in endings)})",
        meaning="letters, digits, '-', '_' and '.', with an ending such as .qcow2, .iso or .tar.zst",
    )
    scope = (Field("storage", "Storage for the file.", refers=Storage),)
    discriminator = Field("type", "Content type. Follows from the ending of the name.", choices=sorted(_ENDINGS))
    variants = {
        "import": Variant(required="url", optional="checksum verify-certificates nodes"),
        "iso": Variant(required="url", optional="checksum verify-certificates nodes compression"),
        "vztmpl": Variant(optional="url reference checksum verify-certificates nodes"),
    }
    fields = (
        Field(
            "url",
            "Where to download the file. Without it, a container template comes from Proxmox, which C(pveam available) lists.",
            pattern=r"https?://[^\s/@]+(?:/\S*)?",
            meaning="a URL that begins with https:// or http://, without credentials (Proxmox would log them)",
            transient=True,
        ),
        Field(
            "reference",
            "OCI image to pull, with its tag, such as V(docker.io/library/nginx:1.29). The name has to end in C(.tar).",
            pattern=r"(?:[A-Za-z0-9.-]+(?::[0-9]+)?/)?[a-z0-9][a-z0-9._/-]*:\w[\w.-]{0,127}",
            meaning="an image with its tag, such as docker.io/library/nginx:1.29",
            since=(9, 1),
            transient=True,
        ),
        Field(
            "checksum",
            "Checksum with its algorithm, as in C(sha512:CHECKSUM). Templates from Proxmox are always verified.",
            pattern="|".join(f"{name}:[0-9A-Fa-f]{{{digits}}}" for name, digits in _DIGITS.items()),
            meaning=f"ALGORITHM:CHECKSUM with one of {listed(_DIGITS)}",
            along="url",
            transient=True,
        ),
        Field(
            "verify-certificates",
            "Verify the certificate of the server.",
            BOOL,
            default=True,
            along="url",
            transient=True,
        ),
        Field(
            "compression",
            "Decompress the file after the download. The checksum is that of the compressed file.",
            choices=["bz2", "gz", "lzo", "zst"],
            along="url",
            transient=True,
        ),
        Field(
            "nodes",
            "Nodes that need the file, if the storage is not shared. All nodes with the storage if unset. Nodes that are offline"
            " get it with the next run.",
            SET,
            Node,
            generated=True,
        ),
    )
    guarded = True
    recreatable = False
    # For a large image over a slow line. What takes longer goes on, and the next run waits for it.
    patience = 2 * 3600

    def canonical(self, item: Mapping[Any, Any]) -> Item:
        result = super().canonical(item)
        if result.get("type") is None and (kind := content_type(str(result.get("name")))):
            result["type"] = kind
        return result

    # -- reading

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Any, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        storages = Storages(api)
        wanted = None if identities is None else {volume_id(one).partition("/")[0] for one in identities}
        for storage, kind in ((storage, kind) for storage in sorted(storages.rows) for kind in _ENDINGS):
            if not storages.accepts(storage, kind) or (wanted is not None and f"{storage}:{kind}" not in wanted):
                continue
            places: dict[str, list[str]] = {}
            for node in storages.nodes(storage):
                for name in _files(api, node, storage, kind):
                    places.setdefault(name, []).append(node)
            for name, nodes in places.items():
                if identities is None or f"{storage} {name}" in identities:
                    row = {"storage": storage, "name": name, "type": kind, "places": nodes}
                    yield row if storages.shared(storage) else {**row, "nodes": nodes}

    # -- planning

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """The nodes of a local storage that are online now."""
        storages, result = Storages(api), []
        for item in items:
            storage, values = item.key.split(" ")[0], dict(item.values)
            given = values.pop("nodes", None)
            if storage in storages.rows and not storages.shared(storage):
                away = {node for node, online in storages.online.items() if not online}
                values["nodes"] = sorted(set(given) - away) if given else storages.nodes(storage)
            result.append(replace(item, values=values))
        return result

    def prepare(self, values: Item, present: Item | None) -> Item:
        """Nothing is removed from nodes that are not listed."""
        if present and "nodes" in values:
            values["nodes"] = sorted({*(values["nodes"] or ()), *present.get("nodes", ())})
        return values

    def check(self, item: Item) -> Iterable[Finding]:
        if item.get("reference") and item.get("url"):
            yield Finding("reference", "cannot be combined with url")
        if item.get("reference") and not item["name"].endswith(".tar"):
            yield Finding("name", "has to end in .tar for an OCI image")
        if (kind := content_type(item["name"])) != item["type"]:
            yield Finding(
                "type", f"files of type {item['type']} end in {listed(_ENDINGS[item['type']])}; this is type {kind}"
            )

    def references(self, item: Item) -> Iterator[Reference]:
        yield from super().references(item)
        if item.get("storage"):
            yield Reference("storage", Storage, str(item["storage"]))

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        return volume_id(key)

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        volumes = {volume_id(one): one for one in identities}
        return {volumes[one]: users for one, users in cluster.uses(api, volumes, {"": _DRIVE}).items()}

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        removed = {change.key: change for change in changes if change.action == "delete" and change.wanted}
        for key, users in (self.users(api, list(removed)) if removed else {}).items():
            yield removed[key].finding("", f"cannot be removed: used by {listed(users)}")
        storages, expected = Storages(api), api.expected(Storage)
        templates: dict[str, set[str]] = {}
        for change in changes:
            storage, name = change.key.split(" ")
            if change.action == "delete" or storage not in storages.rows or storage in expected:
                continue
            if not storages.accepts(storage, change.label):
                hint = f"Add {change.label} to its content"
                yield change.finding("storage", f"`{storage}` does not accept type {change.label}", hint, pending=True)
                continue
            nodes = _lacking(change, storages)
            if away := sorted(set(nodes) - set(storages.nodes(storage))):
                yield change.finding("nodes", f"storage `{storage}` is not available on {listed(away)}", pending=True)
            elif not nodes:
                yield change.finding("storage", f"`{storage}` is disabled, or its nodes are offline", pending=True)
            elif not (change.goal.values.get("url") or change.goal.values.get("reference")):
                yield from self._without_url(api, change, name, nodes, templates)

    @staticmethod
    def _without_url(
        api: Any, change: Any, name: str, nodes: Sequence[str], templates: dict[str, set[str]]
    ) -> Iterator[Finding]:
        if change.label != "vztmpl":
            yield change.finding("url", f"required, because the file is missing on {listed(nodes)}")
            return
        for node in nodes:
            if node not in templates:
                templates[node] = {str(row["template"]) for row in api.get(f"/nodes/{node}/aplinfo")}
            if name not in templates[node]:
                hint = f"Set url, or run 'pveam update' on {node} if the template is new"
                yield change.finding("name", missing("template", name, templates[node]), hint)
                return

    def explain(self, item: Item, reason: str) -> str | None:
        if "checksum mismatch" in reason:
            return "The server has another version of the file, or the checksum is wrong."
        if "No space left on device" in reason:
            return f"Free space on the storage {item['storage']}."
        if "certificate" in reason:
            return "Install the server's CA on the node, or set verify_certificates: false with a checksum."
        return None

    # -- writing

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        self.update(api, change, form)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """All nodes download at the same time."""
        storage, name = change.key.split(" ")
        started: list[str] = []
        errors: list[ProxmoxError] = []
        for node in _lacking(change, Storages(api)):
            _finish(api, node, name, "ociregistrypull" if change.goal.values.get("reference") else "download")
            # a download of an earlier run may have ended since the plan was made, and Proxmox refuses to repeat it
            if name in _files(api, node, storage, change.label):
                continue
            try:
                started.append(self._start(api, node, change))
            except ProxmoxError as error:
                errors.append(error)
        for upid in started:
            try:
                api.client.task(upid, api.patience)
                api.writes += 1
            except ProxmoxError as error:
                errors.append(error)
        if errors:
            raise errors[0]

    @staticmethod
    def _start(api: Any, node: str, change: Any) -> str:
        storage, name = change.key.split(" ")
        values = change.goal.values
        if values.get("reference"):
            # Proxmox appends the ending
            pull = f"/nodes/{node}/storage/{storage}/oci-registry-pull"
            return str(api.client.post(pull, reference=values["reference"], filename=name.removesuffix(".tar")))
        if not values.get("url"):
            return str(api.client.post(f"/nodes/{node}/aplinfo", storage=storage, template=name))
        algorithm, _colon, checksum = (values.get("checksum") or "").partition(":")
        options = {
            "checksum-algorithm": algorithm or None,
            "checksum": checksum or None,
            "verify-certificates": values.get("verify_certificates"),
            "compression": values.get("compression"),
        }
        path = f"/nodes/{node}/storage/{storage}/download-url"
        return str(api.client.post(path, content=change.label, filename=name, url=values["url"], **options))

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        storage = change.key.split(" ")[0]
        for node in change.present.raw["places"]:
            api.delete(f"/nodes/{node}/storage/{storage}/content/{volume_id(change.key)}")


def _files(api: Any, node: str, storage: str, kind: str) -> set[str]:
    """Those with a name that this module could have given them."""
    rows = api.get(f"/nodes/{node}/storage/{storage}/content", content=kind)
    names = {str(row["volid"]).rpartition("/")[2] for row in rows}
    return {one for one in names if re.fullmatch(str(GuestImage.key.pattern), one) and content_type(one) == kind}


def _lacking(change: Any, storages: Storages) -> list[str]:
    """The nodes that have to download the file."""
    nodes = change.to_set.get("nodes") or storages.nodes(change.key.split(" ")[0])
    return [node for node in nodes if not change.present or node not in change.present.raw["places"]]


def _finish(api: Any, node: str, name: str, worker: str) -> None:
    """Waits for downloads of a file that an earlier run has started. Whether they succeed, its directory tells."""
    for row in api.get(f"/nodes/{node}/tasks", source="active", typefilter=worker):
        if row["id"] == name and not row.get("endtime"):
            with contextlib.suppress(TaskError):
                api.client.task(row["upid"], api.patience)
