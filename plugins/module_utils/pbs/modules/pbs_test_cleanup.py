# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_test_cleanup)."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import closing
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ...api.backup_trial import PREFIX
from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...core.effects import Change, Declared
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..options import CleanupOptions


def remove(client: Client, store: str, ns: str, *, check: bool) -> Iterator[str]:
    path = f"/admin/datastore/{quote(store, safe='')}/groups"
    for row in client.get(path, ns=ns or None):
        if row["backup-type"] == "host" and re.fullmatch(rf"{PREFIX}[0-9a-f]{{12}}", row["backup-id"]):
            if not check:
                client.delete(path, ns=ns or None, **{name: row[name] for name in ("backup-type", "backup-id")})
            yield "/".join(filter(None, (store, ns, "host", row["backup-id"])))


class PbsTestCleanup(Operation):
    module = "pbs_test_cleanup"
    options = CleanupOptions
    connection = BACKUP_CONNECTION_SPEC
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        found: list[str] = []
        with closing(Client.backup_server(module)) as client:
            for one in read_options(CleanupOptions, module.params).namespaces:
                found += remove(client, one.store, one.ns, check=module.check_mode)
        diff = {"before": {"groups": found}, "after": {"groups": []}}
        changes = [Change("remove", f"test backup {name}") for name in found]
        return Declared({"changed": bool(found), "removed": found, "diff": diff}, *changes)

    documentation = """
short_description: Remove test backups from a Proxmox Backup Server
version_added: 0.3.0
description:
  - Removes the groups C(host/baremetal-proxmox-test-RANDOM) that M(baremetal.proxmox.storage_pbs_test) leaves, and no others.
extends_documentation_fragment:
  - baremetal.proxmox.connection.backup_server
  - baremetal.proxmox.connection
  - ansible.builtin.action_common_attributes
  - baremetal.proxmox.internal
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: debian
"""
    examples = """
- name: Remove the test backups of a cluster
  baremetal.proxmox.pbs_test_cleanup:
    namespaces:
      - {store: store1, ns: rack}
"""
    returns = """
removed:
  description: The groups, each as C(DATASTORE/NAMESPACE/host/ID).
  returned: success
  type: list
  elements: str
"""
