# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Argument specs and defaults of the roles, and a checker that reports every invalid value.

The messages of Ansible's ArgumentSpecValidator lack the place in a list and the expected value, and it stops at the first error
of a kind.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.module_utils.common.parameters import DEFAULT_TYPE_VALIDATORS
from ansible.module_utils.common.validation import check_type_dict
from ansible.module_utils.common.yaml import yaml_load

from ...module_utils.core.findings import Finding, Invalid, did_you_mean, nearest
from ...module_utils.core.parsers import read_bool, read_choice, read_int, read_list
from ..common.findings import Place, listed, looks_secret
from .raw import MOST_ITEMS

Options = Mapping[str, Mapping[str, Any]]
Load = Callable[[str], Any]

# What Checker.value returns for an invalid value
NOTHING = object()
_WORDS = {
    "bool": "true or false",
    "bits": "a size in bits",
    "bytes": "a size",
    "dict": "a dictionary",
    "float": "a number",
    "int": "an integer",
    "json": "JSON",
    "jsonarg": "JSON",
    "list": "a list",
    "path": "a path",
    "str": "a string",
}
# A path may be on a node, where ~ and $HOME mean something else
_PARSERS = {**DEFAULT_TYPE_VALIDATORS, "bool": read_bool, "int": read_int, "str": str, "path": str}
_RELATIONS = ("mutually_exclusive", "required_together", "required_one_of", "required_if", "required_by")


@dataclass(frozen=True)
class Specs:
    """Argument specs, roles and defaults by variable. C(defaults) are not templated yet."""

    options: dict[str, Mapping[str, Any]] = field(default_factory=dict)
    roles: dict[str, str] = field(default_factory=dict)
    defaults: dict[str, Any] = field(default_factory=dict)

    def of(self, role: str, also: Iterable[str] = ()) -> Specs:
        """Those of one role, and these variables."""
        names = {name for name, owner in self.roles.items() if owner == role}.union(also)
        options, roles, defaults = (
            {name: value for name, value in part.items() if name in names}
            for part in (self.options, self.roles, self.defaults)
        )
        return Specs(options, roles, defaults)


def load_specs(roles: Path, load: Load) -> Specs:
    """The specs of all roles. C(load) reads a YAML file so that Ansible trusts its templates."""
    specs = Specs()
    for role in sorted(path for path in roles.iterdir() if path.is_dir()):
        file = role / "meta" / "argument_specs.yml"
        for entry in yaml_load(file.read_bytes())["argument_specs"].values() if file.is_file() else ():
            specs.options.update(entry.get("options") or {})
            specs.roles.update(dict.fromkeys(entry.get("options") or {}, role.name))
        file = role / "defaults" / "main.yml"
        if file.is_file():
            specs.defaults.update(load(str(file)) or {})
    return specs


