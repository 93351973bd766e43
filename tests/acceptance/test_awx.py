"""playbooks/awx.yml with the modules of the collection awx.awx, and an API that remembers what they write."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import threading
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from awx_under_test import Awx
from site_under_test import ROOT, Run

VARIABLES = {
    "awx_inventory": "rack",
    "awx_credentials": ["SSH key of the rack", "Vault of the rack"],
    "awx_project_url": "https://git.example.org/rack.git",
    "awx_image": "proxmox-ee",
}


@pytest.fixture(scope="module", name="collections")
def fixture_collections(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """awx.awx is part of the package ansible, which is too large to install it for this alone."""
    folder = tmp_path_factory.mktemp("collections")
    subprocess.run(
        [sys.executable, "-m", "pip", "download", "-q", "--no-deps", "-d", folder, "ansible>=12,<13"], check=True
    )
    with zipfile.ZipFile(next(folder.glob("ansible-*.whl"))) as package:
        package.extractall(folder, [name for name in package.namelist() if name.startswith("ansible_collections/awx/")])
    return folder


@pytest.fixture(name="awx")
def fixture_awx() -> Iterator[Awx]:
    with Awx() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def _play(awx: Awx, collections: Path, **variables: object) -> subprocess.CompletedProcess[str]:
    paths = f"{collections}:{os.environ['ANSIBLE_COLLECTIONS_PATH']}"
    return subprocess.run(
        ["ansible-playbook", ROOT / "playbooks/awx.yml", "-e", json.dumps(variables)],
        env={
            **os.environ,
            "CONTROLLER_HOST": awx.url,
            "CONTROLLER_OAUTH_TOKEN": "x",
            "ANSIBLE_COLLECTIONS_PATH": paths,
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_STDOUT_CALLBACK": "default",
            "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        },
        capture_output=True,
        text=True,
        check=False,
    )


def test_templates_and_their_workflow(awx: Awx, collections: Path) -> None:
    done = _play(awx, collections, **VARIABLES, awx_project_credential="Git")
    assert done.returncode == 0, done.stdout + done.stderr
    (project,) = awx.items["projects"].values()
    assert awx.items["credentials"][project["credential"]]["name"] == "Git"
    templates = {row["name"]: row for row in awx.items["job_templates"].values()}
    assert all((ROOT / row["playbook"]).is_file() for row in templates.values())
    assert json.loads(templates["Proxmox: upgrade to Proxmox VE 9"]["extra_vars"]) == {
        "pve_upgrade_to": 9,
        "pbs_server_upgrade_to": 4,
    }
    plan = awx.related[templates["Proxmox: plan"]["related"]["survey_spec"]]
    assert [question["variable"] for question in plan["spec"]] == ["pve_plan_fail"]
    assert len(awx.related[templates["Proxmox: deploy"]["related"]["credentials"]]) == 2
    rules = {row["unified_job_template"]: row["rrule"] for row in awx.items["schedules"].values()}
    scheduled = {
        name: rules[row["id"]].split()[1].split(";")[0] for name, row in templates.items() if row["id"] in rules
    }
    assert scheduled == {
        "Proxmox: drill": "RRULE:FREQ=WEEKLY",
        **dict.fromkeys(("Proxmox: verify", "Proxmox: look for drift"), "RRULE:FREQ=DAILY"),
    }
    assert json.loads(templates["Proxmox: look for drift"]["extra_vars"]) == {"pve_plan_fail": True}
    # an unanswered survey must not restore everything
    assert json.loads(templates["Proxmox: restore guests"]["extra_vars"]) == {"pve_restore_site": False}
    assert json.loads(templates["Proxmox: restore the whole site"]["extra_vars"]) == {"pve_restore_confirm": ""}
    assert "inventory_sources" not in awx.items
    assert templates["Proxmox: preview the upgrade"]["job_type"] == "check"
    workflows = {row["name"]: row["id"] for row in awx.items["workflow_job_templates"].values()}
    for workflow, first, last in (
        ("plan, approve, deploy", "plan", "deploy"),
        ("preview, approve, upgrade", "preview the upgrade", "upgrade"),
    ):
        rows = awx.items["workflow_job_template_nodes"].values()
        nodes = {
            row["identifier"]: row for row in rows if row["workflow_job_template"] == workflows[f"Proxmox: {workflow}"]
        }
        following = {name: awx.related.get(row["related"]["success_nodes"], []) for name, row in nodes.items()}
        assert following == {first: [{"id": nodes["approve"]["id"]}], "approve": [{"id": nodes[last]["id"]}], last: []}
        for name in (first, last):
            assert nodes[name]["unified_job_template"] == templates[f"Proxmox: {name}"]["id"]


def test_inventory_from_the_project_and_a_second_run(awx: Awx, collections: Path) -> None:
    templates = [{"name": name, "playbook": name} for name in ("plan", "deploy", "drill")]
    variables = {**VARIABLES, "awx_inventory": "lab", "awx_inventory_source": "inventory", "awx_templates": templates}
    done = _play(awx, collections, **variables)
    assert done.returncode == 0, done.stdout + done.stderr
    (source,) = awx.items["inventory_sources"].values()
    assert awx.items["inventories"][source["inventory"]]["name"] == "lab"
    assert source["execution_environment"] in awx.items["execution_environments"]
    assert source["update_on_launch"] and source["overwrite"] and source["overwrite_vars"]

    awx.writes.clear()
    done = _play(awx, collections, **variables, awx_drill_schedule="")
    assert done.returncode == 0, done.stdout + done.stderr
    assert awx.writes == [("delete", "schedules: Drill")]


@pytest.mark.parametrize(
    ("name", "value"), [("awx_organization", "Without Galaxy"), ("awx_inventory_source", "/srv/rack/inventory")]
)
def test_source_that_cannot_work_is_refused(awx: Awx, collections: Path, name: str, value: str) -> None:
    done = _play(awx, collections, **{**VARIABLES, "awx_inventory_source": "inventory", name: value})
    Run(done.returncode, done.stdout + done.stderr).assert_refused(name)
    assert awx.writes == []


def test_what_is_missing_is_named(awx: Awx, collections: Path) -> None:
    done = _play(awx, collections, awx_inventory="rack")
    run = Run(done.returncode, done.stdout + done.stderr)
    run.assert_refused("awx_credentials")
    missing = [failure.result["item"] for failure in run.failures if "item" in failure.result]
    assert missing == ["awx_credentials", "awx_project_url", "awx_image"]
    assert awx.writes == []


def test_templates_that_exist_keep_their_questions_and_launches(awx: Awx, collections: Path) -> None:
    own = {"variable": "ticket", "question_name": "Ticket {{ number }}", "type": "text", "required": True}
    restore = awx.create("job_templates", {"name": "Proxmox: restore the whole site", "extra_vars": ""})
    surveys = []
    for kind, name in (("job_templates", "deploy"), ("workflow_job_templates", "plan, approve, deploy")):
        surveys.append(awx.create(kind, {"name": f"Proxmox: {name}", "survey_enabled": True})["related"]["survey_spec"])
        awx.related[surveys[-1]] = {"name": "", "description": "", "spec": [own]}
    done = _play(awx, collections, **VARIABLES)
    assert done.returncode == 0, done.stdout + done.stderr
    assert restore["extra_vars"] == "" and "pve_restore_confirm" in done.stderr
    for path in surveys:
        first, second, *_rest = awx.related[path]["spec"]
        assert (first, second["variable"]) == (own, "ceph_allow_wipe")
