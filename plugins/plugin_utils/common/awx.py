# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a job of AWX differs from a run on a controller.

Sources: build_env in awx/main/tasks/jobs.py, JobEventSerializer in awx/api/serializers.py, and ansible_runner/config/_base.py.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping

from ...module_utils.core import lasting
from .switches import read_switch

# In the order of precedence of the connection plugin ssh
_HOST_KEY_VARIABLES = ("ansible_ssh_host_key_checking", "ansible_host_key_checking")
UNCHECKED_HOST_KEYS = (
    "ansible_host_key_checking: this job does not check SSH host keys, so another machine could pose as a host and receive its"
    " secrets. Add each key to the project with 'ssh-keygen -F ADDRESS >> files/known_hosts', and set the variable to true in"
    " inventory/group_vars/all/project.yml. To do without the check, set it to false. See docs/awx.md"
)
# AWX shows 1,024 characters of an event. The rest is for what a callback prints around a message.
_EVENT = 850
# Color, indentation and line end
_AROUND_A_LINE = 24


def is_job(variables: Mapping[str, object]) -> bool:
    """Whether AWX has launched this run."""
    return "AWX_PRIVATE_DATA_DIR" in os.environ or "awx_job_id" in variables or in_workflow(variables)


def in_workflow(variables: Mapping[str, object]) -> bool:
    return "awx_workflow_job_id" in variables


def in_stable_order(hosts: Iterable[str], variables: Mapping[str, object]) -> list[str]:
    """Sort hosts in a job. AWX lists a group in another order each time (get_script_data in awx/main/models/inventory.py)."""
    return sorted(hosts) if is_job(variables) else list(hosts)


def has_events(variables: Mapping[str, object]) -> bool:
    """Whether ansible-runner turns the output into events, for AWX or another program."""
    return is_job(variables) or "AWX_ISOLATED_DATA_DIR" in os.environ


def events(lines: Iterable[str]) -> list[list[str]]:
    """Group short lines into messages that AWX shows in full."""
    messages: list[list[str]] = []
    room = 0
    for line in lines:
        # JSON escapes one kind of quote, and YAML the other
        size = len(json.dumps(line, ensure_ascii=False)) + line.count("'") + _AROUND_A_LINE
        if size > room:
            messages.append([])
            room = _EVENT
        messages[-1].append(line)
        room -= size
    return messages


def disposable() -> bool:
    """Whether this run is in a container of AWX or ansible-runner, whose files are deleted afterwards."""
    return lasting.in_job()


def ignores_host_keys(hosts: Iterable[Mapping[str, object]]) -> bool:
    """Whether a job has turned off host key checking for any host whose variables leave it open.

    Its environment overrides ansible.cfg.
    """
    if not disposable() and "AWX_ISOLATED_DATA_DIR" not in os.environ:
        return False
    default = next((os.environ[name.upper()] for name in _HOST_KEY_VARIABLES if name.upper() in os.environ), True)
    if read_switch(default):
        return False
    for host in hosts:
        is_decided = any(name in host for name in _HOST_KEY_VARIABLES)
        is_local = str(host.get("ansible_connection", "")).rpartition(".")[2] == "local"
        if not (is_decided or is_local):
            return True
    return False
