"""Changes of a guest that exists, and new guests that get in its way."""

from pvestandin.storage import volumes

from ..edits import set_item
from ..inventory import SECRET
from ..world import IMAGE, ISO, SNIPPET, TEMPLATE
from .table import (
    BYSTANDER,
    NEWCOMER,
    add_guest,
    attempt,
    bystander,
    change,
    configured,
    describe_host_path,
    describe_volume,
    get_root_volume,
    refused,
    stray_volume,
)


def install(guest, **settings):
    """Return the edits for a new guest like this one."""
    image = IMAGE if guest.kind == "qemu" else TEMPLATE
    return add_guest(guest, **{"image": image, "storage": "nas", "disk": "2G", "node": guest.node, **settings})


def _remove(guest):
    consent = {"variable": "pve_guest_remove", "value": [f"{guest.vmid} {guest.name}"]}
    return [*change(guest, state="absent"), consent]


@attempt()
def remove_under_another_name(_story, guest):
    return [*_remove(guest), *change(guest, name="predecessor")]


@attempt()
def remove_without_the_required_backup(story, guest):
    story.require(all(backup.time < story.state.time - 4000 for backup in story.state.list_backups(guest.vmid)))
    return [*_remove(guest), {"variable": "pve_guest_remove_backup_max_age", "value": "1h"}]


@attempt()
def remove_a_protected_guest(story, guest):
    with configured(story, guest, protection=1):
        yield _remove(guest)


@attempt("running", despite="lock")
def change_a_locked_guest(_story, guest):
    return change(guest, memory=1536)


@attempt("ha running", despite="ha_error")
def stop_a_guest_that_has_failed(_story, guest):
    return change(guest, running=False)


@attempt()
def shrink_a_disk(_story, guest):
    return change(guest, disk="1G")


@refused("vm")
def put_a_disc_in_place_of_a_disk(story, guest):
    """roles/pve_guest/README.md: "The change is refused if it would detach a volume"."""
    story.require("scsi0" in guest.volumes)
    return change(guest, disks={"scsi0": {"media": "cdrom", "file": ISO}})


@attempt("vm")
def attach_the_volume_of_another(story, guest):
    with bystander(story, guest) as other:
        yield change(guest, **describe_volume(guest, source=get_root_volume(story, other)))


@attempt()
def add_a_volume_on_a_storage_for_backups(_story, guest):
    return change(guest, **describe_volume(guest, storage="backup", size="1G"))


@refused()
def add_a_volume_on_a_storage_of_other_nodes(story, guest):
    """docs/placement.md: "A storage is not enabled: Refused"."""
    others = [name for name in story.world.members if name != guest.node]
    story.require(others)
    story.call(
        "POST", "/storage", storage="far", type="dir", path="/srv/far", content="images,rootdir", nodes=others[0]
    )
    yield change(guest, **describe_volume(guest, storage="far", size="1G"))
    story.call("DELETE", "/storage/far")


@refused()
def add_a_volume_on_a_disabled_storage(story, guest):
    """docs/placement.md: "A storage is not enabled: Refused"."""
    story.call("POST", "/storage", storage="idle", type="dir", path="/srv/idle", content="images,rootdir", disable=1)
    yield change(guest, **describe_volume(guest, storage="idle", size="1G"))
    story.call("DELETE", "/storage/idle")


@attempt("container running")
def move_the_volume_of_a_running_container(story, guest):
    storage = "local" if get_root_volume(story, guest).startswith("nas:") else "nas"
    return change(guest, rootfs={"storage": storage}, move_volumes=True, running=True)


@attempt("container")
def convert_a_container_with_a_path(_story, guest):
    return install(guest, template=True, **describe_host_path(guest))


@attempt()
def convert_a_guest_with_snapshots(story, guest):
    with bystander(story, guest, "tank") as other:
        story.call("POST", f"{other.path}/snapshot", snapname="old")
        yield add_guest(guest, vmid=BYSTANDER, name=other.name, template=True)


