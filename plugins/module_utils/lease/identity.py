# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which run a module belongs to. The action plugin says it in an environment variable."""

from __future__ import annotations

import os
import socket
import uuid
from dataclasses import asdict, dataclass
from urllib.parse import parse_qsl, urlencode

VARIABLE = "BAREMETAL_PROXMOX_RUN"
_ALONE = uuid.uuid4().hex


@dataclass(frozen=True)
class Run:
    """Runs with the same C(controller) can see each other's C(process). C(ended): the ID of a run that is known to be over."""

    id: str
    owner: str
    controller: str = ""
    process: str = ""
    ended: str = ""

    def encode(self) -> str:
        """Without characters that a template or a shell would interpret."""
        return urlencode(asdict(self))

    @classmethod
    def current(cls) -> Run:
        """Without the action plugin, this process is a run of its own."""
        given = dict(parse_qsl(os.environ.get(VARIABLE, "")))
        return cls(**given) if given else cls(_ALONE, f"root@{socket.gethostname()}")
