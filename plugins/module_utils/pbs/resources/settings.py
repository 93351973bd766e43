# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Remotes, traffic control rules and S3 endpoints of a backup server (src/api2/config)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from ...core.findings import Finding, listed
from ...definitions.kinds import BOOL, FINGERPRINT, INT
from ...definitions.resource import Field, Item
from ...resources.secrets.places import Place, in_section, to_base64
from .common import AUTHID, COMMENT, ID, RATES, TEXTS, USERID, BackupServerResource, too_new

_FINGERPRINT = Field(
    "fingerprint",
    "SHA-256 fingerprint of the server's certificate. Required if no trusted CA issued the certificate.",
    FINGERPRINT,
    pattern=r"(?:[0-9A-F]{2}:){31}[0-9A-F]{2}",
    meaning="a SHA-256 fingerprint",
)


class Remote(BackupServerResource):
    name = "remote"
    plural = "remotes"
    module = "pbs_remote"
    only_settings = True
    variable = "pbs_server_remotes"
    essentials = {"host": "server {}", "auth_id": "logs in as {}"}
    description = (
        "Creates, changes and removes remotes: other Proxmox Backup Servers that sync jobs pull from or push to.",
    )
    notes = (
        "The module does not connect to the other server.",
        "A remote that a sync job uses cannot be removed.",
    )
    examples = """
- name: Define the backup server of another site
  baremetal.proxmox.pbs_remote:
    config:
      - name: site2
        host: pbs.site2.example.org
        auth_id: sync@pbs!pull
        password: "{{ vault_site2_secret }}"
        fingerprint: "{{ site2_fingerprint }}"
"""

    path = "/config/remote"
    key = Field("name", "Name of the remote.", **ID)
    fields = (
        Field(
            "host",
            "Address or host name of the server.",
            required=True,
            pattern=r"[A-Za-z0-9:]([A-Za-z0-9.:-]*[A-Za-z0-9:])?",
            meaning="an address or a host name",
        ),
        Field("port", "Port of the server.", INT, default=8007, limits=(1, 65535)),
        Field("auth-id", "User or API token on the server, such as V(sync@pbs!pull).", required=True, **AUTHID),
        Field(
            "password",
            "Password of the user, or secret of the API token.",
            required=True,
            secret=True,
            stored=Place(in_section("/etc/proxmox-backup/remote.cfg", "password"), to_base64),
        ),
        _FINGERPRINT,
        COMMENT,
        Field("use-node-proxy", "Connect through the HTTP proxy of this server.", BOOL, default=False, since=(4, 1, 6)),
    )
    # for sync jobs
    optional = True

    def explain(self, item: Item, reason: str) -> str | None:
        return "Remove the sync job first, or change its remote." if "is used by sync job" in reason else None


class TrafficControl(BackupServerResource):
    name = "traffic control rule"
    plural = "traffic control rules"
    module = "pbs_traffic_control"
    only_settings = True
    variable = "pbs_server_traffic_controls"
    essentials = {"network": "for {}", "timeframe": "during {}"}
    description = ("Creates, changes and removes traffic control rules, which limit the bandwidth of clients.",)
    examples = """
- name: Limit the bandwidth of backups during office hours
  baremetal.proxmox.pbs_traffic_control:
    config:
      - {name: office, network: [10.20.0.0/16], timeframe: ['mon..fri 8:00-18:00'], rate_in: 50 MB, rate_out: 50 MB}
"""

    path = "/config/traffic-control"
    key = Field("name", "Name of the rule.", **ID)
    fields = (
        Field(
            "network",
            "Networks of the clients, such as V(10.0.0.0/8).",
            TEXTS,
            required=True,
            pattern=r"[0-9A-Fa-f.:]+/\d{1,3}",
            meaning="a network such as 10.0.0.0/8",
        ),
        Field(
            "timeframe",
            "Times at which the rule applies, such as V(mon..fri 8:00-18:00). If unset, the rule always applies.",
            TEXTS,
        ),
        Field(
            "users",
            "Users to which the rule applies. API tokens are not allowed. If unset, the rule applies to all users.",
            TEXTS,
            since=(4, 0, 21),
            **USERID,
        ),
        COMMENT,
        *RATES,
    )

    def check(self, item: Item) -> Iterable[Finding]:
        rates = [one.option for one in RATES]
        if not any(map(item.get, rates)):
            yield Finding("", f"limits nothing. Set at least one of {listed(rates)}")


