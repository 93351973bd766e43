# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks that a preview holds back, because the variable C(ansible_check_mode) is false in it.

Only --check sets that variable. So the preview predicts a real run, also for a task with C(when: not ansible_check_mode). But a
task that leaves check mode must not run if it relies on the variable to do no harm.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.parsing.dataloader import DataLoader

from . import journal
from .inputs import Tracer
from .journal import Definition

_VARIABLE = "ansible_check_mode"
_CHANGE_NO_HOST = ("assert", "debug", "fail", "include_role", "include_tasks", "include_vars", "meta", "set_fact")
_WOULD_RUN = "It is not previewed, because it leaves check mode and depends on ansible_check_mode."
_MAY_FAIL = "It is not previewed, because it may need an earlier change, and only ignores errors with --check."


def find_reason(
    definition: Definition, variables: Mapping[str, Any], loader: DataLoader, *, follows_changes: bool
) -> str:
    """Return why a task must not run in the preview, or nothing. C(follows_changes): something before it may change the host."""
    host = variables["inventory_hostname"]
    dependents = {_VARIABLE, *journal.get_dependents(host)}

    def depends(texts: list[str], sources: list[str]) -> bool:
        return not dependents.isdisjoint(Tracer(definition, variables, loader).list_names(texts, sources))

    reason = ""
    may_change = definition.module not in _CHANGE_NO_HOST
    if follows_changes and definition.tolerance and depends([definition.tolerance], []):
        # its failure would end the preview of the hook
        reason = _MAY_FAIL
    matters = definition.sets or (may_change and definition.leaves_check_mode)
    is_dependent = matters and depends([*definition.texts, *definition.controls], list(definition.sources))
    if is_dependent and may_change and definition.leaves_check_mode:
        reason = _WOULD_RUN
    if is_dependent or reason:
        journal.add_dependents(host, definition.sets)
    return reason
