# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls that the variables of local and shared storage, and of the resolvers, lead to."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import POSITION, STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.storage.phases import storage

POOL = {"name": "tank", "type": "zfs", "devices": ["/dev/disk/by-id/a"]}
GROUP = {"name": "guests", "wwid": "3600144f028f88a0000005037a95d0001"}
TARGET = {"storage": "san", "type": "iscsi", "portal": "192.0.2.30", "target": "iqn.2026-01.org.example:san"}


def host(**variables):
    run = Run({"inventory_hostname": "pve1", "groups": {"pve": ["pve1"]}, **variables}, DataLoader())
    return run.own


def without_empty_lists(call):
    """They are the default of their options."""
    return {name: value for name, value in call.arguments.items() if value != [] or name == "config"}


def calls(step, **variables):
    return [without_empty_lists(call) for call in STEPS[step].decide(host(**variables))]


@pytest.mark.parametrize("step", ["storage.survey", "storage.shared", "storage.targets"])
def test_inventory_without_these_variables_makes_no_call(step):
    assert calls(step) == []


def test_node_without_settings_only_looks_for_dropped_rules():
    (call,) = calls("node_options.node")
    assert call["config"] == {"firewall_node_rule": {"state": "merged", "allow_lockout": False}}


def test_consent_from_the_command_line():
    (call,) = calls("storage.survey", pve_storage_local=[POOL], pve_storage_allow_extend="tank")
    assert (call.keys(), call["allow_extend"]) == ({"config", "allow_extend", "on_mismatch"}, ["tank"])


def test_only_iscsi_storages_are_defined_early():
    definitions = [{"storage": "local", "content": ["iso"]}, TARGET]
    assert calls("storage.targets", pve_storage_definitions=definitions) == [
        {"config": {"storage": {"config": [TARGET]}}}
    ]
    assert calls("storage.targets", pve_storage_definitions=definitions, pve_storage_state="deleted") == []


def test_overridden_keeps_shared_storage():
    options = storage.modules(host(pve_storage_shared=[GROUP], pve_storage_state="overridden"))
    assert options["storage"]["keep"] == ["guests"]


@pytest.mark.parametrize(
    ("variable", "item"),
    [
        ("pve_ceph_pools", {"name": "kept", "add_storages": True}),
        ("pve_ceph_filesystems", {"name": "kept", "add_storage": True}),
        ("pve_ceph_external", {"storage": "kept", "type": "rbd", "monhost": ["192.0.2.99"]}),
        ("pve_storage_local", {**POOL, "name": "kept"}),
        ("pve_backup_storages", {"storage": "kept", "host": "pbs1", "datastore": "store1"}),
        ("pve_backup_jobs", {"id": "nightly", "storage": "kept"}),
    ],
)
def test_overridden_keeps_the_storages_of_other_variables(variable, item):
    options = storage.modules(host(**{variable: [item]}, pve_storage_state="overridden"))
    assert options["storage"]["keep"] == ["kept"]


def test_resolvers_are_set_on_each_node():
    (call,) = calls("node_options.node", pve_datacenter_node_dns={"servers": ["192.0.2.53"]})
    assert call["config"]["node_dns"] == {"config": {"servers": ["192.0.2.53"]}, "state": "merged"}


DATASET, OLD_DATASET = {"name": "tank/a", "properties": {"quota": None}}, {"name": "tank/b", "state": "absent"}
LOGIN, OLD_LOGIN = {"target": "iqn.a", "portals": ["192.0.2.30"]}, {"target": "iqn.b", "state": "absent"}
BOTH = {"pve_storage_datasets": [DATASET, OLD_DATASET], "pve_storage_iscsi_logins": [LOGIN, OLD_LOGIN]}
ON_DATASET = {"storage": "guests", "type": "zfspool", "pool": "tank/guests"}


def checked(step, **variables):
    own = host(ansible_play_hosts=["pve1"], pve_host_name="pve1", **variables)
    own.run.check_mode = True
    return [call.arguments for call in STEPS[step].decide(own)]


