# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The certificate of a backup server, and its new fingerprint in the clusters that back up to it."""

from __future__ import annotations

from typing import Any

from ....module_utils.backups.options import FingerprintOptions
from ....module_utils.certificates.options import CertificateOptions
from ....module_utils.pbs.resources.node import DOMAINS
from ...certificates import acme
from ...inventory.values import arguments
from ...steps.context import Host
from ...steps.model import Call, Phase, Work

PHASE = Phase("server_certificate", hosts="servers", tags=["backup_server"], title="backup_server")
_PREFIX = "pbs_server_certificate"


def add_domains(host: Host, options: dict[str, Any]) -> None:
    """To the options of the module pbs_node_options. On their own, they reset nothing else."""
    if f"{_PREFIX}_domains" in host.values:
        variable = f"{_PREFIX}_domains"
        own = acme.node_options(host.values[variable], host.values[f"{_PREFIX}_account"], DOMAINS, variable)
        options |= {"config": options["config"] | own} if "config" in options else {"config": own, "state": "merged"}


def _previous_account(host: Host) -> str | None:
    """Only if this run has replaced it."""
    before = host.result("pbs_server_result").get("modules", {}).get("pbs_node_options", {}).get("before")
    previous = (before.get("acme") or {}).get("account", "default") if before is not None else None
    return previous if previous != host.values[f"{_PREFIX}_account"] else None


@PHASE.step("pbs_certificate", after=["backup_server.configuration"])
def certificate(host: Host) -> Work:
    values = host.values
    if names := [one["domain"] for one in values.get(f"{_PREFIX}_domains", ())]:
        account, previous = values[f"{_PREFIX}_account"], _previous_account(host)
        yield Call(
            values.fill(
                _PREFIX, CertificateOptions, state="acme", domains=names, account=account, previous_account=previous
            )
        )
    elif f"{_PREFIX}_pem" in values:
        yield Call(values.fill(_PREFIX, CertificateOptions))
    elif values[f"{_PREFIX}_absent"]:
        yield Call(arguments(CertificateOptions, state="absent"))


@PHASE.step("storage_pbs_fingerprint", part_of="server_certificate.certificate", checkable=False)
def clusters(host: Host) -> Work:
    """On one node of each. No cluster knows a server that this run has installed."""
    run, result = host.run, host.answer("server_certificate.certificate")
    if not (result.get("previous_fingerprint") and host.node["packages"]["proxmox-backup-server"]):
        return
    speakers: dict[str, str] = {}
    for name in (one for one in run.nodes if one not in run.postponed):
        speakers.setdefault(run.host(name).values.get("pve_cluster_name") or name, name)
    options = arguments(FingerprintOptions, previous=result["previous_fingerprint"], fingerprint=result["fingerprint"])
    yield from (Call(options, on=name) for name in speakers.values())
