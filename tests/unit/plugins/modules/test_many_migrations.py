# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Several guests migrate at once, as far as the network and the guests allow it."""

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import progress
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.drain import Drain, Return
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import migration
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.options.operations import MigrateOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.slow_tasks import SlowTasks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from pvestandin import faults

STORAGES = (
    "dir: nas\n\tpath /nas\n\tcontent images,rootdir\n\tshared 1\n\n"
    "lvmthin: thin\n\tvgname pve\n\tthinpool data\n\tcontent images\n\n"
)
VMIDS = range(100, 106)


class Slow(SlowTasks, Cluster):
    def send(self, method, path, params, timeout):
        if path == "/cluster/config/nodes":
            return [{"name": "pve1", "nodeid": "1", "ring0_addr": "192.0.2.1"}]
        return super().send(method, path, params, timeout)

    def add(self, kind, text=""):
        for vmid in VMIDS:
            self.write(f"nodes/pve1/{kind}/{vmid}.conf", f"memory: 16\n{text.format(vmid)}\n")
            self.task("POST", f"{self.path(vmid)}/status/start")

    def migrate(self, targets=None, **options):
        guests = [{"vmid": vmid, "node": node} for vmid, node in (targets or dict.fromkeys(VMIDS, "pve2")).items()]
        params = {"guests": guests, "all_of": None, "restart": True, "timeout": 600, **options}
        module = SimpleNamespace(check_mode=False, warn=pytest.fail)
        return migration.migrate_guests(module, read_options(MigrateOptions, params), Api(Client(self)))


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    made = Slow(tmp_path, monkeypatch, STORAGES)
    made.polls = itertools.repeat(8)
    return made


@pytest.mark.slow
@pytest.mark.parametrize(
    ("datacenter", "workers", "at_once"),
    [
        ("", None, 1),
        ("max_workers: 4", None, 4),
        ("max_workers: 4", 1, 1),
        ("", 3, 3),
        ("migration: secure,network=198.51.100.0/24", None, 2),
        ("migration: secure,network=192.0.2.1/24", None, 1),
    ],
)
def test_number_of_migrations(cluster, datacenter, workers, at_once):
    cluster.write("datacenter.cfg", f"{datacenter}\n")
    ports = "iface eno1 inet static\n\taddress 192.0.2.2/24\n\niface eno2 inet static\n\taddress 198.51.100.2/24\n"
    (cluster.base / "pve2/etc/network/interfaces").write_text(ports)
    cluster.add("qemu-server")
    assert [one["vmid"] for one in cluster.migrate(workers=workers)["changes"]] == list(VMIDS)
    assert (cluster.most(), set(map(cluster.node_of, VMIDS))) == (at_once, {"pve2"})


def test_drain_and_return_follow_max_workers(cluster):
    cluster.write("datacenter.cfg", "max_workers: 4\n")
    cluster.add("qemu-server")
    api, machine = Api(Client(cluster)), SimpleNamespace(hostname="pve1", cli=None, read=Machine(cluster.root).read)
    Drain(api, machine, {}).carry_out(600, 600)
    assert (cluster.most(), "pve1" in map(cluster.node_of, VMIDS)) == (4, False)
    cluster.moments = []
    Return(api, machine).carry_out(600)
    assert (cluster.most(), set(map(cluster.node_of, VMIDS))) == (4, {"pve1"})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pairs", "startup", "at_once"),
    [(None, "1", 1), ([], "1", 3), ([[100, 101, 102], "103,104,105"], "1", 2), ([], "{0}", 1), ([], "1,up=5", 1)],
)
def test_restarts_respect_pairs_and_the_startup_order(cluster, pairs, startup, at_once):
    cluster.add("lxc", f"rootfs: nas:{{0}}/vm-{{0}}-disk-0.raw,size=1G\nstartup: order={startup}")
    cluster.migrate(workers=3, pairs=pairs)
    assert cluster.most() == at_once


def test_volumes_leave_local_lvm_one_guest_at_a_time(cluster):
    cluster.add("qemu-server", "scsi0: thin:vm-{0}-disk-0,size=1G")
    cluster.migrate(workers=3)
    assert cluster.most() == 1


def test_guest_waits_for_the_one_that_makes_room(cluster):
    cluster.add("qemu-server")
    cluster.migrate({101: "pve3"})
    cluster.migrate({100: "pve2", 101: "pve1"}, workers=3)
    assert cluster.most() == 1


def test_failure_reports_every_guest_and_a_lock_timeout_is_none(cluster, monkeypatch):
    cluster.add("qemu-server")
    reasons = iter([None, "fault", "cfs-lock 'storage-nas' error: got lock request timeout"])
    monkeypatch.setattr(faults, "task_failure", lambda kind: next(reasons, None) if kind == "qmigrate" else None)
    cluster.polls = itertools.chain([25], cluster.polls)
    with pytest.raises(ProxmoxError, match=r"VM 101.*fault. Not begun: 102, 103, 104, 105") as caught:
        cluster.migrate(workers=2)
    assert [one["vmid"] for one in caught.value.fields["changes"]] == [100]
    assert len(cluster.migrate(workers=2)["changes"]) == 5


def test_progress_is_readable_while_the_work_runs(cluster, tmp_path, monkeypatch):
    file, seen = tmp_path / "progress", []
    cluster.add("qemu-server")
    monkeypatch.setenv(progress.VARIABLE, str(file))
    monkeypatch.setattr(faults, "task_failure", lambda _kind: seen.append(file.read_text()))
    cluster.migrate()
    assert (sorted(set(seen)), file.exists()) == ([f"{number} of 6 guests" for number in range(6)], False)
