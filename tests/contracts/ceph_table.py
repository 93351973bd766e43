"""Compares commands and answers of Ceph with ceph.yml: those of a fake may have less, those of Ceph may have more."""

from __future__ import annotations

import errno
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError

TABLE = yaml.safe_load(Path(__file__).with_name("ceph.yml").read_text())
_TYPES = {"str": (str,), "int": (int,), "float": (int, float), "bool": (bool,)}


def require_listed(prefix: str, arguments: Mapping[str, Any], answer: Any) -> None:
    """Fail if a fake takes a command or gives an answer that the real Ceph is not checked for."""
    assert prefix in TABLE, f"tests/contracts/ceph.yml lacks the command {prefix}"
    entry = TABLE[prefix]
    found = list(unlisted(arguments, {"format": "str", **entry.get("arguments", {})}, "arguments"))
    if isinstance(answer, CephError):
        # any command can fail for lack of a connection
        listed = answer.transient or answer.errno == errno.EACCES
        name = errno.errorcode[answer.errno]
        found += [] if listed or name in entry.get("refusals", ()) else [f"refusals.{name}"]
    elif answer:
        found += unlisted(answer, entry.get("answer"), "answer")
    assert not found, f"tests/contracts/ceph.yml lacks this of {prefix}: {', '.join(sorted(set(found)))}"


def unlisted(value: Any, shape: Any, path: str) -> Iterator[str]:
    """Yield the parts of a value that the shape does not have."""
    if isinstance(value, Mapping) and isinstance(shape, dict):
        for key, one in value.items():
            yield from unlisted(one, shape.get(key, shape.get("*")), f"{path}.{key}")
    elif isinstance(value, (list, tuple)) and isinstance(shape, list):
        for one in value:
            yield from unlisted(one, shape[0] if shape else None, f"{path}[]")
    elif not isinstance(shape, str) or type(value) not in _TYPES[shape]:
        yield f"{path} ({type(value).__name__})"


def unseen(values: Sequence[Any], shape: Any, path: str) -> Iterator[str]:
    """Yield the parts of a shape that none of the values has. An empty list counts as one of strings or numbers."""
    kinds = _TYPES[shape] if isinstance(shape, str) else (type(shape),)
    fitting = [one for one in values if type(one) in kinds]
    if not fitting:
        yield path
    elif isinstance(shape, dict):
        for key, inner in shape.items():
            found = [value for one in fitting for name, value in one.items() if key in (name, "*")]
            yield from unseen(found, inner, f"{path}.{key}")
    elif isinstance(shape, list) and shape:
        found = [value for one in fitting for value in one]
        if found or not isinstance(shape[0], str):
            yield from unseen(found, shape[0], f"{path}[]")
