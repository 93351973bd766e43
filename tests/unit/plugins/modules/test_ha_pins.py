# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""HA keeps a guest on the nodes that suit it. VM 101 is on pve3."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.usage import existing_risks
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.cluster import ClusterView
from ansible_collections.baremetal.proxmox.plugins.modules import resources

from . import test_modules_agree as situations
from .every_module import Rack, fixture_rack  # noqa: F401

GUESTS = [{"sid": "vm:101"}]


def apply(rack, check=False, **lists):
    def start(connect):
        with rack._monkeypatch.context() as patch:
            patch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
            patch.setattr(record, "Machine", lambda: rack.machine)
            resources.main()

    return rack.run(start, config={"ha": {"guests": GUESTS, **lists}}, check=check)


def converge(rack, **lists):
    """Return the nodes of the rules in force, by name."""
    predicted, result = apply(rack, check=True, **lists), apply(rack, **lists)
    assert not result["failed"], result["msg"]
    assert predicted["changed"] == result["changed"]
    rack.start_ha()
    rack.rounds(3)
    assert not apply(rack, **lists)["changed"]
    return located(rack)


def located(rack):
    return {rule.name: sorted(rule.nodes) for rule in ClusterView(Api(Client(rack))).ha.rules if rule.nodes}


def risks(rack):
    rack._monkeypatch.setattr(existing_risks, "ClusterView", lambda api: ClusterView(api, rack.machine))
    return existing_risks.read(Api(Client(rack)))["failovers"]


def replicated(rack):
    rack.add_vm(101, "web", "tank")
    rack.replicate("101-0", "pve2")


def local(rack):
    rack.add_vm(101, "web", "tank")


def entry(how, *nodes, guests=("vm:101",)):
    return {"name": "mine", "how": how, "guests": list(guests), **({"nodes": list(nodes)} if nodes else {})}


@pytest.fixture(params=["8.4", "9.2"])
def any_rack(request, tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch, request.param)


@pytest.mark.parametrize(
    ("situation", "nodes"),
    [
        (replicated, ["pve2", "pve3"]),
        (local, ["pve3"]),
        (situations.bridge, ["pve2", "pve3"]),
        (situations.vlan, ["pve2", "pve3"]),
        (situations.storage, ["pve2", "pve3"]),
        (situations.nothing, None),
        (situations.cpu, None),
    ],
)
def test_guest_is_kept_on_the_nodes_that_suit_it(rack, situation, nodes):
    situation(rack)
    assert converge(rack).get("auto-pin-vm-101") == nodes
    assert risks(rack) == []


def test_failover_takes_the_node_with_the_replica(any_rack):
    replicated(any_rack)
    converge(any_rack)
    any_rack.kill("pve3", seconds=600)
    any_rack.rounds(12)
    assert (any_rack.node_of(101), any_rack.runs(101)) == ("pve2", True)
    assert not apply(any_rack)["changed"]


def test_pin_follows_the_inventory(any_rack):
    replicated(any_rack)
    assert converge(any_rack) == {"auto-pin-vm-101": ["pve2", "pve3"]}
    assert converge(any_rack, placement=[entry("pin", "pve3")]) == {"mine": ["pve3"]}
    assert converge(any_rack, placement=[], state="overridden") == {"auto-pin-vm-101": ["pve2", "pve3"]}
    any_rack.replicate("101-1", "pve1")
    assert converge(any_rack) == {}


def test_pin_goes_with_its_resource(any_rack):
    local(any_rack)
    converge(any_rack)
    converge(any_rack, guests=[{"sid": "vm:101", "state": "absent"}])
    assert "auto-pin" not in "".join(file.read_text() for file in (any_rack.pve / "ha").glob("*.cfg"))


def test_guest_that_leaves_an_entry_gets_its_pin_at_once(rack):
    replicated(rack)
    rack.add_vm(102, "db", "nas")
    guests = [*GUESTS, {"sid": "vm:102"}]
    converge(rack, guests=guests, placement=[entry("pin", "pve2", "pve3", guests=["vm:101", "vm:102"])])
    found = converge(rack, guests=guests, placement=[entry("pin", "pve2", "pve3", guests=["vm:102"])])
    assert found["auto-pin-vm-101"] == ["pve2", "pve3"]


