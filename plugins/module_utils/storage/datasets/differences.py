# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which properties of an existing dataset differ from the declared ones, and which values ZFS would not take."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...core.errors import CliError
from ...core.findings import Finding, missing
from ...core.parsers import MIB
from ...machine.machine import Machine
from . import properties
from .declared import Wanted, pool_of
from .properties import number_of_bytes
from .steps import creation_options, run_zfs
from .tree import Property

Properties = Mapping[str, Property]
# What each limit counts (dsl_dir_set_quota_check, dsl_dataset_set_refquota_check)
_LIMITED = {"quota": "used", "refquota": "referenced"}
_DEFAULT_VOLBLOCKSIZE = "16K"


def find_differences(machine: Machine, item: Wanted, current: Properties) -> tuple[Wanted, dict[str, str]]:
    """Return the item with only the properties that differ, and their values now."""
    new, old = {}, {}
    for name, value in item.values.items():
        now = current.get(name)
        if _is_satisfied(machine, name, value, current):
            continue
        new[name] = value
        if now:
            is_borrowed = properties.is_inheritable(name) and not now.is_own
            old[name] = f"{now.value} ({now.source})" if is_borrowed else now.value
    return Wanted(item.name, new), old


def _is_satisfied(machine: Machine, name: str, value: str | None, current: Properties) -> bool:
    now = current.get(name)
    if now is None:
        # a misspelled name must not pass for an inherited property
        return value is None and (name in properties.KNOWN or not properties.is_native(name))
    if value is None:
        return not now.is_own
    # an inherited value would change with its parent. A mount option hides where the value comes from.
    if properties.is_inheritable(name) and not (now.is_own or now.source == "temporary"):
        return False
    if (name, value) == ("encryption", "on"):
        return now.value != "off"
    if (name, value) == ("refreservation", "auto") and "volsize" in current:
        return number_of_bytes(now.value) > number_of_bytes(current["volsize"].value)
    if name == "xattr" and value != now.value and "on" in (value, now.value):
        return _meaning_of_xattr_on(machine) in (value, now.value)
    return value == now.value


def _meaning_of_xattr_on(machine: Machine) -> str:
    return "dir" if re.match(r"zfs-(0\.|2\.[0-2]\.)", run_zfs(machine, "version")) else "sa"


def check_update(changed: Wanted, current: Properties) -> Iterator[Finding]:
    for name, value in changed.values.items():
        option, size = f"properties.{name}", number_of_bytes(value or "") if name in (*_LIMITED, "volsize") else 0
        if name not in current:
            if name in properties.KNOWN:
                yield changed.finding(option, f"this {current['type'].text} has no such property")
        elif name in properties.CREATE_ONLY:
            problem = f"is {current[name].value}, and can only be set when the dataset is created"
            yield changed.finding(option, problem, "Declare that value, or copy the data to a new dataset")
        elif name in _LIMITED and 0 < size < int(current[_LIMITED[name]].text):
            yield changed.finding(option, f"{value} is less than the {describe_size(current[_LIMITED[name]])} in use")
        elif name == "volsize" and size < number_of_bytes(current[name].value):
            yield changed.finding(option, f"shrinking the volume from {current[name].value} would destroy data")
        elif name == "volsize":
            yield from _check_volume_size(changed, current["volblocksize"].value)


def describe_size(size: Property) -> str:
    return f"{int(size.text) / MIB:,.1f} MiB"


def check_creation(item: Wanted) -> Iterator[Finding]:
    if item.is_volume:
        yield from _check_volume_size(item, item.values.get("volblocksize") or _DEFAULT_VOLBLOCKSIZE)
    is_encrypted = item.values.get("keyformat", "none") != "none"
    if is_encrypted and item.values.get("keylocation", "prompt") == "prompt":
        hint = "Set it to file:///PATH, or create the dataset by hand"
        yield item.finding("properties.keylocation", "a run cannot type the key of a new dataset", hint)


def _check_volume_size(item: Wanted, block_size: str) -> Iterator[Finding]:
    if number_of_bytes(str(item.values["volsize"])) % max(number_of_bytes(block_size), 1):
        yield item.finding("properties.volsize", f"not a multiple of the block size {block_size}")


def check_with_zfs(machine: Machine, changed: Wanted, of_pool: Properties, volsize: str | None) -> Iterator[Finding]:
    """Let ZFS judge the values in a dry run, which knows its release and the features of the pool."""
    known = {*properties.KNOWN, *of_pool}
    # ZFS also takes abbreviations, but reports the full names
    unknown = [name for name in changed.values if properties.is_native(name) and name not in known]
    for name in unknown:
        yield changed.finding("properties", missing("property", name, properties.KNOWN))
    options = creation_options({**changed.values, **({"volsize": volsize} if volsize else {})})
    if unknown or not options:
        return
    try:
        run_zfs(machine, "create", "-n", *options, f"{pool_of(changed.name)}/dry-run")
    except CliError as error:
        reason = error.stderr.strip().partition("\n")[0]
        yield changed.finding("properties", re.sub(r"^cannot \w+ '[^']*': ", "", reason) or str(error))
