# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the modules that read and write the history of a cluster."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ..definitions.option import option


@dataclass(frozen=True, kw_only=True)
class HistoryOptions:
    object: str | None = option(None, variable="pve_history_object")
    """Only changes that have all of these words, such as V(alice@pve), V(vm 100), or the name of a guest or host."""
    runs: int = option(20, least=1, variable="pve_history_runs")
    """Maximum number of runs, from the latest on."""
    changes: int | None = option(None, least=1)
    """Maximum number of changes for each run. All if unset."""


@dataclass(frozen=True, kw_only=True)
class RecordOptions:
    origin: dict[str, Any] = option({})
    """Who has started the run. Set by the action plugin."""
    events: list[str] = option([])
    """New lines of the history. Set by the action plugin."""
    earlier: list[str] = option([])
    """Lines that the cluster may lack. Set by the action plugin."""
