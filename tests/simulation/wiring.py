"""Puts the world where the collection and the stand-in expect a machine. It patches the process for good."""

import contextlib
import errno
import functools
import itertools
import json
import os
import re
import signal
import socket
import stat
import sys
import syslog
import time
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import quote, unquote

import jinja2
from pvestandin import cluster, dispatch, nodestat, paths, peers, proxy, pvefiles, registry, tasklist, tasks
from pvestandin import faults as standin_faults
from pvestandin import programs as standin_programs
from pvestandin.api import node_storage
from pvestandin.errors import Failure
from pvestandin.storage import probe, space

from . import programs
from . import tasks as halfway
from .clock import CLOCK
from .collection import load
from .faults import Faults
from .world import CONTROLLER, GIB, SHARED

errors = load("module_utils.core.errors")
_BOOKKEEPING = re.compile(r"\.tmp|~$|-turn\.json|-history/")
# Each module writes it twice, so it would attract most faults
_LOCK = "/baremetal-proxmox.json"
_WRITING = os.O_WRONLY | os.O_RDWR
_FILE_EVENTS = {"open", "os.rename", "os.remove", "os.mkdir", "os.rmdir", "os.symlink", "os.truncate", "os.chmod"}


class Escaped(BaseException):
    """Code has reached for the real machine."""


