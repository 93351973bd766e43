# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files with backup keys on the controller, which may be encrypted with Ansible Vault."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.parsing.vault import is_encrypted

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
    # the path itself only exists as a dangling link
    nearest = next(one for one in (Path(path), *Path(path).absolute().parents) if os.path.lexists(one))
    return None if nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK) else f"{nearest} is not writable"
