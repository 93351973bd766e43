# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_timer)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...alerts.watch_setup import sources
from ...core import wording
from ...definitions.operation import Operation, Result
from ...lease.identity import Run
from ...machine.commands import SYSTEMCTL
from ...machine.configuration import HEADER
from ...machine.files import write
from ...machine.machine import Machine, require_root
from .. import rearm

_SERVICE = f"""
[Unit]
Description=Arm HA after an interrupted acceptance test
After=pve-cluster.service

[Service]
Type=oneshot
ExecStart=/usr/bin/python3 -I {rearm.HOME}
TimeoutStartSec=10min
"""
_TIMER = """
[Unit]
Description=Arm HA after an interrupted acceptance test

[Timer]
OnActiveSec=30
OnUnitInactiveSec=30
AccuracySec=1

[Install]
WantedBy=timers.target
"""


def _install(machine: Machine) -> None:
    """The timer is enabled, so that it survives a reset. The ID of the run comes last, as the sign of success."""
    files = {f"{rearm.HOME}/{path}": text for path, text in sources("accept.rearm").items()}
    files |= {rearm.SERVICE: HEADER + _SERVICE, rearm.TIMER: HEADER + _TIMER}
    for path, text in files.items():
        machine.path(path).parent.mkdir(parents=True, exist_ok=True)
        write(machine.path(path), text, 0o644)
    machine.cli.run(SYSTEMCTL, verb="daemon-reload")
    machine.cli.run(SYSTEMCTL, verb="enable", units=["--now", f"{rearm.UNIT}.timer"])
    write(machine.path(rearm.RUN), Run.current().id, 0o600)


class AcceptTimer(Operation):
    module = "accept_timer"
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine = Machine()
        machine.require_pmxcfs()
        if machine.read(rearm.RUN) == Run.current().id:
            return {"changed": False, "changes": []}
        if not module.check_mode:
            _install(machine)
        return {
            "changed": True,
            "changes": [wording.item("start", "the timer that arms HA")],
            "diff": {"prepared": f"start {rearm.UNIT}.timer\n"},
        }

    documentation = """
short_description: Start a timer that arms HA if the acceptance tests are killed
description:
  - Once the run has been silent for three minutes, the timer arms the HA that M(baremetal.proxmox.cluster_gate) has disarmed,
    and removes itself. It survives a reset, and waits for quorum and for offline nodes that have HA resources.
  - Run it on all nodes while the cluster is locked. M(baremetal.proxmox.accept_cleanup) removes the timer if HA is armed.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Start the timer before the first fault
  baremetal.proxmox.accept_timer:
"""
    returns = """
changes:
  description: What was started.
  returned: success
  type: list
  elements: dict
"""
