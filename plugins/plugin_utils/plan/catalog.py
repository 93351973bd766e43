# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The phases, steps and decisions by their names.

Ansible compiles a collection anew in each run, so site.yml does not import the phases of the other playbooks.
"""

from __future__ import annotations

import functools
from collections.abc import Callable, Iterable

from ..catalog import registry
from ..resources import checkout
from ..steps.context import Host
from ..steps.model import Phase, Step
from . import comparison, hook_facts, hook_preview, outlook


class Catalog:
    def __init__(self, phases: Iterable[Phase]) -> None:
        self.phases = {phase.name: phase for phase in phases}
        self.steps: dict[str, Step] = {}
        self.decisions: dict[str, Callable[[Host], object]] = {}
        for phase in self.phases.values():
            self.steps.update(phase.steps)
            self.decisions.update(phase.decisions)


_OF_SITE = Catalog(
    [*registry.PHASES, checkout.PHASE, comparison.PHASE, hook_facts.PHASE, hook_preview.PHASE, outlook.PHASE]
)


@functools.cache
def load_all() -> Catalog:
    from . import other_playbooks

    return Catalog([*_OF_SITE.phases.values(), *other_playbooks.PHASES])


def load_for(name: str) -> Catalog:
    """Return a catalog that has this phase, step or decision, if it exists."""
    return _OF_SITE if name.partition(".")[0] in _OF_SITE.phases else load_all()
