# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan says about changes to a cluster that is in service."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.certificates import replacing
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.words.details import describe_change
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions import changes
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import GuestImage
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.planning.restarts import list_waiting, may_wait
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.jobs import SyncJob
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import stored
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.approval import unapproved
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line

from .second_week import DROP, GUEST, SSH, WEB, open_cluster, plan
from .test_plan_page import shown

DISK = {"storage": "local", "size": "2G"}
VM = {"vmid": 101, "name": "app", "disks": {"scsi0": DISK}, **GUEST}
SMTP = {"type": "smtp", "server": "mx.example.org", "from_address": "pve@example.org", "mailto": ["a@example.org"]}


def in_plan(*found, step="resources.cluster", host="pve1"):
    return [line(STEPS[step], host, change) for change in found]


@pytest.mark.parametrize(
    ("existing", "wanted", "words"),
    [
        ({}, {"memory": 2048, "cores": 2, "onboot": True}, "cores, memory will only take effect after a restart"),
        ({}, {"memory": 2048, "restart": True}, "the run restarts it for memory"),
        ({}, {"onboot": True, "disks": {"scsi0": {"size": "3G"}}}, ""),
        ({"running": False}, {"memory": 2048}, ""),
    ],
)
def test_plan_says_what_waits_for_a_restart(tmp_path, monkeypatch, existing, wanted, words):
    api = open_cluster(tmp_path, monkeypatch, vm=[VM | existing])
    config = [{"vmid": 101, **wanted}]
    lines = plan(api, monkeypatch, vm=config)
    assert lines[0].get("summary", "") == words and words in shown(lines)
    assert unapproved(lines, [{**lines[0], "summary": "other words"}]) == []
    pending = api.module(VirtualMachine, config=config).get("pending")
    assert (pending or {}) == ({"101": ["cores", "memory"]} if "only" in words else {})


@pytest.mark.parametrize(
    ("definition", "before", "to_set", "waiting"),
    [
        (VirtualMachine, {"hotplug": "disk,memory"}, {"memory": 4096}, []),
        (VirtualMachine, {}, {"balloon": 0}, ["balloon"]),
        (VirtualMachine, {"balloon": 512}, {"balloon": 768, "ciuser": "bob"}, []),
        (VirtualMachine, {"disks": {"scsi0": DISK}}, {"disks": {"scsi0": DISK | {"ssd": True}}}, ["scsi0"]),
        (VirtualMachine, {}, {"disks": {"scsi1": DISK, "sata0": DISK}}, ["sata0"]),
        (VirtualMachine, {}, {"networks": {"net1": {"bridge": "vmbr0"}}}, []),
        (VirtualMachine, {"hotplug": "0"}, {"networks": {"net1": {"bridge": "vmbr0"}}}, ["net1"]),
        (Container, {}, {"memory": 4096, "cores": 2, "nameserver": ["10.0.0.1"]}, ["nameserver"]),
        (Container, {"rootfs": DISK}, {"rootfs": DISK | {"size": "4G"}, "mounts": {"mp0": DISK}}, []),
        (Container, {"mounts": {"mp0": DISK}}, {"mounts": {"mp0": DISK | {"mp": "/srv"}}}, ["mp0"]),
    ],
)
def test_what_proxmox_applies_at_once(definition, before, to_set, waiting):
    change = changes.Change("update", "101", None, changes.Present("101", None, before, {}), to_set)
    assert list(list_waiting(definition.kind, change)) == waiting


@pytest.mark.parametrize(
    ("rules", "words"),
    [
        ([WEB, SSH, DROP], "at the top before: in ACCEPT, dport 22, proto tcp"),
        ([SSH, WEB, DROP], "after: in ACCEPT, dport 22, proto tcp before: in DROP, source 10.9.0.0/16"),
        ([SSH, DROP, WEB], "after: in DROP, source 10.9.0.0/16 at the end"),
    ],
)
def test_new_rule_has_its_position(tmp_path, monkeypatch, rules, words):
    api = open_cluster(tmp_path, monkeypatch, firewall_rule=[SSH, DROP])
    lines = plan(api, monkeypatch, firewall_rule={"config": rules, "state": "replaced"})
    assert shown(lines).endswith(f"+ in ACCEPT, dport 443, proto tcp {words}")


