# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests that another tool manages stay out of a gathered inventory and of a patch, and no run touches them."""

import json

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.exclusion import POOLS, TAGS, Exclusion
from ansible_collections.baremetal.proxmox.plugins.modules import inventory_info, planned_changes, resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.phases import patch
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import tracking
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping import subjects
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps import exclusion
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_inventory, test_patch, test_resources
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Team, vms
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_absent_items import run_with
from validate_in_process import judge

ROWS = [
    {"vmid": 100, "tags": "web;Terraform"},
    {"vmid": 101, "tags": "terraform-old"},
    {"vmid": 102, "pool": "tf"},
    {"vmid": 103, "pool": "tf/web/eu"},
    {"vmid": 104, "pool": "tfx"},
    {"vmid": 105, "tags": " "},
]
BY_TAG = {TAGS: ["terraform"]}
STATES = ("guest", "access", "datacenter", "ha", "backup_jobs")
OVERRIDDEN = {f"pve_{name}_state": "overridden" for name in STATES}


@pytest.mark.parametrize(
    ("variables", "vmids", "warnings"),
    [
        ({TAGS: "TERRAFORM"}, ["100"], []),
        ({TAGS: "web, terraform-old"}, ["100", "101"], []),
        ({TAGS: "['web', 'terraform-old']"}, ["100", "101"], []),
        ({TAGS: ["web;terraform-old", ""]}, ["100", "101"], []),
        ({POOLS: "tf"}, ["102", "103"], []),
        ({POOLS: ["tf/web"], TAGS: ["web"]}, ["100", "103"], []),
        ({TAGS: ["terrafrom"]}, [], [f"{TAGS}: no guest has the tag `terrafrom` (did you mean `terraform`?)."]),
        ({TAGS: [2027]}, [], [f"{TAGS}: no guest has the tag `2027`."]),
        ({POOLS: ["TF"]}, [], [f"{POOLS}: no guest is in the pool `TF` (did you mean `tf`?)."]),
    ],
)
def test_forms_of_tags_and_pools(variables, vmids, warnings):
    guests = {str(row["vmid"]): Guest.from_row({**row, "type": "qemu"}) for row in ROWS}
    found = Exclusion(**exclusion.options(run_with(**variables).own), guests=guests)
    assert (list(found.reasons), list(found.describe_unmatched())) == (vmids, warnings)


@pytest.mark.parametrize("empty", ["", " ", ",", [], [""]])
def test_empty_values_exclude_nothing_and_add_nothing_to_a_call(empty):
    assert exclusion.added(run_with(**{TAGS: empty, POOLS: empty}).own, {"vm": {}}) == {"vm": {}}


def test_only_a_comparison_that_excludes_guests_gets_the_code():
    def has_code(modules, **request):
        arguments = {"steps": [{"modules": modules}], "tracking": [{"kinds": [], **request}]}
        return "module_utils.resources.exclusion" in subjects.code("planned_changes", arguments)

    assert not has_code({"vm": {}})
    assert has_code({"excluded_guests": {"tags": ["a"]}})
    assert has_code({}, excluded={"tags": ["a"]})


class Shared(test_inventory.Cluster):
    """The inventory has 100 and 103. 101 is excluded by its tag, and 102 by its nested pool."""

    def __init__(self, base, monkeypatch, release):
        super().__init__(base / "node", monkeypatch, release)
        self.directory = base / "inventory"
        self.api.write("nodes/pve1/qemu-server/101.conf", "scsi0: tank:vm-101-disk-0,size=4G\ntags: Terraform;web\n")
        self.api.write("nodes/pve1/qemu-server/103.conf", "name: own\n")
        sids = ["vm:100", "vm:101", "ct:102", "vm:103"]
        placement = [
            {"name": "mixed", "how": "prefer", "guests": ["vm:100", "vm:101"], "nodes": ["pve1"]},
            {"name": "theirs", "how": "prefer", "guests": ["ct:102"], "nodes": ["pve1"]},
        ]
        if release >= "9":
            placement.append({"name": "pair", "how": "together", "guests": ["vm:101", "vm:103"]})
        jobs = {"mixed": [100, 101], "theirs": [101, 102]}
        self.converge(
            {
                "pve_guest_firewalls": [{"vmid": vmid, "enable": True} for vmid in ("100", "101")],
                "pve_access_groups": [{"groupid": "ops"}],
                "pve_access_pools": [
                    {"poolid": "mixed", "vms": [100, 101]},
                    {"poolid": "tf"},
                    {"poolid": "tf/web", "vms": [102]},
                ],
                "pve_access_acls": [
                    {"path": f"/vms/{one}", "ugid": "ops", "roleid": "PVEVMUser"} for one in (100, 101)
                ],
                "pve_datacenter_replication_jobs": [
                    {"id": f"{vmid}-0", "type": "local", "target": "pve2"} for vmid in (100, 101)
                ],
                "pve_backup_jobs": [
                    {"id": name, "schedule": "21:00", "storage": "local", "vmid": vmids} for name, vmids in jobs.items()
                ],
                "pve_ha_guests": [{"sid": sid} for sid in sids],
                "pve_ha_placement": placement,
            }
        )

    def gather(self):
        def start(connect):
            self.monkeypatch.setattr(inventory_info, "connect", lambda module, _product: connect(module))
            inventory_info.main()

        arguments = {"gather": ["cluster"], "excluded_guests": {"tags": "terraform,tofu", "pools": ["tf"]}}
        arguments |= {"api_host": "pve.example.org", "api_token_id": "root@pam!x", "api_token_secret": "canary"}
        result = run_module(self.monkeypatch, start, arguments, transport=self.api)
        assert not result["failed"], result["msg"]
        assert result["warnings"] == [f"{TAGS}: no guest has the tag `tofu`."]
        found = json.loads(json.dumps(result["inventory"]))
        assert test_inventory.files.unexpected(found) == []
        test_inventory.written(found, self.directory)
        return found

    def site(self, **variables):
        """Return the changes of a real run."""
        host, changes = test_patch.host_of(self.directory, **variables), []
        for step in ("resources.cluster", "ha.resources"):
            (call,) = STEPS[step].work(host)
            with self.monkeypatch.context() as patches:
                result = test_resources.run(self.api, subjects.reduced("resources", call.arguments)["config"], patches)
            assert not result["failed"], result["msg"]
            for module, part in result["modules"].items():
                changes += [f"{one['action']} {module} {one['item']}" for one in part["changes"]]
        return changes

    def patch(self, *adopt):
        modules = ("vm", "container", "guest_firewall", "pool", "acl", "replication_job", "backup_job", "ha")
        file = self.directory.parent / "inventory.patch"
        return test_patch.apply_patch(self.api, self.directory, file, adopt, (*modules, "excluded_guests"))


