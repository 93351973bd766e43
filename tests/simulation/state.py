"""What the cluster's files and disks say at one moment. The collection has no part in reading it."""

import copy
import json
import os
import re
import zlib
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from pvestandin import dispatch, guests, ha, maintenance, pvefiles
from pvestandin.api import replication

from .clock import CLOCK
from .data import SLOT
from .world import FOLDERS

# The lists of the API, by the word for their objects, with the keys that identify one
LISTS = {
    "user": ("/access/users", "userid"),
    "group": ("/access/groups", "groupid"),
    "role": ("/access/roles", "roleid"),
    "acl": ("/access/acl", "path ugid roleid"),
    "pool": ("/pools", "poolid"),
    "ipset": ("/cluster/firewall/ipset", "name"),
    "alias": ("/cluster/firewall/aliases", "name"),
    "firewall_rule": ("/cluster/firewall/rules", "action dport source"),
    "backup": ("/cluster/backup", "id"),
    "storage": ("/storage", "storage"),
}
_LISTED_IN = ("user.cfg", "firewall/cluster.fw", "jobs.cfg", "storage.cfg", "replication.cfg")
_HA = {"ha": ha.RESOURCES, "rule": ha.RULES, "ha_group": ha.GROUPS}
# They change without anybody's doing, or only repeat another object
_IGNORED_KEYS = ("digest", "next-run", "users", "source", "order", "pos")
# Restores and drills make their copies from here on
_SPARE_VMID = 9_000_000
_RANDOM = ("smbios1", "vmgenid", "meta", "cipassword", "description")
_MAC = re.compile(r"(?:[0-9A-F]{2}:){5}[0-9A-F]{2}")
_IGNORED_FILES = ("lrm_status", "manager_status", ".members", "local")


@dataclass(frozen=True)
class Guest:
    vmid: str
    kind: str
    node: str
    config: dict
    runs_on: tuple
    snapshots: tuple

    @property
    def name(self):
        return self.config.get("name") or self.config.get("hostname") or ""

    @property
    def path(self):
        return f"/nodes/{self.node}/{self.kind}/{self.vmid}"

    @property
    def sid(self):
        return f"{ha.TYPES[self.kind]}:{self.vmid}"

    @cached_property
    def volumes(self):
        """By slot."""
        disks = {key: str(value) for key, value in self.config.items() if SLOT.fullmatch(key)}
        disks = {slot: value for slot, value in disks.items() if "media=cdrom" not in value}
        return {slot: value.partition(",")[0] for slot, value in disks.items() if not value.startswith("/")}

    @cached_property
    def words(self):
        """All parts of its settings, such as the IDs of the volumes and files that it names."""
        return {word for value in self.config.values() for word in re.split("[,=]", str(value))}

    @property
    def tags(self):
        return set(re.findall(r"[^;, ]+", str(self.config.get("tags", ""))))

    @property
    def macs(self):
        return {key: _MAC.findall(value) for key, value in self.config.items() if re.fullmatch(r"net\d+", key)}


