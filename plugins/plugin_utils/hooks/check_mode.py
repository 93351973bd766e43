# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks that a preview holds back, because the variable C(ansible_check_mode) is false in it.

Only --check sets that variable. So the preview predicts a real run, also for a task with C(when: not ansible_check_mode). But a
task that leaves check mode must not run if it relies on the variable to do no harm.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.parsing.dataloader import DataLoader

from . import definitions, journal
from .inputs import Tracer
from .journal import Definition

_VARIABLE = "ansible_check_mode"
_INCLUDES = ("include_role", "include_tasks")
_CHANGE_NO_HOST = ("assert", "debug", "fail", "include_vars", "meta", "set_fact", *_INCLUDES)
# Lookups run even in check mode
_ACTING_LOOKUPS = frozenset(("lines", "password", "pipe"))
_WOULD_RUN = "It is not previewed, because it would really run, and depends on ansible_check_mode."
_MAY_FAIL = "It is not previewed, because it may need an earlier change, and only ignores errors with --check."
_LACKS_RESULT = "It is not previewed, because it depends on a task that was not previewed."


def find_reason(
    definition: Definition, variables: Mapping[str, Any], loader: DataLoader, *, follows_changes: bool
) -> str:
    """Return why a task must not run in the preview, or nothing. C(follows_changes): something before it may change the host."""
    host = variables["inventory_hostname"]
    # a task with run_once sets its variables for all hosts
    hosts = variables["ansible_play_hosts_all"]
    dependent = {_VARIABLE}.union(*(journal.get_names(name, journal.DEPENDENT) for name in hosts))
    unknown = set().union(*(journal.get_names(name, journal.UNKNOWN) for name in hosts))

    def list_names(texts: Sequence[str], sources: Sequence[str] = ()) -> set[str]:
        return Tracer(definition, variables, loader).list_names(texts, sources)

    used = list_names([*definition.texts, *definition.controls], definition.sources)
    really_runs = definition.leaves_check_mode and definition.module not in _CHANGE_NO_HOST
    really_runs = really_runs or ("lookup" in used and not _ACTING_LOOKUPS.isdisjoint(used))
    may_fail = follows_changes and definition.module not in _INCLUDES
    reason = ""
    if really_runs and used & dependent:
        reason = _WOULD_RUN
    elif used & unknown:
        reason = _LACKS_RESULT
    elif may_fail and list_names([definition.tolerance]) & dependent:
        # its failure would end the preview of the hook
        reason = _MAY_FAIL
    if definition.sets and (reason or (used | list_names(definition.verdicts)) & dependent):
        journal.add_names(host, journal.DEPENDENT, definition.sets)
    if reason:
        journal.add_names(host, journal.UNKNOWN, set(definition.sets) - set(definitions.IMPLIED_NAMES))
    return reason
