"""`uid` and `rtime` in the setting `meta` of a guest, from Proxmox VE 9.3 on (PVE/GuestIdentity.pm of pve-guest-common)."""

from __future__ import annotations

import base64
import os
import re
import time

from . import paths, peers, pvefiles
from .errors import Failure


def _members(meta: object) -> dict[str, str]:
    return dict(re.findall(r"([^,=]+)=([^,]*)", str(meta or "")))


def _in_text(text: str, section: str = "") -> dict[str, str]:
    """The identity in a configuration, or in one of its sections."""
    part = text.partition(f"[{section}]\n")[2] if section else text
    line = re.search(r"(?m)^meta: (.*)$", re.split(r"(?m)^\[", part)[0])
    return {key: value for key, value in _members(line and line[1]).items() if key in ("rtime", "uid")}


def uid(text: str, section: str = "") -> str | None:
    return _in_text(text, section).get("uid")


def kept(file: str, meta: object) -> str:
    """`meta` with the identity that the file has, or with a new one."""
    identity = _in_text(pvefiles.read(file)) or {
        "rtime": str(time.time_ns() // 10**6),
        "uid": base64.b32encode(os.urandom(20)).decode().lower()[:20],
    }
    return ",".join(f"{key}={value}" for key, value in sorted((_members(meta) | identity).items()))


def to_adopt(title: str, before: str, saved: str, *, allow_mismatch: bool) -> str | None:
    """The uid that a restore would take from the backup. `before`: the configuration before its reservation."""
    own, wanted = uid(before), uid(saved)
    if paths.release() < (9, 3) or not wanted:
        return None
    if not own or wanted == uid(before, "PENDING"):
        return wanted
    if own != wanted and not allow_mismatch:
        raise Failure(f"backup belongs to another guest: {title} has the uid '{own}' - use 'allow-identity-mismatch'")
    return None


def require_support(node: str) -> None:
    """For the target of a clone or migration. One that does not tell its version is accepted."""
    if paths.release() < (9, 3) or node == paths.node_name() or not paths.is_machine():
        return
    told = peers.ask("/version").get(node, {}).get("version")
    if told and tuple(map(int, told.split("."))) < (9, 2, 33):
        raise Failure(
            f"node '{node}' has Proxmox VE {told}, and a guest identity needs 9.2.33 - upgrade the node first"
        )


def adopt(file: str, wanted: str | None) -> None:
    holders = (one.read_text() for one in paths.pve("nodes").glob("*/*/*.conf"))
    if wanted and wanted not in map(uid, holders):
        text = pvefiles.read(file)
        pvefiles.write(file, text.replace(f"uid={uid(text)}", f"uid={wanted}"))
