"""Unknown keys, values and kinds in the answers of Ceph: they survive, and are never gathered as something else."""

from __future__ import annotations

import json
import random
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import is_unapplied
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import contract
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.newer_ceph import CASES, Site, Way
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.newer_proxmox import VALUE

WAYS = [
    pytest.param(module, part, way, seed, id=f"{module}-{part}-{seed}")
    for module, case in CASES.items()
    for part, ways in case.ways.items()
    for seed, way in enumerate(ways)
]


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[], Site]:
    return lambda: Site(tmp_path, monkeypatch)


def quiet(result: dict[str, Any]) -> dict[str, Any]:
    assert not result["failed"], result["msg"]
    assert VALUE not in json.dumps(result)
    return result


def list_writes(result: dict[str, Any]) -> list[Any]:
    """The fake only keeps the users of the gateway."""
    assert is_unapplied(result) or "display_name" in result["after"][0]
    assert VALUE not in json.dumps(result)
    return result["writes"]


def without(items: Any, name: str) -> Any:
    if isinstance(items, dict):
        return {key: value for key, value in items.items() if key != name}
    return [one for one in items if one["name"] != name]


def assert_left_out(site: Callable[[], Site], module: str, name: str, change: Callable[[Site], object]) -> None:
    """The item is noted and not gathered, all others are, and an edit writes what it writes without the change."""
    variable, edit = contract.table(module).variable, [CASES[module].edit(name)]
    plain = site()
    whole, items = plain.inventory(), quiet(plain.module(module, state="gathered"))["gathered"]
    writes = list_writes(plain.module(module, config=edit))
    assert ["'racks' needs CRUSH buckets" in note for note in whole.notes] == [True]
    assert writes

    newer = site()
    change(newer)
    found = newer.inventory()
    assert found.variables == {**whole.variables, variable: without(whole.variables[variable], name)}
    notes = [note for note in found.notes if note not in whole.notes]
    assert [note.startswith(variable) and name in note and VALUE not in note for note in notes] == [True]
    gathered = quiet(newer.module(module, state="gathered"))
    assert gathered["gathered"] == without(items, name)
    assert any(name in text for text in gathered["warnings"])
    assert quiet(newer.module(module, config=gathered["gathered"], state="overridden"))["writes"] == []
    assert list_writes(newer.module(module, config=edit)) == writes


@pytest.mark.parametrize(("module", "part", "way", "seed"), WAYS)
def test_item_keeps_what_is_unknown(site: Callable[[], Site], module: str, part: str, way: Way, seed: int) -> None:
    name = random.Random(seed).choice(sorted(site().rows[part]))
    assert_left_out(site, module, name, lambda newer: way(newer.rows[part][name]))


def test_pool_of_an_unknown_type_is_not_gathered_as_replicated(site: Callable[[], Site]) -> None:
    assert_left_out(site, "ceph_pool", "vm", lambda newer: newer.rows["ceph_pool"]["vm"].update(type=9))


def test_harmless_settings_are_noted_and_their_items_gathered(site: Callable[[], Site]) -> None:
    whole, tuned = site().inventory(), site()
    tuned.rows["ceph_pool"]["vm"].update(quota_max_bytes=2**40, quota_max_objects=0)
    tuned.ceph.answers["fs dump"]["filesystems"][0]["mdsmap"]["max_mds"] = 2
    tuned.rows["ceph_rgw_user"]["ann"].update(email="ann@example.org", max_buckets=5)
    found = tuned.inventory()
    assert found.variables == whole.variables
    notes = [note for note in found.notes if note not in whole.notes]
    assert [note.split(": ")[2] for note in notes] == ["quota_max_bytes", "max_mds", "email, max_buckets"]
