# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that guests are created from (PVE/API2/Storage/Status.pm, PVE/API2/Nodes.pm, download_file_from_url in PVE/Tools.pm).

Proxmox downloads to a temporary name and renames the file when it is complete and its checksum is right. It never overwrites one.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar

from ..core import awaited
from ..core.errors import ApiError
from ..core.findings import Finding, listed, missing
from ..definitions.kinds import BOOL, DIRECTORIES, SET
from ..definitions.resource import Field, Item, Reference, Resource, Variant
from ..guest_config.storages import INACTIVE_HINT
from ..resources import guest_references, in_use, many_at_once
from ..resources.cluster import Node
from ..storage.resources.storage import Storage
from ..view.cluster import ClusterView
from .image_files import unpack
from .image_files.download import Downloads, file_names
from .image_files.names import COMPRESSIONS, stored_name
from .image_files.versions import SHARED, Copy, ImageVersions

# How the names of each content type end (PVE/Storage.pm)
_ENDINGS = {
    "import": ("qcow2", "raw", "vmdk", "ova"),
    "iso": ("iso", "img"),
    "vztmpl": ("tar.zst", "tar.xz", "tar.gz", "tar.bz2", "tar"),
}
_FOLDERS = {"iso": "template/iso", "vztmpl": "template/cache"}
_DIGITS = {"md5": 32, "sha1": 40, "sha224": 56, "sha256": 64, "sha384": 96, "sha512": 128}


def content_type(name: str) -> str | None:
    return next(
        (kind for kind, endings in _ENDINGS.items() if name.endswith(tuple(f".{one}" for one in endings))), None
    )


def volume_id(identity: str) -> str:
    """As guests refer to it."""
    storage, name = identity.split(" ")
    return f"{storage}:{content_type(name)}/{name}"


class Storages:
    """The storages of the cluster, and which nodes can use them now. C(inactive): pairs of node and storage to leave out."""

    def __init__(self, api: Any, inactive: Collection[tuple[str, str]] = ()) -> None:
        self.inactive, self.view = inactive, ClusterView(api)
        self.rows = self.view.storages.by_name

    def accepts(self, storage: str, kind: str | None) -> bool:
        return "path" in self.rows[storage].settings and kind in self.rows[storage].content

    def shared(self, storage: str) -> bool:
        return self.rows[storage].is_shared

    def nodes(self, storage: str) -> list[str]:
        """Of a shared storage, one is enough."""
        enabled = filter(self.rows[storage].is_enabled_on, self.view.nodes.online)
        found = [node for node in enabled if (node, storage) not in self.inactive]
        return found[:1] if self.shared(storage) else found

    def path(self, storage: str, kind: str, name: str) -> str:
        """Return where the nodes have a file."""
        row = self.rows[storage].settings
        folders = {**_FOLDERS, **(DIRECTORIES.read(row.get("content-dirs") or {}) or {})}
        return f"{row['path']}/{folders.get(kind, kind).strip('/')}/{name}"

    def copy(self, node: str, storage: str, name: str, stamp: str) -> Copy:
        place = SHARED if self.shared(storage) else node
        return Copy(node, place, self.path(storage, str(content_type(name)), name), stamp)