def test_only_removals_that_lose_or_interrupt_are_marked(tmp_path, monkeypatch):
    existing = {
        "role": [{"roleid": name, "privs": ["VM.Audit"]} for name in ("Used", "Unused")],
        "group": [{"groupid": "ops"}, {"groupid": "empty"}],
        "user": [{"userid": "bob@pve", "groups": ["ops"]}],
        "token": [{"tokenid": "bob@pve!ci"}],
        "acl": [{"path": "/", "ugid": "ops", "roleid": "Used"}],
        "firewall_alias": [{"name": "office", "cidr": "10.2.0.0/24"}],
        "firewall_ipset": [{"name": "management"}, {"name": "spare"}],
        "notification_target": [
            {"name": "open", **SMTP},
            {"name": "login", **SMTP, "username": "pve", "password": "correct-horse"},
        ],
    }
    api = open_cluster(tmp_path, monkeypatch, **existing)
    existing["notification_target"] = [{"name": name, "type": "smtp"} for name in ("open", "login")]
    lines = plan(api, monkeypatch, **{name: {"config": one, "state": "deleted"} for name, one in existing.items()})
    assert {one["subject"]: " ".join(one["effects"]) for one in lines} == {
        "role Used": "interrupts",
        "role Unused": "",
        "group ops": "interrupts",
        "group empty": "",
        "user bob@pve": "destroys",
        "token bob@pve!ci": "destroys",
        "acl / ops Used": "",
        "firewall_alias office": "",
        "firewall_ipset management": "interrupts",
        "firewall_ipset spare": "",
        "notification_target smtp:open": "",
        "notification_target smtp:login": "destroys",
    }
    for words in ("revokes the permissions of ops on /", "permissions end for bob@pve", "stored password is lost"):
        assert words in shown(lines)
    # 0.7.0 had the same mark on all of them
    assert unapproved(lines, stored.read([{**one, "effects": ["destroys"]} for one in lines], "plan")) == []
    unmarked = [{**one, "effects": []} for one in lines]
    assert unapproved(lines, stored.read(unmarked, "plan")) == [one for one in lines if one["effects"]]


def test_disabled_user_is_marked_and_only_a_plan_of_format_1_covers_it_without_the_mark(tmp_path, monkeypatch):
    api = open_cluster(tmp_path, monkeypatch, user=[{"userid": "bob@pve"}])
    (one,) = plan(api, monkeypatch, user=[{"userid": "bob@pve", "enable": False}])
    assert one["effects"] == ["interrupts"]
    unmarked = {**one, "effects": []}
    assert unapproved([one], stored.read([unmarked], "plan")) == []
    assert unapproved([one], stored.read([stored.FORMAT.stamp(unmarked)], "plan")) == [one]


def test_approved_removal_of_a_stopped_guest_covers_no_running_one():
    approved, now = (in_plan(Change("delete", "vm 1", ("destroys", *more))) for more in ((), ("interrupts",)))
    assert unapproved(now, approved) == now


@pytest.mark.parametrize(
    ("change", "is_covered"),
    [
        (Change("create", "pbs_verify_job weekly", new={"store": "a"}), True),
        (Change("create", "pbs_sync_job far", new={"store": "a"}), True),
        (Change("delete", "pbs_acl / a@pbs Audit"), False),
        (Change("recreate", "pbs_traffic_control slow"), False),
        (Change("remove", "the QDevice"), False),
        (Change("create", "pbs_prune_job tiers", new={"keep_daily": 7}), False),
        (Change("create", "pbs_sync_job far", new={"remove_vanished": True}), False),
    ],
    ids=str,
)
def test_line_that_has_lost_its_mark_is_not_harmless(change, is_covered):
    approved = in_plan(Change("set up", "the server"), step="server_guest.create", host="pbs1")
    now = in_plan(change, host="pbs1")
    assert unapproved(now, approved) == ([] if is_covered else now)


def test_lines_name_their_objects(tmp_path, monkeypatch):
    api = open_cluster(tmp_path, monkeypatch, vm=[VM], user=[{"userid": "bob@pve", "password": "correct-horse"}])
    lines = plan(
        api,
        monkeypatch,
        user=[{"userid": "bob@pve", "password": "battery-staple", "update_password": "always"}],
        sdn={"zones": [{"zone": "lan", "type": "simple"}], "vnets": [{"vnet": "v30", "zone": "lan"}]},
        guest_snapshot=[{"vmid": 101, "name": "monday"}],
    )
    assert shown(lines) == (
        "resources on pve1: user bob@pve password is replaced create sdn lan new zone, type simple, on all nodes"
        " create sdn v30 new VNet, in zone lan create snapshot 101 monday disks only"
    )
    assert describe_change(Change("create", "guest_snapshot 1 a", name="a")) == "create guest_snapshot 1 a"


