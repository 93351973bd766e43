# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets the option C(guests) of an operation take plain VMIDs beside its dictionaries."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar

from ansible.module_utils.basic import AnsibleModule

from ..core.prepared import PreparedModule
from ..core.secrecy import masking
from ..definitions.operation import Operation


class TakesVmids(Operation):
    """C(shared): the keys of a guest that default to the module's option of the same name."""

    shared: ClassVar[tuple[str, ...]] = ()

    def make_module(self) -> AnsibleModule:
        shared = self.shared

        class Expanding(PreparedModule):
            def prepare(self) -> None:
                if self.params.get("guests") is not None:
                    defaults = {name: self.params[name] for name in shared if self.params.get(name) is not None}
                    self.params["guests"] = expand_guests(self.params["guests"], defaults)
                super().prepare()

        class ExpandingAndMasking(Expanding, masking.Module):
            pass

        if self.has_secrets:
            return ExpandingAndMasking(no_log=True, **self.module_options())
        return Expanding(**self.module_options())


def expand_guests(guests: object, defaults: Mapping[str, object]) -> object:
    """Return the list with a dictionary for each plain VMID. Ansible's validation reports whatever is wrong."""
    if isinstance(guests, str):
        # as Ansible splits it, such as guests=110,120 in an ad hoc command
        guests = guests.split(",")
    elif isinstance(guests, int):
        guests = [guests]
    if not isinstance(guests, list):
        return guests
    return [_expand_guest(guest, defaults) for guest in guests]


def _expand_guest(guest: object, defaults: Mapping[str, object]) -> object:
    if isinstance(guest, Mapping):
        return {**defaults, **guest}
    text = str(guest).strip()
    # Ansible reads such a text as a dictionary
    if isinstance(guest, str) and (text.startswith("{") or "=" in text):
        return guest
    return {**defaults, "vmid": text}
