# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Accounts with certificate authorities, and plugins that prove domains: PVE/API2/ACMEAccount.pm, ACMEPlugin.pm.

What the handlers do, and is reckoned with here:

- Registering, changing and deactivating an account is a task that asks the authority from the node. The key of an account
  is made on the node; a deactivated account cannot be activated again.
- The list of accounts has their names only. Who reads or changes one has to be root@pam itself: a token cannot.
- The API takes the data of a plugin in Base64 and answers with plain lines. The plugin C(standalone) is always there.
- Neither account nor plugin is protected because a node uses it; the next renewal fails then.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar

from ..core import awaited
from ..core.errors import ApiError
from ..core.findings import Finding, Invalid, expected
from ..datacenter.datacenter import ACME_DOMAINS, NodeOptions
from ..definitions.changes import read_present
from ..definitions.kinds import BOOL, INT, SET, Kind
from ..definitions.resource import Field, Item, Resource, Variant
from ..resources.cluster import Node
from ..view.answers import Answers
from ..view.nodes import Nodes

ACCOUNTS = "/cluster/acme/account"
LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory"
_NEW_ORDER = awaited.phases("server_certificate")
_WAYS_OUT = (*awaited.phases("base", "network", "server_network", "host.proxy", "host.early_proxy"), *awaited.HOOKS)
_ID: dict[str, Any] = {
    "pattern": r"[A-Za-z][A-Za-z0-9_-]+",
    "meaning": "at least two letters, digits, '-' and '_', beginning with a letter",
}
_URL: dict[str, Any] = {"pattern": r"https?://\S+", "meaning": "a URL that begins with https://"}


# -- what a node's options say


@dataclass(frozen=True)
class Configured:
    """The ACME part of a node's options: the account, and the plugin of each domain (in small letters)."""

    account: str
    domains: Mapping[str, str]


def configured(options: Mapping[str, Any]) -> Configured:
    """From GET /nodes/NODE/config (PVE/NodeConfig.pm, get_acme_conf)."""
    (present,) = read_present(NodeOptions(), [options]).values()
    acme = present.values.get("acme", {})
    domains = {str(name).lower(): "standalone" for name in acme.get("domains") or ()}
    for slot in ACME_DOMAINS:
        if entry := present.values.get(slot):
            domains[str(entry["domain"]).lower()] = str(entry.get("plugin", "standalone"))
    return Configured(str(acme.get("account", "default")), domains)


class _OfNodes(Resource):
    # whether the options that name an item change in the same call of the module resources
    replaced_at_once = False

    def in_use(self, api: Any) -> Iterable[tuple[str, Configured]]:
        """What the nodes that answer have."""
        for node in Nodes(Answers(api)).online:
            yield node, configured(api.get(f"/nodes/{node}/config"))


def _read_data(value: Any) -> dict[str, str] | None:
    """A dict, from the lines C(NAME=value) that the API answers with as well."""
    if isinstance(value, str):
        lines = [line.strip() for line in value.splitlines()]
        value = dict(line.split("=", 1) for line in lines if "=" in line and not line.startswith("#"))
    if not isinstance(value, Mapping):
        raise expected("a dictionary", value)
    for name, text in value.items():
        if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", str(name)) or "\n" in str(text):
            raise Invalid("expected variable names with values of one line")
    return {str(name): str(text) for name, text in sorted(value.items()) if text is not None} or None


def _write_data(value: Mapping[str, str]) -> str:
    return base64.b64encode("".join(f"{name}={text}\n" for name, text in value.items()).encode()).decode()


_DATA = Kind("names and values", _read_data, _write_data, {"type": "dict"})


