"""A rolling upgrade with Ceph, HA and guests, and its refusal. The simulation has the kills and the other faults."""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import builds
import pytest
from pve_rehearsal.rack.errors import RackError
from site_under_test import Rack, Site
from watch_under_test import Watch, watched
from watching import assert_unchanged

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.CEPH
RULES = json.dumps({"pve_upgrade_guests": {"gpu": "keep", "build": "migrate", "*": "interrupt"}})
MACHINES = (110, 130, 131, 132, 140)
CONTAINERS = (120, 121, 122, 123, 124, 125)
# dns1 and dns2 share it
SHARED = "10.99.0.110"
# Old versions of a package, and of a kernel, whose upgrade requires a reboot
OUTDATE = r"""
import re
path = "/var/lib/dpkg/status"
with open(path) as file:
    text = file.read()
pattern = r"^(Package: (?:pve-manager|proxmox-kernel-\S+-pve-signed)\n(?:.+\n)*?Version: ).*$"
text, count = re.subn(pattern, r"\g<1>1.0", text, flags=re.MULTILINE)
assert count == 2
with open(path, "w") as file:
    file.write(text)
"""
# Printed at the end: the longest time in which the shared address does not answer, and how often each guest was asked for and not
# running. Any node may tell.
PROBE = """
import json, signal, socket, ssl, sys, time, urllib.parse, urllib.request
address, secret, *nodes = sys.argv[1:]
password = open(secret).read().strip()
context = ssl._create_unverified_context()
answered, longest, down, cookie = time.monotonic(), 0.0, {}, ""
def ask(node, path, data=None):
    body = urllib.parse.urlencode(data).encode() if data else None
    url = f"https://{node}:8006/api2/json{path}"
    request = urllib.request.Request(url, body, {"Cookie": f"PVEAuthCookie={cookie}"})
    return json.load(urllib.request.urlopen(request, timeout=2, context=context))["data"]
def end(*_):
    print(json.dumps([longest, down]), flush=True)
    sys.exit()
signal.signal(signal.SIGTERM, end)
cookie = ask(nodes[0], "/access/ticket", {"username": "root@pam", "password": password})["ticket"]
while True:
    try:
        socket.create_connection((address, 22), 1).close()
        answered = time.monotonic()
    except OSError:
        pass
    longest = max(longest, time.monotonic() - answered)
    for node in nodes:
        try:
            for row in ask(node, "/cluster/resources?type=vm"):
                down[row["vmid"]] = down.get(row["vmid"], 0) + (row["status"] != "running")
            break
        except OSError:
            continue
    time.sleep(1)
"""


@pytest.fixture(scope="module", name="made")
def fixture_made(rack: Rack) -> Site:
    made = Site(rack)
    share_storage(made)
    made.converge()
    start_machines(made)
    return made


@pytest.fixture(scope="module", name="home")
def fixture_home(made: Site) -> dict[int, tuple[str, str, str]]:
    """Where the guests belong."""
    return guests(made)


def share_storage(made: Site) -> None:
    """The stand-in only shows a volume on all nodes if its storage was shared when the volume was created."""
    made.run("pve1", ["pvesm", "set", "guests", "--shared", "1"])
    move = ["--disk", "scsi0", "--storage", "guests", "--delete", "1"]
    for vmid, (node, _state, _tags) in guests(made).items():
        made.run(node, ["pvesh", "create", f"/nodes/{node}/qemu/{vmid}/move_disk", *move])


def start_machines(made: Site) -> None:
    """The HA manager moves the first one. One has a disk that only its node has, and one a device."""
    made.run("pve1", ["pvesm", "add", "dir", "scratch", "--path", "/srv/scratch", "--content", "images"])
    made.run("pve1", ["pvesh", "set", "/cluster/ha/resources/vm:110", "--state", "started"])
    made.run("pve1", ["pvesh", "create", "/nodes/pve1/qemu", "--vmid", "131", "--name", "vm131"])
    disk = ["--scsi0", "scratch:1", "--name", "vm132"]
    made.run("pve1", ["pvesh", "create", "/nodes/pve1/qemu", "--vmid", "132", *disk])
    device = ["--hostpci0", "0000:01:00.0", "--name", "gpu"]
    made.run("pve3", ["pvesh", "create", "/nodes/pve3/qemu", "--vmid", "140", *device])
    found = guests(made)
    for vmid in MACHINES[1:]:
        made.run("pve1", ["pvesh", "create", f"/nodes/{found[vmid][0]}/qemu/{vmid}/status/start"])
    # by the HA manager
    started = "until pvesh get /nodes/pve1/qemu/110/status/current | grep -q running; do sleep 1; done"
    made.run("pve1", ["timeout", "60", "sh", "-c", started])