class State:
    """C(objects): the settings of each object, by its word and identifier. C(running): the nodes by VMID."""

    def __init__(self, world, earlier=None):
        self.files, self.time = _read_files(world.pve), CLOCK.now
        self.backups, self.offline = world.data.list_backups(), world.named("off", "cut", "new")
        self.running = {}
        for node in world.nodes:
            for marker in sorted((world.base / node / guests.RUNNING.lstrip("/")).glob("*")):
                if int(marker.name) < _SPARE_VMID:
                    self.running.setdefault(marker.name, []).append(node)
        self._sources = [self.files.get(name) for name in (*_LISTED_IN, *_HA.values())]
        with world.on_member():
            known = pvefiles.guests()
            self.temporary = [vmid for vmid in known if int(vmid) >= _SPARE_VMID]
            lasting = [vmid for vmid in known if vmid not in self.temporary]
            self.guests = {vmid: read_guest(vmid, known[vmid], self.running.get(vmid, ())) for vmid in lasting}
            self._listed = earlier._listed if earlier and earlier._sources == self._sources else _read_lists()
            self.ha = maintenance.notes()
        self.objects = {**self._listed, **_read_images(world), **_list_guest_rules(self.files)}
        self.volumes = world.data.list_volumes()
        for vmid, guest in self.guests.items():
            self.objects["guest", vmid] = {**guest.config, "node": guest.node, "running": int(bool(guest.runs_on))}

    def adopt(self, earlier, later):
        """Return a copy that also has what differs between two other states."""
        adopted = copy.copy(self)
        for name in ("guests", "objects", "running", "backups"):
            old, new = getattr(earlier, name), getattr(later, name)
            kept = {key: value for key, value in getattr(self, name).items() if key in new or key not in old}
            setattr(adopted, name, kept | {key: value for key, value in new.items() if old.get(key) != value})
        gone = {(one.place, one.volid) for one in set(earlier.volumes) ^ set(later.volumes)}
        added = [one for one in later.volumes if one not in earlier.volumes]
        adopted.volumes = [*(one for one in self.volumes if (one.place, one.volid) not in gone), *added]
        return adopted

    def list_jobs(self, vmid):
        return [name for name in self.named("replication") if name.startswith(f"{vmid}-")]

    def list_backups(self, vmid):
        """Return the oldest first."""
        return sorted((one for one in self.backups.values() if one.vmid == vmid), key=lambda one: one.time)

    @property
    def drained(self):
        """The nodes that are in maintenance."""
        record = json.loads(self.files.get("priv/baremetal-proxmox.json") or "{}")
        return {*self.ha["nodes"], *record.get("nodes", ())}

    def named(self, word):
        return [name for kind, name in self.objects if kind == word]

    @property
    def managed(self):
        """The VMIDs that HA has."""
        return {sid.partition(":")[2] for sid in self.named("ha")}

    @property
    def volumes(self):
        return self._volumes

    @volumes.setter
    def volumes(self, volumes):
        """C(slots): the volume that each slot names, or None if its node lacks it. By VMID and slot."""
        self._volumes, self.slots = volumes, {}
        by_place = {(volume.place, volume.volid): volume for volume in volumes}
        for vmid, guest in self.guests.items():
            for slot, volid in guest.volumes.items():
                self.slots[vmid, slot] = by_place.get((guest.node, volid)) or by_place.get(("_shared", volid))

    def get_password(self, key):
        """Return what is stored for a user or a VM, mostly a hash."""
        if key[0] == "guest":
            settings = self.objects.get(key, {})
            return settings.get("pending cipassword", settings.get("cipassword"))
        found = re.search(rf"(?m)^{key[1].removesuffix('@pve')}:([^:]*)", self.files.get("priv/shadow.cfg", ""))
        return found and found[1]

    def get_stamp(self, vmid, slot):
        volume = self.slots.get((vmid, slot))
        return volume.stamp if volume else ""

    def measure(self, node, storage, vmids=None):
        volumes = [volume for volume in self.volumes if (volume.place, volume.storage) == (node, storage)]
        return sum(volume.used for volume in volumes if vmids is None or volume.vmid in vmids)

    def summarize(self) -> dict[str, list[str]]:
        """Return what two releases have to agree on, without what Proxmox draws at random. Guests include HA and volumes."""
        found: dict[str, list[str]] = {}
        for (word, name), settings in self.objects.items():
            pairs = [f"{key}={value}" for key, value in settings.items() if key.split()[-1] not in _RANDOM]
            subject, prefix = (f"guest {name.partition(':')[2]}", "HA:") if word == "ha" else (f"{word} {name}", "")
            found.setdefault(subject, []).extend(prefix + _MAC.sub("MAC", pair) for pair in ["exists", *pairs])
        for volume in self.volumes:
            volid = re.sub(r"kept-[\d-]+", "", volume.volid)
            found.setdefault(f"guest {volume.vmid}", []).append(f"{volume.place}:{volid}")
        return {name: sorted(values) for name, values in found.items()}

    def list_stamps(self):
        """Return those of all copies."""
        return [*(volume.stamp for volume in self.volumes if volume.stamp), *self.list_saved_stamps()]

    def list_saved_stamps(self):
        return [stamp for backup in self.backups.values() for stamp in backup.stamps.values()]

    def list_changes(self, earlier):
        """Return the old and new value of each setting that differs, by object. One that does not exist has no settings."""
        changes = {}
        for key in sorted(self.objects.keys() | earlier.objects.keys()):
            old, new = earlier.objects.get(key, {}), self.objects.get(key, {})
            if old != new:
                names = sorted(name for name in old.keys() | new.keys() if old.get(name) != new.get(name))
                changes[key] = {name: (old.get(name), new.get(name)) for name in names}
        return changes


