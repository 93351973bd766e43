# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One parser for each kind of value that people type, for variables and module options alike.

Each accepts its own results and raises C(Invalid).
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Collection, Mapping
from typing import Any

from .findings import Invalid, expected, listed

KIB, MIB, GIB = 2**10, 2**20, 2**30
# Those of Ansible, which include those of Proxmox
BOOLEANS = {
    **dict.fromkeys(("1", "1.0", "on", "yes", "y", "true", "t"), True),
    **dict.fromkeys(("0", "0.0", "off", "no", "n", "false", "f"), False),
}
_UNITS = ("", "K", "M", "G", "T", "P")
_SIZE = re.compile(r"(\d{1,20}(?:\.\d+)?|\.\d+)\s*(?:([KMGTP])(?:i?B?|[a-z]{3}bytes?)|(B|bytes?))?", re.IGNORECASE)
_INTEGER = re.compile(r"([-+]?\d{1,30}(?:_\d{3}){0,9})(?:\.0)?")
_MAC = re.compile(r"XX([:-])(?:XX\1){4}XX|XXXX([.-])XXXX\2XXXX|X{12}".replace("X", "[0-9A-F]"))
PEM = "-----BEGIN "
_KEY = r"(?:ssh|ecdsa|sk)-\S+\s+AAAA"


def read_bool(value: object) -> bool:
    found = BOOLEANS.get(str(value).strip().lower())
    if found is None:
        raise expected("a boolean", value)
    return found


def read_int(value: object) -> int:
    """Always decimal. C(1.000) is refused, because it may mean a thousand."""
    match = _INTEGER.fullmatch(str(value).strip())
    if match is None:
        raise expected("an integer", value)
    return int(match[1])


def read_bytes(value: object, unit: int | None = 1, example: str = "8G") -> int:
    """All units are powers of 1024, as in Proxmox VE. C(unit): of a bare number, None if that is ambiguous."""
    match = _SIZE.fullmatch(str(value).strip())
    if match and (match[2] or match[3]):
        unit = KIB ** _UNITS.index((match[2] or "").upper())
    elif match and not float(match[1]):
        return 0
    if match is None or unit is None or (unit == 1 and float(match[1]) % 1):
        raise expected(f"a size such as {example}", value)
    whole, _point, fraction = match[1].partition(".")
    return int(int(whole + fraction) * unit // 10 ** len(fraction))


def size_text(size: int) -> str:
    """With the largest unit that Proxmox knows and that leaves no fraction."""
    power = 0
    while size and size % KIB == 0 and _UNITS[power] != "T":
        size, power = size // KIB, power + 1
    return f"{size}{_UNITS[power]}"


def read_mebibytes(value: object) -> int:
    size = read_bytes(value, MIB)
    if 0 < size < MIB or (size % MIB and str(value).strip()[-1].isdigit()):
        raise expected("a whole number of MiB or a size such as 8G", value)
    return size // MIB


def read_choice(value: object, choices: Collection[object]) -> object:
    """Ignores case and surrounding spaces. YAML reads words such as C(on) and C(no) as booleans."""
    text = str(value).strip()
    found = [one for one in choices if str(one) == text] or [one for one in choices if str(one).lower() == text.lower()]
    if not found and text.lower() in ("true", "false"):
        found = [one for one in choices if BOOLEANS.get(str(one)) is read_bool(text)]
    if len(found) != 1:
        raise expected(f"one of {listed(choices)}", value)
    return found[0]


def matching(pattern: re.Pattern[str] | str, meaning: str) -> Callable[[object], str]:
    """Return a parser for texts of this form. It ignores the spaces around them."""

    def read(value: object) -> str:
        text = str(value).strip()
        if not re.fullmatch(pattern, text):
            raise expected(meaning, value)
        return text

    return read


def read_list(value: object) -> list[object]:
    """The items of a text are separated by commas or line breaks. The text of a PEM file is one item."""
    if isinstance(value, (list, tuple)):
        return list(value)
    if isinstance(value, bool) or not isinstance(value, (str, int, float)):
        raise expected("a list", value)
    if re.search(_KEY, str(value)):
        return list(read_keys(value))
    if PEM in str(value):
        return [value]
    # an empty list may mean "all" or "remove all", so a blank text does not become one
    return [one.strip() for one in re.split("[,\n]", str(value)) if one.strip()] or [value]


def read_keys(value: object) -> list[str]:
    """SSH public keys, from the text of a file or a list of such texts. Options and comments may contain commas."""
    items = value if isinstance(value, (list, tuple)) else [value]
    texts = [one for one in items if isinstance(one, str)]
    if len(texts) < len(items):
        raise Invalid("expected SSH public keys as text")
    if any("PRIVATE KEY-----" in text for text in texts):
        raise Invalid("expected a public key, found a private one")
    lines = (line for text in texts for line in text.splitlines() if not line.lstrip().startswith("#"))
    return [key.strip() for line in lines for key in re.split(rf",\s*(?={_KEY})", line) if key.strip()]


def read_mac(value: object) -> str:
    """In upper case, with colons."""
    if not isinstance(value, str) or not _MAC.fullmatch(value.strip().upper()):
        # in YAML, 12:34:56:10:20:30 is a number of base 60
        raise expected(
            "a MAC address such as 52:54:00:12:34:56", value, "Put it in quotes" if isinstance(value, int) else ""
        )
    return ":".join(re.findall("[0-9A-F]{2}", value.upper()))


def read_address(value: object) -> str:
    """An IP address as it is written, but with a prefix length in place of a netmask."""
    address, slash, mask = (part.strip() for part in str(value).partition("/"))
    try:
        length = ipaddress.ip_interface(address + slash + mask).network.prefixlen
    except ValueError:
        raise expected("an IP address", value) from None
    return f"{address}/{length}" if slash else address


def tidied(option: Mapping[str, Any], value: Any) -> Any:
    """Converts the texts in a value as its argument spec says. Invalid ones stay for the validation to report.

    The spec may name a parser as C(read), and the spec of all values of a dictionary as C(each).
    """
    if value is None or not option or option.get("no_log"):
        return value
    kind = option.get("type")
    try:
        if "read" in option:
            return option["read"](value)
        if kind == "list":
            element = {**option, "type": option.get("elements")}
            items = read_list(value) if isinstance(value, str) and element["type"] != "dict" else value
            return [tidied(element, one) for one in items] if isinstance(items, list) else items
        if isinstance(value, dict):
            inner, other = option.get("options") or {}, option.get("each", {})
            return {key: tidied(inner.get(str(key).replace("-", "_"), other), one) for key, one in value.items()}
        if isinstance(value, str) and option.get("choices"):
            return read_choice(value, option["choices"])
        if isinstance(value, str) and kind in ("bool", "int"):
            return read_bool(value) if kind == "bool" else read_int(value)
    except Invalid:
        pass
    return value
