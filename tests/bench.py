"""`make bench`: how long things take, on one rack, from one run. Prints a table; asserts nothing."""

from __future__ import annotations

import contextlib
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "tests/acceptance"))

import bench_validation  # noqa: E402
import bench_watch  # noqa: E402
from osd_under_test import node, twelve  # noqa: E402
from site_under_test import Rack, Site, load_spec  # noqa: E402

DEFINITIONS = [
    {"storage": f"bench{number:02}", "type": "dir", "path": f"/srv/bench{number:02}", "content": ["backup", "iso"]}
    for number in range(50)
]
USERS = [{"userid": f"bench{number:03}@pve", "comment": "of make bench"} for number in range(200)]
ENTRIES = [{"path": "/vms", "ugid": user["userid"], "roleid": "PVEAuditor"} for user in USERS]
JOBS = [
    {
        "id": f"bench{number:02}",
        "schedule": f"{number % 24:02}:{number % 60:02}",
        "vmid": [1000 + number],
        "storage": "local",
        "mode": "snapshot",
        "prune_backups": {"keep_daily": 7, "keep_weekly": 4},
        "enabled": False,
    }
    for number in range(100)
]
TABLES = {
    name: {"config": config}
    for name, config in (("storage", DEFINITIONS), ("user", USERS), ("acl", ENTRIES), ("backup_job", JOBS))
}

TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"
CONTAINERS = [
    {
        "vmid": str(5000 + number),
        "name": f"bench{number:02}",
        "ostemplate": TEMPLATE,
        "rootfs": {"storage": "guests", "size": "1G"},
        "networks": {"net0": {"name": "eth0", "bridge": "vmbr0", "ip": "dhcp"}},
    }
    for number in range(50)
]
GONE = {
    "config": CONTAINERS,
    "state": "deleted",
    "allow_remove": [f"{one['vmid']} {one['name']}" for one in CONTAINERS],
}
OURS = {"baremetal.proxmox.container": {"config": ["{{ item }}"]}}
# It runs on the controller, as its documentation has it
THEIRS = {
    "community.proxmox.proxmox": {
        "node": "pve1",
        "vmid": "{{ item.vmid }}",
        "hostname": "{{ item.name }}",
        "ostemplate": TEMPLATE,
        "disk": "guests:1",
        "netif": {"net0": "name=eth0,bridge=vmbr0,ip=dhcp"},
    }
}
ROUNDS = 5
DRIFT = {
    "sysctl": "sed -i 's/= 600/= 601/' /etc/sysctl.d/zz-baremetal-proxmox.conf",
    "user": "pvesh set /access/users/alice@pve --comment other",
}


def timed(action: Callable[[], object]) -> float:
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def ansible(bench: Site, *arguments: str, program: str = "ansible") -> None:
    run(bench, [program, "-i", "inventories/rack", *arguments])


