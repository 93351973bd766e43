# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wording import changes, changes_in


@pytest.mark.parametrize(
    ("result", "lines"),
    [
        ({"changed": True}, []),
        (
            {"changes": [{"action": "update", "item": "nas", "set": ["content"], "unset": ["nodes"]}]},
            ["update nas: content, nodes"],
        ),
        ({"changes": [{"action": "create", "item": "nas", "set": ["content"]}]}, ["create nas"]),
        (
            {"modules": {"user": {"changed": True, "changes": [{"action": "delete", "item": "a@pve"}]}}},
            ["delete user a@pve"],
        ),
        (
            {"modules": {"node_options": {"changed": True, "changes": [{"action": "update", "item": "node options"}]}}},
            ["update node options"],
        ),
        ({"modules": {"node_options": {"changed": False, "changes": []}}}, []),
        ({"modules": {"certificate": {"changed": True}}}, ["change certificate"]),
        (
            {"modules": {"cluster": {"changed": True, "cluster": {"action": "join", "name": "prod"}}}},
            ["join cluster prod"],
        ),
        ({"cluster": {"action": "none", "name": "prod"}}, []),
        ({"files": ["/etc/localtime"]}, ["change /etc/localtime"]),
        ({"missing": ["/etc/pve/ceph.conf"]}, ["initialize Ceph"]),
        ({"changes": [{"action": "create", "device": "/dev/sdb"}]}, ["create OSD on /dev/sdb"]),
        ({"changes": [{"action": "remove", "osd": 3}]}, ["remove osd.3"]),
        ({"changes": [{"action": "wipe", "device": "/dev/sdb", "contents": "ext4"}]}, ["wipe on /dev/sdb"]),
        (
            {"changes": [{"name": "store1", "path": "/mnt/datastore/store1", "filesystem": "ext4"}]},
            ["create ext4 file system /mnt/datastore/store1"],
        ),
        (
            {"changes": [{"vmid": 110, "name": "web", "from": "pve1", "to": "pve2"}, {"vmid": 111, "action": "stop"}]},
            ["migrate guest 110 web to pve2", "stop guest 111"],
        ),
        ({"changes": [{"vmid": 110, "name": "web", "snapshot": "before"}]}, ["roll back guest 110 web"]),
        ({"packages": [{"name": "pve-manager"}]}, ["upgrade 1 package"]),
        ({"packages": [{}, {}], "reboot_required": ["kernel"]}, ["upgrade 2 packages, which requires a reboot"]),
        ({"modules": ["odd"], "changes": "odd"}, []),
    ],
)
def test_changes(result: dict[str, Any], lines: list[str]) -> None:
    assert list(changes(result)) == lines


def test_lines_of_a_file_have_no_password():
    diff = {"after_header": "/a.list", "before": "# same\n", "after": "# same\ndeb https://me:secret@mirror/pve\n"}
    [change] = changes_in({"files": ["/a.list"], "diff": [diff]})
    assert (change.old, change.new) == ({"/a.list": []}, {"/a.list": ["deb https://********@mirror/pve"]})
