# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Several stand-in nodes in this process. They share /etc/pve, and each has its own disks and running guests."""

import contextlib
import json
import os
import shutil
import time
from types import SimpleNamespace

from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import node_files
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import records
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import answers
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from pvestandin import dispatch, faults, guest_processes, guests, ha, peers, proxy, pvefiles, tasks

BRIDGES = "".join(f"auto {name}\niface {name} inet manual\n\tbridge-ports none\n\n" for name in ("vmbr0", "vmbr1"))


class Killed(BaseException):
    """Nothing catches it."""


class Cluster(StandIn):
    """C(fuse): the number of writes after which a module is killed."""

    def __init__(self, base, monkeypatch, storages, nodes=("pve1", "pve2", "pve3"), release="9.2"):
        super().__init__(base / nodes[0], monkeypatch, release)
        self.base, self.nodes, self.fuse = base, nodes, None
        (self.pve / "nodes/pve1").rename(self.pve / "nodes" / nodes[0])
        (self.pve / "local").unlink()
        (self.pve / "local").symlink_to(f"nodes/{nodes[0]}")
        monkeypatch.setenv("PVE_STANDIN_NODE", nodes[0])
        self.write("../network/interfaces", BRIDGES)
        for node in nodes[1:]:
            shutil.copytree(self.root, base / node, ignore=shutil.ignore_patterns("pve"))
            (base / node / "etc/pve").symlink_to(self.pve)
            (self.pve / "nodes" / node).mkdir()
        self.write("storage.cfg", storages)
        self.set_offline()
        monkeypatch.setattr(proxy, "forward", self._forward)
        # the environment says which node answers, so only one can at a time
        serial = contextlib.nullcontext(SimpleNamespace(map=map))
        monkeypatch.setattr(peers, "ThreadPoolExecutor", lambda max_workers: serial)
        for module in (node_files, answers, records):
            monkeypatch.setattr(module, "Machine", lambda: Machine(self.root))

    def set_offline(self, *offline):
        self.offline = offline
        members = {
            name: {"id": number, "online": int(name not in offline), "ip": f"192.0.2.{number}"}
            for number, name in enumerate(self.nodes, 1)
        }
        cluster = {"name": "rack", "version": 1, "nodes": len(members), "quorate": 1}
        self.write(
            ".members", json.dumps({"nodename": self.nodes[0], "version": 1, "cluster": cluster, "nodelist": members})
        )

    def start_ha(self):
        """The manager runs. It acts in C(rounds)."""
        for node in self.nodes:
            (self.base / node / "run").mkdir(exist_ok=True)
            (self.base / node / "run/pve-ha-crm.pid").write_text(str(os.getpid()))

    def rounds(self, count=1):
        for node in [one for one in self.nodes if one not in self.offline] * count:
            with self.on(node):
                peers.forget()
                ha.turn(node)

    def kill(self, node, seconds=0):
        """The node lost power so many seconds ago. Call it again to let more time pass, and C(set_offline()) to boot it."""
        if node not in self.offline:
            with self.on(node):
                ha.turn(node)
                guest_processes.stop_all()
            shutil.rmtree(self.base / node / guests.RUNNING.lstrip("/"), ignore_errors=True)
            self.set_offline(*self.offline, node)
        status = {**ha.lrm_status(node), "timestamp": int(time.time()) - seconds}
        self.write(f"nodes/{node}/lrm_status", json.dumps(status))
        peers.forget()
        ha.manager_status()

    def pause(self, vmid, reason="io-error"):
        """QEMU stops a running VM."""
        with self.on(self.node_of(vmid)):
            guests.set_run_state(vmid, reason)
        peers.forget()

    def during(self, look, method, path, **params):
        """Run somebody else's task, and return what C(look()) returns while the task runs and has its locks."""
        seen, tasks_now, run = [], [], tasks.run

        def noted(job):
            tasks_now.append(tasks.decode(job["upid"]))
            run(job)

        def wait(_seconds):
            task = tasks_now[0]
            with self._monkeypatch.context() as meanwhile:
                meanwhile.setattr(tasks.Task, "running", property(lambda one: one == task))
                tasks.tasklist.update(task)
                with self.on(self.nodes[0]):
                    peers.forget()
                    try:
                        seen.append((look(), None))
                    except Exception as error:  # the task would take it for its own
                        seen.append((None, error))

        delays = iter([1.0])
        with self._monkeypatch.context() as held:
            held.setattr(tasks, "run", noted)
            held.setattr(faults, "wait", wait)
            held.setattr(faults, "duration", lambda subject: next(delays, 0.0) if subject.startswith("TASK ") else 0.0)
            self.task(method, path, **params)
        peers.forget()
        ((result, error),) = seen
        if error:
            raise error
        return result

    @contextlib.contextmanager
    def on(self, node):
        with self._monkeypatch.context() as there:
            there.setenv("PVE_STANDIN_NODE", node)
            there.setenv("PVE_STANDIN_ROOT", str(self.base / node))
            yield

    def _forward(self, call, node, _address):
        if node in self.offline:
            return 595, None, "No route to host", None, {}
        with self.on(node):
            answer = dispatch.answer(call)
        return answer.status, answer.data, answer.message, answer.errors, answer.attributes

    def send(self, method, path, params, timeout):
        if len(self.writes) == self.fuse:
            self.fuse = None
            raise Killed
        return super().send(method, path, params, timeout)

    def run(self, start, **arguments):
        peers.forget()
        return super().run(start, **arguments)

    def task(self, method, path, **params):
        """Run somebody else's task, which has to succeed."""
        upid = self.call(method, path, **params)
        task = f"/nodes/{upid.split(':')[1]}/tasks/{upid}"
        assert self.call("GET", f"{task}/status")["exitstatus"] == "OK", self.call("GET", f"{task}/log")

    def node_of(self, vmid):
        return pvefiles.guests()[str(vmid)]["node"]

    def kind_of(self, vmid):
        return pvefiles.guests()[str(vmid)]["type"]

    def path(self, vmid):
        return f"/nodes/{self.node_of(vmid)}/{self.kind_of(vmid)}/{vmid}"

    def config(self, vmid):
        """As the file has it, without masks."""
        return guests.read(self.node_of(vmid), vmid, self.kind_of(vmid)).current

    def runs(self, vmid):
        with self.on(self.node_of(vmid)):
            return guests.running(vmid)

    def apply(self, resource, *items, **arguments):
        """Return the writes without their digests. Check mode has to agree, and a second run to change nothing."""
        predicted = self.module(resource, config=list(items), check=True, **arguments)
        assert (predicted.get("msg"), self.writes) == (None, [])
        self.result = self.module(resource, config=list(items), **arguments)
        assert (self.result.get("msg"), self.result.get("changes")) == (None, predicted["changes"])
        writes = self.writes
        assert self.module(resource, config=list(items), **arguments)["changes"] == []
        return [(path, {key: form[key] for key in form if key != "digest"}) for _method, path, form in writes]

    def refusal(self, resource, *items):
        """Return the error, which check mode and the run share."""
        predicted, result = (self.module(resource, config=list(items), check=check) for check in (True, False))
        assert (result["failed"], predicted.get("msg"), self.writes) == (True, result.get("msg"), [])
        return result["msg"]
