# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options for the certificate of a node or a backup server."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..definitions.option import option


@dataclass(frozen=True, kw_only=True)
class CertificateOptions:
    state: Literal["own", "acme", "absent"] = "own"
    """V(own) requires O(certificate) and O(key), and uploads them if the host has another certificate.

    V(acme) orders a certificate for the domains in the host's options (M(baremetal.proxmox.node_options) or
    M(baremetal.proxmox.pbs_node_options)) if the host has no custom certificate or one for other domains. It renews a certificate
    that expires in less than O(min_days).

    V(absent) removes the custom certificate. A node then uses the one signed by the cluster's CA, and a backup server gets a new
    self-signed one."""
    certificate: str | None = option(None, variable="pve_certificate_pem pbs_server_certificate_pem")
    """Certificate of the host in PEM format, followed by its chain."""
    key: str | None = option(None, no_log=True, variable="pve_certificate_key pbs_server_certificate_key")
    """Private key in PEM format, without a passphrase."""
    domains: list[str] | None = None
    """Domains that the host's options must contain if O(state=acme). Otherwise the module fails.

    In check mode, they replace the current ones, which another task may still change."""
    account: str | None = None
    """ACME account that the host's options must name if O(state=acme). Otherwise the module fails.

    In check mode, it replaces the current one, which another task may still change. That predicts a new certificate."""
    previous_account: str | None = None
    """ACME account that the host's options named before a task changed it. Proxmox does not record the account of a certificate.

    With O(state=acme), a new certificate is ordered if it differs from the current one. If the order fails, the host's options
    get this account back."""
    min_days: int = option(30, variable="pve_certificate_min_days pbs_server_certificate_min_days")
    """Number of days before expiry at which an ACME certificate is renewed. For your own certificate, there is a warning
    instead."""
    force: bool = False
    """Renew the certificate in any case if O(state=acme). The task then always reports a change."""
    timeout: int = 900
    """Time limit for an order in seconds. DNS validation takes at least the plugin's delay for each domain."""


@dataclass(frozen=True, kw_only=True)
class NodeCertificateOptions(CertificateOptions):
    revoke: bool = False
    """Revoke the certificate at the ACME provider if O(state=absent)."""
