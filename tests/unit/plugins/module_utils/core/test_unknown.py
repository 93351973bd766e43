"""Parts of a value that the definition does not know."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.datacenter import DatacenterOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.mappings import HardwareMapping
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions import unknown
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Wanted, read_present
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.plan import Planner
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.datastores import Datastore
from ansible_collections.baremetal.proxmox.plugins.module_utils.sdn.fabrics import Fabric
from ansible_collections.baremetal.proxmox.plugins.module_utils.sdn.objects import Subnet
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage

RANGE = "end-address=10.0.0.9,start-address=10.0.0.1"


@pytest.mark.parametrize(
    ("field", "stored", "value", "text"),
    [
        (DatacenterOptions.field("migration"), "secure,lanes=4", {"type": "insecure"}, "type=insecure,lanes=4"),
        (DatacenterOptions.field("migration"), "quic", {"network": "::/0"}, "network=::/0,type=quic"),
        (DatacenterOptions.field("migration"), "quic", {"type": "secure"}, "type=secure"),
        (DatacenterOptions.field("crs"), {"ha": "static", "tiers": ["a", "b"]}, {"ha": "basic"}, "ha=basic,tiers=a;b"),
        (Datastore.field("maintenance-mode"), 'offline,why="a,b"', {"type": "read-only"}, 'type=read-only,why="a,b"'),
        (Storage.field("content-dirs"), "iso=cds,later=x", {"iso": "dvds"}, "iso=dvds,later=x"),
        # the keys stay with their entry
        (
            HardwareMapping.field("map"),
            ["node=a,path=1,x=first", "node=a,path=2,x=second", "node=b,path=3,x=third"],
            [{"node": "a", "path": "2"}, {"node": "b", "path": "9"}, {"node": "c", "path": "3"}],
            ("node=a,path=2,x=second", "node=b,path=9,x=third", "node=c,path=3"),
        ),
        (Fabric.field("redistribute"), ["source=isis"], [{"source": "bgp"}], ("source=bgp", "source=isis")),
        (
            Subnet.field("dhcp-range"),
            f"{RANGE},lease=1,end-address=10.0.0.30,start-address=10.0.0.20",
            [{"start_address": "10.0.0.1", "end_address": "10.0.0.9"}],
            (f"{RANGE},lease=1",),
        ),
    ],
)
def test_write_keeps_unknown_keys(field, stored, value, text):
    assert unknown.written(field.kind, value, stored) == text


def plan(resource, row, state, values, **more):
    (present,) = read_present(resource, [row]).values()
    planner = Planner(resource, state, lambda: None)
    wanted = [] if values is None else [Wanted(present.key, "config", None, values, **more)]
    return planner.plan(wanted, {present.key: present}), [str(one) for one in planner.warnings]


def test_only_null_removes_a_setting_with_unknown_keys():
    row = {"migration": {"type": "secure", "lanes": 4}, "console": "later"}
    changes, warnings = plan(DatacenterOptions(), row, "replaced", {})
    assert (changes, len(warnings)) == ([], 2)
    (change,), _warnings = plan(DatacenterOptions(), row, "merged", {"migration": None, "console": None})
    assert change.to_unset == ("migration", "console")


def test_list_with_only_unknown_words_is_not_the_default():
    row = {"storage": "fast", "type": "zfspool", "pool": "fast", "content": "later"}
    (change,), _warnings = plan(Storage(), row, "merged", {"content": ["images", "rootdir"]})
    assert change.to_set == {"content": ["images", "later", "rootdir"]}


def test_item_with_unknown_keys_is_only_removed_by_name():
    row = {"storage": "fast", "type": "zfspool", "pool": "fast", "later": 1}
    changes, (warning,) = plan(Storage(), row, "overridden", None)
    assert (changes, "not listed, but kept" in warning) == ([], True)
    with pytest.raises(Refused, match="does not support later, which would be lost"):
        plan(Storage(), row, "merged", {"pool": "other"}, recreate=True)
    assert [one.action for one in plan(Storage(), row, "deleted", {})[0]] == ["delete"]
