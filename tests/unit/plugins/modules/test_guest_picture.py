# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan and the run judge a guest as the run leaves it: what the plan marks with x, the run refuses before it changes it."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import run as resources_run
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes, resources

from . import test_modules_agree as situations
from .every_module import GIB, Rack, fixture_rack  # noqa: F401

JOB = {"id": "101-0", "type": "local", "target": "pve2"}


def call(rack, main, **arguments):
    def start(connect):
        with rack._monkeypatch.context() as patch:
            patch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
            patch.setattr(record, "Machine", lambda: rack.machine)
            main()

    return rack.run(start, **arguments)


def as_modules(lists):
    return {name: {"config": items} if isinstance(items, list) else items for name, items in lists.items()}


def plan(rack, *steps, **arguments):
    steps = [{"step": f"step {number}", "modules": as_modules(step)} for number, step in enumerate(steps)]
    result = call(rack, planned_changes.main, steps=steps, host="pve1", **arguments)
    assert not result["failed"], result["msg"]
    return result["planned"]


def apply(rack, step):
    return call(rack, resources.main, config=as_modules(step))


def assert_refused(rack, words, *steps):
    """The last step is refused, and writes to no guest and no setting of HA."""
    problems = [line["change"] for line in plan(rack, *steps) if line["kind"] == "problem"]
    assert any(words in problem for problem in problems), problems
    for step in steps[:-1]:
        assert not apply(rack, step)["failed"]
    result = apply(rack, steps[-1])
    assert result["failed"]
    assert words in result["msg"]
    assert [write for write in rack.writes if "/storage" not in str(write) and "/sdn" not in str(write)] == []


def assert_works(rack, *steps):
    lines = plan(rack, *steps)
    assert [line["change"] for line in lines if line["kind"] == "problem"] == []
    for step in steps:
        result = apply(rack, step)
        assert not result["failed"], result["msg"]
    return lines


def vm(vmid=101, storage="nas", bridge="vmbr0", size="1G", **options):
    devices = {"disks": {"scsi0": {"storage": storage, "size": size}}, "networks": {"net0": {"bridge": bridge}}}
    return {"vmid": vmid, "name": f"vm{vmid}", "node": "pve3", "running": True, **devices, **options}


def without_node(item):
    return {option: value for option, value in item.items() if option != "node"}


def ha(how, *nodes, guests=("vm:101",), **resource):
    entry = {"name": "mine", "how": how, "guests": list(guests), **({"nodes": list(nodes)} if nodes else {})}
    return {"ha": {"guests": [{"sid": sid, **resource} for sid in guests], "placement": [entry]}}


@pytest.fixture(params=["8.4", "9.2"])
def any_rack(request, tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch, request.param)


# -- replication


@pytest.mark.parametrize(
    ("before", "change", "words"),
    [
        ("tank", {"disks": {"scsi1": {"storage": "local", "size": "1G"}}}, "scsi1 of guest 101 is on local"),
        ("local", {"disks": {"scsi0": {"storage": "tank"}}, "move_volumes": True}, "the former scsi0 of guest 101"),
    ],
)
def test_new_job_is_checked_with_the_volumes_of_the_same_run(rack, before, change, words):
    rack.add_vm(101, "web", before)
    assert_refused(rack, words, {"vm": [{"vmid": 101, **change}], "replication_job": [JOB]})


def test_new_job_of_a_clone_is_checked_with_the_volumes_of_its_source(rack):
    rack.add_vm(100, "base", "local", start=False)
    assert_refused(
        rack, "scsi0 of guest 101 is on local", {"vm": [{"vmid": 101, "clone": 100}], "replication_job": [JOB]}
    )


def test_volume_that_the_same_run_exempts_is_no_obstacle(rack):
    rack.add_vm(101, "web", "tank", "local")
    exempt = {"vmid": 101, "disks": {"scsi1": {"replicate": False}}}
    assert_works(rack, {"vm": [exempt], "replication_job": [JOB]})


