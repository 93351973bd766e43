# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What hosts and guests get if the inventory does not say: their repository, and the login at the proxy."""

import base64

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import enterprise
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.apt.debian import PBS, PVE
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.phases import ceph_cluster
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.host.phases import base
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import READ, Run

OFFICIAL = "https://enterprise.proxmox.com/debian/pve"


def host(*, installed=True, present=None, **variables):
    node = {
        "debian": {"release": "trixie"},
        "proxmox": {"installed": installed},
        "packages": {"proxmox-backup-server": "4.2" if installed else None},
        "unfinished": {"install": False, "backup_server": False},
        "enterprise": dict.fromkeys(("pve", "pbs"), present) if present else {},
    }
    own = {"inventory_hostname": "pve1", "groups": {"pve": ["pve1"]}, "ansible_play_hosts": ["pve1"]}
    return Run({**own, READ: {"node": node}, **variables}, DataLoader()).own


@pytest.mark.parametrize("product", [PVE, PBS], ids=["node", "server"])
@pytest.mark.parametrize(
    ("state", "given", "component"),
    [
        ({}, {}, "no-subscription"),
        ({"present": "official"}, {}, "enterprise"),
        ({"present": "official"}, {"repository": "no-subscription"}, "no-subscription"),
        ({"present": "mirror"}, {}, None),
        ({}, {"subscription_key": "key"}, "enterprise"),
        ({"present": "lapsed"}, {"subscription_key": "key"}, "no-subscription"),
        ({}, {"subscription_key": "key", "repository_url": "http://mirror.example.org"}, "no-subscription"),
        ({"installed": False}, {"subscription_key": "key"}, "no-subscription"),
    ],
)
def test_repository(product, state, given, component):
    own = host(**state, **{f"{product.role}_{name}": value for name, value in given.items()})
    sources = product.sources(own, installed=True).get("config", ())
    assert [one["components"] for one in sources] == ([[f"{product.short}-{component}"]] if component else [])


def test_new_node_switches_once_it_has_its_key():
    (call,) = PVE.switch_to_subscription(host(installed=False, pve_host_subscription_key="key"))
    assert call.arguments["config"][0]["uri"] == OFFICIAL
    assert list(PVE.switch_to_subscription(host(installed=False))) == []


@pytest.mark.parametrize(
    ("given", "component"),
    [
        ({}, "no-subscription"),
        ({"present": "official"}, "enterprise"),
        ({"present": "mirror"}, "manual"),
        ({"installed": False, "pve_host_subscription_key": "key"}, "enterprise"),
        ({"present": "official", "pve_ceph_repository": "test"}, "test"),
        ({"pve_host_repository": "none"}, "manual"),
    ],
)
def test_ceph_follows_its_node(given, component):
    assert ceph_cluster.component(host(**given)) == component


@pytest.mark.parametrize(
    ("line", "has_login", "found"),
    [
        (f"deb {OFFICIAL} trixie pve-enterprise", True, {"pve": "official"}),
        (f"deb {OFFICIAL} trixie pve-enterprise", False, {}),
        (f"# deb {OFFICIAL} trixie pve-enterprise", True, {}),
        ("deb file:///mnt/mirror trixie pve-enterprise", False, {"pve": "mirror"}),
    ],
)
def test_enterprise_repository_counts_with_a_subscription(tmp_path, line, has_login, found):
    (tmp_path / "etc/apt/auth.conf.d").mkdir(parents=True)
    (tmp_path / "etc/apt/sources.list").write_text(f"{line}\n")
    (tmp_path / "etc/apt/auth.conf.d/pve.conf").write_text("machine enterprise.proxmox.com" * has_login)
    assert enterprise.find_repositories(Machine(tmp_path)) == found


@pytest.mark.parametrize(("status", "found"), [("active", "official"), ("expired", "lapsed")])
def test_subscription_that_has_ended_does_not_count(tmp_path, status, found):
    (tmp_path / "etc/apt").mkdir(parents=True)
    (tmp_path / "etc/apt/sources.list").write_text(f"deb {OFFICIAL} trixie pve-enterprise\n")
    (tmp_path / "etc/subscription").write_bytes(
        b"key\nsum\n" + base64.encodebytes(b'{"status": "%s"}' % status.encode())
    )
    assert enterprise.find_repositories(Machine(tmp_path)) == {"pve": found}


@pytest.mark.parametrize(
    ("given", "keys"),
    [({}, {"proxy"}), ({"pve_base_guests": True}, {"proxy", "proxy_password"}), ({"pve_base_guests": False}, set())],
)
def test_guests_only_get_the_login_at_the_proxy_on_request(given, keys):
    proxy = {"pve_base_proxy": "http://proxy:3128", "pve_base_proxy_username": "a", "pve_base_proxy_password": "b"}
    own = host(**proxy, **given)
    assert base.of_guest(own).keys() & {"proxy", "proxy_password"} == keys
    assert base.options(own)["proxy_password"] == "b"
