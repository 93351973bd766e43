# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(file_backup)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..file_backup import ARGUMENTS, converge


class FileBackup(Operation):
    module = "file_backup"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Schedule backups of files
description:
  - Sets up systemd timers that back up files to Proxmox Backup Server, or with tar to a share. Jobs that are not listed are kept.
  - Runs on a node or in a guest, with Debian or Ubuntu. It installs what the jobs need.
  - Each job needs one of O(config[].storage), O(config[].repository), O(config[].nfs) and O(config[].mount).
options:
  config:
    description: List of jobs.
    suboptions:
      name:
        description: Name of the job. The job's systemd units are named C(baremetal-file-backup-NAME).
      state:
        description: V(absent) removes the timer and the secrets of the job, and keeps its backups.
      paths:
        description: >-
          Directories to back up. Tar archives can also include single files. Local file systems that are mounted below these
          paths are included. The job fails for any other, until you list it here or in O(config[].exclude_mounts). It also fails
          if a path or file system is empty that had content in the last backup.
      exclude_mounts:
        description: Leave out the file systems that are mounted on or below these directories.
        version_added: 0.8.0
      node_configuration:
        description: Back up C(/etc), C(/etc/pve) and a consistent copy of the pmxcfs database.
      before:
        description: >-
          Command to run first, such as a database dump, as a list of arguments. If the command fails, the backup fails.
      schedule:
        description: Schedule as a systemd calendar event, such as V(daily) or V(Sun 03:00).
      storage:
        description: Storage of this node on a backup server. The job uses its token and encryption key.
      repository:
        description: Backup server to back up to, as C(USER@REALM!TOKEN@SERVER:DATASTORE).
      namespace:
        description: Namespace in O(config[].repository).
      fingerprint:
        description: >-
          Fingerprint of the certificate of O(config[].repository). If omitted, the stored one is kept. An empty string
          removes the stored fingerprint.
      secret:
        description: Secret of the token in O(config[].repository). If omitted, the stored one is kept.
      encryption_key:
        description: >-
          Text of a key file without a passphrase, for O(config[].repository). Older backups need the key that they were
          made with.
      nfs:
        description: NFS share for tar archives, as C(SERVER:/EXPORT). It is only mounted while the job runs.
      mount:
        description: Mount point of a share or disk for tar archives. The job fails if nothing is mounted there.
      directory:
        description: Directory for the archives, relative to the share. Defaults to C(file-backups/HOSTNAME).
      keep:
        description: Number of tar archives to keep. Required with C(nfs) and C(mount).
      encrypt_to:
        description: Public keys of age or SSH for which tar archives are encrypted.
      unencrypted:
        description: Allow C(node_configuration) without encryption, although it contains keys and passwords.
      notify:
        description: >-
          When to notify. Nodes use the notification system of Proxmox VE, in addition to C(webhook) and C(mail).
      webhook:
        description: URL to which notifications are posted as JSON.
      mail:
        description: Recipients of notifications. Requires C(/usr/sbin/sendmail).
      test:
        description:
          - With O(config[].repository), back up and restore 4 KiB if the address, the secret or the key is new. This is not
            reported as a change. M(baremetal.proxmox.pbs_test_cleanup) removes that backup.
        version_added: 0.3.0
  client_source:
    description: APT source of C(proxmox-backup-client-static). It is only added if a job needs the client and it is missing.
    suboptions:
      name:
        description: Name of the file in C(/etc/apt/sources.list.d), without the extension.
      uri:
        description: URL of the repository.
      suite:
        description: Suite, such as V(trixie).
      components:
        description: Components, such as V(main).
      signed_by:
        description: Path of the keyring.
      keyring_url:
        description: URL from which the keyring is downloaded.
      checksum:
        description: Checksum of the keyring, such as C(sha256:…).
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
