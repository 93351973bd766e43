# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The demo with data in its guests, for tests of backups, restores and drills."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys

from pve_rehearsal.rack import processes
from site_under_test import ROOT, Run, Site
from watching import returned

sys.path.append(str(ROOT / "tests/unit"))
import documentation

NODES = ("pve1", "pve2", "pve3")
CONTAINERS = {vmid: f"10.99.0.{vmid}" for vmid in range(120, 126)}
DISK = "/srv/guests/images/130/vm-130-disk-0.qcow2"
PAGE = list(documentation.commands(ROOT / "docs/backup.md", "ansible", "ansible-playbook"))


class Demo(Site):
    def get(self, path, *options, node="pve1"):
        return json.loads(self.run(node, ["pvesh", "get", path, *options, "--output-format", "json"]))

    def guests(self):
        return {row["vmid"]: row for row in self.get("/cluster/resources", "--type", "vm")}

    def path(self, vmid):
        row = self.guests()[vmid]
        return f"/nodes/{row['node']}/{row['type']}/{vmid}"

    def inside(self, vmid, line):
        def attempt():
            command = self.rack.ssh_command(CONTAINERS[vmid], [line])
            attempt.done = subprocess.run(command, capture_output=True, text=True, check=False)
            return attempt.done.returncode != 255

        processes.wait_until(attempt, 90, f"SSH of {vmid}")
        assert attempt.done.returncode == 0, attempt.done.stderr
        return attempt.done.stdout

    def checksums(self):
        found = {vmid: self.inside(vmid, "sha256sum /srv/data") for vmid in CONTAINERS}
        return {**found, 130: self.run(self.guests()[130]["node"], ["sh", "-c", f"head -c 8M {DISK} | sha256sum"])}

    def write_data(self):
        """Into all containers and the disk of a VM. `sums` has its checksums."""
        for vmid in CONTAINERS:
            self.inside(vmid, "head -c 3M /dev/urandom > /srv/data; sync")
        data = "(head -c 510 /dev/urandom; printf '\\125\\252'; head -c 5M /dev/urandom)"
        write = f"mkdir -p {os.path.dirname(DISK)}; {data} > {DISK}; truncate -s 8G {DISK}"
        self.run(self.guests()[130]["node"], ["sh", "-ec", write])
        self.sums = self.checksums()

    def everything(self):
        """Guests, their configuration files and volumes."""
        files = self.run("pve1", ["sh", "-c", "cd /etc/pve/nodes && grep -r '' */lxc */qemu-server | sort"])
        # the listing lets the files of a shared directory follow their records
        find = (
            "pvesm list guests > /dev/null; find /var/lib/vz/images /srv/guests/images -mindepth 2 -maxdepth 2 | sort"
        )
        volumes = [self.run(node, ["sh", "-c", find]) for node in NODES]
        return files.splitlines(), volumes, self.run("pve1", ["ls", "/var/lib/lxc"])

    def destroy(self, vmid):
        path, node = self.path(vmid), self.guests()[vmid]["node"]
        if self.get(f"{path}/status/current")["status"] == "running":
            self.run(node, ["pvesh", "create", f"{path}/status/stop"])
        self.run(node, ["pvesh", "delete", path])

    def back_up(self, *vmids):
        result = self.module("pve1", "guest_backup", guests=[{"vmid": one} for one in vmids], storage="pbs")
        assert not result["failed"], result

    def documented(self, *words, without=()):
        """Runs the one command of the page with these words. Its output has the results of the tasks."""
        (line,) = {
            one for one in PAGE if all(word in one for word in words) and not any(word in one for word in without)
        }
        environment = {
            **os.environ,
            "RACK_NAME": self.rack.name,
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_VERBOSITY": "1",
            "ANSIBLE_STDOUT_CALLBACK": "default",
            "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        }
        done = subprocess.run(
            [*shlex.split(line), "-i", "inventories/rack"],
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return Run(done.returncode, done.stdout)

    def refused(self, variables, *names, playbook="restore.yml", **where):
        run = self.play("-e", json.dumps(variables), playbook=playbook)
        run.assert_refused(*names, **where)
        return run


def drills(run):
    return {one["vmid"]: one for one in returned(run, "drills")}
