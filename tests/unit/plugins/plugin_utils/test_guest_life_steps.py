# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removals and rebuilds of guests, as the controller sees them."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import DESTROYS, Change
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.covering import covers
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_site_steps import run

SHOP = {"name": "shop", "kind": "vm", "vmid": 310}
REMOVALS = [
    {"pve_guests": [SHOP | {"state": "absent"}]},
    {"pve_guest_containers": [{"vmid": 310}], "pve_guest_state": "deleted"},
    {"pve_guests": [], "pve_guest_state": "overridden"},
]
POOLS = {"pve_access_pools": [{"name": "sales", "vms": [3100, 310]}]}


def step(variables, only=("guest", "access", "datacenter", "backup")):
    given = run("pve1", pve_guest_remove=["310 shop"], __pve_site=True, **variables)
    given.only = only
    return task(given, "resources.cluster")


@pytest.mark.parametrize("removal", REMOVALS)
@pytest.mark.parametrize(
    ("variable", "item", "refuses"),
    [
        ("pve_access_pools", POOLS["pve_access_pools"][0], True),
        ("pve_datacenter_replication_jobs", {"id": "310-0", "target": "pve2"}, True),
        ("pve_ha_guests", {"sid": "vm:310"}, True),
        ("pve_ha_placement", {"name": "a", "how": "apart", "guests": ["vm:310", "vm:311"]}, True),
        ("pve_backup_jobs", {"id": "nightly", "vmid": "310,311", "schedule": "02:00"}, False),
        ("pve_access_acls", {"path": "/vms/310", "type": "group", "ugid": "a", "roles": ["PVEVMUser"]}, False),
    ],
)
def test_list_that_names_a_removed_guest(removal, variable, item, refuses):
    found = step(removal | {variable: [item]})
    (text,) = found.problems + found.notes
    assert (f"{variable}[" in text, "310 shop" in text, bool(found.problems)) == (True, True, refuses)


def test_only_a_run_that_would_fail_is_refused():
    assert step(POOLS).problems == []
    assert step(POOLS | {"pve_guests": [SHOP], "pve_guest_state": "overridden"}).problems == []
    assert step(POOLS | REMOVALS[0], only=["guest"]).problems == []


def test_rebuilt_vm_without_an_agent_gets_a_note_on_its_host_key():
    guest = SHOP | {"image": "local:import/debian.qcow2", "address": "192.0.2.50/24", "packages": ["nginx"]}
    given = run("pve1", pve_guests=[guest], pve_access_result={"modules": {"vm": {"rebuilt": [310]}}})
    assert "ssh-keygen -R 192.0.2.50" in task(given, "guests.answered").notes[0]


def rebuild(old, new):
    return line(STEPS["resources.cluster"], "pve1", Change("rebuild", "vm 310", (DESTROYS,), old, new))


def test_approved_rebuild_covers_its_rest_but_no_further_loss():
    old, new = {"volumes": ["a"], "memory": 8192}, {"memory": 2048, "cores": 2}
    approved = rebuild(old, new)
    assert "memory 8 GiB → 2 GiB" in page([approved])[1]
    assert covers(approved, rebuild({}, new)) and covers(approved, rebuild({}, {}))
    assert not covers(approved, rebuild(old | {"volumes": ["a", "b"]}, new))
    assert not covers(approved, rebuild(old, {"memory": 2048}))


@pytest.mark.parametrize("kind", ["vm", "container"])
@pytest.mark.parametrize(("variables", "protects"), [({}, True), ({"pve_guest_protect_backups": False}, False)])
def test_a_new_guest_protects_the_backups_of_its_vmid(kind, variables, protects):
    (call,) = step({"pve_guests": [SHOP | {"kind": kind, "image": "local:any"}], **variables}, ["guest"]).calls
    assert call.arguments["config"][kind]["protect_backups"] is protects
