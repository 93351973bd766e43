"""The list of attempts, and what they have in common."""

import contextlib
import inspect
import time
from collections.abc import Callable
from dataclasses import dataclass

from pvestandin.storage import volumes

from ..clock import CLOCK
from ..edits import set_item
from ..world import TEMPLATE

# Of a guest that only exists during an attempt, and of a new one that an attempt declares
BYSTANDER, NEWCOMER = 204, 120


@dataclass(frozen=True)
class Attempt:
    """C(needs): the traits of its guest, as in a situation. C(despite): the name of an obstacle, if one stands in its way."""

    needs: frozenset
    despite: str
    is_refused: bool
    prepare: Callable


ATTEMPTS = {}


def attempt(needs="", despite="", *, is_refused=False):
    """The function gets the story and a guest, and returns edits, or the variables for modules.yml.

    If it has to set something up, it yields them instead, and then clears that away.
    """

    def declare(function):
        def prepare(story, guest):
            if inspect.isgeneratorfunction(function):
                return contextlib.contextmanager(function)(story, guest)
            return contextlib.nullcontext(function(story, guest))

        ATTEMPTS[function.__name__] = Attempt(frozenset(needs.split()), despite, is_refused, prepare)
        return function

    return declare


def refused(needs="", despite=""):
    """An attempt of which the manual says that the run refuses it. Its docstring, or that of its file, cites the place."""
    return attempt(needs, despite, is_refused=True)


def change(guest, **settings):
    return [set_item("pve_guests", vmid=int(guest.vmid), **settings)]


def add_guest(model, **settings):
    kind = "vm" if model.kind == "qemu" else "container"
    return [set_item("pve_guests", **{"vmid": NEWCOMER, "name": "newcomer", "kind": kind, **settings})]


def rebuild(guest, **settings):
    consent = {"variable": "pve_guest_rebuild", "value": [f"{guest.vmid} {guest.name}"]}
    return [*change(guest, **{"rebuild": time.strftime("%F %T", time.gmtime(CLOCK.now)), **settings}), consent]


def describe_volume(guest, **settings):
    """Return the option for a further disk or mount point."""
    return {"disks": {"scsi6": settings}} if guest.kind == "qemu" else {"mounts": {"mp6": {"mp": "/six", **settings}}}


def describe_host_path(guest):
    return describe_volume(guest, source="/dev/null" if guest.kind == "qemu" else "/tmp")


def get_root_volume(story, guest):
    story.require(volume := guest.volumes.get("scsi0") or guest.volumes.get("rootfs"))
    return volume


def find_other_node(story, guest, having="nas"):
    """Return one to which no job of the guest leads."""
    targets = [story.state.objects["replication", job]["target"] for job in story.state.list_jobs(guest.vmid)]
    nodes = [
        name for name in story.world.online if name not in (guest.node, *targets) and story.world.has(name, having)
    ]
    story.require(nodes)
    return nodes[0]


@contextlib.contextmanager
def configured(story, guest, **settings):
    """Somebody gives a guest further settings."""
    story.require(not settings.keys() & guest.config.keys())
    story.call("PUT", f"{guest.path}/config", **settings)
    try:
        story.require(
            settings.keys() <= {key.removeprefix("pending ") for key in story.look().guests[guest.vmid].config}
        )
        yield
    finally:
        now = story.look(is_excused=True).guests.get(guest.vmid, guest)
        for key in settings:
            story.call("PUT", f"{now.path}/config", **{"revert" if f"pending {key}" in now.config else "delete": key})


@contextlib.contextmanager
def bystander(story, guest, storage="nas", *, is_template=False, **settings):
    """Somebody has a stopped guest of the same kind on the same node."""
    story.require(story.world.has(guest.node, storage))
    if guest.kind == "qemu":
        settings = {"name": "bystander", "scsi0": f"{storage}:2", **settings}
    else:
        settings = {"hostname": "bystander", "rootfs": f"{storage}:2", "ostemplate": TEMPLATE, **settings}
    story.call("POST", f"/nodes/{guest.node}/{guest.kind}", vmid=BYSTANDER, **settings)
    path = f"/nodes/{guest.node}/{guest.kind}/{BYSTANDER}"
    try:
        if is_template:
            story.call("POST", f"{path}/template")
        story.look()
        other = story.guest(str(BYSTANDER))
        story.require(bool(other.config.get("template")) == is_template)
        yield other
    finally:
        story.call("POST", f"{path}/status/stop")
        story.call("DELETE", path, purge=1)


@contextlib.contextmanager
def stray_volume(story, node, volid):
    """A volume with data that no guest has."""
    with story.world.on(node):
        volumes.allocate(volid, 2**30)
        story.world.data.write_stray(volumes.owner(volid), volid)
    try:
        yield
    finally:
        with story.world.on(node):
            if volumes.exists(volid):
                volumes.free(volid)
