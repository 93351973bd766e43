# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Racks whose links work, but badly, and healthy ones that look similar."""

from __future__ import annotations

import random
from collections import defaultdict

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import frames
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import link_speeds, network
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept.cables import cabling
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept.model import Limits

from .racks import GIB, NICS, findings, rack, run, stage

STAGES = ("cabling", "sameness", "network")
QUIET = {"rx_packets": 900, "tx_packets": 100, "rx_errors": 0, "rx_crc_errors": 0, "carrier_changes": 2}


def sent_by(port):
    for number in range(frames.rounds(port)):
        for segment in port["segments"]:
            for size in frames.sizes(segment["mtu"]):
                yield number % frames.ROUNDS if port["bonded"] else 0, segment, size


def counted(site, outgoing=None, incoming=None, overflow=None, spray=False, seed=1):
    """Answers of cabling, with shares of lost frames by NODE/NIC. The switch gives a frame to one of lan0 and lan1."""
    chance, answers = random.Random(seed), {}
    tallies = {name: defaultdict(frames._Tally) for name in site.names}
    missed = {name: defaultdict(int) for name in site.names}

    def loses(shares, host, nic):
        return chance.random() < (shares or {}).get(f"{host}/{nic}", 0)

    def deliver(host, port, address, segment, size):
        member = chance.randrange(2) if spray else address % 2
        for nic in {"eno": ["eno1"], "lan": [f"lan{member}"], "san": ["san0", "san1"]}[port["nic"][:3]]:
            if loses(incoming, host, nic):
                continue
            if loses(overflow, host, nic):
                missed[host][nic] += 1
                continue
            tally = tallies[host][nic, segment["vlan"], segment["id"], port["id"]]
            tally.largest, tally.count = max(tally.largest, size), tally.count + 1
            tally.sources.add(address)

    for host, (call,) in cabling.plan(site).calls["send"].items():
        ports = call["arguments"]["ports"]
        answers["send", host, ""] = {"errors": {}, "rounds": {port["nic"]: frames.rounds(port) for port in ports}}
        for port in ports:
            for frame in (one for one in sent_by(port) if not loses(outgoing, host, port["nic"])):
                for other in (name for name in site.names if name != host):
                    deliver(other, port, *frame)
    for host in site.names:
        answers["collect", host, ""] = {"heard": frames._rows(tallies[host], missed[host])}
    return answers


def with_nics(names=NICS, site=None, **values):
    site = site or rack()
    for one in site.nodes:
        for name in names:
            one.seen["nics"][name].update(values)
    return site


def loaded(site, mbit, **more):
    answer = {"mbit": mbit, "corosync": {"0": 0.3}, **more}
    return {("load", host, name): answer for host in site.names for name in site.networks}


def on_all(*names):
    return [f"pve{number}/{name}" for number in (1, 2, 3) for name in names]


@pytest.mark.parametrize("speed", [1000, 2500, 10000, 25000, 100000])
def test_healthy_rack_passes(speed):
    site = with_nics(speed=speed, max_speed=speed, common_speed=speed, duplex="full")
    result = run(site, *STAGES, answers=counted(site) | loaded(site, 0.93 * speed, cpu=97, retransmitted=0.002))
    assert [stage(result, name)["status"] for name in STAGES] == ["passed"] * 3
    assert [one["value"] for one in stage(result, "cabling")["series"][0]["points"]] == [0] * 15


# -- lost frames


@pytest.mark.slow
@pytest.mark.parametrize("share", [0.03, 0.3, 0.7])
@pytest.mark.parametrize("port", ["pve3/lan0", "pve1/eno1", "pve2/san1"])
@pytest.mark.parametrize("directions", [["outgoing"], ["incoming"], ["outgoing", "incoming"]])
def test_only_the_lossy_port_is_named(port, share, directions):
    site = rack()
    result = run(site, "cabling", answers=counted(site, **{name: {port: share} for name in directions}))
    assert list(findings(result)) == [f"{port}/loss"]
    assert any("p" in "".join(one["rows"]) and one["lossy"] for one in stage(result, "cabling")["grids"])


def test_all_ports_lose_alike():
    site = rack()
    answers = counted(site, outgoing=dict.fromkeys(on_all("eno1"), 0.1))
    text = " ".join(findings(run(site, "cabling", answers=answers)).values())
    assert all(f"{name} eno1" in text for name in site.names)
    assert not findings(run(rack(limits=Limits(frame_loss=0.2)), "cabling", answers=answers))


