# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each check of guests, on a literal plan and a literal cluster: one case that it reports, and one that it accepts."""

import importlib
import pkgutil
from dataclasses import replace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.config import Section
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import CONTAINER, VM, Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.options import parse_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import checks
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.checks import (
    addresses,
    boot_order,
    clones,
    cloud_init,
    containers,
    hardware,
    imports,
    items,
    locks,
    moves,
    new_guests,
    passwords,
    removal,
    settings,
    storage_names,
    stray_volumes,
    unused_options,
    volumes,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.planning.clone_route import CloneRoute
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.planning.plan import CloneSource, GuestPlan
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.reading.settings import GuestState
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_view import view_of

WEB = Guest("100", VM, "pve1", "web")
BASE = Guest("900", VM, "pve1", "base", is_template=True)
ANSWERS = {
    "resources": [
        {"type": "node", "node": "pve1", "status": "online"},
        {"type": "node", "node": "pve2", "status": "online"},
        {"type": "node", "node": "pve3", "status": "offline"},
        {"type": "qemu", "node": "pve1", "vmid": 100, "name": "web", "tags": "back-to-pve2"},
        {"type": "qemu", "node": "pve1", "vmid": 900, "name": "base", "template": 1},
        {
            "type": "storage",
            "node": "pve1",
            "storage": "tank",
            "plugintype": "zfspool",
            "content": "images",
            "status": "available",
        },
    ],
    "/storage": [
        {"storage": "lvm", "type": "lvm", "content": "images"},
        {"storage": "tank", "type": "zfspool", "content": "images", "nodes": "pve1"},
        {"storage": "nas", "type": "nfs", "content": "images", "shared": 1},
    ],
    "/pools": [{"poolid": "prod"}],
    "/cluster/options": {"next-id": {"enforce": 1, "upper": 600}},
    "/cluster/replication": [],
    f"{WEB.path}/config": {"name": "web", "net0": "bridge=vmbr0", "ipconfig0": "ip=192.0.2.10/24"},
    f"{WEB.path}/pending": [{"key": "scsi0", "value": "tank:vm-100-disk-0"}],
    f"{WEB.path}/snapshot": [],
    f"{BASE.path}/feature": {"hasFeature": 1},
    f"{BASE.path}/status/current": {"status": "stopped"},
    "/nodes/pve1/version": {"version": "9.3.1"},
    "/nodes/pve1/capabilities/qemu/cpu": [{"name": "x86-64-v3"}, {"name": "EPYC"}],
    "/nodes/pve2/version": {"version": "9.2.11"},
    "/nodes/pve1/storage/esxi/import-metadata?volume=on.vmx": {"warnings": [{"type": "guest-is-running"}]},
    "/nodes/pve1/storage/esxi/import-metadata": {},
    "/nodes/pve1/storage/local/content?content=iso": [{"volid": "local:iso/debian.iso"}],
    "/nodes/pve1/storage/tank/content?content=images": [{"volid": "tank:vm-110-disk-0", "vmid": 110}],
    "/nodes/pve1/storage/tank/content?": [{"volid": "tank:base-100-disk-0/vm-101-disk-0", "vmid": 101}],
}
FILES = {WEB.config_file: "cipassword: swordfish\n", "/etc/subuid": "root:100000:65536\n"}
VIEW = view_of(ANSWERS, FILES, version=(9, 3, 1))
DRIVE = {"media": "cloudinit", "storage": "tank"}
ON_TANK = {"disks": {"scsi0": {"storage": "tank"}}}
ON_NAS = {"disks": {"scsi0": {"storage": "nas"}}}
TEMPLATE = {"node": "pve1", "template": True}


def new(vmid="110", kind=VM, **values):
    options = parse_options({"node": "pve1", **values})
    return GuestPlan(vmid, kind, wanted=options, after=options, to_set=options, changed=options.stated)


def update(before, to_set, kind=VM, **state):
    existing = GuestState(**{"node": "pve1", **state})
    given, after = parse_options(to_set), parse_options(before | to_set)
    return GuestPlan("100", kind, "update", "", given, parse_options(before), after, given, given.stated, existing)


def delete(volume):
    return replace(update({}, {}, devices=Section({"scsi0": volume})), action="delete")


def clone(source, **values):
    plan = new(clone=900, **values)
    return replace(plan, source=CloneSource("900", parse_options(TEMPLATE | source)), before=parse_options(source))


def with_address(address):
    return new(networks={"net0": {"bridge": "vmbr0"}}, ipconfig={"ipconfig0": {"ip": address}})


def route(source):
    return CloneRoute(VM, parse_options(TEMPLATE | source), parse_options({"clone": 900, "node": "pve2"}), VIEW)


# The check, its arguments after the view, a plan that it reports, the words of that finding, and a plan that it accepts
CASES = [
    (
        addresses.check_addresses,
        [()],
        [with_address("192.0.2.10/24")],
        "of guest 100 (web)",
        [with_address("192.0.2.11/24")],
    ),
    (
        boot_order.check_boot_order,
        [],
        new(boot=["scsi1"], **ON_TANK),
        "no device scsi1",
        new(boot=["scsi0"], **ON_TANK),
    ),
    (clones.check_clone, [["900"]], clone(ON_NAS), "needs its source", clone(ON_NAS, full=True)),
    (clones.check_target_version, [], new(clone=900, node="pve2"), "erase the identity", new(clone=900)),
    (clones.check_source_vmid, [["120"]], new(clone=901), "no VM `901`", new(clone=120)),
    (clones.check_source_name, [[]], new(clone="bsae"), "no VM template `bsae`", new(clone=900)),
    (cloud_init.check_cloud_init, [], new(ciuser="a"), "no cloud-init drive", new(ciuser="a", disks={"scsi30": DRIVE})),
    (
        cloud_init.check_instance_id,
        [],
        update({"disks": {"scsi30": DRIVE}}, {"ciuser": "a"}),
        "regenerate the SSH host keys",
        update({"disks": {"scsi30": DRIVE}}, {"cores": 2}),
    ),
    (
        cloud_init.check_drive_bus,
        [],
        new(machine="q35", disks={"ide2": DRIVE}),
        "no driver",
        new(disks={"ide2": DRIVE}),
    ),
    (
        containers.check_required_options,
        [],
        new(kind=CONTAINER),
        "ostemplate: required",
        new(kind=CONTAINER, clone=900),
    ),
    (
        containers.check_lxc_lines,
        [],
        update({}, {"lxc": ["lxc.cap.drop: a"]}, CONTAINER, running=True),
        "after a restart",
        update({}, {"lxc": ["lxc.cap.drop: a"]}, CONTAINER),
    ),
    (
        containers.check_id_ranges,
        [],
        new(lxc=["lxc.idmap: u 0 1000 1"]),
        "/etc/subuid lacks",
        new(lxc=["lxc.idmap: u 0 100000 9"]),
    ),
    (
        hardware.check_hardware,
        [],
        update({"balloon": 2048}, {"memory": 1024}),
        "less than balloon",
        update({}, {"memory": 1024}),
    ),
    (
        imports.check_imported_vm,
        [],
        new(source={"volume": "esxi:on.vmx"}),
        "is running",
        new(source={"volume": "esxi:off.vmx"}),
    ),
    (
        imports.check_imported_disks,
        [],
        new(disks={"scsi0": {"import_from": "local:iso/a.img"}}),
        "no volume of the type iso",
        new(disks={"scsi0": {"import_from": "local:import/a.qcow2"}}),
    ),
    (moves.check_moves, [], update(ON_TANK, ON_NAS, pending=["scsi0"]), "pending change", update(ON_TANK, ON_NAS)),
    (
        moves.check_originals,
        [],
        update(ON_TANK, ON_NAS, devices=Section({"scsi0": "tank:vm-100-disk-0"})),
        "tank:vm-100-disk-0 stays as an unused disk",
        update(ON_NAS, ON_TANK, devices=Section({"scsi0": "nas:100/vm-100-disk-0.raw"})),
    ),
    (new_guests.check_namesakes, [()], [new(name="web", unique_name=True)], "already exists", [new(name="web")]),
    (new_guests.check_vmid_range, [], new("666"), "next-id only allows new VMIDs from 100 to 599", new()),
    (new_guests.check_free_vmid, [], new("100"), "already used by the VM web", new()),
    (
        new_guests.check_files,
        [],
        new(disks={"ide2": {"file": "local:iso/debain.iso"}}),
        "did you mean `local:iso/debian.iso`",
        new(disks={"ide2": {"file": "local:iso/debian.iso"}}),
    ),
    (passwords.check_password_hash, [], update({}, {"cipassword": "$y$a$b"}), "kind of hash", new(cipassword="$y$a$b")),
    (
        passwords.check_stored_password,
        [],
        update({}, {}, has_password=True),
        "stored in clear",
        update({"ostype": "win11"}, {}, has_password=True),
    ),
    (
        removal.check_linked_clones,
        [()],
        delete("tank:base-100-disk-0"),
        "use its volumes: 101",
        delete("tank:vm-100-disk-0"),
    ),
    (
        removal.check_shared_volumes,
        [],
        [delete(""), new(disks={"scsi1": {"source": "tank:vm-100-disk-0"}})],
        "would destroy tank:vm-100-disk-0, which VM 110 uses as scsi1",
        [delete(""), new(**ON_TANK)],
    ),
    (
        settings.check_name,
        [],
        update({"name": "a"}, {"name": "b"}),
        "set rename",
        update({"name": "a"}, {"name": "b", "rename": True}),
    ),
    (hardware.check_cpu_type, [], new(cpu="x86_64-v3"), "did you mean `x86-64-v3`", new(cpu="EPYC,flags=+aes")),
    (
        settings.check_firmware,
        [],
        new(bios="ovmf"),
        "EFI settings are lost",
        new(bios="ovmf", efidisk={"storage": "tank"}),
    ),
    (
        settings.check_unreadable_slots,
        [],
        update({}, ON_TANK, omitted={"scsi0": "garbage"}),
        "cannot be read: garbage",
        update({}, ON_TANK, omitted={"scsi1": "garbage"}),
    ),
    (settings.check_pool, [], new(pool="prdo"), "no pool `prdo`", new(pool="prod")),
    (
        storage_names.check_storage_names,
        [],
        new(storage="tnak"),
        "Storages that take VMs: lvm, nas, tank",
        new(**ON_TANK),
    ),
    (
        storage_names.check_added_volumes,
        [],
        clone(ON_NAS, disks={"scsi1": {"storage": "gone"}}, create_only=["disks.scsi1.storage"]),
        "no storage `gone`",
        clone(ON_NAS, disks={"scsi0": {"storage": "gone"}}, create_only=["disks.scsi0.storage"]),
    ),
    (storage_names.check_storages_on_debian, [], new(**ON_TANK), "take VMs: local", new(storage="local")),
    (stray_volumes.check_stray_volumes, [()], new(**ON_TANK), "tank:vm-110-disk-0 on pve1", new("111", **ON_TANK)),
    (unused_options.check_unused_options, [], new(full=True), "not a clone", new(full=True, clone=900)),
    (
        volumes.check_volumes,
        [],
        new(disks={"scsi0": {"storage": "lvm", "format": "qcow2"}}),
        "lvm (lvm) cannot hold qcow2",
        new(disks={"scsi0": {"storage": "nas", "format": "qcow2"}}),
    ),
]


@pytest.mark.parametrize(("check", "more", "faulty", "words", "sound"), CASES, ids=[case[0].__name__ for case in CASES])
def test_check(check, more, faulty, words, sound):
    assert words in "; ".join(map(str, check(faulty, VIEW, *more)))
    assert list(check(sound, VIEW, *more)) == []


def locked(lock, tasks=(), elsewhere=()):
    resources = [{**row, "lock": lock} if "vmid" in row else row for row in ANSWERS["resources"]]
    answers = {f"{guest.path}/config": {"lock": lock} for guest in (WEB, BASE)}
    answers |= {"resources": resources, "/nodes/pve1/tasks": list(tasks), "/cluster/tasks": list(elsewhere)}
    return view_of(ANSWERS | answers)


@pytest.mark.parametrize("lock", ["backup", "clone", "create", "migrate", "rollback", "snapshot", "snapshot-delete"])
def test_lock_without_a_task_is_refused(lock):
    view = locked(lock, [{"type": "qmstart", "id": "7", "node": "pve1"}] * (lock != "backup"))
    (refusal,) = locks.check_lock(update({}, {"cores": 2}, lock=lock), view)
    assert (refusal.warning, refusal.hint) == (False, "Remove the lock with 'qm unlock 100'")
    (refusal,) = locks.check_source_lock(clone({}), view)
    assert (refusal.warning, refusal.path, refusal.hint) == (False, "clone", "Remove the lock with 'qm unlock 900'")


@pytest.mark.parametrize(
    ("lock", "tasks", "elsewhere"),
    [
        ("snapshot", [{"type": "qmsnapshot", "id": "100", "node": "pve1"}], []),
        ("clone", [], [{"type": "qmclone", "id": "900", "node": "pve2"}]),
        ("migrate", [], [{"type": "qmigrate", "id": "100", "node": "pve2"}]),
    ],
)
def test_lock_of_a_running_task_only_warns(lock, tasks, elsewhere):
    (finding,) = locks.check_lock(update({}, {"cores": 2}, lock=lock), locked(lock, tasks, elsewhere))
    assert finding.warning


def test_changes_that_pass_a_lock():
    view = locked("suspended")
    assert list(locks.check_lock(update({}, {"running": True}, lock="suspended"), view)) == []
    assert list(locks.check_lock(update({}, {"pool": "prod"}, lock="snapshot"), locked("snapshot"))) == []
    (refusal,) = locks.check_lock(update({}, {"running": True, "cores": 2}, lock="suspended"), view)
    assert (refusal.warning, refusal.hint) == (False, "Resume it with 'qm start 100'")


def test_existing_guest_is_checked_for_the_images_that_it_gets():
    gone = {"disks": {"ide0": {"media": "cdrom", "file": "local:iso/gone.iso"}}}
    (refusal,) = new_guests.check_files(update({}, gone), VIEW)
    assert (refusal.path, refusal.absent) == ("disks.ide0.file", "volume local:iso/gone.iso")
    assert list(new_guests.check_files(update(gone, gone), VIEW)) == []


def test_added_volume_needs_the_content_type():
    plan = update({}, {"mounts": {"mp0": {"storage": "nas", "mp": "/srv"}}}, CONTAINER)
    assert [one.problem for one in volumes.check_volumes(plan, VIEW)] == ["nas does not have the content type rootdir"]
    assert list(volumes.check_volumes(new(kind=CONTAINER, rootfs={"storage": "nas"}), VIEW))


def test_source_of_a_disk_is_no_volume():
    (refusal,) = volumes.check_volumes(update({}, {"disks": {"scsi5": {"source": "nas:102/vm-102-disk-0.raw"}}}), VIEW)
    assert str(refusal).startswith("disks.scsi5.source: existing volumes cannot be attached")
    assert list(volumes.check_volumes(update({}, {"disks": {"scsi5": {"source": "/dev/sdb"}}}), VIEW)) == []


def test_route_needs_the_storages_of_the_source_on_the_target():
    assert [finding.problem for finding in clones.check_route(route(ON_TANK))] == [
        "storage tank of its source is not available on pve2"
    ]
    assert list(clones.check_route(route(ON_NAS))) == []


def test_item_needs_no_cluster():
    faulty = {"cpu": "4", "template": True, "running": True}
    assert [one.path for one in items.check_item(VirtualMachine(), parse_options(faulty), faulty)] == ["running", "cpu"]


def test_every_check_has_a_case():
    names = set()
    for module in pkgutil.iter_modules(checks.__path__):
        names.update(dir(importlib.import_module(f"{checks.__name__}.{module.name}")))
    tested = {case[0].__name__ for case in CASES} | {"check_route", "check_item", "check_ha_state"}
    # these ask other modules of the same call: test_unfit_sources.py and test_firewall_effect.py
    tested |= {"check_images", "check_firewall"}
    # test_guest_values.py, and the tests of locks above
    tested |= {"check_values", "check_lock", "check_source_lock"}
    # this one asks the backup storages: test_lost_guests.py
    tested.add("check_lost_guests")
    # this one asks the record of a recovery: test_node_recover_migrations.py
    tested.add("check_rebalancing")
    # these ask the node: test_pci_devices.py and test_release_9_3.py. The balloon is in test_aging_settings.py
    tested |= {"check_devices", "check_host_tunnel", "check_balloon"}
    assert {name for name in names if name.startswith("check_")} == tested


def test_view_without_a_guest_frees_its_vmid():
    assert list(new_guests.check_free_vmid(new("100"), VIEW.without(["100"]))) == []
