"""Volume groups, thin pools and ZFS pools on disks, by the tools themselves (PVE/API2/Disks/LVM.pm, LVMThin.pm, ZFS.pm).

Containers of the rack have neither device mapper nor ZFS, so there are none in them.
"""

from __future__ import annotations

import json
import os
import re
from typing import Any

from . import disks as listing
from . import paths, programs
from .ceph import disks
from .cluster import run
from .errors import Failure

ZPOOL = "/sbin/zpool"
_MIB = 2**20


def report(command: str, fields: str) -> list[dict[str, Any]]:
    """What lvs, vgs or pvs say, in bytes."""
    words = [command, "--reportformat", "json", "--units", "b", "--nosuffix", "-o", fields]
    [rows] = json.loads(listing.run(words) or '{"report": [{}]}')["report"]
    return next(iter(rows.values()), [])


def groups() -> list[dict[str, Any]]:
    physical = report("pvs", "pv_name,vg_name,pv_size,pv_free")
    return [
        {
            "name": group["vg_name"],
            "size": int(group["vg_size"]),
            "free": int(group["vg_free"]),
            "lvcount": int(group["lv_count"]),
            "leaf": 0,
            "children": [
                {"name": one["pv_name"], "size": int(one["pv_size"]), "free": int(one["pv_free"]), "leaf": 1}
                for one in physical
                if one["vg_name"] == group["vg_name"]
            ],
        }
        for group in report("vgs", "vg_name,vg_size,vg_free,lv_count")
    ]


def thin_pools() -> list[dict[str, Any]]:
    return [
        {
            "lv": one["lv_name"],
            "vg": one["vg_name"],
            "lv_size": int(one["lv_size"]),
            "used": int(int(one["lv_size"]) * float(one["data_percent"] or 0) / 100),
            "metadata_size": int(one["lv_metadata_size"]),
            "metadata_used": int(int(one["lv_metadata_size"]) * float(one["metadata_percent"] or 0) / 100),
        }
        for one in report("lvs", "lv_name,vg_name,lv_attr,lv_size,data_percent,lv_metadata_size,metadata_percent")
        if one["lv_attr"].startswith("t")
    ]


def assert_unused(device: str) -> None:
    found = disks.inspect(device)
    if found is None or found.used:
        raise Failure(f"device '{device}' is already in use")


def create_group(name: str, device: str) -> None:
    if any(group["name"] == name for group in groups()):
        raise Failure(f"volume group with name '{name}' already exists on node '{os.uname().nodename}'")
    run("pvcreate", "--metadatasize", "250k", device)
    run("vgcreate", name, device)


def create_thin_pool(name: str, device: str) -> None:
    """1 % is for metadata, within limits, and as much stays free to repair them."""
    create_group(name, device)
    [size] = [int(one["pv_size"]) for one in report("pvs", "pv_name,pv_size") if one["pv_name"] == device]
    data = size - 128 * _MIB
    metadata = min(max(data // 100, 2**30), 2**34)
    data -= 2 * metadata
    size_options = (f"-L{data // 1024}K", "--poolmetadatasize", f"{metadata // 1024}K")
    run("lvcreate", "--type", "thin-pool", *size_options, "-n", name, name)


def _zpool(*words: str) -> str:
    if not paths.at(ZPOOL).is_file():
        raise Failure("zfsutils-linux not installed")
    done = programs.run([ZPOOL, *words], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure(f"command '{ZPOOL} {' '.join(words)}' failed: exit code {done.returncode}")
    return done.stdout


def pools() -> list[dict[str, Any]]:
    names = ("name", "size", "alloc", "free", "frag", "dedup", "health")
    rows = [line.split() for line in _zpool("list", "-HpPLo", ",".join(names)).splitlines()]
    numbers = {"size": int, "alloc": int, "free": int, "frag": int, "dedup": float}
    return [{name: numbers.get(name, str)(text) for name, text in zip(names, row, strict=True)} for row in rows]


def pool(name: str) -> dict[str, Any]:
    """zpool status as a tree: its fields, and in `children` the pool's disks and each further class."""
    text, _config, rest = _zpool("status", "-P", name).partition("config:\n")
    config, _errors, errors = rest.partition("errors: ")
    fields = re.findall(r"^ *(\w+): (.*(?:\n\t.*)*)", text, re.MULTILINE)
    found: dict[str, Any] = {key: " ".join(value.split()) for key, value in fields}
    found |= {"name": found.pop("pool"), "errors": errors.strip().partition("\n")[0], "leaf": 0, "children": []}
    above = [found]
    for line in config.splitlines():
        words = line.split(maxsplit=5)
        if not words or words[0] == "NAME":
            continue
        depth = (len(line) - len(line.lstrip())) // 2
        vdev: dict[str, Any] = {"name": words[0], "msg": "", "leaf": 1}
        vdev |= {"state": words[1]} if len(words) > 1 else {}
        if len(words) > 4:
            vdev |= {key: _number(word) for key, word in zip(("read", "write", "cksum"), words[2:5], strict=True)}
            vdev["msg"] = words[5] if len(words) > 5 else ""
        del above[depth + 1 :]
        above[-1].setdefault("children", []).append(vdev)
        above[-1]["leaf"] = 0
        above.append(vdev)
    return found


def _number(word: str) -> float:
    """Perl takes 1.20K for 1.2."""
    digits = re.match(r"[\d.]*", word)
    return float(digits[0] or 0) if digits else 0


def create_pool(name: str, level: str, devices: list[str], draid: str, ashift: int, compression: str) -> None:
    pairs = [word for first in range(0, len(devices), 2) for word in ("mirror", *devices[first : first + 2])]
    given = dict(part.split("=") for part in draid.split(",") if part)
    layout = level + "".join(f":{given[key]}{key[0]}" for key in ("data", "spares") if key in given)
    vdevs = pairs if level == "raid10" else devices if level == "single" else [layout, *devices]
    run(ZPOOL, "create", "-o", f"ashift={ashift}", name, *vdevs)
    run("/sbin/zfs", "set", f"compression={compression}", name)