def run(bench: Site, command: list[str], **environment: str) -> None:
    done = subprocess.run(
        command,
        cwd=ROOT,
        env={**os.environ, "RACK_NAME": bench.rack.name, **environment},
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        raise SystemExit(done.stdout + done.stderr)


def requests(bench: Site) -> int:
    """API calls so far, on all nodes; a call that one node forwards to another counts once for each."""
    command = ["sh", "-c", "cat /var/log/pve-standin/requests.jsonl 2>/dev/null | wc -l"]
    return sum(int(bench.run(node, command)) for node in bench.nodes)


def row(what: str, value: str) -> None:
    print(f"{what:<62}{value:>12}", flush=True)


@contextlib.contextmanager
def each_container(host: str, task: dict[str, object]) -> Iterator[str]:
    """A playbook that runs a task for one container after the other."""
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as playbook:
        json.dump([{"hosts": host, "gather_facts": False, "tasks": [{**task, "loop": CONTAINERS}]}], playbook)
        playbook.flush()
        yield playbook.name


@contextlib.contextmanager
def community(bench: Site) -> Iterator[Callable[[], None]]:
    """The same with community.proxmox, from the package ansible. Its modules run on the controller."""
    rack = bench.rack
    with tempfile.TemporaryDirectory() as folder, each_container("localhost", THEIRS) as playbook:
        install = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--target", folder, "ansible"]
        subprocess.run(install, check=True)
        enter = ["nsenter", f"--net={rack.check_network()}"]
        local = ["--connection", "local", "--extra-vars", f"ansible_python_interpreter={sys.executable}"]
        yield lambda: run(
            bench,
            [*enter, "ansible-playbook", "--inventory", "localhost,", *local, playbook],
            ANSIBLE_COLLECTIONS_PATH=folder,
            PROXMOX_HOST=rack.spec.node("pve1").address,
            PROXMOX_USER="root@pam",
            PROXMOX_PASSWORD=(rack.directory / "password").read_text().strip(),
        )


def guests(bench: Site) -> None:
    """Fifty containers, in one call and one by one."""

    def module(arguments: dict[str, object]) -> None:
        ansible(bench, "pve1", "-m", "baremetal.proxmox.container", "-a", json.dumps(arguments))

    with each_container("pve1", OURS) as loop, community(bench) as theirs:
        ways: dict[str, Callable[[], None]] = {
            "in one call": lambda: module({"config": CONTAINERS}),
            "one by one": lambda: ansible(bench, loop, program="ansible-playbook"),
            "one by one with community.proxmox": theirs,
        }
        for how, make in ways.items():
            for what in (f"50 containers {how}", "    again, unchanged"):
                before = requests(bench)
                row(what, f"{timed(make):.1f} s")
                row("    API calls", str(requests(bench) - before))
            module(GONE)


def many_guests(bench: Site) -> None:
    """Runs without changes. The VMs are made from files, which is much faster."""
    seconds = {}
    for count in (50, 500):
        vmids = range(6000, 6000 + count)
        config = r"name: vm$id\nmemory: 512\n"
        make = f'for id in $(seq {vmids[0]} {vmids[-1]}); do printf "{config}" > /etc/pve/qemu-server/$id.conf; done'
        bench.run("pve1", ["sh", "-ec", make])
        listed = {"pve_guest_vms": [{"vmid": str(vmid), "name": f"vm{vmid}", "memory": 512} for vmid in vmids]}
        begin = time.monotonic()
        changed = bench.converge("-e", json.dumps(listed)).changed
        seconds[count] = time.monotonic() - begin
        assert not any(changed.values()), changed
    bench.run("pve1", ["sh", "-ec", "rm /etc/pve/qemu-server/6???.conf"])
    row("ratio run without changes, 500 guests / 50", f"{seconds[500] / seconds[50]:.2f}")


def against_ping(bench: Site, what: str, drift: str = "", playbook: str = "site.yml") -> None:
    """Pings and runs take turns, because the speed of a shared machine changes within minutes."""
    pings, runs = [], []
    for _time in range(ROUNDS):
        if drift:
            bench.run("pve1", ["sh", "-ec", drift])
        pings.append(timed(lambda: ansible(bench, "all", "-m", "ping")))
        runs.append(timed(lambda: bench.converge(playbook=playbook)))
    ping, seconds = statistics.median(pings), statistics.median(runs)
    row(f"ratio run {what} / ping ({seconds:.1f} s / {ping:.2f} s)", f"{seconds / ping:.1f}")


def planned_hook(bench: Site) -> None:
    """What ten unchanged tasks add to a run, compared with the same tasks in a playbook of their own."""
    copies = [{"content": "text", "dest": f"/root/bench{number}", "mode": "0644"} for number in range(10)]
    with tempfile.TemporaryDirectory() as directory:
        hook, playbook = Path(directory, "hook.yml"), Path(directory, "bare.yml")
        hook.write_text(json.dumps([{"ansible.builtin.copy": options} for options in copies]))
        play = {"hosts": "pve", "become": True, "gather_facts": False, "tasks": json.loads(hook.read_text())}
        playbook.write_text(json.dumps([play]))
        hooks = json.dumps({"pve_task_hooks": [{"after": "host", "tasks": str(hook), "plan": True}]})
        bench.converge("-e", hooks)
        rounds = []
        for _time in range(ROUNDS):
            ping = timed(lambda: ansible(bench, "all", "-m", "ping"))
            bare = timed(lambda: ansible(bench, str(playbook), program="ansible-playbook"))
            added = timed(lambda: bench.converge("-e", hooks)) - timed(bench.converge)
            rounds.append((added, bare, ping))
    added, bare, ping = map(statistics.median, zip(*rounds, strict=True))
    row(f"ratio planned hook / (playbook + ping) ({added:.1f} s / {bare + ping:.1f} s)", f"{added / (bare + ping):.2f}")


def first_run(bench: Site) -> dict[str, float]:
    """Return the seconds of each play."""
    seconds: dict[str, float] = defaultdict(float)
    play, last = "Start", time.monotonic()
    with bench.running() as running:
        for line in running.lines():
            now = time.monotonic()
            seconds[play] += now - last
            last = now
            if heading := re.match(r"PLAY \[(.*)\]", line):
                play = heading[1]
        if running.result().code:
            raise SystemExit(running.output)
    seconds[play] += time.monotonic() - last
    return seconds


@contextlib.contextmanager
def demo(name: str) -> Iterator[Site]:
    """The machines of `make demo`, still bare."""
    with Rack.running(load_spec(ROOT / "tests/rack/specs/demo.yml", name, "trixie", 3)) as rack:
        yield Site(rack)


def main() -> None:
    ratio, megabytes = bench_validation.many_hosts()
    row("ratio CPU to validate 5,000 guests, 32 hosts / 3", f"{ratio:.2f}")
    row("    memory", f"{megabytes:.0f} MB")
    row("ratio CPU to validate ten times the users and ACLs", f"{bench_validation.many_users():.1f}")
    with demo("bench-expert") as bare:
        script = ["tests/baseline.sh"]
        expert = timed(
            lambda: subprocess.run(script, cwd=ROOT, env={**os.environ, "RACK_NAME": bare.rack.name}, check=True)
        )
        row("tests/baseline.sh, the script of an expert", f"{expert:.1f} s")
    with demo("bench") as bench:
        ansible(bench, "all", "-m", "ping")
        ping = min(timed(lambda: ansible(bench, "all", "-m", "ping")) for _time in range(3))
        row("ansible all -m ping on the bare machines (best of three)", f"{ping:.2f} s")
        plays = first_run(bench)
        first = sum(plays.values())
        row("first site.yml", f"{first:.1f} s")
        for play, seconds in plays.items():
            if seconds >= 1:
                row(f"    {play}"[:62], f"{seconds:.1f} s")
        row("ratio first run / expert", f"{first / expert:.2f}")
        before = requests(bench)
        second = timed(bench.converge)
        calls = requests(bench) - before
        row("second site.yml, no change", f"{second:.1f} s")
        row("API calls of the second run", str(calls))
        executions = bench.converge("-vvv").output.count("SSH: EXEC ssh ")
        row("remote executions of the second run", str(executions))
        for phase in ("plan", "validate", "preflight", "network"):
            seconds = min(timed(lambda: bench.play(playbook=f"{phase}.yml")) for _time in range(3))  # noqa: B023
            row(f"{phase}.yml alone, no change (best of three)", f"{seconds:.1f} s")
        against_ping(bench, "without changes")
        against_ping(bench, "of plan.yml", playbook="plan.yml")
        planned_hook(bench)
        for what, drift in DRIFT.items():
            against_ping(bench, f"with one changed {what}", drift)
        for what, value in bench_watch.rows(bench):
            row(what, value)
        row("storages, users, permissions, backup jobs", " + ".join(str(len(one["config"])) for one in TABLES.values()))
        arguments = ["pve1", "-m", "baremetal.proxmox.resources", "-a", json.dumps({"config": TABLES})]
        for what in ("    created in one remote execution", "    again, unchanged"):
            before = requests(bench)
            row(what, f"{timed(lambda: ansible(bench, *arguments)):.1f} s")
            row("    API calls", str(requests(bench) - before))
        guests(bench)
        many_guests(bench)
    with node("bench-osd") as ceph:
        for how, (seconds, calls) in twelve(ceph).items():
            row(f"12 OSDs on one node {how}", f"{seconds:.1f} s")
            row("    API calls", str(calls))


if __name__ == "__main__":
    main()
