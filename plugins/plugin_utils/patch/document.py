# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A YAML file with the positions of its values, as PyYAML has found them."""

from __future__ import annotations

import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from ...module_utils.core.kinds import option_name

TEMPLATE = re.compile(r"{[{%#]|^#jinja2:")
_ALIAS = "alias"


class Kept(Exception):
    """A value is not rewritten. C(where): its file and line."""

    def __init__(self, where: str, reason: str) -> None:
        super().__init__(reason)
        self.where = where


class _Loader(yaml.SafeLoader):
    """Keeps what composing forgets: the positions of punctuation and aliases, and which nodes have anchors."""

    def __init__(self, text: str) -> None:
        super().__init__(text)
        self.signs: dict[str, list[int]] = defaultdict(list)
        self.shared: set[yaml.Node] = set()

    def get_token(self) -> Any:
        token: Any = super().get_token()
        self.signs[token.id].append(token.start_mark.index)
        return token

    def compose_node(self, parent: Any, index: Any) -> Any:
        event: Any = self.peek_event()
        is_alias = self.check_event(yaml.AliasEvent)
        node: Any = super().compose_node(parent, index)
        if is_alias:
            node = yaml.ScalarNode(_ALIAS, "", event.start_mark, event.end_mark)
        if event.anchor:
            self.shared.add(node)
        return node


class Document:
    def __init__(self, path: Path, text: str, *, encrypted: bool = False) -> None:
        self.path, self.text, self.encrypted = path, text, encrypted
        self.newline = "\r\n" if "\r\n" in text else "\n"
        loader = _Loader(text)
        self.root = loader.get_single_node()
        self.shared, self._signs = loader.shared, loader.signs

    def sign_before(self, sign: str, index: int) -> int:
        """Return the position of the last dash, colon or comma of the syntax, or -1."""
        earlier = bisect_left(self._signs[sign], index)
        return self._signs[sign][earlier - 1] if earlier else -1

    def end(self, node: yaml.Node) -> int:
        """PyYAML's end of a block includes the comments and blank lines after it."""
        if is_block(node):
            return self.end(children(node)[-1])
        start = node.start_mark.index
        return int(start + len(self.text[start : node.end_mark.index].rstrip(" \r\n")))

    def line_start(self, index: int) -> int:
        return self.text.rfind("\n", 0, index) + 1 or int(self.text.startswith("\ufeff"))

    def next_line(self, index: int) -> int:
        return self.text.find("\n", index) + 1 or len(self.text)

    def secret_spans(self, secrets: Collection[str]) -> list[tuple[int, int]]:
        """Return the starts and ends of the lines that have a secret in plain text."""
        scalars = [node for node in walk(self.root) if isinstance(node, yaml.ScalarNode)] if self.root else []
        found = [node for node in scalars if node.value in secrets and not is_template(node)]
        return [(self.line_start(node.start_mark.index), self.next_line(self.end(node))) for node in found]


@dataclass(frozen=True)
class Spot:
    """A node in its file."""

    document: Document
    node: yaml.Node
    parent: Spot | None = None

    def __str__(self) -> str:
        path = self.document.path
        shown = path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path
        return f"{shown}:{self.node.start_mark.line + 1}"

    @property
    def members(self) -> dict[str, Spot]:
        if not isinstance(self.node, yaml.MappingNode):
            return {}
        return {str(key.value): Spot(self.document, value, self) for key, value in self.node.value}

    @property
    def elements(self) -> list[Spot]:
        if not isinstance(self.node, yaml.SequenceNode):
            return []
        return [Spot(self.document, one, self) for one in self.node.value]

    def get(self, option: str) -> Spot | None:
        """Also find a key in Proxmox's spelling."""
        members = self.members
        return members.get(option) or next((one for key, one in members.items() if option_name(key) == option), None)

    def require_literal(self) -> None:
        """Raises C(Kept) unless the node stands for itself alone."""
        if self.document.encrypted or self.node.tag.startswith("!vault"):
            raise Kept(str(self), "it is in the vault")
        if self.node in self.document.shared:
            raise Kept(str(self), "it comes from an anchor")
        if is_template(self.node):
            raise Kept(str(self), "it comes from a template")
        if self.parent:
            self.parent.require_literal()

    def require_all_literal(self) -> None:
        for node in walk(self.node):
            Spot(self.document, node, self.parent).require_literal()

    def require_no_anchor(self) -> None:
        for node in walk(self.node):
            if node in self.document.shared and node.tag != _ALIAS:
                raise Kept(str(Spot(self.document, node)), "it defines an anchor")


def is_template(node: yaml.Node) -> bool:
    return isinstance(node, yaml.ScalarNode) and node.tag != "!unsafe" and bool(TEMPLATE.search(node.value))


def is_block(node: yaml.Node) -> bool:
    return isinstance(node, yaml.CollectionNode) and not node.flow_style


def children(node: yaml.Node) -> list[yaml.Node]:
    if isinstance(node, yaml.MappingNode):
        return [value for _key, value in node.value]
    return list(node.value) if isinstance(node, yaml.SequenceNode) else []


def walk(node: yaml.Node) -> Iterator[yaml.Node]:
    yield node
    for child in children(node):
        yield from walk(child)
