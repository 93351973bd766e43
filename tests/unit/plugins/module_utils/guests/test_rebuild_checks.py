# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of a rebuild, on a literal old guest and a literal cluster."""

from dataclasses import replace

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.changes import Present, Wanted
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.cluster_view import ClusterView, Listing
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.guest import VM, Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.options import GuestOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.storages import (
    FreeSpace,
    NodeStorage,
    Storage,
    StoredVolume,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.planning.plan import GuestPlan
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.rebuild import (
    guards,
    new_volumes,
    supplies,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.rebuild.attachments import Ties
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.rebuild.journal import Entry, Rebuild

GIB = 2**30
VOLUME = "lvm:vm-100-disk-0"
OTHER = Guest("101", VM, "pve1", "db")
OLD = Present("100", None, {"name": "web", "networks": {"net0": {"bridge": "vmbr0"}}}, {"location": "pve1"})
VIEW = ClusterView(
    guests={"101": OTHER},
    storages={"lvm": Storage("lvm", {"type": "lvm"})},
    enabled_storages={"pve1": {"lvm": NodeStorage("pve1", "lvm", content=("images",), total=9 * GIB, free=GIB)}},
    listings={Listing("pve1", "lvm", vmid="100"): [StoredVolume(VOLUME, size=4 * GIB)]},
    volumes={("pve1", "local:import/os.qcow2"): StoredVolume("local:import/os.qcow2", size=2 * GIB)},
    path_errors={("pve1", "/dev/gone"): "No such file"},
    mappings={("pve1", "pci"): ["gpu"]},
    files={OTHER.config_file: f"scsi1: {VOLUME}\n"},
)


def rebuild(**values):
    entry = Entry("qemu", "web", "pve1", True, False, [], Ties(), 1, 1)
    return Rebuild(Wanted("100", "", None, {"node": "pve1", **values}), entry, OLD, volumes=[VOLUME])


def plan(**values):
    return GuestPlan("100", VM, wanted=rebuild(**values).wanted)


def said(findings):
    return "; ".join(map(str, findings))


def test_old_guest_needs_its_confirmation():
    assert f"{VOLUME} would be lost" in said(guards.check_old_guest(rebuild(), OLD, []))
    assert said(guards.check_old_guest(rebuild(), OLD, ["100 web"])) == ""


def test_new_guest_needs_a_source():
    assert "would be empty" in said(guards.check_source(rebuild()))
    assert said(guards.check_source(rebuild(clone=900))) == ""


def test_linked_clones_have_to_be_rebuilt_too():
    template = replace(rebuild(), clones=["101"])
    assert "has linked clones: 101" in said(guards.check_dependents(template, VIEW, [], []))
    assert said(guards.check_dependents(template, VIEW, ["101"], [])) == ""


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


def test_node_has_the_snippets_paths_and_mappings():
    guest = rebuild(
        hookscript="local:snippets/up.pl", pci={"hostpci0": {"mapping": "gpu"}, "hostpci1": {"mapping": "nic"}}
    )
    assert "no snippet `up.pl`" in said(supplies.check_snippets(guest.wanted, VIEW))
    assert [finding.path for finding in supplies.check_mappings(guest.wanted, VIEW)] == ["pci.hostpci1.mapping"]
    disks = {"scsi1": {"source": "/dev/gone"}, "scsi2": {"source": "/dev/there"}}
    assert said(supplies.check_paths(plan(disks=disks), VIEW)) == "disks.scsi1: No such file"