def test_two_nodes_name_both_ends():
    (text,) = findings(run(rack(2), "cabling", answers=counted(rack(2), incoming={"pve2/eno1": 0.2}))).values()
    assert "pve1 eno1 (sw1 Eth1/1)" in text and "pve2 eno1 (sw1 Eth1/6)" in text


@pytest.mark.parametrize(
    "harmless", [{"spray": True}, {"overflow": dict.fromkeys(on_all(*NICS), 0.4)}, {"incoming": {"pve1/eno1": 0.001}}]
)
def test_missing_frames_that_are_no_fault(harmless):
    assert run(rack(), "cabling", answers=counted(rack(), **harmless))["errors"] == []


def test_overflow_excuses_only_its_own_frames():
    answers = counted(rack(), incoming={"pve2/lan1": 0.2}, overflow={"pve2/lan1": 0.2})
    assert list(findings(run(rack(), "cabling", answers=answers))) == ["pve2/lan1/loss"]


# -- counters


@pytest.mark.parametrize(
    ("name", "first", "last", "item"), [("cabling", "listen", "collect", ""), ("network", "receive", "load", "storage")]
)
@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ({}, {"rx_crc_errors": 3, "rx_packets": 3000}, ["pve2/san0/errors"]),
        ({}, {"rx_errors": 40, "rx_packets": 9_000_000}, ["pve2/san0/errors"]),
        ({}, {"rx_packets": 20, "rx_crc_errors": 30, "carrier_changes": 4}, ["pve2/san0/errors", "pve2/san0/flapping"]),
        ({}, {"rx_errors": 1, "rx_packets": 3000}, []),
        ({}, {"carrier_changes": 4}, ["pve2/san0/flapping"]),
        ({}, {"rx_crc_errors": 1, "rx_errors": 1, "rx_packets": 9_000_000}, []),
        ({"rx_crc_errors": 70}, {"rx_crc_errors": 70, "rx_packets": 3000}, []),
        ({"rx_length_errors": 0}, {"rx_length_errors": 160, "rx_errors": 160}, []),
    ],
)
def test_counters_before_and_after(name, first, last, item, before, after, expected):
    site = rack()
    answers = counted(site) | loaded(site, 9300)
    answers[first, "pve2", item] = {"listening": True, "counters": {"san0": QUIET | before}}
    answers[last, "pve2", item] = answers[last, "pve2", item] | {"counters": {"san0": QUIET | after}}
    result = run(site, name, answers=answers)
    assert list(findings(result)) == expected
    assert ["pve1", "eno1", *["not read"] * 4] in stage(result, name)["tables"][-1]["rows"]


# -- speed


@pytest.mark.parametrize("supported", [None, 100, 40000])
def test_all_links_at_100_mbit(supported):
    site = with_nics(speed=100, max_speed=supported)
    assert list(findings(run(site, "cabling"))) == on_all(*(f"{nic}/speed" for nic in NICS))
    found = findings(run(site, "network", answers=loaded(site, 95)))
    assert "link runs at 100 Mbit/s" in found["all/storage/throughput"]


@pytest.mark.parametrize(
    ("nic", "declared", "check"),
    [
        ({"speed": 1000, "max_speed": 10000}, {}, None),
        ({"speed": 1000, "max_speed": 25000}, {"purposes": ["management", "cluster"]}, None),
        ({"speed": 10000, "max_speed": 25000}, {"purposes": ["ceph_public"]}, None),
        ({"speed": 1000, "max_speed": 1000}, {"purposes": ["storage"]}, None),
        ({"speed": 100, "max_speed": 25000}, {"speed": 100}, None),
        ({"speed": 1000, "max_speed": 25000}, {}, "speed"),
        ({"speed": 1000, "max_speed": 10000}, {"purposes": ["storage"]}, "speed"),
        ({"speed": 1000, "max_speed": 10000, "common_speed": 10000}, {}, "speed"),
        ({"speed": 10000}, {"speed": 25000}, "speed"),
        ({"speed": None}, {"speed": 25000}, "speed"),
        ({"duplex": "half"}, {}, "duplex"),
        ({"pcie": {"title": "x1", "mbit": 7877}, "max_pcie": {"title": "x8", "mbit": 63015}}, {}, "pcie"),
        ({"pcie": {"title": "x4", "mbit": 31508}, "max_pcie": {"title": "x8", "mbit": 63015}}, {}, None),
        ({"pcie": {"title": "x1", "mbit": 2000}, "max_pcie": {"title": "x1", "mbit": 2000}}, {}, None),
    ],
)
def test_link_against_card_and_network(nic, declared, check):
    site = with_nics(["eno1"], **nic)
    site.networks["management"].update(declared)
    assert list(findings(run(site, "cabling"))) == (on_all(f"eno1/{check}") if check else [])


