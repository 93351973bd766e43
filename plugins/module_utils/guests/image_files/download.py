# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Brings one image to the nodes that lack it. All of them download at the same time."""

from __future__ import annotations

from collections.abc import Sequence

from ...api.connection import Api
from ...control.tasks import await_tasks
from ...core.errors import ProxmoxError
from ...definitions.changes import Change
from ...view.cluster import ClusterView
from ..node_files import NodeFiles
from . import unpack


class Downloads:
    """C(path) is that of the image on the nodes."""

    def __init__(self, api: Api, change: Change, path: str) -> None:
        self._api = api
        self._path = path
        self._kind = change.label
        self._values = change.goal.values
        self._storage, self._name = change.key.split(" ")
        self._download = unpack.download_name(self._name, self._kind, self._values)
        self._files = NodeFiles(api)

    def run(self, nodes: Sequence[str]) -> None:
        """Raises the first error, after all other nodes have finished."""
        tasks: dict[str, str | None] = {}
        errors: list[ProxmoxError] = []
        for node in nodes:
            self._await_earlier(node)
            # a download of an earlier run may have ended since the plan was made, and Proxmox refuses to repeat it
            present = file_names(self._api, node, self._storage, self._kind)
            if self._name in present:
                continue
            try:
                tasks[node] = None if self._download in present else self._start(node)
            except ProxmoxError as error:
                errors.append(error)
        for node, upid in tasks.items():
            try:
                self._complete(node, upid)
            except ProxmoxError as error:
                errors.append(error)
        if errors:
            raise errors[0]

    def _await_earlier(self, node: str) -> None:
        """Wait for downloads that an earlier run has started. Whether they succeed, the directory tells."""
        worker = "ociregistrypull" if self._values.get("reference") else "download"
        tasks = ClusterView(self._api).tasks.list_working(node, typefilter=worker)
        await_tasks(self._api, [task for task in tasks if task.subject == self._download])

    def _start(self, node: str) -> str:
        client, values = self._api.client, self._values
        storage = f"/nodes/{node}/storage/{self._storage}"
        if values.get("reference"):
            # Proxmox appends the ending
            name = self._name.removesuffix(".tar")
            return str(client.post(f"{storage}/oci-registry-pull", reference=values["reference"], filename=name))
        if not values.get("url"):
            return str(client.post(f"/nodes/{node}/aplinfo", storage=self._storage, template=self._name))
        algorithm, _colon, checksum = (values.get("checksum") or "").partition(":")
        options = {
            "checksum-algorithm": algorithm or None,
            "checksum": checksum or None,
            "verify-certificates": values.get("verify_certificates"),
        }
        if self._download == self._name:
            options["compression"] = unpack.compression(self._kind, values)
        path = f"{storage}/download-url"
        return str(client.post(path, content=self._kind, filename=self._download, url=values["url"], **options))

    def _complete(self, node: str, upid: str | None) -> None:
        if upid:
            self._api.client.task(upid, self._api.patience)
        if self._download != self._name or self._only_passes_for_raw(node):
            unpack.Download(self._files, node, self._download, self._path).unpack()
        self._api.writes += 1

    def _only_passes_for_raw(self, node: str) -> bool:
        """Proxmox checks the other formats itself. Where the file is out of reach, its name has to be trusted."""
        if not self._name.endswith(".raw"):
            return False
        try:
            return not unpack.is_raw(self._files.head(node, self._path))
        except ProxmoxError:
            return False


def file_names(api: Api, node: str, storage: str, kind: str | None) -> dict[str, str]:
    """Return the names of the files, each with its size and time."""
    files = ClusterView(api).storages.list_volumes(node, storage, kind)
    return {file.id.rpartition("/")[2]: f"{file.details.get('size')} {file.details.get('ctime')}" for file in files}
