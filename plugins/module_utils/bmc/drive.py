# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One virtual drive of a Redfish service. A change counts once the drive shows it.

What iLO 4 takes is from proliantutils/ilo/ris.py of HPE.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from .answers import content, nested, task_failure
from .service import Service


class MediaError(ProxmoxError):
    """Its message is the reason only, for a sentence that names the BMC."""


@dataclass(frozen=True)
class Drive:
    service: Service
    resource: Any

    @property
    def name(self) -> str:
        return str(self.resource.identity)

    @property
    def is_optical(self) -> bool:
        if types := self.resource.json.get("MediaTypes"):
            return "CD" in types or "DVD" in types
        # AMI's MegaRAC names no types
        return not re.search(r"floppy|usb|disk|^[fh]d", self.name, re.IGNORECASE)

    @property
    def image(self) -> str | None:
        """None for an empty drive, and an empty text for an image without a URL."""
        url = str(self.resource.image or "")
        if self.resource.inserted or (url and self.resource.inserted is None):
            return url
        return None

    def _action(self, name: str) -> str:
        return str(nested(self.resource.json, "Actions", f"#VirtualMedia.{name}", "target") or "")

    @property
    def _is_ilo4(self) -> bool:
        return nested(self.resource.json, "Oem", "Hp") is not None

    def takes_url(self) -> bool:
        """Some drives are only for the remote console."""
        # A full drive may list only the action that is possible now
        replaceable = self.image and self._action("EjectMedia")
        return bool(self._action("InsertMedia") or replaceable or self._takes_patch())

    def _takes_patch(self) -> bool:
        if allowed := self.service.http.get(self.resource.path).headers.get("Allow"):
            return "PATCH" in allowed.upper()
        is_lenovo = self.name.startswith("EXT")
        return self._is_ilo4 or is_lenovo

    def _patch(self, image: str | None, **standard: bool) -> None:
        """iLO 4 refuses every property but the image."""
        http, path = self.service.http, self.resource.path
        etag = http.get(path).headers.get("ETag")
        bodies: list[dict[str, object]] = [{"Image": image}]
        if not self._is_ilo4:
            bodies.insert(0, {"Image": image, **standard})
        refusals = []
        for body in bodies:
            try:
                http.patch(path, data=body, etag=etag)
                return
            except self.service.errors.BadRequestError as error:
                refusals.append(error)
        raise refusals[0]

    def insert(self, url: str, deadline: Deadline) -> None:
        if self._action("InsertMedia"):
            try:
                self.resource.insert_media(url)
            except TypeError:
                # sushy stumbles over a refusal without a message
                self._raise_if_refused(self.service.last_answer)
                raise
        else:
            self._patch(url, Inserted=True, WriteProtected=True)
        self._confirm("full", deadline)

    def eject(self, deadline: Deadline) -> None:
        insertion = self._action("InsertMedia")
        if self._action("EjectMedia"):
            self.resource.eject_media()
        elif insertion and not self._takes_patch():
            # Supermicro does not always list it
            self.service.http.post(insertion.replace("InsertMedia", "EjectMedia"), data={})
        else:
            self._patch(None, Inserted=False)
        self._confirm("empty", deadline)

    def _raise_if_refused(self, answer: Any) -> None:
        self.service.errors.raise_for_response(answer.request.method, answer.url, answer)

    def _confirm(self, wanted: str, deadline: Deadline) -> None:
        answer = self.service.last_answer

        def probe() -> tuple[bool, str]:
            if failure := self._failure(answer):
                raise MediaError(failure)
            try:
                self.resource.refresh(force=True)
            except self.service.errors.ServerSideError as error:
                return False, str(error)
            found = "empty" if self.image is None else "full"
            if found != wanted:
                # sushy passes over a refused ejection
                self._raise_if_refused(answer)
            return found == wanted, f"it is {found}"

        deadline.until(f"the drive {self.name} to be {wanted}", probe, interval=1)

    def _failure(self, answer: Any) -> str | None:
        """Return why the task behind the answer to a change has failed, if there is one."""
        errors = self.service.errors
        failure = task_failure(answer)
        location = answer.headers.get("Location") or nested(content(answer), "@odata.id")
        if failure or answer.status_code != HTTPStatus.ACCEPTED or not location:
            return failure
        try:
            # Only the path: the login must not go to another host
            return task_failure(self.service.http.get(urlsplit(location).path))
        except (errors.BadRequestError, errors.ServerSideError) as error:
            return str(error)
        except errors.HTTPError:
            # A finished task may be gone, and not every account may read tasks
            return None
