# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that defeat each other, with what exists on the stand-in. pve3 is offline."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.datacenter import DatacenterOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.relations import cluster_state as live
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import FILES, fixture_api  # noqa: F401

STORAGES = """
dir: backup\n\tpath /srv/b\n\tcontent backup\n\tprune-backups keep-last=3\n\tmax-protected-backups 4\n
dir: alias\n\tpath /srv/b\n\tcontent backup\n
dir: other\n\tpath /srv/o\n\tcontent backup\n
dir: usb\n\tpath /srv/u\n\tcontent backup\n\tnodes pve1\n
rbd: ceph\n\tcontent images\n
lvm: san\n\tvgname san\n\tshared 1\n\tnodes pve1,pve2\n
lvmthin: local-lvm\n\tvgname pve\n\tthinpool data
"""
TO_BOTH = "local: 150-0\n\ttarget pve2\n\nlocal: 150-1\n\ttarget pve3\n"
TO_PVE2 = TO_BOTH.partition("\n\n")[0] + "\n"


@pytest.fixture(autouse=True)
def _site(api):
    api.write("storage.cfg", FILES["storage.cfg"] + STORAGES)
    api.write(
        "mapping/pci.cfg", "gpu\n" + "".join(f"\tmap id=8086:1234,node=pve{n},path=0000:01:00\n" for n in (1, 2, 3))
    )
    card = api.root / "sys/bus/pci/devices/0000:01:00.0"
    card.mkdir(parents=True)
    (card / "vendor").write_text("0x8086\n")
    (card / "device").write_text("0x1234\n")
    api.write("user.cfg", "pool:web::110::\npool:dns::120::\n")
    (api.root / "etc/network").mkdir(exist_ok=True)
    (api.root / "etc/network/interfaces").write_text(
        "iface eno1 inet manual\n\nauto vmbr0\niface vmbr0 inet manual\n\tbridge-ports eno1\n\tbridge-vlan-aware yes\n"
        "\tbridge-vids 5 30-39\n\nauto vmbr1\niface vmbr1 inet manual\n\tbridge-ports none\n"
    )


def assert_warns(result, text):
    """An empty text stands for no warning."""
    assert not result["failed"], result["msg"]
    assert [text in one for one in result["warnings"]] == [True] * bool(text), result["warnings"]


def plan(api, monkeypatch, *steps, **options):
    def start(connect):
        monkeypatch.setattr(batch.Connections, "client", lambda self, _runner: connect(self.module))
        planned_changes.main()

    result = api.run(start, steps=[{"step": "any", "modules": one} for one in steps], host="pve1", **options)
    assert {one["kind"] for one in result["planned"]} == {"change"}, result["planned"]
    return result


@pytest.mark.parametrize(
    ("config", "jobs", "text"),
    [
        ("scsi0: ceph:vm-150-disk-0\ntpmstate0: local-lvm:vm-150-disk-1", "", "lacks tpmstate0 on local-lvm"),
        ("ide2: local:iso/a.iso,media=cdrom", "", "lacks ide2 on local"),
        ("ide0: none,media=cdrom\nide2: tank:vm-150-cloudinit,media=cdrom\nunused0: tank:vm-150-disk-0", "", ""),
        ("scsi0: tank:vm-150-disk-0", "", "lacks scsi0 on tank"),
        ("scsi0: tank:vm-150-disk-0", TO_BOTH, ""),
        ("scsi0: tank:vm-150-disk-0", TO_PVE2, "on pve3, where it has no replica"),
        ("scsi0: tank:vm-150-disk-0", TO_PVE2 + "\tdisable 1\n", "lacks scsi0 on tank"),
        ("scsi0: tank:vm-150-disk-0,replicate=0", TO_BOTH, "lacks scsi0 on tank"),
        ("scsi0: san:vm-150-disk-0", "", "on pve3, where its storage san is not available"),
        ("scsi1: /dev/sdb\nhostpci0: 01:00.0\nhostpci1: mapping=gpu\nusb0: spice", "", "node: scsi1, hostpci0."),
    ],
)
def test_what_an_ha_guest_lacks_elsewhere(api, config, jobs, text):
    api.write("nodes/pve1/qemu-server/150.conf", config + "\n")
    api.write("replication.cfg", jobs)
    # the jobs have run
    api.write(".members", api.read(".members").replace('"online": 0', '"online": 1'))
    api.call("GET", "/nodes/pve1/replication")
    assert_warns(api.module(HaResource, config=[{"sid": "vm:150"}], check=True), text)
    assert_warns(api.module(HaResource, config=[{"sid": "vm:150", "state": "ignored"}], check=True), "")


def test_a_guest_on_an_offline_node_does_not_hide_the_others(api):
    api.write("nodes/pve3/qemu-server/150.conf", "scsi0: tank:vm-150-disk-0\n")
    assert_warns(api.module(HaResource, config=[{"sid": "vm:150"}, {"sid": "ct:120"}]), "rootfs on tank")


