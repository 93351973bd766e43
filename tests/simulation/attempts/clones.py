"""Clones that Proxmox cannot make, or that would not last."""

from ..world import ISO
from .table import BYSTANDER, add_guest, attempt, bystander, configured, find_other_node, refused


@attempt("container running")
def clone_a_running_container(_story, guest):
    return add_guest(guest, clone=int(guest.vmid), full=True)


@refused("vm running", despite="lock")
def clone_a_locked_guest(_story, guest):
    """roles/pve_guest/README.md: it "refuses to change or clone a guest with a lock that no running task holds"."""
    return add_guest(guest, clone=int(guest.vmid), full=True)


@attempt()
def clone_a_missing_guest(_story, guest):
    return add_guest(guest, clone=BYSTANDER)


@attempt("vm")
def clone_a_device_of_the_node(story, guest):
    with bystander(story, guest, scsi4="/dev/sdb"):
        yield add_guest(guest, clone=BYSTANDER, full=True)


@attempt("vm")
def clone_a_local_disc_to_another_node(story, guest):
    node = find_other_node(story, guest)
    with bystander(story, guest, is_template=True, ide2=f"{ISO},media=cdrom"):
        yield add_guest(guest, clone=BYSTANDER, node=node)


@attempt("vm")
def clone_a_card_to_another_node(story, guest):
    node = find_other_node(story, guest, "tank")
    with (
        bystander(story, guest, "tank", is_template=True) as source,
        configured(story, source, hostpci0="0000:01:00.0"),
    ):
        yield add_guest(guest, clone=BYSTANDER, node=node, full=True)


@attempt()
def link_a_local_clone_to_another_node(story, guest):
    node = find_other_node(story, guest, "tank")
    with bystander(story, guest, "tank", is_template=True):
        yield add_guest(guest, clone=BYSTANDER, node=node, full=False)


@attempt()
def clone_a_template_that_is_removed(story, guest):
    with bystander(story, guest, "tank", is_template=True) as source:
        removal = add_guest(guest, vmid=BYSTANDER, name=source.name, state="absent")
        consent = {"variable": "pve_guest_remove", "value": [f"{BYSTANDER} {source.name}"]}
        yield [*removal, consent, *add_guest(guest, clone=BYSTANDER)]


@attempt()
def clone_to_a_storage_that_the_node_lacks(story, guest):
    lacks = story.layout["lacks"]
    storage = "thin" if "thin" in lacks else "tank"
    story.require(storage in lacks and lacks[storage] in story.world.online)
    with bystander(story, guest, is_template=True):
        yield add_guest(guest, clone=BYSTANDER, node=lacks[storage], full=True, storage=storage)


@attempt()
def clone_an_excluded_template(story, guest):
    with bystander(story, guest, "tank", is_template=True, tags="pulumi"):
        yield [{"variable": "pve_guest_exclude_tags", "value": ["pulumi"]}, *add_guest(guest, clone=BYSTANDER)]
