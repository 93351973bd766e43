"""What stands in the way of a shutdown, a drain or a drill: the state of the machines, and of the way to them."""

import os

from pvestandin import devices, guests, paths, tasklist, tasks
from pvestandin.storage import volumes

from .clock import CLOCK
from .obstacles import obstacle
from .world import GIB


@obstacle("a backup runs on the node of {vmid}", "shutdown")
def busy_node(story, guest):
    """docs/shutdown.md: it stops if "A backup, migration or other task is running"."""
    pid = os.getpid()
    task = tasks.Task(guest.node, pid, tasks.process_start(pid), int(CLOCK.now), "vzdump", "", "root@pam")
    with story.world.on(guest.node):
        tasklist.update(task)
        active = paths.at("/var/log/pve/tasks/active")
    yield
    active.write_text(active.read_text().replace(f"{task.upid} 0\n", ""))


@obstacle("the playbook runs in {vmid}", "shutdown")
def controller(story, guest):
    """docs/shutdown.md: it stops if "The controller is one of the machines, is a guest"."""
    story.require(guest.macs.get("net0"))
    story.world.controller_macs = guest.macs["net0"]
    yield
    story.world.controller_macs = []


@obstacle("the node of {vmid} does not answer to SSH", "shutdown")
def no_ssh(story, guest):
    """docs/shutdown.md: it stops if "a node is online but cannot be reached"."""
    story.world.nodes[guest.node].has_ssh = False
    yield
    story.world.nodes[guest.node].has_ssh = True


@obstacle("no node has free memory", "drain drill")
def no_memory(story, guest):
    """docs/backup.md: in a drill, "a VM also needs its configured memory". docs/placement.md: a drain checks that, too."""
    story.require(guest.kind == "qemu" and not story.state.named("rule") and not story.state.named("ha_group"))
    story.world.has_free_memory = False
    story.world.rounds(1)
    yield
    story.world.has_free_memory = True


@obstacle("{vmid} has an unused disk on its node", "drain")
def unused_disk(story, guest):
    """docs/drain.md: "disks that are neither on shared storage nor replicated" keep a VM from a live migration."""
    story.require(guest.kind == "qemu" and guest.vmid not in story.state.managed and "unused0" not in guest.config)
    with story.world.on(guest.node):
        config = guests.read(guest.node, guest.vmid, guest.kind)
        config.current["unused0"] = devices.allocated(guest.kind, "local", guest.vmid, config.volumes, form=None)
        volumes.allocate(config.current["unused0"], GIB)
        guests.write(guest.node, guest.vmid, config, guest.kind)
    yield
    story.call("PUT", f"{story.guest(guest.vmid).path}/config", delete="unused0")
