# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The repository that the role pve_ceph chooses if the inventory names no release."""

from __future__ import annotations

import pytest
from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run


class Hosts(dict):
    raw_get = dict.get


@pytest.mark.parametrize("early", [True, False])
@pytest.mark.parametrize(
    ("name", "mirror", "release"),
    [
        *((name, mirror, "reef") for name in ("joining", "member") for mirror in (False, True)),
        ("new", False, "tentacle"),
    ],
)
def test_members_and_joining_nodes_get_the_installed_release(name, mirror, release, early):
    def host(debian, version, *members):
        read = {"node": {"debian": {"release": debian}, "ceph": {"version": version, "initialized": bool(version)}}}
        return {"pve_ceph_members": list(members), "__pve_seen" if early else "__pve_read": read}

    hosts = Hosts(
        joining=host("bookworm", None, "joining", "member"),
        member=host("bookworm", "18.2.7", "joining", "member"),
        new=host("trixie", None, "new"),
    )
    play = {"inventory_hostname": name, "hostvars": hosts, "ansible_play_hosts": list(hosts), "__pve_background": early}
    if mirror:
        trusted = template.trust_as_template
        play["pve_ceph_repository_url"] = trusted("https://mirror.example.org/ceph-{{ pve_ceph_release }}")
        play["pve_ceph_release"] = "squid"
    [call] = task(Run(hosts[name] | play, DataLoader()), "ceph.repository").calls
    assert call.arguments["config"][0]["uri"].endswith(f"/ceph-{release}")


def test_repository_of_an_unknown_release_stays():
    read = {"node": {"debian": {"release": "trixie"}, "ceph": {"version": "22.2.0", "initialized": True}}}
    hosts = Hosts(member={"pve_ceph_members": ["member"], "__pve_read": read})
    play = {"inventory_hostname": "member", "hostvars": hosts, "ansible_play_hosts": ["member"]}
    assert task(Run(hosts["member"] | play, DataLoader()), "ceph.repository").calls == []
