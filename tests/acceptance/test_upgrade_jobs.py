# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""upgrade.yml without an approved plan: a hook that releases a hold, a broken repository, and the variables of site.yml."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import builds
import pytest
from pve_rehearsal.rack.rack import Rack
from site_under_test import Run, Site
from test_previewed_upgrade import DRAIN, RULES, publish, start_mirror, version

BUILD = builds.DEMO
NODE = "pve3"
SOURCE, BROKEN = "/etc/apt/sources.list.d/probe.list", "/etc/apt/sources.list.d/broken.list"
DIRECT = "/etc/apt/apt.conf.d/99probe"


def upgrade(site: Site, *arguments: str) -> Run:
    options = ("--limit", f"{NODE},pbs1", "-e", "pve_upgrade_reboot=never")
    return site.play(*RULES, *options, *arguments, playbook="upgrade.yml")


def find_mirror(site: Site) -> str:
    (address,) = (node.address for node in site.rack.spec.nodes if node.name == "pbs1")
    return str(address)


@pytest.fixture(scope="module", name="site")
def fixture_site(rack: Rack) -> Iterator[Site]:
    site = Site(rack)
    publish(site, "probe=1")
    start_mirror(site)
    for host in (NODE, "pbs1"):
        site.run(host, ["sh", "-c", f"echo 'Acquire::http::Proxy::{find_mirror(site)} \"DIRECT\";' > {DIRECT}"])
    source = f"echo 'deb [trusted=yes] http://{find_mirror(site)}:8099 ./' > {SOURCE}"
    site.run(NODE, ["sh", "-ec", f"{source}; apt-get update; apt-get install --yes probe"])
    yield site
    site.run(NODE, ["sh", "-c", f"rm {SOURCE} {DIRECT}; apt-mark unhold probe; dpkg --purge probe"])
    site.run("pbs1", ["sh", "-c", f"systemctl stop probe; rm -rf /srv/probe {BROKEN} {DIRECT}"])


def test_hook_releases_a_hold(site: Site, tmp_path: Path) -> None:
    site.run(NODE, ["apt-mark", "hold", "probe"])
    publish(site, "probe=2")
    hooks = []
    for moment, selection in (("before", "install"), ("after", "hold")):
        (tmp_path / f"{moment}.yml").write_text(f"- dpkg_selections: {{name: probe, selection: {selection}}}")
        hooks.append({moment: "upgrade_node", "tasks": str(tmp_path / f"{moment}.yml")})
    hooked = ("-e", json.dumps({"pve_task_hooks": hooks}))
    preview = upgrade(site, "--check", "-e", f"pve_upgrade_plan_file={tmp_path}/plan.json")
    assert preview.code == 0, preview.output
    approved = upgrade(site, *hooked, "-e", f"pve_upgrade_plan_approved={tmp_path}/plan.json")
    assert (approved.code, version(site, NODE)) == (0, "1"), approved.output
    assert "does not install: probe 2" in " ".join(approved.output.split()), approved.output
    run = upgrade(site, *hooked)
    assert (run.code, version(site, NODE)) == (0, "2"), run.output
    assert "probe" in site.run(NODE, ["apt-mark", "showhold"])


def test_job_passes_the_variables_of_site_yml(site: Site, tmp_path: Path) -> None:
    site.run(NODE, ["apt-mark", "unhold", "probe"])
    publish(site, "probe=3")
    file = tmp_path / "plan.json"
    site.converge("-e", f"pve_plan_file={file}", playbook="plan.yml")
    before = file.read_text()
    run = upgrade(site, "--check", "-e", f"pve_plan_fail=true pve_plan_file={file} pve_plan_approved={file}")
    assert (run.code, file.read_text()) == (0, before), run.output


def test_broken_repository_of_the_server_only_stops_an_approved_run(site: Site, tmp_path: Path) -> None:
    site.run(NODE, ["apt-mark", "unhold", "probe"])
    publish(site, "probe=4")
    preview = upgrade(site, "--check", "-e", f"pve_plan_file={tmp_path}/plan.json pve_upgrade_plan_fail=true")
    preview.assert_refused("pve_upgrade_plan_fail")
    site.run("pbs1", ["sh", "-c", f"echo 'deb http://{find_mirror(site)}:8099/none trixie main' > {BROKEN}"])
    # only a host that may have something to install needs its repositories
    approved = upgrade(site, "-e", f"pve_plan_approved={tmp_path}/plan.json pve_upgrade_unlisted=upgrade")
    approved.assert_refused("pbs1")
    assert DRAIN not in approved.output
    run = upgrade(site)
    run.assert_refused(role="pbs_server")
    assert version(site, NODE) == "4", run.output
