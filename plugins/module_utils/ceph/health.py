# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waits for states of Ceph.

Each condition is a function of what C(ceph status), C(health detail) and so on answered: None when it is met, otherwise the
text for "last seen".
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from ..core.wait import Deadline
from .connection import Ceph, CephError

INTERVAL = 0.25
# Since 19.2.6 and 20.2.4, every cluster with older keys has such checks, two of them errors. Its data is still available.
_INSECURE = "AUTH_INSECURE_"
# Warnings that last for days, and say nothing about redundancy. Proxmox's rolling restart (PVE/Ceph/Services.pm) also
# passes over MON_CLOCK_SKEW, which can cost the quorum, and BLUESTORE_DISK_SIZE_MISMATCH, with which an OSD may crash.
_ADVISORY = frozenset(
    {
        "BLUESTORE_BLUEFS_OVERSIZED",
        "BLUESTORE_SLOW_OP_ALERT",
        "LARGE_OMAP_OBJECTS",
        "PG_NOT_DEEP_SCRUBBED",
        "PG_NOT_SCRUBBED",
        "RECENT_CRASH",
        "RECENT_MGR_MODULE_CRASH",
        "TELEMETRY_CHANGED",
    }
)


class CephWait:
    """Waits that share one deadline. That Ceph does not answer is a state, too."""

    def __init__(self, ceph: Ceph, deadline: Deadline | float) -> None:
        self.ceph = ceph
        self.deadline = deadline if isinstance(deadline, Deadline) else Deadline(deadline)

    def until(self, what: str, unmet: Callable[[], str | None], *, interval: float = INTERVAL) -> None:
        """Calls C(unmet) until it returns None. Raises Timeout."""

        def probe() -> tuple[bool, Any]:
            try:
                seen = unmet()
            except CephError as error:
                if not error.transient:
                    raise
                return False, str(error)
            return seen is None, seen

        self.deadline.until(what, probe, interval=interval)

    def quorum(self, names: Iterable[str] | None = None) -> None:
        """These monitors are in quorum, or all that the monitor map names."""
        wanted = None if names is None else list(names)
        what = f"the monitors {', '.join(wanted)} to be in quorum" if wanted else "all monitors to be in quorum"
        self.until(what, lambda: not_in_quorum(self.ceph.command("quorum_status"), wanted))

    def manager(self, name: str | None = None) -> None:
        """A manager is active, and the named one is active or a standby."""
        what = f"the manager {name} to be active or standby" if name else "a manager to be active"
        self.until(what, lambda: no_manager(self.ceph.command("mgr dump"), name))

    def osds(self, numbers: Collection[int] | None = None) -> None:
        """These OSDs, or all, are up and in."""
        what = f"the OSDs {', '.join(map(str, sorted(numbers)))}" if numbers else "all OSDs"
        self.until(f"{what} to be up and in", lambda: not_up(self.ceph.command("osd dump"), numbers))

    def pgs(self, *, manager: bool = True) -> None:
        """All placement groups are active and clean. Not C(manager): or no manager reports them."""

        def unmet() -> str | None:
            status = self.ceph.command("status")
            return not_clean(status) if manager or not outdated(status) else None

        self.until("all placement groups to be active+clean", unmet)

    def mds(self, filesystem: str | None = None) -> None:
        """The file system, or each, has as many active metadata servers as it wants."""
        what = f"the file system {filesystem}" if filesystem else "each file system"
        self.until(f"{what} to have its active MDS", lambda: no_mds(self.ceph.command("fs dump"), filesystem))

    def health(self, accept: Collection[str] = (), warn: Callable[[str], None] | None = None) -> None:
        """HEALTH_OK, or only checks of these names. C(warn) is told of each advisory check that is passed over."""
        what = "HEALTH_OK" + (f", or only {', '.join(sorted(accept))}" if accept else "")
        health: Mapping[str, Any] = {}

        def unmet() -> str | None:
            nonlocal health
            health = self.ceph.command("health", detail="detail")
            return unhealthy(health, accept)

        self.until(what, unmet)
        for one in checks(health):
            if warn and counts(one, accept):
                warn(f"Ceph reports {one['check']}: {one['summary']}. The run continues. See 'ceph health detail'.")

    def require(self, name: str) -> None:
        """One of the choices of C(HealthOptions.require)."""
        {
            "mons_quorum": self.quorum,
            "mgr_active": self.manager,
            "osds_up": self.osds,
            "pgs_clean": self.pgs,
            "mds_active": self.mds,
        }[name]()


def not_in_quorum(status: Mapping[str, Any], names: Collection[str] | None = None) -> str | None:
    """Of C(quorum_status)."""
    quorum = set(status["quorum_names"])
    known = [mon["name"] for mon in status["monmap"]["mons"]]
    missing = [name for name in (known if names is None else names) if name not in quorum]
    if not missing:
        return None
    strangers = [name for name in missing if name not in known]
    note = f"; not in the monitor map: {', '.join(strangers)}" if strangers else ""
    return f"in quorum: {', '.join(sorted(quorum)) or 'none'}; not: {', '.join(missing)}{note}"


