"""Part of `make bench`: one round of the watch.

Alone, on a rack that site.yml has built: `python3 tests/bench_watch.py [RACK]`. It replaces and then removes the watch of pve1.
"""

from __future__ import annotations

import json
import statistics
import sys
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/acceptance"))

from site_under_test import Rack, Site  # noqa: E402

NODE, INTERVAL, REPEATS = "pve1", 5, 9
UNIT = "baremetal-proxmox-watch"
PROGRAM = f"/usr/local/lib/{UNIT}"
FORGET = f"rm -f /etc/pve/priv/{UNIT}.json /var/lib/baremetal-proxmox/watch*.json"
# The first round reads everything, and the second only what every round reads
KINDS = ("full", "usual")
# Memory is the highest sum of all processes, with shared pages split among them. Samples may miss a short peak, which the
# kernel's figure for the largest process has. As a subreaper, this program also gets children that the watch abandons.
MEASURE = r"""
import contextlib, ctypes, json, os, re, resource, subprocess, sys, time
PR_SET_CHILD_SUBREAPER = 36
ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)

def kibibytes():
    family, total = {os.getpid()}, 0
    for pid in sorted(int(name) for name in os.listdir("/proc") if name.isdigit() and name not in others):
        with contextlib.suppress(OSError), open(f"/proc/{pid}/stat") as stat:
            if int(stat.read().rpartition(")")[2].split()[1]) in family:
                family.add(pid)
                with open(f"/proc/{pid}/smaps_rollup") as file:
                    total += sum(map(int, re.findall(r"(?m)^Pss: +(\d+)", file.read())))
    return total

others, peak = set(os.listdir("/proc")), 0
watch = subprocess.Popen(["/usr/bin/python3", "-I", sys.argv[1]], stdout=sys.stderr)
while watch.poll() is None:
    peak = max(peak, kibibytes())
    time.sleep(0.005)
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(json.dumps([(used.ru_utime + used.ru_stime) * 1000, peak / 1024, used.ru_maxrss / 1024]))
sys.exit(watch.returncode)
"""
FIGURES = {"CPU": "ms", "memory": "MiB", "largest process": "MiB"}


def install(site: Site) -> None:
    result = site.module(NODE, "node_alerts", watch={"interval": INTERVAL, "full_percent": 99, "heartbeat": ""})
    if result["failed"]:
        raise SystemExit(result["msg"])
    site.run(NODE, ["systemctl", "stop", f"{UNIT}.timer", f"{UNIT}.service"])


def one_round(site: Site) -> dict[str, float]:
    figures = json.loads(site.run(NODE, ["python3", "-c", MEASURE, PROGRAM]))
    return dict(zip(FIGURES, figures, strict=True))


def measure(site: Site) -> dict[str, list[dict[str, float]]]:
    """Return the rounds by kind. The median drops the round that compiles the program."""
    rounds = defaultdict(list)
    for _repeat in range(REPEATS):
        site.run(NODE, ["sh", "-ec", FORGET])
        rounds["full"].append(one_round(site))
        # an earlier round would have nothing to read
        time.sleep(INTERVAL)
        rounds["usual"].append(one_round(site))
    return rounds


def rows(site: Site) -> Iterator[tuple[str, str]]:
    try:
        install(site)
        rounds = measure(site)
    finally:
        site.module(NODE, "node_alerts", watch={"enabled": False})
        site.run(NODE, ["sh", "-ec", FORGET])
    for kind in KINDS:
        yield f"a {kind} round of the watch", ""
        for figure, unit in FIGURES.items():
            median = statistics.median(one[figure] for one in rounds[kind])
            yield f"    {figure}", f"{median:.0f} {unit}"


if __name__ == "__main__":
    for what, value in rows(Site(Rack.find(*sys.argv[1:]))):
        print(f"{what:<62}{value:>12}")
