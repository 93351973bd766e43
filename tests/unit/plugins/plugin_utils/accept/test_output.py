# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
from xml.etree import ElementTree

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Invalid
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import earlier, junit, stages
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report import page, plots

from .. import test_report
from .racks import GIB, node, rack, run
from .test_links import counted

MARKUP = "<img src=x onerror=alert(1)>\x01"


def faulty(count):
    """One finding in each stage."""
    site = rack(nodes=[node(number, disks=2 if count < 8 else 8) for number in range(1, count + 1)], confirm="prod")
    site.nodes[1].seen["memory"]["total"] = 220 * GIB
    answers = {
        **{("load", f"pve{number}", "storage"): {"mbit": 2310.0, "corosync": {"0": 0.3}} for number in (1, 2)},
        ("latency", "pve3", ""): {"disks": [{"name": "sdb", "method": "raw", "kind": "PM893", "ms": 7.9}]},
        ("canary", "pve1", "start on pve3"): {"msg": f"KVM is not available {MARKUP}"},
        ("link", "pve2", "lan0"): {"outages": {"cluster": 14.0}, "unmeasured": [], "returned": True},
    }
    ports = {"pve2/lan0": {"tagged": frozenset({20})}, "pve3/san1": {"mtu": 1500}}
    return run(site, *stages.STAGES, ports=ports, answers=answers, known={"*/memory": "on order"})


def rendered(result, name="html"):
    result = {**result, "since": earlier.compare(run(rack(confirm="prod"), "network", "disks"), result)}
    return page.render({**test_report.data(*test_report.rack()), "acceptance": result, "since": None}, name)


@pytest.mark.parametrize("name", ["html", "md"])
def test_the_page_has_findings_as_text(name):
    text = rendered(faulty(3), name)
    assert "pve2 lan0 (sw1 Eth1/7): VLAN 30 does not pass" in text and "Known: on order" in text
    assert "143.5 s after the reset of pve3" in text and "to 2310 Mbit/s" in text
    assert "<img" not in text.replace("\\<", "") and "Healthy" not in text


def test_the_grid_shows_partial_loss():
    result = run(rack(), "cabling", answers=counted(rack(), outgoing={"pve2/eno1": 0.1}))
    assert "pve2 to pve3: some frames are lost" in rendered(result)


@pytest.mark.system
@pytest.mark.parametrize(("count", "width"), [(3, 360), (32, 360), (32, 1280)])
def test_in_a_browser(count, width, tmp_path):
    seen = test_report.shown(rendered(faulty(count)), width, tmp_path)
    assert (seen["overflow"], seen["requests"]) == (0, 0)


@pytest.mark.parametrize("values", [[0], [0.04, 0.05, 9], [9100, 9400], [0, 0.1, 300]])
def test_all_dots_are_inside_of_the_plot(values):
    points = [{"node": "pve1", "label": "", "value": one, "bad": False} for one in values]
    drawn = plots.dots({"points": points, "limit": 5})
    heights = [one["y"] for one in drawn["dots"]]
    assert all(plots.TOP <= y <= plots.BOTTOM for y in (*heights, drawn["limit"]))
    assert heights == sorted(heights, reverse=True)


def test_junit():
    suites = ElementTree.fromstring(junit.render(faulty(3)))
    assert {one.get("name"): (one.get("failures"), one.get("skipped")) for one in suites} == {
        "cabling": ("3", "0"),
        "sameness": ("0", "1"),
        **dict.fromkeys(("network", "disks", "function", "failure"), ("2", "0")),
    }
    partial = ElementTree.fromstring(junit.render(run(rack(), "sameness")))
    assert [len(one[0]) for one in partial] == [1, 0, 1, 1, 1, 1]


def test_what_has_become_worse():
    before = earlier.read(json.dumps(run(rack(), "network", "sameness")))
    assert earlier.compare(before, before)["worse"] == []
    assert earlier.compare(faulty(3), before)["worse"] == []
    since = earlier.compare(before, faulty(3))
    assert since["compared"] == ["sameness", "network"]
    assert [line.partition(":")[0] for line in since["worse"]] == [
        "New",
        "New",
        "Throughput of network storage, pve1 to pve2",
        "Throughput of network storage, pve2 to pve3",
    ]


@pytest.mark.parametrize("text", ["", "[]", "<html>", '{"format": 1, "stages": [{}]}', '{"format": 1}'])
def test_an_earlier_result_that_is_none(text):
    with pytest.raises(Invalid):
        earlier.read(text)
