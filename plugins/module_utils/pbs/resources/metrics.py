# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Metric servers of a backup server (src/api2/config/metrics). It tests one that is enabled before it saves it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...definitions.kinds import BOOL, INT
from ...definitions.resource import Field, Item, Variant
from ...resources.secrets.places import Place, in_section
from .common import COMMENT, ID, BackupServerResource


class ServerMetrics(BackupServerResource):
    name = "metric server"
    plural = "metric servers"
    module = "pbs_metric_server"
    only_settings = True
    variable = "pbs_server_metric_servers"
    essentials = {"url": "sends to {}", "host": "sends to {}"}
    description = ("Creates, changes and removes the InfluxDB servers that a backup server sends its metrics to.",)
    notes = ("The backup server connects to the server before it saves the settings, unless it is not enabled.",)
    examples = """
- name: Send metrics to InfluxDB
  baremetal.proxmox.pbs_metric_server:
    config:
      - name: influx
        type: influxdb-http
        url: https://influx.example.org:8086
        organization: rack
        bucket: backup
        token: "{{ vault_influx_token }}"
      - {name: telegraf, type: influxdb-udp, host: '10.0.0.9:8089'}
"""

    path = "/config/metrics/{type}"
    key = Field("name", "Name of the server.", **ID)
    discriminator = Field("type", "Type of the server.", choices=["influxdb-http", "influxdb-udp"])
    fields = (
        COMMENT,
        Field("enable", "Send metrics.", BOOL, default=True),
        Field(
            "url", "URL of the server.", pattern=r"https?://\S+", meaning="a URL that begins with http:// or https://"
        ),
        Field("organization", "InfluxDB organization.", default="proxmox"),
        Field("bucket", "InfluxDB bucket or database.", default="proxmox"),
        Field(
            "token",
            "InfluxDB access token.",
            secret=True,
            stored=Place(in_section("/etc/proxmox-backup/metricserver.cfg", "token")),
        ),
        Field("max-body-size", "Maximum request size in bytes.", INT, default=25_000_000, limits=(1, 2**40)),
        Field("verify-tls", "Verify the server's certificate.", BOOL, default=True),
        Field("host", "Address or host name with the port.", pattern=r"\S+:\d{1,5}", meaning="HOST:PORT"),
        Field("mtu", "MTU for UDP datagrams.", INT, default=1500, limits=(512, 65535)),
    )
    variants = {
        "influxdb-http": Variant(
            required="url", optional="comment enable organization bucket token max-body-size verify-tls"
        ),
        "influxdb-udp": Variant(required="host", optional="comment enable mtu"),
    }

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        return True

    def explain(self, item: Item, reason: str) -> str | None:
        if "could not connect" not in reason:
            return None
        return (
            "The backup server connects before it saves the settings. Start the server, or set enable: false for now."
        )
