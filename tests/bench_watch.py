"""Part of `make bench`: one round of the watch, beside that of release 0.3.0.

Alone, on a rack that site.yml has built: `python3 tests/bench_watch.py [RACK]`. It replaces and then removes the watch of pve1.
"""

from __future__ import annotations

import json
import statistics
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/acceptance"))

from site_under_test import Rack, Site  # noqa: E402

RELEASE = "f0e9c5bc"
NODE, INTERVAL, REPEATS = "pve1", 5, 9
UNIT = "baremetal-proxmox-watch"
NOW, BEFORE = f"/usr/local/lib/{UNIT}", "/var/tmp/watch-of-the-release"
MAIN = "from collection.alerts.watch import main; raise SystemExit(main())"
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
    archive = subprocess.check_output(
        ["git", "archive", "--prefix=collection/", f"{RELEASE}:plugins/module_utils"], cwd=ROOT
    )
    unpack = f"mkdir -p {BEFORE}; tar -x -C {BEFORE}; echo '{MAIN}' > {BEFORE}/__main__.py"
    site.rack.exec(NODE, ["sh", "-ec", unpack], check=True, input=archive)


def one_round(site: Site, program: str) -> dict[str, float]:
    figures = json.loads(site.run(NODE, ["python3", "-c", MEASURE, program]))
    return dict(zip(FIGURES, figures, strict=True))


def measure(site: Site) -> dict[tuple[str, str], list[dict[str, float]]]:
    """Return the rounds by program and kind. The programs take turns. The median drops the round that compiles them."""
    rounds = defaultdict(list)
    for program in (NOW, BEFORE) * REPEATS:
        site.run(NODE, ["sh", "-ec", FORGET])
        rounds[program, "full"].append(one_round(site, program))
        # an earlier round would have nothing to read
        time.sleep(INTERVAL)
        rounds[program, "usual"].append(one_round(site, program))
    return rounds


def rows(site: Site) -> Iterator[tuple[str, str]]:
    try:
        install(site)
        rounds = measure(site)
    finally:
        site.module(NODE, "node_alerts", watch={"enabled": False})
        site.run(NODE, ["sh", "-ec", f"{FORGET}; rm -rf {BEFORE}"])
    for kind in KINDS:
        yield f"a {kind} round of the watch / that of {RELEASE}", ""
        for figure, unit in FIGURES.items():
            now = statistics.median(one[figure] for one in rounds[NOW, kind])
            before = statistics.median(one[figure] for one in rounds[BEFORE, kind])
            yield f"    ratio {figure} ({now:.0f} {unit} / {before:.0f} {unit})", f"{now / before:.2f}"


if __name__ == "__main__":
    for what, value in rows(Site(Rack.find(*sys.argv[1:]))):
        print(f"{what:<62}{value:>12}")