_REQUESTS: dict[str, Any] = {"limits": (1, 2**31), "since": (4, 2, 4), "added": "0.8.0"}


class S3Endpoint(BackupServerResource):
    name = "S3 endpoint"
    plural = "S3 endpoints"
    module = "pbs_s3_endpoint"
    only_settings = True
    variable = "pbs_server_s3_endpoints"
    essentials = {"endpoint": "at {}"}
    since = (4, 0)
    description = ("Creates, changes and removes S3 endpoints, which datastores can use as their backend.",)
    notes = (
        "The module does not connect to the endpoint.",
        "An endpoint that a datastore uses cannot be removed or recreated.",
    )
    examples = """
- name: Define an S3 endpoint
  baremetal.proxmox.pbs_s3_endpoint:
    config:
      - id: cloud
        endpoint: s3.example.org
        path_style: true
        region: eu-1
        access_key: "{{ vault_s3_access_key }}"
        secret_key: "{{ vault_s3_secret_key }}"
"""

    path = "/config/s3"
    key = Field("id", "Name of the endpoint.", **ID)
    fields = (
        Field(
            "endpoint",
            "Address or host name of the endpoint. Proxmox replaces C({{bucket}}) and C({{region}}) in it.",
            required=True,
            pattern=r"[A-Za-z0-9{}.-]+|[0-9A-Fa-f]*(?::[0-9A-Fa-f.]*){2,}",
            meaning="an address or a host name, without scheme, port and path",
        ),
        Field("access-key", "Access key ID.", required=True),
        Field(
            "secret-key",
            "Secret access key.",
            required=True,
            secret=True,
            stored=Place(in_section("/etc/proxmox-backup/s3.cfg", "secret-key")),
        ),
        Field(
            "region",
            "Region of the buckets.",
            pattern=r"[_a-z\d][-_a-z\d]{1,31}",
            meaning="2 to 32 lower-case letters, digits, '-' and '_'",
        ),
        _FINGERPRINT,
        Field("port", "Port of the endpoint, if it is not the default port.", INT, limits=(1, 65535)),
        Field("path-style", "Use path-style instead of virtual-hosted-style bucket addresses.", BOOL, default=False),
        # an update accepts it, and ignores it
        Field(
            "put-rate-limit",
            "Maximum number of PUT requests per second. Deprecated by Proxmox in favor of O(config[].limit_active_requests).",
            INT,
            limits=(1, 2**31),
            fixed=True,
        ),
        Field("limit-active-requests", "Maximum number of PUT, POST and DELETE requests per second.", INT, **_REQUESTS),
        Field("limit-passive-requests", "Maximum number of GET and HEAD requests per second.", INT, **_REQUESTS),
        Field(
            "provider-quirks",
            "Workarounds for the provider: V(skip-if-none-match-header) and V(delete-objects-via-delete-object).",
            TEXTS,
            since=(4, 0, 10),
        ),
        *(replace(one, since=(4, 0, 21)) for one in RATES),
    )

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            yield from too_new(api, change, "provider-quirks", {"delete-objects-via-delete-object": (4, 1, 6)})

    def explain(self, item: Item, reason: str) -> str | None:
        if "in-use by datastore" in reason:
            return "To change put_rate_limit of an endpoint that is in use, edit /etc/proxmox-backup/s3.cfg."
        return None
