# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two people apply one inventory from their own clones, through branches, a squash merge, a rebase and removals."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import builds
import pytest
import yaml
from pve_rehearsal.rack.rack import Rack
from site_under_test import ROOT, Run, Site

BUILD = builds.DEMO
DEMO = ROOT / "inventories/rack"
BEHIND, OFFER = "This checkout is behind", "state: absent"
CLEAN_UP = """
for vmid in 141 142; do pvesh delete /nodes/pve1/qemu/$vmid; done
pvesh set /pools --poolid team --vms 110,111 --delete 1
pvesh delete /pools --poolid team
pvesh delete /access/users/bob@pve
pvesh delete /access/groups/admins
grep -rl '"name":"two-clones"' /etc/pve/priv/baremetal-proxmox-declared /var/lib/baremetal-proxmox/declared | xargs rm -f
true
"""


class Clone:
    """Each variable of the team has a file of its own, so that merges have no conflicts."""

    def __init__(self, rack: Rack, directory: Path, origin: Path) -> None:
        self.directory = directory
        directory.mkdir()
        self.git("clone", str(origin), ".")
        self.site = Site(rack, inventory=directory / "inventory")

    def git(self, *arguments: str) -> None:
        person = ("-c", f"user.name={self.directory.name}", "-c", "user.email=team@example.test")
        subprocess.run(["git", *person, *arguments], cwd=self.directory, check=True)

    def commit(self, **variables: Any) -> None:
        for name, value in variables.items():
            (self.directory / f"inventory/group_vars/all/{name}.yml").write_text(yaml.safe_dump({name: value}))
        self.git("add", ".")
        self.git("commit", "--allow-empty", "--message", "Change the inventory")

    def plan(self) -> Run:
        """The output is one line of words."""
        run = self.site.play("-e", "pve_plan_fail=true", playbook="plan.yml")
        return Run(run.code, " ".join(re.sub(r'",?$|^ *"', "", run.output, flags=re.MULTILINE).split()))


def write_inventory(directory: Path) -> None:
    (directory / "group_vars/all").mkdir(parents=True)
    (directory / "hosts.sh").write_text(f'#!/bin/sh\nexec {DEMO}/hosts.sh "$@"\n')
    (directory / "hosts.sh").chmod(0o755)
    groups = {file.stem: yaml.safe_load(file.read_text()) for file in DEMO.glob("group_vars/*.yml")}
    groups["ha"]["pve_guest_vms"] = "{{ rack_ha_vms + team_ana + team_ben }}"
    groups["pve"]["pve_access_groups"].append({"groupid": "admins"})
    groups["pve"]["pve_access_users"].append({"userid": "bob@pve", "groups": "{{ team_groups }}"})
    members = "{{ team_pool + (team_ana + team_ben) | rejectattr('state', 'defined') | map(attribute='vmid') | list }}"
    groups["pve"]["pve_access_pools"] = [{"poolid": "team", "vms": members}]
    for name, variables in groups.items():
        (directory / f"group_vars/{name}.yml").write_text(yaml.safe_dump(variables, sort_keys=False))


def vm(vmid: int) -> dict[str, Any]:
    return {"vmid": vmid, "name": f"team{vmid}", "node": "pve1", "memory": 128}


def read(site: Site, path: str, *options: str) -> Any:
    return json.loads(site.run("pve1", ["pvesh", "get", path, *options, "--output-format", "json"]))


def list_pool(site: Site) -> set[int]:
    return {row["vmid"] for row in read(site, "/cluster/resources", "--type", "vm") if row.get("pool") == "team"}


@pytest.fixture(scope="module", name="clones")
def fixture_clones(rack: Rack, tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Clone, Clone]]:
    base = tmp_path_factory.mktemp("team")
    subprocess.run(["git", "init", "--bare", "--initial-branch=main", base / "origin"], check=True)
    ana = Clone(rack, base / "ana", base / "origin")
    write_inventory(ana.directory / "inventory")
    lists = {"team_ana": [], "team_ben": [], "team_pool": [110, 111], "team_groups": ["admins", "operators"]}
    ana.commit(pve_inventory_name="two-clones", **lists)
    ana.git("push", "origin", "HEAD:main")
    yield ana, Clone(rack, base / "ben", base / "origin")
    for host in ("pve1", "pbs1"):
        ana.site.run(host, ["sh", "-c", CLEAN_UP])


def test_outdated_checkout_leaves_the_guest_of_a_branch(clones: tuple[Clone, Clone]) -> None:
    ana, ben = clones
    ana.site.converge()
    ana.git("switch", "--create", "guest")
    ana.commit(team_ana=[vm(141)])
    ana.site.converge()
    ben.commit(team_note="newer than the branch")
    plan = ben.plan()
    assert (plan.code, BEHIND in plan.output, "vm 141" in plan.output) == (2, True, True), plan.output
    assert OFFER not in plan.output and "pve_guest_remove" not in plan.output, plan.output
    ben.site.play().assert_refused("141", "pve_superseded_commits")
    ben.site.play(playbook="access.yml").assert_refused("141", "pve_superseded_commits")
    assert list_pool(ben.site) == {110, 111, 141}


def test_members_leave_after_a_squash_merge(clones: tuple[Clone, Clone]) -> None:
    ana, ben = clones
    ana.git("switch", "main")
    ana.git("merge", "--squash", "guest")
    ana.commit()
    ana.git("branch", "-D", "guest")
    ana.git("push", "origin", "main")
    ben.git("pull", "--rebase")
    ben.commit(team_groups=["operators"], team_pool=[110])
    ben.git("push", "origin", "main")
    plan = ben.plan()
    assert (plan.code, "! user bob@pve" in plan.output, BEHIND in plan.output) == (2, True, False), plan.output
    ben.site.converge()
    assert (read(ben.site, "/access/users/bob@pve")["groups"], list_pool(ben.site)) == (["operators"], {110, 141})


def test_guest_is_removed_after_a_rebase(clones: tuple[Clone, Clone]) -> None:
    ana, ben = clones
    ben.git("switch", "--create", "second")
    ben.commit(team_ben=[vm(142)])
    ben.site.converge()
    ben.git("push", "origin", "second")
    ana.git("pull")
    ana.commit(team_note="main has moved on")
    assert OFFER not in ana.plan().output
    ana.git("switch", "second")
    ana.git("rebase", "main")
    ana.git("switch", "main")
    ana.git("merge", "--ff-only", "second")
    ana.commit(team_ana=[])
    plan = ana.plan()
    assert (BEHIND in plan.output, f"vmid: 141, {OFFER}" in plan.output) == (False, True), plan.output
    ana.commit(team_ana=[{**vm(141), "state": "absent"}])
    ana.site.converge("-e", json.dumps({"pve_guest_remove": ["141 team141"]}))
    assert list_pool(ana.site) == {110, 142}


def test_command_of_the_message_gives_up_a_branch(clones: tuple[Clone, Clone]) -> None:
    ana, ben = clones
    ana.commit(team_ana=[])
    ana.git("push", "origin", "main")
    ana.git("switch", "--create", "trial")
    ana.commit(team_pool=[110, 111])
    ana.site.converge()
    ben.git("switch", "main")
    ben.git("pull")
    refused = ben.site.play()
    refused.assert_refused("111")
    ben.site.converge("-e", re.findall(r"pve_superseded_commits=[0-9a-f,]+", refused.output)[-1])
    plan = ben.plan()
    assert (plan.code, BEHIND in plan.output, list_pool(ben.site)) == (0, False, {110, 142}), plan.output
