# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(storage_pbs_fingerprint)."""

from __future__ import annotations

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import CONNECTION_SPEC, Client
from ...core import wording
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..options import FingerprintOptions


def replace(client: Client, previous: str, new: str, *, check: bool) -> Result:
    previous, new = previous.upper(), new.upper()
    rows = client.get("/storage", type="pbs") if client.installed and previous != new else ()
    names = sorted(row["storage"] for row in rows if str(row.get("fingerprint")).upper() == previous)
    for name in () if check else names:
        client.put(f"/storage/{name}", fingerprint=new)
    return {
        "changed": bool(names),
        "changes": [wording.item("update", name, kind="the fingerprint of storage") for name in names],
        "diff": {"before": dict.fromkeys(names, previous), "after": dict.fromkeys(names, new)},
    }


class StoragePbsFingerprint(Operation):
    module = "storage_pbs_fingerprint"
    options = FingerprintOptions
    connection = CONNECTION_SPEC
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(FingerprintOptions, module.params)
        with closing(Client.from_module(module)) as client:
            return replace(client, options.previous, options.fingerprint, check=module.check_mode)

    documentation = """
short_description: Make a cluster trust the new certificate of a backup server
description:
  - Replaces a fingerprint in all storages of the type C(pbs) that have it. On a machine without Proxmox VE, it does nothing.
extends_documentation_fragment:
  - baremetal.proxmox.connection
  - baremetal.proxmox.internal
attributes:
  check_mode:
    description: Returns what would change, without changing anything.
    support: full
  diff_mode:
    description: Returns the fingerprints by storage.
    support: full
"""
    examples = """
- name: Trust the certificate that pbs_certificate has installed
  baremetal.proxmox.storage_pbs_fingerprint:
    previous: "{{ hostvars.pbs1.certificate.previous_fingerprint }}"
    fingerprint: "{{ hostvars.pbs1.certificate.fingerprint }}"
  run_once: true
"""
    returns = """
changes:
  description: The storages that were changed, each as C(item).
  returned: success
  type: list
  elements: dict
"""
