# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What happens to an artifact on its way to the next job of a workflow.

AWX writes each text with the tag !unsafe (awx/main/utils/safe_yaml.py). Ansible reads such a text as if it had
no quotes (_internal/_yaml/_constructor.py): an empty one becomes null, and 21:00 a number.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Any

import yaml

from .raw import plain

_UNREADABLE = object()


@lru_cache(maxsize=4096)
def received(text: str) -> object:
    """Return the value that the next job gets for a text."""
    loader: Any = yaml.SafeLoader("")
    tag = loader.resolve(yaml.ScalarNode, text, (True, False))
    try:
        return plain(loader.construct_object(yaml.ScalarNode(tag, text)))
    except yaml.YAMLError, ValueError, LookupError:
        return _UNREADABLE


def readable(value: Any) -> Any:
    """Add a space to each text that would keep the next job from starting, such as * or 0000-00-00."""
    if isinstance(value, dict):
        return {readable(key): readable(item) for key, item in value.items()}
    if isinstance(value, list):
        return [readable(item) for item in value]
    if isinstance(value, str) and received(value) is _UNREADABLE:
        return f"{value} "
    return value


def restored(value: Any, original: Any) -> Any:
    """Put each text of C(original) back where C(value) has what becomes of that text."""
    if isinstance(value, dict) and isinstance(original, dict):
        keys = {repr(received(key)): key for key in original if isinstance(key, str)}
        found = {}
        for key, item in value.items():
            name = key if key in original else keys.get(repr(key), key)
            found[name] = restored(item, original.get(name))
        return found
    if isinstance(value, list) and isinstance(original, list) and len(value) == len(original):
        return list(map(restored, value, original, strict=True))
    # by repr, because 1 equals true
    if isinstance(original, str) and repr(received(original)) == repr(value):
        return original
    return value
