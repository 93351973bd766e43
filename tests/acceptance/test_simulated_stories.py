"""The simulation's driver against ansible-playbook: on a rack, the same stories give the same verdicts and the same guests."""

from __future__ import annotations

import json
import shlex
import subprocess
import sys

import builds
import pytest
import yaml
from ceph_under_test import Ceph, wait_for
from site_under_test import ROOT, Site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.DEMO
NODES = ["pve1", "pve2", "pve3"]
STORIES = 2
VERBS = {"POST": "create", "PUT": "set", "DELETE": "delete"}
# What the simulation's nodes have
EQUIP_NODE = r"""
mkdir -p /var/lib/vz/import /var/lib/vz/snippets
echo 'Placeholder for an image' | tee /var/lib/vz/import/debian.qcow2 > /var/lib/vz/snippets/user.yml
grep -q vmbr1 /etc/network/interfaces || printf '\niface vmbr1 inet manual\n\tbridge-ports none\n' >> /etc/network/interfaces
"""
EQUIP_CLUSTER = """
pvesm set local --content images,rootdir,iso,vztmpl,import,snippets
for storage in backup nas pbs; do pvesm remove $storage; done
rm -rf /mnt/pve/cephfs/backup /mnt/pve/cephfs/nas
pvesm add dir backup --path /mnt/pve/cephfs/backup --content backup --shared 1
pvesm add dir nas --path /mnt/pve/cephfs/nas --content images,rootdir --shared 1
"""
EMPTY_CLUSTER = """
cd /etc/pve
rm -rf ha/*.cfg ha/standin-maintenance user.cfg jobs.cfg firewall/* priv/baremetal-proxmox*
rm -rf standin-volumes/*/local standin-volumes/*/nas
"""


@pytest.fixture(name="stories", scope="module")
def fixture_stories(tmp_path_factory):
    file = tmp_path_factory.mktemp("stories") / "stories.json"
    options = ["--for-rack", "--seed=1", f"--stories={STORIES}", f"--record={file}"]
    subprocess.run([sys.executable, "-m", "simulation", *options], check=True)
    return json.loads(file.read_text())


class Replay:
    def __init__(self, rack, directory, skipped):
        self.directory, self.off = directory, []
        self.site = Site(rack, ",".join(skipped), inventory=directory / "inventory")
        self.ceph = Ceph(Site(rack))
        self.ceph.site.nodes = NODES
        (directory / "inventory/group_vars").mkdir(parents=True)
        (directory / "inventory/hosts.sh").write_text(f'#!/bin/sh\nexec {ROOT}/inventories/rack/hosts.sh "$@"\n')
        (directory / "inventory/hosts.sh").chmod(0o755)

    def shell(self, line):
        return self.ceph.command(next(node for node in NODES if node not in self.off), ["sh", "-c", line])

    def get(self, path):
        return json.loads(self.shell(f"pvesh get {path} --output-format json")[0])

    def list_guests(self):
        rows = self.get("/cluster/resources --type vm")
        return {
            str(row["vmid"]): [row["node"], row["status"] == "running" and row["node"] not in self.off] for row in rows
        }

    def is_online(self, node):
        return any(row.get("name") == node and row.get("online") for row in self.get("/cluster/status"))

    def remove_guests(self):
        """Return whether all are gone. A template has to wait for its clones."""
        for row in self.get("/cluster/resources --type vm"):
            path = f"/nodes/{row['node']}/{row['id']}"
            self.shell(f"pvesh create {path}/status/stop; pvesh set {path}/config --protection 0; pvesh delete {path}")
        return not self.list_guests()

    def prepare(self):
        self.shell(EMPTY_CLUSTER)
        wait_for(self.remove_guests, "an empty cluster", 180)
        for node in NODES:
            self.ceph.run(node, f"rm -rf /var/lib/vz/images/*\n{EQUIP_NODE}")
        output, code = self.shell(EQUIP_CLUSTER)
        assert code == 0, output

    def play(self, step):
        if "run" in step:
            self.run(step)
        elif "call" in step:
            method, path, params = step["call"]
            options = [str(word) for name, value in params.items() for word in (f"--{name}", value)]
            output, _code = self.shell(shlex.join(["pvesh", VERBS[method], path, *options]))
            print(method, path, output[-200:])
        elif "kill" in step:
            self.site.rack.cut(step["kill"])
            self.off.append(step["kill"])
            wait_for(lambda: not self.is_online(step["kill"]), "the loss of the node", 60)
            wait_for(lambda: self.shell("timeout 10 ls /mnt/pve/cephfs")[1] == 0, "CephFS", 300)
        elif "start" in step:
            self.site.rack.start(step["start"])
            wait_for(lambda: self.is_online(step["start"]), "the return of the node", 180)
            self.off.remove(step["start"])
            self.ceph.settle(seconds=600)
        else:
            self.let_time_pass(step["wait"])

    def let_time_pass(self, seconds):
        """The stand-in takes the time for which a node has been silent from its last report."""
        for node in self.off:
            file = f"/etc/pve/nodes/{node}/lrm_status"
            status = json.loads(self.shell(f"cat {file}")[0])
            self.shell(
                f"echo {shlex.quote(json.dumps({**status, 'timestamp': status['timestamp'] - seconds}))} > {file}"
            )

    def run(self, step):
        (self.directory / "inventory/group_vars/pve.yml").write_text(yaml.safe_dump(step["variables"]))
        extra = {
            name: str(self.directory / "plan.json") if name.startswith("pve_plan") else value
            for name, value in step["extra"].items()
        }
        arguments = ["-e", json.dumps({**extra, "pbs_hosts": "all:!all"})]
        arguments += ["--check"] * step["check"] + (["--limit", step["limit"]] if step["limit"] else [])
        playbook = "../tests/simulation/modules.yml" if step["run"] == "modules" else f"{step['run']}.yml"
        run = self.site.play(*arguments, playbook=playbook)
        print(playbook, step["extra"], run.code)
        assert (run.code, any(run.changed.values())) == (step["code"], step["changed"]), run.output
        wait_for(lambda: self.list_guests() == step["guests"], f"the guests {step['guests']}", 90)


@pytest.mark.parametrize("number", range(STORIES))
def test_rack_agrees_with_the_driver(rack, stories, number, tmp_path):
    replay = Replay(rack, tmp_path, stories[number]["skipped"])
    replay.prepare()
    for step in stories[number]["steps"]:
        replay.play(step)