@pytest.fixture(params=["9.2", "8.4"])
def shared(request, tmp_path, monkeypatch):
    return Shared(tmp_path, monkeypatch, request.param)


@pytest.mark.slow
def test_gathered_inventory_names_no_excluded_guest_and_changes_nothing(shared):
    found = shared.gather()
    variables, notes = found["cluster"], "\n".join(note["text"] for note in found["notes"])
    assert (variables[TAGS], variables[POOLS]) == (["terraform", "tofu"], ["tf"])
    assert [vmid for vmid in ("100", "101", "102", "103") if vmid in json.dumps(variables)] == ["100", "103"]
    assert [one["poolid"] for one in variables["pve_access_pools"]] == ["mixed", "tf", "tf/web"]
    assert [one["id"] for one in variables["pve_backup_jobs"]] == ["mixed"]
    assert [one["name"] for one in variables["pve_ha_placement"]] == ["mixed"]
    assert "pve_guest_containers: 102: excluded by the pool `tf/web`" in notes
    assert "backup job 'mixed': its excluded guests 101" in notes
    assert judge(shared.directory, arguments=["--skip-tags=cluster"]).errors == []
    assert shared.site() == []
    assert shared.site(**OVERRIDDEN, pve_guest_remove=["101", "102"]) == []


@pytest.mark.slow
def test_overridden_with_empty_lists_only_removes_what_is_not_excluded(shared):
    shared.gather()
    names = ("access_pools", "access_acls", "backup_jobs", "ha_guests", "ha_placement")
    assert sorted(shared.site(**OVERRIDDEN, **{f"pve_{name}": [] for name in names})) == [
        "delete acl /vms/100 ops PVEVMUser",
        "delete ha_resource vm:100",
        "delete ha_resource vm:103",
    ]


@pytest.mark.slow
def test_patch_does_not_bring_excluded_guests_back(shared):
    shared.gather()
    assert shared.patch("all") == "The patch is empty."
    shared.api.write("nodes/pve1/qemu-server/104.conf", "name: new\n")
    shared.api.call("PUT", "/pools", poolid="mixed", vms="104")
    shared.api.write("nodes/pve1/qemu-server/103.conf", "name: own\ntags: terraform\n")
    assert "not compared: it is excluded by the tag `terraform`" in shared.patch("all")
    variables = test_inventory.read(shared.directory, "pve1", {})
    assert list(map(int, variables["pve_access_pools"][0]["vms"])) == [100, 104]
    assert "101" not in json.dumps(variables)

    shared.api.write("nodes/pve1/qemu-server/101.conf", "name: taken\n")
    shared.patch("taken")
    assert [one["name"] for one in test_inventory.read(shared.directory, "pve1", {})["pve_guests"]] == ["new", "taken"]


def test_adopting_an_excluded_guest_explains_the_way(tmp_path):
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(yaml.safe_dump({"pve": {"hosts": {"pve1": None}, "vars": BY_TAG}}))
    problem = next(iter(patch.write(test_patch.host_of(inventory, pve_patch_adopt=["101"]))))
    assert "To adopt an excluded guest, first remove its tag" in str(problem)


@pytest.fixture
def team(tmp_path, monkeypatch):
    found = Team(tmp_path, monkeypatch)
    found.call("POST", "/pools", poolid="mixed")
    found.create_by_hand(200, tags="terraform", pool="mixed")
    return found


