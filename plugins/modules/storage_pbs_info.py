#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: storage_pbs_info
short_description: Check whether a cluster can access its backup servers
version_added: 0.1.0
description:
  - For storages of type C(pbs), returns whether they are defined, whether the stored password or token secret is valid, and the
    fingerprint of the encryption key. No secrets are returned.
  - Runs on a cluster node, so that it uses the same network path as backups.
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
  - baremetal.proxmox.internal
options:
  config:
    description: The storages to check.
    type: list
    elements: dict
    required: true
    suboptions:
      storage:
        description: Storage ID.
        type: str
        required: true
      server:
        description: Address or host name of the backup server.
        type: str
        required: true
      port:
        description: Port of the backup server.
        type: int
        default: 8007
      username:
        description: User or API token, such as V(rack@pbs!cluster).
        type: str
        required: true
      fingerprint:
        description: SHA-256 fingerprint of the server's certificate. Without it, the node must trust the certificate's CA.
        type: str
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Check access to the backup server
  baremetal.proxmox.storage_pbs_info:
    config:
      - storage: pbs
        server: 192.0.2.31
        username: rack@pbs!cluster
        fingerprint: "{{ backup_server.fingerprint }}"
"""

RETURN = r"""
storages:
  description: Results by storage ID.
  returned: success
  type: dict
  contains:
    defined:
      description: Whether the cluster has this storage.
      type: bool
    server:
      description: Address of the server in the existing definition.
      type: str
      version_added: 0.8.0
    datastore:
      description: Datastore in the existing definition.
      type: str
      version_added: 0.8.0
    has_master_key:
      description: Whether the existing definition has a master key.
      type: bool
      version_added: 0.8.0
    secret:
      description: Result of a login with the stored secret, V(works), V(refused), V(unreachable), or V(none) without a secret.
      type: str
    reason:
      description: Error message of a failed login.
      type: str
    encryption_key:
      description: Fingerprint of the encryption key, V(1) for a key without one, null if there is no key.
      type: str
"""

from contextlib import closing
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api.backup_storage import login_state
from ..module_utils.api.client import Client, local_session
from ..module_utils.core import errors
from ..module_utils.core.prepared import PreparedModule

CONFIG_SPEC = {
    "storage": {"type": "str", "required": True},
    "server": {"type": "str", "required": True},
    "port": {"type": "int", "default": 8007},
    "username": {"type": "str", "required": True},
    "fingerprint": {"type": "str"},
}


def main() -> None:
    module = PreparedModule(
        argument_spec={"config": {"type": "list", "elements": "dict", "required": True, "options": CONFIG_SPEC}},
        supports_check_mode=True,
    )

    def main_part(module: AnsibleModule) -> dict[str, Any]:
        with closing(Client(local_session(), local=True)) as client:
            return {"changed": False, "storages": login_state(client, module.params["config"])}

    errors.run(module, main_part)


if __name__ == "__main__":
    main()
