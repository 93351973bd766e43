# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The types of Ceph's settings, and the form in which the monitors store their values."""

from __future__ import annotations

import errno
import re
from collections.abc import Callable, Mapping
from typing import Any

from ..core.findings import expected
from ..core.parsers import read_bool
from .connection import CephError

_SI = {"": 1, "K": 10**3, "M": 10**6, "G": 10**9, "T": 10**12, "P": 10**15, "E": 10**18}
_IEC = {"": 1, "B": 1} | {
    f"{unit}{suffix}": 2 ** (10 * power) for power, unit in enumerate("KMGTPE", 1) for suffix in ("", "i", "B", "iB")
}
_SECONDS = {
    "": 1, "s": 1, "sec": 1, "second": 1, "seconds": 1, "m": 60, "min": 60, "minute": 60, "minutes": 60,
    "h": 3600, "hr": 3600, "hour": 3600, "hours": 3600, "d": 86400, "day": 86400, "days": 86400,
    "w": 604800, "wk": 604800, "week": 604800, "weeks": 604800,
}  # fmt: skip


def _number(text: str, units: Mapping[str, int], what: str) -> str:
    match = re.fullmatch(r"(-?\d+)\s*([A-Za-z]*)", text.strip())
    if match is None or match[2] not in units:
        raise expected(what, text)
    return str(int(match[1]) * units[match[2]])


def _boolean(text: str) -> str:
    return str(read_bool(text)).lower()


def _float(text: str) -> str:
    try:
        return f"{float(text):.6f}"
    except ValueError:
        raise expected("a number", text) from None


def _duration(text: str) -> str:
    parts = re.findall(r"(\d+)\s*([A-Za-z]*)", text)
    rest = re.sub(r"\d+\s*[A-Za-z]*|\s", "", text)
    if not parts or rest or any(unit.lower() not in _SECONDS for _count, unit in parts):
        raise expected("a duration such as 2h", text)
    return str(sum(int(count) * _SECONDS[unit.lower()] for count, unit in parts))


_FORMS: Mapping[str, Callable[[str], str]] = {
    "bool": _boolean,
    "int": lambda text: _number(text, _SI, "an integer"),
    "uint": lambda text: _number(text, _SI, "an integer"),
    "size": lambda text: _number(text, _IEC, "a size such as 4G"),
    "float": _float,
    "secs": _duration,
}


def normal(kind: str, text: str) -> str:
    """The value as Ceph stores it. Values of other types are stored as they are. Raises C(Invalid)."""
    return _FORMS[kind](text) if kind in _FORMS else text


def describe(ceph: Any, name: str) -> Mapping[str, Any] | None:
    """Return type, limits and flags. None for a setting that Ceph does not know."""
    try:
        about = ceph.command("config help", key=name)
    except CephError as error:
        if error.errno not in (errno.ENOENT, errno.EINVAL):
            raise
        return None
    return about if isinstance(about, Mapping) else None
