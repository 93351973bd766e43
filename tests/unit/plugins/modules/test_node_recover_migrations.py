# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Until a recovery has ended, nothing migrates a guest to the node that has its newer data."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.datacenter import DatacenterOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.modules.node_maintenance import NodeMaintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks, gate
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate.options import GateOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaGroup, HaResource, HaRule
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import answers
from pvestandin import maintenance

from .lost_node import LossSite, fixture_site  # noqa: F401
from .test_node_recover_return import fail_over, manage, resource

COMMAND = "recover.yml -e pve_recover_node=pve3"


@pytest.fixture(autouse=True)
def _commands(site, monkeypatch):
    def run(_command, **given):
        if "verb" in given:
            maintenance.ask(given["verb"], given["node"])
        return Output([], 0, "")

    monkeypatch.setattr(site.machine, "cli", SimpleNamespace(run=run))
    monkeypatch.setattr(checks, "corosync_status", lambda _machine: ([], None))


def recover_and_boot(site):
    """VM 101 runs on pve1, and pve3 is back with its newer volume."""
    if not (site.pve / "nodes/pve1/qemu-server/101.conf").exists():
        site.add_vm(101, "web", "tank")
        site.replicate("101-0", "pve1")
        site.kill("pve3")
    site.recover()
    site.set_offline()
    site.rounds(2)
    site.schedule()


def migrate(site, vmid=101, **options):
    return site.run(lambda connect: GuestMigrate(connect).run(), guests=[{"vmid": vmid, "node": "pve3"}], **options)


def drain(site, **options):
    return site.run(lambda connect: NodeMaintenance(connect, lambda _module: None).run(), quorum=False, **options)


@pytest.mark.parametrize("check", [True, False])
@pytest.mark.parametrize("operation", [migrate, drain])
def test_guest_stays_until_its_old_volume_is_set_aside(site, operation, check):
    recover_and_boot(site)
    assert COMMAND in operation(site, check=check)["msg"]
    assert (site.writes, site.node_of(101)) == ([], "pve1")
    site.recover()
    assert operation(site).get("msg") is None and site.node_of(101) == "pve3"
    assert [volume for volume in site.volumes("pve3") if "-kept-" in volume]


def test_drain_shuts_the_guest_down_if_it_may(site):
    recover_and_boot(site)
    result = drain(site, guests={"*": "interrupt"})
    assert (site.node_of(101), site.runs(101)) == ("pve1", False) and COMMAND in " ".join(result["warnings"])


def test_run_from_outside_the_cluster_refuses_too(site, monkeypatch, tmp_path):
    recover_and_boot(site)
    remote = {"api_host": "pve.example.org", "api_token_id": "root@pam!admin", "api_token_secret": "unused"}
    with monkeypatch.context() as outside:
        outside.setattr(answers, "Machine", lambda: Machine(tmp_path / "controller"))
        message = migrate(site, **remote)["msg"]
    assert "would overwrite volumes there" in message and COMMAND in message and site.writes == []
    site.recover()
    site.schedule()
    site.call("PUT", "/cluster/replication/101-0", disable=1)
    assert migrate(site, **remote).get("msg") is None and site.node_of(101) == "pve3"


def test_vm_does_not_migrate_while_its_job_deletes_the_volumes_on_the_target(site, monkeypatch):
    def send(method, path, params, timeout):
        answer = real_send(method, path, params, timeout)
        return [row | {"remove_job": "full"} for row in answer] if path.endswith("/replication") else answer

    site.add_vm(101, "web", "tank", node="pve1")
    site.replicate("101-0", "pve3")
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    assert "replication job 101-0 to pve3 is being removed" in migrate(site)["msg"] and site.writes == []


def test_job_that_is_still_paused_is_not_run(site):
    recover_and_boot(site)
    with losses.LOSSES.edit(site.machine) as state:
        state.guests["101"].outdated = []
    assert "has paused its job 101-0" in migrate(site)["msg"] and site.writes == []


