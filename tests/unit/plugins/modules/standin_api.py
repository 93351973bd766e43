# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stand-in's API without a machine, as the other end of a module's connection: its own dispatcher in this process."""

from __future__ import annotations

import contextlib
import functools
import importlib
import itertools
import json
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote

from ansible_collections.baremetal.proxmox.plugins.module_utils.api.session import data_of
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, AuthError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.repeated import Repeated
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter import dns
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Resource
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.options.definition import GuestDefinition
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.run import ResourceModule
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

PACKAGE = "ansible_collections.baremetal.proxmox.plugins.module_utils"
_STANDIN = str(Path(__file__).resolve().parents[4] / "rehearsal/src/pve_rehearsal/standin")
if _STANDIN not in sys.path:
    sys.path.insert(0, _STANDIN)

from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_files import with_volumes  # noqa: E402
from pvestandin import dispatch, faults, network_sdn, peers, registry, tasklist, tasks  # noqa: E402
from pvestandin.api import network  # noqa: E402

NODE = "pve1"
# Tasks within one second have different IDs. None is the start time of a process.
_STARTS = itertools.count(10**9)


def runner(resource: type[Resource]) -> type[ResourceModule]:
    """The class that runs the module of a resource."""
    place, _dot, name = resource.runner.rpartition(".")
    return getattr(importlib.import_module(f"{PACKAGE}.{place}"), name)


@functools.cache
def _share(definition):
    """All tests use one instance of a guest's definition, so state on it would show."""
    instance = definition()
    return lambda: instance


def _at_once(ctx: registry.Context, kind: str, ident: str, work: Callable[..., None], **arguments: Any) -> str:
    """A task that has ended when its UPID is known: a process for each takes longer than all the rest."""
    task = tasks.Task(ctx.node, 1, next(_STARTS), int(time.time()), kind, ident, ctx.user)
    task.log.parent.mkdir(parents=True, exist_ok=True)
    with task.log.open("w") as log, contextlib.redirect_stdout(log):
        tasks.run(
            {
                "upid": task.upid,
                "module": work.__module__,
                "function": work.__qualname__,
                "arguments": arguments,
                "fail": faults.task_failure(kind),
                "foreground": False,
            }
        )
    tasklist.update(task)
    return task.upid


class StandIn:
    """One node of a release, whose files are below C(root). Every call is checked against Proxmox's description.

    C(user): who asks; C(writes): the calls that could change something, in their order.
    """

    def __init__(self, root: Path, monkeypatch: Any, release: str) -> None:
        self.root = root
        self.pve = root / "etc" / "pve"
        self.release = release
        self.user = "root@pam"
        self.writes: list[tuple[str, str, dict[str, Any]]] = []
        self._monkeypatch = monkeypatch
        for directory in ("etc/pve/priv/lock", f"etc/pve/nodes/{NODE}", "usr/share/pve-standin", "var/lib/vz"):
            (root / directory).mkdir(parents=True)
        (self.pve / "local").symlink_to(f"nodes/{NODE}")
        version = {"version": f"{release}.1", "release": release, "repoid": "0123456789abcdef"}
        (root / "usr/share/pve-standin/version.json").write_text(json.dumps(version))
        monkeypatch.setenv("PVE_STANDIN_ROOT", str(root))
        monkeypatch.setenv("PVE_STANDIN_NODE", NODE)
        monkeypatch.setattr(tasks, "start", _at_once)
        monkeypatch.setattr(dns, "Machine", lambda: Machine(root))
        # as far as SDN comes by it; nothing is reloaded on this machine
        monkeypatch.setattr(network, "has_ifupdown2", lambda: True)
        monkeypatch.setattr(network, "reload_work", network_sdn.generate)
        peers.forget()
        registry.load()

    def write(self, name: str, text: str, *, volumes: bool = True) -> None:
        """Without C(volumes), a guest's file names volumes that do not exist."""
        (self.pve / name).parent.mkdir(parents=True, exist_ok=True)
        with with_volumes(name) if volumes else contextlib.nullcontext():
            (self.pve / name).write_text(text)

    def read(self, name: str) -> str:
        return (self.pve / name).read_text()

    # -- the transport of a client

    def send(self, method: str, path: str, params: Any, timeout: float) -> Any:
        given = {name: list(value) if isinstance(value, Repeated) else value for name, value in params.items()}
        if method != "GET":
            self.writes.append((method, path, given))
        seen = unquote(quote(path, safe="/%"), encoding="latin-1")
        user = None if dispatch.is_open(method, seen) else self.user
        answer = dispatch.answer(dispatch.Call(method, seen, given, user))
        body = json.loads(json.dumps(answer.body()))
        if answer.status == 401:
            raise AuthError(f"{method} {path}: {answer.message}")
        if answer.status >= 400:
            reason = str(body.get("message", "")).strip()
            raise ApiError(answer.status, method, path, reason, body.get("errors"))
        return data_of(body)

    def renew(self) -> bool:
        return False

    def close(self) -> None:
        pass

    # -- what a test does with it

    def call(self, method: str, path: str, /, **params: Any) -> Any:
        """A call of somebody else."""
        answer = dispatch.answer(dispatch.Call(method, path, params, "root@pam"))
        assert answer.status == 200, f"{method} {path}: {answer}"
        return answer.data

    def module(self, resource: type[Resource], *, check: bool = False, **arguments: Any) -> dict[str, Any]:
        """Runs the module of a resource; C(writes) has the calls of this run only."""
        make = _share(resource) if issubclass(resource, GuestDefinition) else resource
        return self.run(lambda connect: runner(resource)(make, connect).run(), check=check, **arguments)

    def run(self, start: Callable[[Any], None], *, check: bool = False, **arguments: Any) -> dict[str, Any]:
        """Runs C(start(connect))."""
        self.writes = []
        arguments |= {"_ansible_check_mode": True} if check else {}
        if self.user != "root@pam":
            arguments |= {"api_host": "pve.example.org", "api_token_id": self.user, "api_token_secret": "unused"}
        return run_module(self._monkeypatch, start, arguments, transport=self)
