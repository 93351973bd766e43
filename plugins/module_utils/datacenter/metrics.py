# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Metric servers: PVE/API2/Cluster/MetricServer.pm, PVE/Status/{Graphite,InfluxDB,OpenTelemetry}.pm.

The list has only a part of the settings, so each is read. Every PUT has to carry server and port. A server that is
switched on has to be reachable from the node that is asked: Proxmox connects before it writes. OpenTelemetry's headers
and attributes are JSON in Base64 there.
"""

from __future__ import annotations

import base64
import binascii
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ..core.findings import Finding, Invalid
from ..definitions.kinds import BOOL, INT, PATH, Kind
from ..definitions.resource import Field, Item, Resource, Variant
from ..resources.secrets.places import Place, in_file

_OTEL = (
    "port disable otel-protocol otel-path otel-timeout otel-headers otel-verify-ssl otel-max-body-size"
    " otel-resource-attributes otel-compression"
)


def _read_map(value: Any) -> dict[str, str] | None:
    """A dict; Proxmox's form of it is JSON in Base64."""
    if isinstance(value, str):
        try:
            value = json.loads(base64.b64decode(value, validate=True))
        except (binascii.Error, ValueError):
            raise Invalid("expected a dictionary") from None
    if not isinstance(value, Mapping):
        raise Invalid("expected a dictionary")
    return {str(name): str(text) for name, text in sorted(value.items())} or None


def _write_map(value: Mapping[str, str]) -> str:
    return base64.b64encode(json.dumps(value, sort_keys=True).encode()).decode()


_MAP = Kind("names and values", _read_map, _write_map, {"type": "dict"})

# letters, digits and dashes inside (PVE/Status/Graphite.pm)
_WORD = "[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?"


class MetricServer(Resource):
    name = "metric server"
    plural = "metric servers"
    module = "metric_server"
    only_settings = True
    variable = "pve_datacenter_metric_servers"
    essentials = {"server": "sends to {}", "port": "port {}"}
    state_variable = "pve_datacenter_state"
    peers = ("pve_metric_servers",)
    description = ("Creates, changes and removes the external metric servers of a Proxmox VE cluster.",)
    notes = (
        "Proxmox connects to the server before it saves the settings, so the server has to be reachable unless"
        " O(config[].disable) is set. This does not apply to UDP.",
    )
    examples = """
- name: Send metrics to InfluxDB and Graphite
  baremetal.proxmox.metric_server:
    config:
      - id: influx
        type: influxdb
        server: influx.example.org
        port: 8086
        influxdbproto: https
        organization: rack
        bucket: proxmox
        token: "{{ vault_influx_token }}"
      - {id: graphite, type: graphite, server: 10.0.0.9, port: 2003}
  run_once: true
"""

    path = "/cluster/metrics/server"
    key = Field(
        "id",
        "ID of the server.",
        pattern=r"[A-Za-z][A-Za-z0-9_-]+",
        meaning="at least two letters, digits, '-' and '_', beginning with a letter",
    )
    discriminator = Field(
        "type",
        "Type of the server. Required to create the server. V(opentelemetry) requires Proxmox VE 9.",
        choices=["graphite", "influxdb", "opentelemetry"],
    )
    fields = (
        Field(
            "server",
            "Address or host name.",
            resend=True,
            pattern=r"[A-Za-z0-9:]([A-Za-z0-9.:-]*[A-Za-z0-9:])?",
            meaning="an address or a host name",
        ),
        Field("port", "Port.", INT, resend=True, limits=(1, 65536)),
        Field("disable", "Do not send metrics.", BOOL, default=False, flag=True),
        Field("mtu", "MTU for UDP datagrams.", INT, default=1500, limits=(512, 65536)),
        Field("timeout", "Connection timeout in seconds.", INT, default=1, limits=(0, 2**31)),
        Field(
            "path",
            "Prefix of the metric names.",
            pattern=rf"{_WORD}(?:\.{_WORD})*",
            meaning="words separated by dots",
        ),
        Field("proto", "Transport protocol.", default="udp", choices=["udp", "tcp"]),
        Field("influxdbproto", "Transport protocol.", default="udp", choices=["udp", "http", "https"]),
        Field("organization", "InfluxDB organization.", narrow=True),
        Field("bucket", "InfluxDB bucket or database.", narrow=True),
        Field(
            "token", "InfluxDB access token.", secret=True, stored=Place(in_file("/etc/pve/priv/metricserver/{}.pw"))
        ),
        Field("api-path-prefix", "Path prefix of the InfluxDB API.", narrow=True),
        Field("max-body-size", "Maximum request size in bytes.", INT, default=25_000_000, limits=(1, 2**40)),
        Field("verify-certificate", "Verify the server's certificate.", BOOL, default=True),
        Field("otel-protocol", "Transport protocol.", default="https", choices=["http", "https"]),
        Field("otel-path", "Path of the receiver.", PATH, default="/v1/metrics"),
        Field("otel-timeout", "Request timeout in seconds.", INT, default=5, limits=(1, 10)),
        Field(
            "otel-headers",
            "HTTP headers. Treated as a secret, because they may contain credentials.",
            _MAP,
            secret=True,
            readable=True,
        ),
        Field("otel-verify-ssl", "Verify the server's certificate.", BOOL, default=True),
        Field("otel-max-body-size", "Maximum request size in bytes.", INT, default=10_000_000, limits=(1024, 2**40)),
        Field("otel-resource-attributes", "Additional resource attributes.", _MAP),
        Field("otel-compression", "Compression of the requests.", default="gzip", choices=["none", "gzip"]),
    )
    variants = {
        # port is optional in Graphite's plugin, but not in the API's schema
        "graphite": Variant(required="server port", optional="disable mtu timeout path proto"),
        "influxdb": Variant(
            required="server port",
            optional="disable mtu timeout influxdbproto organization bucket token api-path-prefix max-body-size"
            " verify-certificate",
        ),
        "opentelemetry": Variant(required="server port", optional=_OTEL.removeprefix("port "), since=(9, 0)),
    }

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        if secret.name == "token":
            return bool(item.get("influxdbproto", "udp") != "udp")
        return super().has_secret(secret, item, row)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        names = [str(row["id"]) for row in api.get(self.path)]
        return [{**api.get(f"{self.path}/{name}"), "id": name} for name in names if identity in (None, name)]

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.post(self.address(change.key), type=change.label, **form)

    def check(self, item: Item) -> Iterable[Finding]:
        if item["type"] == "influxdb" and item.get("influxdbproto") in (None, "udp"):
            for name in ("organization", "bucket", "api_path_prefix"):
                if item.get(name):
                    yield Finding(name, "only valid with influxdbproto http or https")

    def explain(self, item: Item, reason: str) -> str | None:
        refusals = ("Can't connect", "couldn't create", "500 ", "401 ", "404 ", "Connection refused")
        if not any(text in reason for text in refusals):
            return None
        where = f"{item.get('server')}:{item.get('port', 'default port')}"
        if item.get("type") == "opentelemetry":
            return f"This node connects to {where} before it saves the settings, even with disable: true. Start the server."
        return f"This node connects to {where} before it saves the settings. Start the server, or set disable: true for now."
