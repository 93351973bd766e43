# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup server has that no variable describes. A server that is rebuilt from the inventory lacks it."""

from __future__ import annotations

from collections.abc import Iterator

from ..api.connection import Api
from ..core.errors import ApiError
from ..pbs.server_certificate import is_generated

_SECTIONS = {
    "/config/changer": "tape changers",
    "/config/drive": "tape drives",
    "/config/media-pool": "tape media pools",
    "/config/tape-backup-job": "tape backup jobs",
    "/config/tape-encryption-keys": "tape encryption keys",
}


def unmanaged(api: Api) -> Iterator[str]:
    for path, what in _SECTIONS.items():
        try:
            rows = api.get(path) or ()
        except ApiError as error:
            # 404: this release has none
            if error.status != 404:
                yield f"pbs_server: cannot read the {what}, which this collection does not manage: {error.reason}"
            continue
        if rows:
            yield f"pbs_server: the server has {what} ({len(rows)}), which this collection does not manage"
    if not is_generated(api.get("/nodes/{node}/certificates/info")[0]):
        yield "pbs_server_certificate_pem: the server has a certificate that it has not generated; it stays as it is"
