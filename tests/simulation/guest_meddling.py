"""Meddlings (meddling.py) with a guest or a firewall that site.yml or a migration is about to change."""

from pvestandin import configs
from pvestandin.storage import volumes

from .meddling import meddling


def _is_free(scene):
    guest = scene.guest
    return guest and guest.volumes and guest.node in scene.world.online and "lock" not in guest.config


def _list_other_nodes(scene):
    return [name for name in scene.world.online if name != scene.guest.node]


def _is_being_rebuilt(scene):
    record = scene.world.pve / f"priv/baremetal-proxmox-rebuilds/{scene.vmid}.json"
    return record.exists() and _is_free(scene) and _list_other_nodes(scene)


@meddling(_is_being_rebuilt, "GET .*/status/current")
def guest_is_moved(scene):
    guest = scene.guest
    options = {"online": 1} if guest.kind == "qemu" else {"restart": 1}
    scene.world.call("POST", f"{guest.path}/migrate", target=_list_other_nodes(scene)[0], **options)


@meddling(_is_free)
def lock_appears(scene):
    """The task that has taken it is killed."""
    guest = scene.guest
    with scene.world.on(guest.node):
        configs.set_lock(guest.kind, guest.node, guest.vmid, "backup")
    scene.world.stale_locks.add((guest.vmid, "backup"))


@meddling(_is_free)
def volume_vanishes(scene):
    guest = scene.guest
    with scene.world.on(guest.node):
        for volid in filter(volumes.exists, list(guest.volumes.values())[:1]):
            volumes.free(volid)


def _has_moved_port(scene):
    """The run has added the new rule, and has yet to remove the old one."""
    file = scene.world.pve / "firewall/cluster.fw"
    return file.exists() and "-dport 8443" in file.read_text()


@meddling(_has_moved_port, "GET /cluster/firewall/rules$")
def rule_is_inserted(scene):
    """All other rules get a new position."""
    rule = {"type": "in", "action": "DROP", "proto": "tcp", "dport": "2325", "enable": 1}
    scene.world.call("POST", "/cluster/firewall/rules", **rule)
