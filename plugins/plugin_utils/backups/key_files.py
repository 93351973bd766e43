# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files with backup keys on the controller, which may be encrypted with Ansible Vault."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, cast

from ansible.errors import AnsibleError, AnsibleFilterError
from ansible.parsing.vault import is_encrypted
from jinja2 import pass_environment

from ..common import awx

if TYPE_CHECKING:
    from jinja2 import Environment

# Returns the plain text of an encrypted file
Decrypt = Callable[[str], str]


def read(path: str, decrypt: Decrypt | None) -> str | None:
    """Return the plain text, or None if there is no such file. Raises AnsibleFilterError if it cannot be read."""
    try:
        text = Path(path).read_bytes().decode(errors="replace")
        return decrypt(path) if decrypt and is_encrypted(text) else text
    except FileNotFoundError:
        return None
    except OSError as error:
        raise AnsibleFilterError(f"{path} cannot be read: {error.strerror}") from None
    except AnsibleError:
        raise AnsibleFilterError(f"{path} cannot be decrypted. Provide its vault password") from None


def why_not_kept(path: str) -> str | None:
    """Return why a new key at this path would be lost, if it would."""
    if awx.disposable():
        return "the files of this job are deleted when it ends"
    # the path itself only exists as a dangling link
    nearest = next(one for one in (Path(path), *Path(path).absolute().parents) if os.path.lexists(one))
    return None if nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK) else f"{nearest} is not writable"


def with_vault(function: Callable[..., object]) -> Callable[..., object]:
    """Give a filter the argument C(decrypt). Filters only reach the vault passwords of a run through a lookup."""

    @pass_environment
    def call(environment: Environment, *arguments: object, **options: object) -> object:
        lookup = cast("Callable[..., str]", environment.globals["lookup"])
        return function(*arguments, **options, decrypt=lambda path: lookup("ansible.builtin.file", path, rstrip=False))

    return call
