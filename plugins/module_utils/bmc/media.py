# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the virtual CD drives of a machine and chooses one, or tells why none can be used.

Source: ironic/drivers/modules/redfish/boot.py of OpenStack Ironic.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from http import HTTPStatus
from typing import Any

from ..core.wait import Deadline
from .answers import is_about_license, nested
from .drive import Drive, MediaError
from .idrac import Idrac
from .service import Service


class Media:
    """Finding the drives never fails, because power does not depend on them. C(unread) says what went wrong."""

    def __init__(self, service: Service, system: Any) -> None:
        self.service = service
        self.drives: list[Drive] = []
        self.unread: str | None = None
        self._managers: list[Any] = []
        self._collections: list[Any] = []
        self._read(system)
        with self._noting_errors():
            self._managers = service.managers(system)
        # Newer BMCs list the same drives in both places
        if not self.drives:
            for manager in self._managers:
                self._read(manager)

    @contextlib.contextmanager
    def _noting_errors(self) -> Iterator[None]:
        try:
            yield
        except self.service.unreadable as error:
            self.unread = self.reason(error)

    def _read(self, owner: Any) -> None:
        if not owner.json.get("VirtualMedia"):
            return
        with self._noting_errors():
            collection = owner.virtual_media
            self._collections.append(collection)
            for path in collection.members_identities:
                with self._noting_errors():
                    drive = Drive(self.service, collection.get_member(path))
                    if drive.is_optical:
                        self.drives.append(drive)

    def reason(self, error: Exception) -> str:
        if is_about_license(error):
            return f"virtual media needs a license: {error}"
        if isinstance(error, self.service.errors.AccessError):
            return f"virtual media is forbidden to this account, or needs a license ({error.status_code})"
        return str(error)

    def image(self) -> str | None:
        for drive in self.drives:
            if drive.image is not None:
                return drive.image
        return None

    def usable_drives(self, idrac: Idrac | None) -> list[Drive]:
        """Raise MediaError if there is none."""
        for manager in self._managers:
            for brand in ("Hpe", "Hp"):
                if nested(manager.json, "Oem", brand, "License", "LicenseString") == "iLO Standard":
                    raise MediaError("iLO Standard lacks the license for virtual media from a URL")
        usable = []
        for drive in self.drives:
            if (not idrac or idrac.can_use(drive.name)) and drive.takes_url():
                usable.append(drive)
        if not usable:
            raise MediaError(self._why_no_drive())
        return usable

    def _why_no_drive(self) -> str:
        # The place of these properties differs between releases
        described = str([one.json for one in (*self._managers, *self._collections)])
        if "'RMediaStatus': 'Disabled'" in described:
            return "remote media is disabled (RMediaStatus). Enable it in the BMC's settings, or with its action EnableRMedia"
        if "VirtualMediaConfig" in described:
            return "it only has Supermicro's older VirtualMediaConfig for images on a share, which this module does not use"
        if self.unread:
            return self.unread
        if not self._collections:
            return "it has no virtual media"
        if self.drives:
            return "it has no virtual CD drive that takes a URL"
        return "it lists no virtual CD drive. Virtual media may be disabled, or need a license"

    def eject(self, deadline: Deadline) -> None:
        for drive in self.drives:
            if drive.image is not None:
                drive.eject(deadline)

    def insert(self, url: str, drives: list[Drive], deadline: Deadline) -> None:
        def attempt() -> tuple[bool, str]:
            reasons, busy = [], False
            for drive in drives:
                try:
                    drive.insert(url, deadline)
                    return True, ""
                except self.service.errors.HTTPError as error:
                    reasons.append(self.reason(error))
                    busy = busy or self._is_temporary(error)
            summary = "; ".join(dict.fromkeys(reasons))
            if not busy:
                raise MediaError(summary)
            return False, summary

        deadline.until("a drive to take it", attempt, interval=3)

    def _is_temporary(self, error: Any) -> bool:
        """Dell's drives are busy for a while after an ejection."""
        lasting = error.status_code == HTTPStatus.NOT_IMPLEMENTED or is_about_license(error)
        return isinstance(error, self.service.errors.ServerSideError) and not lasting
