"""One OSD of each of three hosts is removed at the same time, on real Ceph: no object may be lost."""

from __future__ import annotations

import json
import os
import subprocess

import builds
from ceph_under_test import Ceph, osds, wait_for
from pve_rehearsal.rack.rack import Rack
from site_under_test import ROOT, Site

BUILD = builds.CEPH_BY_HAND
OBJECTS = 300
WRITE = f"""
import rados
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("data") as pool:
    for number in range({OBJECTS}):
        pool.write_full(f"object-{{number}}", b"%8d" % number * 8192)
"""
READ = f"""
import rados
with rados.Rados(conffile="", conf={{"rados_osd_op_timeout": "60"}}) as cluster, cluster.open_ioctx("data") as pool:
    print(sum(pool.read(f"object-{{number}}", 65536) == b"%8d" % number * 8192 for number in range({OBJECTS})))
"""


def fill(made: Ceph) -> None:
    made.run(
        "pve1", "ceph osd pool create data 32 32 --autoscale-mode off; ceph osd pool application enable data rados"
    )
    # with a short log, Ceph has to backfill, as in a cluster that has been in use
    for name in ("osd_min_pg_log_entries", "osd_max_pg_log_entries", "osd_pg_log_trim_min"):
        made.run("pve1", f"ceph config set osd {name} 1")
    wait_for(lambda: made.json("status")["pgmap"]["num_pgs"] >= 32, "the new pool", 120)
    made.site.run("pve1", ["python3", "-c", WRITE])
    made.settle()


def remove(made: Ceph, seconds: int) -> subprocess.CompletedProcess[str]:
    """The OSD on the first disk of each host."""
    options = {"config": [{"device": "{{ rack_disks[0] }}"}], "state": "absent", "cleanup": True}
    arguments = json.dumps({**options, "drain_timeout": seconds})
    return subprocess.run(
        ["ansible", "-i", "inventories/rack", "pve", "-m", "baremetal.proxmox.ceph_osd", "-a", arguments],
        cwd=ROOT,
        env={**os.environ, "RACK_NAME": made.site.rack.name},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )


def paused_then_running(made: Ceph) -> None:
    before = [row["uuid"] for row in osds(made)]
    made.run("pve1", "ceph osd set nobackfill; ceph osd set norecover")
    paused = remove(made, 40)
    print(paused.stdout)
    assert paused.returncode != 0
    assert [(row["uuid"], row["up"]) for row in osds(made)] == [(one, 1) for one in before]
    assert sum(not row["in"] for row in osds(made)) == 3

    made.run("pve1", "ceph osd unset nobackfill; ceph osd unset norecover")
    running = remove(made, 900)
    assert running.returncode == 0, running.stdout
    assert [(row["up"], row["in"]) for row in osds(made)] == [(1, 1)] * 3
    assert int(made.site.run("pve1", ["python3", "-c", READ])) == OBJECTS


def test_osds_are_destroyed_only_after_their_data_has_moved(rack: Rack):
    made = Ceph(Site(rack))
    fill(made)
    paused_then_running(made)
