# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The repository that the role pve_ceph chooses if the inventory names no release."""

from __future__ import annotations

import json
import re
import subprocess


def test_members_and_joining_nodes_get_the_installed_release(tmp_path):
    def host(debian, version, *members):
        read = {"node": {"debian": {"release": debian}, "ceph": {"version": version, "initialized": bool(version)}}}
        return {
            "pve_ceph_members": members,
            "__pve_read": read,
            "__pve_ceph_own": read,
            "__pve_ceph_others": {"results": []},
        }

    hosts = {
        "joining": host("bookworm", None, "joining", "member"),
        "member": host("bookworm", "18.2.7", "joining", "member"),
        "new": host("trixie", None, "new"),
    }
    show = {"debug": {"msg": "{{ inventory_hostname }} gets {{ __pve_ceph_url | basename }}"}}
    tasks = [{"import_role": {"name": "baremetal.proxmox.pve_ceph", "tasks_from": "variables"}}]
    tasks += [{**show, "vars": {"__pve_ceph_background": early}} for early in (True, False)]
    inventory, playbook = tmp_path / "hosts.json", tmp_path / "play.yml"
    inventory.write_text(json.dumps({"all": {"hosts": hosts, "vars": {"ansible_connection": "local"}}}))
    playbook.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    command = ["env", "ANSIBLE_STDOUT_CALLBACK=default", "ansible-playbook", "-i", inventory, playbook]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    expected = [("joining", "reef"), ("member", "reef"), ("new", "tentacle")] * 2
    assert sorted(re.findall(r"(\w+) gets ceph-(\w+)", done.stdout)) == sorted(expected), done.stdout + done.stderr
