# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An inventory whose resources are planned and applied on the stand-in, with its record, from Git checkouts."""

import itertools
import os
import subprocess

from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes, resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison, page, undeclared
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import tracking
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping.subjects import reduced
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_absent_items import run_with

STORAGES = "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,backup\n\ndir: spare\n\tpath /var/lib/vz\n"
STEP = STEPS["resources.cluster"]
_TIMES = itertools.count(1_700_000_000, 60)


class Team(Cluster):
    def __init__(self, base, monkeypatch, nodes=("pve1",)):
        super().__init__(base, monkeypatch, STORAGES, nodes)
        self.record = self.pve / "priv/baremetal-proxmox-declared/cluster/1.json"
        monkeypatch.setattr(record, "Machine", lambda: Machine(self.root))

    def run_module(self, module, **arguments):
        def start(connect):
            with self._monkeypatch.context() as patch:
                patch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
                module.main()

        return self.run(start, **arguments)

    def describe(self, variables, only=("guest", "access", "backup")):
        run = run_with(**{"ansible_inventory_sources": ["/inventory"], **variables})
        run.only = list(only)
        (call,) = STEP.work(run.own)
        return run.own, call

    def attempt(self, variables, check=False, **options):
        host, call = self.describe(variables, **options)
        host.run.check_mode = check
        arguments = reduced("resources", tracking.recorded(host, STEP, call).arguments)
        return self.run_module(resources, check=check, **arguments)

    def site(self, variables, **options):
        """Return the lines of the run. Its warnings are in C(warned)."""
        result = self.attempt(variables, **options)
        assert not result["failed"], result["msg"]
        self.warned = " ".join(result["warnings"])
        return result.get("done", [])

    def held_back(self, variables):
        """Return the message of a run that fails without a change."""
        result = self.attempt(variables)
        assert (result["failed"], self.writes) == (True, []), result
        self.warned = " ".join(result["warnings"])
        return result["msg"]

    def plan(self, variables):
        """Return the page as one text. Its lines are in C(lines)."""
        host, call = self.describe(variables)
        request = tracking.survey(host, tracking.CLUSTER)
        request["kinds"] = ["user", "vm", "pool"]
        arguments = reduced("planned_changes", {"steps": [comparison.entry_for(STEP, call)], "tracking": [request]})
        result = self.run_module(planned_changes, host="pve1", **arguments)
        assert (result["failed"], self.writes) == (False, [])
        self.lines = [one for one in result["planned"] if one["action"] != "note"]
        notes = undeclared.notes(host.run, {"pve1": result["undeclared"]}, result["behind"])
        return " ".join(" ".join([*page.page(self.lines), *notes]).split())

    def create_by_hand(self, vmid, **options):
        self.task("POST", "/nodes/pve1/qemu", vmid=str(vmid), name=f"g{vmid}", **options)

    def pools(self):
        return {row["vmid"]: row.get("pool") for row in self.call("GET", "/cluster/resources", type="vm")}


class Clone:
    """A checkout. C(variables) tell a run where it is."""

    def __init__(self, directory, origin=None, *options):
        self.directory = directory
        directory.mkdir()
        if origin:
            self.git("clone", *options, f"file://{origin.directory}", ".")
        else:
            self.git("init")
            self.commit()
        self.variables = {"inventory_dir": str(directory), "ansible_inventory_sources": [str(directory)]}

    def git(self, *arguments):
        environment = {**os.environ, "GIT_COMMITTER_DATE": f"{next(_TIMES)} +0000"}
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.test", *arguments]
        done = subprocess.run(command, cwd=self.directory, env=environment, check=True, capture_output=True, text=True)
        return done.stdout.strip()

    def commit(self, *options):
        self.git("commit", "--allow-empty", "-m", "change", *options)
        return self.git("rev-parse", "HEAD")[:10]


def vms(*vmids, **options):
    return [{"vmid": vmid, "name": f"g{vmid}", **options} for vmid in vmids]