def test_a_refused_reading_does_not_fail_the_run(api):
    send = api.send

    def refusing(method, path, params, timeout):
        if path == "/storage":
            raise ApiError(403, method, path, "Permission check failed")
        return send(method, path, params, timeout)

    api.send = refusing
    assert_warns(api.module(HaResource, config=[{"sid": "ct:120"}]), "")
    assert api.writes == [("POST", "/cluster/ha/resources", {"sid": "ct:120"})]


def test_the_plan_sees_new_guests_jobs_and_rules(api, monkeypatch):
    new = {"vm": {"config": [{"vmid": 150, "node": "pve1", "disks": {"scsi0": {"storage": "tank", "size": "1G"}}}]}}
    job = {"replication_job": {"config": [{"id": "150-0", "type": "local", "target": "pve2"}]}}
    guests = {"guests": [{"sid": "vm:150"}]}
    pinned = {"placement": [{"name": "pair", "how": "pin", "guests": ["vm:150"], "nodes": ["pve1:2", "pve2"]}]}
    assert_warns(plan(api, monkeypatch, new, {"ha": guests}), "lacks scsi0 on tank")
    result = plan(api, monkeypatch, new | job, {"ha": guests})
    assert_warns(result, "")
    assert "auto-pin-vm-150" in result["planned"][-1]["change"]
    assert_warns(plan(api, monkeypatch, new | job, {"ha": guests | pinned}), "")


@pytest.mark.parametrize(
    ("disk", "text"),
    [
        ("local-lvm:vm-150-disk-1", "only ZFS can be replicated: scsi1 on local-lvm"),
        ("local-lvm:vm-150-disk-1,replicate=0", ""),
        ("fast:vm-150-disk-1", "pve2 lacks the storage of scsi1 on fast"),
    ],
)
def test_a_later_disk_stops_the_replication(api, disk, text):
    api.write("nodes/pve1/qemu-server/150.conf", f"scsi0: tank:vm-150-disk-0\nscsi1: {disk}\n")
    api.write("replication.cfg", TO_PVE2)
    assert_warns(api.module(ReplicationJob, config=[{"id": "150-0"}]), text)


@pytest.mark.parametrize(("target", "is_refused"), [("pve2", True), ("pve22", False)])
def test_new_job_to_a_node_without_the_storage_is_refused(api, target, is_refused):
    api.write("nodes/pve1/qemu-server/150.conf", "scsi0: fast:vm-150-disk-0\n")
    result = api.module(ReplicationJob, config=[{"id": "150-0", "type": "local", "target": target}])
    assert (result["failed"], api.writes) == (True, [])
    assert (f"{target} lacks the storage of scsi0 on fast" in result["msg"]) == is_refused


@pytest.mark.parametrize(
    ("network", "text"),
    [
        ({"tag": 40}, "config[110].networks.net0: vmbr0 on pve1 does not carry VLAN 40,"),
        ({"trunks": ["5", "38-42"]}, "does not carry VLAN 40-42,"),
        ({"tag": "39"}, ""),
        ({"tag": 1}, ""),
        ({"bridge": "vmbr1", "trunks": ["5"]}, "vmbr1 on pve1 is not VLAN-aware"),
    ],
)
def test_a_vlan_against_the_existing_bridge(api, network, text):
    config = [{"vmid": 110, "networks": {"net0": {"bridge": "vmbr0", **network}}}]
    for check in (True, False):
        assert_warns(api.module(VirtualMachine, config=config, check=check), text)


def test_the_plan_leaves_a_declared_bridge_to_the_validation(api, monkeypatch):
    guest = {"vm": {"config": [{"vmid": 110, "networks": {"net0": {"bridge": "vmbr0", "tag": 40}}}]}}
    assert_warns(plan(api, monkeypatch, guest), "VLAN 40")
    declared = {"interfaces": {"vmbr0": {"bridge_vids": 40}}}
    assert_warns(plan(api, monkeypatch, guest, nodes={"pve1": declared, "pve2": declared}), "")


@pytest.mark.parametrize(
    ("state", "text"), [("merged", "migration: given as a whole, so it loses network"), ("replaced", "")]
)
def test_a_dict_that_drops_a_key(api, state, text):
    api.write("datacenter.cfg", "migration: secure,network=198.51.100.0/24\n")
    assert_warns(api.module(DatacenterOptions, config={"migration": {"type": "insecure"}}, state=state), text)
    assert api.writes == [("PUT", "/cluster/options", {"migration": "type=insecure"})]


@pytest.mark.parametrize(("status", "attempts"), [(595, 1), (403, 2)])
def test_a_node_whose_api_is_down_is_asked_once(api, monkeypatch, status, attempts):
    send, asked = api.send, []

    def failing(method, path, params, timeout):
        if path.endswith("/config"):
            asked.append(path)
            raise ApiError(status, method, path, "refused")
        return send(method, path, params, timeout)

    api.send = failing
    monkeypatch.setattr(live, "_PATIENCE", 0)
    assert_warns(api.module(HaResource, config=[{"sid": "vm:110"}, {"sid": "ct:120"}], check=True), "")
    assert len(asked) == attempts