def test_storage_counts_as_the_same_run_leaves_it(rack):
    storages = [{"storage": "tank", "nodes": ["pve1", "pve2"]}]
    assert_refused(rack, "storage tank is not available on pve3", {"storage": storages, "vm": [vm(storage="tank")]})


# -- starts and bridges


@pytest.mark.parametrize("step", [{"vm": [{"vmid": 101, "running": True}]}, {"ha": {"guests": [{"sid": "vm:101"}]}}])
@pytest.mark.parametrize("lack", ["storage", "bridge"])
def test_start_that_cannot_work_is_refused(rack, step, lack):
    rack.add_vm(101, "web", "nas", start=False)
    if lack == "storage":
        rack.set_storages(nas="\tnodes pve1,pve2\n")
    else:
        rack.set_bridges("pve3", "vmbr1")
    words = {"storage": "storage nas is not available on pve3", "bridge": "pve3 lacks the bridge vmbr0"}
    assert_refused(rack, f"cannot start, because {words[lack]}", step)


def test_start_on_a_storage_that_the_same_run_enables_is_in_doubt(rack):
    rack.add_vm(101, "web", "tank", start=False)
    rack.call("PUT", "/storage/tank", nodes="pve1")
    step = {"storage": [{"storage": "tank", "nodes": ["pve1", "pve3"]}], "vm": [{"vmid": 101, "running": True}]}
    assert [line["new"] for line in plan(rack, step) if line["action"] == "pending"] == [{"awaits": ["storage tank"]}]
    assert not apply(rack, step)["failed"]


@pytest.mark.parametrize("user", ["root@pam", "ops@pve", "ops@pve!ci"])
@pytest.mark.parametrize("hidden", ["tank", "local"])
def test_list_that_may_be_filtered_for_few_privileges_refuses_no_start(rack, monkeypatch, user, hidden):
    rack.put("pve3", "var/lib/vz/snippets/hook.sh")
    rack.add_vm(101, "web", "tank", start=False, hookscript="local:snippets/hook.sh")
    rack.edits[f"/nodes/pve3/storage/{hidden}/content"] = lambda _rows: []
    monkeypatch.setattr(resources_run, "asking", lambda _params: user)
    assert apply(rack, {"vm": [{"vmid": 101, "running": True}]})["failed"] == (user == "root@pam")


def test_start_with_its_repair_works(rack):
    rack.add_vm(101, "web", "nas", start=False)
    rack.set_bridges("pve3", "vmbr1")
    assert_works(rack, {"vm": [{"vmid": 101, "running": True, "networks": {"net0": {"bridge": "vmbr1"}}}]})


def test_other_changes_of_a_guest_that_cannot_start_work(rack):
    rack.add_vm(101, "web", "nas", start=False)
    rack.set_bridges("pve3", "vmbr1")
    assert_works(rack, {"vm": [{"vmid": 101, "cores": 2}]})


@pytest.mark.parametrize("guest", ["new", "new and stopped", "running"])
def test_bridge_that_no_node_has(rack, guest):
    item = without_node(vm(bridge="vmbr9", running=guest == "new"))
    if guest == "running":
        rack.add_vm(101, "web", "nas")
        item = {"vmid": 101, "networks": item["networks"]}
    words = "vm[101].networks.net0.bridge: no node has the bridge vmbr9 (did you mean `vmbr0`?)"
    assert_refused(rack, words, {"vm": [item]})


def test_bridge_of_an_included_file_exists(rack):
    for node in rack.nodes:
        rack.put(node, "etc/network/interfaces.d/own", "iface vmbr9 inet manual\n\tbridge-ports none\n")
    assert_works(rack, {"vm": [vm(bridge="vmbr9")]})


