# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The release whose repository the nodes get."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.layout import Daemons, Source
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.release import choose
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ceph_plan import ceph, none, plan, texts


def node(debian, version=None, proxmox=None, **more):
    found = ceph("1", version=version, **more) if version else none(**more)
    return {"hostname": "pve1", "debian": {"release": debian}, "proxmox": {"version": proxmox}, "ceph": found}


REEF = node("bookworm", "18.2.7")


@pytest.mark.parametrize(
    ("nodes", "given", "name", "certain"),
    [
        ([REEF], {}, "reef", True),
        ([node("bookworm"), {}, REEF], {}, "reef", True),
        ([node("trixie"), node("trixie", "19.2.3")], {}, "squid", True),
        ([REEF], {"release": "squid"}, "reef", False),
        ([node("trixie")], {}, "tentacle", True),
        ([node("trixie", proxmox="9.2.2")], {"url": "http://squid.example/ceph"}, "tentacle", True),
        ([node("trixie", proxmox="9.0.3")], {}, "squid", False),
        ([node("trixie"), {}], {}, "tentacle", False),
        ([node("trixie")], {"url": "http://mirror/debian/ceph-squid/"}, "squid", True),
        ([node("bookworm")], {}, "squid", True),
        ([node("bookworm")], {"release": "reef"}, "reef", True),
        ([node("trixie", "18.2.7", repository_release="tentacle")], {}, "tentacle", True),
        ([node("trixie", "18.2.7", repository_release="squid")], {}, "squid", True),
        ([node("trixie", proxmox="9.3.1")], {}, "tentacle", True),
        ([node("trixie"), node("trixie", "21.2.0")], {}, "umbrella", True),
        ([node("trixie", "22.2.1", repository_release="squid")], {}, "", True),
        ([node("bookworm", "20.2.0")], {}, "", True),
    ],
)
def test_the_choice(nodes, given, name, certain):
    choice = choose(dict(enumerate(nodes)), given.get("release"), given.get("url"))
    assert (choice.name, choice.certain) == (name, certain)


@pytest.mark.parametrize(
    ("other", "given", "text"),
    [
        (REEF, {"release": "squid"}, "a: pve_ceph_release: names squid, but reef is installed. To upgrade, run"),
        (REEF, {"release": "quincy"}, "Ceph cannot be downgraded"),
        (REEF, {"url": "http://mirror/ceph-squid"}, "a: pve_ceph_repository_url: names squid"),
        (node("bookworm", "19.2.3"), {}, "different releases: reef on a, squid on b"),
    ],
)
def test_the_plan_refuses_to_change_a_release(other, given, text):
    nodes = {"a": REEF, "b": other}
    known = {host: one["ceph"] for host, one in nodes.items()}
    (finding,) = texts(plan(known, nodes, Daemons(["a"]), early=True, source=Source(**given)).findings)
    assert text in finding


@pytest.mark.parametrize(
    ("other", "given", "text"),
    [
        (node("trixie"), {}, "b: pve_ceph_release: Ceph release 22 is installed on a"),
        (node("trixie", "22.2.1"), {"release": "tentacle"}, "Ceph cannot be downgraded"),
    ],
)
def test_an_unknown_release_gets_no_other_repository(other, given, text):
    nodes = {"a": node("trixie", "22.2.1"), "b": other}
    known = {host: one["ceph"] for host, one in nodes.items()}
    (finding,) = texts(plan(known, nodes, Daemons(["a"]), early=True, source=Source(**given)).findings)
    assert text in finding


def test_a_joining_node_does_not_guess_the_release():
    new = node("trixie", initialized=True, installed=False)
    found = plan({"a": new["ceph"]}, {"a": new, "b": {}}, Daemons(["a"]), early=True)
    assert texts(found.findings) == ["pve_ceph_release: required, because no node with Ceph answers"]
