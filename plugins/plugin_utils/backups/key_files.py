# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files with backup keys on the controller, which may be encrypted with Ansible Vault."""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.parsing.vault import is_encrypted

from ...module_utils.core import lasting
from ...module_utils.core.errors import InputError
from ..common import awx

# Returns the plain text of an encrypted file
Decrypt = Callable[[str], str]


def read(path: str, decrypt: Decrypt | None) -> str | None:
    """Return the plain text, or None if there is no such file. Raises InputError if it cannot be read."""
    try:
        text = Path(path).read_bytes().decode(errors="replace")
        return decrypt(path) if decrypt and is_encrypted(text) else text
    except FileNotFoundError:
        return None
    except OSError as error:
        raise InputError(f"{path} cannot be read: {error.strerror}") from None
    except AnsibleError:
        raise InputError(f"{path} cannot be decrypted. Provide its vault password") from None


def why_not_kept(path: str) -> str | None:
    """Return why a new key at this path would be lost, if it would."""
    if awx.disposable():
        return "the files of this job are deleted when it ends"
    if lasting.is_temporary(path):
        return "it is in a temporary directory"
    # the path itself only exists as a dangling link
    nearest = next(one for one in (Path(path), *Path(path).absolute().parents) if os.path.lexists(one))
    return None if nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK) else f"{nearest} is not writable"


def advise_keeping(storage: str, path: str) -> str:
    """Return what to do with a key that a run has just written."""
    file = shlex.quote(path)
    text = (
        f"The encryption key of the storage {storage} is saved in {path}. Without it, no backup can be restored once the"
        " cluster is lost."
    )
    if any(Path(directory, ".git").exists() for directory in Path(path).parents):
        return (
            f"{text} Encrypt and commit it: ansible-vault encrypt {file} && git add --force {file} && git commit {file}"
        )
    return f"{text} Encrypt it with `ansible-vault encrypt {file}`, and keep a copy on another machine."
