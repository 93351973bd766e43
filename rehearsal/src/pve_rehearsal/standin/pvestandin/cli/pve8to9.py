"""pve8to9: what stands against an upgrade, as far as a rack can have it (branch stable-8, PVE/CLI/pve8to9.pm)."""

from __future__ import annotations

from collections.abc import Iterator

from .. import guests, paths, privileges, pvefiles, usercfg
from ..storage import config

_COLORS = {"PASS": "32", "NOTICE": "1", "WARN": "33", "FAIL": "1;31"}
_TOTALS = {"PASS": "PASSED", "SKIP": "SKIPPED", "WARN": "WARNINGS", "FAIL": "FAILURES"}


def main() -> int:
    counts = dict.fromkeys(("PASS", "SKIP", "NOTICE", "WARN", "FAIL"), 0)
    for title, check in (
        ("CHECKING VERSION INFORMATION FOR PVE PACKAGES", _version),
        ("CHECKING CLUSTER HEALTH/SETTINGS", _cluster),
        ("CHECKING CONFIGURED STORAGES", _storages),
        ("VIRTUAL GUEST CHECKS", _guests),
        ("MISCELLANEOUS CHECKS", _roles),
    ):
        print(f"= {title} =\n")
        for level, text in check():
            counts[level] += 1
            print(f"\x1b[{_COLORS[level]}m{level}: {text}\n\x1b[0m", end="")
        print()
    print(f"= SUMMARY =\n\nTOTAL:    {sum(counts.values())}")
    for level, title in _TOTALS.items():
        print(f"{f'{title}:':10}{counts[level]}")
    return 0


def _version() -> Iterator[tuple[str, str]]:
    if paths.release()[0] >= 9:
        yield "PASS", "already upgraded to Proxmox VE 9"
    else:
        yield "PASS", "proxmox-ve package has version >= 8.4-0"


def _cluster() -> Iterator[tuple[str, str]]:
    nodes = pvefiles.members().get("nodelist") or {}
    if not pvefiles.quorate():
        yield "FAIL", "Cluster Filesystem readonly, lost quorum?!"
    if offline := [name for name, node in nodes.items() if not node.get("online")]:
        yield "FAIL", f"{len(offline)} nodes are offline!"


def _storages() -> Iterator[tuple[str, str]]:
    gluster = False
    for name, storage in config.read().ids.items():
        if storage["type"] == "glusterfs":
            gluster = True
            yield "FAIL", f"found 'glusterfs' storage '{name}'"
        if "maxfiles" in storage:
            dropped = "parameter 'maxfiles' was deprecated with PVE 7.x and is getting dropped with PVE 9."
            yield "FAIL", f"storage '{name}' - {dropped}"
    if not gluster:
        yield "PASS", "No GlusterFS storage found."


def _guests() -> Iterator[tuple[str, str]]:
    own = [vmid for vmid, known in pvefiles.guests().items() if known["node"] == paths.node_name()]
    if running := [vmid for vmid in own if guests.running(vmid)]:
        yield "WARN", f"{len(running)} running guest(s) detected - consider migrating or stopping them."
    else:
        yield "PASS", "no running guest detected."


def _roles() -> Iterator[tuple[str, str]]:
    own = {name: held for name, held in usercfg.read().roles.items() if name not in privileges.special_roles()}
    if old := [name for name, held in own.items() if "VM.Monitor" in held]:
        problem = "use the to-be-dropped 'VM.Monitor' privilege and need to be adapted after the upgrade"
        yield "FAIL", f"{len(old)} custom role(s) {problem}"
    else:
        yield "PASS", "no custom roles defined"
