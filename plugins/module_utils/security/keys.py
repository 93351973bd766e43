# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lines of C(authorized_keys): options, type, key and comment (sshd(8); auth-options.c of OpenSSH)."""

from __future__ import annotations

import base64
import binascii
import ipaddress
import re

_QUOTED = r'"(?:\\"|\\(?!")|[^"\\])*"'
_LINE = re.compile(
    rf'(?:(?P<options>(?:[^\s"]|{_QUOTED})+) +)??'
    r"(?P<type>(?:ssh|ecdsa|sk)-[\w@.-]+) +(?P<data>[A-Za-z0-9+/]+=*)(?P<comment> .*)?"
)
# The data of every key starts with the length of its type
_DATA = re.compile(r"AAAA[B-M][A-Za-z0-9+/]{10,}")
_OPTION = re.compile(rf'(?:[^,"]|{_QUOTED})+')
_FLAG = re.compile(r"restrict|cert-authority|(no-)?((port|agent|x11)-forwarding|(touch|verify)-required|pty|user-rc)")
_HOST, _PORT = r"(\[.*\]|[^:/]*)[:/]", r"(\*|0*[1-9]\d{0,4}|[a-z][\w-]*)"
# The pattern of each value, and an example
_VALUES = {
    "command": (".*", "uptime"),
    "environment": (r"\w+=.*", "NAME=value"),
    "expiry-time": (r"\d{4}(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])(\d{4}|\d{6})?(Z|UTC)?", "20301231"),
    "from": (".+", "192.0.2.0/24"),
    "permitlisten": (f"({_HOST})?{_PORT}", "localhost:8080"),
    "permitopen": (_HOST + _PORT, "localhost:8006"),
    "principals": (".*", "admin"),
    "tunnel": (r"\d+|any", "0"),
}
_ONLY_ONCE = ("command", "from", "principals")
# A message never shows the line, which may be a private key
_NO_KEY = "expected one public key such as 'ssh-ed25519 AAAA… admin'"
_SEVERAL = "has several keys on one line, of which sshd reads only one. Give each its own line or list item"


def public_key(line: str) -> str | None:
    """Return the type and data of the key that sshd reads from the line."""
    found = _parsed(line)
    return f"{found['type']} {found['data']}" if found else None


def without_comment(line: str) -> str:
    """Return the options and the key, whatever characters follow. A line that is only a comment becomes empty."""
    found = _LINE.fullmatch(line.strip().replace("\t", " "))
    if line.lstrip().startswith("#"):
        return ""
    return found.string[: found.end("data")] if found else line


def login_problem(line: str) -> str | None:
    """Say why a key on this line could not log in."""
    found = _parsed(line)
    if not found:
        return _NO_KEY
    if _DATA.search(found["comment"] or ""):
        return _SEVERAL
    return _options_problem(found["options"] or "")


def revocation_problem(line: str) -> str | None:
    """Say why a key on this line would not be revoked. Its options do not matter."""
    if not _parsed(line):
        return _NO_KEY
    if len(_DATA.findall(line)) > 1:
        return _SEVERAL
    return None


def _parsed(line: str) -> re.Match[str] | None:
    text = line.strip().replace("\t", " ")
    found = _LINE.fullmatch(text)
    if not found or not text.isprintable():
        return None
    try:
        data = base64.b64decode(found["data"], validate=True)
    except binascii.Error:
        return None
    fields = []
    while len(data) >= 4 and (end := 4 + int.from_bytes(data[:4], "big")) <= len(data):
        fields.append(data[4:end])
        data = data[end:]
    whole = not data and len(fields) > 1 and fields[0] == found["type"].encode()
    return found if whole else None


def _options_problem(options: str) -> str | None:
    seen = set()
    for option in _OPTION.findall(options.lower()):
        name, _equals, value = option.partition("=")
        if name in seen and name in _ONLY_ONCE:
            return f"sshd takes the option `{name}` only once"
        seen.add(name)
        if _FLAG.fullmatch(option):
            continue
        if name not in _VALUES:
            return f"sshd does not know the option `{option[:30]}` before the key. A name belongs after the key"
        if not _is_value(name, value):
            return f'sshd does not accept this value of `{name}`. Write it like {name}="{_VALUES[name][1]}"'
    if "principals" in seen and "cert-authority" not in seen:
        return "sshd takes the option `principals` only with `cert-authority`"
    return None


def _is_value(name: str, quoted: str) -> bool:
    value = quoted[1:-1]
    if not re.fullmatch(_QUOTED, quoted) or not re.fullmatch(_VALUES[name][0], value, re.IGNORECASE):
        return False
    return name != "from" or all(_is_source(one.removeprefix("!")) for one in value.split(","))


def _is_source(pattern: str) -> bool:
    """An empty entry, or a network with host bits, makes sshd refuse every address (addrmatch.c)."""
    if not re.fullmatch(r"[\da-f.:]+/\d+", pattern):
        return bool(pattern)
    try:
        ipaddress.ip_network(pattern)
    except ValueError:
        return False
    return True