class Wiring:
    """C(faults), C(writes) and C(journal) belong to the current run. C(writes): what the collection has asked for."""

    def __init__(self):
        self.world = self.scratch = None
        self.faults, self.writes, self.journal = Faults(None), [], []
        self.in_module, self._pause = False, 0.0
        self._task_numbers = itertools.count(10**9)

    def begin_run(self, faults):
        self.faults, self.writes, self.journal = faults, [], []
        self._pause = 0.0

    # -- the API, as the transport of a client

    def send(self, method, path, params, _timeout):
        world, node = self.world, paths.node_name()
        # no check can see a node that returns during this very call
        online = set(world.online)
        self.faults.before(node, is_write=method != "GET", call=f"{method} {path}")
        if self.faults.take("call fails"):
            raise errors.ApiError(500, method, path, "got timeout", None)
        if method != "GET":
            self._pause = 0.0
            if not world.has_quorum(node) and "/status/s" not in path:
                raise errors.ApiError(500, method, path, "cluster not ready - no quorum?", None)
        given = {name: list(value) if isinstance(value, tuple | list) else value for name, value in params.items()}
        with world.on(node):
            answer = dispatch.answer(
                dispatch.Call(method, unquote(quote(path, safe="/%"), "latin-1"), given, "root@pam")
            )
        if method != "GET":
            if method == "DELETE" and path.startswith("/cluster/config/nodes/") and answer.status == 200:
                world.incidents.expelled |= online & {path.rpartition("/")[2]}
                world.forget(path.rpartition("/")[2])
            peers.forget()
            self.writes += [f"{method} {path}"] * (answer.status < 400)
            world.incidents.rejected += [f"{method} {path}: {answer.message}"] * (answer.status >= 400)
            if self.faults.take("answer lost"):
                raise errors.ConnectionLost(method, path, "connection reset", maybe_done=True)
        body = json.loads(json.dumps(answer.body()))
        if answer.status >= 400:
            raise errors.ApiError(answer.status, method, path, str(body.get("message", "")).strip(), body.get("errors"))
        # as the storage of a backup server lists it (list_volumes in PVE/Storage/PBSPlugin.pm)
        for row in body["data"] if world.damaged_backups and path.endswith("/backup/content") else ():
            if row["volid"] in world.damaged_backups:
                row["verification"] = {"state": "failed"}
        return load("module_utils.api.session").data_of(body)

    def renew(self):
        return False

    def close(self):
        pass

    def forward(self, call, node, _address):
        if node not in self.world.online or paths.node_name() not in self.world.online:
            return 595, None, "No route to host", None, {}
        with self.world.on(node):
            answer = dispatch.answer(call)
        return answer.status, answer.data, answer.message, answer.errors, answer.attributes

    def run_task(self, context, kind, ident, work, **arguments):
        """A task has ended when its ID is known. Backups and restores fail in their midst, others at once, unless killed."""
        task = tasks.Task(context.node, 1, next(self._task_numbers), int(time.time()), kind, ident, context.user)
        fails = kind not in halfway.RESTORES and self.faults.take("task fails")
        fails |= kind in ("qmshutdown", "vzshutdown") and ident in self.world.deaf_guests
        job = {"upid": task.upid, "module": work.__module__, "function": work.__qualname__, "arguments": arguments}
        task.log.parent.mkdir(parents=True, exist_ok=True)
        with task.log.open("w") as log, contextlib.redirect_stdout(log):
            try:
                if not fails and halfway.can_be_killed(kind) and self.faults.take("task is killed"):
                    halfway.kill(self.world, kind, arguments)
                tasks.run({**job, "fail": "got timeout" if fails else None, "foreground": False})
            except halfway.WorkerKilled, Failure:
                print("killed")
        if error := re.search(r"TASK ERROR: (.*)", task.log.read_text()):
            self.world.incidents.rejected.append(f"{kind} {ident}: {error[1]}")
        tasklist.update(task)
        self.faults.after_task()
        return task.upid

    def interrupt_task(self, _kind, _vmid):
        if self.faults.take("task fails"):
            raise Failure("Input/output error")
        if self.faults.take("task is killed"):
            raise halfway.WorkerKilled

    # -- storages

    def activate(self, storage, section):
        if self.world.is_away(paths.node_name(), storage):
            raise Failure(f"storage '{storage}' is not online")
        if section.get("path"):
            (paths.at(section["path"]) / "dump").mkdir(parents=True, exist_ok=True)

    def measure(self, storage, _section=None):
        world, node = self.world, paths.node_name()
        if world.is_away(node, storage):
            return probe.Status()
        total = world.capacity(node, storage)
        used = sum(one.used for one in world.data.list_volumes("_shared" if storage in SHARED else node, storage))
        if (node, storage) in world.filler or (None, storage) in world.filler or storage in world.filled_for_run:
            used = total
        return probe.Status(total, max(total - used, 0), min(used, total), True)

    # -- time and files

    def sleep(self, seconds):
        """A long wait takes ever longer steps."""
        if self.faults.ending and self.in_module:
            raise self.faults.ending
        if self.world.is_busy:
            CLOCK.advance(seconds)
            return
        self._pause = min(max(seconds, 5, self._pause * 1.25), max(seconds, 120))
        self.world.rounds(1, self._pause)

    def audit(self, event, arguments):
        """Each write of a module may meet a fault, needs quorum in /etc/pve, and must stay in the world."""
        if event not in _FILE_EVENTS or not self.in_module or self.world.is_busy:
            return
        if (event == "open" and not arguments[2] & _WRITING) or isinstance(arguments[0], int):
            return
        path = os.fspath(arguments[1 if event in ("os.rename", "os.symlink") else 0])
        if "pycache" in path or not os.path.isabs(path) or path == os.devnull:
            return
        if not path.startswith(str(self.scratch)):
            raise Escaped(f"{event} {path}")
        is_change = event in ("os.rename", "os.remove") and not _BOOKKEEPING.search(path)
        self.faults.before(paths.node_name(), is_write=is_change and not path.endswith(_LOCK))
        if "/etc/pve/" in path and not self.world.is_writable(paths.node_name()):
            raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), path)
        if is_change:
            self.writes.append(f"{event} {path.partition(str(self.world.base))[2]}")


WIRING = Wiring()


def _refuse_network(*arguments, **_options):
    raise Escaped(f"network {arguments}")


def _wire_standin():
    registry.load()
    proxy.forward, tasks.start, standin_faults.pause = WIRING.forward, WIRING.run_task, WIRING.interrupt_task
    probe.activate, probe.status = WIRING.activate, WIRING.measure
    # the stand-in calls every pool in a directory active
    node_storage._information = probe.information
    space.fits = lambda storage, _size: WIRING.measure(storage).avail > 0
    standin_programs.run = functools.partial(programs.run_for_standin, WIRING, run=standin_programs.run)
    cluster.run = cluster._log = lambda *_words: ""
    # the environment says which node answers, so only one can at a time
    peers.ThreadPoolExecutor = lambda max_workers: contextlib.nullcontext(SimpleNamespace(map=map))
    peers.ask_briefly = peers.ask
    signal.signal = lambda *_arguments: None
    memory = {"total": 64 * GIB, "used": 4 * GIB, "free": 60 * GIB, "available": 60 * GIB}
    machine = {**nodestat.machine(), "cpu": 0, "memory": memory}
    machine["cpuinfo"] = {**machine["cpuinfo"], "cpus": 16, "cores": 16}

    def describe_machine():
        node = WIRING.world.nodes.get(paths.node_name())
        full = {} if WIRING.world.has_free_memory else {"used": memory["total"], "free": 0, "available": 0}
        model = {"model": "Another CPU"} if node and node.has_other_cpu else {}
        uptime = int(time.time() - node.since) + 1 if node else 1
        return {**machine, "memory": memory | full, "cpuinfo": machine["cpuinfo"] | model, "uptime": uptime}

    nodestat.machine = describe_machine


