# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""ACME accounts and DNS plugins of a backup server (src/api2/config/acme.rs)."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from ...certificates import acme
from ...definitions.resource import Variant
from .common import BackupServerResource

ACCOUNTS = "/config/acme/account"


class _OfServer(BackupServerResource):
    replaced_at_once = True

    def in_use(self, api: Any) -> Iterable[tuple[str, acme.Configured]]:
        yield api.client.node, acme.configured(api.get("/nodes/{node}/config"))


class ServerAccount(_OfServer, acme.AcmeAccount):
    module = "pbs_acme_account"
    variable = "pbs_server_acme_accounts"
    description = (
        "Registers, changes and deactivates the ACME accounts with which a backup server orders certificates.",
    )
    notes = acme.AcmeAccount.notes[1:]
    examples = acme.AcmeAccount.examples.replace("acme_account", "pbs_acme_account")

    path = ACCOUNTS
    # Unlike all other parameters, these two have underscores
    fields = tuple(
        replace(one, name=one.option) if one.name.startswith("eab") else one for one in acme.AcmeAccount.fields
    )
    workers = frozenset({"acme-register", "acme-update", "acme-deactivate"})

    def about(self, api: Any, directory: str) -> dict[str, Any]:
        return {"termsOfService": api.get("/config/acme/tos", directory=directory)}


class ServerPlugin(_OfServer, acme.AcmePlugin):
    module = "pbs_acme_plugin"
    variable = "pbs_server_acme_plugins"
    description = ("Creates, changes and removes the DNS plugins that prove the control of a backup server's domains.",)
    examples = acme.AcmePlugin.examples.replace("acme_plugin", "pbs_acme_plugin")

    path = "/config/acme/plugins"
    fields = tuple(replace(one, flag=False) for one in acme.AcmePlugin.fields if one.name != "nodes")
    variants = {
        "dns": Variant(required="api data", optional="validation-delay disable"),
        "standalone": Variant(),
    }
