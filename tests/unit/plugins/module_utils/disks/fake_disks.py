# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Disks and the API of a node, for the tests of storage on single machines."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, cast

from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd.disks import Disk
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Command, Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.file_systems import FileSystem

A, B, C, D = (f"/dev/disk/by-id/ata-{letter}" for letter in "ABCD")
KERNEL = {A: "/dev/sdb", B: "/dev/sdc", C: "/dev/nvme0n1", D: "/dev/sdd"}
# These and the answers of ZFS below are compared with the real ones by tests/contracts/test_zfs.py
FOREIGN = "status: The pool was last accessed by another system.\n"
IN_USE = "cannot import 'tank': pool was previously in use from another system."


def disk(link: str, *contents: dict[str, Any], empty: bool | None = None) -> Disk:
    told = {
        "stable_id": link,
        "contents": list(contents),
        "empty": not contents if empty is None else empty,
        "reason": None,
        "boot": False,
        "size": 4 << 30,
        "sector": {"logical": 512, "physical": 4096},
    }
    return Disk(KERNEL[link], told, ())


def mounted(link: str, place: str) -> Disk:
    device = f"{KERNEL[link]}1"
    return disk(link, {"device": device, "what": "mounted", "text": f"mounted on {place}", "places": [place]})


def in_pool(link: str, pool: str = "tank") -> Disk:
    return disk(link, {"device": f"{KERNEL[link]}1", "what": "zfs", "text": f"ZFS, pool {pool}", "pool": pool})


class FakeCli:
    """Takes every command, and has C(answers) by its first words. The longest match counts, and an exception is raised."""

    def __init__(self) -> None:
        self.asked: list[str] = []
        self.answers: dict[str, str | Exception] = {}

    def run(self, command: Command, *, timeout: float = 60, **given: Any) -> Output:
        argv = command.argv(given)
        self.asked.append(" ".join(argv))
        starts = [start for start in self.answers if self.asked[-1].startswith(start)]
        answer = self.answers[max(starts, key=len)] if starts else ""
        if isinstance(answer, Exception):
            raise answer
        return Output(argv, 0, answer)


class FakeDisks:
    """The partitions that ZFS makes exist on disks that are in a pool."""

    def __init__(self, *known: Disk, root: Path = Path("/nowhere")) -> None:
        self.all = {one.path: one for one in known}
        self.cli = FakeCli()
        self.machine = Machine(root, cast("Any", self.cli))

    def real(self, path: str) -> str:
        link, part, number = path.partition("-part")
        known = KERNEL.get(link)
        return f"{known}{number}" if part and known in self.all and self.all[known].contents else KERNEL.get(path, path)

    def find(self, path: str) -> Disk | None:
        return self.all.get(self.real(path))


@dataclass
class FakeApi:
    """C(trees): ZFS pools by name, as the API describes them."""

    only_compares = False
    directories: list[str] = field(default_factory=list)
    calls: list[tuple[str, dict[str, Any]]] = field(default_factory=list)
    awaited: list[Any] = field(default_factory=list)
    failure: Exception | None = None

    groups: list[str] = field(default_factory=list)
    trees: dict[str, Any] = field(default_factory=dict)

    def get(self, path: str) -> Any:
        """Only Proxmox VE has the last two kinds."""
        if "/zfs/" in path:
            return self.trees[path.rpartition("/")[2]]
        if path.endswith("/lvm"):
            return {"leaf": 0, "children": [{"name": name} for name in self.groups]}
        if path.endswith("/lvmthin"):
            return [{"lv": name, "vg": name} for name in self.groups] + [{"lv": "data", "vg": "pve"}]
        if path.endswith("/zfs"):
            return [{"name": name} for name in self.trees]
        return [{"name": f"/{name}", "path": f"/mnt/datastore/{name}"} for name in self.directories]

    def post(self, path: str, **params: Any) -> None:
        self.calls.append((path, params))
        if self.failure:
            raise self.failure

    def finish(self, workers: Any) -> None:
        self.awaited.append(workers)


def wanted(*config: dict[str, Any]) -> list[FileSystem]:
    return [FileSystem.from_config(item) for item in config]


def one(name: str = "store1", *devices: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "devices": list(devices or (A,)), **more}


def vdev(
    name: str, *children: dict[str, Any], state: str = "ONLINE", msg: str = "", errors: float = 0
) -> dict[str, Any]:
    """A line of C(zpool status -P)."""
    found = {"name": name, "state": state, "read": errors, "write": 0, "cksum": 0, "msg": msg}
    return {**found, "children": list(children)} if children else found


def gone(guid: str, device: str) -> dict[str, Any]:
    """The line of a disk that ZFS cannot find."""
    return vdev(guid, state="UNAVAIL", msg=f"was {device}-part1")


def listing(guid: str = "77", state: str = "ONLINE", status: str = "", name: str = "tank") -> str:
    """A pool in the answer of C(zpool import)."""
    return (
        f"  pool: {name}\n    id: {guid}\n state: {state}\n{status}action: Import it.\nconfig:\n\n\t{name} {state}\n\n"
    )


def datasets(name: str, mountpoint: str) -> str:
    """The answer of C(zfs list) for a pool without further datasets."""
    return f"{name}\t{mountpoint}\n"


def tree(pool: str, *vdevs: dict[str, Any], state: str = "ONLINE", **classes: list[dict[str, Any]]) -> dict[str, Any]:
    """The answer of /nodes/{node}/disks/zfs/{name}."""
    named = [{"name": name, "msg": "", "children": children} for name, children in classes.items()]
    return {
        "name": pool,
        "state": state,
        "errors": "No known data errors",
        "children": [vdev(pool, *vdevs, state=state), *named],
    }


def link(letter: str) -> str:
    return f"/dev/disk/by-id/ata-{letter}"


class Shelf(FakeDisks):
    """Any number of disks by letter. C(pooled) are in the pool tank, whose GUID is 77."""

    def __init__(self, pooled: str = "", empty: str = "", root: Path = Path("/nowhere")) -> None:
        super().__init__(root=root)
        for letter in empty:
            self.put(letter)
        for letter in pooled:
            self.put(letter, {"what": "zfs", "text": "ZFS, pool tank", "pool": "tank", "uuid": "77"})
        self.cli.answers["zpool get"] = "".join(f"{x}\tguid\t{ord(x)}\n{x}\tpath\t{link(x)}-part1\n" for x in pooled)

    def put(self, letter: str, *contents: dict[str, Any], **facts: Any) -> None:
        path = self.real(link(letter))
        entries = [{"device": f"{path}1", **entry} for entry in contents]
        self.all[path] = Disk(path, {**disk(A, *entries).facts, "stable_id": link(letter), **facts}, ())

    def real(self, path: str) -> str:
        return path.replace(link(""), "/dev/sd").replace("/dev/disk/by-id/wwn-", "/dev/sd").replace("-part", "")


def layout(*groups: str) -> list[dict[str, Any]]:
    """Vdevs from texts such as C(mirror:AB), or C(A) for a single disk."""
    found = []
    for number, (level, _colon, letters) in enumerate(group.rpartition(":") for group in groups):
        leaves = [vdev(f"{link(letter)}-part1") for letter in letters]
        found += [vdev(f"{level}-{number}", *leaves)] if level else leaves
    return found
