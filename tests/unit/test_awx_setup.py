# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The arguments that playbooks/awx.yml gives to awx.awx. tests/acceptance/test_awx.py runs those modules."""

from __future__ import annotations

import configparser
from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from ansible import constants, template
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import lookup_loader
from ansible_collections.baremetal.proxmox.plugins.lookup import awx_template
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import project
from site_playbook import ROOT

TRUSTED = {"trusted_as_template": True}


OWN = {"variable": "ticket", "question_name": "Ticket {{ number }}", "type": "text", "required": True}
SITE = "restore the whole site"


@pytest.fixture(autouse=True, name="awx")
def fixture_awx(monkeypatch):
    """The templates that exist, by name, each with its `survey`."""
    existing = {}

    def ask(_lookup, endpoint, name="", **_query):
        if endpoint.endswith("/survey_spec"):
            return [existing[endpoint.split("/")[1]].get("survey", {})]
        name = name.removeprefix("Proxmox: ")
        return [{"id": name, **existing[name]}] if name in existing else []

    # Ansible finds no collection in this process
    lookup = awx_template.LookupModule()
    lookup._load_name = "awx_template"
    options = yaml.safe_load(awx_template.DOCUMENTATION)["options"]
    constants.config.initialize_plugin_configuration_definitions("lookup", "awx_template", options)
    monkeypatch.setattr(lookup_loader, "get", lambda name, **_given: {"baremetal.proxmox.awx_template": lookup}[name])
    monkeypatch.setattr(awx_template.LookupModule, "_ask", ask)
    return existing


def calls(module: str, **given: object) -> Iterator[dict[str, Any]]:
    loader = DataLoader()
    (play,) = loader.load_from_file(str(ROOT / "playbooks/awx.yml"), **TRUSTED)
    surveys = loader.load_from_file(str(ROOT / "playbooks/vars/awx_surveys.yml"))
    tasks = [inner for task in play["tasks"] for inner in task.get("block", [task])]
    (task,) = (one for one in tasks if module in one)
    variables = {
        **play["vars"],
        **surveys,
        **task.get("vars", {}),
        "awx_inventory": "a",
        "awx_credentials": [],
        **given,
    }
    for item in template.Templar(loader, variables).template(task.get("loop", [None])):
        yield template.Templar(loader, {**variables, "item": item}).template(task[module])


def templates(**given: object) -> dict[str, Any]:
    return {one["name"].removeprefix("Proxmox: "): one for one in calls("awx.awx.job_template", **given)}


def questions(job: dict[str, Any]) -> list[str]:
    return [one["variable"] for one in job["survey_spec"]["spec"]]


def test_templates_offer_what_the_manual_describes() -> None:
    found = templates()
    assert {one["playbook"] for one in found.values()} <= {f"playbooks/{name}.yml" for name in project.PLAYBOOKS}
    assert "extra_vars" not in found["report"]
    assert "pve_power_force" in questions(found["shut down"])
    assert "pve_power_skip" in questions(found["start up"])
    for name in ("upgrade", "upgrade to Proxmox VE 9"):
        assert found[name]["ask_job_type_on_launch"] and found[name]["ask_limit_on_launch"]
    assert found["preview the upgrade"]["job_type"] == "check"
    assert "ask_job_type_on_launch" not in found["preview the upgrade"]
    assert found["restore the whole site"]["extra_vars"] == {"pve_restore_confirm": ""}
    assert "pve_restore_confirm" in questions(found["restore the whole site"])


@pytest.mark.parametrize(
    ("source", "directory"),
    [("inventory", "/inventory"), ("sites/a.org/", "/sites/a.org"), ("lab/hosts.yml", "/lab"), ("hosts", "")],
)
def test_templates_know_the_directory_of_the_source(source: str, directory: str) -> None:
    own = {"name": "own", "playbook": "own", "job": {"extra_vars": {"color": "red"}}}
    found = templates(awx_inventory_source=source, awx_templates=[own])
    assert found["own"]["extra_vars"] == {"inventory_dir": f"/runner/project{directory}", "color": "red"}


@pytest.mark.parametrize("rule", ["", None])
def test_empty_rule_removes_its_schedule(rule: str | None) -> None:
    states = {one["name"]: one["state"] for one in calls("awx.awx.schedule", awx_drill_schedule=rule, omit=None)}
    assert states == {"Drill": "absent", "Verify": "present", "Drift": "present"}


def test_inventory_sync_finds_the_collection_of_the_image() -> None:
    """AWX only sets ANSIBLE_COLLECTIONS_PATHS for it, which Ansible ignores."""
    settings = configparser.ConfigParser()
    settings.read(ROOT / "ansible.cfg")
    assert "/usr/share/ansible/collections" in settings["defaults"]["collections_path"].split(":")


@pytest.mark.parametrize("enabled", [True, False])
def test_own_questions_stay_and_ours_are_added(awx, enabled):
    changed = {"variable": "pve_ceph_health_timeout", "type": "integer", "default": 5}
    awx["deploy"] = awx["plan, approve, deploy"] = {"survey_enabled": enabled, "survey": {"spec": [OWN, changed]}}
    deployment, _upgrade = calls("awx.awx.workflow_job_template")
    for job in (templates()["deploy"], deployment):
        assert job["survey_spec"]["spec"][:2] == [OWN, changed]
        assert (questions(job)[2:], job["survey_enabled"]) == (["ceph_allow_wipe"], enabled)


@pytest.mark.parametrize(
    ("text", "kept"),
    [("", {}), ("---\ncolor: red", {"color": "red"}), ('{"pve_restore_confirm": ""}', {"pve_restore_confirm": ""})],
)
def test_existing_restore_neither_gains_nor_loses_its_confirmation(awx, text, kept):
    awx[SITE] = {"extra_vars": text}
    assert "extra_vars" not in templates()[SITE]
    job = templates(awx_inventory_source="inventory")[SITE]
    assert job["extra_vars"] == {**kept, "inventory_dir": "/runner/project/inventory"}
    assert ("pve_restore_confirm" in questions(job)) == ("pve_restore_confirm" in kept)


def test_stated_options_replace_those_in_awx(awx):
    awx["own"] = {"extra_vars": "ceph_allow_wipe: true", "survey": {"spec": [OWN]}}
    stated = {"extra_vars": {"color": "red"}, "survey_spec": {}}
    job = templates(awx_templates=[{"name": "own", "playbook": "own", "job": stated}])["own"]
    assert {name: job[name] for name in stated} == stated