class GuestImage(Resource):
    name = "image"
    plural = "images"
    module = "guest_image"
    options = {"workers": many_at_once.OPTION}
    runner = "guests.image_files.run.ImageModule"
    variable = "pve_guest_images"
    essentials = {"url": "from {}", "reference": "from {}", "nodes": "on {}"}
    # Nobody can tell where an existing file came from, so an inventory that is gathered has none
    part = "files"
    description = (
        "Downloads ISO images, cloud images and container templates to the storages of a Proxmox VE cluster.",
        "The nodes download the files themselves: to a shared storage once, to a local storage on each node.",
    )
    notes = (
        "A file that exists under its name is never downloaded again or replaced. Give a new version a new name.",
        "Without O(api_host), the module records each download, and warns if a file has another checksum or URL than its item."
        " It reads a file without a record once, outside check mode.",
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
        "Name of the file on the storage. A compression suffix is removed from the name. Proxmox treats C(.img) files as ISO"
        " images, so with O(config[].type=import), or with an extension such as C(.img.gz), the file is stored as the disk image"
        " C(NAME.img.qcow2).",
        pattern=rf"[A-Za-z0-9_.-]+\.(?:{'|'.join(one for endings in _ENDINGS.values() for one in endings)})",
        meaning="letters, digits, '-', '_' and '.', with an ending such as .qcow2, .iso or .tar.zst",
    )
    scope = (Field("storage", "Storage for the file.", refers=Storage),)
    discriminator = Field(
        "type",
        "Content type. By default, it is derived from the file extension.",
        choices=sorted(_ENDINGS),
    )
    variants = {
        "import": Variant(required="url", optional="checksum verify-certificates nodes compression"),
        "iso": Variant(required="url", optional="checksum verify-certificates nodes compression"),
        "vztmpl": Variant(optional="url reference checksum verify-certificates nodes"),
    }
    fields = (
        Field(
            "url",
            "URL to download the file from. Without a URL, a container template is downloaded from Proxmox's catalog, which"
            " C(pveam available) lists.",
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
            "Decompress the file after the download. By default, the format is derived from the file extension in the URL. The"
            " checksum refers to the compressed file. Disk images and V(xz) cannot be unpacked with O(api_host).",
            choices=list(COMPRESSIONS),
            along="url",
            transient=True,
        ),
        Field(
            "nodes",
            "Nodes that need the file, if the storage is not shared. All nodes with the storage if unset. Offline nodes receive"
            " the file in the next run.",
            SET,
            Node,
            generated=True,
        ),
    )
    guarded = True
    recreatable = False
    # For a large image over a slow line. What takes longer goes on, and the next run waits for it.
    patience = 2 * 3600
    returns: ClassVar[Mapping[str, Any]] = {
        "outdated": {
            "description": "A sentence for each file that is not the listed one.",
            "returned": "if there are any",
            "type": "list",
            "elements": "str",
            "version_added": "0.5.0",
        },
    }

    def __init__(self) -> None:
        self._inactive: set[tuple[str, str]] = set()
        # the files that have been listed, by identity and node
        self.copies: dict[str, dict[str, Copy]] = {}

    def canonical(self, item: Mapping[Any, Any]) -> Item:
        result = super().canonical(item)
        if isinstance(result.get("name"), str):
            result["name"] = stored_name(result)
        if result.get("type") is None and (kind := content_type(str(result.get("name")))):
            result["type"] = kind
        return result

    # -- reading

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Any, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        storages = Storages(api, self._inactive)
        wanted = None if identities is None else {volume_id(one).partition("/")[0] for one in identities}
        for storage, kind in ((storage, kind) for storage in sorted(storages.rows) for kind in _ENDINGS):
            if not storages.accepts(storage, kind) or (wanted is not None and f"{storage}:{kind}" not in wanted):
                continue
            places: dict[str, list[str]] = {}
            for node, names in self._by_node(api, storages, storage, kind).items():
                for name, stamp in names.items():
                    places.setdefault(name, []).append(node)
                    self.copies.setdefault(f"{storage} {name}", {})[node] = storages.copy(node, storage, name, stamp)
            for name, nodes in places.items():
                if identities is None or f"{storage} {name}" in identities:
                    row = {"storage": storage, "name": name, "type": kind, "places": nodes}
                    yield row if storages.shared(storage) else {**row, "nodes": nodes}

    def _by_node(self, api: Any, storages: Storages, storage: str, kind: str) -> dict[str, dict[str, str]]:
        """A node on which the storage is not active does not keep the others from their files."""
        found = {}
        for node in storages.nodes(storage):
            try:
                found[node] = _files(api, node, storage, kind)
            except ApiError:
                if not storages.view.storages.reports_inactive(node, storage):
                    raise
                self._inactive.add((node, storage))
                if not storages.nodes(storage):
                    raise
                return self._by_node(api, storages, storage, kind)
        return found

    # -- planning

    def ignored(self, api: Any, items: Sequence[Any]) -> Iterable[Finding]:
        for node, storage in sorted(self._inactive):
            problem = f"storage {storage} is not active on {node}, which gets no images"
            yield Finding("", problem, INACTIVE_HINT, warning=True)

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """The nodes of a local storage that are online now."""
        storages, result = Storages(api, self._inactive), []
        for item in items:
            storage, values = item.key.split(" ")[0], dict(item.values)
            given = values.pop("nodes", None)
            if storage in storages.rows and not storages.shared(storage):
                away = set(filter(storages.view.nodes.is_offline, storages.view.nodes.by_name))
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

    def summary(self, change: Any) -> str:
        if change.action != "create" or {"url", "reference"} & change.to_set.keys():
            return ""
        return "from Proxmox's catalog of templates"

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        return volume_id(key)

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[object]]:
        volumes = {volume_id(one): one for one in identities}
        found = guest_references.find_users(api, volumes, guest_references.list_drive_contents)
        return {volumes[one]: users for one, users in found.items()}

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        removed = {change.key: change for change in changes if change.action == "delete" and change.wanted}
        for key, users in (self.users(api, list(removed)) if removed else {}).items():
            yield from in_use.list_file_uses(api, removed[key], users)
        storages, expected = Storages(api, self._inactive), api.expected(Storage)
        templates: dict[str, set[str]] = {}
        for change in changes:
            storage, name = change.key.split(" ")
            if change.action != "delete":
                yield from unpack.obstacles(change, remote=bool(api.host))
            if change.action == "delete" or storage not in storages.rows or storage in expected:
                continue
            if not storages.accepts(storage, change.label):
                hint = f"Add {change.label} to its content"
                yield change.finding(
                    "storage",
                    f"`{storage}` does not accept type {change.label}",
                    hint,
                    pending=True,
                    awaits=awaited.STORAGES,
                )
                continue
            nodes = _lacking(change, storages)
            if away := sorted(set(nodes) - set(storages.nodes(storage))):
                yield change.finding(
                    "nodes",
                    f"storage `{storage}` is not available on {listed(away)}",
                    pending=True,
                    awaits=(*awaited.STORAGES, *awaited.phases("cluster")),
                )
            elif not nodes:
                yield change.finding(
                    "storage",
                    f"`{storage}` is disabled, or its nodes are offline",
                    pending=True,
                    awaits=awaited.STORAGES,
                )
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
        if "failed to verify file" in reason and item["name"].endswith(".qcow2"):
            return "If it is a raw image, give it a name that ends in .raw. If it is compressed, set compression."
        if "No space left on device" in reason:
            return f"Free space on the storage {item['storage']}."
        if "certificate" in reason:
            return "Install the server's CA on the node, or set verify_certificates: false with a checksum."
        return None

    # -- writing

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        self.update(api, change, form)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        storage, name = change.key.split(" ")
        storages = Storages(api, self._inactive)
        nodes, versions = _lacking(change, storages), ImageVersions(api)
        Downloads(api, change, storages.path(storage, change.label, name)).run(nodes)
        if not versions.records.available:
            return
        for node in nodes:
            stamp = file_names(api, node, storage, change.label).get(name, "")
            versions.record_download(change.goal, storages.copy(node, storage, name, stamp))

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        storage = change.key.split(" ")[0]
        for node in change.present.raw["places"]:
            api.delete(f"/nodes/{node}/storage/{storage}/content/{volume_id(change.key)}")
        ImageVersions(api).forget(change.key)


def _files(api: Any, node: str, storage: str, kind: str) -> dict[str, str]:
    """Those with a name that this module could have given them."""
    names = file_names(api, node, storage, kind)
    return {
        one: names[one] for one in names if re.fullmatch(str(GuestImage.key.pattern), one) and content_type(one) == kind
    }


def _lacking(change: Any, storages: Storages) -> list[str]:
    """The nodes that have to download the file."""
    nodes = change.to_set.get("nodes") or storages.nodes(change.key.split(" ")[0])
    return [node for node in nodes if not change.present or node not in change.present.raw["places"]]