@pytest.mark.parametrize(
    ("variables", "problem"),
    [
        ({"pve_guest_vms": vms(200, memory=1024)}, "listed in the inventory, but excluded"),
        ({"pve_guest_vms": vms(200, state="absent"), "pve_guest_remove": ["200 g200"]}, "but excluded"),
        ({"pve_guest_vms": vms(200), "pve_guest_state": "deleted", "pve_guest_remove": ["200 g200"]}, "but excluded"),
        ({"pve_guest_vms": vms(200, rebuild="2026-01-01 12:00:00"), "pve_guest_rebuild": ["200 g200"]}, "but excluded"),
        ({"pve_guest_vms": vms(201, tags=["Terraform"])}, "would be excluded, because its entry has the tag"),
        (
            {"pve_guest_vms": vms(201, pool="tf/web"), POOLS: ["tf"]},
            "would be excluded, because its entry has the pool",
        ),
        ({"pve_guest_vms": vms(201, clone="200")}, "the clone would inherit the tag `terraform`"),
        ({"pve_access_pools": [{"poolid": "mixed", "state": "absent"}]}, "the excluded guest 200 is in it"),
    ],
)
def test_contradictions_are_refused_before_any_change(team, variables, problem):
    variables = {**BY_TAG, "pve_access_groups": [{"groupid": "new"}], **variables}
    result = team.attempt(variables)
    assert (result["failed"], team.writes) == (True, [])
    assert problem in result["msg"]
    assert problem in team.plan(variables)


def test_a_guest_that_a_later_phase_manages_is_refused_early(team):
    template = {"name": "base", "kind": "vm", "vmid": 900, "template": True, "packages": ["nginx"]}
    template |= {"image": "local:import/one.qcow2", "address": "192.0.2.90/24", "ssh_keys": []}
    clone = {"name": "g200", "kind": "vm", "vmid": 200, "clone": "base"}
    variables = {**BY_TAG, "pve_guests": [template, clone]}
    assert team.describe(variables)[1].arguments["config"]["vm"]["keep"] == ["900", "200"]
    result = team.attempt(variables)
    assert (result["failed"], team.writes) == (True, [])
    assert "vm[200]: listed in the inventory, but excluded" in result["msg"]


@pytest.mark.parametrize("tags", [["own"], []])
def test_a_clone_of_an_excluded_template_is_managed_with_its_own_tags(team, tags):
    team.task("POST", "/nodes/pve1/qemu/200/template")
    variables = {**BY_TAG, "pve_guest_vms": vms(201, clone="200", tags=tags), "pve_guest_state": "overridden"}
    assert team.site(variables)
    assert team.site(variables) == []


def test_handing_a_guest_over_leaves_no_note_and_keeps_its_pool(team):
    team.site({"pve_guest_vms": vms(201, 202), "pve_access_pools": [{"poolid": "mixed", "vms": [201, 202]}]})
    team.call("PUT", "/nodes/pve1/qemu/202/config", tags="terraform")
    variables = {"pve_guest_vms": vms(201), "pve_access_pools": [{"poolid": "mixed", "vms": [201]}]}
    assert "No longer in the inventory" in team.plan(variables)
    page = team.plan(variables | BY_TAG)
    assert (team.lines, "202" in page, "does not manage" in page) == ([], False, False)
    assert (team.site(variables | BY_TAG), team.warned) == ([], "")
    assert team.pools() == {200: "mixed", 201: "mixed", 202: "mixed"}


def test_objects_of_excluded_guests_are_not_undeclared(team):
    team.call("POST", "/access/groups", groupid="ops")
    team.call("PUT", "/access/acl", path="/vms/200", roles="PVEVMUser", groups="ops")

    def undeclared(variables):
        request = tracking.survey(run_with(**variables).own, tracking.CLUSTER) | {"kinds": ["acl", "vm"]}
        result = team.run_module(planned_changes, steps=[], tracking=[request])
        return [one["kind"] for one in result["undeclared"]]

    assert (undeclared({}), undeclared(BY_TAG)) == (["acl", "vm"], [])


def test_the_inventory_may_add_a_firewall_to_an_excluded_guest(team, tmp_path):
    variables = {**BY_TAG, "pve_guest_firewalls": [{"vmid": 200, "enable": True}], "pve_guest_state": "overridden"}
    variables["pve_firewall_options"] = {"enable": False}
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(
        yaml.safe_dump({"pve": {"hosts": {"pve1": {"ansible_host": "192.0.2.11"}}, "vars": variables}})
    )
    assert judge(inventory).errors == []
    assert team.site(variables)
    assert team.call("GET", "/nodes/pve1/qemu/200/firewall/options")["enable"] == 1


@pytest.mark.parametrize("options", [{"tag": ["terraform"]}, ["terraform"]])
def test_malformed_option_of_the_module_is_refused(team, options):
    result = team.run_module(
        resources, config={"excluded_guests": options, "pool": {"config": [], "state": "overridden"}}
    )
    assert (result["failed"], team.writes) == (True, [])
    assert "excluded_guests" in result["msg"]
