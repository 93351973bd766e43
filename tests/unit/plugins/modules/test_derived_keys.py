# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keys in real answers that are no settings of their own, and must not hide an item."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.realms import Realm
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import BackupJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

LDAP = {"type": "ldap", "server1": "192.0.2.20", "base_dn": "dc=example", "user_attr": "uid"}
OLD_SYNC = {**LDAP, "sync-defaults-options": "full=1,purge=1,remove-vanished=entry;properties;acl"}
LOCAL = {"storage": "local", "type": "dir", "path": "/var/lib/vz", "content": "iso", "priority": 0}
JOB = {"id": "old", "type": "vzdump", "schedule": "daily", "all": 1, "maxfiles": 3}


@pytest.mark.parametrize(
    ("resource", "answers", "option"),
    [
        (Realm, {Realm.path: [{"realm": "corp"}], f"{Realm.path}/corp": OLD_SYNC}, "sync_defaults_options"),
        (Storage, {Storage.path: [LOCAL]}, "content"),
        (BackupJob, {BackupJob.path: [JOB]}, "prune_backups"),
    ],
)
def test_the_item_is_gathered(tmp_path, monkeypatch, resource, answers, option):
    api = StandIn(tmp_path, monkeypatch, "8.4")
    send = api.send
    api.send = lambda method, path, *rest: answers[path] if path in answers else send(method, path, *rest)
    result = api.module(resource, state="gathered")
    assert ([option in one for one in result["gathered"]], result["warnings"]) == ([True], [])
