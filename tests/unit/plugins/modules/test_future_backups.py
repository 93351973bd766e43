# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A client chooses the time of its backup. One from the future is never the latest, and never fresh."""

import time

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.modules.pbs_backup_info import PbsBackupInfo
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups import storages as backups
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.survivors import Survivors
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient, run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import judged
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import fixture_site  # noqa: F401
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_backup_gaps import REMOVE, usage

from pbsstandin import lay, stores  # isort: skip

STORAGE = {"storage": "pbs", "host": "pbs1", "datastore": "store1", "namespace": "rack"}


def test_removal_and_upgrade_do_not_accept_it(site):
    site.saved(120, days=-30)
    assert "dated in the future" in site.module(Container, config=[{"vmid": 120}], **REMOVE)["msg"]
    assert "dated in the future" in site.backup(120, create=False, max_age="1d")["msg"]
    assert site.backup(120, max_age="1d")["changed"]


def test_verification_fails_and_the_report_shows_the_real_backup(site):
    site.saved(120, days=10)
    forged = site.saved(120, days=-30)
    found = usage(site)
    assert next(one["backup"]["time"] for one in found["guests"] if one["vmid"] == 120) < time.time()
    (problem,) = judged.of_usage(found, time.time())
    assert problem.startswith(f"storage backup has backups that are dated in the future: {forged}.")
    assert [
        one for one in judged.of_usage(found, time.time(), backup="2d") if "no intact backup" in one and "120" in one
    ]


def test_clocks_may_differ_a_little(site):
    site.saved(120, days=-120 / 86400)
    assert list(judged.of_usage(usage(site), time.time())) == []


def test_restore_and_drill_take_the_real_backup(site):
    real, forged = site.saved(120, days=10), site.saved(120, days=-30)
    assert real in str(site.drill(120, check=True)["drills"])
    site.lose(120)
    result = site.restore(120, check=True)
    assert result["changes"][0]["backup"] == real
    assert [one for one in result["warnings"] if f"set backup: {forged}" in one]
    assert site.restore({"backup": forged}, check=True)["changes"][0]["backup"] == forged


def test_guest_with_no_other_backup_is_named(site):
    site.saved(110, days=1)
    site.saved(120, days=-30)
    site.lose(110, 120)
    assert "dated in the future, and there is no other" in site.restore(120)["msg"]
    result = site.restore(all=True, check=True)
    assert {one["vmid"] for one in result["changes"]} == {110}
    assert [one for one in result["warnings"] if "guests[120]" in one and "future" in one]


def test_lost_site_is_planned_from_the_real_backup():
    storage = backups.Storage(STORAGE, backups.Server("pbs1"), "rack@pbs")
    row = {
        "vmid": 110,
        "type": "qemu",
        "size": 1,
        "notes": "",
        "damaged": False,
        "fingerprint": None,
        "owner": storage.token,
    }
    found = Survivors(storage, {"backups": [{**row, "time": 1000}, {**row, "time": time.time() + 9000}]})
    assert found.latest()[110].time == 1000


def test_server_finds_forged_file_backups(tmp_path, monkeypatch):
    server = BackupStandIn(tmp_path, monkeypatch, "4.2")
    server.call("POST", "/config/datastore", name="store1", path="/srv/store1")
    for ns, ahead in (("rack", -9000), ("rack/files/wiki-120", 9000), ("other", 9000)):
        lay.snapshots(stores.lookup("store1"), "host", "data", [int(time.time()) + ahead], ns=ns)

    def start(_connect):
        PbsBackupInfo(lambda _module: FakeClient(server, product=BACKUP_SERVER)).run()

    arguments = {"namespaces": [{"store": "store1", "ns": "rack"}], "future": True}
    (found,) = run_module(monkeypatch, start, arguments, transport=server)["namespaces"]
    assert found["future"] == ["rack/files/wiki-120/host/data"]


class Hosts(dict):
    def raw_get(self, name):
        return {"inventory_hostname": name}


@pytest.mark.parametrize(
    ("answer", "reported", "problem"),
    [
        ({"namespaces": [{"store": "store1", "error": None, "future": []}]}, [], None),
        (
            {"namespaces": [{"store": "store1", "error": None, "future": ["rack/vm/1"]}]},
            [],
            "in the future: rack/vm/1.",
        ),
        ({"namespaces": [{"store": "store1", "error": None, "future": ["rack/vm/1"]}]}, ["pbs"], None),
        ({"namespaces": [{"store": "store1", "error": None, "future": ["host/a"]}]}, ["pbs"], "in the future: host/a."),
        ({"namespaces": [{"store": "store1", "error": "offline", "future": []}]}, [], "in store1: offline"),
        ({"unreachable": True, "msg": "no route"}, [], "cannot look for backups from the future: no route"),
    ],
)
def test_verification_asks_the_server(answer, reported, problem):
    variables = {"inventory_hostname": "pve1", "inventory_hostname_short": "pve1", "hostvars": Hosts(pve1={}, pbs1={})}
    variables |= {"pve_backup_storages": [STORAGE], "__pve_verify_servers": {"results": [{"item": "pbs1", **answer}]}}
    host = Run(variables, DataLoader()).own
    (call,) = verify.servers(host)
    assert (call.on, call.arguments) == ("pbs1", {"namespaces": [{"store": "store1", "ns": "rack"}], "future": True})
    examination = verify.Examination(verify.Consumer.VERIFY)
    verify._examine_dates(host, examination, reported)
    assert [problem in str(one) and one.fails for one in examination.problems] == ([True] if problem else [])
