# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage_ceph_conf)."""

from __future__ import annotations

import re
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ...ceph.conf import parse
from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.files import write
from ...machine.machine import Machine
from ..options import CephConfOptions
from ..resources.storage import Storage

# PVE/CephConfig.pm: where ceph_connect_option looks
FOLDER = "/etc/pve/priv/ceph"


def text(storage: str, conf: str) -> str:
    """The contents of the file. Raises InputError for a text without sections, and does not quote it."""
    sections = parse(conf)
    if not sections:
        raise InputError("conf: there is no section such as [global].")
    body = conf.strip("\n") + "\n"
    if any("keyring" in keys for keys in sections.values()):
        return body
    line = f"keyring = {FOLDER}/{storage}.keyring\n"
    if "global" in sections:
        return re.sub(r"(?m)^(\s*\[\s*global\s*\][^\n]*\n)", lambda match: match[1] + line, body, count=1)
    return f"[global]\n{line}\n{body}"


class StorageCephConf(Operation):
    module = "storage_ceph_conf"
    options = CephConfOptions

    def __init__(self, root: Path = Path("/")) -> None:
        self.root = root

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(CephConfOptions, module.params)
        storage = options.storage
        try:
            Storage.key.read(storage)
        except ValueError as error:
            raise InputError(f"storage: {error}.") from error
        wanted, path = text(storage, options.conf), f"{FOLDER}/{storage}.conf"
        changed = Machine(self.root).read(path) != wanted
        if changed and not module.check_mode:
            file = self.root / path.lstrip("/")
            file.parent.mkdir(exist_ok=True)
            # below /etc/pve/priv the cluster file system only creates files of this mode
            write(file, wanted, 0o600)
        return {"changed": changed, "path": path}

    documentation = """
short_description: Manage the ceph.conf of a storage on an external Ceph cluster
description:
  - Writes C(/etc/pve/priv/ceph/STORAGE.conf), which Proxmox VE uses for an RBD storage on a Ceph cluster that it does not
    manage.
  - Adds the option C(keyring) for the key of the storage, C(/etc/pve/priv/ceph/Storage.keyring), if O(conf) has none.
  - To define the storage and its key, use M(baremetal.proxmox.storage).
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
    details: The file may hold secrets.
  platform:
    platforms: debian
    support: full
seealso:
  - module: baremetal.proxmox.storage
"""
    examples = """
- name: Encrypt the traffic to the external cluster
  baremetal.proxmox.storage_ceph_conf:
    storage: far
    conf: |
      [global]
      ms_client_mode = secure
"""
    returns = """
path:
  description: Path of the file.
  returned: success
  type: str
  sample: /etc/pve/priv/ceph/far.conf
"""