@pytest.mark.parametrize("nodes", ["pve3:2,pve1:1", None], ids=["certain", "possible"])
def test_drain_does_not_let_ha_choose_that_node(site, nodes):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    site.replicate("101-1", "pve2")
    manage(site, 101, nodes)
    fail_over(site)
    site.schedule()
    recover_and_boot(site)
    assert COMMAND in drain(site, guests={"*": "interrupt"})["msg"]
    site.rounds(6)
    assert (maintenance.notes()["nodes"], site.node_of(101)) == ([], "pve1")


def test_guest_is_not_taken_along_by_its_partner(site):
    recover_and_boot(site)
    site.add_vm(102, "db", "nas", node="pve1")
    manage(site, 101)
    manage(site, 102)
    together = {"type": "resource-affinity", "affinity": "positive", "resources": "vm:101,vm:102"}
    site.call("POST", "/cluster/ha/rules", rule="pair", **together)
    assert "VM 101 web cannot migrate to pve3" in migrate(site, 102)["msg"] and site.writes == []


def test_end_of_a_maintenance_returns_no_guest_to_its_newer_data(site):
    site.add_vm(101, "web", "tank", node="pve1")
    site.replicate("101-0", "pve2")
    manage(site, 101, "pve1,pve2")
    assert drain(site).get("msg") is None
    with losses.LOSSES.edit(site.machine) as state:
        state.guests["101"] = losses.Affected("pve1", outdated=["pve1"], jobs=["101-0"])
    assert "pve_recover_node=pve1" in drain(site, state="absent")["msg"]
    site.rounds(6)
    assert site.node_of(101) == "pve2"


def test_no_new_ha_setting_leads_the_guest_back(site):
    recover_and_boot(site)
    assert COMMAND in site.refusal(HaResource, {"sid": "vm:101"})
    manage(site, 101)
    rule = {"rule": "home", "type": "node-affinity", "resources": ["vm:101"]}
    assert COMMAND in site.refusal(HaRule, {**rule, "nodes": ["pve3"]})
    assert site.apply(HaRule, {**rule, "nodes": ["pve1"]})


def test_guest_that_left_for_a_shutdown_waits_until_its_node_is_ready(site):
    site.add_vm(101, "web", "nas")
    manage(site, 101)
    maintenance.ask("enable", "pve3")
    site.rounds(8)
    site.kill("pve3", 600)
    maintenance.ask("disable", "pve3")
    site.recover(state="rejoining")
    site.set_offline()
    site.rounds(8)
    assert site.node_of(101) != "pve3"
    site.recover()
    site.rounds(8)
    assert site.node_of(101) == "pve3" and "failback" not in resource(site, 101)


@pytest.mark.parametrize("is_managed", [False, True])
def test_old_cloud_init_drive_makes_way_for_a_migration(site, is_managed):
    site.add_vm(101, "web", "nas", ide2="local:cloudinit")
    site.add_vm(102, "bound", "nas", ide2="local:cloudinit", start=False)
    if is_managed:
        manage(site, 101)
        fail_over(site)
    site.kill("pve3")
    site.recover(exclude=["102"])
    site.set_offline()
    assert site.recover()["kept"] == {}
    assert [volume.partition("/")[2][:6] for volume in site.volumes("pve3", "local")] == ["vm-102"]
    assert not site.recover()["changed"]


@pytest.mark.parametrize("having", ["pve1", "pve2"])
def test_guest_goes_to_a_node_with_the_storage_of_its_cloud_init_drive(site, having):
    site.add_vm(101, "web", "nas", ide2="tank:cloudinit")
    site.call("PUT", "/storage/tank", nodes=f"{having},pve3")
    site.kill("pve3")
    site.recover()
    assert (site.node_of(101), site.runs(101)) == (having, True)


def test_guest_is_not_started_without_the_storage_of_its_cloud_init_drive(site):
    site.add_vm(101, "web", "nas", ide2="tank:cloudinit")
    site.call("PUT", "/storage/tank", nodes="pve3")
    site.kill("pve3")
    assert "lacks the storage tank of its cloud-init drive ide2" in site.recover()["guests"][0]["text"]
    assert not [write for write in site.writes if "status/start" in str(write)]


