# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A timeout on the lock of a storage leaves no volume behind, and costs no guest its own. The logs are Proxmox's."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import migration
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.options.operations import MigrateOptions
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
from pvestandin import tasks
from pvestandin.errors import Failure
from pvestandin.storage import volumes

FIRST, SECOND, REPLICA, GONE = (f"files:100/vm-100-disk-{number}.raw" for number in range(4))
VOLUME = {"storage": "files", "size": "1M"}
CONTAINER = {"vmid": 100, "hostname": "g0", "node": "pve1", "ostemplate": "local:vztmpl/one.tar.zst", "rootfs": VOLUME}
MOUNTS = {"mp0": VOLUME | {"mp": "/a"}, "mp1": VOLUME | {"mp": "/b"}}


@pytest.fixture
def estate(tmp_path, monkeypatch):
    return estate_in(tmp_path, monkeypatch)


def first_task_ends(estate, monkeypatch, kind, status, log, effect=lambda: None):
    """Replace the result and the log of the first task of this kind. C(effect) runs right after the task."""
    send, upids = estate.send, []

    def rewritten(method, path, params, timeout):
        answer = send(method, path, params, timeout)
        if not upids and isinstance(answer, str) and f":{kind}:" in answer:
            upids.append(answer)
            effect()
        elif upids and path.endswith(f"{upids[0]}/log"):
            return [{"t": line} for line in log]
        elif upids and path.endswith(f"{upids[0]}/status"):
            return {"status": "stopped", "exitstatus": status}
        return answer

    monkeypatch.setattr(estate, "send", rewritten)


def migrate(estate):
    params = {"guests": [{"vmid": 100, "node": "pve2"}], "all_of": None, "restart": True, "timeout": 600}
    module = SimpleNamespace(check_mode=False, warn=pytest.fail)
    migration.migrate_guests(module, read_options(MigrateOptions, params), Api(Client(estate)))


def freed(estate):
    """Return the node and the ID of each volume that the last run has deleted."""
    paths = [path for method, path, _form in estate.writes if method == "DELETE"]
    return [(path.split("/")[2], path.partition("/content/")[2]) for path in paths]


def test_removal_without_a_warning_frees_its_volume(estate, monkeypatch):
    def locked(_volume, free=volumes.free):
        monkeypatch.setattr(volumes, "free", free)
        raise Failure(LOCKED)

    estate.apply(VirtualMachine, *vms(1))
    monkeypatch.setattr(volumes, "free", locked)
    monkeypatch.setattr(tasks, "warn", print)
    estate.apply(VirtualMachine, *vms(1), state="deleted", allow_remove=consent(vms(1)))
    assert files(estate) == []


def test_guest_that_takes_the_vmid_during_the_cleanup_keeps_its_volume(estate, monkeypatch):
    def attempts():
        volumes.allocate("files:100/vm-100-disk-8.raw", 1024)
        yield LOCKED

    def take_vmid():
        volumes.allocate("other:100/vm-100-disk-0.raw", 1024)
        estate.write("nodes/pve1/qemu-server/100.conf", "name: theirs\nscsi0: other:100/vm-100-disk-0.raw,size=1M\n")

    estate.write("storage.cfg", estate.read("storage.cfg") + "dir: other\n\tpath /other\n\tcontent images\n\n")
    fail(monkeypatch, "qmcreate", attempts())
    first_task_ends(estate, monkeypatch, "imgdel", "OK", [], take_vmid)
    estate.module(VirtualMachine, config=vms(1, disks={"scsi0": DISK, "scsi1": DISK | {"storage": "other"}}))
    assert freed(estate) == [("pve1", "files:100/vm-100-disk-8.raw")]
    assert (estate.base / "pve1/other/images/100/vm-100-disk-0.raw").exists()


def test_container_gets_new_volumes_one_by_one_and_again_after_a_timeout(estate, monkeypatch):
    estate.apply(Container, CONTAINER)
    send, calls = estate.send, []

    def locked_once(method, path, params, timeout):
        if method == "PUT":
            calls.append(sorted(params.keys() & MOUNTS.keys()))
            if len(calls) == 2:
                errors = {"mp1": f"unable to apply pending change mp1 : {LOCKED}"}
                raise ApiError(400, method, path, "Parameter verification failed.", errors)
        return send(method, path, params, timeout)

    monkeypatch.setattr(estate, "send", locked_once)
    estate.apply(Container, CONTAINER | {"mounts": MOUNTS})
    assert (calls, len(files(estate))) == ([["mp0"], ["mp1"], ["mp1"]], 3)


def test_timeout_without_a_task_is_repeated(estate, monkeypatch):
    estate.apply(Container, CONTAINER)
    send, errors = estate.send, [{"mp0": f"unable to apply pending change mp0 : {LOCKED}"}]

    def locked_once(method, path, params, timeout):
        if method == "PUT" and errors:
            raise ApiError(400, method, path, "Parameter verification failed.", errors.pop())
        return send(method, path, params, timeout)

    monkeypatch.setattr(estate, "send", locked_once)
    estate.apply(Container, CONTAINER | {"mounts": {"mp0": MOUNTS["mp0"]}})
    assert len(files(estate)) == 2


