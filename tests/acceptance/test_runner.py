"""Jobs as AWX runs them: ansible-runner, with what meta/execution-environment.yml installs and the built collection."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from awx_job import WORKFLOW, Job, extra_vars
from site_under_test import ROOT, Site, site

CRITICAL = ("FAILED", "[DEPRECATION WARNING]")


@pytest.fixture(scope="module", name="made")
def fixture_made() -> Iterator[Site]:
    with site("runner-test", nodes=2) as made:
        yield made


@pytest.fixture(scope="module", name="job")
def fixture_job(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The directory of a job, beside an environment of its own."""
    top = tmp_path_factory.mktemp("awx")
    subprocess.run([sys.executable, "-m", "venv", top / "venv"], check=True)
    subprocess.run(
        [top / "venv/bin/pip", "install", "-q", "ansible-runner", "-r", ROOT / "requirements.txt"], check=True
    )
    galaxy = [top / "venv/bin/ansible-galaxy", "collection"]
    subprocess.run([*galaxy, "build", "--output-path", top], cwd=ROOT, env=_environment(top), check=True)
    subprocess.run([*galaxy, "install", "--offline", *top.glob("*.tar.gz")], env=_environment(top), check=True)
    for name, target in (("project", ROOT), ("inventory", ROOT / "inventories/rack")):
        (top / "job").mkdir(exist_ok=True)
        (top / "job" / name).symlink_to(target)
    return top / "job"


def _environment(top: Path) -> dict[str, str]:
    """Without the collection of the tests."""
    kept = {
        name: value for name, value in os.environ.items() if name != "PYTHONPATH" and not name.startswith("ANSIBLE_")
    }
    return {**kept, "PATH": f"{top / 'venv/bin'}:{kept['PATH']}", "ANSIBLE_COLLECTIONS_PATH": str(top / "collections")}


def run(made: Site, job: Path, playbook: str, *, code: int = 0, **variables: Any) -> Job:
    """What the job returns to AWX, and its output."""
    environment = {**_environment(job.parent), "RACK_NAME": made.rack.name}
    (job / "env").mkdir(exist_ok=True)
    (job / "env/extravars").write_text(extra_vars({**WORKFLOW, **variables}))
    artifacts = job / "artifacts" / str(len(list(job.glob("artifacts/*"))))
    words = ["ansible-runner", "run", job, "--ident", artifacts.name, "-p", f"playbooks/{playbook}.yml"]
    done = subprocess.run(
        [*words, "--cmdline", "--skip-tags ceph"], env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == code, done.stdout + done.stderr
    if code == 0:
        assert not [word for word in CRITICAL if word in done.stdout + done.stderr], done.stdout + done.stderr
    return Job.read(artifacts)


def test_plan_deploy_and_report(made: Site, job: Path, tmp_path: Path) -> None:
    plan = run(made, job, "plan", pve_plan_fail="false")
    assert plan.artifacts["proxmox_plan"]
    page = plan.output.partition("TASK [Show the plan]")[2]
    assert page.index("site.yml would not fail") < page.index(" on pve1")
    assert "…\n" not in page
    refused = run(made, job, "site", code=2, pve_access_groups=[{"groupid": "unapproved"}], **plan.artifacts)
    assert "create group unapproved" in refused.output
    assert refused.stats["changed"] == {}
    assert run(made, job, "site", **plan.artifacts).artifacts["proxmox_findings"] == []
    assert run(made, job, "report", pve_report_files=[str(tmp_path / "report.html")]).stats["changed"] == {}
    assert "pve1" in (tmp_path / "report.html").read_text()
    assert run(made, job, "plan", pve_plan_fail="true").artifacts["proxmox_plan"] == []
