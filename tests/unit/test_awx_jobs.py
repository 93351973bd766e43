# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Surveys, host keys and backup keys in AWX."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common import awx
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_power_steps import Hostvars
from site_playbook import ROOT, Play


def test_surveys_do_not_override_the_inventory() -> None:
    surveys = yaml.safe_load((ROOT / "playbooks/vars/awx_surveys.yml").read_text())["awx_surveys"]
    questions = [one for survey in surveys.values() for one in survey["spec"]]
    assert {(one["required"], "default" in one) for one in questions} == {(False, False)}


def test_a_missing_variable_of_the_setup_is_named(play: Play, tmp_path: Path) -> None:
    """Only the first task, because the others need the collection awx.awx."""
    (setup,) = yaml.safe_load((ROOT / "playbooks/awx.yml").read_text())
    (tmp_path / "hosts").write_text("pve1\n")
    only = {"hosts": "pve1", "gather_facts": False, "tasks": setup["tasks"][:1]}
    (tmp_path / "play.yml").write_text(json.dumps([only]))
    playbook = os.path.relpath(tmp_path / "play.yml", ROOT / "playbooks")
    run = play(tmp_path / "hosts", "-e", "awx_inventory=rack", playbook=playbook)
    assert run.code != 0
    assert "Set awx_credentials, see docs/awx.md" in run.output
    assert "Set awx_inventory" not in run.output


def test_host_key_checking_needs_a_variable_on_every_host(monkeypatch: pytest.MonkeyPatch) -> None:
    checked = {"ansible_host_key_checking": "true"}
    monkeypatch.setenv("ANSIBLE_HOST_KEY_CHECKING", "False")
    assert not awx.ignores_host_keys([{}])
    monkeypatch.setenv("AWX_ISOLATED_DATA_DIR", "/srv/job/artifacts/1")
    assert not awx.disposable()
    assert awx.ignores_host_keys([checked, {}])
    assert not awx.ignores_host_keys([checked, {"ansible_host_key_checking": False}, {"ansible_connection": "local"}])
    monkeypatch.setenv("ANSIBLE_HOST_KEY_CHECKING", "True")
    assert not awx.ignores_host_keys([{}])


@pytest.mark.parametrize(
    ("playbook", "setting", "is_refused"),
    [("validate.yml", "", True), ("history.yml", "", True), ("validate.yml", "ansible_host_key_checking=false", False)],
)
def test_job_that_checks_no_host_keys_is_refused(play: Play, tmp_path: Path, playbook, setting, is_refused) -> None:
    (tmp_path / "hosts").write_text(f"[pve]\npve1 ansible_host=192.0.2.11 {setting}\n[web]\nweb1\n")
    job = {"AWX_PRIVATE_DATA_DIR": str(tmp_path), "ANSIBLE_HOST_KEY_CHECKING": "False"}
    run = play(tmp_path / "hosts", playbook=playbook, **job)
    assert (run.code != 0, "files/known_hosts" in run.output, run.connected) == (is_refused, is_refused, False)


@pytest.mark.parametrize("password", ["right", "wrong"])
def test_a_key_file_may_be_in_a_vault(tmp_path: Path, password: str) -> None:
    key = json.dumps({"kdf": None, "data": "canary", "fingerprint": "e5:99"})
    (tmp_path / "site.key").write_bytes(VaultLib().encrypt(key, VaultSecret(b"right")))
    loader = DataLoader()
    loader.set_vault_secrets([("default", VaultSecret(password.encode()))])
    storage = {"storage": "pbs", "host": "pbs1", "datastore": "a", "encryption_key_file": str(tmp_path / "site.key")}
    hosts = Hostvars(
        pve1={"pve_backup_storages": [storage], "pve_backup_user": "a@pbs"}, pbs1={"pbs_server_address": "192.0.2.31"}
    )
    run = Run(
        {"inventory_hostname": "pve1", "hostvars": hosts, "groups": {"all": list(hosts)}, **hosts["pve1"]}, loader
    )
    problems = " ".join(map(str, backup.inventory(run.own)))
    assert "canary" not in problems
    if password == "right":
        (call,) = backup.storages(run.own)
        assert (problems, call.arguments["config"][0]["encryption_key"]) == ("", key)
    else:
        assert "site.key cannot be decrypted. Provide its vault password" in problems
        assert not list(backup.storages(run.own))


def test_a_recovery_without_a_backup_server_fails(play: Play, tmp_path: Path) -> None:
    (tmp_path / "hosts").write_text("[pve]\npve1\n[pbs]\npbs1\n")
    arguments = ("--check", "--limit=pve", "--skip-tags=validate", "-e", "pbs_server_recover=pbs1")
    run = play(tmp_path / "hosts", *arguments, playbook="backup_server_recovery.yml")
    assert run.code != 0
    assert "this run has no backup server" in run.output
