# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Definitions that contradict themselves do not import; what they say of themselves is what they are."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.kinds import BOOL, INT, SET
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import (
    Field,
    Reference,
    Resource,
    Settings,
    Variant,
)

TYPE = Field("type", "Type.", choices=["x"])


def field(name: str, *arguments: Any, **more: Any) -> Field:
    return Field(name, f"The {name}.", *arguments, **more)


FIELDS = [field("a", required=True), field("b-c", BOOL, default=False)]


def resource(base: type[Resource] = Resource, **changes: Any) -> type[Resource]:
    return type("Thing", (base,), {"name": "thing", "path": "/things", "key": field("id"), "fields": FIELDS} | changes)


def typed(**variant: Any) -> type[Resource]:
    return resource(discriminator=TYPE, fields=[field("a"), field("b-c", BOOL)], variants={"x": Variant(**variant)})


CONTRADICTIONS: list[tuple[Callable[[], Any], str]] = [
    (lambda: Field("x", ""), "not documented"),
    (lambda: field("x", marker=True), "only a secret has a marker"),
    (lambda: field("x", secret=True, default="y"), "a secret has no default"),
    (lambda: field("x", pattern="y"), "pattern and meaning go together"),
    (lambda: field("x", SET, default=["b", "a"]), "not in canonical form"),
    (lambda: field("x", since=(9, 0), until=(8, 0)), "no version knows it"),
    (lambda: Variant(required="a", optional="a"), "listed twice"),
    (lambda: Variant(required="a", fixed="b"), "fixed: not settings of this type: b"),
    (lambda: Variant(required="a", at_creation="b"), "at_creation: not settings"),
    (lambda: Variant(required="a", choices={"b": ["x"]}), "choices: not settings"),
    (lambda: Variant(required="a", defaults={"b": "x"}), "defaults: not settings"),
    (lambda: Variant(required="a", implied={"a": True}), "implied and settable: a"),
    (lambda: resource(fields=[field("a"), field("a")]), "listed twice"),
    (lambda: resource(fields=[field("a", along="z")]), "along: no such field: z"),
    (lambda: typed(required="a"), "do not agree: b-c"),
    (lambda: typed(required="a b-c d"), "do not agree: d"),
    (lambda: typed(optional="a b-c", defaults={"b-c": "no"}), "not in canonical form"),
    (lambda: resource(discriminator=TYPE, variants={"x": Variant(optional="a b-c")}), "the types say what is required"),
    (lambda: resource(Settings, scope=[field("s")]), "neither type nor scope"),
]


@pytest.mark.parametrize(("make", "message"), CONTRADICTIONS)
def test_contradictions(make: Callable[[], Any], message: str) -> None:
    with pytest.raises(ValueError, match=message.replace("(", r"\(")):
        make()


def test_argument_spec() -> None:
    fields = [field("a", SET, choices=["u", "v"]), field("b-c", BOOL), field("p", secret=True)]
    variants = {"x": Variant(required="a", optional="b-c p")}
    assert resource(discriminator=TYPE, variants=variants, fields=fields)().spec() == {
        "id": {"type": "str", "required": True},
        "type": {"type": "str", "choices": ["x"]},
        "a": {"type": "list", "elements": "str", "choices": ["u", "v"]},
        "b_c": {"type": "bool"},
        "p": {"type": "str", "no_log": True},
        "state": {"type": "str", "choices": ["present", "absent"]},
        "recreate": {"type": "bool", "default": False},
        "update_password": {
            "type": "str",
            "choices": ["on_change", "on_create", "always"],
            "default": "on_change",
            "no_log": False,
        },
    }


def test_no_recreate_where_nothing_is_fixed() -> None:
    assert "recreate" not in resource()().spec()
    assert "recreate" in resource(fields=[field("a", fixed=True)])().spec()
    assert "recreate" in typed(required="a", optional="b-c")().spec()
    each = {"discriminator": TYPE, "fields": [field("a")], "variants": {"x": Variant(required="a")}}
    assert "recreate" not in resource(path="/things/{type}", **each)().spec()


@pytest.mark.parametrize(
    ("given", "canonical"),
    [
        ({"id": "one", "b-c": True}, {"id": "one", "b_c": True}),
        ({"name": "one", "a": None}, {"id": "one", "a": None}),
        ({"name": "one", "id": "two"}, {"name": "one", "id": "two"}),
        ({"b-c": True, "b_c": False}, {"b-c": True, "b_c": False}),
    ],
)
def test_spellings_of_a_key(given: dict[str, Any], canonical: dict[str, Any]) -> None:
    assert resource()().canonical(given) == canonical


def test_references() -> None:
    group = resource(name="group")
    thing = resource(fields=[field("a"), field("groups", SET, group)])
    assert thing.built_on() == {group}
    assert list(thing().references({"groups": ["x", "y"]})) == [Reference("groups", group, one) for one in ("x", "y")]


@pytest.mark.parametrize(
    ("one", "value", "message"),
    [
        (field("x", choices=["a", "b"]), "c", "expected one of a, b, found 'c'"),
        (field("x", INT, choices=[1, 2]), "3", "expected one of 1, 2, found 3"),
        (field("x", INT, limits=(1, 2)), 3, "expected 1 to 2, found 3"),
        (field("x", SET, pattern="[a-z]", meaning="a letter"), "a,1", "expected a letter, found '1'"),
        (field("x", pattern="[a-z]", meaning="a letter", secret=True), "s3cret", "found a value that is not shown"),
    ],
)
def test_values(one: Field, value: Any, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        one.read(value)


@pytest.mark.parametrize(
    ("since", "until", "version", "known"),
    [
        (None, None, (8, 4), True),
        ((9, 0), None, (8, 4, 14), False),
        ((9, 0), None, (9, 0), True),
        (None, (9, 0), (8, 99), True),
        (None, (9, 0), (9, 0, 3), False),
        ((8, 1), (9, 0), (8, 4), True),
    ],
)
def test_versions(since: Any, until: Any, version: Any, known: bool) -> None:
    assert field("x", since=since, until=until).known_in(version) is known
    assert Variant(since=since, until=until).known_in(version) is known
