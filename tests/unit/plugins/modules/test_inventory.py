# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From a cluster to an inventory and back, against the stand-in's API of both releases."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.manager import VariableManager
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter import dns
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import ceph as gather_ceph
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.snapshot import Snapshot
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha import placement
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaGroup, HaResource, HaRule
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.sdn import reloads
from ansible_collections.baremetal.proxmox.plugins.modules import inventory_info
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import inventory_files as files
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.raw import plain
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.world import World
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import (
    FakeClient,
    FakeTransport,
    run_module,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import (
    contract,
    contract_backup,
    contract_guests,
    contract_sdn,
    rich_cluster,
    test_ceph_crush_rule,
    test_ceph_info,
    test_ceph_pool,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_datacenter import FILES, MANAGER
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn
from validate_in_process import judge

ROWS = {one.variable: type(one) for part in ("cluster", "node") for one in resources.of(part)}
# those of FILES
GUESTS = {"pve_guest_containers", "pve_guest_vms"}
# the module sdn has them all
SDN = {f"pve_sdn_{option}": option for option in contract_sdn.TABLES}


class Cluster:
    def __init__(self, root: Path, monkeypatch: Any, release: str) -> None:
        self.release, self.monkeypatch = release, monkeypatch
        self.api = StandIn(root, monkeypatch, release)
        for file, text in {**FILES, **MANAGER}.items():
            self.api.write(file, text)
        # the other nodes have no API that could reload their network
        monkeypatch.setattr(reloads, "failures", lambda _api, _upid: ([], []))

    def converge(self, variables: dict[str, Any], state: str = "merged") -> list[str]:
        """What the roles do, in their order; the tables that changed."""
        changed = []
        for variable, resource in ROWS.items():
            if variable in variables and variable not in SDN and resource is not HaResource:
                config = variables[variable]
                if variable == "pve_datacenter_options" and "pve_ha_shutdown_policy" in variables:
                    config = {**config, "ha": {"shutdown_policy": variables["pve_ha_shutdown_policy"]}}
                changed += self.module(resource, config, state)
        lists = {option: variables[variable] for variable, option in SDN.items() if variable in variables}
        self.api.writes = []
        if lists:
            changed += self.ended(contract_sdn.run(self.api, **lists, state=state), "sdn")
        rules = {row["rule"] for row in self.api.call("GET", HaRule.path)} if self.release >= "9" else None
        ha = {"guests": variables.get("pve_ha_guests"), "placement": variables.get("pve_ha_placement")}
        modules = {one.module: one for one in (HaGroup, HaResource, HaRule)}
        for name, options in placement.options(ha, rules=rules).items():
            changed += self.module(modules[name], options["config"], state)
        return changed

    def module(self, resource: Any, config: Any, state: str) -> list[str]:
        return self.ended(self.api.module(resource, config=config, state=state), resource.name)

    def ended(self, result: dict[str, Any], name: str) -> list[str]:
        assert not result["failed"], result["msg"]
        assert bool(self.api.writes) == result["changed"]
        return [name] if result["changed"] else []

    def gathered(self) -> dict[str, Any]:
        def start(connect: Any) -> None:
            self.monkeypatch.setattr(inventory_info, "connect", lambda module, _product: connect(module))
            inventory_info.main()

        self.api.writes = []
        arguments = {"gather": ["host", "cluster"], "api_host": "pve.example.org", "api_token_id": "root@pam!x"}
        result = run_module(self.monkeypatch, start, {**arguments, "api_token_secret": "no"}, transport=self.api)
        assert not result["failed"], result["msg"]
        assert self.api.writes == []
        found: dict[str, Any] = json.loads(json.dumps(result["inventory"]))
        return found


@pytest.fixture
def port() -> Iterator[int]:
    with rich_cluster.reachable() as number:
        yield number


@pytest.fixture(params=["9.2", "8.4"])
def cluster(request: Any, tmp_path: Path, monkeypatch: Any) -> Cluster:
    return Cluster(tmp_path / "node", monkeypatch, request.param)


def written(found: dict[str, Any], directory: Path, name: str = "pve1") -> dict[str, str]:
    nothing = {**found, "name": {}, "host": {}, "cluster": {}, "secrets": [], "notes": []}
    first, second = (files.Machine(one, what) for one, what in ((name, found), ("pve2", nothing)))
    first.connection, second.connection = {"ansible_host": "192.0.2.11"}, {"ansible_host": "192.0.2.12"}
    made = files.Draft({"pve": [first, second]}).files()
    for path, text in made.items():
        (directory / path).parent.mkdir(parents=True, exist_ok=True)
        (directory / path).write_text(text)
    return made


def read(directory: Path, host: str, extra: dict[str, Any]) -> dict[str, Any]:
    """The variables as a play would see them."""
    loader = DataLoader()
    manager = VariableManager(loader=loader, inventory=InventoryManager(loader=loader, sources=[str(directory)]))
    raw = manager.get_vars(host=manager._inventory.get_host(host), include_hostvars=False)
    templar = Templar(loader=loader, variables={**raw, **extra})
    return {name: plain(templar.template(value)) for name, value in raw.items() if name.startswith("pve_")}


def test_an_empty_cluster_has_nothing_to_say(cluster: Cluster) -> None:
    found = cluster.gathered()
    assert found["host"] == {}
    assert found["secrets"] == []
    assert found["cluster"].keys() == {"pve_storage_definitions", *GUESTS}


@pytest.mark.slow
def test_remote_run_takes_no_setting_from_the_files_of_the_controller(cluster, tmp_path, monkeypatch):
    (tmp_path / "controller/etc").mkdir(parents=True)
    (tmp_path / "controller/etc/resolv.conf").write_text("search office.example home.example\n")
    (cluster.api.root / "etc/resolv.conf").write_text("search rack.example\nnameserver 192.0.2.2\n")
    monkeypatch.setattr(dns, "Machine", lambda: Machine(tmp_path / "controller"))
    assert cluster.gathered()["host"][dns.NodeDns.variable] == {"search": ["rack.example"], "servers": ["192.0.2.2"]}


def test_there_and_back(cluster: Cluster, port: int, tmp_path: Path) -> None:
    wanted = rich_cluster.of(cluster.release, port)
    assert cluster.converge(wanted)
    found = cluster.gathered()
    assert "canary" not in json.dumps(found)
    of_node = {one.variable for one in resources.of("node")}
    assert (found["cluster"].keys(), found["host"].keys()) == (wanted.keys() - of_node | GUESTS, of_node)
    made = written(found, tmp_path / "inventory")
    assert "canary" not in "".join(made.values())
    listed = {
        line[2:-1] for line in made["group_vars/pve/vault.yml.example"].splitlines() if line.startswith("# vault_")
    }
    assert listed == set(rich_cluster.vault(cluster.release))

    verdict = judge(tmp_path / "inventory", arguments=["--skip-tags=cluster"])
    assert verdict.errors == []
    # this cluster has HA guests on local disks
    warned = [one.split(": ")[1] for one in verdict.warnings]
    assert warned == [
        "pve_ha_guests[ct:102]",
        "pve_ha_guests[vm:101]",
    ]

    # without what is in the vault, and with it
    for vault in ({}, rich_cluster.vault(cluster.release)):
        variables = read(tmp_path / "inventory", "pve1", vault)
        assert cluster.converge(variables) == []
        assert cluster.converge(variables, "overridden") == []

    # and elsewhere it makes the same
    other = Cluster(tmp_path / "other", cluster.monkeypatch, cluster.release)
    assert other.converge(read(tmp_path / "inventory", "pve1", rich_cluster.vault(cluster.release)))
    again = other.gathered()
    assert again == found
    assert written(again, tmp_path / "again") == made


@pytest.mark.slow
def test_guests(cluster: Cluster) -> None:
    for name, text in contract_guests.FILES.items():
        cluster.api.write(name, text)
    wanted = {contract.table(name).variable: case.items for name, case in contract_guests.CASES.items()}
    assert set(cluster.converge(wanted)) == {"container", "VM"}
    found = cluster.gathered()["cluster"]
    for variable, items in wanted.items():
        made = {str(one["vmid"]): one for one in found[variable]}
        for one in items:
            assert one.keys() - made[one["vmid"]].keys() <= {"ostemplate", "password", "cipassword", "running"}
    assert cluster.converge(found) == []
    assert cluster.converge(found, "overridden") == []


@pytest.mark.parametrize("name", sorted(contract_backup.CASES))
def test_a_backup_server(name: str, tmp_path: Path, monkeypatch: Any) -> None:
    case, resource = contract_backup.CASES[name], contract.table(name)
    server = BackupStandIn(tmp_path / "node", monkeypatch, case.releases[-1])
    for file, text in case.files.items():
        server.write(file, text)
    for method, path, params in case.before:
        server.call(method, path, **params)
    assert server.module(resource, config=list(case.items), state="merged", **case.arguments)["changed"]
    client = FakeClient(server, product=BACKUP_SERVER)
    found = resources.read(Api(client), "backup_server", resources.Found())
    assert [secret for secret in case.secrets if secret in json.dumps(found.variables)] == []
    # existing users keep their password
    needed = {one.option for one in resource.fields if one.secret} - ({"password"} if name == "pbs_user" else set())
    # the cases have no login at the relay or the directory, and no target of the type gotify
    needed -= {"pbs_notification_target": {"password", "token"}, "pbs_realm": {"password"}}.get(name, set())
    assert {one["option"] for one in found.secrets if one["variable"] == resource.variable} == needed
    result = server.module(resource, config=found.variables[resource.variable], state="overridden", **case.arguments)
    assert (result["failed"], result["changed"]) == (False, False)


def test_every_resource_is_gathered() -> None:
    """Whoever adds a module says which variable holds its items."""
    assert {one for one in RESOURCES if not one.variable} == {HaGroup, HaRule, Snapshot}


# what a Ceph of Proxmox's own says that somebody has worked on
CEPH = {
    **test_ceph_info.ANSWERS,
    "osd dump": {
        **test_ceph_info.ANSWERS["osd dump"],
        "pools": [
            {"pool": 1, **test_ceph_pool.MGR},
            {"pool": 2, **test_ceph_pool.VM, "size": 2},
            {"pool": 3, **test_ceph_pool.FS},
        ],
    },
    "fs dump": {
        "standbys": test_ceph_info.ANSWERS["fs dump"]["standbys"],
        "filesystems": [{"id": 1, **one} for one in test_ceph_info.ANSWERS["fs dump"]["filesystems"]],
        "default_fscid": 1,
    },
    "osd crush rule dump": [test_ceph_crush_rule.FIRST, test_ceph_crush_rule.SSD],
    "fs ls": [{"name": "cephfs", "metadata_pool": "cephfs_metadata", "data_pools": ["cephfs_data"]}],
    "config dump": [
        {"section": "osd", "name": "osd_memory_target", "value": "4294967296", "mask": "class:ssd"},
        {"section": "mgr", "name": "mgr/dashboard/x", "value": "1"},
        {"section": "client.rgw", "name": "rgw_keystone_admin_password", "value": "canary-rgw"},
    ],
    "osd pool ls": [".mgr", "vm"],
    "mgr module ls": {
        "always_on_modules": ["balancer"],
        "enabled_modules": ["balancer", "iostat", "nfs", "prometheus"],
        "disabled_modules": [],
    },
}
CEPH_CALLS = [
    ("GET", "/version", {}, {"version": "9.2.1", "release": "9.2"}),
    ("GET", "/storage", {}, [{"storage": "vm", "type": "rbd", "pool": "vm"}]),
    ("GET", "/storage", {}, []),
    ("GET", "/cluster/ceph/flags", {}, [{"name": "noout", "value": 1}, {"name": "nodown", "value": 0}]),
]


def test_ceph(tmp_path: Path, monkeypatch: Any) -> None:
    world = World(tmp_path / "pve1", monkeypatch)
    world.cli.answers = {"dpkg-query": "ceph-mon\t19.2.3-pve2\tinstalled\n"}
    world.initialize("pve1", "pve2", "pve3")
    ceph, transport, found = FakeCeph(CEPH), FakeTransport(CEPH_CALLS), resources.Found()
    gather_ceph.cluster(world.machine, Api(FakeClient(transport), ceph, on_ceph=True), ceph, found)
    transport.finished()
    assert "canary" not in str(found)
    variables = found.variables
    assert variables["pve_ceph_mons"] == ["pve1", "pve2", "pve3"]
    assert variables["pve_ceph_mgrs"] == ["pve1", "pve2"]
    assert variables["pve_ceph_mds"] == ["pve1", "pve2"]
    assert variables["pve_ceph_rgw"] == ["pve1"]
    assert variables["pve_ceph_mgr_modules"] == [{"name": "prometheus", "enabled": True}]
    assert variables["pve_ceph_flags"] == {"noout": True}
    assert [(one["name"], one.get("size"), one.get("add_storages")) for one in variables["pve_ceph_pools"]] == [
        ("vm", 2, True)
    ]
    assert variables["pve_ceph_filesystems"] == [{"name": "cephfs"}]
    assert variables["pve_ceph_settings"] == [
        {"who": "osd/class:ssd", "name": "osd_memory_target", "value": "4294967296"},
    ]
    assert [note.partition(" ")[2].partition(" looks")[0] for note in found.notes] == [
        "Ceph setting 'client.rgw rgw_keystone_admin_password'"
    ]
    assert found.secrets == []
    # with names of the inventory
    made = files.Draft(
        {
            "pve": [
                files.Machine(
                    f"{name}.example.org",
                    {
                        "name": {"hostname": name, "domain": "example.org", "resolves_to": []},
                        "products": ["pve"],
                        "host": {},
                        "cluster": variables if name == "pve1" else {},
                        "secrets": [],
                        "notes": [],
                    },
                )
                for name in ("pve1", "pve2")
            ]
        }
    ).files()
    text = made["group_vars/pve/ceph.yml"]
    assert "pve_ceph_mons:\n  - pve1.example.org\n  - pve2.example.org\n" in text
    assert "# Not included: pve_ceph_mons: pve3 is not a host of this inventory\n" in text
