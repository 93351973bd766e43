"""The phase of Ceph killed and cut on its way: the next run is enough, and no OSD is lost or doubled."""

from __future__ import annotations

import random
from collections.abc import Callable

import builds
import pytest
from ceph_under_test import DISKS, Ceph, disks_of, osds, unchanged, whole, wishes, write_objects
from cluster_under_test import extra
from pve_rehearsal.rack.rack import Rack
from site_under_test import Site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.CLUSTER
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
def fixture_fresh(rack: Rack) -> Ceph:
    """Machines with a cluster, and no Ceph."""
    return Ceph(Site(rack, skip="guest"))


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


def smaller(fresh: Ceph) -> tuple[str, str]:
    """The inventory without the second disk of pve3 and without the erasure-coded pool."""
    disks = {node: disks_of(fresh, node) for node in fresh.nodes}
    disks["pve3"].pop()
    pools = [wish for wish in wishes(fresh, "pve_ceph_pools") if "erasure_coding" not in wish]
    return extra(
        {"disks_of_test": disks, "pve_ceph_osds": "{{ disks_of_test[inventory_hostname] }}", "pve_ceph_pools": pools}
    )


def has_pool(fresh: Ceph, prefix: str) -> bool:
    output, code = fresh.command("pve1", ["ceph", "osd", "pool", "ls", "--connect-timeout", "5"])
    return code == 0 and any(name.startswith(prefix) for name in output.split())


def kill_at_work(fresh: Ceph, task: str, begun: Callable[[], bool]) -> None:
    """Kills a run in this task, as soon as it has begun to change something."""
    with fresh.site.running(playbook="ceph.yml") as running:
        running.until_task(task)
        running.until(begun, f"a change by: {task}", 300, interval=0.2)
        running.interrupt()
    assert running.task == task, running.output


def test_runs_that_were_killed(fresh: Ceph):
    """One machine after another would take hours: the same machines are killed twelve times on their way.

    An OSD and a pool are left for the last two runs, which are killed while Ceph holds data.
    """
    part = smaller(fresh)
    for task, seconds in KILLS:
        moment = round(random.uniform(0, seconds), 1)
        print(f"killed {moment} s after the start of: {task}")
        with fresh.site.running(*part, playbook="ceph.yml") as running:
            running.until_task(task)
            running.ends_within(moment)
            running.interrupt()
    replicated, coded = (wish["name"] for wish in wishes(fresh, "pve_ceph_pools"))
    with fresh.site.running(*part, playbook="ceph.yml") as running:
        running.until_task(POOLS)
        running.until(lambda: has_pool(fresh, replicated), "the first pool", 300, interval=1)
        running.interrupt()
    check = write_objects(fresh)

    def creations() -> int:
        return fresh.site.writes("pve3").count("POST /nodes/pve3/ceph/osd")

    holding, asked = {row["uuid"] for row in osds(fresh)}, creations()
    assert len(holding) == 5
    kill_at_work(fresh, "Create OSDs", lambda: creations() > asked)
    assert not has_pool(fresh, coded)
    kill_at_work(fresh, POOLS, lambda: has_pool(fresh, coded))
    converged(fresh)
    assert holding < {row["uuid"] for row in osds(fresh)}
    fresh.run("pve1", check)


def test_a_node_that_was_cut_while_its_osds_were_made(fresh: Ceph):
    undo(fresh)
    begun = ["sh", "-c", 'test -n "$(ls -A /var/lib/ceph/osd 2>/dev/null)"']
    with fresh.site.running(playbook="ceph.yml", timeout=1800) as running:
        running.until_task("Create OSDs")
        running.until(
            lambda: fresh.site.rack.exec("pve2", begun).returncode == 0, "the first OSD on pve2", 180, interval=1
        )
        fresh.site.rack.cut("pve2")
        run = running.result()
    assert run.code != 0, run.output
    fresh.site.rack.start("pve2")
    converged(fresh)