class Checker:
    """Checks values and collects findings. Returns converted values without the invalid ones."""

    def __init__(self, *, keep_null: bool = False) -> None:
        """C(keep_null): to a module, null and a missing key may differ."""
        self.keep_null = keep_null
        self.findings: list[Finding] = []

    def options(self, place: Place, options: Options, values: Mapping[Any, Any], relations: Mapping[str, Any]) -> dict:
        """The keys of a dictionary, without absent ones and without null if there is no default."""
        before = len(self.findings)
        names = {alias: name for name, option in options.items() for alias in [name, *option.get("aliases", ())]}
        clean: dict[str, Any] = {}
        for key, value in values.items():
            if key not in names:
                self.findings.append(unknown_key(place, key, list(names)))
                continue
            option = options[names[key]]
            if value is None and nullable(option):
                clean |= {names[key]: None} if self.keep_null else {}
                continue
            result = self.value(place.inside(key, option), option, value)
            if result is not NOTHING:
                clean[names[key]] = result
        # a misspelled key is not reported as missing as well
        given = {names.get(key) or nearest(key, list(names)) for key in values}
        for name, option in options.items():
            if option.get("required") and name not in given:
                self.findings.append(place.inside(name).finding("required", summary(option)))
        rules = {rule: relations[rule] for rule in _RELATIONS if relations.get(rule)}
        if rules and len(self.findings) == before:
            judge = ArgumentSpecValidator({name: {"type": "raw"} for name in options}, **rules)
            self.findings += [
                place.finding(text)
                for text in judge.validate({key: one for key, one in clean.items() if one is not None}).error_messages
            ]
        return clean

    def value(self, place: Place, option: Mapping[str, Any], value: Any) -> Any:
        """The converted value, or C(NOTHING) if it is invalid.

        An option may name its own parser as C(read). That comes first, because its error says more than that of the type.
        """
        if "read" in option:
            try:
                value = option["read"](value)
            except Invalid as error:
                if place.secret:
                    # the error may quote the value
                    return self._refuse(place.wrong("a valid value", value))
                return self._refuse(replace(error.finding.inside(place.path), host=place.host))
        kind = option.get("type", "str")
        if kind == "list":
            return self._list(place, option, value)
        if kind == "dict":
            return self._dict(place, option, value)
        return self._single(place, kind, option, value)

    def _refuse(self, finding: Finding) -> object:
        self.findings.append(finding)
        return NOTHING

    def _list(self, place: Place, option: Mapping[str, Any], value: Any) -> Any:
        if isinstance(value, str) and option.get("elements") == "dict":
            # without the text, which may contain secrets
            return self._refuse(place.finding("expected a list, found a string"))
        try:
            items = read_list(value)
        except (TypeError, ValueError):
            return self._refuse(place.wrong("a list", value))
        if len(items) > MOST_ITEMS:
            return self._refuse(place.finding(f"{len(items)} items exceed the limit of {MOST_ITEMS}"))
        if not option.get("elements"):
            return items
        element = {name: rest for name, rest in option.items() if name not in ("default", "read")}
        element["type"] = option["elements"]
        results = [self.value(place.item(index), element, item) for index, item in enumerate(items)]
        # None in place of invalid items, so that the others keep their indexes
        return [None if result is NOTHING else result for result in results]

    def _dict(self, place: Place, option: Mapping[str, Any], value: Any) -> Any:
        try:
            pairs = check_type_dict(value)
        except (TypeError, ValueError):
            # a string in place of a dictionary may be one of its secrets
            hidden = replace(place, secret=place.secret or (isinstance(value, str) and _may_hold_secrets(option)))
            needed = [name for name, one in (option.get("options") or {}).items() if one.get("required")]
            return self._refuse(
                hidden.wrong("a dictionary", value, f"Required keys: {listed(needed)}" if needed else "")
            )
        options = option.get("options")
        if not options:
            return pairs
        clean = self.options(place, options, pairs, option)
        complete = all(name in clean for name, sub in options.items() if sub.get("required"))
        return clean if complete else NOTHING

    def _single(self, place: Place, kind: str, option: Mapping[str, Any], value: Any) -> Any:
        # Ansible would convert these to strings, which is never intended
        if value is None or (kind in ("str", "path") and isinstance(value, (list, tuple, dict))):
            return self._refuse(place.wrong(meaning(option), value))
        if kind == "str" and isinstance(value, bool) and not option.get("choices"):
            return self._refuse(place.wrong("a string", value, "Put it in quotes if you mean text"))
        try:
            return read_choice(value, option["choices"]) if option.get("choices") else _PARSERS[kind](value)
        except (TypeError, ValueError, OverflowError):
            return self._refuse(place.wrong(meaning(option), value))


def _may_hold_secrets(option: Mapping[str, Any]) -> bool:
    options = option.get("options")
    return not options or any(one.get("no_log", looks_secret(name)) for name, one in options.items())


def nullable(option: Mapping[str, Any]) -> bool:
    """Whether Ansible treats null as not set."""
    return not option.get("required") and option.get("default") is None and not option.get("choices")


def meaning(option: Mapping[str, Any]) -> str:
    """The expected value in words."""
    if option.get("choices"):
        choices = [str(choice) for choice in option["choices"]]
        return choices[0] if len(choices) == 1 else f"one of {listed(choices)}"
    return _WORDS.get(option.get("type", "str"), "a value")


def summary(option: Mapping[str, Any]) -> str:
    """The first sentence of the description."""
    text = option.get("description") or ""
    text = str(text[0] if isinstance(text, (list, tuple)) and text else text)
    return text.strip().partition(". ")[0].rstrip(".")


def unknown_key(place: Place, key: Any, known: Iterable[str]) -> Finding:
    names = sorted(known)
    near = did_you_mean(key, names)
    return place.inside(key).finding(f"unknown key{near}", "" if near else f"Valid keys: {listed(names)}")
