"""One rack, the playbooks run against it, and what they leave behind."""

from __future__ import annotations

import contextlib
import json
import os
import queue
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from known_secrets import showing_arguments
from pve_rehearsal.rack import processes
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec

ROOT = Path(__file__).resolve().parents[2]
SPEC = ROOT / "tests/rack/specs/three.yml"
RECAP = re.compile(r"^(\S+)\s+: ok=(\d+)\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)
TASK = re.compile(r"^TASK \[(.*?)\]", re.MULTILINE)
FAILURE = re.compile(r"^(?:fatal|failed): \[([^\] ]+)[^\]]*\].*? => (?=\{)", re.MULTILINE)
# what a running cluster writes by itself, or makes anew for each cluster
VOLATILE = re.compile(
    r"/\.(version|clusterlog|rrd|members|debug|vmlist)$|/(lrm_status|manager_status|crm_commands)$|/priv/lock/"
    r"|/standin-volumes(/|$)|/ha/standin-maintenance$|/(lrm|manager)_status\.tmp\.|/baremetal-proxmox-turn\.json$"
)
UNIQUE = re.compile(
    r"\.(pem|key|srl|pub)$|/authkey|/known_hosts$|/ssh_known_hosts$|/authorized_keys$|/pve-www\.key$|/\.?clusterlog$"
    r"|/baremetal-proxmox-(guests|images|declared)/"
)
# Emulated machines that share two cores: an answer that is due at once can take a minute
PATIENCE = {
    "pve_host_reboot_timeout": 1800,
    "pve_network_confirm_timeout": 900,
    "pve_cluster_timeout": 1200,
    "pve_preflight_requirements": {
        "memory_gib": 1,
        "threads": 1,
        "boot_disk_gib": 4,
        "free_gib": 0.25,
        "free_install_gib": 1,
        # a machine takes its time from its hardware clock, which has whole seconds
        "clock_warn_seconds": 2,
        "clock_fail_seconds": 5,
        "latency_warn_ms": 1000,
        "latency_fail_ms": 5000,
    },
}
HISTORY = "/etc/pve/priv/baremetal-proxmox-history"
SNAPSHOT = r"""
import hashlib, json, os, sys
found = {}
for top in sys.argv[1:]:
    for directory, folders, files in os.walk(top):
        for name in folders + files:
            path = os.path.join(directory, name)
            if os.path.islink(path):
                found[path] = "-> " + os.readlink(path)
            elif os.path.isfile(path):
                with open(path, "rb") as file:
                    data = file.read()
                found[path] = data.decode() if path.startswith("/etc/pve/") else hashlib.sha256(data).hexdigest()
            else:
                found[path] = "directory"
print(json.dumps(found))
"""


@dataclass(frozen=True)
class Failure:
    """A task that failed on a host. `role` is empty for a task of a playbook."""

    host: str
    role: str
    task: str
    result: dict[str, Any]


@dataclass(frozen=True)
class Run:
    """One run of a playbook: exit code, output, and the recap as {host: {ok, changed, unreachable, failed}}."""

    code: int
    output: str

    @property
    def recap(self) -> dict[str, dict[str, int]]:
        keys = ("ok", "changed", "unreachable", "failed")
        return {host: dict(zip(keys, map(int, counts), strict=True)) for host, *counts in RECAP.findall(self.output)}

    @property
    def changed(self) -> dict[str, int]:
        return {host: counts["changed"] for host, counts in self.recap.items()}

    @property
    def failures(self) -> list[Failure]:
        """In their order, rescued ones too."""
        found = []
        for match in FAILURE.finditer(self.output):
            role, task = _role_and_task(["", *TASK.findall(self.output, 0, match.start())][-1])
            found.append(Failure(match[1], role, task, json.JSONDecoder().raw_decode(self.output, match.end())[0]))
        return found

    def assert_refused(self, *about: str, role: str | None = None, task: str | None = None) -> None:
        """The task that failed last did not crash, and names these things: a variable, a disk, a guest, the ID of a check.

        Earlier failures do not count, because they may have been rescued.
        """
        failures = self.failures
        assert self.code != 0 and failures, self.output
        assert "Traceback" not in self.output, self.output
        last = failures[-1]
        assert role in (None, last.role) and task in (None, last.task), self.output
        own = [one.result for one in failures if (one.role, one.task) == (last.role, last.task)]
        results = [json.dumps(result, ensure_ascii=False) for result in own]
        assert any(all(name in result for name in about) for result in results), self.output


def _role_and_task(heading: str) -> tuple[str, str]:
    role, _colon, task = heading.rpartition(" : ")
    return role.removeprefix("baremetal.proxmox."), task


class Running:
    """Ansible in the background. It is killed at the end of the block, and no wait lasts beyond `timeout` from its start."""

    def __init__(self, process: subprocess.Popen[str], timeout: float = 1200) -> None:
        self._process, self._deadline = process, time.monotonic() + timeout
        self._printed: list[str] = []
        self._unread: queue.SimpleQueue[str | None] = queue.SimpleQueue()
        # a full pipe would hold the run up
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def __enter__(self) -> Running:
        return self

    def __exit__(self, *_error: object) -> None:
        self.kill()

    def _read(self) -> None:
        assert self._process.stdout
        with self._process.stdout as stream:
            for line in stream:
                self._printed.append(line)
                self._unread.put(line)
        self._unread.put(None)

    def _left(self) -> float:
        return max(self._deadline - time.monotonic(), 0)

    @property
    def output(self) -> str:
        return "".join(self._printed)

    @property
    def task(self) -> str:
        """The one that has begun last."""
        return _role_and_task(["the beginning", *TASK.findall(self.output)][-1])[1]

    def ends_within(self, seconds: float) -> bool:
        try:
            self._process.wait(min(seconds, self._left()))
        except subprocess.TimeoutExpired:
            return False
        self._reader.join(30)
        return True

    def lines(self) -> Iterator[str]:
        """As they come, from where the last call has stopped."""
        while True:
            try:
                line = self._unread.get(timeout=self._left())
            except queue.Empty:
                raise AssertionError(f"The run has used up its time:\n{self.output}") from None
            if line is None:
                self._unread.put(None)
                return
            yield line

    def until_task(self, name: str) -> Run:
        """The run up to the start of a task. Fails if it ends without that task."""
        output = ""
        for line in self.lines():
            output += line
            if (heading := TASK.match(line)) and _role_and_task(heading[1])[1] == name:
                return Run(0, output)
        raise AssertionError(f"The task '{name}' never came:\n{self.output}")

    def until(self, condition: Callable[[], object], what: str, seconds: float, interval: float = 0.05) -> None:
        """Waits for something that the run brings about. Fails if it ends without that."""
        deadline = min(time.monotonic() + seconds, self._deadline)
        ended = False
        while not condition():
            assert not ended, f"The run has ended without {what}:\n{self.output}"
            assert time.monotonic() < deadline, f"Waited in vain for {what}:\n{self.output}"
            ended = self.ends_within(interval)

    def result(self, seconds: float = 1200) -> Run:
        """Waits for the end."""
        assert self.ends_within(seconds), f"The run has not ended in time:\n{self.output}"
        return Run(self._process.returncode, self.output)

    def kill(self) -> None:
        """Workers and all, unless it has ended."""
        if self._process.poll() is None:
            kill(self._process.pid)
        self._process.wait()
        self._reader.join(30)

    def interrupt(self) -> None:
        """Kills a run that must not have ended yet."""
        assert not self.ends_within(0), f"The run has ended before the kill:\n{self.output}"
        self.kill()


class Site:
    """A rack and its inventory."""

    def __init__(
        self, rack: Rack, skip: str = "", callback: str = "default", inventory: Path | str = "inventories/rack"
    ) -> None:
        """`skip`: tags of phases that every run leaves out."""
        self.rack, self.callback, self.inventory = rack, callback, inventory
        self.skip = ["--skip-tags", skip] if skip else []
        self.nodes = [node.name for node in rack.spec.nodes]

    def start(self, *arguments: str, playbook: str = "site.yml") -> subprocess.Popen[str]:
        environment = {
            **os.environ,
            **showing_arguments(arguments),
            "RACK_NAME": self.rack.name,
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_STDOUT_CALLBACK": self.callback,
            "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
            # the headings tell where a run is
            "PYTHONUNBUFFERED": "1",
        }
        return subprocess.Popen(
            ["ansible-playbook", "-i", str(self.inventory), f"playbooks/{playbook}", *self.skip, *arguments],
            cwd=ROOT,
            env=environment,
            # ssh would make the terminal's non-blocking under Ansible's feet
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def running(self, *arguments: str, playbook: str = "site.yml", timeout: float = 1200) -> Running:
        """For a `with` statement."""
        return Running(self.start(*arguments, playbook=playbook), timeout)

    def play(self, *arguments: str, playbook: str = "site.yml", timeout: float = 1200) -> Run:
        process = self.start(*arguments, playbook=playbook)
        try:
            output, _none = process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired:
            kill(process.pid)
            raise
        return Run(process.returncode, output)

    def converge(self, *arguments: str, playbook: str = "site.yml") -> Run:
        """A run that must succeed."""
        run = self.play(*arguments, playbook=playbook)
        assert run.code == 0, run.output
        return run

    def module(self, node: str, name: str, /, *, check: bool = False, **arguments: Any) -> dict[str, Any]:
        """The result of a module of the collection; C(diff) and C(warnings) are what Ansible prints of them."""
        settings = {
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_STDOUT_CALLBACK": "minimal",
            "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        }
        words = ["ansible", "-i", "inventories/rack", node, "--become", "--diff", "-m", f"baremetal.proxmox.{name}"]
        # Ansible takes {} for a free-form argument
        if arguments:
            words += ["-a", json.dumps(arguments)]
        done = subprocess.run(
            [*words, *(["--check"] if check else [])],
            cwd=ROOT,
            env={**os.environ, **settings, "RACK_NAME": self.rack.name},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        diff, _host, rest = done.stdout.partition(f"{node} | ")
        state, arrow, text = rest.partition(" => ")
        assert arrow, done.stdout + done.stderr
        warnings = [line for line in done.stderr.splitlines() if line.startswith("[WARNING]")]
        result = json.JSONDecoder().raw_decode(text)[0]
        return {**result, "failed": "FAILED" in state, "diff": diff, "warnings": warnings}

    def run(self, node: str, command: Sequence[str]) -> str:
        done = self.rack.exec(node, command, capture_output=True, text=True)
        assert done.returncode == 0, f"{node}: {command}: {done.stdout}{done.stderr}"
        return done.stdout

    def snapshot(self, node: str, *tops: str) -> dict[str, str]:
        """{path: content below /etc/pve, or hash elsewhere}, without the history and what a cluster writes by itself."""
        found = json.loads(self.run(node, ["python3", "-c", SNAPSHOT, *tops]))
        return {path: content for path, content in found.items() if not (VOLATILE.search(path) or HISTORY in path)}

    def cluster_files(self, node: str) -> dict[str, str]:
        """/etc/pve in a form that can be compared between two racks: what is made anew for each cluster only by name."""
        files = self.snapshot(node, "/etc/pve")
        return {path: "unique" if UNIQUE.search(path) else content for path, content in files.items()}

    def writes(self, node: str) -> list[str]:
        """METHOD PATH of every request that the API of a node was sent and that is not a read."""
        log = self.rack.exec(node, ["cat", "/var/log/pve-standin/requests.jsonl"], capture_output=True, text=True)
        requests = [json.loads(line) for line in log.stdout.splitlines()]
        return [f"{request['method']} {request['path']}" for request in requests if request["method"] != "GET"]


def kill(pid: int) -> None:
    """A process and all that come from it: Ansible's workers have sessions of their own."""
    os.kill(pid, signal.SIGSTOP)
    family, found = {pid}, {pid}
    while found:
        found = processes.children_of(found) - family
        family |= found
    for one in family:
        with contextlib.suppress(ProcessLookupError):
            os.kill(one, signal.SIGKILL)


@contextmanager
def site(name: str, nodes: int = 3, release: str = "trixie") -> Iterator[Site]:
    """A fresh rack, taken down at the end. Ceph has tests of its own."""
    with Rack.running(load_spec(SPEC, name, release, nodes)) as rack:
        yield Site(rack, skip="ceph")


def difference(before: dict[str, str], after: dict[str, str]) -> dict[str, tuple[str | None, str | None]]:
    """{path: (before, after)} of what is not the same."""
    return {
        path: (before.get(path), after.get(path))
        for path in sorted(before.keys() | after.keys())
        if before.get(path) != after.get(path)
    }