def _wire_machine():
    machine, commands = load("module_utils.machine.machine").Machine, load("module_utils.machine.commands")
    create, read_bytes, lstat = machine.__init__, machine.read_bytes, machine.lstat

    def read_with_guest_list(self, path):
        if path == "/etc/pve/.vmlist":
            return json.dumps({"ids": pvefiles.guests()}).encode()
        return read_bytes(self, path.replace("/etc/pve/local/", f"/etc/pve/nodes/{self.hostname}/"))

    def lstat_with_quorum(self, path):
        if path != "/etc/pve/local":
            return lstat(self, path)
        is_writable = WIRING.world.is_writable(self.hostname)
        return os.stat_result((stat.S_IFLNK | (0o755 if is_writable else 0o555), *[0] * 9))

    machine.__init__ = lambda self, root=None, cli=None: create(self, root or paths.at("/"), cli)
    machine.read_bytes, machine.lstat = read_with_guest_list, lstat_with_quorum
    machine.has_corosync = lambda self: WIRING.world.nodes[self.hostname].state != "new"
    commands.Cli.run = lambda _self, command, timeout=None, secret=None, **given: programs.run(
        WIRING, command, given, secret
    )
    commands.Cli.start = _refuse_network
    calls = load("module_utils.core.timed_calls")
    calls.TimedCalls.call = lambda _self, function, path: function(path)
    socket.gethostname, os.geteuid = paths.node_name, lambda: 0
    socket.socket.connect = socket.socket.connect_ex = socket.socket.sendto = _refuse_network
    socket.getaddrinfo = programs.resolve
    lockout = load("module_utils.firewall.lockout")
    lockout.ssh_port, lockout.ssh_peers = lambda: 22, lambda _port: {CONTROLLER}
    syslog.syslog = lambda *words: WIRING.journal.append(words[-1])
    load("module_utils.upgrade.answers").probe = lambda _machine, asked: programs.probe(WIRING.world, asked)


class _NoBaton:
    """Jobs that never let go of the baton run one after another, in the same order every time."""

    baton = property(lambda _self: None, lambda _self, _value: None)


def _wire_collection():
    client = load("module_utils.api.client")
    for user in (client, load("module_utils.api.status")):
        user.local_session, user.DirectReader = lambda: WIRING, lambda session: session
    load("module_utils.gate.on_cluster").local_session = client.local_session
    load("module_utils.gate.gate").local_session = client.local_session
    client.Client.installed = True
    load("module_utils.core.wait").of_thread = _NoBaton()
    load("module_utils.ceph.connection").installed = lambda *_root: False
    load("plugin_utils.shutdown.phases.power")._own_macs = lambda: WIRING.world.controller_macs
    # no code is sent anywhere
    load("plugin_utils.shipping.subjects").code = lambda *_arguments: {}
    load("plugin_utils.common.turns")._age = lambda: 0.0
    checkout = load("plugin_utils.common.checkout")
    checkout._git = functools.cache(checkout._git)


def _compile_templates_once():
    """Ansible compiles a template each time that it uses it."""
    compile_template, compiled = jinja2.Environment.compile, {}

    def compile_once(environment, source, *arguments, **options):
        if not isinstance(source, str) or arguments or options:
            return compile_template(environment, source, *arguments, **options)
        key = (type(environment), str(source))
        if key not in compiled:
            compiled[key] = compile_template(environment, source)
        return compiled[key]

    jinja2.Environment.compile = compile_once


def connect(scratch):
    WIRING.scratch = Path(scratch)
    os.environ.update(PVE_STANDIN_NODE="controller", PVE_STANDIN_ROOT=f"{scratch}/controller")
    _compile_templates_once()
    _wire_standin()
    halfway.connect(WIRING)
    _wire_machine()
    _wire_collection()
    CLOCK.on_sleep = WIRING.sleep
    sys.addaudithook(WIRING.audit)