def read_guest(vmid, known, runs_on):
    """C(known): its entry in the cluster's list of guests."""
    guest = guests.read(known["node"], vmid, known["type"])
    config = {key: value for key, value in guest.current.items() if key != "digest"}
    config |= {f"pending {key}": value for key, value in guest.pending.items()}
    return Guest(vmid, known["type"], known["node"], config, tuple(runs_on), tuple(guest.snapshots))


def _read_files(directory):
    found = {}
    for folder, folders, names in os.walk(directory):
        folders[:] = [name for name in folders if name not in ("standin-volumes", "baremetal-proxmox-history")]
        for name in names:
            if name not in _IGNORED_FILES and not name.startswith("standin-"):
                found[f"{folder}/{name}".removeprefix(f"{directory}/")] = Path(folder, name).read_text()
    return found


def _read_images(world):
    """Return the ID of each image and snippet, and its checksum by node."""
    found = {}
    for node in world.nodes:
        for kind, folder in FOLDERS.items():
            for file in (world.base / node / "var/lib/vz" / folder).glob("*"):
                settings = found.setdefault(("file", file.name), {"volid": f"local:{kind}/{file.name}"})
                settings[node] = zlib.crc32(file.read_bytes())
    return found


def _list_guest_rules(files):
    found = {}
    for name, text in files.items():
        if guest := re.fullmatch(r"firewall/(\d+)\.fw", name):
            for port in re.findall(r"-dport (\d+)", text) if int(guest[1]) < _SPARE_VMID else ():
                found["guest_rule", f"{guest[1]} {port}"] = {"dport": port}
    return found


def _get(path, **params):
    return dispatch.answer(dispatch.Call("GET", path, params, "root@pam")).data


def _read_lists():
    found = {}
    for word, (path, keys) in LISTS.items():
        for row in _get(path):
            found[word, " ".join(str(row.get(key)) for key in keys.split())] = row
    for (word, name), row in list(found.items()):
        if word == "pool":
            row["vms"] = sorted(_list_pool_members(name))
        elif word == "ipset":
            row["members"] = sorted(member["cidr"] for member in _get(f"/cluster/firewall/ipset/{name}"))
        elif word == "user":
            row |= {"expire": row.get("expire", 0), "groups": sorted(_get(f"/access/users/{name}").get("groups", ()))}
            for token in _get(f"/access/users/{name}/token"):
                found["token", f"{name}!{token['tokenid']}"] = token
    tables = {word: ha.read(file) for word, file in _HA.items()} | {"replication": replication._read()}
    for word, sections in tables.items():
        found |= {(word, name): section for name, section in sections.ids.items() if "remove_job" not in section}
    return {key: {name: row[name] for name in row if name not in _IGNORED_KEYS} for key, row in found.items()}


def _list_pool_members(pool):
    for line in pvefiles.read("user.cfg").splitlines():
        if line.startswith(f"pool:{pool}:"):
            yield from filter(None, line.split(":")[3].split(","))
