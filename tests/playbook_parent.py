"""Imports Ansible and the collection once, and forks ansible-playbook for each request. See forked_playbook.py.

A request is a line of JSON on stdin. The answer is a line with the exit code.
"""

from __future__ import annotations

import importlib
import json
import os
import pkgutil
import signal
import sys
import warnings
from pathlib import Path
from typing import Any

from ansible.cli import playbook

# isort: split
from ansible import constants
from ansible.plugins.loader import init_plugin_loader


def import_collection() -> None:
    init_plugin_loader()
    # Each run calls it again
    warnings.filterwarnings("ignore", "AnsibleCollectionFinder has already been configured")
    for kind in ("action", "filter", "lookup"):
        package = importlib.import_module(f"ansible_collections.baremetal.proxmox.plugins.{kind}")
        for plugin in pkgutil.iter_modules(package.__path__, f"{package.__name__}."):
            importlib.import_module(plugin.name)
    importlib.import_module("ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.other_playbooks")


def become_playbook(request: dict[str, Any]) -> None:
    """Ends this process as ansible-playbook ends."""
    for number, path in enumerate((os.devnull, request["stdout"], request["stderr"])):
        with open(path, "a+b") as file:
            os.dup2(file.fileno(), number)
    os.chdir(request["cwd"])
    os.environ.clear()
    os.environ.update(request["environment"])
    sys.argv = request["command"]
    signal.alarm(request["timeout"])
    playbook.main()


def share_payloads(kept: Path) -> None:
    """Packing a module takes Ansible about a second. A payload has no arguments, so later runs can use it."""
    kept.mkdir(exist_ok=True)
    # Two tests may each bring another module of the same name
    for payload in kept.glob("ansible.legacy.*"):
        payload.unlink()
    Path(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache").symlink_to(kept)


def main() -> None:
    import_collection()
    payloads = Path(sys.argv[1])
    for line in sys.stdin:
        # Ansible creates it at import, and each run removes it
        os.makedirs(constants.DEFAULT_LOCAL_TMP, 0o700, exist_ok=True)
        share_payloads(payloads)
        child = os.fork()
        if child == 0:
            become_playbook(json.loads(line))
        _child, status = os.waitpid(child, 0)
        print(os.waitstatus_to_exitcode(status), flush=True)


if __name__ == "__main__":
    main()
