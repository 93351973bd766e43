"""Replication jobs that would fail or delete data, and HA that would move a guest where it cannot go."""

from pvestandin import guests, pvefiles
from pvestandin.storage import volumes

from ..edits import set_item
from ..world import ISO
from .changes import install
from .table import (
    BYSTANDER,
    NEWCOMER,
    attempt,
    bystander,
    change,
    describe_host_path,
    describe_volume,
    find_other_node,
    get_root_volume,
    refused,
    stray_volume,
)


def _replicate(vmid, target, number=7):
    return [set_item("pve_datacenter_replication_jobs", id=f"{vmid}-{number}", type="local", target=target)]


def _place(guest, how, nodes):
    rule = set_item("pve_ha_placement", name="mistaken", how=how, guests=[guest.sid], nodes=nodes)
    return [set_item("pve_ha_guests", sid=guest.sid), rule]


def _get_job(story, guest):
    name = story.state.list_jobs(guest.vmid)[0]
    return name, story.state.objects["replication", name]["target"]


@attempt()
def replicate_to_its_own_node(story, guest):
    with bystander(story, guest, "tank") as other:
        yield _replicate(other.vmid, other.node)


@attempt()
def replicate_a_new_guest_to_its_own_node(story, guest):
    story.require(story.world.has(guest.node, "tank"))
    return [*install(guest, storage="tank"), *_replicate(NEWCOMER, guest.node)]


@attempt("shared")
def replicate_shared_volumes(story, guest):
    return _replicate(guest.vmid, find_other_node(story, guest))


@refused()
def replicate_a_new_guest_outside_of_zfs(story, guest):
    """docs/together.md: "A local disk is not on ZFS, or its storage is not available on the target. A run refuses such a job"."""
    return [*install(guest, storage="local"), *_replicate(NEWCOMER, find_other_node(story, guest))]


@refused()
def replicate_a_path_of_the_node(story, guest):
    """docs/together.md: "A local disk is not on ZFS". "A run refuses such a job if it is new"."""
    story.require(story.world.has(guest.node, "tank"))
    edits = install(guest, storage="tank", **describe_host_path(guest))
    return [*edits, *_replicate(NEWCOMER, find_other_node(story, guest, "tank"))]


@refused()
def replicate_to_a_node_without_the_storage(story, guest):
    """docs/together.md: "its storage is not available on the target. A run refuses such a job if it is new"."""
    target = find_other_node(story, guest)
    story.call(
        "POST", "/storage", storage="own", type="zfspool", pool="tank", content="images,rootdir", nodes=guest.node
    )
    yield [*install(guest, storage="own"), *_replicate(NEWCOMER, target)]
    story.call("DELETE", "/storage/own")


@refused()
def replicate_over_an_old_volume(story, guest):
    """docs/replication.md: "Refused if the target has a volume of the guest that the guest's node lacks"."""
    target = find_other_node(story, guest, "tank")
    with bystander(story, guest, "tank") as other, stray_volume(story, target, f"tank:vm-{other.vmid}-disk-7"):
        yield _replicate(other.vmid, target)


@refused()
def inherit_the_job_of_a_lost_guest(story, guest):
    """docs/replication.md: refused if a job "of an earlier guest leads to a node with volumes of this VMID"."""
    story.require(story.world.has(guest.node, "tank"))
    target = find_other_node(story, guest, "tank")
    with bystander(story, guest, "tank") as other, stray_volume(story, target, f"tank:vm-{other.vmid}-disk-7"):
        story.call("POST", "/cluster/replication", id=f"{other.vmid}-0", type="local", target=target)
        with story.world.on(other.node):
            volumes.free(get_root_volume(story, other))
            pvefiles.remove(guests.file(other.node, other.vmid, other.kind))
        consent = {"variable": "pve_guest_ignore_volumes", "value": [f"{BYSTANDER} newcomer"]}
        yield [*install(guest, vmid=BYSTANDER, storage="tank"), consent]
        story.call("DELETE", f"/cluster/replication/{other.vmid}-0", force=1)


@refused()
def replicate_a_new_guest_over_an_old_volume(story, guest):
    """docs/replication.md: refused if one of its jobs "leads to a node with volumes of this VMID"."""
    story.require(story.world.has(guest.node, "tank"))
    target = find_other_node(story, guest, "tank")
    consent = {"variable": "pve_guest_ignore_volumes", "value": [f"{NEWCOMER} newcomer"]}
    with stray_volume(story, target, f"tank:vm-{NEWCOMER}-disk-0"):
        yield [*install(guest, storage="tank"), *_replicate(NEWCOMER, target), consent]


@attempt("replicated")
def replicate_twice_to_one_node(story, guest):
    return _replicate(guest.vmid, _get_job(story, guest)[1])


@refused("replicated")
def give_a_job_another_target(story, guest):
    """docs/together.md: "A job cannot change its target, so the run refuses an edit of target"."""
    name, target = _get_job(story, guest)[0], find_other_node(story, guest, "tank")
    story.require(all(edit.get("set", {}).get("target") != target for edit in _list_earlier_edits(story)))
    return _replicate(guest.vmid, target, name.partition("-")[2])


def _list_earlier_edits(story):
    return [edit for line in story.events for edit in line.get("edits", ())]


@attempt("replicated")
def add_a_volume_that_no_job_can_copy(_story, guest):
    return change(guest, **describe_volume(guest, storage="local", size="1G"))


@attempt("replicated")
def add_a_path_that_no_job_can_copy(_story, guest):
    return change(guest, **describe_host_path(guest))


@attempt()
def give_ha_the_other_kind(_story, guest):
    return [set_item("pve_ha_guests", sid=f"{'ct' if guest.kind == 'qemu' else 'vm'}:{guest.vmid}")]


@attempt("ha running", despite="ha_error")
def change_a_resource_that_has_failed(_story, guest):
    return [set_item("pve_ha_guests", sid=guest.sid, max_restart=7)]


@refused("local")
def prefer_a_node_without_its_disks(story, guest):
    """roles/pve_ha/README.md: "An entry that allows an unsuitable node: The entry is refused"."""
    return _place(guest, "prefer", [guest.node, find_other_node(story, guest)])


@attempt("vm running")
def pin_away_from_a_new_disc(story, guest):
    return [*change(guest, iso=ISO), *_place(guest, "pin", [find_other_node(story, guest, "tank")])]


@attempt("vm replicated running")
def pin_away_from_a_new_replica(story, guest):
    node = find_other_node(story, guest, "tank")
    return [*change(guest, **describe_volume(guest, storage="tank", size="1G")), *_place(guest, "pin", [node])]
