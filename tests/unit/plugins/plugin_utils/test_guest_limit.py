# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run with pve_guest_limit touches only those guests."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

VARIABLES = {
    "inventory_hostname": "pve1",
    "groups": {"pve": ["pve1"]},
    "ansible_play_hosts": ["pve1"],
    "__pve_site": True,
    "pve_access_users": [{"userid": "ops@pve"}],
    "pve_guest_state": "overridden",
    "pve_guest_images": [{"name": f"{name}.qcow2", "storage": "local", "url": "http://x/a"} for name in "ab"],
    "pve_guest_snippets": [{"name": "a.yml", "storage": "local", "content": "a"}],
    "pve_guest_defaults": {"firewall": {"enable": True}, "packages": ["vim"]},
    "pve_guests": [
        {
            "name": "web",
            "kind": "vm",
            "vmid": 101,
            "image": "a",
            "tags": "prod;www",
            "cicustom": "vendor=local:snippets/a.yml",
        },
        {"name": "db", "kind": "vm", "vmid": 102, "image": "b"},
    ],
    "pve_guest_containers": [{"vmid": 103, "hostname": "dns", "tags": ["Prod"]}],
}


def run(limit, **more):
    return Run({**VARIABLES, "pve_guest_limit": limit, **more}, DataLoader())


@pytest.mark.parametrize(
    ("limit", "touched", "hosts"),
    [
        ("db", {"102", "b.qcow2"}, ["db"]),
        (102, {"102", "b.qcow2"}, ["db"]),
        ("dns, 102", {"102", "103", "b.qcow2"}, ["db"]),
        (["tag:prod"], {"101", "103", "a.qcow2", "a.yml"}, ["web"]),
    ],
)
def test_only_the_selected_guests_and_their_files(limit, touched, hosts):
    (call,) = tasks.task(run(limit), "resources.cluster").calls
    modules = call.arguments["config"].values()
    assert {str(item.get("vmid", item.get("name"))) for one in modules for item in one["config"]} == touched
    assert "overridden" not in [one.get("state") for one in modules]
    assert [one["name"] for one in guest.items(run(limit).own).hosts] == hosts


@pytest.mark.parametrize("limit", ["", [], None, " ", "wbe", "db,999", "prod", "tag:"])
def test_limit_that_selects_nothing_is_refused(limit):
    with pytest.raises(InputError, match="pve1: pve_guest_limit: "):
        tasks.task(run(limit), "resources.cluster")


def test_no_other_step_of_the_site_has_work():
    others = [step for step in STEPS.values() if "guest" not in step.phase.tags]
    assert len(others) > 100
    for step in others:
        assert (tasks.task(run("db"), step.id).calls, tasks.decided(run("db"), step.phase.name)) == ([], False)


def test_another_playbook_refuses_the_limit():
    with pytest.raises(InputError, match="would change other things"):
        tasks.task(run("db", __pve_site=False, pve_certificate_absent=True), "certificate.removal")


def test_restore_and_other_phases_refuse_the_limit():
    access = run("db")
    access.only = ["access"]
    for other in (access, run("db", __pve_before_guests=True)):
        with pytest.raises(InputError, match="would change other things"):
            tasks.task(other, "resources.cluster")


def test_netbox_is_only_asked_for_the_selected_guests():
    netbox = {
        "pve_guest_netbox": {"url": "http://netbox", "token": "x"},
        "pve_networks": {"lan": {"cidr": "192.0.2.0/24", "purposes": ["guests"]}},
        "pve_guest_defaults": {"address": "netbox", "network": "lan"},
    }
    (call,) = tasks.task(run("db", **netbox), "reservation.reserve").calls
    assert ([one["name"] for one in call.arguments["guests"]], call.arguments["state"]) == (["db"], "replaced")
    answered = run("db", **netbox, __pve_guest_reserved={"addresses": {"db": "192.0.2.5"}})
    assert [one["ipconfig"] for one in guest.items(answered.own).guests] == [{"ipconfig0": {"ip": "192.0.2.5/24"}}]
