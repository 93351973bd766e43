"""The playbook runs, and what each of them must achieve."""

from __future__ import annotations

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path

from pve_rehearsal import rehearsal
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.rack import Rack

from official import gateway, inventory

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Stage:
    name: str
    arguments: tuple[str, ...]
    may_change: bool = True


STAGES = (
    # The BMC emulator downloads one image at a time, and a request that waits for two others would time out
    Stage(
        "install", ("playbooks/install.yml", "--forks=1", "--extra-vars", '{"pve_install_confirm": "{{ groups.pve }}"}')
    ),
    Stage("site", ("playbooks/site.yml",)),
    Stage("unchanged", ("playbooks/install.yml", "playbooks/site.yml", "--diff"), may_change=False),
    Stage("accept", ("playbooks/accept.yml", "--tags=function")),
)


def play(stage: Stage, rack: Rack, output: Path) -> None:
    """Show the output of Ansible, and append it to the stage's log. Raise RackError if the stage fails."""
    changes_file = rack.directory / "changes.json"
    changes_file.unlink(missing_ok=True)
    environment = gateway.helper_environment(rack) | {
        "ANSIBLE_CALLBACK_PLUGINS": str(Path(rehearsal.__file__).with_name("callback")),
        "REHEARSAL_CHANGES": str(changes_file),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_TIMEOUT": "120",
        "PYTHONUNBUFFERED": "1",
    }
    log = output / f"{stage.name}.log"
    code = _run_logged(["ansible-playbook", "-i", str(output / inventory.FILE), *stage.arguments], environment, log)
    if code != 0:
        raise RackError(f"stage {stage.name}: ansible-playbook ended with code {code}; see {log}")
    if stage.may_change:
        return
    changes_by_host: dict[str, int] = json.loads(changes_file.read_text())
    changed_hosts = sorted(name for name, count in changes_by_host.items() if count)
    if changed_hosts:
        raise RackError(f"stage {stage.name}: the second run has changed {', '.join(changed_hosts)}; see {log}")


def _run_logged(command: list[str], environment: dict[str, str], log: Path) -> int:
    with (
        log.open("a", buffering=1) as file,
        subprocess.Popen(
            command,
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        ) as process,
    ):
        assert process.stdout is not None
        for line in process.stdout:
            file.write(line)
            print(line, end="", flush=True)
    return process.returncode
