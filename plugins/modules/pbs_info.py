#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pbs_info
short_description: Gather information about a Proxmox Backup Server
version_added: 0.1.0
description:
  - Returns what a cluster needs to use a backup server, such as its fingerprint and its datastores.
  - On the server itself, the module reads the fingerprint from the certificate file, so it can be trusted.
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
extends_documentation_fragment:
  - baremetal.proxmox.connection.backup_server
  - baremetal.proxmox.connection
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  platform:
    platforms: debian
    support: full
options:
  wait:
    description:
      - Seconds to wait for the daemons of this machine to start. If they do not, the module fails with their journal.
      - Not valid with O(api_host).
    type: int
    default: 0
    version_added: 0.3.0
  health:
    description: Also return RV(health). That lists all backups, which takes a while on a large server.
    type: bool
    default: false
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Gather the fingerprint on the server
  baremetal.proxmox.pbs_info:
  register: backup_server
"""

RETURN = r"""
installed:
  description: Whether Proxmox Backup Server is installed.
  returned: success
  type: bool
version:
  description: Version of the server. Null if not installed.
  returned: success
  type: str
  sample: 4.1.1
fingerprint:
  description: SHA-256 fingerprint of the certificate, as M(baremetal.proxmox.storage) takes it. Null if not installed.
  returned: success
  type: str
datastores:
  description: Names of the datastores.
  returned: success
  type: list
  elements: str
  sample: [store1]
tokens:
  description: Comments of the API tokens by token ID. Empty for a token without a comment.
  returned: success
  type: dict
  sample: {'rack@pbs!pbs': Storage pbs of the cluster rack}
health:
  description: Jobs, space and damaged backups. Times are in seconds since 1970.
  returned: with O(health), if the server is installed
  type: dict
  version_added: 0.3.0
  contains:
    datastores:
      description:
        - Each with C(name), C(used) and C(free) in bytes, the server's estimate C(full_at) or null, the C(damaged) backups,
          and the C(error) if it cannot be read.
        - C(maintenance) is true in any maintenance mode, and C(unplugged) for a removable datastore that is not mounted.
        - C(full_at) is null until the datastore has held data for a week.
      type: list
      elements: dict
    jobs:
      description:
        - Garbage collections and jobs, each with C(kind), C(id), C(store), whether it is C(scheduled), and of its last run the
          C(result), the C(time) and whether it has C(failed).
        - C(type) is V(gc), V(prune), V(verify) or V(sync). C(task) is the UPID of the last run, and C(warning) is the first
          warning in its log, as far as they are known.
        - C(missing_chunks) counts the chunks that the last complete garbage collection did not find, and C(damaged) names one
          backup for each of them. Both cover the first 20,000 lines of its log.
        - C(next_run) is when the job is due, or null. C(catching_up) is true if that was over an hour ago, but the server or
          the job has only just become able to run.
        - A running job has the UPID C(running_task), and C(running_since). A scheduled job that has been running for over a day
          also has C(silent_since), the time of its last log entry, and C(first_sync) if it is a sync job that has never
          completed.
        - C(maintenance) and C(unplugged) describe the job's datastore.
      type: list
      elements: dict
    conflicts:
      description:
        - Prune jobs that remove backups which another keeps, and pull jobs that can remove a namespace of others. Each entry
          has the C(type) and ID of the first C(job), the C(problem) and a C(hint).
      returned: if there are any
      type: list
      elements: dict
      version_added: 0.8.0
    machine:
      description:
        - C(hostname), C(services), C(filesystems), C(bonds) and the keys about disks, as in
          RV(baremetal.proxmox.node_info#module:node). Not with O(api_host).
      type: dict
      version_added: 0.4.0
    certificate_expires:
      description: When the certificate expires.
      type: int
"""

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api import backup_startup
from ..module_utils.api.client import BACKUP_CONNECTION_SPEC, Client
from ..module_utils.catalog.usage import existing_losses
from ..module_utils.core import errors
from ..module_utils.core.secrecy.masking import Module
from ..module_utils.core.wait import Deadline
from ..module_utils.health import backup_server
from ..module_utils.machine.machine import Machine


def read(client: Client) -> dict[str, Any]:
    """The status has the fingerprint of proxy.pem (src/api2/node/status.rs)."""
    if not client.installed:
        return {"installed": False, "version": None, "fingerprint": None, "datastores": [], "tokens": {}}
    status = client.get("/nodes/localhost/status")
    return {
        "installed": True,
        "version": ".".join(map(str, client.version)),
        "fingerprint": str(status["info"]["fingerprint"]).upper(),
        "datastores": sorted(row["store"] for row in client.get("/admin/datastore")),
        "tokens": {
            row["tokenid"]: str(row.get("comment") or "")
            for user in client.get("/access/users", include_tokens=1)
            for row in user.get("tokens") or ()
        },
    }


def read_health(client: Client, machine: Machine | None) -> dict[str, Any]:
    health = backup_server.read(client, machine)
    if conflicts := existing_losses.of_server(client):
        health["conflicts"] = conflicts
    return health


def run(connect: Callable[[AnsibleModule], Client] = Client.backup_server) -> None:
    module = Module(
        argument_spec={
            "wait": {"type": "int", "default": 0},
            "health": {"type": "bool", "default": False},
            **BACKUP_CONNECTION_SPEC,
        },
        supports_check_mode=True,
    )

    def gather(module: AnsibleModule) -> dict[str, Any]:
        if module.params["wait"] and module.params["api_host"]:
            raise errors.InputError("wait: not valid with api_host.")
        client = connect(module)
        try:
            if module.params["wait"] and client.installed:
                backup_startup.wait(client, Machine(), Deadline(module.params["wait"]))
            machine = None if module.params["api_host"] else Machine()
            health = {"health": read_health(client, machine)} if module.params["health"] and client.installed else {}
            return {"changed": False, **read(client), **health}
        finally:
            client.close()

    errors.run(module, gather)


def main() -> None:
    run()


if __name__ == "__main__":
    main()
