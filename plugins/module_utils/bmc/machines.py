# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Bring power, virtual media and boot device of a machine to the requested state, through its BMC."""

from __future__ import annotations

from dataclasses import asdict, replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..core.errors import InputError
from ..core.reader import require_reader
from ..hardware.serials import is_distinctive
from .client import Client, State


def control_machine(module: AnsibleModule, bmc: Client) -> dict[str, Any]:
    options = bmc.options
    if options.wait_for and not module.check_mode:
        bmc.wait_for_power(options.wait_for)
    before = bmc.state()
    for warning in bmc.warnings:
        module.warn(warning)
    if options.boot and options.boot == before.boot and not bmc.has_boot_options():
        before = replace(before, boot=None)
    after = replace(
        before,
        power=options.power or before.power,
        media=None if options.eject else options.media or before.media,
        boot=options.boot or before.boot,
    )
    identified = is_distinctive(options.serial) or bool(options.mac and bmc.shows_mac(options.mac))
    if options.require_identity and before.power != "off" and not identified:
        raise InputError(
            f"{bmc.name} may belong to another machine, which is on: it shows neither a distinctive serial number nor a MAC"
            " address that was given.",
            hint="Check the address of the BMC. Nothing was changed.",
        )
    if after.media and after.media != before.media:
        bmc.require_drive()
    if after.boot and after.boot != before.boot:
        bmc.require_boot_device(after.boot)
    if not module.check_mode:
        require_reader()
        _apply(bmc, before, after)
        if options.reset:
            bmc.reset()
    return {
        "changed": before != after or options.reset,
        "already_inserted": bool(options.media) and options.media == before.media,
        "identified": identified,
        "machine": {**asdict(bmc.product), **after.shown()},
        "diff": {"before": before.shown(), "after": after.shown()},
    }


def _apply(bmc: Client, before: State, after: State) -> None:
    """Turns the machine off first and on last, so that it boots with the new settings."""
    if after.power == "off" != before.power:
        bmc.turn("off")
    if after.media != before.media:
        bmc.change_media(after.media)
    if after.boot and after.boot != before.boot:
        bmc.boot_once(after.boot)
    if after.power == "on" != before.power:
        bmc.turn("on")
