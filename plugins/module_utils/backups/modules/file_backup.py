# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(file_backup)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from ..file_backup import schedule_jobs
from ..options import FileBackupOptions


class FileBackup(Operation):
    module = "file_backup"
    options = FileBackupOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        return schedule_jobs(Machine(), read_options(FileBackupOptions, module.params), check_mode=module.check_mode)

    documentation = """
short_description: Schedule backups of files
description:
  - Sets up systemd timers that back up files to Proxmox Backup Server, or with tar to a share. Jobs that are not listed are kept.
  - Runs on a node or in a guest, with Debian or Ubuntu. It installs what the jobs need.
  - Each job needs one of O(config[].storage), O(config[].repository), O(config[].nfs) and O(config[].mount).
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Back up the data of an application to a NAS
  baremetal.proxmox.file_backup:
    config:
      - {name: wiki, paths: [/srv/wiki], schedule: '02:30', nfs: 'nas.example.org:/backup/wiki', keep: 14, mail: [root]}
"""
    returns = """
changes:
  description: The packages that were installed, and the jobs that were created, updated or deleted.
  returned: success
  type: list
  elements: dict
  sample: [{action: create, item: wiki}]
tested:
  description: The jobs that have passed a test backup in this run.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
"""
