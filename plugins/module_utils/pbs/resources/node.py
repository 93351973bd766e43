# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options and DNS resolvers of a backup server (src/api2/node/{config,dns}.rs)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ...api.connection import Api
from ...core.findings import Finding
from ...datacenter.datacenter import ACME_DOMAINS, DatacenterOptions, NodeOptions, with_consent
from ...datacenter.dns import SLOTS, NodeDns
from ...definitions.changes import Change
from ...definitions.kinds import INT, NOTES, STR, properties
from ...definitions.resource import Field, Item, Resource, Settings
from ...machine.commands import SYSTEMCTL, Cli
from .acme import ServerAccount, ServerPlugin
from .common import BackupServerResource

DOMAINS = ACME_DOMAINS[:5]
# Their names in the API have a dot, which an option cannot have
_CIPHERS = {"ciphers-tls-1-2": "ciphers-tls-1.2", "ciphers-tls-1-3": "ciphers-tls-1.3"}
_LIST: dict[str, Any] = {"pattern": r"[0-9A-Za-z_:, +!@=.-]+", "meaning": "a list of ciphers for OpenSSL"}


class ServerOptions(BackupServerResource, Settings):
    name = "node options"
    plural = "node options"
    module = "pbs_node_options"
    variable = "pbs_server_options"
    description = ("Manages the options of a backup server (C(/etc/proxmox-backup/node.cfg)).",)
    notes = ("After a change of the ciphers, the module reloads C(proxmox-backup-proxy), except with O(api_host).",)
    examples = """
- name: Set the sender of mails, and keep task logs for a year
  baremetal.proxmox.pbs_node_options:
    config:
      email_from: backup@example.org
      task_log_max_days: 365
"""

    path = "/nodes/{node}/config"
    fields = (
        Field("acme", "ACME account of the certificate.", properties("ACME", {"account": STR.read}, short="account")),
        *(replace(NodeOptions.field(slot), doc="Domain of the certificate.") for slot in DOMAINS),
        Field("ciphers-tls-1-2", "Ciphers for TLS 1.2, in OpenSSL's cipher list format.", **_LIST),
        Field("ciphers-tls-1-3", "Cipher suites for TLS 1.3, separated by colons.", **_LIST),
        replace(DatacenterOptions.field("consent-text"), since=(3, 3)),
        Field("default-lang", "Default language of the web interface, such as V(de)."),
        Field("description", "Notes for the dashboard, in Markdown.", NOTES),
        Field("email-from", "Sender address for email."),
        Field(
            "http-proxy",
            "Proxy for APT, subscriptions and webhooks. The value is never shown, because it can contain a password.",
            secret=True,
            readable=True,
        ),
        replace(NodeOptions.field("location"), since=(4, 2, 1), narrow=False),
        Field("task-log-max-days", "Days to keep task logs.", INT, limits=(0, 2**31)),
    )

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {ServerAccount, ServerPlugin}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        ours = {theirs: name for name, theirs in _CIPHERS.items()}
        (row,) = super().rows(api)
        return [with_consent({ours.get(name, name): value for name, value in row.items()})]

    def check(self, item: Item) -> Iterable[Finding]:
        return NodeOptions().check(item)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        written = {_CIPHERS.get(name, name): value for name, value in form.items()}
        api.put(
            self.path, **written, **self.unset([_CIPHERS.get(one, one) for one in change.to_unset]), **change.digest
        )
        if _CIPHERS.keys() & {*form, *change.to_unset} and not api.host:
            Cli().run(SYSTEMCTL, verb="reload", units=[api.client.product.service])


class ServerDns(BackupServerResource, NodeDns):
    module = "pbs_dns"
    variable = "pbs_server_dns"
    description = (
        "Manages the search domains and DNS servers of a backup server (C(/etc/resolv.conf)).",
        NodeDns.description[1],
    )
    notes = NodeDns.notes[:2]
    examples = NodeDns.examples.replace("node_dns", "pbs_dns")
    reported = (*NodeDns.reported, "options")

    def problems(self, api: Api, changes: Any) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in (one for one in changes if "search" in one.to_unset):
            yield change.finding("search", "the backup server cannot remove its search domain", "Edit /etc/resolv.conf")

    def update(self, api: Api, change: Change, form: dict[str, object]) -> None:
        """Unlike Proxmox VE, it keeps the servers that a call does not name."""
        values = {**(change.present.values if change.present else {}), **change.to_set}
        servers = dict(zip(SLOTS, values.get("servers", ()), strict=False))
        search = " ".join(values.get("search", ())) or None
        api.put(self.path, search=search, **servers, **self.unset(SLOTS[len(servers) :]))
