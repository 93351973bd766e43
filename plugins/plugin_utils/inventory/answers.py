# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restores the texts that were typed into a survey of AWX.

AWX tags each text of the extra variables as C(!unsafe) (awx/main/utils/safe_yaml.py). Ansible ignores the quotes
of such a value: '' becomes null, '0110' 72, and 'on' true.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from pathlib import Path

import yaml
from ansible import context

from .files import compose
from .raw import survey
from .specs import nullable

_UNSAFE = "!unsafe"


def as_typed(name: str, option: Mapping[str, object], value: object) -> object:
    """Return the value of a variable with the texts that its file of extra variables has."""
    for argument in context.CLIARGS.get("extra_vars") or ():
        if not argument.startswith("@"):
            continue
        node = _variables(argument[1:]).get(name)
        if node is not None:
            survey(value)
        value = _restored(node, value)
        if node is not None and node.tag == _UNSAFE and value == "":
            return _unanswered(option)
    return value


def _unanswered(option: Mapping[str, object]) -> object:
    """The web interface leaves an empty answer out, but the API passes it on."""
    if nullable(option):
        return None
    if option.get("type") == "dict":
        return {}
    return ""


@cache
def _variables(path: str) -> Mapping[str, yaml.Node]:
    file = Path(path).expanduser()
    # a pipe cannot be read again
    if not file.is_file():
        return {}
    text = file.read_text(errors="replace")
    if _UNSAFE not in text:
        return {}
    root = compose(text)
    if not isinstance(root, yaml.MappingNode):
        return {}
    return {key.value: node for key, node in root.value}


def _restored(node: yaml.Node | None, value: object) -> object:
    if isinstance(node, yaml.ScalarNode) and _was_converted(node, value):
        return node.value
    if isinstance(node, yaml.SequenceNode) and isinstance(value, list) and len(node.value) == len(value):
        return list(map(_restored, node.value, value, strict=True))
    if isinstance(node, yaml.MappingNode) and isinstance(value, dict):
        nodes = {key.value: inner for key, inner in node.value}
        return {key: _restored(nodes.get(str(key)), inner) for key, inner in value.items()}
    return value


def _was_converted(node: yaml.ScalarNode, value: object) -> bool:
    """Tell a converted text from a value that a later C(-e) has set."""
    is_quoted = bool(node.style)
    if node.tag != _UNSAFE or not is_quoted or isinstance(value, str):
        return False
    try:
        return bool(yaml.safe_load(node.value) == value)
    except yaml.YAMLError, ValueError:
        return False
