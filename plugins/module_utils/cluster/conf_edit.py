# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Edits the links in corosync.conf line by line. Comments, order and unknown options stay as they are."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping

from .corosync import Conf, link_addresses, parse_conf


@dataclasses.dataclass
class _Section:
    """C(lines) includes those with its braces."""

    name: str
    lines: list[str | _Section]

    def __str__(self) -> str:
        return "".join(map(str, self.lines))

    def sections(self, name: str) -> list[_Section]:
        return [one for one in self.lines if isinstance(one, _Section) and one.name == name]

    def values(self) -> dict[str, str]:
        return {key: value for key, value in map(_option, self.lines) if key}

    def indent(self) -> str:
        line = str(next(one for one in self.lines if _option(one)[0]))
        return line[: len(line) - len(line.lstrip())]

    def put(self, key: str, value: object) -> None:
        if key not in self.values():
            self.lines.insert(-1, f"{self.indent()}{key}: {value}\n")
        self.lines = [
            re.sub(r"(:[ \t]*)[^\s#]*", rf"\g<1>{value}", str(one), count=1) if _option(one)[0] == key else one
            for one in self.lines
        ]


def _option(line: str | _Section) -> tuple[str, str]:
    key, colon, value = line.partition("#")[0].partition(":") if isinstance(line, str) else ("", "", "")
    return (key.strip(), value.strip()) if colon else ("", "")


class Edit:
    """The next version of a configuration."""

    def __init__(self, conf: Conf) -> None:
        self._conf = conf
        stack = [_Section("", [])]
        for line in conf.text.splitlines(keepends=True):
            code = line.partition("#")[0].strip()
            if code.endswith("{"):
                section = _Section(code[:-1].strip(), [])
                stack[-1].lines.append(section)
                stack.append(section)
            stack[-1].lines.append(line)
            if code == "}":
                stack.pop()
        self._root = stack[0]
        self._totem = self._root.sections("totem")[-1]
        self._nodes = dict(zip(conf.nodes, self._root.sections("nodelist")[-1].sections("node"), strict=True))

    def add(
        self, number: int, addresses: Mapping[str, str], priority: int | None = None, earlier: Conf | None = None
    ) -> Conf:
        """C(addresses) by node name. The link gets the options that it had in C(earlier)."""
        for name, node in self._nodes.items():
            # Without it, ring0_addr is the name, and corosync refuses a second link
            node.put("name", name)
            node.put(f"ring{number}_addr", addresses[name])
        if earlier and number not in self._interfaces() and (section := Edit(earlier)._interfaces().get(number)):
            self._insert(section)
        if self._interfaces() or priority:
            self._complete_interfaces({*self._conf.links, number})
        if priority is not None and number in self._interfaces():
            self._interfaces()[number].put("knet_link_priority", priority)
        return self._result()

    def remove(self, number: int) -> Conf:
        for name, node in self._nodes.items():
            node.put("name", name)
            node.lines = [one for one in node.lines if number not in link_addresses(dict([_option(one)]))]
        section = self._interfaces().get(number)
        self._totem.lines = [one for one in self._totem.lines if one is not section]
        return self._result()

    def prioritize(self, number: int, priority: int) -> Conf:
        self._complete_interfaces(self._conf.links)
        self._interfaces()[number].put("knet_link_priority", priority)
        return self._result()

    def _interfaces(self) -> dict[int, _Section]:
        found = self._totem.sections("interface")
        return {int(one.values().get("linknumber", one.values().get("ringnumber", "0"))): one for one in found}

    def _complete_interfaces(self, numbers: set[int]) -> None:
        """Nodes can only join if all links have a section, or none has (verify_conf in PVE/Corosync.pm)."""
        indent = self._totem.indent()
        for number in sorted(numbers - set(self._interfaces())):
            self._insert(
                _Section(
                    "interface", [f"{indent}interface {{\n", f"{indent * 2}linknumber: {number}\n", f"{indent}}}\n"]
                )
            )

    def _insert(self, section: _Section) -> None:
        others = self._totem.sections("interface")
        self._totem.lines.insert(self._totem.lines.index(others[-1]) + 1 if others else -1, section)

    def _result(self) -> Conf:
        self._totem.put("config_version", self._conf.version + 1)
        return parse_conf(str(self._root))
