# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the adapters in plugins/filter have in common. Nothing else uses it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, cast

from ansible.errors import AnsibleFilterError
from jinja2 import pass_environment

from ...module_utils.core.errors import InputError
from .switches import read_switch

if TYPE_CHECKING:
    from jinja2 import Environment


@contextmanager
def filter_errors() -> Iterator[None]:
    """Raise an InputError as the error that Ansible expects of a filter."""
    try:
        yield
    except InputError as error:
        raise AnsibleFilterError(str(error)) from None


def switch(value: object, name: str) -> bool:
    found = False if value is None else read_switch(value)
    if found is None:
        raise AnsibleFilterError(f"{name}: expected true or false, found '{value}'.")
    return found


def with_vault(function: Callable[..., object]) -> Callable[..., object]:
    """Give a filter the argument C(decrypt). Filters only reach the vault passwords of a run through a lookup."""

    @pass_environment
    def call(environment: Environment, *arguments: object, **options: object) -> object:
        lookup = cast("Callable[..., str]", environment.globals["lookup"])
        return function(*arguments, **options, decrypt=lambda path: lookup("ansible.builtin.file", path, rstrip=False))

    return call
