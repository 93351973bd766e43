"""docs/rebuild.md: "In the following cases, the run refuses the rebuild before it has stopped the guest"."""

from pvestandin import configs

from ..world import SNIPPET
from .table import (
    BYSTANDER,
    add_guest,
    attempt,
    bystander,
    change,
    configured,
    describe_host_path,
    describe_volume,
    get_root_volume,
    rebuild,
    refused,
)


@refused()
def rebuild_without_consent(_story, guest):
    return [*rebuild(guest), {"variable": "pve_guest_rebuild", "value": []}]


@refused()
def rebuild_with_an_old_consent(_story, guest):
    return [*rebuild(guest), {"variable": "pve_guest_rebuild", "value": [f"{guest.vmid} predecessor"]}]


@refused()
def rebuild_under_another_name(_story, guest):
    return rebuild(guest, name="successor", rename=False)


@refused()
def rebuild_in_the_future(_story, guest):
    """docs/rebuild.md: a time that every new guest is built before "would rebuild the guest in every run"."""
    return rebuild(guest, rebuild="2099-01-01 00:00:00")


@refused()
def rebuild_without_the_required_backup(story, guest):
    story.require(all(backup.time < story.state.time - 4000 for backup in story.state.list_backups(guest.vmid)))
    return [*rebuild(guest), {"variable": "pve_guest_remove_backup_max_age", "value": "1h"}]


@refused()
def rebuild_a_protected_guest(story, guest):
    with configured(story, guest, protection=1):
        yield rebuild(guest)


@refused("running", despite="lock")
def rebuild_a_locked_guest(_story, guest):
    return rebuild(guest)


@refused("running", despite="backup_lock")
def rebuild_after_a_killed_backup(_story, guest):
    return rebuild(guest)


@refused("installed")
def rebuild_from_nothing(_story, guest):
    return rebuild(guest, image=None, iso=None)


@refused("installed")
def rebuild_from_a_missing_image(_story, guest):
    return rebuild(guest, image="local:import/gone.qcow2" if guest.kind == "qemu" else "local:vztmpl/gone.tar.zst")


@refused("installed")
def rebuild_from_itself(_story, guest):
    return rebuild(guest, image=None, clone=int(guest.vmid), full=True)


@attempt("installed")
def rebuild_from_a_locked_template(story, guest):
    with bystander(story, guest, is_template=True) as source:
        with story.world.on(source.node):
            configs.set_lock(source.kind, source.node, source.vmid, "disk")
        yield rebuild(guest, image=None, clone=BYSTANDER, full=True)
        with story.world.on(source.node):
            configs.remove_lock(source.kind, source.node, source.vmid, "disk")


@refused("installed")
def rebuild_smaller_than_its_source(story, guest):
    with bystander(story, guest, is_template=True):
        yield rebuild(guest, image=None, clone=BYSTANDER, full=True, disk="1G")


@refused()
def rebuild_with_a_missing_bridge(_story, guest):
    return rebuild(guest, bridge="vmbr9")


@refused("vm")
def rebuild_with_a_missing_snippet(_story, guest):
    return rebuild(guest, cicustom=f"vendor={SNIPPET}.missing")


@refused("vm")
def rebuild_with_a_missing_mapping(_story, guest):
    return rebuild(guest, pci={"hostpci0": {"mapping": "gone"}})


@refused()
def rebuild_with_a_missing_path(_story, guest):
    return rebuild(guest, **describe_volume(guest, source="/dev/missing" if guest.kind == "qemu" else "/srv/missing"))


@refused()
def rebuild_on_a_storage_for_backups(_story, guest):
    return rebuild(guest, **describe_volume(guest, storage="backup", size="1G"))


@refused("installed running", despite="storage_away")
def rebuild_on_a_storage_that_is_away(_story, guest):
    return rebuild(guest)


@refused("vm")
def rebuild_larger_than_the_storage(story, guest):
    """Without sparse, a volume reserves its whole size."""
    story.require(story.world.has(guest.node, "tank"))
    story.call("POST", "/storage", storage="thick", type="zfspool", pool="tank", content="images,rootdir", sparse=0)
    yield rebuild(guest, **describe_volume(guest, storage="thick", size="3000G"))
    story.call("DELETE", "/storage/thick")


@refused("vm")
def rebuild_and_attach_the_old_volume(story, guest):
    return rebuild(guest, **describe_volume(guest, source=get_root_volume(story, guest)))


@refused("vm")
def rebuild_and_copy_the_old_volume(story, guest):
    return rebuild(guest, **describe_volume(guest, storage="nas", import_from=get_root_volume(story, guest)))


@refused("vm")
def rebuild_what_a_new_guest_copies(story, guest):
    disks = {"scsi0": {"storage": "nas", "import_from": get_root_volume(story, guest)}}
    return [*rebuild(guest), *add_guest(guest, node=guest.node, disks=disks)]


@refused("vm")
def rebuild_with_the_volume_of_another(story, guest):
    with bystander(story, guest) as other:
        yield rebuild(guest, **describe_volume(guest, source=get_root_volume(story, other)))


@refused("vm")
def rebuild_what_another_guest_uses(story, guest):
    with bystander(story, guest) as other, configured(story, other, scsi5=get_root_volume(story, guest)):
        yield rebuild(guest)


@refused("replicated")
def rebuild_outside_of_zfs(_story, guest):
    return rebuild(guest, **describe_volume(guest, storage="local", size="1G"))


@refused("replicated")
def rebuild_with_a_path_to_replicate(_story, guest):
    return rebuild(guest, **describe_host_path(guest))


@attempt("ha")
def rebuild_an_ha_guest_as_a_template(_story, guest):
    return [*rebuild(guest, template=True), {"variable": "pve_ha_guests", "delete": {"sid": guest.sid}}]


@attempt("running", despite="unique_vmids")
def rebuild_where_no_vmid_is_used_twice(_story, guest):
    return rebuild(guest)


@refused("vm")
def remove_what_another_guest_uses(story, guest):
    """roles/pve_guest/README.md: "The run also refuses if another guest uses one of the guest's volumes"."""
    consent = {"variable": "pve_guest_remove", "value": [f"{guest.vmid} {guest.name}"]}
    with bystander(story, guest) as other, configured(story, other, scsi5=get_root_volume(story, guest)):
        yield [*change(guest, state="absent"), consent]
