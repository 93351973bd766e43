# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a gathered inventory says about an existing guest."""

from __future__ import annotations

from collections.abc import Mapping
from copy import deepcopy

from ...core.findings import Finding, Invalid
from ...guest_config.values import get_list, get_table
from ..options.definition import GuestDefinition, Values
from ..options.tags import select_own_tags


def make_entry(definition: GuestDefinition, item: Mapping[str, object]) -> tuple[Values, dict[str, str]]:
    """Return the item without what its module would refuse for a new guest, and the reasons by path.

    Such an inventory does not start and stop guests, and outlasts a maintenance. Its pools list their guests.
    """
    entry = deepcopy(dict(item))
    entry.pop("running", None)
    entry.pop("pool", None)
    if isinstance(entry.get("tags"), list):
        entry["tags"] = select_own_tags(get_list(entry, "tags"))
        if not entry["tags"]:
            del entry["tags"]
    if entry.get("vmgenid", "0") != "0":
        # a rollback or a restore changes the generation ID, and no run may undo that
        entry["vmgenid"] = "1"
    _keep_backup_gaps(entry)
    reasons = _drop_invalid_values(definition, entry)
    for finding in list(definition.check(entry)):
        reasons.update(_drop_refused_option(entry, finding))
    return {option: value for option, value in entry.items() if value != {}}, reasons


def _keep_backup_gaps(entry: Values) -> None:
    """A listed mount point would get C(backup), and an adoption changes nothing."""
    mounts = get_table(entry, "mounts")
    for slot in mounts:
        keys = get_table(mounts, slot)
        if "storage" in keys and "backup" not in keys:
            keys["backup"] = True
            entry["create_only"] = [*get_list(entry, "create_only"), f"mounts.{slot}.backup"]


def _drop_invalid_values(definition: GuestDefinition, entry: Values) -> dict[str, str]:
    reasons = {}
    for field in definition.fields:
        if field.option not in entry:
            continue
        try:
            field.read(entry[field.option])
        except Invalid as error:
            reasons[field.option] = str(error.finding)
            del entry[field.option]
    return reasons


def _drop_refused_option(entry: Values, finding: Finding) -> dict[str, str]:
    """Of an option with slots, only the device goes."""
    option, slot, *_rest = [*finding.path.split("."), ""]
    devices = get_table(entry, option)
    if isinstance(entry.get(option), dict) and isinstance(devices.get(slot, {}), dict):
        devices.pop(slot, None)
        return {slot: str(finding)}
    entry.pop(option, None)
    return {option: finding.problem}
