# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Collects changes to the nodes of a file, and makes them in its text. All other characters stay."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import yaml

from . import spelling
from .document import Document, Kept, Spot, children, is_block


class Splice(NamedTuple):
    start: int
    end: int
    text: str = ""


@dataclass
class Members:
    """The changes to one collection. C(elements): new ones of a list, by the position before which they go."""

    removed: set[int] = field(default_factory=set)
    elements: dict[int, list[object]] = field(default_factory=lambda: defaultdict(list))
    keys: dict[str, Any] = field(default_factory=dict)


class Editor:
    """Its methods raise C(Kept) for what must not be rewritten."""

    def __init__(self, document: Document, secrets: Collection[str]) -> None:
        self.document = document
        self.secret_spans = document.secret_spans(secrets)
        self._replaced: dict[yaml.Node, Splice] = {}
        self._members: dict[yaml.Node, Members] = defaultdict(Members)

    def replace(self, spot: Spot, value: object) -> None:
        spot.require_all_literal()
        start, end = spot.node.start_mark.index, self.document.end(spot.node)
        self._require_no_secret(spot, start, end)
        text = spelling.like(spot.node, value)
        if start == end and not self.document.text[:start].rstrip().endswith((":", "-")):
            raise Kept(str(spot), "its key has no colon")
        if getattr(spot.node, "style", None) in ("|", ">"):
            text += self._comment_in_header(start)
        if is_block(spot.node) or start == end:
            start, text = self._after_sign(spot.node), f" {text}"
        self._replaced[spot.node] = Splice(start, end, text)

    def remove(self, *spots: Spot) -> None:
        """Remove all of these members from their collections, or none."""
        members = [(spot.parent, spot) for spot in spots if spot.parent]
        for parent, spot in members:
            parent.require_literal()
            spot.require_no_anchor()
            start, end = spot.node.start_mark.index, self.document.end(spot.node)
            if not is_block(parent.node):
                # a comma before or after it goes, too
                position = children(parent.node).index(spot.node)
                start, end = self._gap(parent.node, position).start, self._gap(parent.node, position + 1).end
            elif self.document.text.find("\n", end) < 0:
                # the line before it becomes the last one, and loses its line break
                start = self._break_before(start)
            self._require_no_secret(spot, start, end)
        for parent, spot in members:
            self._members[parent.node].removed.add(children(parent.node).index(spot.node))

    def remove_if_emptied(self, spot: Spot) -> None:
        """Remove a mapping with its key if it loses all members, and gains none."""
        members = self._members.get(spot.node)
        if members and not members.keys and len(members.removed) == len(spot.node.value):
            self.remove(spot)
            del self._members[spot.node]

    def insert(self, spot: Spot, position: int, values: Sequence[object]) -> None:
        elements = self._growing(spot, position).elements[position]
        # hosts that share a list each ask for it
        elements += [value for value in values if value not in elements]

    def new_keys(self, spot: Spot) -> dict[str, Any]:
        """Return the keys that a mapping gains, for the caller to fill."""
        return self._growing(spot, len(spot.node.value)).keys

    def result(self) -> str:
        text = self.document.text
        splices = list(self._replaced.values())
        # where two collections end in the same line, the inner one grows first
        for node in sorted(self._members, key=lambda one: -one.start_mark.index):
            splices += self._in_block(node) if is_block(node) else self._in_flow(node)
        pieces, done = [], 0
        for splice in sorted(splices, key=lambda one: (one.start, one.end)):
            pieces += [text[done : splice.start], splice.text]
            done = max(done, splice.end)
        return "".join([*pieces, text[done:]])

    def _growing(self, spot: Spot, position: int) -> Members:
        spot.require_literal()
        document, start = self.document, spot.node.start_mark.index
        if not is_block(spot.node):
            gap = self._gap(spot.node, position)
            self._require_no_secret(spot, gap.start, gap.end)
            return self._members[spot.node]
        if position:
            start = document.next_line(document.end(children(spot.node)[position - 1]))
        if start == len(document.text) and not document.text.endswith("\n"):
            # the last line gains a line break
            start -= 1
        self._require_harmless(spot, start, start)
        return self._members[spot.node]

    def _gap(self, node: yaml.Node, position: int) -> Splice:
        """Return the space before a member of a collection in flow style, or before its closing bracket."""
        members = children(node)
        start, end = node.start_mark.index, node.end_mark.index - 1
        if position:
            start = self.document.end(members[position - 1])
        if position < len(members):
            end = members[position].start_mark.index
        return Splice(start, end)

    def _require_no_secret(self, spot: Spot, start: int, end: int) -> None:
        """Git needs the line after a change as context."""
        self._require_harmless(spot, start, self.document.next_line(end))

    def _require_harmless(self, spot: Spot, start: int, end: int) -> None:
        for first, last in self.secret_spans:
            if first <= end and start < last:
                line = self.document.line_number(first)
                raise Kept(str(spot), f"the patch would show the unencrypted secret in line {line}")

    def _comment_in_header(self, start: int) -> str:
        """Return the comment after the C(|) or C(>) of a text, with the space before it."""
        found = re.search(r"\s+#.*", self.document.text[start : self._line_end(start)])
        return found[0] if found else ""

    def _after_sign(self, node: yaml.Node) -> int:
        return max(self.document.sign_before(sign, node.start_mark.index) for sign in ":-") + 1

    def _spans(self, node: yaml.Node) -> list[Splice]:
        """Return where the members are, each with its key or dash."""
        if isinstance(node, yaml.MappingNode):
            starts = [key.start_mark.index for key, _value in node.value]
        elif is_block(node):
            starts = [self.document.sign_before("-", one.start_mark.index) for one in node.value]
        else:
            starts = [one.start_mark.index for one in node.value]
        return [Splice(start, self.document.end(one)) for start, one in zip(starts, children(node), strict=True)]

    def _line_end(self, index: int) -> int:
        rest = self.document.text[index : self.document.next_line(index)]
        return index + len(rest.rstrip("\r\n"))

    def _in_block(self, node: yaml.Node) -> Iterator[Splice]:
        """A line comes and goes with the line break before it, because the last line may have none after it."""
        document, members, spans = self.document, self._members[node], self._spans(node)
        indent = " " * (spans[0].start - document.line_start(spans[0].start))
        for start, end, _text in (spans[position] for position in members.removed):
            if document.text[document.line_start(start) : start].strip():
                # the first key of an item, after its dash
                yield Splice(start - 1, end)
            else:
                yield Splice(self._break_before(start), self._line_end(end))
        added = self._new_lines(node, len(spans))
        for position, lines in added.items():
            index = self._line_end(spans[position - 1].end) if position else self._break_before(spans[0].start)
            new_line = document.newline_at(index) + indent
            yield Splice(index, index, "".join(new_line + line for line in lines))
        if len(members.removed) == len(spans) and not added:
            index = self._after_sign(node)
            yield Splice(index, index, " {}" if isinstance(node, yaml.MappingNode) else " []")

    def _new_lines(self, node: yaml.Node, end: int) -> dict[int, list[str]]:
        """Return the lines to add to a block, by position. New keys go to the position C(end)."""
        members = self._members[node]
        added = {}
        if members.keys:
            added[end] = spelling.lines(members.keys)
        for position, values in members.elements.items():
            last = node.value[-1]
            if is_block(last):
                added[position] = spelling.lines(values)
            else:
                added[position] = [f"- {spelling.like(last, one)}" for one in values]
        return added

    def _break_before(self, index: int) -> int:
        start = self.document.line_start(index)
        return start - (2 if self.document.text.endswith("\r\n", 0, start) else 1)

    def _in_flow(self, node: yaml.Node) -> Iterator[Splice]:
        members, spans = self._members[node], self._spans(node)
        closing = node.end_mark.index - 1
        starts = [*(span.start for span in spans), closing]
        staying = [position for position in range(len(spans)) if position not in members.removed]
        last = max(staying, default=-1)
        for position, span in enumerate(spans):
            comma = self.document.sign_before(",", starts[position + 1])
            if position in members.removed:
                yield span
            if comma >= span.end and (position in members.removed or position == last < len(spans) - 1):
                yield Splice(comma, comma + (2 if comma + 2 == starts[position + 1] else 1))
        appended = [spelling.inline(members.keys)[1:-1]] if members.keys else []
        for position, values in sorted(members.elements.items()):
            texts = [spelling.like(node.value[-1] if spans else node, one) for one in values]
            if position > last:
                appended += texts
            else:
                yield Splice(starts[position], starts[position], ", ".join([*texts, ""]))
        if appended and staying:
            yield Splice(spans[last].end, spans[last].end, ", ".join(["", *appended]))
        elif appended:
            yield Splice(starts[0], starts[0], ", ".join(appended))
