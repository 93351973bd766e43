# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The certificate of a node's API and web interface: PVE/API2/Certificates.pm, PVE/API2/ACME.pm, PVE/CertHelpers.pm.

Facts about these endpoints:

- Custom and ACME certificates share one file, pveproxy-ssl.pem next to its key. Without it, pveproxy uses the certificate
  signed by the cluster's CA.
- GET returns only the first certificate of that file, and nothing about the key.
- pveproxy uses the old certificate until it is restarted. A restart closes open connections, perhaps the one in use.
- Ordering and renewing are tasks that restart pveproxy at the end. Renewing also revokes the old certificate. POST fails if
  there is a certificate, PUT if it is valid for more than 30 days, each unless C(force) is set.
"""

from __future__ import annotations

import ipaddress
import os
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ..api.client import Client
from ..api.connection import Api
from ..api.session import PMXCFS, local_address
from ..core.errors import ApiError, ConnectionLost, InputError, ProxmoxError
from ..core.wait import Deadline
from ..datacenter.datacenter import NodeOptions
from ..definitions import unknown
from ..definitions.changes import read_present
from ..machine.certificates import fingerprint, presented_fingerprint
from ..machine.pem import KeyPair, blocks
from .acme import ACCOUNTS, LETS_ENCRYPT, Configured, configured
from .options import CertificateOptions

CUSTOM = "pveproxy-ssl.pem"
CLUSTER_SIGNED = "pve-ssl.pem"
FIELDS = ("subject", "issuer", "san", "notbefore", "notafter", "fingerprint")
DAY = 86400
# In the name of each issuer of Let's Encrypt's staging environment
_STAGING = "(STAGING)"
SET_DOMAINS = "Set acme and acmedomain0 with baremetal.proxmox.node_options first."
# pveproxy starts slowly on a busy machine
RESTART_SECONDS = 120.0


def stored_fingerprints(node: str) -> list[str]:
    """Fingerprints of all certificates in the node's custom file on this machine; empty if file or key is missing."""
    folder = f"{PMXCFS}/nodes/{node}"
    if not all(os.path.isfile(f"{folder}/pveproxy-ssl.{end}") for end in ("pem", "key")):
        return []
    with open(f"{folder}/{CUSTOM}", encoding="ascii", errors="replace") as file:
        return [str(fingerprint(block)) for block in blocks(file.read(), "CERTIFICATE")]


@dataclass(frozen=True)
class Endpoint:
    """What the API does not return: the certificate that it presents, and, if C(local), the files on this machine."""

    presented: Callable[[], str | None] = lambda: presented_fingerprint(local_address())
    stored: Callable[[str], list[str]] = stored_fingerprints
    local: bool = True

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> Endpoint:
        host, port = params["api_host"], params["api_port"]
        return cls(lambda: presented_fingerprint(host, port), local=False) if host else cls()


@dataclass(frozen=True)
class CertificateChange:
    """An action, its reason, and the resulting certificate as far as it can be predicted."""

    action: str
    reason: str
    after: Mapping[str, Any]


def public_fields(row: Mapping[str, Any] | None) -> dict[str, Any]:
    """The fields of a certificate in one form, from the API or from the module's options."""
    if not row:
        return {}
    found = {name: row[name] for name in FIELDS if row.get(name) is not None}
    return {**found, "san": [_normal_name(str(one)) for one in row.get("san") or ()]}


def _normal_name(text: str) -> str:
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        return text.lower()


def predicted_fields(pair: KeyPair) -> dict[str, Any]:
    first = pair.chain[0]
    names = {"san": first.names, **{name: getattr(first, name) for name in FIELDS if name != "san"}}
    return public_fields({name: names[name] for name in FIELDS})


