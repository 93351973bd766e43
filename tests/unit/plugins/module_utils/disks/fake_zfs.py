# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The program zfs, as far as datasets need it. tests/contracts/test_datasets.py compares it with the real one."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks.fake_disks import listing

INHERITED = {
    "acltype": "off",
    "atime": "on",
    "compression": "on",
    "readonly": "off",
    "recordsize": "131072",
    "xattr": "on",
}
OWN = {
    "canmount": "on",
    "quota": "0",
    "refquota": "0",
    "refreservation": "0",
    "encryption": "off",
    "keylocation": "none",
}
FIXED = {"casesensitivity": "sensitive", "origin": "-", "keystatus": "-", "used": "24576", "referenced": "24576"}
OF_VOLUMES = {"type", "compression", "readonly", "refreservation", "encryption", "used", "volsize", "volblocksize"}
UNITS = {"K": 2**10, "M": 2**20, "G": 2**30, "T": 2**40}


def stored(name, value):
    if name.endswith(("size", "quota", "reservation")) or "@" in name:
        return str(int(value[:-1]) * UNITS[value[-1]]) if value[-1] in UNITS else value.replace("none", "0")
    return value


class Zfs:
    """C(datasets): their own properties. C(changes): the commands that are no questions."""

    def __init__(self, root: Path, *names: str) -> None:
        self.root, self.datasets, self.changes = root, {name: {} for name in names}, []
        self.snapshots, self.unmounted, self.other_mounts = {}, set(), []
        self.version, self.failing, self.ignored = "zfs-2.3.2-2", set(), set()
        self.machine = Machine(root, self)
        self.machine.hostname = "pve1"
        self.write("/dev/zfs", "")
        self.publish_mounts()

    def write(self, path, text="data"):
        self.machine.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.machine.path(path).write_text(text)

    def add(self, name, **values):
        self.datasets.setdefault(name, {}).update({key: stored(key, value) for key, value in values.items()})
        self.publish_mounts()

    def publish_mounts(self):
        mounts = [
            (name, self.get(name, "mountpoint")[1]) for name in self.datasets if self.get(name, "mounted")[1] == "yes"
        ]
        mounts += [("server:/export", path) for path in self.other_mounts]
        escaped = [[word.replace(" ", r"\040") for word in mount] for mount in mounts]
        self.write("/proc/self/mounts", "".join(f"{source} {path} zfs rw 0 0\n" for source, path in escaped))

    def get(self, name, key):
        """Return the source and the value."""
        own, (parent, _slash, leaf) = self.datasets[name], name.rpartition("/")
        if key == "type":
            return "-", "volume" if "volsize" in own else "filesystem"
        if "volsize" in own and key in ("mounted", "mountpoint", "canmount"):
            return "-", "-"
        if key == "mounted":
            may_mount = self.get(name, "mountpoint")[1].startswith("/") and own.get("canmount", "on") == "on"
            return "-", "yes" if may_mount and name not in self.unmounted else "no"
        if key in FIXED or key in ("encryptionroot", "keyformat"):
            return "-", own.get(key, FIXED.get(key))
        if key in own:
            return "local", own[key]
        if key in OWN or key == "volblocksize" or "@" in key:
            return "default", OWN.get(key, "16384" if key == "volblocksize" else "0")
        source, value = (
            self.get(parent, key) if parent else ("default", "/" if key == "mountpoint" else INHERITED.get(key))
        )
        if key == "mountpoint" and value.startswith("/"):
            value = f"{value.rstrip('/')}/{leaf}"
        return f"inherited from {parent}" if source == "local" else source, value

    def keys(self, name):
        lineage = [own for other, own in self.datasets.items() if f"{name}/".startswith(f"{other}/")]
        native = {"type", "mounted", "mountpoint", *INHERITED, *OWN, *FIXED}
        native = OF_VOLUMES if "volsize" in self.datasets[name] else native
        listed = {key for key in self.datasets[name] if "@" not in key}
        return sorted(native | listed | {key for own in lineage for key in own if ":" in key})

    def run(self, command, *, timeout=60, **given):
        argv = command.argv(given)
        verb, words = argv[1], argv[2:]
        if argv[0] == "zpool":
            return Output(argv, 0, listing(name="exported"))
        if verb not in ("get", "list", "version") and "-n" not in words:
            self.changes.append(" ".join(argv))
            if self.changes[-1] in self.failing:
                raise CliError(argv, 1, "", "cannot do that: out of space")
        text = getattr(self, f"_{verb}")(words) or ""
        self.publish_mounts()
        return Output(argv, 0, text)

    def _version(self, _words):
        return f"{self.version}\n"

    def _get(self, words):
        wanted, names = words[5], words[6:] or sorted(self.datasets)
        rows = [(name, key) for name in names for key in (self.keys(name) if wanted == "all" else wanted.split(","))]
        return "".join("\t".join((name, key, *self.get(name, key))) + "\n" for name, key in rows)

    def _list(self, words):
        return "".join(
            f"{name}\t{holds}\n" for name, holds in self.snapshots.items() if name.startswith(f"{words[-1]}@")
        )

    def _create(self, words):
        values = dict(word.split("=", 1) for word in words if "=" in word)
        if values.get("atime", "on") not in ("on", "off"):
            raise CliError(["zfs"], 1, "", f"cannot verify '{words[-1]}': 'atime' must be one of 'on | off'\n")
        if "-V" in words:
            size = stored("volsize", words[words.index("-V") + 1])
            values = {"volsize": size, "refreservation": str(int(size) + 2**21), **values}
        if "-n" not in words:
            assert words[-1].rpartition("/")[0] in self.datasets and words[-1] not in self.datasets
            self.add(words[-1], **values)

    def _set(self, words):
        values = dict(word.split("=", 1) for word in words if "=" in word)
        if values.get("canmount") == "on" and self.get(words[-1], "mounted")[1] == "no":
            self.unmounted.add(words[-1])
        self.add(words[-1], **{key: value for key, value in values.items() if key not in self.ignored})

    def _inherit(self, words):
        del self.datasets[words[1]][words[0]]

    def _mount(self, words):
        self.unmounted.remove(words[0])

    def _unmount(self, words):
        self.unmounted.add(words[0])

    def _snapshot(self, words):
        self.snapshots[words[0]] = 0

    def _destroy(self, words):
        name, at, _range = words[0].partition("@")
        if at:
            self.snapshots = {key: holds for key, holds in self.snapshots.items() if not key.startswith(f"{name}@")}
        else:
            assert not any(other.startswith((f"{name}/", f"{name}@")) for other in (*self.datasets, *self.snapshots))
            del self.datasets[name]
