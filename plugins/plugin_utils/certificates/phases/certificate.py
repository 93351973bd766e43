# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The certificate of the web interface: from ACME, from the inventory, or from the CA of the cluster."""

from __future__ import annotations

from ....module_utils.certificates.options import CertificateOptions
from ...inventory.values import arguments
from ...steps import removals
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work
from .. import acme

PHASE = Phase("certificate")
_OPTIONS = "__pve_certificate_options"


def _acme(host: Host, state: str) -> Data:
    values = host.values
    if "pve_certificate_accounts" in values or "pve_certificate_plugins" in values:
        accounts = values.pick(config="pve_certificate_accounts", allow_remove="pve_certificate_allow_remove")
        plugins = values.pick(config="pve_certificate_plugins")
        return {"acme_account": {**accounts, "state": state}, "acme_plugin": {**plugins, "state": state}}
    return {}


def node_options(host: Host) -> Data:
    values = host.values
    if "pve_certificate_domains" not in values:
        return {}
    return acme.node_options(values["pve_certificate_domains"], values["pve_certificate_account"])


@PHASE.step("resources", once=True, leaf=True)
def accounts(host: Host) -> Work:
    state = host.values["pve_certificate_state"]
    if config := _acme(host, "replaced" if state == "overridden" else state):
        yield Call({"config": config})


@PHASE.step("node_options", leaf=True)
def domains(host: Host) -> Work:
    if options := node_options(host):
        yield Call({"config": options})


@PHASE.step("certificate", leaf=True, after=["certificate.domains"])
def order(host: Host) -> Work:
    if names := [one["domain"] for one in host.values.get("pve_certificate_domains", ())]:
        account, previous = host.values["pve_certificate_account"], _previous_account(host)
        yield Call(
            host.values.fill(
                "pve_certificate",
                CertificateOptions,
                state="acme",
                domains=names,
                account=account,
                previous_account=previous,
            )
        )


def _previous_account(host: Host) -> str | None:
    """Only if the step domains has replaced it."""
    if "before" not in (result := host.result(_OPTIONS)):
        return None
    previous: str = result["before"].get("acme", {}).get("account", "default")
    return previous if previous != host.values["pve_certificate_account"] else None


@PHASE.step("certificate", leaf=True)
def custom(host: Host) -> Work:
    if "pve_certificate_pem" in host.values:
        yield Call(host.values.fill("pve_certificate", CertificateOptions))


@PHASE.step("certificate", leaf=True)
def removal(host: Host) -> Work:
    if host.values["pve_certificate_absent"]:
        yield Call(arguments(CertificateOptions, state="absent"))


@PHASE.step("resources", once=True, leaf=True, after=["certificate.domains"])
def unlisted(host: Host) -> Work:
    """Plugins and accounts in use cannot be removed, so this comes after the domains."""
    if host.values["pve_certificate_state"] == "overridden" and (config := _acme(host, "overridden")):
        yield Call({"config": removals.added(host, config)})
    elif config := removals.added(host, {}, ["acme_account", "acme_plugin"]):
        yield Call({"config": config})


@PHASE.decision
def has_work(host: Host) -> bool:
    """Whether any host of the play has a call to make. Otherwise, the phase connects to none."""
    for name in host.run.play:
        for step in (accounts, domains, order, custom, removal, unlisted):
            if list(step(host.run.host(name))):
                return True
    return False
