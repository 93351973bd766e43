# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of a recovery that talk to other programs: signs of life, expected votes, and a guest's file."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError, NotInstalled, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.config import GuestConfig
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import KINDS, Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import (
    config_text,
    expected_votes,
    signs_of_life,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade import answers
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.cluster import ClusterView
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_view import api_of

VM = GuestConfig.from_file(
    "scsi0: ceph:base-9000-disk-0/vm-110-disk-0,size=1G\nscsi1: nas:110/vm-110-disk-1.raw\n"
).current


def machine_with(root, answer):
    def run(command, timeout=0, **given):
        calls.append(" ".join(command.argv(given)))
        found = answer(calls[-1])
        if isinstance(found, Exception):
            raise found
        return Output([], 0, found)

    calls = []
    return Machine(root, SimpleNamespace(run=run)), calls


def watchers(machine, **settings):
    storages = [{"storage": "ceph", "type": "rbd", **settings}, {"storage": "nas", "type": "nfs"}]
    view = ClusterView(api_of({"/storage": storages}), machine)
    view.guests.read_settings = lambda _guest: VM
    return [str(watcher) for watcher in signs_of_life.of_images(view, Guest("110", KINDS["qemu"], "pve3"))]


@pytest.mark.parametrize(
    ("settings", "options"),
    [
        ({"pool": "vms"}, "--pool=vms --image=vm-110-disk-0 --id=admin --conf=/etc/pve/ceph.conf"),
        (
            {"monhost": "a;b c", "username": "site", "namespace": "one"},
            "--pool=rbd --namespace=one --image=vm-110-disk-0 --id=site --conf=/dev/null --mon_host=a,b,c",
        ),
    ],
)
def test_a_watcher_is_a_sign_of_life(tmp_path, settings, options):
    machine, calls = machine_with(tmp_path, lambda _line: json.dumps({"watchers": [{"address": "192.0.2.3:0/31"}]}))
    assert watchers(machine, **settings) == ["192.0.2.3 has ceph:base-9000-disk-0/vm-110-disk-0 of VM 110 open"]
    assert calls == [f"rbd status --format json {options}"]


def test_only_a_missing_image_has_no_watcher_without_an_answer(tmp_path):
    def failing(text):
        return machine_with(tmp_path, lambda _line: CliError(["rbd"], 2, "", text))[0]

    assert watchers(failing("rbd: error opening image vm-110-disk-0: (2) No such file or directory")) == []
    with pytest.raises(ProxmoxError, match="cannot tell"):
        watchers(failing("rbd: couldn't connect to the cluster!"))
    with pytest.raises(ProxmoxError, match="rbd is not installed"):
        watchers(machine_with(tmp_path, lambda _line: NotInstalled("rbd"))[0])


def test_addresses_that_any_machine_has_are_no_sign():
    given = ["127.0.1.1", "::1", "fe80::1/64", "0.0.0.0", "", "192.0.2.3/24", "2001:db8:0::3"]
    assert answers.resolve(given) == {"192.0.2.3", "2001:db8::3"}


@pytest.mark.parametrize(
    ("key", "certificate", "is_new"),
    [("NEW", None, True), ("OLD", None, False), ("NEW", "AA", False), ("", None, False)],
)
def test_a_new_installation_has_neither_the_key_nor_the_certificate(tmp_path, monkeypatch, key, certificate, is_new):
    machine, _calls = machine_with(tmp_path, lambda _line: key and f"192.0.2.3 ssh-rsa {key}\n")
    (tmp_path / "etc/pve/nodes/pve3").mkdir(parents=True)
    (tmp_path / "etc/pve/nodes/pve3/ssh_known_hosts").write_text("pve3 ssh-rsa OLD\n")
    machine.certificate = lambda _node: "AA"
    monkeypatch.setattr(signs_of_life, "presented_fingerprint", lambda _address: certificate)
    assert signs_of_life.is_installed_anew(machine, "pve3", ["192.0.2.3"]) is is_new


@pytest.mark.parametrize(
    ("listed", "present", "is_lowered"), [(4, 2, True), (2, 1, True), (3, 2, False), (1, 1, False)]
)
def test_the_expected_votes_are_set_again_after_a_reload(tmp_path, monkeypatch, listed, present, is_lowered):
    machine, calls = machine_with(tmp_path, lambda _line: "totem.config_version (u64) = 7\n")
    conf = SimpleNamespace(version=7, qdevice=None, nodes=dict.fromkeys(range(listed), SimpleNamespace(votes=1)))
    monkeypatch.setattr(expected_votes, "read_membership", lambda _machine: SimpleNamespace(conf=conf, online=True))
    monkeypatch.setattr(
        expected_votes, "corosync_status", lambda _machine: ([], {"quorate": len(calls) > 1, "total": present})
    )
    lock = tmp_path / "etc/pve/priv/lock/file-corosync_conf"
    lock.mkdir(parents=True)
    with expected_votes.kept(machine, present):
        assert calls == []
    assert calls == ["corosync-cmapctl totem.config_version", f"pvecm expected {present}"] * is_lowered
    assert lock.exists() is not is_lowered


def test_a_file_only_loses_its_current_lock():
    text = "#lock: backup\nlock: snapshot\nname: a\n\n[old]\nlock: backup\n"
    assert config_text.without_stale_lock(text) == text.replace("lock: snapshot\n", "")
    assert config_text.without_stale_lock("lock: suspended\n") == "lock: suspended\n"


def test_restored_volumes_take_the_slots_of_the_lost_ones():
    own = (
        "#notes\nmp0: nas:105/vm-105-disk-0.raw,mp=/a,size=9G\nmp1: /mnt/x,mp=/x,shared=1\nmp2: tank:subvol-105-disk-2,mp=/b\n"
        "parent: old\nrootfs: tank:subvol-105-disk-0,acl=1,size=8G\nunused0: tank:subvol-105-disk-5\n\n[old]\nsnaptime: 1\n"
    )
    restored = "mp0: nas:105/vm-105-disk-1.raw,mp=/a,size=1G\nrootfs: thin:vm-105-disk-0,size=4G\n"
    merged = config_text.with_restored_volumes(own, GuestConfig.from_file(restored).current, ["mp0"], {})
    assert merged == (
        "#notes\nmp0: nas:105/vm-105-disk-0.raw,mp=/a,size=9G\nmp1: /mnt/x,mp=/x,shared=1\n"
        "rootfs: thin:vm-105-disk-0,acl=1,size=4G\nunused0: nas:105/vm-105-disk-1.raw\n"
    )
    assert config_text.with_restored_volumes(own, GuestConfig.from_file(merged).current, ["mp0"], {}) == merged


@pytest.mark.parametrize(("text", "problem"), [("{", "is damaged"), ('{"format": 2}', "has format 2")])
def test_an_unreadable_record_stops_a_recovery_but_not_a_reading(tmp_path, text, problem):
    machine = Machine(tmp_path)
    machine.path(losses.PATH).parent.mkdir(parents=True)
    machine.path(losses.PATH).write_text(text)
    with pytest.raises(ProxmoxError, match=problem):
        losses.read(machine)
    assert losses.list_rejoining(machine) == []
