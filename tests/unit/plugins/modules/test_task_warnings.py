# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A task that ends with warnings, or halfway, never counts as a plain success. The log lines are Proxmox's."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import task_warnings
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_many_guests import (
    DISK,
    LOCKED,
    consent,
    estate_in,
    fail,
    files,
    vms,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_many_lock_timeouts import (
    CONTAINER,
    FIRST,
    SECOND,
    VOLUME,
    first_task_ends,
)
from pvestandin.errors import Failure
from pvestandin.storage import volumes

ABORTED = "'storage-files'-locked command timed out - aborting"
WATCHERS = "rbd error: rbd: error: image still has watchers"


@pytest.fixture
def estate(tmp_path, monkeypatch):
    return estate_in(tmp_path, monkeypatch)


def replace_free(monkeypatch, function):
    """A task of the stand-in finds its function by name."""
    function.__module__, function.__qualname__ = volumes.__name__, "free"
    monkeypatch.setattr(volumes, "free", function)


def fail_to_free(monkeypatch, *reasons):
    left, free = list(reasons), volumes.free

    def failing(volid):
        if left:
            raise Failure(left.pop(0))
        free(volid)

    replace_free(monkeypatch, failing)


def remove_vm(estate):
    return estate.module(VirtualMachine, config=vms(1), state="deleted", allow_remove=consent(vms(1)))


@pytest.mark.parametrize("reason", [ABORTED, WATCHERS])
def test_removal_frees_the_volume_that_proxmox_has_left(estate, monkeypatch, reason):
    estate.apply(VirtualMachine, *vms(1))
    fail_to_free(monkeypatch, reason)
    result = remove_vm(estate)
    assert (result["failed"], result["warnings"], files(estate)) == (False, [], [])


def test_removal_fails_and_names_a_volume_that_stays(estate, monkeypatch):
    estate.apply(VirtualMachine, *vms(1))
    fail_to_free(monkeypatch, WATCHERS, WATCHERS)
    result = remove_vm(estate)
    assert (result["failed"], result["changed"]) == (True, True)
    assert f"pvesm free {FIRST}" in result["msg"] and "watchers" in result["msg"]


def test_warnings_of_any_task_are_passed_on(estate, monkeypatch):
    log = ["WARN: no efidisk configured! Using temporary efivars disk.", "TASK WARNINGS: 1"]
    first_task_ends(estate, monkeypatch, "qmcreate", "WARNINGS: 1", log)
    result = estate.module(VirtualMachine, config=vms(1))
    assert result["warnings"] == ["task qmcreate 100 on pve1: no efidisk configured! Using temporary efivars disk."]
    assert estate.module(VirtualMachine, config=vms(1))["warnings"] == []


def test_warnings_without_lines_name_the_log():
    upid = "UPID:pbs1:000003DC:0008872E:00000004:6B002585:garbage_collection:store1:root@pam:"
    task_warnings.note(upid, "WARNINGS: 412", ["warning: unable to access non-existent chunk"])
    assert task_warnings.take() == [
        f"task garbage_collection store1 on pbs1 has ended with WARNINGS: 412. See the log of {upid}"
    ]


def half_freed_container(estate, monkeypatch):
    """Like RBD and LVM, the storage fails on a volume that does not exist."""
    estate.apply(Container, CONTAINER | {"mounts": {"mp0": VOLUME | {"mp": "/a"}}})
    freed, timeouts, free = [], [LOCKED], volumes.free

    def strict(volid):
        if volid in freed:
            raise Failure(f"rbd error: error opening image {volid}: (2) No such file or directory")
        if freed and timeouts:
            raise Failure(timeouts.pop())
        freed.append(volid)
        free(volid)

    replace_free(monkeypatch, strict)
    return freed


def test_removal_of_a_container_goes_on_after_its_first_volume(estate, monkeypatch):
    freed = half_freed_container(estate, monkeypatch)
    result = estate.module(Container, config=[{"vmid": 100}], state="deleted", allow_remove=["100 g0"])
    assert (result.get("msg"), sorted(freed), files(estate)) == (None, [FIRST, SECOND], [])


def test_disk_that_a_timeout_has_left_pending_is_sent_again(estate, monkeypatch):
    estate.apply(VirtualMachine, *vms(1, running=True))

    def second_disk_times_out():
        volumes.allocate(SECOND, 1024)
        file = "nodes/pve1/qemu-server/100.conf"
        estate.write(file, f"{estate.read(file)}\n[PENDING]\nscsi1: {SECOND},size=1M\n")
        yield LOCKED

    fail(monkeypatch, "qmconfig", second_disk_times_out())
    disks = dict.fromkeys(["scsi0", "scsi1", "scsi2"], DISK)
    result = estate.module(VirtualMachine, config=vms(1, disks=disks, restart=True))
    sent = [sorted(form.keys() & disks.keys()) for _method, _path, form in estate.writes]
    assert (result["failed"], sent, "pending" in result) == (False, [["scsi1", "scsi2"], ["scsi1"], ["scsi2"]], False)


def test_volume_that_its_storage_no_longer_lists_does_not_count_as_freed(estate, monkeypatch):
    estate.apply(Container, CONTAINER)
    estate.call("PUT", "/storage/files", content="images")
    fail_to_free(monkeypatch, WATCHERS)
    result = estate.module(Container, config=[{"vmid": 100}], state="deleted", allow_remove=["100 g0"])
    assert (result["failed"], estate.config(100)["rootfs"].startswith(FIRST)) == (True, True)