class AcmeAccount(_OfNodes):
    name = "ACME account"
    plural = "ACME accounts"
    module = "acme_account"
    variable = "pve_certificate_accounts"
    essentials = {"contact": "contact {}", "directory": "at {}"}
    state_variable = "pve_certificate_state"
    description = ("Registers, changes and deactivates the ACME accounts with which nodes order their certificates.",)
    notes: ClassVar[Sequence[str]] = (
        "Proxmox only allows root@pam to manage accounts, not an API token. Without O(api_host), the module runs as root@pam.",
        "A deactivated account cannot be activated again, so O(allow_remove) has to list it. Its certificates stay valid.",
        "An account cannot be removed while a node uses it for its certificate.",
    )
    examples = """
- name: Register an account with Let's Encrypt
  baremetal.proxmox.acme_account:
    config:
      - name: default
        contact: [admin@example.org]
        tos_url: https://letsencrypt.org/documents/LE-SA-v1.5-February-24-2025.pdf

- name: Register an account with an internal CA that requires external account binding
  baremetal.proxmox.acme_account:
    config:
      - name: internal
        contact: [admin@example.org]
        directory: https://ca.example.org/acme/directory
        eab_kid: "{{ vault_acme_kid }}"
        eab_hmac_key: "{{ vault_acme_key }}"
"""

    path = ACCOUNTS
    reported = ("account", "location", "tos")
    key = Field("name", "Name of the account. Nodes use V(default) unless their options name another one.", **_ID)
    fields: ClassVar[Sequence[Field]] = (
        Field(
            "contact",
            "Email addresses for messages from the CA.",
            SET,
            required=True,
            pattern=r"[^\s@,;]+@[^\s@,;]+",
            meaning="a mail address",
        ),
        Field("directory", "URL of the CA's ACME directory.", fixed=True, default=LETS_ENCRYPT, **_URL),
        Field(
            "tos_url",
            "URL of the CA's terms of service. By setting this URL, you accept the terms, which most CAs require. The error"
            " message shows the URL if it is missing or outdated.",
            transient=True,
            **_URL,
        ),
        Field("eab-kid", "Key ID for external account binding, if the CA requires it.", transient=True),
        Field("eab-hmac-key", "HMAC key for external account binding.", secret=True, transient=True),
    )
    workers = frozenset({"acmeregister", "acmeupdate", "acmedeactivate"})
    guarded = True
    recreatable = False

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for name in (str(row["name"]) for row in api.get(self.path)):
            if identity in (None, name):
                answer = api.get(f"{self.path}/{name}")
                contact = (answer.get("account") or {}).get("contact") or ()
                addresses = [str(one).removeprefix("mailto:") for one in contact]
                yield {**answer, "name": name, "contact": addresses}

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.put(self.address(change.key), contact=form["contact"])

    def check(self, item: Item) -> Iterable[Finding]:
        if bool(item.get("eab_kid")) != bool(item.get("eab_hmac_key")):
            yield Finding("", "eab_kid and eab_hmac_key are only valid together")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """Terms that nobody has accepted, a CA that requires more, and accounts that nodes use."""
        for change in changes:
            if change.action == "create":
                yield from self._unacceptable(api, change)
        gone = {change.key: change for change in changes if change.action == "delete"}
        for node, found in self.in_use(api) if gone else ():
            if found.domains and found.account in gone:
                hint = "Set another account in its options first"
                yield gone[found.account].finding(
                    "",
                    f"node {node} uses it for its certificate",
                    hint,
                    pending=self.replaced_at_once,
                    awaits=_NEW_ORDER,
                )

    def about(self, api: Any, directory: str) -> dict[str, Any]:
        """What a CA says of itself."""
        return api.get("/cluster/acme/meta", directory=directory) or {}

    def _unacceptable(self, api: Any, change: Any) -> Iterable[Finding]:
        values = change.goal.values
        directory = values.get("directory") or LETS_ENCRYPT
        try:
            known = self.about(api, directory)
        except ApiError as error:
            problem = f"{directory} does not answer this node: {error.reason}"
            yield change.finding("directory", problem, pending=True, awaits=_WAYS_OUT)
            return
        terms = known.get("termsOfService")
        if terms and values.get("tos_url") != terms:
            yield change.finding("tos_url", "terms of service not accepted", f"To accept them, set tos_url: {terms}")
        if known.get("externalAccountRequired") and not values.get("eab_kid"):
            yield change.finding("eab_kid", f"required by {directory}, with eab_hmac_key")


