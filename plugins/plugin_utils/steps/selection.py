# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which phases take part in a run that C(pve_guest_limit) limits to some guests."""

from __future__ import annotations

from ...module_utils.core.errors import InputError
from .context import Host
from .limit import VARIABLE
from .model import Phase

_OF_GUESTS = {
    *(
        "reservation",
        "id_ranges",
        "resources",
        "release",
        "templates",
        "guests",
        "guest_system",
        "file_accounts",
        "guest_files",
    ),
    *("before_guest_system", "after_guest_system", "compare", "outlook"),
}


def active(host: Host) -> bool:
    return VARIABLE in host.run.variables


def excludes(host: Host, phase: Phase) -> bool:
    return phase.name not in _OF_GUESTS and active(host)


def misplaced(host: Host) -> InputError:
    hint = "Only site.yml, plan.yml and guest.yml can be limited to guests."
    return InputError(f"{host.name}: {VARIABLE}: this playbook would change other things.", hint=hint)
