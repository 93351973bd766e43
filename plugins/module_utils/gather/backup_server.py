# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup server has that no variable describes. A server that is rebuilt from the inventory lacks it."""

from __future__ import annotations

from collections.abc import Iterator

from ..api.connection import Api
from ..core.errors import ApiError

_SECTIONS = {
    "/config/encryption-keys": "encryption keys for sync jobs",
    "/config/access/ldap": "LDAP realms",
    "/config/access/ad": "Active Directory realms",
    "/config/access/openid": "OpenID realms",
    "/config/acme/account": "ACME accounts",
    "/config/acme/plugins": "ACME plugins",
    "/config/metrics/influxdb-http": "metric servers (HTTP)",
    "/config/metrics/influxdb-udp": "metric servers (UDP)",
    "/config/notifications/targets": "notification targets",
    "/config/notifications/matchers": "notification matchers",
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
        if own := [row for row in rows if row.get("origin") != "builtin" and row.get("type") != "standalone"]:
            yield f"pbs_server: the server has {what} ({len(own)}), which this collection does not manage"
