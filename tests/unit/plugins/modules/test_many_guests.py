# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Several guests are created, switched and removed at once. MANY_GUESTS_SEEDS=200 tries more faults."""

import itertools
import os
import random
import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ConnectionLost
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.slow_tasks import SlowEstate
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Killed
from pvestandin import faults, pvefiles
from pvestandin.errors import Failure
from pvestandin.storage import volumes

SEEDS = range(int(os.environ.get("MANY_GUESTS_SEEDS", "6")))
LOCKED = "can't lock file '/var/lock/pve-manager/pve-storage-files' - got timeout"
DISK = {"storage": "files", "size": "1M", "format": "raw"}


def estate_in(directory, monkeypatch):
    estate = SlowEstate(directory, monkeypatch)
    estate.write("storage.cfg", estate.read("storage.cfg") + "dir: files\n\tpath /srv\n\tcontent images,rootdir\n\n")
    return estate


@pytest.fixture
def estate(tmp_path, monkeypatch):
    return estate_in(tmp_path, monkeypatch)


def vms(number, **more):
    return [
        {"vmid": 100 + one, "name": f"g{one}", "node": f"pve{one % 2 + 1}", "disks": {"scsi0": DISK}, **more}
        for one in range(number)
    ]


def consent(guests):
    return [f"{one['vmid']} {one['name']}" for one in guests]


def files(estate):
    return sorted(str(one.relative_to(estate.base)) for one in estate.base.glob("pve?/srv/images/*/*"))


def fail(monkeypatch, kind, reasons):
    reasons = iter(reasons)
    monkeypatch.setattr(faults, "task_failure", lambda task: next(reasons, None) if task == kind else None)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "per_node", "in_all"), [({}, 2, 4), ({"workers": 3}, 3, 6), ({"workers": 1}, 1, 1)]
)
def test_tasks_per_node_and_order_of_the_result(estate, options, per_node, in_all):
    estate.polls = itertools.cycle([14, 10])
    estate.apply(VirtualMachine, *vms(8), **options)
    assert (estate.most(node="pve1"), estate.most()) == (per_node, in_all)
    assert estate.result["created"] == list(range(100, 108))


def test_no_workers_is_refused(estate):
    for check in (True, False):
        assert (
            "(pve_guest_workers): expected 1 or more"
            in estate.module(VirtualMachine, config=vms(1), workers=0, check=check)["msg"]
        )


def test_clones_share_a_vm_template_but_not_a_container(estate):
    estate.polls = itertools.repeat(8)
    estate.apply(VirtualMachine, *({"vmid": vmid, "clone": 901} for vmid in (101, 102, 103)))
    estate.apply(Container, *({"vmid": vmid, "clone": 902} for vmid in (104, 105, 106)))
    assert (estate.most(kind="qmclone"), estate.most(kind="vzclone")) == (2, 1)


def test_template_has_its_storage_alone_and_precedes_its_clones(estate):
    other, _elsewhere, template = vms(3)
    estate.apply(VirtualMachine, {"vmid": 110, "clone": 102}, other, template | {"template": True})
    assert [[task.kind for task in tasks] for tasks in estate.moments] == [["qmcreate"]] * 2 + [
        ["qmtemplate"],
        ["qmclone"],
    ]


def test_startup_order_holds(estate):
    guests = [one | {"startup": {"order": 3 - place}} for place, one in enumerate(vms(3))]
    estate.apply(VirtualMachine, *guests)
    for running, kind, order in (
        (True, "qmstart", ["102", "101", "100"]),
        (False, "qmshutdown", ["100", "101", "102"]),
    ):
        estate.apply(VirtualMachine, *(one | {"running": running} for one in guests))
        assert (estate.begun(kind), estate.most(kind=kind)) == (order, 1)


@pytest.mark.slow
@pytest.mark.parametrize(("partners", "at_once"), [(([], []), 2), (([101], [100]), 1), (([101], []), 1)])
def test_pair_is_never_stopped_together(estate, partners, at_once):
    estate.polls = itertools.repeat(8)
    estate.apply(VirtualMachine, *vms(2, running=True))
    pair = [one | {"apart_from": other} for one, other in zip(vms(2, running=False), partners, strict=True)]
    estate.apply(VirtualMachine, *pair)
    assert estate.most(kind="qmshutdown") == at_once


@pytest.mark.parametrize("change", [{"running": False}, {"cores": 2, "restart": True}])
def test_old_guest_is_not_interrupted_if_its_successor_fails(estate, monkeypatch, change):
    old, new = vms(2, running=True)
    estate.apply(VirtualMachine, old)
    fail(monkeypatch, "qmstart", ["fault"])
    assert "Not begun: 100" in estate.module(VirtualMachine, config=[new, old | change])["msg"]


def test_removals_free_one_guest_at_a_time_on_each_storage(estate):
    estate.polls = itertools.repeat(8)
    estate.apply(VirtualMachine, *vms(4))
    estate.apply(VirtualMachine, *vms(4), state="deleted", allow_remove=consent(vms(4)))
    assert (estate.most(kind="qmdestroy", node="pve1"), estate.most(kind="qmdestroy"), files(estate)) == (1, 2, [])


