# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph's own benchmarks, and the pool that they and the failure tests write to."""

from __future__ import annotations

import re
import statistics
from collections.abc import Mapping
from typing import Any

from ..ceph.connection import Ceph, CephError
from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from .load import Guard, last_line
from .units import PREFIX

NAME = APPLICATION = PREFIX
_GROUPS = 32
_OBJECT = 4 << 20
_WRITES = 21
_REPLICATED = 1


def _pools(ceph: Ceph) -> dict[str, Mapping[str, Any]]:
    return {one["pool_name"]: one for one in ceph.command("osd dump")["pools"]}


def exists(ceph: Ceph) -> bool:
    """A pool of this name that is put to another use is not ours."""
    pool = _pools(ceph).get(NAME)
    if pool and set(pool["application_metadata"]) - {APPLICATION}:
        raise ProxmoxError(f"The Ceph pool {NAME} is in use for something else.", hint="Rename it.")
    return pool is not None


def _require_removable(ceph: Ceph) -> None:
    for monitor in ceph.command("quorum_status")["quorum_names"]:
        setting = ceph.command("config show", who=f"mon.{monitor}", key="mon_allow_pool_delete", format="plain")
        if setting.strip() != "true":
            raise ProxmoxError(f"A scratch pool could not be removed: mon.{monitor} has mon_allow_pool_delete off.")


def create(ceph: Ceph) -> None:
    """With the copies and the rule of the first replicated pool, if possible one for guests."""
    _require_removable(ceph)
    others = [one for name, one in _pools(ceph).items() if name != NAME and one["type"] == _REPLICATED]
    others.sort(key=lambda one: "rbd" not in one["application_metadata"])
    like: dict[str, Any] = {}
    if others:
        rules = {one["rule_id"]: one["rule_name"] for one in ceph.command("osd crush rule dump")}
        like = {"rule": rules[others[0]["crush_rule"]], "size": others[0]["size"]}
    ceph.command("osd pool create", pool=NAME, pg_num=_GROUPS, pool_type="replicated", autoscale_mode="off", **like)
    ceph.command("osd pool application enable", pool=NAME, app=APPLICATION)
    if others:
        ceph.command("osd pool set", pool=NAME, var="min_size", val=str(others[0]["min_size"]))

    def clean() -> tuple[bool, str]:
        rows = (ceph.command("pg ls-by-pool", poolstr=NAME) or {}).get("pg_stats", ())
        ready = sum({"active", "clean"} <= set(row["state"].split("+")) for row in rows)
        return ready >= _GROUPS, f"{ready} of {_GROUPS} placement groups are clean"

    def patiently() -> tuple[bool, str]:
        try:
            return clean()
        except CephError as error:
            # the manager learns of the pool a moment later
            return False, str(error)

    Deadline(180).until("the scratch pool", patiently, interval=1)


def remove(ceph: Ceph) -> None:
    ceph.command("osd pool rm", pool=NAME, pool2=NAME, yes_i_really_really_mean_it=True)


def throughput(ceph: Ceph, guard: Guard, seconds: int) -> dict[str, float]:
    """MiB/s of one client. It writes at most a tenth of what the pool can take."""
    room = next(one["stats"]["max_avail"] for one in ceph.command("df")["pools"] if one["name"] == NAME)
    if not (objects := room // 10 // _OBJECT):
        raise ProxmoxError("Ceph has no room for a benchmark.")
    bench = ["rados", "--conf", ceph.path, "--pool", NAME, "bench", seconds]
    return {
        "write": _bandwidth(guard, [*bench, "write", "--no-cleanup", "--max-objects", objects], seconds),
        "read": _bandwidth(guard, [*bench, "seq"], seconds),
    }


def _bandwidth(guard: Guard, program: list[Any], seconds: int) -> float:
    output = guard.run(program, seconds)
    found = re.search(r"(?m)^Bandwidth \(MB/sec\): *([\d.e+]+)", output.stdout)
    if output.rc or not found:
        raise ProxmoxError(f"rados bench: {last_line(output)}")
    return round(float(found[1]), 1)


def osd_latencies(ceph: Ceph, node: str) -> list[dict[str, Any]]:
    """An OSD's benchmark of a single write is the time to its commit (run_osd_bench_test in src/osd/OSD.cc)."""
    up = {one["osd"] for one in ceph.command("osd dump")["osds"] if one["up"]}
    classes = {one["id"]: one.get("class") for one in ceph.command("osd crush dump")["devices"]}
    found = []
    for osd in ceph.command("osd metadata"):
        if osd.get("hostname", "").partition(".")[0] != node:
            continue
        number = osd["id"]
        apart = " with a DB device" if osd.get("bluefs_dedicated_db") == "1" else ""
        row = {"name": f"osd.{number}", "method": "osd", "kind": f"{classes.get(number) or 'no class'}{apart}"}
        row["devices"] = osd.get("devices", "")
        row["rotational"] = osd.get("bluestore_bdev_rotational", osd.get("rotational")) != "0"
        try:
            if number not in up:
                raise ProxmoxError("it is down")
            times = [ceph.tell(number, "bench", count=4096, size=4096)["elapsed_sec"] for _write in range(_WRITES)]
            row["worst_ms"] = round(max(times) * 1000, 3)
            found.append({**row, "ms": round(statistics.median(times) * 1000, 3)})
        except ProxmoxError as error:
            found.append({**row, "error": str(error)})
    return found
