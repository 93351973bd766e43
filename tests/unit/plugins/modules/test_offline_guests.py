# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The option offline of the modules vm and container. pve3 is offline."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.guest import GuestFirewall
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guest_references import (
    find_users,
    list_storages,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import answers
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    fixture_api,  # noqa: F401
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import planned
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_resources import run

CONFIG = [{"vmid": 110, "cores": 2}, {"vmid": 130, "cores": 2}, {"vmid": 131, "name": "new", "node": "pve3"}]


@pytest.fixture(autouse=True)
def _guest_on_pve3(api):
    api.write("nodes/pve3/qemu-server/130.conf", "name: far\n")


def test_the_default_changes_nothing(api):
    assert "130 is on the node pve3, which is offline" in api.module(VirtualMachine, config=CONFIG)["msg"]
    assert api.writes == []


def test_a_node_that_has_just_failed_is_not_asked(api):
    """For five minutes, Proxmox lists its guests with their last status."""
    send, asked = api.send, []

    def answer(method, path, params, timeout):
        asked.append(path)
        found = send(method, path, params, timeout)
        if path == "/cluster/resources":
            return [{**row, "status": "running"} if row.get("vmid") == 130 else row for row in found]
        return found

    api.send = answer
    assert "130 is on the node pve3, which is offline" in api.module(VirtualMachine, config=CONFIG)["msg"]
    assert [one["vmid"] for one in api.module(VirtualMachine, state="gathered")["gathered"]] == ["110", "111"]
    assert "perhaps" in str(find_users(Api(Client(api)), ["nas"], list_storages)["nas"][0])
    assert [path for path in asked if path.startswith("/nodes/pve3/")] == []


def test_the_other_guests_are_changed(api):
    result = api.module(VirtualMachine, config=CONFIG, offline="skip")
    assert [(path, sent["cores"]) for _method, path, sent in api.writes] == [("/nodes/pve1/qemu/110/config", "2")]
    assert result["warnings"] == [f"VM {vmid} is postponed, because its node pve3 is offline." for vmid in (130, 131)]
    assert not api.module(VirtualMachine, config=CONFIG, offline="skip")["changed"]


def test_a_firewall_is_not_enabled_while_its_interfaces_cannot_be_flagged(api, monkeypatch):
    monkeypatch.setattr(answers, "Machine", lambda: Machine(api.root))
    api.write("nodes/pve3/qemu-server/130.conf", "name: far\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0\n")
    result = api.module(GuestFirewall, config=[{"vmid": 130, "enable": True}])
    assert "net0 cannot get firewall: true while pve3 is offline" in result["msg"]
    assert api.writes == []


def test_a_skipped_guest_does_not_count_as_unlisted(api):
    options = {"offline": "skip", "state": "overridden", "allow_remove": ["130"], "keep": ["110", "111"]}
    assert not api.module(VirtualMachine, config=CONFIG[1:], **options)["failed"]
    assert api.writes == []


def test_gathering_only_skipped_guests_returns_none(api):
    assert api.module(VirtualMachine, config=[{"vmid": 130}], offline="skip", state="gathered")["gathered"] == []


def test_a_refusal_after_a_change_does_not_deny_it(api, monkeypatch):
    result = run(api, {"group": {"config": [{"groupid": "night"}]}, "vm": {"config": CONFIG}}, monkeypatch)
    assert result["changed"] and "which is offline" in result["msg"] and "Nothing was changed" not in result["msg"]


def test_what_names_a_skipped_new_guest_waits_for_it(api, monkeypatch):
    config = {
        "vm": {"config": [CONFIG[0], {"vmid": 131, "name": "new"}], "missing": "skip"},
        "pool": {"config": [{"poolid": "later", "vms": [110, 131]}, {"poolid": "now"}]},
        "guest_firewall": {"config": [{"vmid": 131, "enable": True}]},
        "replication_job": {"config": [{"id": "131-0", "target": "pve2"}]},
    }
    result = run(api, config, monkeypatch)
    assert not result["failed"], result["msg"]
    assert [path for _method, path, _sent in api.writes] == ["/nodes/pve1/qemu/110/config", "/pools"]
    assert sum("it names the guest 131" in text for text in result["warnings"]) == 3


def test_ha_waits_for_a_guest_that_is_missing(api, monkeypatch):
    ha = {
        "guests": [{"sid": "vm:110"}, {"sid": "vm:131"}],
        "placement": [{"name": "pair", "how": "apart", "guests": ["vm:110", "vm:131"]}],
    }
    assert "131" in run(api, {"ha": ha}, monkeypatch)["msg"]
    result = run(api, {"ha": {**ha, "missing": "skip"}}, monkeypatch)
    written = [(path, sent.get("rule") or sent["sid"]) for _method, path, sent in api.writes]
    assert written == [("/cluster/ha/resources", "vm:110"), ("/cluster/ha/rules", "auto-pin-vm-110")]
    assert result["warnings"] == [
        "HA resource vm:131 is postponed, because it names the guest 131.",
        "HA rule pair is postponed, because it names the HA resource vm:131.",
        "ha_resource[vm:110]: HA cannot recover the guest on another node, which lacks scsi0 on tank. Use a shared storage, or"
        " ZFS with a replication job.",
    ]


@pytest.mark.parametrize(("existing", "writes"), [("", []), ("pool:later::::\n", ["/cluster/backup"])])
def test_a_job_only_waits_for_a_postponed_pool_that_is_new(api, monkeypatch, existing, writes):
    api.write("user.cfg", existing)
    config = {
        "vm": {"config": [{"vmid": 131, "name": "new"}], "missing": "skip"},
        "pool": {"config": [{"poolid": "later", "vms": [131]}]},
        "backup_job": {"config": [{"id": "nightly", "schedule": "21:00", "pool": "later"}]},
    }
    result = run(api, config, monkeypatch)
    assert (result["failed"], [path for _method, path, _sent in api.writes]) == (False, writes), result


def test_the_plan_has_ha_for_a_guest_that_it_creates(api, monkeypatch):
    steps = [
        {"step": "guests", "modules": {"vm": {"config": [{"vmid": 131, "name": "new"}], "offline": "skip"}}},
        {"step": "ha", "modules": {"ha": {"guests": [{"sid": "vm:131"}, {"sid": "vm:132"}], "missing": "skip"}}},
    ]
    assert [line for _step, _kind, line in planned(api, monkeypatch, *steps)] == [
        "create vm 131",
        "create ha_resource vm:131",
    ]


def test_many_postponed_guests_share_a_warning(api):
    config = [{"vmid": vmid, "node": "pve3"} for vmid in range(130, 134)]
    result = api.module(VirtualMachine, config=config, offline="skip")
    assert result["warnings"] == ["Each of the VMs 130, 131, 132, 133 is postponed, because its node pve3 is offline."]


def test_many_unnamed_guests_of_an_offline_node_share_a_warning(api):
    for vmid in range(130, 135):
        api.write(f"nodes/pve3/qemu-server/{vmid}.conf", "cores: 1\n")
    send = api.send

    def without_names(method, path, params, timeout):
        found = send(method, path, params, timeout)
        return [{**row, "name": None} for row in found] if path == "/cluster/resources" else found

    api.send = without_names
    result = api.module(VirtualMachine, config=[{"vmid": 140, "name": "new", "node": "pve1", "unique_name": True}])
    assert result["warnings"] == [
        "vm[130, 131, 132, 133, 134]: on the offline node pve3, so a new one may have the same name."
    ]