def test_failover_back_to_the_old_volume_keeps_the_data_written_since(site):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve2")
    manage(site, 101, "pve3:2,pve2:1")
    fail_over(site)
    site.schedule()
    site.recover()
    site.set_offline()
    site.rounds(2)
    site.schedule()
    site.kill("pve2", 600)
    site.rounds(8)
    site.set_offline()
    site.schedule()
    assert site.node_of(101) == "pve3"
    assert list(site.recover()["kept"]) == ["pve2"] and "disable" not in site.job("101-0")


def fail_over_and_boot(site, nodes=None, **settings):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    manage(site, 101, nodes)
    if settings:
        site.call("PUT", "/cluster/ha/resources/vm:101", **settings)
    fail_over(site)
    site.schedule()
    recover_and_boot(site)


def test_guest_does_not_follow_the_rule_of_its_partner(site):
    site.add_vm(101, "web", "tank")
    site.add_vm(102, "db", "nas")
    site.replicate("101-0", "pve1")
    manage(site, 101)
    manage(site, 102, "pve3")
    together = {"type": "resource-affinity", "affinity": "positive", "resources": "vm:101,vm:102"}
    site.call("POST", "/cluster/ha/rules", rule="pair", **together)
    fail_over(site)
    site.schedule()
    recover_and_boot(site)
    site.rounds(8)
    assert [site.node_of(101), site.node_of(102)] == ["pve1", "pve1"]
    site.recover()
    site.rounds(8)
    assert [site.node_of(101), site.node_of(102)] == ["pve3", "pve3"]


def test_failback_that_was_off_before_stays_off(site):
    fail_over_and_boot(site, "pve3:2,pve1:1", failback=0)
    assert COMMAND in site.refusal(HaResource, {"sid": "vm:101", "failback": True})
    assert site.apply(HaResource, {"sid": "vm:101", "comment": "harmless"})


def test_group_of_release_8_keeps_its_nofailback(tmp_path, monkeypatch):
    site = LossSite(tmp_path / "eight", monkeypatch, release="8.4")
    site.skip_waits(monkeypatch)
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    site.start_ha()
    site.call("POST", "/cluster/ha/groups", group="home", nodes="pve3:2,pve1:1", nofailback=1)
    site.call("POST", "/cluster/ha/resources", sid="vm:101", group="home")
    site.rounds(4)
    fail_over(site)
    recover_and_boot(site)
    assert COMMAND in site.refusal(HaGroup, {"group": "home", "nofailback": False})


def test_job_that_the_user_had_disabled_counts_too(site):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1")
    site.call("PUT", "/cluster/replication/101-0", disable=1)
    manage(site, 101)
    fail_over(site)
    recover_and_boot(site)
    rule = {"rule": "home", "type": "node-affinity", "resources": ["vm:101"], "nodes": ["pve3"]}
    assert COMMAND in site.refusal(HaRule, rule)


def test_reboot_waits_for_the_end_of_the_recovery(site):
    def reboot(connect):
        module = SimpleNamespace(check_mode=True, warn=print)
        gate.Gate(
            module, GateOptions(state="entered", step="reboot"), site.machine, lambda: connect(module), None
        ).run()

    fail_over_and_boot(site)
    with pytest.raises(Refused, match="HA could then move vm:101 to pve3"):
        site.run(reboot)


def test_start_that_ha_would_rebalance_is_refused(site):
    fail_over_and_boot(site)
    site.call("PUT", "/cluster/ha/resources/vm:101", state="stopped")
    site.rounds(4)
    site.call("PUT", "/cluster/options", crs="ha-rebalance-on-start=1")
    assert COMMAND in site.refusal(HaResource, {"sid": "vm:101", "state": "started"})
    assert COMMAND in site.module(VirtualMachine, config=[{"vmid": 101, "running": True}])["msg"] and site.writes == []


