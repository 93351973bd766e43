# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the module C(guest_image)."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from ...api.connection import Api
from ...core.workers import ALL, Job
from ...definitions.changes import Change, Wanted
from ...definitions.running_module import RunningModule
from ...resources.many_at_once import ManyAtOnce
from ...resources.run import ResourceModule
from ..images import GuestImage, volume_id
from .versions import ImageVersions


class ParallelImages(ManyAtOnce):
    noun = "images"

    def jobs(self, changes: Sequence[Change]) -> list[Job]:
        """All nodes download an image at the same time. No image is removed unless all downloads have succeeded."""
        downloads = [change.key for change in changes if change.action != "delete"]
        jobs = []
        for change in changes:
            after = downloads if change.action == "delete" else ()
            jobs.append(Job(change.key, partial(self.make, change), {ALL: self.per_node}, after))
        return jobs


class ImageModule(ResourceModule):
    """Warns of files that are not the listed ones."""

    resource: GuestImage

    def flow(self, module: RunningModule, api: Api) -> ParallelImages:
        return ParallelImages(self.resource, module, api)

    def result(self, module: RunningModule, api: Api, wanted: Sequence[Wanted], **limits: bool) -> dict[str, object]:
        found = super().result(module, api, wanted, **limits)
        versions = ImageVersions(api)
        if module.params["state"] in ("gathered", "deleted") or not versions.records.available:
            return found
        for item in wanted:
            if item.absent:
                continue
            copies = self.resource.copies.get(item.key, {})
            if api.forecast:
                api.forecast.images[volume_id(item.key)] = partial(versions.find_mismatch, item, copies)
            for finding in versions.findings(item, copies, may_read=not module.check_mode):
                found.setdefault("outdated", []).append(str(finding))
                module.warn(f"{finding}.")
        return found
