# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of a rebuild, on a literal old guest and a literal cluster."""

from dataclasses import replace

from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.replication.copies import Replica
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Present, Wanted
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import VM, Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.options import GuestOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.storages import FreeSpace
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.planning.plan import GuestPlan
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.rebuild import guards, new_volumes, supplies
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.rebuild.attachments import Ties
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.rebuild.journal import Entry, Rebuild
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.replication import Job
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_view import view_of

GIB = 2**30
VOLUME = "lvm:vm-100-disk-0"
OTHER = Guest("101", VM, "pve1", "db")
OLD = Present("100", None, {"name": "web", "networks": {"net0": {"bridge": "vmbr0"}}}, {"location": "pve1"})
ANSWERS = {
    "resources": [{"type": "qemu", "node": "pve1", "vmid": 101, "name": "db"}],
    "/storage": [{"storage": "lvm", "type": "lvm"}],
    "/cluster/mapping/pci": [{"id": "gpu", "map": ["node=pve1,path=0000:01:00"]}],
    "/nodes/pve1/network": [],
    "/nodes/pve1/storage": [{"storage": "lvm", "content": "images", "active": 1, "total": 9 * GIB, "avail": GIB}],
    "/nodes/pve1/storage/lvm/content?vmid=100": [{"volid": VOLUME, "size": 4 * GIB}],
    "/nodes/pve1/storage/local/content": [],
    "/nodes/pve1/storage/local/content/local:import/os.qcow2": {"size": 2 * GIB},
}
VIEW = view_of(ANSWERS, {OTHER.config_file: f"scsi1: {VOLUME}\n"})


def rebuild(**values):
    entry = Entry("qemu", "web", "pve1", True, False, [], Ties(), 1, 1)
    return Rebuild(Wanted("100", "", None, {"node": "pve1", **values}), entry, OLD, volumes=[VOLUME])


def plan(**values):
    return GuestPlan("100", VM, wanted=rebuild(**values).wanted)


def said(findings):
    return "; ".join(map(str, findings))


def test_old_guest_needs_its_confirmation():
    assert f"{VOLUME} would be lost" in said(guards.check_old_guest(rebuild(), OLD, [], VIEW))
    assert said(guards.check_old_guest(rebuild(), OLD, ["100 web"], VIEW)) == ""


def test_new_guest_needs_a_source():
    assert "would be empty" in said(guards.check_source(rebuild()))
    assert said(guards.check_source(rebuild(clone=900))) == ""


def test_guest_is_not_rebuilt_from_itself():
    assert "would destroy its own source" in said(guards.check_source(rebuild(clone=100)))


def test_guest_is_not_destroyed_if_its_vmid_cannot_be_used_again(monkeypatch):
    monkeypatch.setattr(guards.NewVmids, "read", lambda _view: guards.NewVmids(unique=True))
    assert "does not allow a VMID that was used before" in said(guards.check_dependents(rebuild(), VIEW, [], []))


def test_linked_clones_have_to_be_rebuilt_too():
    template = replace(rebuild(), clones=["101"])
    assert "has linked clones: 101" in said(guards.check_dependents(template, VIEW, [], []))
    assert said(guards.check_dependents(template, VIEW, ["101"], [])) == ""


def test_advice_names_the_loss_of_a_replica_that_may_be_the_last_copy():
    replica = Replica(Job.of({"id": "100-0", "target": "pve2"}), [VOLUME], "it may be the last copy", unique=True)
    (refusal,) = guards.check_dependents(rebuild(), VIEW, [], [replica])
    assert refusal.hint == f"If its data is no longer needed, run 'pvesm free {VOLUME}' on pve2"


def test_users_of_its_volumes():
    item = Wanted("102", "", None, {"disks": {"scsi0": {"import_from": VOLUME}}})
    assert f"would destroy {VOLUME}" in said(guards.check_listed_users(rebuild(), VIEW, [item]))
    assert "VM 101 db uses as scsi1" in said(guards.check_existing_users(rebuild(), VIEW))
    assert said(guards.check_existing_users(rebuild(), VIEW.without(["101"]))) == ""


def test_new_volumes_fit_their_image_and_their_storage():
    def check(size):
        disks = {"scsi0": {"storage": "lvm", "size": size, "import_from": "local:import/os.qcow2"}}
        volumes = new_volumes.list_new_volumes(plan(disks=disks), GuestOptions(), VIEW)
        return said(
            [*new_volumes.check_sizes(volumes), *new_volumes.check_storages(rebuild(), volumes, VIEW, FreeSpace())]
        )

    assert "less than the 2G of its source" in check("1G")
    assert check("5G") == ""
    assert "without the old volumes" in check("6G")


def test_only_a_new_bridge_has_to_exist():
    def check(bridge):
        return said(
            supplies.check_bridges(rebuild(), plan(networks={"net0": {"bridge": bridge}}), GuestOptions(), VIEW)
        )

    assert ("no bridge `vmbr9`" in check("vmbr9"), check("vmbr0")) == (True, "")


def test_node_has_the_snippets_paths_and_mappings(monkeypatch):
    def stat(_files, _node, _script, path):
        if path == "/dev/gone":
            raise ProxmoxError("No such file.")

    monkeypatch.setattr(supplies.NodeFiles, "work", stat)
    guest = rebuild(
        hookscript="local:snippets/up.pl", pci={"hostpci0": {"mapping": "gpu"}, "hostpci1": {"mapping": "nic"}}
    )
    assert "no snippet `up.pl`" in said(supplies.check_snippets(guest.wanted, VIEW))
    assert [finding.path for finding in supplies.check_mappings(guest.wanted, VIEW)] == ["pci.hostpci1.mapping"]
    disks = {"scsi1": {"source": "/dev/gone"}, "scsi2": {"source": "/dev/there"}}
    assert said(supplies.check_paths(plan(disks=disks), VIEW)) == "disks.scsi1: No such file"
