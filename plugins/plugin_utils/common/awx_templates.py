# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Updating a template that AWX already has, so that its users' questions and launches keep working.

The modules of awx.awx replace a survey and the extra variables as a whole.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Any

import yaml

Options = Mapping[str, Any]


@dataclass(frozen=True)
class Existing:
    """C(extra_vars): the text that was entered, in JSON or YAML."""

    extra_vars: str
    survey: Options
    survey_enabled: bool

    @classmethod
    def of(cls, row: Options, survey: Options) -> Existing:
        return cls(str(row.get("extra_vars") or ""), survey, bool(row.get("survey_enabled")))

    @property
    def variables(self) -> Options:
        """Raises ValueError. Dates stay text, because the module sends JSON."""
        with contextlib.suppress(ValueError):
            return dict(json.loads(self.extra_vars) or {})
        try:
            return dict(json.loads(json.dumps(yaml.safe_load(self.extra_vars) or {}, default=str)))
        except yaml.YAMLError:
            raise ValueError("its extra variables in AWX are not plain JSON or YAML, and would be lost.") from None


def for_new(options: Options, initial: Options) -> Options:
    if not initial:
        return options
    return {**options, "extra_vars": {**initial, **options.get("extra_vars", {})}}


def for_existing(
    options: Options, existing: Existing, initial: Options, stated: Collection[str], warn: Callable[[str], None]
) -> Options:
    """C(initial): extra variables that only a new template gets. C(stated): options that apply as they are."""
    found = dict(options)
    if "extra_vars" in options and "extra_vars" not in stated:
        found["extra_vars"] = {**existing.variables, **options["extra_vars"]}
    lacking = [name for name in initial if name not in found.get("extra_vars", existing.variables)]
    for name in lacking:
        warn(
            f"The template '{options['name']}' runs without {name}. To require it, add {name}: {initial[name]!r}"
            " to the template's variables in AWX, and run this playbook again."
        )
    if "survey_spec" in options and "survey_spec" not in stated:
        present = existing.survey.get("spec") or []
        skipped = {*lacking, *(question["variable"] for question in present)}
        added = [question for question in options["survey_spec"]["spec"] if question["variable"] not in skipped]
        found["survey_spec"] = {**options["survey_spec"], **existing.survey, "spec": [*present, *added]}
        if present and not existing.survey_enabled and "survey_enabled" not in stated:
            # its required questions would refuse launches, and its defaults would change them
            found["survey_enabled"] = False
            warn(f"The survey of '{options['name']}' is disabled in AWX, and stays disabled.")
    return found