@pytest.mark.parametrize(
    ("situation", "item", "reason"),
    [
        (replicated, entry("prefer", "pve2", "pve3"), "pve1 has no replica"),
        (replicated, entry("pin", "pve1", "pve3"), "pve1 has no replica"),
        (local, entry("pin", "pve2", "pve3"), "pve2 lacks scsi0 on tank"),
        (situations.bridge, entry("pin", "pve1"), "pve1 lacks the bridge vmbr0"),
    ],
)
def test_entry_that_allows_another_node_is_refused(rack, situation, item, reason):
    situation(rack)
    for check in (True, False):
        result = apply(rack, check=check, placement=[item])
        assert (result["failed"], rack.writes) == (True, [])
        assert f"pve_ha_placement[mine]: HA could put vm:101 on a node that does not suit it: {reason}" in result["msg"]
    assert not apply(rack, placement=[item], recovering=True)["failed"]


@pytest.mark.parametrize("placement", [{}, {"placement": [entry("prefer", "pve3")]}])
def test_existing_rule_only_fails_the_verification(rack, placement):
    replicated(rack)
    rack.write("ha/resources.cfg", "vm: 101\n")
    rack.write("ha/rules.cfg", "node-affinity: mine\n\tresources vm:101\n\tnodes pve3\n")
    assert converge(rack, **placement) == {"mine": ["pve3"]}
    assert risks(rack) == [{"sid": "vm:101", "reasons": ["pve1 has no replica"], "rule": "the HA rule mine"}]


def test_offline_node_changes_no_pin(rack):
    situations.bridge(rack)
    converge(rack)
    for node in ("pve1", "pve2"):
        rack.set_offline(node)
        assert apply(rack, check=True)["changed"] is False


@pytest.mark.parametrize(("how", "pins"), [("together", {"auto-pin-vm-101": ["pve3"]}), ("apart", {})])
def test_pins_agree_with_rules_between_guests(rack, how, pins):
    local(rack)
    rack.add_vm(102, "db", "tank", start=False)
    guests = [{"sid": sid, "state": "stopped"} for sid in ("vm:101", "vm:102")]
    rack.write("ha/resources.cfg", "vm: 101\n\tstate stopped\n\nvm: 102\n\tstate stopped\n")
    rack.start_ha()
    rack.rounds(3)
    assert converge(rack, guests=guests, placement=[entry(how, guests=["vm:101", "vm:102"])]) == pins


def test_failback_gets_a_group_before_release_9(tmp_path, monkeypatch):
    rack = Rack(tmp_path, monkeypatch, "8.4")
    situations.nothing(rack)
    converge(rack, guests=[{"sid": "vm:101", "failback": False}])
    assert "nofailback 1" in rack.read("ha/groups.cfg")
    rack.write("ha/groups.cfg", "group: theirs\n\tnodes pve3\n")
    rack.write("ha/resources.cfg", "vm: 101\n\tgroup theirs\n")
    assert "pve_ha_guests[vm:101].failback" in apply(rack, guests=[{"sid": "vm:101", "failback": False}])["msg"]
    assert not apply(rack, guests=[{"sid": "vm:101", "failback": True}])["failed"]


def test_migration_takes_the_pin_along(any_rack):
    local(any_rack)
    converge(any_rack)
    result = any_rack.migrate(guests=[101], node="pve1")
    assert not result["failed"], result["msg"]
    assert (any_rack.node_of(101), located(any_rack)) == ("pve1", {"auto-pin-vm-101": ["pve1"]})


def test_recovery_takes_the_pin_along(any_rack):
    local(any_rack)
    converge(any_rack)
    any_rack.back_up(101)
    (any_rack.pve / "nodes/pve3/qemu-server/903.conf").unlink()
    any_rack.kill("pve3", seconds=600)
    any_rack.rounds(12)
    result = any_rack.recover()
    assert not result["failed"], result["msg"]
    any_rack.rounds(3)
    assert (any_rack.runs(101), located(any_rack)) == (True, {"auto-pin-vm-101": [any_rack.node_of(101)]})


def other_cpus(rack):
    situations.cpu(rack)
    rack.edits["/nodes/pve2/status"] = rack.edits["/nodes/pve1/status"]


@pytest.mark.parametrize("situation", [local, other_cpus])
def test_drain_follows_the_policy_if_no_node_suits(rack, situation):
    situation(rack)
    converge(rack)
    assert (rack.drain()["failed"], rack.writes) == (True, [])
    result = rack.drain(guests={"*": "interrupt"})
    assert not result["failed"], result["msg"]
    assert (rack.node_of(101), rack.runs(101)) == ("pve3", False)
    assert not rack.drain(state="absent")["failed"]
    assert (rack.node_of(101), rack.runs(101)) == ("pve3", True)
