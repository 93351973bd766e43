# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Design warnings: the inventory can be built, but is risky. Users accept each by its ID, with a reason."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ...module_utils.core.findings import Finding, did_you_mean
from ..common.findings import Place
from .inventory import Inventory

VARIABLE = "pve_validate_known"
# Inventories name these, so they never change. docs/design.md has a row for each.
IDS = (
    "backup-copy-unpruned",
    "backup-mirror-retention",
    "ceph-class-shortage",
    "ceph-too-many-pgs",
    "corosync-beside-ceph",
    "corosync-beside-migration",
    "corosync-bond-mode",
    "corosync-one-nic",
    "corosync-one-uplink",
    "ldap-unverified",
    "migration-purpose",
    "mtu-differs",
    "mtu-of-bond",
    "subscription-key-shared",
    "transfer-address",
    "vlan-taken",
)  # fmt: skip


def design_warning(warning_id: str, place: Place, problem: str, hint: str) -> Finding:
    """C(problem): what can happen. C(hint): what to change."""
    return replace(place.finding(problem, hint, warning=True), design=warning_id)


def without_accepted(findings: Iterable[Finding], inventory: Inventory) -> Iterator[Finding]:
    """Drop the design warnings that their host accepts, and tell how to accept the others."""
    accepted = {host.name: set(host.get(VARIABLE, {})) for host in inventory.all()}
    # for a warning that is not about one host
    by_any_host = set().union(*accepted.values())
    for finding in findings:
        if not finding.design:
            yield finding
        elif finding.design not in accepted.get(finding.host, by_any_host):
            yield with_advice(finding)


def with_advice(finding: Finding) -> Finding:
    advice = f"To accept this, add `{finding.design}: REASON` to {VARIABLE}"
    return replace(finding, hint=". ".join(filter(None, [finding.hint, advice])))


def mistakes(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for given, reason in host.get(VARIABLE, {}).items():
            place = Place(host.name, f"{VARIABLE}[{given}]")
            if given not in IDS:
                problem = f"no design warning `{given}`{did_you_mean(given, IDS)}"
                yield place.finding(problem, "docs/design.md lists the IDs")
            if not isinstance(reason, str) or not reason.strip():
                yield place.finding("expected a reason", "Write why this design is accepted")