@pytest.mark.parametrize(
    ("link", "exists"),
    [
        ({"linkinfo": {"info_kind": "bridge"}}, True),
        ({"linkinfo": {"info_kind": "openvswitch"}}, True),
        ({"linkinfo": {"info_kind": "bond"}}, False),
        ({"linkinfo": {"info_slave_kind": "bridge"}, "parentbus": "pci"}, False),
    ],
)
def test_bridge_that_only_the_kernel_of_its_node_knows_exists(rack, monkeypatch, link, exists):
    rack.put("pve1", "usr/bin/pveversion")
    monkeypatch.setattr(type(rack.machine), "has_proxmox", True)
    links = json.dumps([{"ifname": "vmbr9", **link}])
    monkeypatch.setattr(rack.machine.cli, "run", lambda *_, **__: Output([], 0, links))
    assert all(line["kind"] == "change" for line in plan(rack, {"vm": [vm(bridge="vmbr9")]})) == exists


def test_bridge_that_the_same_run_creates(rack):
    nodes = {"pve3": {"interfaces": {"vmbr9": {"type": "bridge"}}}}
    assert [line["kind"] for line in plan(rack, {"vm": [vm(bridge="vmbr9")]}, nodes=nodes)] == ["change"]


@pytest.mark.parametrize(("nodes", "kinds"), [({}, {"change"}), ({"nodes": ["pve1"]}, {"change", "problem"})])
def test_vnet_that_the_same_run_creates(rack, nodes, kinds):
    sdn = {"zones": [{"zone": "home", "type": "simple", **nodes}], "vnets": [{"vnet": "desk", "zone": "home"}]}
    assert {line["kind"] for line in plan(rack, {"sdn": sdn, "vm": [vm(bridge="desk")]})} == kinds


# -- space


def reserve(rack, node, free):
    """Let tank reserve the whole size of its volumes."""
    rack.write("storage.cfg", rack.read("storage.cfg").replace("\tsparse 1\n", ""))
    situations.leave_space(rack, node, free)


