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
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml
from yaml.composer import Composer
from yaml.resolver import Resolver

from ....module_utils.core.secrecy import url_secrets
from ....module_utils.definitions.kinds import option_name
from ....module_utils.gather import confidential
from ...common.findings import looks_secret

TEMPLATE = re.compile(r"{[{%#]|^#jinja2:")
_ALIAS = "alias"
# The one that Ansible uses. The parser in Python refuses tabs, and question marks in flow style.
_PARSER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_BOM = "\ufeff"
# Line breaks for YAML, but not for Git
_FOREIGN_BREAK = re.compile("\r(?!\n)|[\x85\u2028\u2029]")
# Its variable, ssh_keys, looks like that of a secret
_PUBLIC_KEY = re.compile(r"(ssh|ecdsa|sk)-\S+ AAAA")
_NO_TEXT = ("tag:yaml.org,2002:bool", "tag:yaml.org,2002:null", _ALIAS)


class Kept(Exception):
    """A value is not rewritten. C(where): its file and line."""

    def __init__(self, where: str, reason: str) -> None:
        super().__init__(reason)
        self.where = where


class _Composer(Composer, Resolver):
    """Keeps what composing forgets: the positions of aliases, and which nodes have anchors."""

    def __init__(self, text: str) -> None:
        Composer.__init__(self)
        Resolver.__init__(self)
        parser = _PARSER(text)
        self.check_event, self.peek_event, self.get_event = parser.check_event, parser.peek_event, parser.get_event
        self.shared: set[yaml.Node] = set()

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
        self.obstacle = _obstacle(path, text)
        # libyaml does not count a byte order mark. A line break takes its place, because a space would indent the line.
        source = text.replace(_BOM, "\r", 1) if text.startswith(_BOM) else text
        composer = _Composer(source)
        self.root = composer.get_single_node()
        self.shared = composer.shared
        self._signs = _signs(source)

    @property
    def is_editable(self) -> bool:
        return not (self.encrypted or self.obstacle)

    def sign_before(self, sign: str, index: int) -> int:
        """Return the position of the last dash, colon or comma of the syntax, or -1."""
        earlier = bisect_left(self._signs[sign], index)
        return self._signs[sign][earlier - 1] if earlier else -1

    def end(self, node: yaml.Node) -> int:
        """PyYAML's end of a block includes the comments and blank lines after it."""
        if is_block(node):
            return self.end(children(node)[-1])
        start = node.start_mark.index
        return int(start + len(self.text[start : node.end_mark.index].rstrip(" \t\r\n")))

    def line_start(self, index: int) -> int:
        return self.text.rfind("\n", 0, index) + 1 or int(self.text.startswith(_BOM))

    def next_line(self, index: int) -> int:
        return self.text.find("\n", index) + 1 or len(self.text)

    def line_number(self, index: int) -> int:
        return bisect_left(self._breaks, index) + 1

    @cached_property
    def _breaks(self) -> list[int]:
        return [found.start() for found in re.finditer("\n", self.text)]

    def newline_at(self, index: int) -> str:
        """Return the line ending that is used there. A file may have both kinds."""
        end = self.text.find("\n", index)
        if end < 0:
            return self.newline
        return "\r\n" if self.text.endswith("\r", 0, end) else "\n"

    def secret_spans(self, secrets: Collection[str]) -> list[tuple[int, int]]:
        """Return the starts and ends of the lines that have a secret in plain text."""
        if self.root is None:
            return []
        spans = []
        for node in _plain_secrets(self.root, secrets):
            spans.append((self.line_start(node.start_mark.index), self.next_line(self.end(node))))
        return spans


@dataclass(frozen=True)
class Spot:
    """A node in its file."""

    document: Document
    node: yaml.Node
    parent: Spot | None = None

    def __str__(self) -> str:
        path = self.document.path
        shown = path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path
        return f"{shown}:{self.document.line_number(self.node.start_mark.index)}"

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
        if self.document.obstacle:
            raise Kept(str(self), self.document.obstacle)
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


def _signs(text: str) -> dict[str, list[int]]:
    """Return the positions of the tokens by their kind, such as V(-) or V(:)."""
    found: dict[str, list[int]] = defaultdict(list)
    token: Any
    for token in yaml.scan(text, _PARSER):
        found[token.id].append(token.start_mark.index)
    return found


def _obstacle(path: Path, text: str) -> str:
    """Return why nothing in this file can be rewritten, or an empty text."""
    if path.suffix == ".json":
        return "it is in a JSON file"
    if _FOREIGN_BREAK.search(text):
        return "the file has line breaks other than LF and CRLF"
    return ""


def _plain_secrets(root: yaml.Node, secrets: Collection[str]) -> Iterator[yaml.Node]:
    """The name counts as well: a value may be overridden, belong to another host, or be spelled as a number."""
    for node in walk(root):
        if _may_be_secret(node) and node.value in secrets:
            yield node
        elif isinstance(node, yaml.MappingNode):
            for key, value in node.value:
                if looks_secret(str(key.value)) and _may_be_secret(value):
                    yield value
            yield from _url_secrets(node)


def _url_secrets(mapping: yaml.MappingNode) -> Iterator[yaml.Node]:
    """Yield the URLs and headers that have a password or a token in them."""
    nodes = {str(key.value): value for key, value in mapping.value}
    item: dict[str, object] = {}
    for key, node in nodes.items():
        if isinstance(node, yaml.MappingNode) and url_secrets.is_header_key(key):
            item[key] = {str(name.value): _literal_text(value) for name, value in node.value}
        else:
            item[key] = _literal_text(node)
    return (nodes[key] for key in confidential.find_options(item))


def _literal_text(node: yaml.Node) -> str:
    """Return a scalar in which Ansible's templates look like Proxmox's references to secrets."""
    if not isinstance(node, yaml.ScalarNode) or node.tag.startswith("!vault"):
        return ""
    return re.sub(r"\{\{.*?\}\}|\{%.*?%\}", "{{ secrets.value }}", node.value)


def _may_be_secret(node: yaml.Node) -> bool:
    if not isinstance(node, yaml.ScalarNode) or node.tag in _NO_TEXT or node.tag.startswith("!vault"):
        return False
    return bool(node.value) and not is_template(node) and not _PUBLIC_KEY.match(node.value)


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
