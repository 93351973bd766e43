# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the secrets of the inventory out of outcomes. A task can remove or print a secret that it does not name."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible.parsing.dataloader import DataLoader

from ..common.findings import HIDDEN
from ..inventory.values import Values
from .journal import Outcome
from .vaults import texts_in, vaulted_variables

# A shorter text would be found in most files
_SHORTEST = 4
# What Ansible leaves of a secret that it knows
_MASKS = ("$REDACTED$", "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER")
# Facts that are public, although they have names such as passwd or debian-archive-keyring
_CATALOGS = ("packages", "services", "getent_passwd", "getent_group")


def without_secrets(outcomes: Sequence[Outcome], variables: Mapping[str, Any], loader: DataLoader) -> list[Outcome]:
    if not outcomes:
        return []
    secrets = Values(variables["inventory_hostname"], _without_catalogs(variables), loader).secrets()
    secrets.update(texts_in(vaulted_variables(variables, loader)))
    # diffs are compared line by line
    lines = {line.strip() for secret in secrets for line in secret.splitlines()}
    long_enough = sorted((line for line in lines if len(line) >= _SHORTEST), key=len, reverse=True)
    return [_masked(outcome, long_enough) for outcome in outcomes]


def _without_catalogs(variables: Mapping[str, Any]) -> dict[str, Any]:
    """A variable with the name of such a fact stays, unless it is the injected fact."""
    facts = dict(variables.get("ansible_facts") or {})
    kept = {**variables, "ansible_facts": facts}
    for name in facts.keys() & _CATALOGS:
        if kept.get(name) == facts.pop(name):
            kept.pop(name, None)
    return kept


def _masked(outcome: Outcome, secrets: Collection[str]) -> Outcome:
    """The whole diff goes, because the other side may have the previous secret."""
    task = outcome.task
    for secret in secrets:
        task = task.replace(secret, HIDDEN)
    shown = "\n".join([outcome.reason, *outcome.new, *texts_in([outcome.old, outcome.new])])
    if not any(secret in shown for secret in (*secrets, *_MASKS)):
        return replace(outcome, task=task)
    checksums = {"checksum": outcome.checksums["checksum"]}
    return replace(outcome, task=task, hidden=True, reason="", old={}, new={}, checksums=checksums, needs_values=True)
