# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""On 30 hosts, one fault is one line."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.preflight import report

from .racks import Rack, facts

HOSTS = tuple(f"pve{number}" for number in range(1, 31))
ALL = ", ".join(HOSTS)


def thirty():
    rack = Rack(HOSTS)
    for number, host in enumerate(HOSTS, 1):
        rack.facts[host] = facts(number)
        rack.links[host] = [{"number": 0, "address": f"10.99.0.1{number}"}]
    return rack


def spoil(rack, near, far, **ping):
    for one in near:
        for other in far:
            rack.bad_pings[one, other, "management"] = rack.bad_pings[other, one, "management"] = ping


def shown(rack, check):
    return [line for line in report.lines(rack.machines(), rack.verdict()) if f": {check}: " in line]


@pytest.mark.parametrize(
    ("near", "far", "hosts"),
    [
        (HOSTS, HOSTS, f"between any two of {ALL}"),
        (HOSTS[:2], HOSTS[2:], f"from pve1, pve2 to {', '.join(HOSTS[2:])}"),
        (HOSTS[:2], HOSTS, f"for 57 pairs of {ALL}"),
    ],
)
def test_latency(near, far, hosts):
    rack = thirty()
    spoil(rack, near, far, rtt_ms={"median": 14})
    spoil(rack, ["pve2"], ["pve9"], rtt_ms={"median": 40})
    assert shown(rack, "corosync_latency") == [
        f"FAIL     pve2: corosync_latency: expected at most 5 ms on link 0 {hosts}, found up to 40 ms (to pve9)"
    ]


def test_override_of_one_host_does_not_accept_the_other_pairs():
    rack = thirty()
    spoil(rack, HOSTS, HOSTS, rtt_ms={"median": 14})
    rack.declared["pve1"]["overrides"] = {"corosync_latency": "other building"}
    assert [line.split()[:2] for line in shown(rack, "corosync_latency")] == [["FAIL", "pve2:"], ["accepted", "pve1:"]]


@pytest.mark.parametrize(
    ("ping", "check"), [({"received": 0}, "network_reach"), ({"passed": False, "largest": 1400}, "network_mtu")]
)
def test_broken_network(ping, check):
    rack = thirty()
    spoil(rack, HOSTS, HOSTS, **ping)
    (line,) = shown(rack, check)
    assert f"between any two of {ALL}" in line


def clones():
    rack = thirty()
    for host in HOSTS:
        rack.facts[host]["memory"]["ecc"] = False
        rack.facts[host]["machine_id"] = "abc"
        rack.names[host] = {name: {"answer": [], "error": None} for name in HOSTS}
        rack.declared[host]["requirements"] = {"levels": {"name_unresolved": "warn"}}
    return rack


@pytest.mark.parametrize("check", ["memory_ecc", "machine_id_unique", "name_unresolved"])
def test_fault_of_all_hosts(check):
    (line,) = shown(clones(), check)
    assert f" {ALL}: {check}: " in line


def test_the_artifact_has_each_pair():
    rack = thirty()
    spoil(rack, HOSTS, HOSTS, rtt_ms={"median": 14})
    assert [one["name"] for one in rack.verdict().as_dict()["failures"]].count("corosync_latency") == 30 * 29 // 2
