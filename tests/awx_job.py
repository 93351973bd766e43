"""Variables and events as AWX 24.6.1 treats them (awx/main/utils/safe_yaml.py, JobEventSerializer in awx/api/serializers.py)."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader

ROOT = Path(__file__).parents[1]
LONGEST_EVENT = 1024
WORKFLOW = {"awx_job_id": 8, "awx_workflow_job_id": 7}


class _Dumper(yaml.SafeDumper):
    """Marks all texts as unsafe, keys too."""


_Dumper.add_representer(str, lambda dumper, text: dumper.represent_scalar("!unsafe", text))


def extra_vars(variables: Mapping[str, Any]) -> str:
    """Return the file env/extravars. Variables are stored as JSON before that."""
    return yaml.dump(json.loads(json.dumps(variables)), Dumper=_Dumper, sort_keys=True)


def handed_over(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables as the installed Ansible reads them in a job."""
    return dict(DataLoader().load(extra_vars(variables)))


def shown(event: Mapping[str, Any]) -> str:
    """Return what the page of a job has of an event."""
    text = str(event.get("stdout", ""))
    if event["event"].startswith("playbook_on") or len(text) <= LONGEST_EVENT:
        return text
    return text[: LONGEST_EVENT - 1] + "…"


@dataclass(frozen=True)
class Job:
    code: int
    events: list[dict[str, Any]]

    @classmethod
    def read(cls, directory: Path) -> Job:
        """Read a directory in ansible-runner's artifacts."""
        events = [json.loads(file.read_text()) for file in directory.glob("job_events/*-*.json")]
        return cls(int((directory / "rc").read_text()), sorted(events, key=lambda one: one["counter"]))

    @property
    def output(self) -> str:
        text = "\n".join(filter(None, map(shown, self.events)))
        return re.sub(r"\x1b\[[\d;]*m|\r", "", text)

    @property
    def stats(self) -> dict[str, Any]:
        (end,) = (one for one in self.events if one["event"] == "playbook_on_stats")
        return dict(end["event_data"])

    @property
    def artifacts(self) -> dict[str, Any]:
        return dict(self.stats["artifact_data"])


def launch(directory: Path, plays: list[Any], variables: Mapping[str, Any], *arguments: str, **environment: str) -> Job:
    """Run plays with ansible-runner and our ansible.cfg. The hosts pve1 and pve2 are this machine."""
    files = {
        "project/play.yml": yaml.safe_dump(plays, sort_keys=False),
        "inventory/hosts": "[pve]\npve[1:2] ansible_connection=local\n",
        "env/extravars": extra_vars(variables),
        "env/cmdline": " ".join(arguments),
    }
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    inherited = {name: value for name, value in os.environ.items() if name != "ANSIBLE_STDOUT_CALLBACK"}
    subprocess.run(
        [sys.executable, "-m", "ansible_runner", "run", directory, "--ident", "job", "-p", "play.yml"],
        env={**inherited, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), **environment},
        timeout=120,
        check=False,
    )
    return Job.read(directory / "artifacts/job")