def test_start_is_refused_if_rebalancing_was_turned_on_since_the_plan(site, monkeypatch):
    def send(method, path, params, timeout):
        if method != "GET" and path == "/nodes/pve1/qemu/101/config":
            site.write("datacenter.cfg", "crs: ha-rebalance-on-start=1\n")
        return real_send(method, path, params, timeout)

    fail_over_and_boot(site)
    site.call("PUT", "/cluster/ha/resources/vm:101", state="stopped")
    site.rounds(4)
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    result = site.module(VirtualMachine, config=[{"vmid": 101, "cores": 3, "running": True}])
    assert "guest 101 is not started, because HA could migrate it to pve3" in result["msg"]
    assert [path for _method, path, _form in site.writes] == ["/nodes/pve1/qemu/101/config"]


def test_start_that_ha_would_rebalance_is_refused_before_other_changes(site):
    fail_over_and_boot(site)
    site.call("PUT", "/cluster/ha/resources/vm:101", state="stopped")
    site.rounds(4)
    site.call("PUT", "/cluster/options", crs="ha-rebalance-on-start=1")
    result = site.module(VirtualMachine, config=[{"vmid": 101, "cores": 3, "running": True}])
    assert COMMAND in result["msg"] and site.writes == []


@pytest.mark.parametrize("check", [True, False])
def test_restore_does_not_stop_a_guest_that_it_could_not_start_again(site, check):
    def restore(**item):
        options = {"guests": [{"vmid": 101, **item}], "allow_replace": ["101 web"], "check": check}
        return site.run(lambda connect: GuestRestore(connect).run(), **options)

    fail_over_and_boot(site)
    site.back_up(101)
    site.call("PUT", "/cluster/options", crs="ha-rebalance-on-start=1")
    assert COMMAND in restore()["msg"]
    assert site.writes == [] and site.runs(101)
    result = restore(start=False)
    assert result["changed"] and not result.get("failed")


@pytest.mark.parametrize("check", [True, False])
def test_migration_foresees_that_a_restore_has_used_the_name_of_an_old_replica(site, check):
    site.add_vm(101, "web", "tank", node="pve1", start=False)
    site.replicate("101-0", "pve3")
    site.back_up(101)
    site.call("PUT", "/cluster/replication/101-0", disable=1)
    assert not migrate(site, check=True).get("failed")
    site.rounds(2)
    (backup,) = site.base.glob("backup/dump/*-101-*.vma")
    site.task("POST", "/nodes/pve1/qemu", vmid=101, archive=f"backup:backup/{backup.name}", force=1)
    assert "run 'pvesm free tank:vm-101-disk-0' on pve3" in migrate(site, check=check)["msg"]
    assert site.writes == []


def test_load_balancing_is_not_turned_on_meanwhile(site):
    fail_over_and_boot(site)
    assert COMMAND in site.module(DatacenterOptions, config={"crs": {"ha": "static", "ha_auto_rebalance": True}})["msg"]


def test_newer_replica_on_a_second_lost_node_is_set_aside(site):
    site.add_vm(101, "web", "tank")
    site.replicate("101-0", "pve1", age=3000)
    site.replicate("101-1", "pve2", age=60)
    manage(site, 101)
    site.kill("pve3", 600)
    site.kill("pve2", 600)
    site.recover(nodes=["pve2", "pve3"])
    assert site.job("101-1")["disable"] == 1
    site.set_offline("pve3")
    assert list(site.recover(nodes=["pve2", "pve3"])["kept"]) == ["pve2"] and "disable" not in site.job("101-1")


def test_stand_in_keeps_pending_changes_through_a_live_migration(site):
    site.add_vm(101, "web", "nas")
    site.call("PUT", "/nodes/pve3/qemu/101/config", bios="ovmf")
    site.task("POST", "/nodes/pve3/qemu/101/migrate", target="pve1", online=1)
    assert {"key": "bios", "pending": "ovmf"} in site.call("GET", "/nodes/pve1/qemu/101/pending")