def guests(made: Site) -> dict[int, tuple[str, str, str]]:
    """Node, state and tags."""
    command = ["pvesh", "get", "/cluster/resources", "--type", "vm", "--output-format", "json"]
    rows = json.loads(made.run("pve1", command))
    return {row["vmid"]: (row["node"], row["status"], row.get("tags", "")) for row in rows}


def outdate(made: Site) -> None:
    for node in made.nodes:
        made.run(node, ["python3", "-c", OUTDATE])


def finish(made: Site, home: dict[int, tuple[str, str, str]]) -> None:
    """A run that completes leaves nothing behind, and the next one has nothing to do."""
    made.converge("-e", RULES, playbook="upgrade.yml")
    assert guests(made) == home
    flags = json.loads(made.run("pve1", ["ceph", "osd", "dump", "--format", "json"]))["crush_node_flags"]
    status = json.loads(
        made.run("pve1", ["pvesh", "get", "/cluster/ha/status/manager_status", "--output-format", "json"])
    )
    assert (flags, set(status["manager_status"]["node_status"].values())) == ({}, {"online"})
    for node in made.nodes:
        assert "1.0" not in made.run(node, ["dpkg-query", "-Wf", "${Version}\n", "pve-manager"]).split()
    assert_unchanged(made.converge("-e", RULES, playbook="upgrade.yml"))


class Writer(threading.Thread):
    """Writes objects into a pool, on whatever node is up, and knows which of them Ceph has taken."""

    def __init__(self, made: Site) -> None:
        super().__init__(daemon=True)
        self.made, self.ended, self.written = made, threading.Event(), 0

    def run(self) -> None:
        while not self.ended.wait(1):
            for node in self.made.nodes:
                with contextlib.suppress(AssertionError, RackError):
                    self.made.run(
                        node,
                        ["sh", "-ec", f"seq {self.written} 20000 | timeout 20 rados -p vms put up{self.written} -"],
                    )
                    self.written += 1
                    break

    def check(self) -> int:
        self.ended.set()
        self.join()
        compare = "seq $i 20000 > /tmp/wanted; rados -p vms get up$i /tmp/found; cmp /tmp/wanted /tmp/found"
        self.made.run("pve1", ["sh", "-ec", f"for i in $(seq 0 {self.written - 1}); do {compare}; done"])
        return self.written


@pytest.fixture(name="watch")
def fixture_watch(made: Site, tmp_path: Path) -> Iterator[Watch]:
    """The interval is short, because these machines reboot in seconds."""
    with watched(made, tmp_path, interval=15) as watch:
        yield watch


def test_guests_keep_running(made: Site, home: dict[int, tuple[str, str, str]], watch: Watch):
    outdate(made)
    assert {vmid for vmid, (_node, state, _tags) in home.items() if state == "running"} == {*MACHINES, *CONTAINERS}
    addresses = [node.address for node in made.rack.spec.nodes]
    secret = str(made.rack.directory / "password")
    enter = ["nsenter", f"--net={made.rack.check_network()}", sys.executable, "-c", PROBE, SHARED, secret, *addresses]
    writer = Writer(made)
    writer.start()
    with subprocess.Popen(enter, stdout=subprocess.PIPE, text=True) as probe:
        try:
            finish(made, home)
        finally:
            probe.terminate()
        longest, down = json.loads(probe.communicate()[0])
    print(
        f"{SHARED} did not answer for {longest:.1f} s; seconds without a guest: {down}; objects written: {writer.check()}"
    )
    assert longest < 30
    # Containers are started again, and 132 is off while its node is upgraded. VMs move while they run, but on the rack,
    # no node has them for a moment.
    assert max(down[str(vmid)] for vmid in MACHINES if vmid != 132) < 10
    assert max(down[str(vmid)] for vmid in CONTAINERS) < 60
    heartbeats = len(watch.services.received("heartbeat"))
    watch.rounds(3)
    assert watch.messages() == []
    assert 0 < heartbeats < len(watch.services.received("heartbeat"))


def test_nothing_happens_while_ceph_is_degraded(made: Site, home: dict[int, tuple[str, str, str]]):
    node = home[130][0]
    outdate(made)
    made.run(node, ["systemctl", "stop", "ceph-osd.target"])
    run = made.play("-e", RULES, "-e", "pve_upgrade_patience=10", "--limit", node, playbook="upgrade.yml")
    run.assert_refused("OSD_DOWN")
    assert_unchanged(run)
    assert guests(made) == home
