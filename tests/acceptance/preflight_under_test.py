"""Runs of preflight.yml on a rack, and the findings in their artifact."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from site_under_test import Run, Site

# machines this small are not what the limits are for
SMALL = {
    "memory_gib": 0.5,
    "threads": 1,
    "boot_disk_gib": 1,
    "free_gib": 0.1,
    "free_boot_gib": 0.05,
    "free_install_gib": 0.5,
    "ceph_nodes": 2,
    "ceph_memory_base_gib": 0,
    "ceph_memory_per_osd_gib": 0.5,
}


def networks(*names: str, **changes: dict[str, Any]) -> dict[str, Any]:
    cidrs = {"management": "10.99.0.0/24", "cluster": "10.98.0.0/24", "storage": "10.97.0.0/24"}
    return {name: {"cidr": cidrs[name], **changes.get(name, {})} for name in names or cidrs}


class Preflight:
    """Runs of preflight.yml on a rack, and what they say."""

    def __init__(self, machines: Site, folder: Path) -> None:
        self.machines = machines
        self.artifact = folder / "preflight.json"

    def run(self, *arguments: str, **variables: Any) -> tuple[Run, dict[str, Any]]:
        self.artifact.unlink(missing_ok=True)
        given = json.dumps({"pve_preflight_artifact": str(self.artifact), **variables})
        run = self.machines.play("-e", given, *arguments, playbook="preflight.yml")
        assert self.artifact.exists(), run.output
        answer = json.loads(self.artifact.read_text())
        assert (run.code == 0) == (answer["verdict"] == "pass"), run.output
        return run, answer

    def found(self, *arguments: str, **variables: Any) -> set[tuple[str, str, str]]:
        return findings(*self.run(*arguments, **variables))


def findings(run: Run, answer: dict[str, Any]) -> set[tuple[str, str, str]]:
    """{(level, host, check)}; a failure must have stopped everything and stand in the output."""
    assert answer["errors"] == []
    found = [*answer["failures"], *answer["warnings"]]
    assert len({(one["host"], one["name"], one["problem"]) for one in found}) == len(found), "each once"
    text = " ".join(run.output.split())
    for one in answer["failures"]:
        assert f"{one['host']}: {one['name']}: " in text
    assert set(run.changed.values()) == {0}
    for one in found:
        print(one["sentence"])
    return {(one["level"], one["host"], one["name"]) for one in found}