def test_failure_starts_nothing_new_and_reports_every_guest(estate, monkeypatch):
    fail(monkeypatch, "qmcreate", [None, "first fault", None, "second fault"])
    estate.polls = iter([25, 12, 25, 25])
    result = estate.module(
        VirtualMachine, config=[*vms(6), {"vmid": 901, "state": "absent"}], allow_remove=["901 plain"]
    )
    assert re.search(r"(?s)VM '101'.*first fault.*VM '103'.*second fault.*Not begun: 104, 105, 901", result["msg"])
    assert ([one["item"] for one in result["changes"]], result["changed"], estate.active) == (["100", "102"], True, {})


def test_lock_timeout_goes_on_with_fewer_tasks(estate, monkeypatch):
    fail(monkeypatch, "qmcreate", [LOCKED, LOCKED])
    estate.polls = itertools.repeat(8)
    estate.apply(VirtualMachine, *vms(4, node="pve1"))
    assert list(map(len, estate.moments)) == [1, 2, 1, 1, 1, 1]


def test_lock_that_stays_ends_the_run(estate, monkeypatch):
    fail(monkeypatch, "qmcreate", itertools.repeat(LOCKED))
    assert LOCKED in estate.module(VirtualMachine, config=vms(1))["msg"]


def test_only_the_volumes_of_a_failed_attempt_are_freed(estate, monkeypatch):
    def attempts():
        volumes.allocate("files:100/vm-100-disk-8.raw", 1024)
        yield LOCKED

    volumes.allocate("files:100/vm-100-disk-9.raw", 1024)
    fail(monkeypatch, "qmcreate", attempts())
    estate.apply(VirtualMachine, *vms(1, disks={"scsi0": DISK, "scsi1": DISK}), ignore_volumes=["100 g0"])
    assert files(estate) == [f"pve1/srv/images/100/vm-100-disk-{number}.raw" for number in (0, 1, 9)]


def test_volume_that_a_removal_could_not_lock_is_freed(estate, monkeypatch):
    def locked(_volume, free=volumes.free):
        monkeypatch.setattr(volumes, "free", free)
        raise Failure(LOCKED)

    estate.apply(VirtualMachine, *vms(1))
    monkeypatch.setattr(volumes, "free", locked)
    estate.apply(VirtualMachine, *vms(1), state="deleted", allow_remove=consent(vms(1)))
    assert files(estate) == []


NEW = {"running": True, "create_only": ["running"]}
OLD = [one | {"vmid": one["vmid"] + 50} for one in vms(2, running=True)]
SITE = {
    VirtualMachine: [
        *vms(3, **NEW),
        {"vmid": 110, "name": "base", "node": "pve1", "disks": {"scsi0": DISK}, "template": True},
        {"vmid": 111, "name": "near", "clone": 110, "cores": 2, **NEW},
        {"vmid": 112, "name": "far", "clone": 110, "node": "pve2", "disks": {"scsi0": {"size": "2M"}}, **NEW},
        *(one | {"state": "absent"} for one in OLD),
    ],
    Container: [{"vmid": vmid, "hostname": f"c{vmid}", "clone": 902, "memory": 256, **NEW} for vmid in (120, 121)],
}


def converge(estate):
    return [estate.module(kind, config=items, allow_remove=consent(OLD)).get("msg") for kind, items in SITE.items()]


def state(estate):
    guests = {}
    for vmid in pvefiles.guests():
        config = {key: value for key, value in estate.config(vmid).items() if key not in ("digest", "meta")}
        random_parts = r"BC:24:11[:\w]+|[0-9a-f-]{36}"
        guests[vmid] = (estate.node_of(vmid), estate.runs(vmid), re.sub(random_parts, "", str(sorted(config.items()))))
    return guests, files(estate)


@pytest.fixture(scope="module")
def undisturbed(tmp_path_factory):
    """The state that every run has to reach, and the numbers of calls, writes and tasks that it takes."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        estate = estate_in(tmp_path_factory.mktemp("undisturbed"), monkeypatch)
        estate.polls = itertools.repeat(0)
        estate.module(VirtualMachine, config=OLD)
        calls, send, estate.moments = [], estate.send, []
        monkeypatch.setattr(estate, "send", lambda method, *rest: calls.append(method) or send(method, *rest))
        assert converge(estate) == [None, None]
        assert len(files(estate)) == 6
        return state(estate), {"kill": len(calls), "lost": len(calls) - calls.count("GET"), "task": len(estate.moments)}


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_next_run_completes_a_disturbed_one(undisturbed, estate, monkeypatch, seed):
    goal, numbers = undisturbed
    chance, fault = random.Random(seed), sorted(numbers)[seed % 3]
    moment, counter, send = chance.randrange(numbers[fault]), itertools.count(), estate.send
    estate.polls = (chance.randrange(4) for _task in itertools.count())
    estate.module(VirtualMachine, config=OLD)

    def disturbed(method, path, params, timeout):
        if fault == "kill" and next(counter) >= moment:
            raise Killed
        answer = send(method, path, params, timeout)
        if fault == "lost" and method != "GET" and next(counter) == moment:
            raise ConnectionLost(method, path, "reset", maybe_done=True)
        return answer

    with monkeypatch.context() as patch:
        patch.setattr(estate, "send", disturbed)
        if fault == "task":
            patch.setattr(faults, "task_failure", lambda _kind: "fault" if next(counter) == moment else None)
        if fault == "kill":
            with pytest.raises(Killed):
                converge(estate)
        else:
            assert any(converge(estate)) == (fault == "task")
    assert next(counter) > moment
    assert converge(estate) == [None, None]
    assert state(estate) == goal
