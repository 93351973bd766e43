# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""ceph_config keeps the three full ratios in the OSD map."""

import functools
import struct

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.config import CephSetting
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.ceph_tables import World
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_ceph_config import told

USUAL = {"nearfull": 0.85, "backfillfull": 0.9, "full": 0.95}
LOW = {"nearfull": 0.6, "backfillfull": 0.7, "full": 0.8}


def items(**ratios):
    return [{"who": "global", "name": f"mon_osd_{name}_ratio", "value": value} for name, value in ratios.items()]


@pytest.fixture
def run(monkeypatch):
    def call(before, config, used=10, **arguments):
        """The result, and the commands that are no reads. C(used): percent of osd.0, None without OSDs."""
        ratios = {**USUAL, **before}

        def dump(_given):
            single = {f"{name}_ratio": struct.unpack("f", struct.pack("f", one))[0] for name, one in ratios.items()}
            return {**single, "osds": [{"osd": 0}] if used else []}

        def store(name, given):
            ratios[name] = given["ratio"]

        answers = {f"osd set-{name}-ratio *": functools.partial(store, name) for name in USUAL}
        answers |= {"config dump": [], "osd dump": dump, "config help *": told("mon_osd_full_ratio", "float")}
        if used:
            answers["osd df"] = {"nodes": [{"id": 0, "kb": 100, "kb_used": used}, {"id": 1, "kb": 0, "kb_used": 0}]}
        world = World(CephSetting, answers)
        result = world.run(monkeypatch, config=config, **arguments)
        return result, [call.removeprefix("osd set-") for call in world.writes if call != "osd df"]

    return call


@pytest.mark.parametrize(
    ("before", "wanted", "order"),
    [
        ({}, {"nearfull": "0.42"}, ["nearfull"]),
        ({}, dict(reversed(LOW.items())), ["nearfull", "backfillfull", "full"]),
        (LOW, USUAL, ["full", "backfillfull", "nearfull"]),
        (LOW, {"backfillfull": 0.85, "full": 0.9, "nearfull": 0.5}, ["nearfull", "full", "backfillfull"]),
        (LOW, LOW, []),
        ({}, USUAL, []),
    ],
)
def test_the_ratios_ascend_after_each_command(run, before, wanted, order):
    predicted, writes = run(before, items(**wanted), check=True)
    assert (predicted["changed"], writes) == (bool(order), [])
    result, writes = run(before, items(**wanted))
    assert (result["failed"], result["changed"], result["warnings"]) == (False, bool(order), [])
    assert writes == [f"{name}-ratio ratio={wanted[name]}" for name in order]


@pytest.mark.parametrize("how", ["deleted", "absent"])
def test_a_removal_restores_the_default_once(run, how):
    config = [{"who": "global", "name": "mon_osd_nearfull_ratio", **({"state": how} if how == "absent" else {})}]
    state = "deleted" if how == "deleted" else "merged"
    result, writes = run(LOW | {"backfillfull": 0.9, "full": 0.95}, config, state=state)
    assert (result["warnings"], writes) == ([], ["nearfull-ratio ratio=0.85"])
    result, writes = run({}, config, state=state)
    assert (result["changed"], writes) == (False, [])


def test_ratios_that_were_set_by_hand_are_gathered_and_kept(run):
    assert run({"nearfull": 0.6}, [], state="gathered")[0]["gathered"] == items(nearfull="0.600000")
    result, writes = run(LOW, [], state="overridden")
    assert (result["changed"], writes) == (False, [])


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize(
    ("before", "config", "used", "problem"),
    [
        ({}, items(full=0.8), 10, "mon_osd_backfillfull_ratio (0.9) must not exceed mon_osd_full_ratio (0.8)"),
        (
            LOW,
            items(nearfull=0.75),
            10,
            "mon_osd_nearfull_ratio (0.75) must not exceed mon_osd_backfillfull_ratio (0.7)",
        ),
        ({}, items(**LOW), 80, "Ceph would stop all writes: osd.0"),
        ({"full": 0.97}, [{"who": "global", "name": "mon_osd_full_ratio", "state": "absent"}], 96, "stop all writes"),
        ({}, items(nearfull=42), 10, "expected a ratio above 0 and up to 1"),
        ({}, items(nearfull="nan"), 10, "expected a ratio above 0 and up to 1"),
        ({}, [{**items(full=0.9)[0], "who": "osd"}], 10, "Set who to global"),
    ],
)
def test_refusals(run, before, config, used, problem, check):
    result, writes = run(before, config, used, check=check)
    assert (result["failed"], writes) == (True, [])
    assert problem in result["msg"]


@pytest.mark.parametrize(
    ("before", "wanted", "used", "warning"),
    [
        ({}, {"nearfull": 0.42}, 50, "report OSD_NEARFULL: osd.0"),
        ({}, {"full": 0.98}, 10, "osd_failsafe_full_ratio"),
        ({}, {"full": 0.96}, 99, None),
        ({}, LOW, None, None),
    ],
    ids=["below the use", "above the failsafe", "way out of a full cluster", "no OSDs"],
)
def test_what_is_set_all_the_same(run, before, wanted, used, warning):
    result, writes = run(before, items(**wanted), used)
    assert (result["failed"], len(writes)) == (False, len(wanted))
    assert [warning in text for text in result["warnings"]] == [True] * bool(warning)


def test_the_order_is_checked_before_ceph_is_installed(monkeypatch):
    assert "must not exceed" in World(CephSetting, None).run(monkeypatch, True, config=items(full=0.8))["msg"]
    assert World(CephSetting, None).run(monkeypatch, True, config=items(**LOW))["changed"]
