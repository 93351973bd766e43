"""The phase of Ceph killed and cut on its way: the next run is enough, and no OSD is lost or doubled."""

from __future__ import annotations

import contextlib
import os
import random
import subprocess

import pytest
from ceph_under_test import DISKS, Ceph, cluster, unchanged, wait_for, whole, wishes, write_objects
from site_under_test import kill
from watching import until_task

POOLS = "Configure CRUSH rules, pools, file systems and OSD flags"
# A task, and the most seconds from its start to the kill. The tenth run is killed when it has made a pool.
KILLS = (
    ("Install Ceph", 15),
    ("Initialize Ceph", 2),
    ("Create monitors one at a time", 5),
    ("Create monitors one at a time", 10),
    ("Create managers", 3),
    ("Create OSDs", 5),
    ("Create OSDs", 10),
    ("Create metadata servers", 2),
    (POOLS, 1),
)
STOP = """
umount -q /mnt/pve/* || true
for unit in $(systemctl list-units --plain --no-legend --all 'ceph-*@*' | cut -d' ' -f1); do
  systemctl disable -q --now $unit
done
"""
PURGE = f"""
pveceph purge
rm -rf /var/lib/ceph/mon/* /var/lib/ceph/mgr/* /var/lib/ceph/mds/* /var/lib/ceph/osd/* /etc/systemd/system/ceph-osd@*.d
systemctl daemon-reload
for disk in {" ".join(DISKS)}; do wipefs -qa $disk; blkdiscard -f $disk; done
"""


@pytest.fixture(name="fresh", scope="module")
def fixture_fresh():
    """Machines with a cluster, and no Ceph."""
    with cluster("ceph-killed", os.environ.get("RACK_RELEASE", "trixie")) as fresh:
        yield fresh


def undo(fresh: Ceph) -> None:
    """No Ceph again; its packages stay."""
    for line in fresh.run("pve1", "pvesm status").splitlines()[1:]:
        name, kind = line.split()[:2]
        if kind in ("rbd", "cephfs"):
            fresh.run("pve1", f"pvesm remove {name}")
    fresh.everywhere("stop", lambda node: fresh.run(node, STOP))
    fresh.everywhere("purge", lambda node: fresh.run(node, PURGE))


def converged(fresh: Ceph) -> None:
    fresh.site.converge()
    fresh.settle(seconds=300)
    whole(fresh)
    unchanged(fresh, "site.yml")


def interrupt(process: subprocess.Popen[str]) -> None:
    assert process.poll() is None, process.communicate()[0]
    kill(process.pid)
    process.communicate()


def test_ten_runs_that_were_killed(fresh: Ceph):
    """One machine after another would take hours: the same machines are killed ten times on their way."""
    for task, seconds in KILLS:
        process = fresh.site.start(playbook="ceph.yml")
        until_task(process, task)
        moment = round(random.uniform(0, seconds), 1)
        print(f"killed {moment} s after the start of: {task}")
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(moment)
        interrupt(process)
    process = fresh.site.start(playbook="ceph.yml")
    until_task(process, POOLS)
    wait_for(lambda: process.poll() is not None or has_pool(fresh), "the first pool", 300)
    interrupt(process)
    check = write_objects(fresh)
    converged(fresh)
    fresh.run("pve1", check)


def has_pool(fresh: Ceph) -> bool:
    pool = next(wish["name"] for wish in wishes(fresh, "pve_ceph_pools") if "erasure_coding" not in wish)
    output, code = fresh.command("pve1", ["ceph", "osd", "pool", "ls", "--connect-timeout", "5"])
    return code == 0 and pool in output.split()


def test_a_node_that_was_cut_while_its_osds_were_made(fresh: Ceph):
    undo(fresh)
    process = fresh.site.start(playbook="ceph.yml")
    until_task(process, "Create OSDs")
    begun = ["sh", "-c", 'test -n "$(ls -A /var/lib/ceph/osd 2>/dev/null)"']
    wait_for(lambda: fresh.site.rack.exec("pve2", begun).returncode == 0, "the first OSD on pve2", 180)
    fresh.site.rack.cut("pve2")
    output, _none = process.communicate(timeout=1200)
    assert process.returncode != 0, output
    fresh.site.rack.start("pve2")
    converged(fresh)
