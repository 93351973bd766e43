# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Several stand-in nodes in this process. They share /etc/pve, and each has its own disks and running guests."""

import contextlib
import json
import shutil
from types import SimpleNamespace

from ansible_collections.baremetal.proxmox.plugins.module_utils.node.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests import node_files, records
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.reading import cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from pvestandin import dispatch, guests, peers, proxy, pvefiles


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
        for module in (node_files, cluster, records):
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
