# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each situation goes to every module that it concerns. VM 101 is on pve3, and what is wrong is mostly wrong with pve1.

Files on a dataset only concern node_datasets, and are in its tests.
"""

import json
from dataclasses import dataclass, field

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import fit
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes

from .every_module import GIB, TEMPLATE, fixture_rack  # noqa: F401
from .lost_node import HOUR

# A node is where the guest ends up without a word about the situation. With "!", the module names it.
# "no": it refuses, and writes nothing. "-": the situation does not concern it.
TABLE = """
situation   vm    container  vm_on  ha     migrate  all_of  drain  restore  restore_on  recover
nothing     pve1  pve1       pve1   pve3   pve1     pve1    pve1   pve1     pve1        pve1
unknown     -     -          pve1   -      pve1     pve1    no     -        pve1        pve1
replicas    -     -          -      -      -        -       -      -        -           pve2
maintenance pve2  -          no     -      no       pve2    pve2   pve2     no          pve2
newer_data  -     -          -      -      no       pve2    pve2   -        -           -
HA_rule     -     -          -      -      no       pve2    pve2   -        -           -
path        -     -          -      pve3!  no       no      no     -        -           pve3!
storage     pve2  -          no     pve3!  no       pve2    pve2   pve2     no          pve2
space       -     -          -      -      pve1!    pve2    -      pve2     pve1!       pve2
bridge      pve2  pve2       pve1!  pve3!  no       pve2    pve2   pve2     pve1!       pve2
VLAN        pve2  pve2       pve1!  pve3!  no       pve2    pve2   pve2     pve1!       pve2
mapping     pve2  -          pve1!  pve3!  no       pve2    -      pve2     pve1!       pve2
device      pve2  -          pve1!  pve3!  pve1!    pve2    -      pve2     pve1!       pve2
snippet     pve2  -          pve1!  pve3!  no       pve2    pve2   pve2     pve1!       pve2
taken_VLAN  pve2  -          -      pve3!  no       pve2    pve2   -        -           pve2
CPU         -     -          -      pve3!  no       pve2    pve2   -        -           pve1
memory      pve2  -          pve1!  pve3!  pve1!    pve2    pve2   pve2     pve1!       pve2
backup_job  -     -          -      pve3!  no       pve2    pve2   -        -           -
made_up     pve2  -          -      pve3!  no       -       pve2   -        -           pve2
"""
HEAD, *ROWS = (line.split() for line in TABLE.strip().splitlines())
CASES = [(row[0], *cell) for row in ROWS for cell in zip(HEAD[1:], row[1:], strict=True) if cell[1] != "-"]


@dataclass
class Situation:
    """C(words): what a message about it has. C(item): the options of a new guest that is like VM 101."""

    words: str = "pve1"
    item: dict = field(default_factory=dict)


def nothing(rack):
    rack.add_vm(101, "web", "nas")
    return Situation()


def unknown(rack):
    """A storage blocks pvestatd on the only node that has a replica."""
    rack.add_vm(101, "web", "tank")
    rack.replicate("101-0", "pve1")
    rack.set_bridges("pve2")
    rack.rows["pve1"] = {"status": "unknown", "maxmem": 0, "mem": 0}
    return Situation("pvestatd reports no metrics of pve1")


def replicas(rack):
    rack.add_vm(101, "web", "tank")
    rack.replicate("101-0", "pve1", age=24 * HOUR)
    rack.replicate("101-1", "pve2", age=60)
    return Situation()


def maintenance(rack):
    rack.add_vm(101, "web", "nas")
    rack.configure(902, "tags: back-to-pve1")
    return Situation("pve1 is in maintenance")


def newer_data(rack):
    rack.add_vm(101, "web", "nas")
    affected = {"origin": "pve1", "outdated": ["pve1"], "parked": None}
    record = {"format": 1, "rejoining": {"pve1": False}, "guests": {"101": affected}, "pins": []}
    rack.put("pve1", losses.PATH.lstrip("/"), json.dumps(record))
    return Situation("may be newer")


def ha_rule(rack):
    rack.add_vm(101, "web", "nas")
    rack.write("ha/resources.cfg", "vm: 101\n")
    rack.write("ha/rules.cfg", "node-affinity: near\n\tresources vm:101\n\tnodes pve2,pve3\n\tstrict 1\n")
    rack.start_ha()
    rack.rounds(3)
    return Situation("rule")


def path(rack):
    rack.add_vm(101, "web", "nas")
    rack.configure(101, "hostpci0: 0000:01:00.0")
    return Situation("hostpci0")


def storage(rack):
    rack.set_storages(nas="\tnodes pve2,pve3\n")
    rack.add_vm(101, "web", "nas")
    return Situation("nas", {"disks": {"scsi0": {"storage": "nas", "size": "1G"}}})


def leave_space(rack, node, size):
    def edit(rows):
        return [row | {"avail": size, "total": 100 * GIB} if row["storage"] == "tank" else row for row in rows]

    rack.edits[f"/nodes/{node}/storage"] = edit


def space(rack):
    rack.add_vm(101, "web", "tank:2")
    leave_space(rack, "pve1", GIB)
    leave_space(rack, "pve2", 3 * GIB)
    return Situation("on the storage tank of pve1")


def bridge(rack):
    rack.set_bridges("pve1", "vmbr9")
    rack.add_vm(101, "web", "nas")
    return Situation("pve1 lacks the bridge vmbr0")


def vlan(rack):
    text = (
        "iface eno1 inet manual\n\nauto vmbr0\niface vmbr0 inet manual\n\tbridge-ports eno1\n\tbridge-vlan-aware yes\n"
    )
    for node in rack.nodes:
        rack.put(node, "etc/network/interfaces", f"{text}\tbridge-vids {30 if node == 'pve1' else 40}\n")
    rack.add_vm(101, "web", "nas", net0="virtio,bridge=vmbr0,tag=40")
    return Situation("on pve1 does not carry VLAN 40", {"networks": {"net0": {"bridge": "vmbr0", "tag": 40}}})


def taken_vlan(rack):
    situation = vlan(rack)
    text = (rack.base / "pve2/etc/network/interfaces").read_text()
    rack.put("pve1", "etc/network/interfaces", f"{text}\nauto eno1.40\niface eno1.40 inet manual\n")
    return Situation("because eno1.40 takes them", situation.item)


def mapping(rack, entries=(2, 3)):
    """Only a stopped VM can take such a device along. pve2 and pve3 have the card."""
    rack.write(
        "mapping/pci.cfg", "gpu\n" + "".join(f"\tmap id=8086:1234,node=pve{n},path=0000:01:00\n" for n in entries)
    )
    for node in ("pve2", "pve3"):
        rack.put(node, "sys/bus/pci/devices/0000:01:00.0/vendor", "0x8086")
        rack.put(node, "sys/bus/pci/devices/0000:01:00.0/device", "0x1234")
    rack.add_vm(101, "web", "nas", start=False, hostpci0="mapping=gpu", onboot=1)
    return Situation("mapping", {"pci": {"hostpci0": {"mapping": "gpu"}}})


def device(rack):
    return Situation("does not match pve1", mapping(rack, (1, 2, 3)).item)


def snippet(rack):
    for node in ("pve2", "pve3"):
        rack.put(node, "var/lib/vz/snippets/prepare.sh")
    rack.add_vm(101, "web", "nas", hookscript="local:snippets/prepare.sh")
    return Situation("prepare.sh", {"hookscript": "local:snippets/prepare.sh"})


def cpu(rack):
    rack.add_vm(101, "web", "nas", cpu="host")
    rack.edits["/nodes/pve1/status"] = lambda row: row | {"cpuinfo": row["cpuinfo"] | {"model": "Older"}}
    return Situation("pve1 has another CPU")


def memory(rack):
    rack.add_vm(101, "web", "nas")
    rack.rows["pve1"] = {"maxmem": 32 << 20, "mem": 0}
    return Situation("pve1 lacks the memory")


def backup_job(rack):
    rack.add_vm(101, "web", "nas")
    job = "vzdump: on-{0}\n\tschedule daily\n\tvmid 101\n\tnode {0}\n\tstorage nas\n\n"
    rack.write("jobs.cfg", job.format("pve2") + job.format("pve3"))
    return Situation("would not back up the guest on pve1")


def made_up(rack):
    """A new kind is one entry, and no caller knows of it."""
    rack.add_vm(101, "web", "nas")
    obstacles = {"pve1": [fit.Obstacle("pve1 is haunted")]}
    rack._monkeypatch.setitem(fit.CHECKS, "ghost", lambda _view, _needs, node: obstacles.get(node, []))
    return Situation("pve1 is haunted")


def ask(rack, module, item):
    """Return the result, and the guest that it is about."""
    new = {"vmid": 200, "memory": 64, "networks": {"net0": {"bridge": "vmbr0"}}, **item}
    if module.startswith(("restore", "recover")):
        rack.back_up(101)
    if module == "recover":
        (rack.pve / "nodes/pve3/qemu-server/903.conf").unlink()
        rack.kill("pve3")
    container = new | {"ostemplate": TEMPLATE, "rootfs": {"storage": "nas", "size": "1G"}}
    container["networks"] = {"net0": {"name": "eth0", **new["networks"]["net0"]}}
    return {
        "vm": lambda: (rack.module(VirtualMachine, config=[new]), 200),
        "container": lambda: (rack.module(Container, config=[container]), 200),
        "vm_on": lambda: (rack.module(VirtualMachine, config=[new | {"node": "pve1"}]), 200),
        "ha": lambda: (rack.module(HaResource, config=[{"sid": "vm:101"}]), 101),
        "migrate": lambda: (rack.migrate(guests=[101], node="pve1"), 101),
        "all_of": lambda: (rack.migrate(all_of="pve3", guests=[{"vmid": 903, "node": "pve3"}]), 101),
        "drain": lambda: (rack.drain(), 101),
        "restore": lambda: (rack.restore({"vmid": 101, "new_vmid": 200}), 200),
        "restore_on": lambda: (rack.restore({"vmid": 101, "new_vmid": 200, "node": "pve1"}), 200),
        "recover": lambda: (rack.recover(), 101),
    }[module]()


@pytest.mark.parametrize(("name", "module", "expected"), CASES)
def test_modules_agree(rack, name, module, expected):
    situation = globals()[name.lower()](rack)
    result, vmid = ask(rack, module, situation.item)
    if expected == "no":
        assert (result["failed"], rack.writes, rack.node_of(101)) == (True, [], "pve3"), result
        assert situation.words in result["msg"]
        return
    # a recovery fails for a guest that it leaves down
    assert not result["failed"] or (module, expected) == ("recover", "pve3!"), result["msg"]
    said = [*result["warnings"], *(guest["text"] for guest in result.get("guests", ()))]
    is_named = situation.words != "pve1" and any(situation.words in text for text in said)
    assert rack.node_of(vmid) + "!" * is_named == expected, said


def test_each_kind_of_obstacle_has_cases():
    assert set(fit.CHECKS) <= {name.replace("_", " ") for name, _module, _expected in CASES}


def test_thin_space_counts_over_the_whole_recovery(rack):
    for vmid in (101, 102, 103):
        rack.add_vm(vmid, f"vm{vmid}", "tank:2")
        rack.back_up(vmid)
    for node in ("pve1", "pve2"):
        leave_space(rack, node, 3 * GIB)
    rack.kill("pve3")
    result = rack.recover()
    assert [rack.node_of(vmid) for vmid in (101, 102, 103)] == ["pve1", "pve2", "pve3"]
    assert "needs up to 2 GiB on the storage tank" in result["guests"][2]["text"]
    rack.recover(guests=["103"])
    assert rack.runs(103)


@pytest.mark.parametrize("module", ["migrate", "drain"])
def test_disks_without_a_replica_count_over_the_whole_run(rack, module):
    for vmid in (101, 102):
        rack.add_vm(vmid, f"vm{vmid}", "tank:8", "tank:2,replicate=0")
        rack.replicate(f"{vmid}-0", "pve1")
    leave_space(rack, "pve1", 3 * GIB)
    result = rack.drain(check=True) if module == "drain" else rack.migrate(all_of="pve3", check=True)
    (warning,) = (text for text in result["warnings"] if "on the storage" in text)
    assert "guests[102]" in warning and "needs up to 2 GiB on the storage tank of pve1" in warning


@pytest.mark.parametrize("has_ha", [False, True])
def test_guests_that_return_after_a_maintenance_count_together(rack, has_ha):
    for vmid in (101, 102):
        rack.add_vm(vmid, f"vm{vmid}", "tank:8", "tank:2,replicate=0")
        rack.replicate(f"{vmid}-0", "pve1")
    if has_ha:
        rack.write("ha/resources.cfg", "vm: 101\n\nvm: 102\n")
        rack.write("ha/rules.cfg", "node-affinity: near\n\tresources vm:101,vm:102\n\tnodes pve3,pve1\n\tstrict 1\n")
        rack.start_ha()
        rack.rounds(3)
    assert not rack.drain()["failed"]
    leave_space(rack, "pve3", 3 * GIB)
    (warning,) = (text for text in rack.drain(state="absent", check=True)["warnings"] if "on the storage" in text)
    assert "needs up to 2 GiB on the storage tank of pve3" in warning


def test_drain_warns_of_a_replica_on_a_full_storage(rack):
    rack.add_vm(101, "web", "tank")
    rack.replicate("101-0", "pve1")
    leave_space(rack, "pve1", 0)
    assert "no space left on the storage tank of pve1" in str(rack.drain(check=True)["warnings"])


def test_preview_names_the_snippets_that_no_survivor_has(rack):
    rack.put("pve3", "var/lib/vz/snippets/user.yml")
    rack.add_vm(101, "web", "nas", ide2="nas:cloudinit", cicustom="user=local:snippets/user.yml")
    rack.kill("pve3")
    assert "lacks the snippet local:snippets/user.yml" in rack.preview()[101]["text"]


def test_recovery_prefers_the_node_with_the_cloud_init_snippet(rack):
    for node in ("pve2", "pve3"):
        rack.put(node, "var/lib/vz/snippets/user.yml")
    rack.add_vm(101, "web", "nas", ide2="nas:cloudinit", cicustom="user=local:snippets/user.yml")
    rack.kill("pve3")
    rack.recover()
    assert (rack.node_of(101), rack.runs(101)) == ("pve2", True)


@pytest.mark.parametrize("situation", [bridge, vlan, cpu])
def test_drain_foresees_the_second_choice_of_ha(rack, situation):
    words = situation(rack).words
    rack.write("ha/resources.cfg", "vm: 101\n")
    rack.write("ha/rules.cfg", "node-affinity: near\n\tresources vm:101\n\tnodes pve3:2,pve1:1\n")
    rack.start_ha()
    rack.rounds(3)
    result = rack.drain(check=True)
    assert result["failed"] and words in result["msg"]


@pytest.mark.parametrize("situation", [vlan, taken_vlan, cpu])
def test_drain_refuses_or_interrupts_if_the_only_node_would_harm_the_guest(rack, situation):
    words = situation(rack).words
    rack.rows["pve2"] = {"maxmem": GIB, "mem": GIB}
    rack.rows["pve1"]["mem"] = 0
    result = rack.drain()
    assert (result["failed"], rack.writes) == (True, []) and words in result["msg"]
    assert not rack.drain(guests={"*": "interrupt"})["failed"]
    assert (rack.node_of(101), rack.runs(101)) == ("pve3", False)


def test_guest_moves_if_it_loses_no_vlan(rack):
    vlan(rack)
    rack.switch(101, is_on=False)
    assert not rack.migrate(guests=[101], node="pve1", check=True)["failed"]
    rack.switch(101, is_on=True)
    rack.put("pve3", "etc/network/interfaces", (rack.base / "pve1/etc/network/interfaces").read_text())
    assert not rack.migrate(guests=[101], node="pve1")["failed"]


def test_running_guest_does_not_move_to_a_node_that_does_not_tell(rack):
    def fail(_answer):
        raise ApiError(500, "GET", "/nodes/pve1/network", "got timeout")

    nothing(rack)
    rack.edits["/nodes/pve1/network"] = fail
    result = rack.migrate(guests=[101], node="pve1")
    assert result["failed"] and "pve1 does not tell whether it has the guest's bridge" in result["msg"]


def test_end_of_a_maintenance_names_what_the_node_lacks_for_a_guest_of_ha(rack):
    rack.add_vm(101, "web", "nas")
    rack.write("ha/resources.cfg", "vm: 101\n")
    rack.start_ha()
    rack.rounds(3)
    assert not rack.drain()["failed"]
    rack.set_bridges("pve3")
    result = rack.drain(state="absent", check=True)
    assert not result["failed"] and "pve3 lacks the bridge vmbr0" in " ".join(result["warnings"])


def test_guest_returns_to_a_node_whose_bridge_the_api_does_not_list(rack):
    rack.add_vm(101, "web", "nas")
    rack.set_bridges("pve3")
    assert not rack.drain()["failed"] and rack.node_of(101) != "pve3"
    result = rack.drain(state="absent")
    assert (result["failed"], rack.node_of(101)) == (False, "pve3"), result
    assert "pve3 lacks the bridge vmbr0" in " ".join(result["warnings"])


def test_guest_that_exists_is_not_refused_for_its_node(rack):
    rack.add_vm(101, "web", "nas", start=False)
    rack.set_bridges("pve3")
    item = {"vmid": 101, "node": "pve3", "memory": 128, "networks": {"net0": {"bridge": "vmbr0"}}}
    assert not rack.module(VirtualMachine, config=[item])["failed"]
    assert rack.config(101)["memory"] == "128"


@pytest.mark.parametrize(
    "lack", ["", "the bridge vmbr0", "the snippet local:snippets/prepare.sh", "tank:vm-101-disk-0"]
)
def test_preview_of_a_start_names_what_the_node_lacks(rack, lack):
    """HA moves a guest without its local volumes, and to any node."""
    rack.put("pve3", "var/lib/vz/snippets/prepare.sh")
    if "snippet" not in lack:
        rack.put("pve1", "var/lib/vz/snippets/prepare.sh")
    rack.add_vm(101, "web", "tank", start=False, hookscript="local:snippets/prepare.sh")
    if "tank" not in lack:
        rack.replicate("101-0", "pve1")
    if "bridge" in lack:
        rack.set_bridges("pve1", "vmbr9")
    (rack.pve / "nodes/pve3/qemu-server/101.conf").rename(rack.pve / "nodes/pve1/qemu-server/101.conf")
    result = rack.module(VirtualMachine, config=[{"vmid": 101, "running": True}], check=True)
    assert (result["failed"], result["changed"], len(result["warnings"])) == (False, True, bool(lack)), result
    assert all(f"running: cannot start, because pve1 lacks {lack}" in text for text in result["warnings"])


@pytest.mark.parametrize(("declared", "node"), [("vmbr0", "pve4"), ("vmbr9", "pve1")])
def test_plan_counts_a_node_that_the_run_adds(rack, monkeypatch, declared, node):
    def start(connect):
        monkeypatch.setattr(batch.Connections, "client", lambda self, _runner: connect(self.module))
        planned_changes.main()

    nodes = {name: {"interfaces": {"vmbr0": {"type": "bridge"}}} for name in rack.nodes}
    nodes["pve4"] = {"memory": 512 * GIB, "interfaces": {declared: {"type": "bridge"}}}
    new = {"vm": {"config": [{"vmid": 200, "networks": {"net0": {"bridge": "vmbr0"}}}]}}
    steps = [{"step": "any", "modules": one} for one in (new, {"ha": {"guests": [{"sid": "vm:200"}]}})]
    result = rack.run(start, steps=steps, host="pve1", nodes=nodes, joining=["pve4"])
    assert result["planned"][0]["node"] == node
    assert ("auto-pin-vm-200" in result["planned"][-1]["change"]) is (node != "pve4"), result
