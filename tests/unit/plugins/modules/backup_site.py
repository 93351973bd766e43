# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two nodes in one process, with a VM and a container, and a directory for their backups."""

from __future__ import annotations

import functools
import itertools
import json
import os
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.modules.guest_backup import GuestBackup
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import on_cluster as flow
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore import journal, probes
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_drill import GuestDrill
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from pvestandin import dispatch, faults, peers, proxy

BOOTS = bytes(510) + b"\x55\xaa"
NODES = {f"pve{number}": {"id": number, "online": 1, "ip": f"192.0.2.{number}"} for number in (1, 2)}
FILES = {
    ".members": json.dumps(
        {
            "nodename": "pve1",
            "version": 2,
            "cluster": {"name": "rack", "version": 2, "nodes": 2, "quorate": 1},
            "nodelist": NODES,
        }
    ),
    "storage.cfg": "".join(
        f"dir: {name}\n\tpath /srv/{name}\n\tcontent {content}\n\tshared 1\n\n"
        for name, content in (("guests", "images,rootdir"), ("other", "images,rootdir"), ("backup", "backup"))
    )
    + "dir: local\n\tpath /var/lib/vz\n\tcontent iso,snippets\n",
    "nodes/pve1/qemu-server/110.conf": (
        "agent: 1\nboot: order=scsi0\nmemory: 64\nname: web\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0\nonboot: 1\n"
        "scsi0: guests:110/vm-110-disk-0.raw,size=1M\nstartup: order=2\n"
    ),
    "nodes/pve1/lxc/120.conf": (
        "arch: amd64\nhostname: dns\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,type=veth\nonboot: 1\n"
        "ostype: debian\nrootfs: guests:120/vm-120-disk-0.raw,size=1G\nstartup: order=1\n"
    ),
}


class Killed(BaseException):
    """Nothing catches it."""


class Site(StandIn):
    """C(executed): the commands in containers, C(code): their exit code. C(fuse): changes until the module is killed."""

    def __init__(self, root, monkeypatch, release="9.2"):
        super().__init__(root, monkeypatch, release)
        self.executed, self.code, self.fuse, self._state = [], 0, None, None
        self._unreadable = ""
        self.machine = Machine(root, SimpleNamespace(run=self._execute))
        self.machine.hostname = "pve1"
        for name, text in FILES.items():
            self.write(name, text)
        (self.pve / "nodes/pve2").mkdir()
        self.write("../network/interfaces", "auto vmbr0\niface vmbr0 inet manual\n\tbridge-ports none\n")
        self.data = BOOTS + os.urandom(4096)
        self.disk(110).write_bytes(self.data.ljust(2**20, b"\0"))

    def _execute(self, command, timeout, **given):
        self.executed.append(command.argv(given))
        if self.code is Killed:
            raise Killed
        if self.code:
            raise CliError(self.executed[-1], self.code, "systemd: starting")
        return Output([], 0, "")

    def run(self, start, *, check=False, **arguments):
        self._monkeypatch.setenv(VARIABLE, Run(uuid.uuid4().hex, "root@admin").encode())
        return super().run(start, check=check, **arguments)

    def send(self, method, path, params, timeout):
        """The module can die before a call and after it."""
        self._burn()
        if self._unreadable and path.endswith(self._unreadable):
            raise ApiError(500, method, path, "storage is not online")
        answer = super().send(method, path, params, timeout)
        self._burn()
        return answer

    def _burn(self):
        """Between two calls that only read, a kill makes no difference."""
        if self.fuse is None:
            return
        state = len(self.writes), self.machine.read(journal.PATH), self.guests()
        if state != self._state:
            self._state = state
            self.fuse -= 1
            if self.fuse < 0:
                self.fuse = None
                raise Killed

    def kill_next_task(self, skip=0):
        """In the midst of a restore, as a power cut does."""
        left = iter(range(skip, -1, -1))

        def pause(_kind, _vmid):
            if next(left, None) == 0:
                raise Killed

        self._monkeypatch.setattr(faults, "pause", pause)

    def disk(self, vmid, storage="guests", number=0):
        return self.root / f"srv/{storage}/images/{vmid}/vm-{vmid}-disk-{number}.raw"

    def holds(self, vmid, **where):
        return self.disk(vmid, **where).read_bytes().startswith(self.data)

    def volumes(self):
        return sorted(str(one.relative_to(self.root / "srv")) for one in self.root.glob("srv/*/images/*/*"))

    def guests(self):
        return {int(one.stem): one.read_text() for one in self.pve.glob("nodes/*/*/*.conf")}

    def running(self):
        rows = self.call("GET", "/cluster/resources", type="vm")
        paths = {row["vmid"]: f"/nodes/{row['node']}/{row['type']}/{row['vmid']}/status/current" for row in rows}
        return sorted(vmid for vmid, path in paths.items() if self.call("GET", path)["status"] == "running")

    def journal(self):
        return journal.Journal(self.machine).read()

    def backup(self, *vmids, **options):
        return self.run(
            started(GuestBackup), guests=[{"vmid": one} for one in vmids], **{"storage": "backup", **options}
        )

    def saved(self, vmid, days=0.0):
        """A new backup that is so many days old."""
        volume = self.backup(vmid)["backups"][0]["backup"]
        stamp = time.strftime("%Y_%m_%d-%H_%M_%S", time.localtime(time.time() - days * 86400 - 60))
        old = volume.rpartition("/")[2].partition(".")[0]
        new = f"{old[:-19]}{stamp}"
        for file in self.root.glob(f"srv/backup/dump/{old}.*"):
            file.rename(file.with_name(file.name.replace(old, new)))
        return volume.replace(old, new)

    def damage(self, volume):
        file = self.root / "srv/backup/dump" / volume.rpartition("/")[2]
        file.write_bytes(file.read_bytes()[:-1])

    def add_unreadable_storage(self, name):
        self.write("storage.cfg", f"{self.read('storage.cfg')}\ndir: {name}\n\tpath /srv/{name}\n\tcontent backup\n")
        self._unreadable = f"/storage/{name}/content"

    def lose(self, *vmids):
        for vmid in vmids:
            self.call("DELETE", f"/nodes/pve1/{'qemu' if vmid < 120 else 'lxc'}/{vmid}")

    def _module(self, operation, guests, options):
        def start(connect):
            operation(connect).run()

        return self.run(start, guests=[{"vmid": one} if isinstance(one, int) else one for one in guests], **options)

    def restore(self, *guests, **options):
        return self._module(GuestRestore, guests, options)

    def drill(self, *guests, **options):
        return self._module(GuestDrill, guests, {"timeout": 3, **options})


@pytest.fixture(name="site")
def fixture_site(tmp_path, monkeypatch, request):
    site = Site(tmp_path / "node", monkeypatch, getattr(request.module, "RELEASE", "9.2"))

    def forward(call, node, _address):
        with monkeypatch.context() as there:
            there.setenv("PVE_STANDIN_NODE", node)
            answer = dispatch.answer(call)
        return answer.status, answer.data, answer.message, answer.errors, answer.attributes

    clock = itertools.count()
    monkeypatch.setattr(peers, "ThreadPoolExecutor", lambda max_workers: ThreadPoolExecutor(1))
    monkeypatch.setattr(proxy, "forward", forward)
    monkeypatch.setattr(flow, "Machine", lambda: site.machine)
    monkeypatch.setattr(Machine, "require_pmxcfs", lambda _machine: None)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(probes, "Deadline", functools.partial(Deadline, clock=lambda: next(clock) / 4, sleep=int))
    return site
