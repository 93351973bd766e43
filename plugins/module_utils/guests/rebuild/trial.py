# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets Proxmox verify the settings of the new guest while the old one still exists.

The API has no dry run. An update with a wrong digest comes close: Proxmox verifies its parameters, and then rejects it before
it writes anything (update_vm_api in PVE/API2/Qemu.pm, update_vm in PVE/API2/LXC/Config.pm).
"""

from __future__ import annotations

from collections.abc import Iterator
from http import HTTPStatus

from ...api.connection import Api
from ...core.errors import ApiError
from ...core.findings import Finding
from ...definitions.changes import Change, Present
from ...guest_config.guest import Guest
from ..options.definition import GuestDefinition
from ..reading.settings import GuestState

_WRONG_DIGEST = "f" * 40
# an option that only the call for a creation takes
_UNKNOWN = "not defined in schema"


def find_rejected_settings(definition: GuestDefinition, api: Api, creation: Change, old: Present) -> Iterator[Finding]:
    """Find the new values that Proxmox would refuse after the old guest is destroyed. Devices are not sent."""
    form = {}
    for name in definition.select_plain_settings(creation.to_set):
        field, value = definition.field(name), creation.to_set[name]
        if not (field.transient or field.secret) and value != old.values.get(field.option):
            form[name] = field.kind.write(value)
    if not form:
        return
    guest = Guest(old.key, definition.kind, GuestState.from_row(old.raw).node)
    try:
        api.put(f"{guest.path}/config", **form, digest=_WRONG_DIGEST)
    except ApiError as error:
        if "SSH public key validation error" in error.reason:
            yield creation.finding("sshkeys", "Proxmox rejects one of these keys")
        if error.status != HTTPStatus.BAD_REQUEST:
            return
        for name, reason in sorted(error.errors.items()):
            if _UNKNOWN not in reason:
                yield creation.finding(name, f"Proxmox rejects it: {reason}")
