# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Proxmox would refuse in the midst of a run is a problem of the plan, also for guests that the same run creates."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine

from .lost_node import fixture_site  # noqa: F401
from .test_planned_changes import compared

JOB = {"id": "101-0", "type": "local", "target": "pve2"}
NO_VOLUME = (
    "replication_job[101-0]: guest 101 has no local volume to replicate."
    " Only volumes on ZFS can be replicated, and shared ones need no replica"
)


def vm(storage, **options):
    return {
        "vmid": 101,
        "name": "web",
        "node": "pve3",
        "disks": {"scsi0": {"storage": storage, "size": "1G"}},
        **options,
    }


def plan(site, monkeypatch, **items):
    step = {"step": "all", "modules": {module: {"config": config} for module, config in items.items()}}
    return compared(site, monkeypatch, step)["planned"]


def list_problems(site, monkeypatch, **items):
    return [line["change"] for line in plan(site, monkeypatch, **items) if line["kind"] == "problem"]


@pytest.mark.parametrize(("storage", "problems"), [("nas", [NO_VOLUME]), ("tank", [])])
@pytest.mark.parametrize("guest", ["exists", "changes", "is new"])
def test_replication_needs_a_local_volume(site, monkeypatch, guest, storage, problems):
    if guest != "is new":
        site.add_vm(101, "web", storage)
    vms = [] if guest == "exists" else [vm(storage, cores=2)]
    assert list_problems(site, monkeypatch, vm=vms, replication_job=[JOB]) == problems


def test_replication_of_a_disk_that_the_same_run_adds(site, monkeypatch):
    site.add_vm(101, "web", "nas")
    added = {"vmid": 101, "disks": {"scsi1": {"storage": "tank", "size": "1G"}}}
    assert list_problems(site, monkeypatch, vm=[added], replication_job=[JOB]) == []


def test_replication_of_a_new_guest_outside_of_zfs(site, monkeypatch):
    (problem,) = list_problems(site, monkeypatch, vm=[vm("local")], replication_job=[JOB])
    assert problem.startswith("replication_job[101-0]: scsi0 of guest 101 is on local.")


@pytest.mark.parametrize("node", ["pve1", None])
def test_replication_to_the_node_of_a_new_guest(site, monkeypatch, node):
    guest = {key: value for key, value in vm("tank", node=node).items() if value}
    problems = list_problems(site, monkeypatch, vm=[guest], replication_job=[{**JOB, "target": "pve1"}])
    assert problems == ["replication_job[101-0].target: the new guest 101 would be on pve1. Give it another node"]


@pytest.mark.parametrize(
    ("setting", "reason"), [({"nodes": "pve1"}, "not available on pve3"), ({"disable": 1}, "disabled")]
)
@pytest.mark.parametrize("exists", [False, True])
def test_storage_that_the_node_lacks(site, monkeypatch, exists, setting, reason):
    if exists:
        site.add_vm(101, "web", "nas")
    site.call("PUT", "/storage/tank", **setting)
    guest = vm("tank", disks={"scsi1": {"storage": "tank", "size": "1G"}})
    (problem,) = list_problems(site, monkeypatch, vm=[guest])
    assert problem.startswith(f"vm[101].disks.scsi1.storage: storage tank is {reason}.")
    assert (site.module(VirtualMachine, config=[guest])["failed"], site.writes) == (True, [])


def test_storage_that_the_same_run_extends_to_the_node(site, monkeypatch):
    site.call("PUT", "/storage/tank", nodes="pve1")
    storage = {"storage": "tank", "nodes": ["pve1", "pve3"]}
    assert list_problems(site, monkeypatch, storage=[storage], vm=[vm("tank")]) == []


def test_planned_containers_count_for_the_nodes_of_vms(site, monkeypatch):
    site.call("PUT", "/storage/local", content="images,rootdir,vztmpl")
    folder = site.root / "var/lib/vz/template/cache"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "debian.tar.zst").touch()
    container = {"vmid": 100, "node": "pve1", "memory": 1024, "ostemplate": "local:vztmpl/debian.tar.zst"}
    container["rootfs"] = {"storage": "nas", "size": "1G"}
    lines = plan(site, monkeypatch, container=[container], vm=[{"vmid": 101, "memory": 512}])
    assert "on pve2" in str(lines[-1])
