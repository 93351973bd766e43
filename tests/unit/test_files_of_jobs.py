# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a job would lose when it ends, and the archive that keeps its pages."""

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import lasting
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.rules import controller_files
from ansible_collections.baremetal.proxmox.tests.unit.validate_in_process import judge

MOUNTS = r"""1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 8:1 /tmp/awx_7_x /runner rw - ext4 /dev/sda1 rw
3 1 0:50 / /srv/our\040pages rw shared:1 - nfs4 nas:/pages rw
4 3 0:51 / /srv/our\040pages/cache rw - tmpfs tmpfs rw
5 1 8:1 /var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/a /scratch rw - ext4 /dev/sda1 rw
"""


@pytest.fixture
def job(monkeypatch, tmp_path):
    (tmp_path / "mountinfo").write_text(MOUNTS)
    monkeypatch.setattr(lasting, "MOUNTS", tmp_path / "mountinfo")
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", "/tmp/awx_7_x")


def validated(tmp_path, server=None, **given):
    node = {"ansible_host": "192.0.2.11", "pve_cluster_name": "lab", **given}
    server = {"ansible_host": "192.0.2.20", **(server or {})}
    groups = {"pve": {"hosts": {"pve1": node}}, "pbs": {"hosts": {"pbs1": server}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups))
    return judge(tmp_path / "hosts.yml")


def warned(verdict, words):
    return [one.path for one in verdict.findings if one.warning and words in one.problem]


def accepted(**given):
    own = {"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], "hostvars": {"pve1": {}, "pbs1": {}}}
    own |= {"pve_accept_files": ["/runner/project/a.json"], "__pve_accept_verdict": {"result": {"time": 90}}}
    return Run(own | given, DataLoader())


def test_only_a_volume_outlasts_a_job(job):
    paths = ["/runner/project/a", "/srv/a", "/srv/our pages/a", "/srv/our pages/cache/a", "/scratch/a"]
    assert [path for path in paths if not lasting.ends_with_job(path)] == ["/srv/our pages/a"]


def test_a_controller_keeps_its_files():
    (call,) = task(accepted(), "accept.data_files").calls
    assert call.returns == {"notes": ["Result: /runner/project/a.json"]}


@pytest.mark.parametrize("archive", [None, {"host": "localhost", "path": "/srv/a"}])
def test_a_lost_result_names_its_artifact(job, archive):
    (warning,) = task(accepted(pve_report_archive=archive), "accept.data_files").calls[0].returns["warnings"]
    assert warning.startswith("/runner/project/a.json is deleted") and "proxmox_acceptance" in warning


def test_the_archive_gets_a_copy(job):
    run = accepted(pve_report_archive={"host": "pbs1", "path": "/srv/reports/"})
    local, copy = task(run, "accept.data_files").calls
    assert [local.key, copy.key] == ["localhost", "pbs1"]
    assert decided(run, "report.archives") == ["pbs1"]
    assert copy.arguments["src"] == local.arguments["dest"]
    assert copy.arguments["dest"] == "/srv/reports/1970-01-01T000130Z/"
    assert "warnings" not in local.returns


def test_a_mistyped_archive_is_refused(tmp_path):
    verdict = validated(tmp_path, pve_report_archive={"host": "pbs2", "path": "reports"})
    refused = [one.path for one in verdict.findings if not one.warning]
    assert refused == ["pve_report_archive.host", "pve_report_archive.path"]


def test_failed_drills_are_part_of_the_artifact():
    drills = [{"vmid": 110, "error": "it does not boot"}, {"vmid": 120, "error": None}]
    assert decided(accepted(__pve_drill_done={"results": [{"drills": drills}]}), "drill.artifact") == drills


def test_the_next_job_can_read_the_artifact():
    done = {"results": [{"drills": [{"vmid": 110, "error": "="}]}]}
    (drill,) = decided(accepted(__pve_drill_done=done), "drill.artifact")
    assert yaml.safe_load(f"! '{drill['error']}'").strip() == "="


def test_tokens_without_a_file(job, tmp_path):
    tokens = [{"tokenid": "root@pam!kept", "secret_file": "/root/kept"}, {"tokenid": "root@pam!lost"}]
    verdict = validated(tmp_path, {"pbs_server_tokens": tokens}, pve_access_tokens=tokens)
    assert warned(verdict, "regenerates root@pam!lost, nobody") == ["pve_access_tokens", "pbs_server_tokens"]


def test_the_file_of_the_plan(job, tmp_path):
    verdict = validated(tmp_path, pve_plan_file="/runner/plan.json", pve_preflight_artifact="/srv/our pages/a.json")
    assert warned(verdict, "deleted when") == ["pve_plan_file"]


@pytest.mark.parametrize(("home", "count"), [("/tmp/semaphore", 1), ("/home/alice", 0), ("/tmp/volume/home", 0)])
def test_keys_and_tokens_with_a_temporary_home(tmp_path, monkeypatch, home, count):
    monkeypatch.setenv("HOME", home)
    monkeypatch.setenv("PVE_LASTING_DIRECTORY", "/tmp/volume")
    storage = {"storage": "pbs", "host": "pbs1", "datastore": "store1", "encryption_key_file": "~/keys/lab.key"}
    verdict = validated(tmp_path, pve_backup_storages=[storage], pve_access_tokens=[{"tokenid": "root@pam!lost"}])
    assert len(warned(verdict, "temporary directory")) == len(warned(verdict, "nobody gets")) == count


def test_only_a_new_password_is_lost(job, tmp_path):
    (tmp_path / "old").write_text("secret")
    own = {name: f"{{{{ lookup('password', project_dir ~ '/{name} length=9') }}}}" for name in ("old", "new")}
    own |= {"inventory_dir": str(tmp_path / "inventory"), "project_dir": "{{ inventory_dir | dirname }}"}
    own |= {"unknown": "{{ lookup('password', inventory_dir | lower ~ '/a') }}"}
    own |= {"random": "{{ lookup('password', '/dev/null') }}"}
    assert [one.path for one in controller_files.password_lookups({"pve1": own})] == ["new"]