# Proxmox VE 9.3 lacks these, and has their successors
_RETIRED_APIS = {"hetzner": "hetznercloud", "linode": "linode_v4"}


class AcmePlugin(_OfNodes):
    name = "ACME plugin"
    plural = "ACME plugins"
    module = "acme_plugin"
    only_settings = True
    variable = "pve_certificate_plugins"
    essentials = {"api": "DNS provider {}"}
    state_variable = "pve_certificate_state"
    description = (
        "Creates, changes and removes the challenge plugins that prove the control of a domain. The module"
        " M(baremetal.proxmox.node_options) assigns them to domains.",
    )
    notes = (
        "The plugin C(standalone) always exists. It answers HTTP challenges on port 80.",
        "A plugin cannot be removed while a node uses it for a domain.",
    )
    examples = """
- name: Use Cloudflare for DNS challenges
  baremetal.proxmox.acme_plugin:
    config:
      - id: cloudflare
        type: dns
        api: cf
        data: {CF_Token: "{{ vault_cloudflare_token }}"}
        validation_delay: 60
"""

    path = "/cluster/acme/plugins"
    reported = ("plugin",)
    key = Field("id", "ID of the plugin.", **_ID)
    discriminator = Field("type", "Challenge type.", choices=["dns", "standalone"])
    fields: ClassVar[Sequence[Field]] = (
        Field(
            "api",
            "DNS API, such as V(cf), V(ovh) or V(nsupdate).",
            pattern=r"[A-Za-z0-9_]+",
            meaning="the name of a DNS API such as cf or nsupdate",
        ),
        Field("data", "Variables that the DNS API requires. Treated as a secret.", _DATA, secret=True, readable=True),
        Field(
            "validation-delay",
            "Delay in seconds before the CA checks the DNS record.",
            INT,
            default=30,
            limits=(0, 2 * 24 * 60 * 60),
        ),
        Field("nodes", "Nodes that use the plugin. All nodes if unset.", SET, Node),
        Field("disable", "Disable the plugin.", BOOL, default=False, flag=True),
    )
    variants = {
        "dns": Variant(required="api", optional="data validation-delay nodes disable"),
        "standalone": Variant(optional="nodes disable"),
    }
    protected = frozenset({"standalone"})
    fresh = ({"plugin": "standalone", "id": "standalone", "type": "standalone"},)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        rows = [{**row, "id": row["plugin"]} for row in api.get(self.path)]
        return [row for row in rows if identity in (None, row["id"])]

    def ignored(self, api: Any, items: Sequence[Any]) -> Iterable[Finding]:
        """An update of the packages takes a DNS API away from the plugins that have it, and their renewals fail."""
        doubtful = [item for item in items if item.values.get("api") in _RETIRED_APIS]
        if not (doubtful and api.installed):
            return
        known = {row["id"] for row in api.get(self.path.replace("plugins", "challenge-schema"))}
        for item in doubtful:
            if (name := item.values["api"]) not in known:
                hint = f"Use {_RETIRED_APIS[name]}, with the data that it requires"
                warning = bool(api.memory and api.memory.repairs)
                yield item.finding("api", f"{self.product} no longer has the DNS API {name}", hint, warning=warning)

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        gone = {change.key: change for change in changes if change.action == "delete"}
        for node, found in self.in_use(api) if gone else ():
            for domain, plugin in sorted(found.domains.items()):
                if plugin in gone:
                    hint = "Set another plugin in its options first"
                    yield gone[plugin].finding(
                        "", f"node {node} uses it for {domain}", hint, pending=self.replaced_at_once, awaits=_NEW_ORDER
                    )

    def explain(self, item: Item, reason: str) -> str | None:
        if re.search(r"\bapi\b.*value '.*' does not have a value in the enumeration", reason):
            return "To list the supported DNS APIs, run 'pvesh get /cluster/acme/challenge-schema'."
        return None
