# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Converts the configuration of a guest to the row from which the engine reads its options."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ...core.findings import Invalid
from ...definitions.changes import Present, read_present
from ...definitions.kinds import parse_property_string
from ...guest_config.config import Section
from ...guest_config.values import get_list, get_table, get_text
from ...guest_config.volume_id import VolumeId
from ..fields import Part
from ..options.definition import GuestDefinition, Values
from ..options.device_text import parse_device, split_known_keys
from . import omissions


@dataclass(frozen=True)
class GuestState:
    """What an existing guest has besides its options.

    C(pending): the settings that wait for a restart. C(devices): their texts. C(unknown_keys): by setting, its keys of a later
    release. C(omitted): the settings without an option and those that cannot be read, each with the reason.
    """

    node: str
    running: bool = False
    lock: str = ""
    notes: str = ""
    pending: Sequence[str] = ()
    devices: Section = field(default_factory=Section)
    unknown_keys: Mapping[str, Sequence[str]] = field(default_factory=dict)
    omitted: Mapping[str, object] = field(default_factory=dict)
    has_password: bool = False

    @classmethod
    def from_row(cls, row: Mapping[str, object]) -> GuestState:
        unknown = get_table(row, "unknown")
        return cls(
            get_text(row, "location"),
            running=bool(row.get("running")),
            lock=get_text(row, "lock"),
            notes=get_text(row, "description"),
            pending=get_list(row, "waiting"),
            devices=Section.from_answer(get_table(row, "texts")),
            unknown_keys={setting: get_list(unknown, setting) for setting in unknown},
            omitted=get_table(row, "omitted"),
            has_password=bool(row.get("cipassword")),
        )


def parse_settings(definition: GuestDefinition, settings: Mapping[str, object]) -> Values:
    """Return a row that has the devices by option and slot."""
    row: Values = {"texts": {}, "unknown": {}, "omitted": {}, "lock": settings.get("lock")}
    for key, value in settings.items():
        try:
            _add_setting(definition, row, key, value)
        except Invalid as error:
            get_table(row, "omitted")[key] = str(error)
    return row


def parse_guest(definition: GuestDefinition, vmid: str, settings: Mapping[str, object]) -> Present:
    return read_present(definition, [{**parse_settings(definition, settings), "vmid": vmid}])[vmid]


def add_formats(definition: GuestDefinition, guest: Present) -> Values:
    """Return the options of a guest with the formats that the names of its volumes tell."""
    values = read_present(definition, [guest.raw])[guest.key].values
    disks = GuestState.from_row(guest.raw).devices.disks
    for part, slot, keys in definition.list_devices(values):
        if not (part.volume and "storage" in keys):
            continue
        if volume := VolumeId.parse(disks[slot].location):
            keys.setdefault("format", volume.format)
        keys.setdefault("format", "raw")
    return values


def _add_setting(definition: GuestDefinition, row: Values, key: str, value: object) -> None:
    if part := _find_part(definition, key):
        row[key] = get_table(row, "texts")[key] = str(value)
        keys, get_table(row, "unknown")[key] = parse_device(definition.kind, part, str(value))
        if keys and part.single:
            row[part.option] = keys
        elif keys:
            row[part.option] = {**get_table(row, part.option), key: keys}
    elif key in definition.compound:
        pairs = parse_property_string(str(value), definition.compound[key])
        keys, get_table(row, "unknown")[key] = split_known_keys(definition.field(key).kind, pairs)
        row[key] = keys or None
    elif _is_plain_option(definition, key) or key in omissions.RECORDS:
        row[key] = value
    else:
        get_table(row, "omitted")[key] = omissions.explain_missing_option(key)


def _find_part(definition: GuestDefinition, slot: str) -> Part | None:
    for part in definition.parts:
        if re.fullmatch(part.slot, slot):
            return part
    return None


def _is_plain_option(definition: GuestDefinition, key: str) -> bool:
    for part in definition.parts:
        if part.option == key:
            return False
    for option in definition.fields:
        if option.name == key:
            return not option.transient
    return False
