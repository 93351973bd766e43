# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of an operation, declared once as the fields of a dataclass.

The annotation gives the type, and the string below a field its documentation. The argument spec, the role's variable with its
default, and the checks of the module and of the validation all follow from that.
"""

from __future__ import annotations

import copy
import functools
from collections.abc import Callable, Mapping
from dataclasses import MISSING, asdict, dataclass, field, fields, is_dataclass, replace
from types import NoneType, UnionType
from typing import Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints

from ..core import variables
from ..core.errors import Refused
from ..core.findings import Finding, Invalid, expected

Kind = TypeVar("Kind")
_REQUIRED = object()
_TYPES = {str: "str", int: "int", float: "float", bool: "bool", dict: "dict", list: "list", object: "raw"}


@dataclass(frozen=True)
class Option:
    """See C(option). C(type): the annotation without C(None)."""

    read: Callable[[Any], object] | None = None
    read_entry: Callable[[str, Any], object] | None = None
    least: int | None = None
    most: int | None = None
    variables: tuple[str, ...] = ()
    origins: tuple[str, ...] = ()
    added: str = ""
    keywords: Mapping[str, Any] = field(default_factory=dict)
    default: object = _REQUIRED
    type: Any = None

    @property
    def has_check(self) -> bool:
        return any(one is not None for one in (self.read, self.read_entry, self.least, self.most))

    @property
    def element(self) -> Any:
        """The type of the items of a list, or else that of the value."""
        return get_args(self.type)[0] if get_origin(self.type) is list else self.type


def option(
    default: object = _REQUIRED,
    *,
    read: Callable[[Any], object] | None = None,
    read_entry: Callable[[str, Any], object] | None = None,
    least: int | None = None,
    most: int | None = None,
    variable: str = "",
    origin: str = "",
    added: str = "",
    **keywords: Any,
) -> Any:
    """Declare what the annotation cannot say. Without a C(default), the option is required.

    C(read) converts the value, or each item of a list, and raises C(Invalid). C(read_entry) gets each key of a dictionary
    with its value instead. C(least) and C(most) limit a number.
    C(variable): the variables of roles that are this option, separated by spaces. "make generate" writes them.
    C(origin): variables from which a step computes the option, which messages name instead.
    C(added): the release, if it is not that of the module. C(keywords): more for the argument spec, such as C(no_log).
    """
    names = tuple(variable.split()), tuple(origin.split())
    declared = Option(read, read_entry, least, most, *names, added, keywords, default)
    # pylint: disable=invalid-field-call
    if default is _REQUIRED:
        return field(metadata={"option": declared})
    return field(default_factory=lambda: copy.copy(default), metadata={"option": declared})


@functools.cache
def options_of(kind: Any) -> dict[str, Option]:
    annotations, found = get_type_hints(kind), {}
    for one in fields(kind):
        annotation = annotations[one.name]
        if get_origin(annotation) in (Union, UnionType):
            (annotation,) = set(get_args(annotation)) - {NoneType}
        plain = Option() if one.default is MISSING else Option(default=one.default)
        found[one.name] = replace(one.metadata.get("option", plain), type=annotation)
    return found


def spec_of(kind: Any) -> dict[str, dict[str, Any]]:
    """Return Ansible's argument spec."""
    return {name: _describe(one) for name, one in options_of(kind).items()}


def _describe(declared: Option) -> dict[str, Any]:
    element, details = declared.element, dict[str, Any]()
    if is_dataclass(element):
        name, details["options"] = "dict", spec_of(element)
    elif get_origin(element) is Literal:
        name, details["choices"] = _TYPES[type(get_args(element)[0])], list(get_args(element))
    else:
        name = _TYPES[get_origin(element) or element]
    spec: dict[str, Any] = {"type": name} if element is declared.type else {"type": "list", "elements": name}
    if declared.default is _REQUIRED:
        spec["required"] = True
    spec |= details
    if declared.default not in (_REQUIRED, None):
        spec["default"] = copy.copy(declared.default)
    return spec | dict(declared.keywords)


def read_options(kind: type[Kind], given: Mapping[str, Any]) -> Kind:
    """Return what Ansible has checked against the argument spec as typed values. Raises C(Refused) with all problems.

    Rules between options are in the method C(__post_init__), which raises C(Invalid).
    """
    findings: list[Finding] = []
    found: Kind = _read_fields(kind, given, "", findings)
    if findings:
        raise Refused(findings)
    return found


def _read_fields(kind: Any, given: Mapping[str, Any], path: str, findings: list[Finding]) -> Any:
    values, known = {}, len(findings)
    for name, declared in options_of(kind).items():
        place = f"{path}.{name}" if path else name
        if given.get(name) is not None:
            is_in_list = "[" in path
            values[name] = read_value(
                declared, given[name], place if is_in_list else variables.name(name, place), findings
            )
    try:
        return kind(**values) if len(findings) == known else None
    except Invalid as error:
        findings.append(error.finding.inside(path))
        return None


def read_value(declared: Option, value: Any, path: str, findings: list[Finding]) -> Any:
    """Return the typed value, and add its problems to C(findings)."""
    if declared.element is not declared.type:
        of_item = replace(declared, type=declared.element)
        return [read_value(of_item, item, f"{path}[{index}]", findings) for index, item in enumerate(value)]
    if value is None:
        return None
    if is_dataclass(declared.type):
        return _read_fields(declared.type, value, path, findings)
    if declared.read_entry:
        entries = {}
        for key, item in value.items():
            of_entry = replace(declared, read=functools.partial(declared.read_entry, str(key)))
            entries[str(key)] = _read_single(of_entry, item, f"{path}.{key}", findings)
        return entries
    return _read_single(declared, value, path, findings)


def _read_single(declared: Option, value: Any, path: str, findings: list[Finding]) -> Any:
    try:
        value = declared.read(value) if declared.read else value
        _require_range(value, declared.least, declared.most)
    except Invalid as error:
        is_secret = declared.keywords.get("no_log")
        findings.append(Finding(path, "not a valid value") if is_secret else error.finding.inside(path))
    return value


def _require_range(value: Any, least: int | None, most: int | None) -> None:
    if (least is not None and value < least) or (most is not None and value > most):
        raise expected(f"{least} or more" if most is None else f"{least or 0} to {most}", value)


def as_arguments(options: Any) -> dict[str, Any]:
    """Return the options that are set, as plain data."""
    return {name: value for name, value in asdict(options).items() if value is not None}