@pytest.mark.parametrize("step", ["logins", "datasets", "absent_datasets", "absent_logins"])
def test_site_without_datasets_and_logins_makes_no_call(step):
    assert checked(f"storage.{step}", pve_storage_definitions=[ON_DATASET, TARGET], pve_storage_local=[POOL]) == []


def test_creation_comes_before_the_storages_and_removal_after_them():
    names = ["logins", "disks", "datasets", "targets", "resources.cluster", "absent_datasets", "absent_logins"]
    positions = [POSITION[name if "." in name else f"storage.{name}"] for name in names]
    assert positions == sorted(positions)
    assert (calls("storage.datasets", **BOTH), calls("storage.logins", **BOTH)) == (
        [{"config": [DATASET]}],
        [{"config": [LOGIN]}],
    )
    assert calls("storage.absent_logins", **BOTH) == [{"config": [OLD_LOGIN]}]
    assert calls("storage.absent_datasets", pve_storage_datasets_remove="tank/b", **BOTH) == [
        {"config": [OLD_DATASET], "allow_remove": ["tank/b"]}
    ]


def test_recovery_creates_before_its_guests_and_removes_nothing():
    variables = {**BOTH, "__pve_before_guests": True, "__pve_recover_situation": {"rejoining": ["pve1"]}}
    steps = ["logins", "datasets", "absent_datasets", "absent_logins"]
    assert [len(calls(f"storage.{step}", **variables)) for step in steps] == [1, 1, 0, 0]
    assert checked("storage.survey", **variables)[0]["take_back_pools"] == ["tank"]
    assert calls("storage.datasets", **variables)[0]["imported_pools"] == ["tank"]
    assert calls("storage.datasets", **{**variables, "__pve_before_guests": False}) == [{"config": [DATASET]}]


def test_check_mode_knows_what_earlier_steps_would_do():
    variables = {
        **BOTH,
        "pve_storage_local": [POOL],
        "pve_storage_definitions": [{"storage": "san", "state": "absent"}],
    }
    assert checked("storage.datasets", **variables)[0]["new_pools"] == ["tank"]
    assert checked("storage.absent_logins", **variables)[0]["removed_storages"] == ["san"]


def test_plan_asks_for_the_datasets_of_storages_and_bind_mounts():
    storages = [
        ON_DATASET,
        {**ON_DATASET, "storage": "elsewhere", "nodes": "pve2,pve3"},
        {**ON_DATASET, "storage": "off", "disable": "yes"},
        {"storage": "files", "type": "dir", "path": "/tank/files"},
    ]
    mounts = {
        "mp0": "/tank/a,mp=/a",
        "mp1": {"source": "/tank/files/dump", "mp": "/b"},
        "mp2": "local:1,mp=/c",
        "mp3": None,
    }
    guests = [{"name": "media", "kind": "container", "vmid": 141, "mounts": {"mp0": {"source": "/tank/b", "mp": "/b"}}}]
    variables = {
        "pve_guests": guests,
        "pve_guest_containers": [{"vmid": 140, "mounts": mounts}],
        "__pve_planning": True,
    }
    (call,) = checked("storage.datasets", pve_storage_definitions=storages, **variables)
    assert call["storages"] == [{"storage": "guests", "dataset": "tank/guests"}]
    assert [(int(one["vmid"]), one["path"], one["here"]) for one in call["bind_mounts"]] == [
        (141, "/tank/b", True),
        (140, "/tank/a", True),
    ]


@pytest.mark.parametrize(
    ("own", "properties"),
    [
        (None, {"compression": "zstd"}),
        ({"atime": "off"}, {"compression": "zstd", "atime": "off"}),
        ({"compression": "lz4"},) * 2,
    ],
)
def test_compression_also_reaches_an_existing_pool(own, properties):
    listed = [{"name": "tank", "properties": own}] if own else []
    (call,) = calls("storage.datasets", pve_storage_local=[POOL | {"compression": "zstd"}], pve_storage_datasets=listed)
    assert call == {"config": [{"name": "tank", "properties": properties}]}
