"""Checks parameters as proxmox-schema does, with its sentences.

A form has strings only, and each becomes what its schema says. JSON has types of its own, and they must fit.
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Any

import apidoc
from pvestandin.registry import Endpoint

from . import formats, release
from .errors import ParameterError

UNKNOWN = "schema does not allow additional properties"
MISSING = "parameter is missing and it is not optional"


def description(endpoint: Endpoint) -> apidoc.Method:
    """What Proxmox says of an endpoint. Of release 3 there is no description: it is 4's, less what is new in it."""
    return apidoc.paths("pbs", 4)[endpoint.path][endpoint.method]


def parameters(endpoint: Endpoint) -> dict[str, Any]:
    known = {name: entry for name, entry in description(endpoint)["params"].items() if release.has_parameter(name)}
    # not described for every path that has it
    return {"node": {"type": "string", "optional": 1}, **known} if "{node}" in endpoint.path else known


def check(endpoint: Endpoint, given: dict[str, Any], *, typed: bool) -> dict[str, Any]:
    """The parameters in their own types. `typed`: they came as JSON. Raises 400 with every error."""
    table = parameters(endpoint)
    in_path = set(re.findall(r"{([^}]+)}", endpoint.path))
    problems: list[tuple[str, str]] = []
    result: dict[str, Any] = {}
    for name, value in given.items():
        if name not in table:
            problems.append((name, UNKNOWN))
            continue
        try:
            result[name] = _value(name, value, table[name], typed=typed and name not in in_path)
        except ValueError as error:
            problems.append((name, str(error)))
    problems += [(name, MISSING) for name, schema in table.items() if not schema.get("optional") and name not in given]
    if problems:
        raise ParameterError(problems)
    return result


def _value(name: str, value: Any, schema: dict[str, Any], *, typed: bool) -> Any:
    kind = schema.get("type", "string")
    if kind == "array":
        if typed and not isinstance(value, list):
            raise ValueError("Expected array - got scalar value.")
        items = value if isinstance(value, list) else [value]
        if schema.get("minItems") is not None and len(items) < schema["minItems"]:
            raise ValueError(f"array must contain at least {schema['minItems']} elements")
        return [_value(name, item, schema.get("items") or {}, typed=typed) for item in items]
    if isinstance(value, list):
        raise ValueError("duplicate parameter.")
    if typed:
        _check_json_type(value, kind)
    else:
        value = typed_value(value, kind)
    if kind == "integer":
        _check_range(value, schema)
    elif kind == "string":
        _check_text(name, value, schema)
        return formats.stored(name, value)
    return value


def typed_value(value: Any, kind: str) -> Any:
    """A value from a form, a path or a file in its own type. Raises ValueError with PBS's sentence."""
    if kind == "boolean" and not isinstance(value, bool):
        known = {**dict.fromkeys(("1", "on", "yes", "true"), True), **dict.fromkeys(("0", "off", "no", "false"), False)}
        if str(value).lower() not in known:
            raise ValueError("Expected boolean value.")
        return known[str(value).lower()]
    if kind in ("integer", "number") and not isinstance(value, int):
        try:
            return int(value)
        except ValueError:
            raise ValueError("invalid digit found in string") from None
    return value


def _check_json_type(value: Any, kind: str) -> None:
    expected = {"string": str, "boolean": bool, "integer": int, "number": (int, float)}.get(kind)
    if expected and (not isinstance(value, expected) or (isinstance(value, bool) and kind != "boolean")):
        raise ValueError(f"Expected {kind} value.")


def _check_range(value: int, schema: dict[str, Any]) -> None:
    low, high = schema.get("minimum"), schema.get("maximum")
    if low is not None and value < low:
        raise ValueError(f"value must have a minimum value of {low} (got {value})")
    if high is not None and value > high:
        raise ValueError(f"value must have a maximum value of {high} (got {value})")


def _check_text(name: str, value: str, schema: dict[str, Any]) -> None:
    if schema.get("minLength") is not None and len(value) < schema["minLength"]:
        raise ValueError(f"value must be at least {schema['minLength']} characters long")
    if schema.get("maxLength") is not None and len(value) > schema["maxLength"]:
        raise ValueError(f"value may only be {schema['maxLength']} characters long")
    if schema.get("enum") and value not in schema["enum"]:
        raise ValueError(f"value '{value}' is not defined in the enumeration.")
    if schema.get("pattern") and not regex(schema["pattern"]).search(value):
        raise ValueError("value does not match the regex pattern")
    formats.check(name, value)


@lru_cache(maxsize=512)
def regex(pattern: str) -> re.Pattern[str]:
    """The description has /^…$/ and POSIX classes."""
    pattern = pattern[1:-1].replace("[[:^cntrl:]]", r"[^\x00-\x1f\x7f]").replace("[:cntrl:]", r"\x00-\x1f\x7f")
    return re.compile(pattern.removesuffix("$") + r"\Z" if not pattern.startswith("(?m)") else pattern)
