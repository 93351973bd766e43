# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests with addresses of both IP versions."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.all_entries import describe
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.site import Site

NETWORKS = {"six": {"cidr": "2001:db8::/64", "gateway": "2001:db8::1"}}


def guest(number, **more):
    return {
        "name": f"dns{number}",
        "kind": "container",
        "vmid": 100 + number,
        "address": f"192.0.2.{number}/24",
        "address6": f"2001:db8::{number}",
        **more,
    }


def test_pair_shares_an_address_of_each_version():
    pairs = [{"name": one, "address": one, "guests": ["dns2", "dns3"]} for one in ("192.0.2.9", "2001:DB8::9")]
    found = describe([guest(2), guest(3, kind="vm")], Site(NETWORKS, pairs=pairs))
    assert found.findings == []
    assert found.items["vm"][0]["ipconfig"] == {
        "ipconfig0": {"ip": "192.0.2.3/24", "ip6": "2001:db8::3/64", "gw6": "2001:db8::1"}
    }
    assert found.hosts()[0]["pairs"][1] == {"address": "2001:db8::9", "guests": ["2001:db8::2", "2001:db8::3"]}


@pytest.mark.parametrize(
    "wrong", [{"address6": "192.0.2.7/24"}, {"address6": "2001:db8::2"}, {"address6": True}, {"gateway6": "192.0.2.1"}]
)
def test_invalid_address(wrong):
    found = describe([guest(2), guest(3, **wrong)], Site(NETWORKS))
    assert [one.path for one in found.findings] == [f"pve_guests[dns3].{key}" for key in wrong]
