# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives a node or a backup server the certificate that the options ask for."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client
from ..api.product import Product
from ..core import wording
from ..core.effects import Declared
from ..core.errors import TaskError
from ..core.reader import require_reader
from ..machine.pem import KeyPair, blocks, gaps, read_pair
from .node_certificate import DAY, CertificateChange, Endpoint, NodeCertificate, predicted_fields
from .options import CertificateOptions, NodeCertificateOptions


def replace_certificate(
    module: AnsibleModule,
    options: CertificateOptions,
    connect: Callable[[AnsibleModule], Client],
    endpoint: Endpoint,
    kind: type[NodeCertificate] = NodeCertificate,
) -> dict[str, Any]:
    now = time.time()
    pair = None
    if options.state == "own":
        # a key in the wrong option must not appear in the error
        module.no_log_values.update(blocks(options.certificate or "", "PRIVATE KEY"))
        pair = read_pair(options.certificate or "", options.key or "", now)
        for warning in gaps(pair.chain):
            module.warn(warning)
        if (days := int((pair.chain[0].notafter - now) / DAY)) < options.min_days:
            module.warn(f"certificate: expires in {days} days.")
    client = connect(module)
    try:
        if not client.installed:
            return _before_installation(module, options, pair, client.product)
        node = kind(client, endpoint, timeout=float(options.timeout), warn=module.warn)
        before = node.current()
        plan = _plan(module, options, node, pair, before, now)
        if plan is None:
            return _result(None, before, before)
        if module.check_mode:
            return _result(plan, before, dict(plan.after))
        # the web server restarts for it
        require_reader()
        try:
            return _result(plan, before, node.apply(plan, pair))
        except TaskError as error:
            if before and (previous := options.previous_account):
                node.return_to(previous)
                error.hint = f"The node uses the account {previous} again, so that the next run repeats the order."
            raise
    finally:
        client.close()


def _plan(
    module: AnsibleModule,
    options: CertificateOptions,
    node: NodeCertificate,
    pair: KeyPair | None,
    before: Any,
    now: float,
) -> CertificateChange | None:
    if pair:
        return node.plan_upload(pair, before)
    if options.state == "acme":
        return node.plan_acme(options, before, now, module.check_mode)
    revokes = isinstance(options, NodeCertificateOptions) and options.revoke
    return CertificateChange("revoke" if revokes else "remove", "state is absent", {}) if before else None


def _before_installation(
    module: AnsibleModule, options: CertificateOptions, pair: KeyPair | None, product: Product
) -> dict[str, Any]:
    if not module.check_mode:
        raise product.not_installed()
    if options.state == "absent":
        return _result(None, {}, {})
    after = predicted_fields(pair) if pair else {"san": sorted(options.domains or ())}
    return _result(
        CertificateChange("upload" if pair else "order", "the node has no custom certificate", after), {}, after
    )


def _result(plan: CertificateChange | None, before: dict[str, Any], after: dict[str, Any]) -> dict[str, Any]:
    action = {"action": plan.action, "reason": plan.reason} if plan else {"action": "none"}
    result = {
        "changed": plan is not None,
        **action,
        "before": before,
        "after": after,
        "diff": {"before": before, "after": after},
    }
    if plan is None:
        return result
    change = wording.whole(result, "the certificate", action=plan.action)
    return Declared(result, replace(change, summary=_summarize(plan, before)))


def _summarize(plan: CertificateChange, before: Mapping[str, Any]) -> str:
    if not plan.after:
        return f"the one {_describe(before)} goes, and a self-signed one is used instead"
    return f"{_describe(plan.after)}, because {plan.reason}"


def _describe(fields: Mapping[str, Any]) -> str:
    facts = [f"for {', '.join(fields.get('san') or ()) or fields.get('subject') or 'the names in the node options'}"]
    if fields.get("issuer"):
        facts.append(f"from {fields['issuer']}")
    if fields.get("notafter"):
        facts.append(f"valid until {time.strftime('%Y-%m-%d', time.gmtime(fields['notafter']))}")
    return " ".join(facts)