def test_guest_network_declares_its_speed():
    site = rack()
    site.networks["servers"] = {"cidr": "198.51.100.0/24", "vlan": 30, "speed": 25000}
    assert list(findings(run(site, "cabling"))) == on_all("lan0/speed", "lan1/speed")


def test_only_a_spare_may_be_slower_than_its_bond():
    site = with_nics(["san1"], speed=1000, max_speed=1000)
    site.networks["storage"]["speed"] = 10000
    assert not findings(run(site, "cabling"))
    assert list(findings(run(with_nics(["san0"], speed=1000), "cabling"))) == on_all("san0/speed")


def test_notes_name_slower_links_and_single_members():
    site = with_nics(["eno1"], max_speed=25000)
    site.nodes[0].seen["bonds"]["bond1"]["members"].pop("san1")
    notes = " ".join(stage(run(site, "cabling"), "cabling")["notes"])
    assert "10000 Mbit/s on cards for 25000: pve1 eno1" in notes and "cannot fail over: pve1 bond1" in notes
    assert "could not be read with ethtool: pve1 lan0" in notes


@pytest.mark.parametrize(
    ("port", "description", "shown"),
    [
        ("531", "et-0/0/9", "leaf 531, et-0/0/9"),
        ("02:00:00:00:00:09", "swp9", "leaf swp9"),
        ("Ethernet1/9", "to pve1", "leaf Ethernet1/9"),
        ("9", "9", "leaf 9"),
        (None, None, "leaf"),
    ],
)
def test_switch_port_label(port, description, shown):
    site = with_nics(["eno1"], duplex="half", lldp={"switch": "leaf", "port": port, "description": description})
    result = run(site, "cabling")
    assert f"({shown})" in findings(result)["pve1/eno1/duplex"]
    assert stage(result, "cabling")["tables"][0]["rows"][0][-1] == shown


# -- load


@pytest.mark.parametrize(("cpu", "status"), [(99, "incomplete"), (40, "failed")])
def test_full_processor_is_a_gap(cpu, status):
    site = with_nics(speed=100000)
    assert stage(run(site, "network", answers=loaded(site, 41000, cpu=cpu)), "network")["status"] == status


@pytest.mark.parametrize(
    ("version", "speed", "port", "processes"),
    [("8.4.1", 100000, None, 4), ("8.4.1", 10000, None, 1), ("9.2.1", 100000, None, 1), ("8.4.1", 100000, 5201, 1)],
)
def test_single_threaded_iperf3_gets_several_processes(version, speed, port, processes):
    site = with_nics(site=rack(port=port), speed=speed)
    site.nodes[1].seen["proxmox"]["version"] = version
    calls = network.plan(site).calls
    assert {calls[step]["pve1"][0]["arguments"]["processes"] for step in ("receive", "load")} == {processes}


def test_declared_speed_is_the_measure_of_throughput():
    site = rack()
    site.networks["storage"]["speed"] = 25000
    assert list(findings(run(site, "network"))) == ["all/storage/throughput"]


def test_retransmits_and_idle_latency_on_all_nodes():
    site = rack()
    answers = loaded(site, 8000, retransmitted=0.08)
    answers |= {("receive", host, "storage"): {"listening": True, "idle_ms": 11.0} for host in site.names}
    expected = on_all("management/retransmits", "storage/retransmits", "storage/latency")
    assert sorted(findings(run(site, "network", answers=answers))) == sorted(expected)


# -- sameness


def test_sameness_shows_what_it_could_not_read():
    site = with_nics(["eno1"], firmware=None)
    site.nodes[0].seen["memory"].update(installed=512 * GIB, ecc=False)
    found = stage(run(site, "sameness"), "sameness")
    assert ["eno1 firmware", "not read"] in [row[:2] for row in found["tables"][0]["rows"]]
    assert "pve1 (251 GiB of 512 GiB)" in found["notes"][0] and "pve1 has no ECC" in found["notes"][1]


@pytest.mark.parametrize(
    ("card", "place", "is_slow"),
    [
        (25000, {"declared": 1000, "purposes": {"ceph_public"}}, True),
        (25000, {"standby": True, "purposes": {"storage"}}, True),
        (1000, {"standby": True, "purposes": {"storage"}}, False),
        (1000, {"purposes": {"cluster"}}, False),
    ],
)
def test_a_gigabit_link_beside_a_fast_member(card, place, is_slow):
    link = link_speeds.Link(("pve1", "lan0"), {"speed": 1000, "max_speed": card}, fastest=25000, **place)
    assert bool(link_speeds._shortfall(link, Limits())) == is_slow
