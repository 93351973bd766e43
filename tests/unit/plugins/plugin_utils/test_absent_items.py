# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Items with state: absent in an inventory: only the steps that remove them see them."""

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.phases import ceph, ceph_gateways
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.presence import LISTS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import Call
from ansible_collections.baremetal.proxmox.tests.unit.validate_in_process import judge

STEPS = (
    "resources.cluster node_options.node firewall.unlisted ha.resources certificate.accounts certificate.unlisted"
    " ceph.settings ceph.data gateways.buckets backup_server.configuration"
)
# the flags are a dictionary
VARIABLES = [name for name, one in LISTS.items() if not one.reads_absent and name != "pve_ceph_flags"]
ABSENT = {"state": "absent"}
GUEST = {"name": "web", "vmid": 100, "kind": "vm", "disk": "8G", "storage": "nas"}
ON_POOL = {"path": "/pool/lab", "ugid": "eva@pve", "roleid": "PVEAdmin"}
RULE = {"type": "in", "action": "ACCEPT", "source": "office"}


def run_with(**given):
    hosts = {name: ["pve1"] for name in ("ansible_play_hosts", "ansible_play_hosts_all")}
    return Run({"inventory_hostname": "pve1", "groups": {"pve": ["pve1"]}, **hosts, **given}, DataLoader())


@pytest.fixture
def errors(tmp_path):
    def validate(**variables):
        file = tmp_path / "hosts.json"
        file.write_text(json.dumps({"pve": {"hosts": {"pve1": {"ansible_host": "192.0.2.11"}}, "vars": variables}}))
        return judge(file, partial=True).errors

    return validate


@pytest.mark.parametrize("variable", [*VARIABLES, "pve_ha_placement"])
def test_exactly_one_step_gets_an_absent_item(variable, monkeypatch):
    for phase in (ceph, ceph_gateways):
        monkeypatch.setattr(phase, "administered", lambda _host, options: [Call(options)])
    run = run_with(pve_ceph_rgw=["pve1"], **{variable: [{"name": "old", **ABSENT}]})
    assert run.own.values[variable] == []
    arguments = [call.arguments for step in STEPS.split() for call in task(run, step).calls]
    assert json.dumps(arguments).count('"absent"') == 1


def test_run_for_one_guest_removes_no_file():
    images = [{"storage": "local", "name": "old.iso", **ABSENT}]
    run = run_with(pve_guest_limit=["web"], pve_guests=[GUEST], pve_guest_images=images)
    (call,) = task(run, "resources.cluster").calls
    assert call.arguments["config"]["guest_image"]["config"] == []


def test_only_identifying_keys_count(errors):
    assert not errors(
        pve_access_users=[
            {"name": "eva@pve", "expire": "leftover", **ABSENT},
            {"userid": "bo@pve", "state": "present"},
        ],
        pve_storage_definitions=[{"storage": "nas", "type": "nfs", **ABSENT}],
        pve_backup_jobs=[{"id": "nightly", "storage": "nas", **ABSENT}],
        pve_firewall_aliases=[{"name": "office", **ABSENT}],
        pve_firewall_rules=[{**RULE, **ABSENT}],
        pve_ha_guests=[{"sid": "vm:100", **ABSENT}],
        pve_ha_placement=[{"name": "web", **ABSENT}],
        pve_sdn_vnets=[{"vnet": "old", **ABSENT}],
    )


@pytest.mark.parametrize(
    ("variables", "text"),
    [
        ({"pve_access_acls": [{"path": "/", "ugid": "eva@pve", **ABSENT}]}, "roleid: required"),
        ({"pve_access_users": [{"userid": "eva@pve", "state": "abesnt"}]}, "absent"),
        ({"pve_access_users": [{"userid": "eva@pve"}, {"userid": "eva@pve", **ABSENT}]}, "listed twice"),
        ({"pve_access_users": [{"userid": "root@pam", **ABSENT}]}, "built in"),
        ({"pve_firewall_rules": [{**RULE, "dprot": 80, **ABSENT}]}, "unknown key"),
        ({"pve_firewall_rules": [RULE, {**RULE, **ABSENT}]}, "both present and absent"),
        (
            {"pve_firewall_aliases": [{"name": "office", **ABSENT}], "pve_firewall_node_rules": [RULE]},
            "has state: absent",
        ),
        ({"pve_storage_definitions": [{"storage": "nas", **ABSENT}], "pve_guests": [GUEST]}, "has state: absent"),
        ({"pve_access_pools": [{"poolid": "lab", **ABSENT}], "pve_access_acls": [ON_POOL]}, "has state: absent"),
        (
            {"pve_sdn_vnets": [{"vnet": "old", **ABSENT}], "pve_guests": [{**GUEST, "bridge": "old"}]},
            "has state: absent",
        ),
        ({"pve_ha_placement": [{"name": "web"}]}, "how"),
        ({"pve_ceph_rgw_users": [{"name": "old", **ABSENT}]}, "required to remove the absent items"),
        ({"pve_ceph_pools": [{"name": "old", **ABSENT}]}, "required to remove the absent items"),
    ],
)
def test_mistake_is_refused(errors, variables, text):
    assert text in " ".join(errors(**variables))


@pytest.mark.parametrize(
    ("variable", "options", "refused"),
    [
        ("pve_ceph_pools", {"add_storages": True}, True),
        ("pve_ceph_pools", {"erasure_coding": {"k": 2, "m": 1}}, True),
        ("pve_ceph_pools", {"erasure_coding": {"k": 2, "m": 1}, "add_storages": "no"}, False),
        ("pve_ceph_pools", {}, False),
        ("pve_ceph_filesystems", {"add_storage": True}, True),
    ],
)
def test_storage_that_ceph_creates_cannot_be_absent(errors, variable, options, refused):
    found = errors(pve_storage_definitions=[{"storage": "data", **ABSENT}], **{variable: [{"name": "data", **options}]})
    assert ("creates the storage" in " ".join(found)) is refused


@pytest.mark.parametrize("step", ["ceph.data", "ceph.data_removal"])
def test_pools_may_remove_absent_storages(step, monkeypatch):
    monkeypatch.setattr(ceph, "administered", lambda _host, options: [Call(options)])
    run = run_with(pve_ceph_pools_remove=["vm"], pve_storage_definitions=[{"storage": "disks", **ABSENT}])
    (call,) = task(run, step).calls
    assert call.arguments["config"]["ceph_pool"]["remove_storages"] == ["disks"]
