# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Bring power, virtual media and boot device of a machine to the requested state, through its BMC."""

from __future__ import annotations

import contextlib
from dataclasses import asdict, replace
from typing import Any

from ..core.errors import InputError
from ..core.findings import Invalid
from ..core.parsers import read_mac
from ..core.reader import require_reader
from ..core.secrecy.masking import Module
from ..hardware.serials import is_distinctive
from .client import Client, NoAnswer, State
from .ipmi import Ipmi
from .redfish import Redfish

ARGUMENTS: dict[str, dict[str, Any]] = {
    "address": {"type": "str", "required": True},
    "protocol": {"type": "str", "choices": ["redfish", "ipmi"], "default": "redfish"},
    "username": {"type": "str", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "validate_certs": {"type": "bool", "default": True},
    "ca_path": {"type": "path"},
    "serial": {"type": "str"},
    "mac": {"type": "str"},
    "require_identity": {"type": "bool", "default": False},
    "wait_for": {"type": "str", "choices": ["on", "off"]},
    "power": {"type": "str", "choices": ["on", "off"]},
    "reset": {"type": "bool", "default": False},
    # such a URL may hold a secret
    "media": {"type": "str", "no_log": True},
    "eject": {"type": "bool", "default": False},
    "boot": {"type": "str", "choices": ["cd", "disk", "pxe", "http"]},
    "boot_mode": {"type": "str", "choices": ["uefi", "bios"]},
    "boot_url": {"type": "str", "no_log": True},
    "timeout": {"type": "int", "default": 300},
}
RELATIONS: dict[str, Any] = {
    "mutually_exclusive": [("media", "eject"), ("power", "reset")],
    "required_by": {"boot_url": ["boot"]},
}


def converge(module: Module) -> dict[str, Any]:
    params = module.params
    mac = _mac(params["mac"])
    if params["boot"] == "http" and params["boot_mode"] == "bios":
        raise InputError("boot_mode: HTTP boot needs uefi, found bios.")
    bmc = Ipmi(params) if params["protocol"] == "ipmi" else Redfish(params)
    with contextlib.closing(bmc):
        try:
            bmc.open()
        except NoAnswer as error:
            error.fields["silent"] = not bmc.has_answered()
            raise
        return _converge(module, bmc, mac)


def _converge(module: Module, bmc: Client, mac: str | None) -> dict[str, Any]:
    params = module.params
    if params["wait_for"] and not module.check_mode:
        bmc.wait_for_power(params["wait_for"])
    before = bmc.state()
    for warning in bmc.warnings:
        module.warn(warning)
    if params["boot"] and params["boot"] == before.boot and not bmc.has_boot_options():
        before = replace(before, boot=None)
    after = replace(
        before,
        power=params["power"] or before.power,
        media=None if params["eject"] else params["media"] or before.media,
        boot=params["boot"] or before.boot,
    )
    identified = is_distinctive(params["serial"]) or bool(mac and bmc.shows_mac(mac))
    if params["require_identity"] and before.power != "off" and not identified:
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
        if params["reset"]:
            bmc.reset()
    return {
        "changed": before != after or params["reset"],
        "already_inserted": bool(params["media"]) and params["media"] == before.media,
        "identified": identified,
        "machine": {**asdict(bmc.product), **after.shown()},
        "diff": {"before": before.shown(), "after": after.shown()},
    }


def _mac(given: str | None) -> str | None:
    try:
        return read_mac(given) if given else None
    except Invalid as error:
        raise InputError(f"{error.finding.inside('mac')}.") from None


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
