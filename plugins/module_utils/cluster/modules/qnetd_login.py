# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(qnetd_login). Only 'pvecm qdevice setup' logs in to the QNetd host (PVE/CLI/pvecm.pm)."""

from __future__ import annotations

import re
import time
from collections.abc import Collection

from ansible.module_utils.basic import AnsibleModule

from ...core import wording
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.files import write
from ...machine.machine import Machine
from ..options import LoginOptions

_FILE = "/root/.ssh/authorized_keys"
# The comment of the line for a setup
_MARK = "baremetal.proxmox-qdevice-setup"
# After this time, sshd ignores the line that a killed run has left
_SECONDS = 3600


def _type_and_data(line: str) -> str:
    return " ".join(line.split()[:2])


def _name_if_unwanted(line: str, keys: Collection[str]) -> str | None:
    """A line with options, such as a forced command, is somebody's own work."""
    words = line.split()
    if words[-1:] == [_MARK]:
        return "the QDevice setup"
    if _type_and_data(line) in keys and len(words) == 3 and words[2].startswith("root@"):
        return words[2]
    return None


class QnetdLogin(Operation):
    module = "qnetd_login"
    options = LoginOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(LoginOptions, module.params)
        revoked = set(map(_type_and_data, options.revoke))
        path = Machine().path(_FILE)
        # other lines may have any encoding
        before = path.read_bytes().decode("latin-1") if path.exists() else ""
        kept, removed = [], []
        for line in re.findall(r".*\n|.+", before):
            if name := _name_if_unwanted(line, revoked):
                removed.append(name)
            else:
                kept.append(line)
        changes = [wording.item("remove", f"the SSH key of {name}") for name in dict.fromkeys(removed)]
        if options.grant is not None:
            expiry = time.strftime("%Y%m%d%H%M", time.localtime(time.time() + _SECONDS))
            # sshd takes the first line with this key
            kept.insert(0, f'expiry-time="{expiry}" {_type_and_data(options.grant)} {_MARK}\n')
            changes.append(wording.item("add", "the SSH key of the QDevice setup"))
        if changes and not module.check_mode:
            path.parent.mkdir(mode=0o700, exist_ok=True)
            write(path, "".join(kept).encode("latin-1"), None if path.exists() else 0o600)
        prepared = "".join(f"{change['action']} {change['item']}\n" for change in changes)
        return {"changed": bool(changes), "changes": changes, "diff": {"prepared": prepared}}

    documentation = """
short_description: Let a node log in to the QNetd host while it sets up the QDevice
version_added: 0.8.0
description:
  - Edits C(/root/.ssh/authorized_keys) on the QNetd host. Every call removes the line that an earlier one has added.
extends_documentation_fragment: [baremetal.proxmox.node, baremetal.proxmox.internal]
"""
    examples = """
- name: Take the login of a node back
  baremetal.proxmox.qnetd_login:
    revoke: ["{{ lookup('ansible.builtin.file', 'pve1.pub') }}"]
"""
    returns = """
changes:
  description: The keys that were added or removed.
  returned: success
  type: list
  elements: dict
"""
