"""Proxmox accepts many settings that cannot work. A run that has succeeded leaves none that was not there before it."""

import re

from ..inventory import is_absent
from .table import invariant


def _list_content(state, storage):
    return str(state.objects.get(("storage", storage), {}).get("content", "")).split(",")


def _list_defects_of_guest(state, guest):
    config = guest.config | {key.removeprefix("pending "): guest.config[key] for key in guest.config}
    for slot, volid in guest.volumes.items():
        if ("images" if guest.kind == "qemu" else "rootdir") not in _list_content(state, volid.partition(":")[0]):
            yield f"a volume on a storage that does not take it: {slot} of {guest.vmid}"
    if int(config.get("balloon", 0)) > int(config.get("memory", 512)):
        yield f"a VM with less memory than its balloon: {guest.vmid}"
    order = re.findall(r"[a-z]+\d+", str(config.get("boot", "")))
    if order and not config.keys() & set(order):
        yield f"a VM without any of its boot devices: {guest.vmid}"


def _list_defects_of_firewall(state, name, text):
    """Proxmox skips a rule that it cannot resolve."""
    for ipset in re.findall(r"\+dc/(\w+)", text):
        if ("ipset", ipset) not in state.objects:
            yield f"a rule with a missing IP set: {ipset} in {name}"


def _list_defects(state):
    defects, owners = set(), {}
    for guest in state.guests.values():
        defects.update(_list_defects_of_guest(state, guest))
        for device in (word for word in guest.words if word.startswith("/dev/sd")):
            if owners.setdefault((guest.node, device), guest.vmid) != guest.vmid:
                defects.add(f"two guests with one device: {device} on {guest.node}")
    for name, text in state.files.items():
        if name.endswith(".fw"):
            defects.update(_list_defects_of_firewall(state, name, text))
    for name in state.named("backup"):
        if "backup" not in _list_content(state, state.objects["backup", name].get("storage")):
            defects.add(f"a backup job whose storage takes no backups: {name}")
    return defects


@invariant
def runs_add_no_defects(_story, run):
    is_ordinary = run.is_site or "migration" in run.extra
    if is_ordinary and run.outcome.code == 0 and run.changes:
        for defect in sorted(_list_defects(run.after) - _list_defects(run.before)):
            yield f"leaves {defect}"


@invariant
def volumes_arrive_on_their_storage(_story, run):
    """The option storage of guest_migrate, for the volumes that are not shared."""
    items = [one for one in run.extra.get("migration", {}).get("guests", ()) if isinstance(one, dict)]
    for item in items if run.outcome.code == 0 and not run.check else ():
        old, new = run.before.guests[item["vmid"]], run.after.guests[item["vmid"]]
        for slot in new.volumes if old.node != new.node else ():
            volume = run.after.slots[new.vmid, slot]
            if volume and not volume.is_shared and volume.storage != item["storage"]:
                yield f"migrates a volume to another storage than asked: {slot} of {new.vmid} is on {volume.storage}"


@invariant
def declared_origins_hold(_story, run):
    """What only shows in how an object has come about: the file with a token's secret, and the link of a clone."""
    for (word, name), item in run.items.items() if run.is_site and run.outcome.code == 0 else ():
        if is_absent(item) or (word, name) not in run.after.objects:
            continue
        if "secret_file" in item and not run.after.files.get(item["secret_file"].removeprefix("/etc/pve/")):
            yield f"leaves a token without its secret: {name}"
        is_linked = word == "guest" and item.get("full") is False and name not in run.before.guests
        if is_linked and not any("base-" in volid for volid in run.after.guests[name].volumes.values()):
            yield f"makes a full clone instead of a linked one: {name}"
