# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An operation succeeds only if a fresh view at its end shows its goal, in the cluster that it began with."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain import drain
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.modules.node_maintenance import NodeMaintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover import release
from pvestandin import maintenance
from pvestandin.storage import records

from .lost_node import fixture_site  # noqa: F401
from .test_node_recover_return import manage


def after(monkeypatch, owner, method, event):
    original = getattr(owner, method)

    def then(*arguments, **options):
        answer = original(*arguments, **options)
        event()
        return answer

    monkeypatch.setattr(owner, method, then)


def with_recovered_guest(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.kill("pve3")
    return site.recover()


def test_recovery_says_what_its_record_keeps(site):
    assert with_recovered_guest(site)["waiting"] == [
        "The recovery stays open for pve3, VM 102 files (job 102-0 is paused), because pve3 is offline"
    ]
    site.set_offline()
    assert site.recover()["waiting"] == [] and not site.record().guests


def test_recovery_says_that_the_old_volumes_are_the_last(site):
    with_recovered_guest(site)
    site.set_offline()
    records.drop("tank:vm-102-disk-0", "pve2")
    warnings = " ".join(site.recover()["warnings"])
    assert "pve2 lacks volumes of VM 102 files, so those on pve3 may be the last" in warnings
    assert site.volumes("pve3") == ["tank:vm-102-disk-0"]


def test_entry_without_a_reason_fails_the_recovery(site, monkeypatch):
    with_recovered_guest(site)
    site.set_offline()
    monkeypatch.setattr(release.Release, "_release_guest", lambda *_arguments: None)
    assert "the record still has pve3, VM 102 files" in site.recover()["msg"]


@pytest.mark.parametrize(
    ("offline", "text"),
    [((), "pve3 has come back during the run"), (("pve2",), "pve2 has gone offline during the run")],
)
def test_recovery_fails_if_the_members_change(site, monkeypatch, offline, text):
    after(monkeypatch, release.Release, "run", lambda: site.set_offline(*offline))
    assert text in with_recovered_guest(site)["msg"]


def maintain(site, **options):
    return site.run(lambda connect: NodeMaintenance(connect, lambda _module: None).run(), quorum=False, **options)


def test_drain_fails_if_a_guest_runs_at_its_end(site, monkeypatch):
    site.add_vm(101, "web", "nas", node="pve1")
    site.add_vm(102, "late", "nas", node="pve1", start=False)
    waits = []

    def start_late():
        waits.append(True)
        if len(waits) == 2:
            site.task("POST", "/nodes/pve1/qemu/102/status/start")

    after(monkeypatch, drain.Drain, "_until_gone", start_late)
    assert "pve1 runs VM 102 late again" in maintain(site)["msg"]


def test_drain_fails_if_a_node_dies_meanwhile(site, monkeypatch):
    site.add_vm(101, "web", "nas", node="pve1")
    after(monkeypatch, drain.Drain, "carry_out", lambda: site.set_offline("pve3"))
    assert "pve3 has gone offline during the run" in maintain(site)["msg"]


def test_end_of_a_maintenance_fails_if_a_guest_is_not_back(site, monkeypatch):
    site.add_vm(101, "web", "nas", node="pve1")
    assert maintain(site)["changed"]
    monkeypatch.setattr(drain.Return, "_bring", lambda *_arguments: None)
    assert "has not ended: VM 101 web is not back" in maintain(site, state="absent")["msg"]


def test_drain_fails_if_ha_has_left_the_maintenance_at_its_end(site, monkeypatch):
    def ask(_manager, verb):
        maintenance.ask(verb, "pve1")

    def end_maintenance():
        maintenance.ask("disable", "pve1")
        site.rounds(3)

    site.add_vm(101, "web", "nas", node="pve2")
    manage(site, 101)
    monkeypatch.setattr(drain.HaMaintenance, "ask", ask)
    after(monkeypatch, drain.Drain, "_until_gone", end_maintenance)
    assert "pve1 has left the maintenance mode of the HA manager" in maintain(site)["msg"]


def test_drain_refuses_a_stale_lock_before_any_guest_moves(site):
    site.add_vm(101, "web", "nas", node="pve1")
    site.add_vm(102, "files", "tank", node="pve1")
    name = "nodes/pve1/qemu-server/102.conf"
    site.write(name, f"lock: backup\n{site.read(name)}")
    assert "no backup is running" in maintain(site, guests={"102": "interrupt"})["msg"] and site.writes == []
