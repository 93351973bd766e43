"""Runs of accept.yml, and what they may leave on a node."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

from site_under_test import Run, Site

# One line for each thing, in a form that stays the same on an idle node
STATE = r"""
ip -brief link | awk '{sub(/@.*/, "", $1); print "link", $1, $2}'
ip -details link | grep -o 'promiscuity [0-9]*'
ip rule
systemctl list-units --plain --no-legend --all 'baremetal-proxmox-accept*'
systemctl is-enabled lldpd iperf3 2> /dev/null | grep -x enabled
ls -d /run/baremetal-proxmox-accept* /run/systemd/system-preset/*accept* /etc/pve/priv/*accept* 2> /dev/null
pgrep --list-full --ns $$ --nslist pid '^(iperf3|fio|lldpd|stress-ng.*|rados)$'
pgrep --list-full --full 'Ansiball[Z]'
ls /etc/pve/nodes/*/qemu-server/* /etc/pve/nodes/*/lxc/* 2> /dev/null | xargs -rn1 basename | sort
grep -s '^[a-z]*:' /etc/pve/ha/resources.cfg
pvesm list guests > /dev/null 2>&1  # the files of a shared directory follow their records
find /srv/backup /srv/guests /var/lib/vz -type f 2> /dev/null | sort
if [ -e /etc/pve/ceph.conf ]; then ceph osd pool ls; rbd ls vms; ceph osd dump | grep flags | grep -v ^pool; fi
pvesh get /cluster/ha/status/current --output-format json | grep -o '"disarm[a-z]*"'
true
"""


@dataclass(frozen=True)
class Accepted:
    run: Run
    result: dict

    @property
    def statuses(self):
        return {one["name"]: one["status"] for one in self.result["stages"] if one["reason"] != "not selected"}

    @property
    def findings(self):
        """With the gaps, by ID."""
        return {one["id"]: one["text"] for stage in self.result["stages"] for one in stage["findings"] + stage["gaps"]}

    def stage(self, name):
        return next(one for one in self.result["stages"] if one["name"] == name)

    def assert_passed(self, *names):
        assert (self.findings, self.statuses) == ({}, dict.fromkeys(names, "passed"))
        assert self.run.code == 0, self.run.output


class Accept:
    def __init__(self, site: Site, directory: Path) -> None:
        self.site, self.directory = site, directory

    def arguments(self, tags, page=False, **variables):
        files = [str(self.directory / f"result.{kind}") for kind in ("json", "xml", *(["html"] if page else []))]
        given = {f"pve_accept_{name}": value for name, value in {"files": files, **variables}.items()}
        return ["--tags", tags, "-e", json.dumps(given)]

    def play(self, tags, *more, **variables) -> Run:
        return self.site.play(*self.arguments(tags, **variables), *more, playbook="accept.yml", timeout=3600)

    def running(self, tags, **variables):
        return self.site.running(*self.arguments(tags, **variables), playbook="accept.yml")

    def judged(self, run: Run) -> Accepted:
        assert "Check that all tests have passed" in run.output, run.output
        return Accepted(run, json.loads((self.directory / "result.json").read_text()))

    def __call__(self, tags, *more, **variables) -> Accepted:
        return self.judged(self.play(tags, *more, **variables))

    def state(self):
        return {node: self.site.run(node, ["bash", "-c", STATE]).splitlines() for node in self.site.nodes}
