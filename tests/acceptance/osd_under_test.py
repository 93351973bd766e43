"""One node with many disks, and calls of ceph_osd on it."""

from __future__ import annotations

import json
import os
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from ceph_under_test import CLUSTER_ONLY, NETWORK, Ceph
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
