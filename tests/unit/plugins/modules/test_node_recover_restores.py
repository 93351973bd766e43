# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The restore of a recovery gives each slot its own data, and frees nothing that has survived."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.restorer import Restorer
from pvestandin.storage import space, volumes

from .lost_node import HOUR, LossSite, fixture_site  # noqa: F401
from .test_node_recover_twice import damage_backup

SMALL, LARGE = "local:0.001", "local:0.002"
SHARED = "nas:103/vm-103-disk-0.raw"


def file_of(site, slot, vmid=103):
    with site.on(site.node_of(vmid)):
        return volumes.file(site.config(vmid)[slot].partition(",")[0])


def stamp(site, slot, text):
    with file_of(site, slot).open("r+b") as disk:
        disk.write(text.encode().ljust(510) + b"\x55\xaa")


def read_stamps(site, *slots):
    return [file_of(site, slot).read_bytes()[:510].decode().strip() for slot in slots]


def edit_config(site, *replacements):
    """All at once."""
    file, swaps = site.pve / f"nodes/{site.node_of(103)}/qemu-server/103.conf", dict(replacements)
    lines = (line.partition(":") for line in file.read_text().splitlines())
    file.write_text("".join(f"{swaps.get(key, key)}{colon}{value}\n" for key, colon, value in lines))


def with_surviving_disk(site):
    site.add_vm(103, "wiki", "nas", efidisk0="tank:1", bios="ovmf")
    stamp(site, "scsi0", "yesterday")
    site.back_up(103)
    stamp(site, "scsi0", "today")
    site.kill("pve3")


def hide_storage(site, monkeypatch, how):
    """Only while the restore notes which volumes the VMID has."""

    def send(method, path, params, timeout):
        answer = real_send(method, path, params, timeout)
        if how == "inactive" and path.endswith("/storage") and path.startswith("/nodes"):
            return [{**row, "active": int(row["storage"] != "nas")} for row in answer]
        return [] if how == "empty" and path.endswith("/nas/content") else answer

    def entry(*arguments, **options):
        with monkeypatch.context() as meanwhile:
            meanwhile.setattr(site, "send", send)
            return real_entry(*arguments, **options)

    real_send, real_entry = site.send, Restorer.entry
    monkeypatch.setattr(Restorer, "entry", entry)


@pytest.mark.parametrize("how", ["inactive", "empty"])
def test_failed_restore_keeps_the_surviving_disk(site, monkeypatch, how):
    with_surviving_disk(site)
    (backup,) = site.base.glob("backup/dump/*.vma")
    whole = backup.read_bytes()
    damage_backup(site)
    with monkeypatch.context() as failing:
        hide_storage(site, failing, how)
        assert "VM 103 wiki is not back" in site.recover()["msg"]
    backup.write_bytes(whole)
    assert "The older scsi0 of the backup becomes an unused volume" in site.recover()["guests"][0]["text"]
    assert read_stamps(site, "scsi0") == ["today"]


def test_failed_restore_of_a_lost_guest_frees_nothing_on_a_storage_that_was_inactive(site, monkeypatch):
    site.add_vm(103, "wiki", "nas", node="pve1", start=False)
    site.back_up(103)
    disk = file_of(site, "scsi0")
    (site.pve / "nodes/pve1/qemu-server/103.conf").unlink()
    damage_backup(site)
    hide_storage(site, monkeypatch, "inactive")
    result = site.run(lambda connect: GuestRestore(connect).run(), guests=[{"vmid": 103}], allow_replace=["103"])
    assert "could not be restored" in result["msg"] and disk.exists()


def test_missing_shared_disk_is_not_called_its_own(site):
    with_surviving_disk(site)
    file_of(site, "scsi0").unlink()
    assert f"{SHARED} is missing on its storage" in site.recover()["msg"] and site.node_of(103) == "pve3"
    (guest,) = site.recover(guests=["103"])["guests"]
    assert "own disks" not in guest["text"] and read_stamps(site, "scsi0") == ["yesterday"]


