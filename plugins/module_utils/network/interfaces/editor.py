# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Edits what somebody else has written. Only the lines of changed options are replaced; all others keep text and order."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Mapping

from ...interfaces.file import Document, Interface, logical_lines, parse
from .interface import FIELDS, HOOKS, from_stanzas, route_of, same
from .writer import Item, route_command, write_interface

_COMMENT = "#"


def edit_interface(old: Interface, before: Item, after: Item, physical: Collection[str]) -> Interface:
    """C(old) with the options of C(after). It is written anew if it is in Proxmox's format, or changes its type or methods."""
    was, new = write_interface(before, old), write_interface(after, old)
    # a reload only applies to interfaces with `auto`
    if same({**before, "comments": after["comments"]}, after):
        new.auto = old.auto
    if not old.stanzas or _texts(old) == _texts(was) or before["type"] != after["type"]:
        return new
    stanzas = [list(logical_lines(text.splitlines())) for text in _texts(old)]
    families = [stanza.family or "inet" for stanza in old.stanzas]
    previous, wanted = _by_option(was), _by_option(new)
    for option in {**wanted, **previous}:
        if previous.get(option) != wanted.get(option):
            _replace(stanzas, families, option, wanted.get(option, []), after)
    text = "\n".join("".join(f"{raw}\n" for raw, _line in lines) for lines in stanzas)
    edited = dataclasses.replace(new, stanzas=parse(text).interfaces[old.name].stanzas)
    methods = all(before[field] == after[field] for field in ("method", "method6"))
    result = from_stanzas(edited, physical)
    return edited if methods and result and same(result, after) else new


def _texts(interface: Interface) -> list[str]:
    return [stanza.text for stanza in interface.stanzas]


def _option(line: str, family: str) -> str:
    """What a line sets, however it is spelled."""
    key, value, *_rest = [*line.split(), "", ""]
    if key.startswith(_COMMENT):
        return _COMMENT
    if key in ("address", "gateway"):
        return key + ("6" if ":" in value else "")
    if key == "netmask":
        return "address6" if family == "inet6" else "address"
    return HOOKS.get(key) or FIELDS.get(key.replace("_", "-")) or key


def _by_option(interface: Interface) -> dict[str, list[tuple[str, str]]]:
    """The lines of each option, with the address family of their stanza."""
    found: dict[str, list[tuple[str, str]]] = {}
    for stanza in interface.stanzas:
        for line in stanza.text.splitlines()[1:]:
            found.setdefault(_option(line, str(stanza.family)), []).append((str(stanza.family), line.strip()))
    return found


def _as_written(line: str, item: Item) -> str:
    """A line in the spelling of the writer."""
    command = re.fullmatch(r"(?:post-)?up\s+(.*)", line)
    if not command:
        return line
    route = route_of(command[1], item["name"], item.get("vrf"))
    return f"post-up {route_command(item, route) if route and route in item['routes'] else command[1]}"


def _replace(
    stanzas: list[list[tuple[str, str]]], families: list[str], option: str, wanted: list[tuple[str, str]], item: Item
) -> None:
    """Gives an option the C(wanted) lines. C(stanzas) have each line as written, and joined to one line."""
    places = [
        (number, index)
        for number, lines in enumerate(stanzas)
        for index, (_raw, line) in enumerate(lines)
        if _option(line, families[number]) == option
    ]
    kept: set[tuple[int, int]] = set()
    added: dict[tuple[int, int], list[str]] = {}
    place = next(iter(places), None)
    for family, line in wanted:
        later = [one for one in places if not kept or one > max(kept)]
        if equal := [one for one in later if _as_written(stanzas[one[0]][one[1]][1], item) == line]:
            place = equal[0]
            kept.add(place)
        elif place:
            added.setdefault((place[0], place[1] + (place in kept)), []).append(line)
        else:
            number = families.index(family) if family in families else 0
            last = max(index for index, (_raw, text) in enumerate(stanzas[number]) if not text.startswith(_COMMENT))
            added.setdefault((number, last + 1), []).append(line)
    indents = (match[0] for lines in stanzas for raw, _line in lines[1:] if (match := re.match(r"[ \t]+", raw)))
    indent = "" if option == _COMMENT else next(indents, "\t")
    gone = set(places) - kept
    for number, index in sorted({*gone, *added}, reverse=True):
        end = index + ((number, index) in gone)
        stanzas[number][index:end] = [(indent + line, line) for line in added.get((number, index), ())]


def edit_file(text: str, document: Document) -> str | None:
    """C(text) with the changed stanzas of C(document) in their old places. None if interfaces come, go or stop starting."""
    original = parse(text).interfaces
    if original.keys() != document.interfaces.keys():
        return None
    edits: dict[tuple[int, int], str] = {}
    for name, old in original.items():
        new = document.interfaces[name]
        if old.text() == new.text():
            continue
        if not old.stanzas or (old.auto and not new.auto):
            return None
        texts, count = _texts(new), len(old.stanzas)
        texts = [*(texts + [""] * count)[: count - 1], "\n".join(texts[count - 1 :])]
        texts[0] = (f"auto {name}\n" if old.auto != new.auto else "") + texts[0]
        for stanza, replacement in zip(old.stanzas, texts, strict=True):
            if stanza.start is not None and replacement != stanza.text:
                edits[stanza.start, stanza.start + stanza.text.count("\n")] = replacement
    return _spliced(text, edits)


def _spliced(text: str, edits: Mapping[tuple[int, int], str]) -> str:
    lines = text.splitlines(keepends=True)
    for (start, end), replacement in sorted(edits.items(), reverse=True):
        gap = not replacement and lines[end : end + 1] == ["\n"]
        lines[start : end + gap] = [replacement]
    return "".join(lines)
