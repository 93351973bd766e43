# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the module C(guest_image)."""

from __future__ import annotations

from typing import Any

from ..run import ResourceModule
from .image_versions import ImageVersions
from .images import GuestImage


class ImageModule(ResourceModule):
    """Warns of files that are not the listed ones."""

    resource: GuestImage

    def result(self, module: Any, api: Any, wanted: Any, **limits: Any) -> dict[str, Any]:
        found = super().result(module, api, wanted, **limits)
        versions = ImageVersions(api)
        if module.params["state"] in ("gathered", "deleted") or not versions.records.available:
            return found
        for item in wanted:
            if item.absent:
                continue
            copies = self.resource.copies.get(item.key, {})
            for finding in versions.findings(item, copies, may_read=not module.check_mode):
                found.setdefault("outdated", []).append(str(finding))
                module.warn(f"{finding}.")
        return found