def no_manager(dump: Mapping[str, Any], name: str | None = None) -> str | None:
    """Of C(mgr dump)."""
    active = dump.get("active_name") or None
    standbys = [one["name"] for one in dump.get("standbys", [])]
    seen = f"active: {active or 'none'}; standby: {', '.join(sorted(standbys)) or 'none'}"
    if not (active and dump.get("available")):
        return f"{seen}; not available"
    return None if name is None or name in (active, *standbys) else seen


def not_up(dump: Mapping[str, Any], numbers: Collection[int] | None = None) -> str | None:
    """Of C(osd dump)."""
    osds = {int(one["osd"]): one for one in dump["osds"]}
    unmet = []
    for number in sorted(osds if numbers is None else numbers):
        one = osds.get(number)
        if one is None:
            unmet.append(f"osd.{number} does not exist")
        elif problem := osd_problem(number, one):
            unmet.append(problem)
    return "; ".join(unmet) or None


def osd_problem(number: int, osd: Mapping[str, Any]) -> str | None:
    """Of one OSD in C(osd dump) or in the result of node_info. None if it is up and in."""
    if osd["up"] and osd["in"]:
        return None
    return f"osd.{number} is {'up' if osd['up'] else 'down'} and {'in' if osd['in'] else 'out'}"


def not_clean(status: Mapping[str, Any]) -> str | None:
    """Of C(status). Scrubbing does not matter."""
    states = {one["state_name"]: one["count"] for one in status["pgmap"].get("pgs_by_state", [])}
    return outdated(status) or unclean_states(states, status["pgmap"].get("num_pgs", 0))


def outdated(status: Mapping[str, Any]) -> str | None:
    """Of C(status). Without a manager, it keeps showing the last states of the placement groups."""
    return None if status.get("mgrmap", {}).get("available", True) else "no active manager reports placement groups"


def unclean_states(counts: Mapping[str, int], total: int) -> str | None:
    """Of the number of placement groups in each state. C(stale+active+clean) is the last word of an OSD that is down."""
    unmet = []
    for state, count in counts.items():
        words = set(state.split("+"))
        if "stale" in words or not {"active", "clean"} <= words:
            unmet.append(f"{count} {state}")
    unknown = total - sum(counts.values())
    return ", ".join(unmet + ([f"{unknown} without a state"] if unknown > 0 else [])) or None


def no_mds(dump: Mapping[str, Any], filesystem: str | None = None) -> str | None:
    """Of C(fs dump)."""
    unmet = []
    found = [one["mdsmap"] for one in dump["filesystems"] if filesystem in (None, one["mdsmap"]["fs_name"])]
    if filesystem and not found:
        return f"no file system {filesystem}"
    for one in found:
        active = sum(mds["state"] == "up:active" for mds in one["info"].values())
        if active < one["max_mds"]:
            states = ", ".join(f"{mds['name']} {mds['state']}" for mds in one["info"].values()) or "no MDS"
            unmet.append(f"{one['fs_name']}: {active} of {one['max_mds']} active ({states})")
    return "; ".join(unmet) or None


def unhealthy(health: Mapping[str, Any], accept: Collection[str] = ()) -> str | None:
    """Of C(health detail). As for Ceph itself, muted checks do not count. Neither do advisory ones."""
    bad = [one for one in checks(health) if counts(one, accept) and not is_advisory(one["check"], one["severity"])]
    return "; ".join(f"{one['check']}: {one['summary']}" for one in bad) or None


def is_advisory(name: str, severity: str) -> bool:
    """Whether a health check deserves a warning, but is no reason to wait or to fail."""
    return name in _ADVISORY and severity == "HEALTH_WARN"


def counts(check: Mapping[str, Any], accept: Collection[str]) -> bool:
    """Whether one of C(checks) has to be reported."""
    return not (check["muted"] or check["check"] in accept or check["check"].startswith(_INSECURE))


def key_advice(health: Mapping[str, Any]) -> str | None:
    """Of C(health detail): the warning about insecure authentication, for which nothing waits."""
    names = [one["check"] for one in checks(health) if one["check"].startswith(_INSECURE) and not one["muted"]]
    if not names:
        return None
    keys = any("GLOBAL_ID" not in name for name in names)
    remedy = (
        "No key was rotated: see pve-cephx-rotate-service-keys in docs/ceph.md" if keys else "See 'ceph health detail'"
    )
    return f"Ceph reports {', '.join(names)}. {remedy}."


def checks(health: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The checks of C(health detail): check, severity (HEALTH_WARN, HEALTH_ERR), summary, detail (list), muted."""
    return [
        {
            "check": name,
            "severity": one["severity"],
            "summary": one["summary"]["message"],
            "detail": [row["message"] for row in one.get("detail", [])],
            "muted": bool(one.get("muted")),
        }
        for name, one in sorted(health.get("checks", {}).items())
    ]
