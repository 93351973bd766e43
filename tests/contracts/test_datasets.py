"""The datasets of OpenZFS. The fake is fake_zfs."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.datasets import steps, tree
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.node_datasets import NodeDatasets
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks.fake_zfs import Zfs

from .programs import Node

POOL = "contract"


@pytest.fixture
def machine(side, request, tmp_path):
    fake = Zfs(tmp_path, POOL)
    if side == "fake":
        yield fake.machine
        return
    node = Node(request.getfixturevalue("rack"))
    node.sh(f"truncate -s 256M /var/tmp/{POOL}; zpool create {POOL} /var/tmp/{POOL}")
    yield Machine(tmp_path, node)
    node.sh(f"zpool destroy {POOL}; rm /var/tmp/{POOL}")


def changes(machine, name, properties=None, state="present"):
    """The module reads again after a change, and fails if anything still differs."""
    config = [{"name": f"{POOL}/{name}", "properties": properties, "state": state}]
    params = {"config": config, "allow_remove": [config[0]["name"]]}
    result = NodeDatasets(machine).converge(SimpleNamespace(params=params, check_mode=False, warn=pytest.fail))
    return [one["action"] for one in result["changes"]]


def test_life_of_a_dataset(machine):
    given = {"recordsize": "16k", "quota": "0.5G", "userquota@0": "1G", "canmount": "off", "a:b": "c d"}
    assert changes(machine, "a/b", given) == ["create", "create"]
    assert changes(machine, "a", {"compression": "gzip-6", "xattr": "sa"}) == ["update"]
    assert changes(machine, "a/b", {"canmount": None, "recordsize": None, "quota": None}) == ["update"]
    row = tree.read_properties(machine, "all", [f"{POOL}/a/b"])[f"{POOL}/a/b"]
    assert [(row[name].text, row[name].source) for name in ("compression", "recordsize", "mounted", "mountpoint")] == [
        ("gzip", f"inherited from {POOL}/a"),
        ("131072", "default"),
        ("yes", "-"),
        (f"/{POOL}/a/b", "default"),
    ]
    with pytest.raises(Refused, match="properties: 'atime' must be one of"):
        changes(machine, "a", {"atime": "sometimes"})
    steps.run_zfs(machine, "snapshot", f"{POOL}/a/b@daily")
    assert changes(machine, "a/b", state="absent") == ["destroy"]


def test_volume(machine):
    assert changes(machine, "v", {"volsize": "16M", "refreservation": "auto"}) == ["create"]
    volume = tree.read_tree(machine).datasets[f"{POOL}/v"]
    assert (volume.is_volume, volume.place, volume.is_mounted, volume.origin) == (True, "", False, "")