class NodeCertificate:
    """The certificate of a node, managed through its API."""

    accounts = ACCOUNTS
    # the types of the tasks that order and renew it
    workers = ("acmenewcert", "acmerenew")

    def __init__(self, client: Client, endpoint: Endpoint, *, timeout: float, warn: Callable[[str], None]) -> None:
        self._client = client
        self._endpoint = endpoint
        self._timeout = timeout
        self._warn = warn
        self._path = f"/nodes/{client.node}/certificates"

    def rows(self) -> dict[str, Mapping[str, Any]]:
        """The certificates by file name."""
        return {str(row["filename"]): row for row in self._client.get(f"{self._path}/info")}

    def current(self) -> dict[str, Any]:
        """The custom certificate; empty if the node uses the one signed by the cluster's CA."""
        return public_fields(self.rows().get(CUSTOM))

    # -- planning

    def plan_upload(self, pair: KeyPair, before: Mapping[str, Any]) -> CertificateChange | None:
        after, wanted = predicted_fields(pair), [one.fingerprint for one in pair.chain]
        local = self._endpoint.local
        if before.get("fingerprint") != wanted[0]:
            return CertificateChange(
                "upload", "the node has another certificate" if before else "the node has no custom certificate", after
            )
        if local and self._endpoint.stored(self._client.node) != wanted:
            return CertificateChange("upload", "the chain or the key differs", after)
        if local and self._endpoint.presented() not in (None, wanted[0]):
            return CertificateChange(
                "upload", f"{self._client.product.service} still presents another certificate", after
            )
        return None

    def plan_acme(
        self, options: CertificateOptions, before: Mapping[str, Any], now: float, check: bool
    ) -> CertificateChange | None:
        found = self._configured(options.domains, check)
        account = options.account or found.account
        if account != found.account and not check:
            problem = f"account: expected {account} in the node's options, found {found.account}."
            raise InputError(f"{problem} Nothing was changed.", hint=SET_DOMAINS)
        names = sorted(found.domains)
        after = {"san": names}
        if not before:
            return CertificateChange("order", "the node has no custom certificate", after)
        if sorted(before["san"]) != names:
            return CertificateChange(
                "order", f"the certificate is for {', '.join(sorted(before['san'])) or 'no name'}", after
            )
        if (previous := options.previous_account or found.account) != account:
            return CertificateChange("order", f"the certificate is from the account {previous}", after)
        if _STAGING in before.get("issuer", "") and self._directory(account) == LETS_ENCRYPT:
            return CertificateChange("order", "the certificate is from the staging CA of Let's Encrypt", after)
        left = (before["notafter"] - now) / DAY
        if left < options.min_days:
            return CertificateChange("renew", f"it expires in {max(0, int(left))} days", after)
        return CertificateChange("renew", "force is set", after) if options.force else None

    def _directory(self, account: str) -> str | None:
        """None for an API token, which may not read accounts, and for an account that check mode has not registered."""
        try:
            return self._client.get(f"{self.accounts}/{account}").get("directory")
        except ApiError:
            return None

    def _configured(self, expected: list[str] | None, check: bool) -> Configured:
        found = configured(self._client.get(f"/nodes/{self._client.node}/config"))
        wanted = sorted({name.lower() for name in expected or ()})
        if expected is not None and wanted != sorted(found.domains):
            problem = f"domains: expected {', '.join(wanted)} in the node's options, found {_listed(found.domains)}."
            if not check:
                raise InputError(f"{problem} Nothing was changed.", hint=SET_DOMAINS)
            self._warn(f"{problem} Unless node_options changes them first, the run will fail.")
            return Configured(found.account, dict.fromkeys(wanted, ""))
        if not found.domains:
            raise InputError(
                "domains: no ACME domains in the node's options. Nothing was changed.",
                hint=SET_DOMAINS,
            )
        known = sorted(str(row["name"]) for row in self._client.get(self.accounts))
        if found.account not in known:
            problem = f"acme: no account '{found.account}' in the cluster. Accounts: {_listed(known)}."
            if not check:
                raise InputError(f"{problem} Nothing was changed.", hint="Register it with acme_account first.")
            self._warn(f"{problem} Unless acme_account registers it first, the run will fail.")
        return found

    # -- applying

    def return_to(self, account: str) -> None:
        """Only the node's options tell which account a certificate is from."""
        path, field = f"/nodes/{self._client.node}/config", NodeOptions.field("acme")
        stored = self._client.get(path).get("acme")
        acme = read_present(NodeOptions(), [{"acme": stored}])[NodeOptions.name].values.get("acme", {})
        self._client.put(path, acme=unknown.written(field.kind, {**acme, "account": account}, stored))

    def apply(self, plan: CertificateChange, pair: KeyPair | None) -> dict[str, Any]:
        """Returns the new certificate as soon as the restarted pveproxy presents it."""
        # a remote API may be another node's, or behind a proxy with its own certificate
        direct = self._endpoint.local or self._endpoint.presented() == self._effective(self.rows())
        try:
            if plan.action == "upload" and pair:
                row = self._uploaded(self._client.post(f"{self._path}/custom", **_upload(pair)))
                return self._after_restart(public_fields(row), public_fields(row).get("fingerprint"), direct)
            if plan.action == "remove":
                self._client.delete(f"{self._path}/custom", restart=True)
            elif plan.action == "revoke":
                self._task("acmerevoke", lambda: self._client.delete(f"{self._path}/acme/certificate"))
            elif plan.action == "renew":
                self._task(self.workers[1], lambda: self._client.put(f"{self._path}/acme/certificate", force=True))
            else:
                self._task(self.workers[0], lambda: self._client.post(f"{self._path}/acme/certificate", force=True))
        except ConnectionLost as error:
            # pveproxy restarts while it is answering
            if not error.maybe_done or not self._reached(plan, self.current()):
                raise
        rows = self.rows()
        return self._after_restart(public_fields(rows.get(CUSTOM)), self._effective(rows), direct)

    def _uploaded(self, answer: Any) -> Any:
        return answer

    @staticmethod
    def _effective(rows: Mapping[str, Mapping[str, Any]]) -> str | None:
        return (rows.get(CUSTOM) or rows.get(CLUSTER_SIGNED) or {}).get("fingerprint")

    @staticmethod
    def _reached(plan: CertificateChange, found: Mapping[str, Any]) -> bool:
        if plan.action == "upload":
            return found.get("fingerprint") == plan.after["fingerprint"]
        return not found if plan.action in ("remove", "revoke") else False

    def _task(self, kind: str, start: Callable[[], str]) -> None:
        before = self.current().get("fingerprint")
        try:
            upid = start()
        except ConnectionLost as error:
            Api(self._client).finish({kind})
            if not error.maybe_done or self.current().get("fingerprint") == before:
                raise
            return
        self._client.task(upid, self._timeout)

    def _after_restart(self, found: dict[str, Any], expected: str | None, direct: bool) -> dict[str, Any]:
        """Waits until pveproxy presents the certificate in the file."""
        # the open connection still uses the old certificate
        self._client.close()
        if direct:
            look = self._endpoint.presented
            Deadline(RESTART_SECONDS).until(
                f"{self._client.product.service} to present its new certificate",
                lambda: ((seen := look()) == expected, seen),
            )
        if not self._endpoint.local:
            try:
                self._client.get("/version")
            except ProxmoxError as error:
                self._warn(f"The new certificate is active, but this connection does not trust it: {error}")
        return found


def _upload(pair: KeyPair) -> dict[str, Any]:
    return {"certificates": pair.pem, "key": f"{pair.key}\n", "force": True, "restart": True}


def _listed(names: Any) -> str:
    return ", ".join(sorted(names)) or "none"