def test_shared_disk_that_vanishes_after_the_plan_stops_the_restore(site, monkeypatch):
    def send(method, path, params, timeout):
        if path == "/nodes" and "103" in site.record().guests and site.record().guests["103"].outdated:
            disk.unlink(missing_ok=True)
        return real_send(method, path, params, timeout)

    with_surviving_disk(site)
    disk, real_send = file_of(site, "scsi0"), site.send
    monkeypatch.setattr(site, "send", send)
    assert f"does not have {SHARED}" in site.recover()["msg"] and site.node_of(103) == "pve3"


def test_vm_may_go_on_without_its_efi_disk_if_the_backup_does_not_fit(site):
    with_surviving_disk(site)
    site.write(space.FILE, json.dumps({"nas": 0}))
    guest = site.preview()[103]
    assert (guest["action"], guest["lost"]) == ("stay", ["efidisk0"]) and "cannot be restored" in guest["text"]
    assert site.recover(guests=["103"]).get("msg") is None
    assert site.runs(103) and "efidisk0" not in site.config(103) and read_stamps(site, "scsi0") == ["today"]


def test_vm_does_not_give_up_a_data_disk_for_lack_of_space(site):
    site.add_vm(103, "wiki", "nas", "tank")
    site.back_up(103)
    site.kill("pve3")
    site.write(space.FILE, json.dumps({"nas": 0}))
    assert site.recover(guests=["103"])["failed"] and site.node_of(103) == "pve3"


def with_stamped_disks(site, node="pve3", **disks):
    """Their volumes are numbered in this order."""
    site.add_vm(103, "wiki", start=False, node=node, bios="ovmf")
    for slot, volume in disks.items():
        site.call("PUT", f"/nodes/{node}/qemu/103/config", **{slot: volume})
        stamp(site, slot, slot)
    site.back_up(103)


def restore_in_place(site):
    (backup,) = site.call("GET", "/nodes/pve3/storage/backup/content")
    site.task("POST", "/nodes/pve3/qemu", vmid=103, archive=backup["volid"], force=1)


def migrate_live(site):
    site.task("POST", "/nodes/pve2/qemu/103/status/start")
    site.task("POST", "/nodes/pve2/qemu/103/migrate", target="pve3", online=1, **{"with-local-disks": 1})


@pytest.mark.parametrize(("renumber", "node"), [(restore_in_place, "pve3"), (migrate_live, "pve2")])
@pytest.mark.parametrize("second", ["efidisk0", "sata0"])
def test_renumbered_volumes_keep_their_slots(site, renumber, node, second):
    with_stamped_disks(site, node, **{"scsi0": LARGE, second: SMALL})
    renumber(site)
    assert "disk-1" in site.config(103)["scsi0"]
    site.kill("pve3")
    assert site.recover().get("msg") is None
    assert read_stamps(site, "scsi0", second) == ["scsi0", second]


def test_new_disk_that_has_taken_an_old_name_gets_no_old_data(site):
    with_stamped_disks(site, "pve2", scsi0=SMALL)
    site.call("PUT", "/nodes/pve2/qemu/103/config", sata0=LARGE)
    migrate_live(site)
    site.kill("pve3")
    assert site.recover(guests=["103"])["guests"][0]["lost"] == ["sata0"]
    assert read_stamps(site, "scsi0") == ["scsi0"]


def test_sizes_show_that_two_disks_have_changed_places(site):
    with_stamped_disks(site, scsi0=LARGE, scsi1=SMALL)
    edit_config(site, ("scsi0", "scsi1"), ("scsi1", "scsi0"))
    site.kill("pve3")
    assert site.recover().get("msg") is None
    assert read_stamps(site, "scsi0", "scsi1") == ["scsi1", "scsi0"]


