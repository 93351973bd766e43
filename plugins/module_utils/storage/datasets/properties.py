# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values of ZFS properties in one spelling, whether a user or C(zfs get -p) wrote them (module/zcommon/zfs_prop.c)."""

from __future__ import annotations

import posixpath
import re

from ...core.findings import Invalid, expected
from ...core.parsers import BOOLEANS, MIB, read_bytes, read_int, size_text

CREATE_ONLY = frozenset(
    {"casesensitivity", "encryption", "keyformat", "normalization", "pbkdf2iters", "utf8only", "volblocksize"}
)
# Zero and none mean the same
_SPACE = frozenset(
    {"quota", "refquota", "reservation", "refreservation"}
    | {f"default{owner}{unit}quota" for owner in ("user", "group", "project") for unit in ("", "obj")}
)
_BLOCKS = frozenset({"recordsize", "special_small_blocks", "volblocksize", "volsize"})
_COUNTS = frozenset({"filesystem_limit", "snapshot_limit"})
# "zfs inherit" refuses them
_DEFAULTS = {
    **dict.fromkeys((*_SPACE, *_COUNTS, "context", "fscontext", "defcontext", "rootcontext"), "none"),
    **dict.fromkeys(("canmount", "volthreading"), "on"),
}
_WITHOUT_DEFAULT = CREATE_ONLY | {"keylocation", "version", "volsize"}
_INHERITED = frozenset(
    """aclinherit aclmode acltype atime checksum compression copies dedup devices direct dnodesize exec logbias longname mlslabel
    mountpoint nbmand overlay prefetch primarycache readonly recordsize redundant_metadata relatime secondarycache setuid sharenfs
    sharesmb snapdev snapdir special_small_blocks sync volmode vscan xattr zoned""".split()  # noqa: SIM905
)
# Those of OpenZFS 2.4. A host may know more.
KNOWN = frozenset({*_DEFAULTS, *_WITHOUT_DEFAULT, *_INHERITED})
# They take on and off, some among other values
_SWITCHES = frozenset(
    """acltype atime canmount checksum compression dedup devices encryption exec longname nbmand overlay readonly relatime setuid
    sharenfs sharesmb utf8only volthreading vscan xattr zoned""".split()  # noqa: SIM905
)
# Apart from a few words, their values are paths, options or labels, in which the case matters
_FREE_TEXT = frozenset(
    {
        "mountpoint",
        "keylocation",
        "sharenfs",
        "sharesmb",
        "mlslabel",
        "context",
        "fscontext",
        "defcontext",
        "rootcontext",
    }
)
_WORDS = {word.lower(): word for word in ("none", "legacy", "prompt", "formC", "formD", "formKC", "formKD")}
# SPA_MINBLOCKSIZE
_SMALLEST_BLOCK = 512
# ZFS accepts the first value, and reports the second
_SYNONYMS = {
    "acltype": {"posixacl": "posix", "noacl": "off", "disabled": "off"},
    "aclinherit": {"secure": "restricted"},
    "compression": {"gzip-6": "gzip", "zstd-fast-1": "zstd-fast"},
    "volmode": {"geom": "full"},
}
_NATIVE = re.compile(r"[a-z][a-z0-9_]*")
_USER = re.compile(r"(?=.*:)[a-z0-9_.:][a-z0-9_.:-]{0,254}")
_OWNER_QUOTA = re.compile(r"(?:user|group|project)(?:obj)?quota@[\w.@$-]+")
# What "zfs get -p" of earlier releases prints for a limit that is not set
_NO_LIMIT = str(2**64 - 1)


def is_owner_quota(name: str) -> bool:
    """Return whether the property is the quota of a user, group or project. C(zfs get all) does not list these."""
    return bool(_OWNER_QUOTA.fullmatch(name))


def is_native(name: str) -> bool:
    return bool(_NATIVE.fullmatch(name))


def is_inheritable(name: str) -> bool:
    return not (name in _DEFAULTS or name in _WITHOUT_DEFAULT or is_owner_quota(name))


def read_declared(name: str, value: object) -> str | None:
    """Return the canonical value, or None if the dataset has to inherit it. Raises C(Invalid)."""
    if not (is_native(name) or _USER.fullmatch(name) or is_owner_quota(name)):
        raise Invalid("not the name of a property", "A user property is in lower case and has a colon")
    if value is None:
        if name in _WITHOUT_DEFAULT:
            raise Invalid("cannot be reset")
        return None if is_inheritable(name) else _DEFAULTS.get(name, "none")
    if isinstance(value, (dict, list)) or not str(value).isprintable():
        raise Invalid("expected one line of text")
    if _USER.fullmatch(name):
        if isinstance(value, (bool, float)):
            raise expected("a string", value, "Put it in quotes, because YAML does not keep its spelling")
        return str(value)
    if isinstance(value, bool):
        value = "on" if value else "off"
    text = _respell(name, str(value).strip())
    if not text:
        raise expected("a value", value, "To reset the property, set it to null")
    if name == "mountpoint" and text not in ("none", "legacy") and not _is_plain_path(text):
        raise expected("an absolute path, none or legacy", value)
    if name == "keylocation" and re.search(r"://[^/]*@|\?", text):
        raise Invalid("a URL with a login or a query would appear in the arguments of zfs", "Use a key file")
    return canonical(name, text)


def _respell(name: str, text: str) -> str:
    """Return booleans and choices as ZFS spells them. The values of a property that only a newer ZFS has stay as they are."""
    word = text.lower()
    if name in _SWITCHES and word in BOOLEANS:
        return "on" if BOOLEANS[word] else "off"
    if name in _FREE_TEXT:
        return _WORDS.get(word, text)
    if name in KNOWN or is_owner_quota(name):
        return _WORDS.get(word, word)
    return text


def lacks_unit(name: str, value: object) -> bool:
    """Return whether a size is a bare number that is too small to be meant as bytes."""
    text = str(value).strip()
    if not text.isdecimal() or "objquota" in name:
        return False
    if name in _SPACE or name == "volsize" or is_owner_quota(name):
        return 0 < int(text) < MIB
    return name in _BLOCKS and 0 < int(text) < _SMALLEST_BLOCK


def _is_plain_path(text: str) -> bool:
    return text.startswith("/") and not {".", ".."} & set(text.split("/"))


def canonical(name: str, text: str) -> str:
    """Return sizes with their largest whole unit, and other values as ZFS reports them. Raises C(Invalid)."""
    if name in _SPACE or is_owner_quota(name):
        if text == "auto" and name == "refreservation":
            return text
        size = 0 if text in ("none", "-") else read_bytes(text, example="500G, or none")
        return size_text(size) if size else "none"
    if name in _BLOCKS:
        return size_text(read_bytes(text, example="16K"))
    if name in _COUNTS:
        return "none" if text in ("none", _NO_LIMIT) else str(read_int(text))
    if name == "mountpoint" and text.startswith("/"):
        return posixpath.normpath("/" + text.lstrip("/"))
    return _SYNONYMS.get(name, {}).get(text, text)


def number_of_bytes(value: str) -> int:
    """Return the size in a canonical value, and 0 for a word such as C(none)."""
    return read_bytes(value) if value[:1].isdigit() else 0
