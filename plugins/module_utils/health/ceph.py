# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph's daemons and health checks, from the part C(ceph) of node_info."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ..ceph.health import counts, osd_problem
from .trouble import Trouble, key_of

Ceph = Mapping[str, Any]
# What a node, an OSD or a monitor causes while it is away or catches up
_CONSEQUENCES = re.compile(
    r"OSD_DOWN|OSD_\w+_DOWN|OSD_SLOW_PING_TIME_\w+|PG_AVAILABILITY|PG_DEGRADED|OBJECT_MISPLACED|SLOW_OPS|MON_DOWN"
    r"|MON_CLOCK_SKEW|MON_NETSPLIT|MGR_DOWN|FS_DEGRADED|MDS_INSUFFICIENT_STANDBY|MDS_SLOW_\w+"
)
_CAUSES = (key_of("node"), key_of("osd"), key_of("mon"))


def own(ceph: Ceph, flags: Mapping[str, bool], maintenance: Collection[str]) -> list[str]:
    """Return the checks that only report the flags of the inventory, or those of the nodes in maintenance."""
    declared = {name for name, value in flags.items() if value}
    declared |= {"pauserd", "pausewr"} if "pause" in declared else set()
    buckets = {*maintenance, *(osd["bucket"] for osd in ceph.get("osds", ()) if osd["host"] in maintenance)}
    found = []
    for check in (ceph.get("health") or {}).get("checks", ()):
        if check["check"] == "OSDMAP_FLAGS" and set(check["summary"].split()[0].split(",")) <= declared:
            found.append(check["check"])
        elif check["check"] == "OSD_FLAGS" and check["detail"]:
            hosts = (re.fullmatch(r"host (\S+) has flags noout", line) for line in check["detail"])
            found += [check["check"]] if all(one and one[1] in buckets for one in hosts) else []
    return found


def faulty_osds(ceph: Ceph) -> Iterator[tuple[Mapping[str, Any], str]]:
    """Each with its sentence."""
    for osd in ceph["osds"]:
        if (problem := osd_problem(osd["id"], osd)) and not osd["destroyed"]:
            yield osd, problem


def troubles(ceph: Ceph, accept: Collection[str]) -> Iterator[Trouble]:
    """An OSD that is up and out is being emptied by somebody."""
    for osd, problem in faulty_osds(ceph):
        if not osd["up"]:
            text = f"{osd['host']}: {problem}" if osd["host"] else problem
            yield Trouble(key_of("osd", osd["id"]), text, after=[key_of("node", osd["host"])])
    for name in (mon["name"] for mon in ceph["mons"] if not mon["in_quorum"]):
        yield Trouble(key_of("mon", name), f"{name}: Ceph's monitor is not in quorum", after=[key_of("node", name)])
    for check in (one for one in ceph["health"]["checks"] if counts(one, accept)):
        severe = check["severity"] == "HEALTH_ERR" or _loses_data_access(check)
        after = _CAUSES if _CONSEQUENCES.fullmatch(check["check"]) and not severe else ()
        key = key_of("ceph", check["check"], *(["severe"] if severe else []))
        yield Trouble(key, f"Ceph: {check['check']}: {check['summary']}", severe=severe, after=after)


def _loses_data_access(check: Mapping[str, Any]) -> bool:
    """Unlike peering, these states do not pass by themselves."""
    states = " ".join(check["detail"])
    return check["check"] == "PG_AVAILABILITY" and bool(re.search(r"\b(?:peered|down|incomplete)\b", states))