@refused()
def start_without_a_volume(story, guest):
    """docs/placement.md: "A start is also refused if the node lacks one of its local volumes"."""
    with bystander(story, guest, "tank") as other:
        with story.world.on(other.node):
            volumes.free(get_root_volume(story, other))
        yield add_guest(guest, vmid=BYSTANDER, name=other.name, running=True)


@refused("container")
def change_the_password_of_a_stopped_container(story, guest):
    """roles/pve_guest/README.md: "The container has to run. Otherwise, the change is refused"."""
    with bystander(story, guest, is_template=True):
        yield add_guest(guest, clone=BYSTANDER, full=True, password=SECRET, running=False)


@attempt("running", despite="narrow_vmids")
def create_outside_of_the_allowed_vmids(_story, guest):
    return install(guest)


@attempt("template")
def convert_a_template_back(_story, guest):
    return change(guest, template=False)


@attempt("vm")
def go_below_the_balloon(story, guest):
    with configured(story, guest, balloon=512):
        yield change(guest, memory=256)


@attempt("vm")
def boot_from_a_missing_disk(_story, guest):
    return change(guest, boot=["scsi9"])


@refused("running")
def connect_to_a_missing_bridge(_story, guest):
    """docs/placement.md: "A bridge is missing: Refused if it runs, or if no node has it"."""
    return change(guest, bridge="vmbr9")


@refused("running")
def name_a_missing_hook_script(_story, guest):
    """docs/placement.md: "Its hook script is missing: Refused"."""
    return change(guest, hookscript=f"{SNIPPET}.missing")


@refused("vm")
def start_with_a_missing_mapping(_story, guest):
    """docs/placement.md: "A hardware mapping is missing: Refused if it starts"."""
    return install(guest, pci={"hostpci0": {"mapping": "gone"}}, running=True)


@attempt()
def join_a_missing_pool(_story, guest):
    return change(guest, pool="nowhere")


@attempt()
def take_the_vmid_of_the_other_kind(story, guest):
    with bystander(story, guest) as other:
        kind, image = ("container", TEMPLATE) if guest.kind == "qemu" else ("vm", IMAGE)
        yield install(guest, vmid=int(other.vmid), kind=kind, image=image)


@attempt()
def take_the_vmid_of_another(story, guest):
    with bystander(story, guest) as other:
        yield install(guest, vmid=int(other.vmid))


@attempt()
def take_the_name_of_another(story, guest):
    with bystander(story, guest) as other:
        yield install(guest, name=other.name, unique_name=True)


@attempt()
def take_the_address_of_another(story, guest):
    address = "198.51.100.29/24"
    settings = {"net0": f"name=eth0,bridge=vmbr0,ip={address}"}
    if guest.kind == "qemu":
        settings = {"net0": "virtio,bridge=vmbr0", "ipconfig0": f"ip={address}", "ide2": "nas:cloudinit"}
    with bystander(story, guest, **settings) as other:
        story.call("POST", f"{other.path}/status/start")
        yield install(guest, address=address, running=True)


@attempt("running")
def create_beside_an_old_volume(story, guest):
    with stray_volume(story, guest.node, f"nas:{NEWCOMER}/vm-{NEWCOMER}-disk-0.raw"):
        yield install(guest)


@refused()
def overcommit_the_memory(_story, guest):
    """The option overcommit: a new guest is refused if its node would have allocated more than that share of its memory."""
    return install(guest, memory=131072, overcommit=100)


@refused()
def list_an_excluded_guest(story, guest):
    """docs/terraform.md: the run stops if the inventory "lists an excluded guest"."""
    with configured(story, guest, tags="pulumi"):
        yield [{"variable": "pve_guest_exclude_tags", "value": ["pulumi"]}]


@attempt()
def remove_the_storage_of_a_guest(story, guest):
    story.call("POST", "/storage", storage="used", type="dir", path="/srv/used", content="images,rootdir")
    with bystander(story, guest, "used"):
        yield [set_item("pve_storage_definitions", storage="used", state="absent")]
    story.call("DELETE", "/storage/used")