@pytest.mark.parametrize("other_errors", [[], ["ERROR: failed to clear migrate lock: exit code 255"]])
def test_migration_frees_the_original_that_it_could_not_lock(estate, monkeypatch, other_errors):
    estate.apply(VirtualMachine, *vms(1))
    log = [
        "starting migration of VM 100 to node 'pve2' (192.0.2.2)",
        f"ERROR: removing local copy of '{FIRST}' failed - {LOCKED}",
        *other_errors,
        "ERROR: migration finished with problems (duration 00:00:14)",
        "TASK ERROR: migration problems",
    ]
    first_task_ends(estate, monkeypatch, "qmigrate", "migration problems", log)
    if other_errors:
        with pytest.raises(ProxmoxError, match="failed to clear migrate lock"):
            migrate(estate)
    else:
        migrate(estate)
    assert freed(estate) == [("pve1", FIRST)]


@pytest.mark.parametrize(
    ("resource", "guest", "kind", "cleanup"),
    [
        (
            Container,
            CONTAINER,
            "vzmigrate",
            [f"ERROR: found stale volume copy '{volume}' on node 'pve2'" for volume in (FIRST, SECOND)],
        ),
        (
            VirtualMachine,
            vms(1)[0],
            "qmigrate",
            [f"volume '{volume}' is '{volume}' on the target" for volume in (FIRST, GONE)],
        ),
    ],
)
def test_aborted_migration_frees_only_its_own_copies(estate, monkeypatch, resource, guest, kind, cleanup):
    estate.apply(resource, guest)
    with estate.on("pve2"):
        for volume in (FIRST, SECOND, REPLICA):
            volumes.allocate(volume, 1024)
    log = [
        "starting migration of CT 100 to node 'pve2' (192.0.2.2)",
        *(f"successfully imported '{volume}'" for volume in (REPLICA, FIRST, GONE)),
        LOCKED,
        *cleanup,
        "ERROR: migration aborted (duration 00:00:29): storage migration failed",
        "TASK ERROR: migration aborted",
    ]
    fail(monkeypatch, kind, ["migration aborted"])
    first_task_ends(estate, monkeypatch, kind, "migration aborted", log)
    migrate(estate)
    assert (freed(estate), estate.node_of(100)) == ([("pve2", FIRST)], "pve2")


def test_container_that_has_moved_before_the_abort_keeps_its_copies(estate, monkeypatch):
    estate.apply(Container, CONTAINER)
    with estate.on("pve2"):
        volumes.allocate(FIRST, 1024)
    log = [
        "starting migration of CT 100 to node 'pve2' (192.0.2.2)",
        f"successfully imported '{FIRST}'",
        f"ERROR: found stale volume copy '{FIRST}' on node 'pve2'",
        "ERROR: migration aborted (duration 00:00:29): cfs-lock 'file-replication_cfg' error: got lock request timeout",
    ]
    first_task_ends(estate, monkeypatch, "vzmigrate", "migration aborted", log)
    with pytest.raises(ProxmoxError, match="migration aborted"):
        migrate(estate)
    assert freed(estate) == []


@pytest.mark.parametrize(("resource", "kind"), [(VirtualMachine, "qmmove"), (Container, "move_volume")])
def test_clone_frees_the_original_that_a_move_could_not_lock(estate, monkeypatch, resource, kind):
    source, scattered = vms(1, disks={"scsi0": DISK, "scsi1": DISK})[0], {"disks": {"scsi1": {"storage": "other"}}}
    if resource is Container:
        source, scattered = CONTAINER | {"mounts": {"mp0": MOUNTS["mp0"]}}, {"mounts": {"mp0": {"storage": "other"}}}

    def keep_original():
        if resource is Container:
            estate.write("nodes/pve1/lxc/100.conf", estate.read("nodes/pve1/lxc/100.conf") + f"unused0: {FIRST}\n")

    estate.write("storage.cfg", estate.read("storage.cfg") + "dir: other\n\tpath /other\n\tcontent images,rootdir\n\n")
    estate.apply(resource, source | {"vmid": 110})
    first_task_ends(estate, monkeypatch, kind, "OK", [LOCKED, "TASK OK"], keep_original)
    result = estate.module(resource, config=[{"vmid": 100, "clone": 110, "storage": "files", **scattered}])
    assert (result.get("msg"), "unused0" in estate.config(100)) == (None, False)
    assert freed(estate) == ([] if resource is Container else [("pve1", "files:100/vm-100-disk-1.qcow2")])


def test_template_gets_the_disks_that_its_conversion_has_missed(estate, monkeypatch):
    guest = vms(1, disks={"scsi0": DISK, "scsi1": DISK, "ide2": {"storage": "files", "media": "cloudinit"}})[0]
    estate.apply(VirtualMachine, guest)
    file = "nodes/pve1/qemu-server/100.conf"
    half = estate.read(file).replace("vm-100-disk-0", "base-100-disk-0") + "template: 1\n"
    fail(monkeypatch, "qmtemplate", [LOCKED])
    first_task_ends(estate, monkeypatch, "qmtemplate", LOCKED, [], lambda: estate.write(file, half))
    send, converted = estate.send, []

    def by_disk(method, path, params, timeout):
        if path.endswith("/template") and "disk" in params:
            return converted.append(params["disk"])
        return send(method, path, params, timeout)

    monkeypatch.setattr(estate, "send", by_disk)
    assert estate.module(VirtualMachine, config=[guest | {"template": True}]).get("msg") is None
    assert converted == ["scsi1"]