@pytest.mark.parametrize(
    ("full", "step"),
    [
        ("pve3", {"vm": [vm(102, "tank", size="4G")]}),
        ("pve3", {"vm": [vm(102, "tank"), vm(103, "tank")]}),
        ("pve3", {"vm": [{"vmid": 101, "disks": {"scsi0": {"size": "4G"}}}]}),
        ("pve3", {"vm": [{"vmid": 101, "disks": {"scsi1": {"storage": "tank"}}, "move_volumes": True}]}),
        ("pve3", {"vm": [{"vmid": 102, "clone": 101, "node": "pve1"}]}),
        ("pve1", {"vm": [{"vmid": 102, "clone": 101, "node": "pve1"}]}),
        ("pve2", {"replication_job": [JOB]}),
        ("pve1", ha("pin", "pve1")),
    ],
    ids=["new", "two", "resize", "move", "detour", "clone", "replica", "migration"],
)
def test_what_does_not_fit_is_refused(rack, full, step):
    rack.add_vm(101, "web", "tank:2", "nas:2")
    reserve(rack, full, 3 * GIB // 2)
    assert_refused(rack, f"on the storage tank of {full}, which has", step)


def test_replica_of_a_new_volume_needs_room(rack):
    rack.add_vm(101, "web", "tank")
    rack.replicate("101-0", "pve2")
    reserve(rack, "pve2", GIB)
    step = {"vm": [{"vmid": 101, "disks": {"scsi1": {"storage": "tank", "size": "2G"}}}]}
    assert_refused(rack, "for its replica, it needs 2", step)


def list_awaited(rack, step):
    return [name for line in plan(rack, step) if line["action"] == "pending" for name in line["new"].get("awaits", ())]


@pytest.mark.parametrize("step", [{"vm": [vm(102, "tank", size="4G")]}, {"replication_job": [JOB]}, ha("pin", "pve2")])
def test_lack_of_space_awaits_a_larger_pool(rack, step):
    rack.add_vm(101, "web", "tank:2")
    for node in rack.nodes:
        reserve(rack, node, GIB)
    assert "phase storage.disks" in list_awaited(rack, step)


@pytest.mark.parametrize(("storage", "solution"), [("tank", "phase storage.disks"), ("nas", "phase network")])
def test_inactive_storage_awaits_what_is_behind_it(rack, storage, solution):
    rack.add_vm(101, "web", storage, start=False)

    def deactivate(rows):
        return [row | {"status": "unknown", "active": 0} if row.get("storage") == storage else row for row in rows]

    rack.edits["/cluster/resources"] = rack.edits["/nodes/pve3/storage"] = deactivate
    names = list_awaited(rack, {"vm": [{"vmid": 101, "running": True}]})
    assert {"phase storage.disks", "phase network"}.intersection(names) == {solution}


@pytest.mark.parametrize(
    ("target", "source", "fits"), [("local", "", False), ("tank", "", True), ("local", "\tpreallocation full\n", True)]
)
def test_copy_that_is_compressed_or_loses_zeros_may_fit(rack, target, source, fits):
    rack.add_vm(101, "web", "nas:2")
    rack.set_storages(nas=source)
    rack.edits["/nodes/pve3/storage"] = lambda rows: [row | {"avail": GIB, "total": 100 * GIB} for row in rows]
    rack.edits["/nodes/pve3/storage/nas/content"] = lambda rows: [row | {"used": 2 * GIB} for row in rows]
    lines = plan(rack, {"vm": [{"vmid": 101, "disks": {"scsi0": {"storage": target}}, "move_volumes": True}]})
    assert all(line["kind"] == "change" for line in lines) == fits


def test_thin_volume_may_be_larger_than_the_free_space(rack):
    situations.leave_space(rack, "pve3", GIB)
    assert_works(rack, {"vm": [vm(storage="tank", size="4G")]})


# -- HA


def test_pin_shows_its_migration(any_rack):
    any_rack.add_vm(101, "web", "nas")
    any_rack.add_container(102, hostname="dns")
    lines = assert_works(any_rack, ha("pin", "pve1", guests=["vm:101", "ct:102"]))
    summaries = "; ".join(line.get("summary", "") for line in lines)
    assert "HA migrates VM 101 web from pve3 to pve1" in summaries
    assert "HA migrates container 102 dns from pve3 to pve1, with a restart" in summaries
    assert {effect for line in lines for effect in line["effects"]} == {"moves data", "interrupts"}
    any_rack.start_ha()
    any_rack.rounds(8)
    assert (any_rack.node_of(101), any_rack.node_of(102)) == ("pve1", "pve1")


@pytest.mark.parametrize(
    ("situation", "words"),
    [(situations.cpu, "another CPU"), (situations.snippet, "lacks the snippet"), (situations.path, "hostpci0")],
)
def test_pin_is_refused_like_a_migration(any_rack, situation, words):
    situation(any_rack)
    assert words in any_rack.migrate(guests=[101], node="pve1", check=True)["msg"]
    assert_refused(any_rack, "HA would migrate vm:101 to pve1, but", ha("pin", "pve1"))


@pytest.mark.parametrize(("how", "other"), [("together", "pve1"), ("apart", "pve3")])
def test_rule_between_guests_is_a_migration(rack, how, other):
    situations.cpu(rack)
    rack.add_vm(102, "db", "nas", node=other)
    assert_refused(rack, "migrate vm:101 to pve1, but pve1 has another CPU", ha(how, guests=["vm:101", "vm:102"]))


@pytest.mark.parametrize(
    "step",
    [ha("pin", "pve1", "pve3"), ha("pin", "pve1", state="stopped"), ha("prefer", "pve1", failback=False)],
    ids=["allowed", "stopped", "no failback"],
)
def test_guest_that_stays_is_not_checked_for_a_migration(rack, step):
    situations.cpu(rack)
    assert not any("migrates" in line.get("summary", "") for line in assert_works(rack, step))


def test_migration_of_a_guest_that_cannot_be_read_is_named(rack):
    def forbid(_answer):
        raise ApiError(403, "GET", "config", "Permission check failed")

    rack.add_vm(101, "web", "nas")
    rack.edits["/nodes/pve3/qemu/101/config"] = forbid
    warnings = apply(rack, ha("pin", "pve1"))["warnings"]
    assert any("HA would migrate vm:101 to pve1, but its settings cannot be read" in text for text in warnings)


def test_migration_of_a_guest_that_the_same_run_creates_and_replicates(rack):
    first = {"vm": [vm(storage="tank")], "replication_job": [JOB]}
    assert_refused(rack, "is replicated to pve2, and can only be migrated there", first, ha("pin", "pve1"))


def test_migration_of_a_running_vm_with_a_shared_directory(rack):
    rack.write("mapping/directory.cfg", "media\n" + "".join(f"\tmap node={node},path=/nas\n" for node in rack.nodes))
    rack.add_vm(101, "web", "nas", virtiofs0="media")
    larger = {"vmid": 101, "disks": {"scsi1": {"storage": "nas", "size": "1G"}}}
    assert_refused(rack, "cannot be migrated live", {"vm": [larger]}, ha("pin", "pve1"))


def test_migration_of_a_guest_whose_obstacle_the_same_run_removes(rack):
    rack.put("pve3", "var/lib/vz/template/iso/debian.iso")
    rack.add_vm(101, "web", "nas", ide2="local:iso/debian.iso,media=cdrom")
    assert_refused(rack, "ide2 has the local image", ha("pin", "pve1"))
    # a running VM keeps its IDE drive
    removal = {"vmid": 101, "disks": {"ide2": None}}
    assert_refused(rack, "ide2 has the local image", {"vm": [removal]}, ha("pin", "pve1"))
    assert_works(rack, {"vm": [{**removal, "restart": True}]}, ha("pin", "pve1"))


@pytest.mark.parametrize("is_online", [True, False])
def test_failback_on_release_8_holds_or_warns(tmp_path, monkeypatch, is_online):
    rack = Rack(tmp_path, monkeypatch, "8.4")
    rack.add_vm(101, "web", "nas")
    if not is_online:
        rack.kill("pve3")
    result = apply(rack, {"ha": {"guests": [{"sid": "vm:101", "failback": False}]}})
    assert ("ha/groups" in str(rack.writes)) is is_online
    assert any("failback: has no effect" in text for text in result["warnings"]) is not is_online


# -- the node that a plan has shown


def planned_on(node, *, is_required):
    return {
        "vm": {"config": [without_node(vm())], "planned_nodes": {"101": node}, "require_planned_nodes": is_required}
    }


def test_new_guest_goes_to_its_planned_node(rack):
    assert plan(rack, {"vm": [without_node(vm())]})[0]["node"] == "pve1"
    assert_works(rack, planned_on("pve2", is_required=True))
    assert rack.node_of(101) == "pve2"


def test_planned_node_that_no_longer_suits(rack):
    rack.set_bridges("pve2", "vmbr1")
    words = "the approved plan puts it on pve2, but pve2 lacks the bridge vmbr0"
    assert_refused(rack, words, planned_on("pve2", is_required=True))
    assert_works(rack, planned_on("pve2", is_required=False))
    assert rack.node_of(101) == "pve1"


@pytest.mark.parametrize(("links", "node"), [(["vmbr0"], "pve4"), (["eno1"], "pve1")])
def test_node_that_joins_counts_with_the_bridges_that_it_has(rack, links, node):
    nodes = {"pve4": {"memory": 512 * GIB, "links": links}}
    (line,) = plan(rack, {"vm": [without_node(vm())]}, joining=["pve4"], nodes=nodes)
    assert line["node"] == node
