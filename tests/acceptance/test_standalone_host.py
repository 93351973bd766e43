"""Every playbook, with a standalone host listed before the members of a running cluster."""

from __future__ import annotations

import dataclasses
import json

import builds
import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.history.events import OF_CHANGES
from pve_rehearsal.rack.rack import Rack
from site_under_test import HISTORY, ROOT, Site, difference

BUILD = builds.DEMO
FIRST = ["-e", "pve_hosts=pve4,pve1,pve2,pve3"]
# The first two join the host, and the others are for machines without Proxmox VE or for AWX
JOINING = {"site", "cluster"}
ELSEWHERE = {"install", "new", "awx"}
# They have tests of their own below
SEPARATE = {"access", "plan", "patch", "gather", "verify", "report", "shutdown", "startup"}
ARGUMENTS = {
    "accept": ["--tags", "function,sameness", "-e", "pve_accept_with_guests=true"],
    "recover": ["-e", "pve_recover_node=pve3", "-e", "pve_recover_confirm=pve3"],
    "restore": ["-e", "pve_restore_guests=proxy"],
    "backup_server_recovery": ["--check"],
    "ceph_upgrade": ["-e", "pve_ceph_release=squid"],
}
# These have nothing to work on, need all nodes, or end with a verification, which fails for the host
REFUSING = {"accept", "backup_server_recovery", "ceph_upgrade", "upgrade"}
PLAYBOOKS = sorted({path.stem for path in (ROOT / "playbooks").glob("*.yml")} - JOINING - ELSEWHERE - SEPARATE)


@pytest.fixture(scope="module")
def site(rack):
    members = Site(rack)
    saved = members.module("pve1", "guest_backup", guests=[{"vmid": 122}], storage="pbs")
    assert not saved["failed"], saved
    found = Site(Rack.bring_up(dataclasses.replace(builds.spec("demo", nodes=4), name=rack.name)))
    found.converge("--limit", "pve4", "--tags", "base,network,host")
    return found


def own_files(site):
    """The host may record what a run has changed on itself, such as the tools of accept.yml, but nothing else."""
    history = site.run("pve4", ["sh", "-c", f"cat {HISTORY}/* 2> /dev/null || true"])
    events = [event for event in map(json.loads, history.splitlines()) if "host" in event]
    foreign = [event for event in events if event["host"] != "pve4" or event["state"] not in OF_CHANGES]
    return {**site.snapshot("pve4", "/etc/pve"), HISTORY: foreign}


@pytest.fixture
def untouched(site):
    before = own_files(site)
    yield
    assert difference(before, own_files(site)) == {}


def users(site):
    return [
        row["userid"] for row in json.loads(site.run("pve1", ["pvesh", "get", "/access/users", "--output-format=json"]))
    ]


@pytest.mark.usefixtures("untouched")
class TestBeforeTheJoin:
    @pytest.mark.parametrize("name", PLAYBOOKS)
    def test_playbook_leaves_the_host_alone(self, site, name):
        run = site.play(*FIRST, *ARGUMENTS.get(name, ()), playbook=f"{name}.yml")
        assert "Traceback" not in run.output
        assert run.code == 0 or name in REFUSING, run.output

    @pytest.mark.parametrize("words", [("access.yml",), ("site.yml", "--tags", "access")], ids=["phase", "tag"])
    def test_user_is_removed_from_the_cluster(self, site, words):
        site.run("pve1", ["pveum", "user", "add", "carol@pve"])
        absent = json.dumps({"pve_access_users": [{"userid": "carol@pve", "state": "absent"}], "pve_access_tokens": []})
        run = site.converge(*FIRST, "-e", absent, "-e", '{"pve_access_acls": []}', *words[1:], playbook=words[0])
        assert "carol@pve" not in users(site)
        assert "pve4 is left out" in run.output
        assert "unfinished" not in site.converge(*FIRST, "-e", "pve_history_runs=1", playbook="history.yml").output

    def test_guests_are_not_created_twice(self, site):
        assert not any(site.converge(*FIRST, "--tags", "storage,guest").changed.values())

    def test_limit_to_the_host_is_refused(self, site):
        site.play(*FIRST, "--limit", "pve4", playbook="access.yml").assert_refused("pve4", "pve_cluster_name")

    def test_role_is_refused(self, site, tmp_path):
        play = {"hosts": "pve4,pve1", "gather_facts": False, "roles": ["baremetal.proxmox.pve_access"]}
        (tmp_path / "own.yml").write_text(yaml.safe_dump([play]))
        site.play(playbook=f"{'../' * len(ROOT.parts)}{tmp_path}/own.yml").assert_refused("pve4", "pve_cluster_name")

    def test_plan_creates_nothing_that_the_cluster_has(self, site, tmp_path):
        site.converge(*FIRST, "-e", f"pve_plan_file={tmp_path}/plan.json", playbook="plan.yml")
        lines = json.loads((tmp_path / "plan.json").read_text())
        assert [line for line in lines if line["id"] == "cluster.join"]
        of_cluster = [line for line in lines if line["id"] in ("resources.cluster", "ha.resources")]
        assert [line["change"] for line in of_cluster if line["action"] == "create"] == []

    def test_check_mode_creates_nothing_that_the_cluster_has(self, site):
        assert "alice@pve" not in site.converge(*FIRST, "--check", "--diff").output

    def test_patch_removes_nothing(self, site, tmp_path):
        run = site.converge(*FIRST, "-e", f"pve_patch_file={tmp_path}/inventory.patch", playbook="patch.yml")
        assert (tmp_path / "inventory.patch").read_text() == ""
        assert "not members of the cluster" in run.output

    def test_gather_reads_the_cluster(self, site, tmp_path):
        site.converge(*FIRST, "-e", f"pve_gather_directory={tmp_path}/found", playbook="gather.yml")
        assert any("alice@pve" in file.read_text() for file in (tmp_path / "found/group_vars").rglob("*.yml"))

    def test_verification_only_faults_the_host(self, site):
        run = site.play(*FIRST, playbook="verify.yml")
        run.assert_refused("pve4")
        assert "vm:110" not in run.output

    def test_report_has_the_guests_of_the_cluster(self, site, tmp_path):
        site.converge(
            *FIRST, "-e", json.dumps({"pve_report_files": [f"{tmp_path}/report.json"]}), playbook="report.yml"
        )
        report = json.loads((tmp_path / "report.json").read_text())
        assert "proxy" in [guest["name"] for guest in report["guests"]]

    def test_shutdown_and_startup_act_on_the_cluster(self, site):
        site.converge(*FIRST, "-e", "pve_power_confirm=rack", playbook="shutdown.yml")
        for node in ("pve1", "pve2", "pve3"):
            assert site.rack.leader(node) is None
            site.rack.start(node)
        site.converge(*FIRST, playbook="startup.yml")
        assert "running" in site.run("pve1", ["pct", "status", "120"])


def test_site_joins_the_host_and_keeps_the_cluster(site):
    before = users(site)
    site.converge(*FIRST)
    assert "pve4" in site.run("pve1", ["cat", "/etc/pve/corosync.conf"])
    assert users(site) == before
