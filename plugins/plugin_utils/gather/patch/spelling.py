# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values as YAML. A text stays a text, for YAML 1.1 and for Jinja."""

from __future__ import annotations

import re
import sys

import yaml

from ...common.yaml_quotes import choose_quotes
from .document import TEMPLATE

_BOOLEANS = (("no", "yes"), ("off", "on"), ("False", "True"))


class _Dumper(yaml.SafeDumper):
    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, False)

    def ignore_aliases(self, data: object) -> bool:
        return True


def _text(dumper: yaml.SafeDumper, data: str) -> yaml.Node:
    """Escapes keep it on one line, so that it fits at any indentation."""
    if TEMPLATE.search(data):
        return dumper.represent_scalar("!unsafe", data, style='"')
    return dumper.represent_scalar(
        "tag:yaml.org,2002:str", data, style=choose_quotes(data) if data.isprintable() else '"'
    )


_Dumper.add_representer(str, _text)


def _dump(value: object, *, flow: bool, quotes: str | None = None) -> str:
    text: str = yaml.dump(
        value,
        Dumper=_Dumper,
        default_flow_style=flow,
        default_style=quotes,
        sort_keys=False,
        allow_unicode=True,
        width=sys.maxsize,
    )
    return text.rstrip("\n")


def inline(value: object, quotes: str | None = None) -> str:
    return _dump([value], flow=True, quotes=quotes)[1:-1]


def lines(value: object) -> list[str]:
    return _dump(value, flow=False).split("\n")


def like(old: yaml.Node, value: object) -> str:
    """Spell a value with the quotes, or the words for true and false, of the one that it replaces."""
    if not isinstance(old, yaml.ScalarNode):
        return inline(value)
    if isinstance(value, bool):
        return next((words[value] for words in _BOOLEANS if old.value in words), inline(value))
    if isinstance(value, str) and old.style in ("'", '"'):
        return inline(value, old.style)
    if isinstance(value, str) and old.tag.endswith(":int") and re.fullmatch("[1-9][0-9]*", value):
        return value
    return inline(value)
