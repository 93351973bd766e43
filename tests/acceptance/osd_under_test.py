"""One node with many disks, and calls of ceph_osd on it."""

from __future__ import annotations

import json
import os
import re
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from ceph_under_test import CLUSTER_ONLY, NETWORK, Ceph, wait_for
from pve_rehearsal.rack import disks as names
from pve_rehearsal.rack.metal import qemu
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT, Site

SPEC = ROOT / "tests/rack/specs/osd.yml"
NODE = "pve1"
EMPTY = range(12)
# whatever makes an OSD on the machine, by its command line; our own process is not among them
KILLER = r"""
import os, signal
words = (b"pvestandin.worker", b"--mkfs", b"ceph-volume")
module = b"/usr/bin/python3\0"  # it came through standard input
for name in os.listdir("/proc"):
    try:
        command = open(f"/proc/{name}/cmdline", "rb").read() if name.isdigit() and int(name) != os.getpid() else b""
        if command == module or any(word in command for word in words):
            os.kill(int(name), signal.SIGKILL)
    except OSError:
        pass
"""


@contextmanager
def node(name: str, release: str = "trixie") -> Iterator[Ceph]:
    """A monitor, a manager, no OSD; pools put their copies on OSDs, not hosts."""
    with Rack.running(load_spec(SPEC, name, release)) as rack:
        ceph = Ceph(Site(rack, skip="ceph"))
        ceph.site.converge(*CLUSTER_ONLY)
        first_monitor(ceph)
        yield ceph


def first_monitor(ceph: Ceph) -> None:
    ceph.run(NODE, "pveceph install --repository no-subscription --version squid", stdin="y\n")
    ceph.run(NODE, f"pveceph init --network {NETWORK}")
    ceph.run(NODE, "pveceph mon create")
    ceph.run(NODE, "ceph osd crush rule create-replicated osds default osd")
    ceph.run(NODE, "ceph config set mon osd_pool_default_crush_rule 1")


def device(ceph: Ceph, index: int) -> str:
    spec = ceph.site.rack.spec
    return (qemu if spec.backend == "metal" else names).by_id(spec.nodes[0], index)


def entries(ceph: Ceph, indices: Sequence[int]) -> list[dict[str, Any]]:
    return [{"device": device(ceph, index)} for index in indices]


def start(ceph: Ceph, **options: Any) -> subprocess.Popen[str]:
    arguments = json.dumps(options)
    return subprocess.Popen(
        ["ansible", "-i", "inventories/rack", NODE, "-m", "baremetal.proxmox.ceph_osd", "-a", arguments],
        cwd=ROOT,
        stdin=subprocess.DEVNULL,
        env={**os.environ, "RACK_NAME": ceph.site.rack.name, "ANSIBLE_NOCOLOR": "1"},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )


def call(ceph: Ceph, **options: Any) -> dict[str, Any]:
    result = ceph.site.module(NODE, "ceph_osd", **options)
    assert not result.get("unreachable"), result
    return result


def made(ceph: Ceph, **options: Any) -> dict[str, Any]:
    """A call that must succeed."""
    result = call(ceph, **options)
    assert not result["failed"], result
    return result


def rows(ceph: Ceph) -> dict[int, dict[str, Any]]:
    return {row["osd"]: row for row in ceph.json("osd", "dump")["osds"]}


def has_answer(ceph: Ceph) -> bool:
    return ceph.command(NODE, ["ceph", "-s", "--connect-timeout", "5"])[1] == 0


def monitor_has_crashed(ceph: Ceph) -> bool:
    """Of the bug in Ceph that docs/troubleshooting.md describes, since the node has booted."""
    return "num_down_in_osds <= num_in_osds" in ceph.run(NODE, f"journalctl -b -u ceph-mon@{NODE}")


def osds_have_booted(ceph: Ceph) -> bool:
    """Asks the daemons that run: the monitor may still count them as up from before."""
    units = ceph.run(NODE, "systemctl list-units --state=running --plain --no-legend 'ceph-osd@*'")
    states = [
        ceph.command(NODE, ["ceph", "daemon", f"osd.{number}", "status"])[0]
        for number in re.findall(r"ceph-osd@(\d+)", units)
    ]
    return all('"state": "active"' in state for state in states)


def revive_monitor(ceph: Ceph) -> None:
    """The steps of docs/troubleshooting.md."""
    ceph.run(NODE, "systemctl stop ceph-osd.target")
    ceph.run(NODE, "systemctl reset-failed 'ceph-mon@*' && systemctl restart ceph-mon.target")
    wait_for(lambda: has_answer(ceph), "an answer of Ceph", 120)
    for number, row in rows(ceph).items():
        if "new" in row["state"]:
            ceph.run(NODE, f"ceph osd out {number}")
    ceph.run(NODE, "systemctl start ceph-osd.target")


def pull_the_plug(ceph: Ceph) -> None:
    """And start the node again. Its OSDs race: if an old one boots before a new one, Ceph's monitor can crash."""
    ceph.site.rack.cut(NODE)
    ceph.site.rack.start(NODE)
    ceph.command(NODE, ["systemctl", "is-system-running", "--wait"])
    wait_for(lambda: monitor_has_crashed(ceph) or osds_have_booted(ceph), "the boot of the OSDs", 120)
    if monitor_has_crashed(ceph):
        print("the monitor has crashed")
        revive_monitor(ceph)


def gone(ceph: Ceph, indices: Sequence[int]) -> None:
    # the managers' own pool would lie on none
    ceph.run(
        NODE, "ceph config set mon mon_allow_pool_delete true; ceph osd pool rm .mgr .mgr --yes-i-really-really-mean-it"
    )
    made(ceph, config=entries(ceph, indices), state="absent", cleanup=True, force=list(EMPTY))
    assert rows(ceph) == {}


def twelve(ceph: Ceph) -> dict[str, tuple[float, int]]:
    """Twelve OSDs on empty disks in one call of the module, again, and one by one: {how: (seconds, calls of the API)}.

    None of them is left.
    """
    config = entries(ceph, EMPTY)

    def timed(work: Callable[[], object]) -> tuple[float, int]:
        begin, before = time.monotonic(), len(requests(ceph))
        work()
        return round(time.monotonic() - begin, 1), len(requests(ceph)) - before

    found = {"in one call": timed(lambda: made(ceph, config=config, timeout=900))}
    assert len(rows(ceph)) == len(config)
    found["again, unchanged"] = timed(lambda: made(ceph, config=config))
    gone(ceph, EMPTY)
    found["one by one"] = timed(lambda: [made(ceph, config=[one]) for one in config])
    assert len(rows(ceph)) == len(config)
    gone(ceph, EMPTY)
    return found


def requests(ceph: Ceph) -> list[str]:
    return ceph.run(NODE, "cat /var/log/pve-standin/requests.jsonl").splitlines()
