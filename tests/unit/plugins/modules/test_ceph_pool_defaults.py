# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a new pool gets for the settings that its item omits, and what an existing one keeps."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph import conf
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.ceph_tables import started, task
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_ceph_pool import (
    DATA,
    METADATA,
    POOLS,
    SCALED,
    STORAGES,
    VM,
    pool,
    world,
)

FOUR = {"default_size": 4, "default_min_size": 3}
CODED = {"name": "ec", "erasure_coding": {"k": 2, "m": 1}, "add_storages": False}


def post(**form):
    return started("POST", POOLS, form, task("cephcreatepool"))


def put(name, **form):
    return started("PUT", f"{POOLS}/{name}", form, task("cephsetpool", name))


@pytest.mark.parametrize(
    ("item", "options", "configured", "form"),
    [
        ({}, {}, {}, SCALED),
        ({}, FOUR, {"osd_pool_default_size": "2"}, {**SCALED, "size": "4", "min_size": "3"}),
        ({}, {}, {"osd_pool_default_size": "2", "osd_pool_default_min_size": "0"}, {**SCALED, "size": "2"}),
        ({"size": 5}, FOUR, {}, {**SCALED, "size": "5", "min_size": "3"}),
        ({"min_size": 4}, FOUR, {}, {**SCALED, "size": "4", "min_size": "4"}),
        ({"pg_num": 64}, {}, {}, {"pg_num": "64", "pg_autoscale_mode": "off"}),
        ({"pg_num": 64, "target_size": "1T"}, {}, {}, {**SCALED, "pg_num": "64", "target_size": "1T"}),
        ({"pg_num_min": 256}, {}, {}, {**SCALED, "pg_num": "256", "pg_num_min": "256"}),
        ({"pg_autoscale_mode": "off"}, {}, {}, {"pg_autoscale_mode": "off"}),
    ],
)
def test_new_pool(monkeypatch, item, options, configured, form):
    monkeypatch.setattr(conf, "read", lambda: {"global": configured})
    here = world([STORAGES, STORAGES, *post(name="vm", **form), STORAGES], [])
    assert here.run(monkeypatch, config=[{"name": "vm", **item}], **options)["changed"] is True


@pytest.mark.parametrize("state", ["merged", "replaced", "overridden"])
@pytest.mark.parametrize(
    ("item", "existing"),
    [
        ({}, VM),
        ({}, pool("vm", size=4, min_size=3, pg_autoscale_mode="on")),
        ({"pg_num": 32}, pool("vm", pg_autoscale_mode="off")),
    ],
)
def test_pool_with_the_defaults_of_proxmox_or_ours_is_unchanged(monkeypatch, state, item, existing):
    result = world([STORAGES], [existing]).run(monkeypatch, config=[{"name": "vm", **item}], state=state, **FOUR)
    assert result["changed"] is False


@pytest.mark.parametrize(
    ("size", "message"), [(1, "min_size: 2 is more than the size of 1"), (0, "default_size: expected 1 to 7, found 0")]
)
def test_impossible_default_size(monkeypatch, size, message):
    assert message in world([STORAGES], []).run(monkeypatch, config=[{"name": "vm"}], default_size=size)["msg"]


def test_only_the_data_of_a_new_coded_pool_gets_the_ratio(monkeypatch):
    created = post(name="ec", add_storages="0", **SCALED, **{"erasure-coding": "failure-domain=host,k=2,m=1"})
    calls = [STORAGES, STORAGES, *created, *put("ec-data", target_size_ratio="0.5"), STORAGES]
    assert world(calls, []).run(monkeypatch, config=[{**CODED, "target_size_ratio": 0.5}])["changed"] is True


@pytest.mark.parametrize(
    ("option", "value", "metadata", "data"),
    [
        ("target_size_ratio", 0.1, "0", "0.1"),
        ("target_size_ratio", None, "0", "0"),
        ("target_size", "2G", "0", "2G"),
        ("pg_num_min", 8, "0", "8"),
        ("pg_autoscale_mode", "on", "on", "on"),
    ],
)
def test_metadata_keeps_no_old_autoscaler_setting(monkeypatch, option, value, metadata, data):
    hints = {"options": {"target_size_ratio": 0.5, "target_size_bytes": 2**30, "pg_num_min": 16}}
    calls = [STORAGES, *put("ec-metadata", **{option: metadata}), *put("ec-data", **{option: data}), STORAGES]
    result = world(calls, [DATA | hints, METADATA | hints]).run(monkeypatch, config=[{**CODED, option: value}])
    assert result["changed"] is True


@pytest.mark.parametrize(
    ("wanted", "metadata", "changed"),
    [(0.2, 0.8, True), (0.8, 0.8, True), (0.2, 0.2, False), (0.2, 0, False), (None, 0.8, False)],
)
def test_stale_ratio_of_the_metadata(monkeypatch, wanted, metadata, changed):
    pools = [DATA | {"options": {"target_size_ratio": 0.2}}, METADATA | {"options": {"target_size_ratio": metadata}}]
    writes = [*put("ec-metadata", target_size_ratio="0"), *put("ec-data", target_size_ratio=str(wanted)), STORAGES]
    item = CODED | ({"target_size_ratio": wanted} if wanted else {})
    assert world([STORAGES, *writes * changed], pools).run(monkeypatch, config=[item])["changed"] is changed