def test_disk_that_has_moved_and_grown_is_found_by_its_name(site):
    with_stamped_disks(site, scsi0=SMALL)
    site.task("PUT", "/nodes/pve3/qemu/103/resize", disk="scsi0", size="+1M")
    edit_config(site, ("scsi0", "virtio0"))
    site.kill("pve3")
    assert site.recover().get("msg") is None and read_stamps(site, "virtio0") == ["scsi0"]


def test_guest_with_equal_disks_under_exchanged_names_has_to_be_named(site):
    with_stamped_disks(site, scsi1=SMALL, scsi0=SMALL)
    restore_in_place(site)
    site.kill("pve3")
    assert "scsi0, scsi1 may have changed places" in site.recover()["msg"] and site.node_of(103) == "pve3"
    site.recover(guests=["103"])
    assert read_stamps(site, "scsi0", "scsi1") == ["scsi0", "scsi1"]


def with_second_name_for_the_pool(site):
    site.write(
        "storage.cfg", site.read("storage.cfg") + "\nzfspool: tank-thin\n\tpool tank\n\tcontent images\n\tsparse 1\n"
    )


def list_under_both_names(site, monkeypatch):
    """ZFSPoolPlugin.pm lists the children of the pool, whichever storage has created them."""

    def send(method, path, params, timeout):
        rows = real_send(method, path.replace("/tank-thin/content", "/tank/content"), params, timeout)
        if path.endswith("/tank-thin/content"):
            return [{**row, "volid": row["volid"].replace("tank:", "tank-thin:")} for row in rows]
        return rows

    real_send = site.send
    with_second_name_for_the_pool(site)
    monkeypatch.setattr(site, "send", send)


def test_second_name_of_a_pool_only_sets_the_old_volume_aside(site, monkeypatch):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.kill("pve3")
    list_under_both_names(site, monkeypatch)
    assert site.recover()["kept"] == {} and site.volumes(site.node_of(103)) == ["tank:vm-103-disk-0"]
    site.set_offline()
    assert site.recover()["kept"] == {"pve3": site.volumes("pve3")} and "-kept-" in site.volumes("pve3")[0]


@pytest.mark.parametrize("settings", [{"disable": 1}, {"nodes": "pve3"}], ids=["disabled", "only on the lost node"])
def test_backup_on_a_closed_storage_is_a_doubt(site, settings):
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.call("PUT", "/storage/backup", **settings)
    site.kill("pve3")
    assert "The storage backup may have a backup" in site.preview()[103]["text"]
    assert "can still be recovered" in site.recover(remove=["pve3"])["msg"] and site.node_of(103) == "pve3"


def test_disabled_storage_local_holds_nothing_back(site):
    site.add_vm(103, "wiki", "tank")
    site.add_vm(104, "notes", "tank")
    site.back_up(103, age=48 * HOUR)
    site.call("PUT", "/storage/local", disable=1, content="backup")
    site.kill("pve3")
    assert site.recover(remove=["pve3"]).get("msg") is None and site.runs(103)


def test_replica_on_a_disabled_storage_is_a_doubt(site):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.call("PUT", "/storage/tank", disable=1)
    site.kill("pve3")
    assert "pve2 may have tank:vm-102-disk-0" in site.preview()[102]["text"]
    assert site.recover(remove=["pve3"])["failed"] and site.node_of(102) == "pve3"


def test_preview_names_the_option_that_forbids_the_vmid(tmp_path, monkeypatch):
    site = LossSite(tmp_path, monkeypatch, release="9.3")
    site.add_vm(103, "wiki", "tank")
    site.back_up(103)
    site.call("PUT", "/cluster/options", **{"next-id": "enforce=1,unique=1"})
    site.kill("pve3")
    guest = site.preview()[103]
    assert guest["action"] == "stay" and "next-id" in guest["text"] and "enforce off" in guest["text"]
    site.call("PUT", "/cluster/options", **{"next-id": "unique=1"})
    assert site.recover().get("msg") is None and site.runs(103)