@pytest.mark.parametrize(
    ("definition", "key", "label", "to_set", "words"),
    [
        (GuestImage, "local a.tar.zst", "vztmpl", {}, "type vztmpl; from Proxmox's catalog of templates"),
        (GuestImage, "local a.tar.zst", "vztmpl", {"url": "https://example.org/"}, "from https://example.org/"),
        (
            SyncJob,
            "a",
            None,
            {"store": "own", "remote": "far", "remote-store": "b"},
            "pulls b on the remote far into own",
        ),
        (SyncJob, "a", None, {"store": "own", "remote-store": "b", "sync-direction": "push"}, "pushes own to b"),
    ],
)
def test_copies_name_their_source(definition, key, label, to_set, words):
    change = changes.Change("create", key, changes.Wanted(key, "", label, {}), None, to_set)
    assert shown(in_plan(*changes.declared(definition(), change).changes)).endswith(words)


def test_certificate_has_its_names_its_end_and_the_reason():
    old = {"fingerprint": "AA", "issuer": "/CN=R3", "notafter": 1800000000, "san": ["pve1.example.org"]}
    new = old | {"fingerprint": "BB", "notafter": 1830000000}
    result = replacing._result(replacing.CertificateChange("upload", "the node has another certificate", new), old, new)
    assert shown(in_plan(*result.changes)).endswith(
        "upload the certificate for pve1.example.org from /CN=R3 valid until 2027-12-28, because the node has another"
        " certificate"
    )


def test_guest_that_the_run_stops_waits_for_nothing(tmp_path, monkeypatch):
    api = open_cluster(tmp_path, monkeypatch, vm=[VM])
    config = [{"vmid": 101, "memory": 2048, "running": False}]
    assert "restart" not in shown(plan(api, monkeypatch, vm=config))
    assert "pending" not in api.module(VirtualMachine, config=config)


def test_rebuild_names_the_guest_its_loss_and_its_origin():
    new = {"disks.scsi0.import_from": "local:import/a.raw"}
    change = Change("rebuild", "vm 1", (), {"volumes": ["tank:a"]}, new, ("loses tank:a",), "app")
    assert shown(in_plan(change)).endswith("rebuild vm 1 (app): loses tank:a created again from local:import/a.raw")


@pytest.mark.parametrize(
    ("existing", "wanted", "restarts"),
    [
        ({}, {"memory": 2048}, True),
        ({}, {"disks": {"scsi0": {"ssd": True}}}, True),
        ({}, {"disks": {"scsi0": {"size": "3G", "backup": False}, "scsi1": DISK}}, False),
        ({}, {"cpulimit": 2, "shares": 500, "balloon": 256}, False),
        ({"hotplug": "disk,memory", "numa": True, "memory": 1024}, {"memory": 2048}, False),
    ],
)
def test_restart_is_only_marked_if_a_setting_needs_it(tmp_path, monkeypatch, existing, wanted, restarts):
    api = open_cluster(tmp_path, monkeypatch, vm=[VM | existing])
    config = [{"vmid": 101, "restart": True, **wanted}]
    assert plan(api, monkeypatch, vm=config)[0]["effects"] == (["interrupts"] if restarts else [])
    assert bool(api.module(VirtualMachine, config=[config[0] | {"restart": False}]).get("pending")) == restarts


@pytest.mark.parametrize(
    ("definition", "before", "to_set", "to_unset", "is_unsure"),
    [
        (VirtualMachine, {}, {"usb": {"usb0": {"host": "spice"}}}, (), True),
        (Container, {"rootfs": DISK}, {"rootfs": DISK | {"replicate": False}}, (), True),
        (Container, {"mounts": {"mp0": DISK}}, {"mounts": {"mp0": DISK | {"backup": True}}}, (), True),
        (Container, {"memory": 1024}, {}, ("memory",), True),
        (Container, {"rootfs": DISK | {"replicate": False}}, {"mounts": {"mp0": DISK | {"backup": True}}}, (), False),
    ],
)
def test_what_only_some_releases_apply_at_once_may_wait(definition, before, to_set, to_unset, is_unsure):
    change = changes.Change("update", "101", None, changes.Present("101", None, before, {}), to_set, to_unset)
    assert may_wait(definition.kind, change) == is_unsure
