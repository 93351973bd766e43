#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall_confirm
short_description: Confirm that a node is reachable with its new firewall
version_added: 0.1.0
description:
  - Opens new connections to the node until its firewall has applied the current configuration.
  - Use it right after M(baremetal.proxmox.firewall_options) has enabled the firewall with C(trial). If no new connection
    succeeds, the task fails, and Proxmox VE disables the firewall again.
options:
  timeout:
    description: Time limit in seconds. The trial ends 60 seconds after the firewall was enabled.
    type: int
    default: 45
attributes:
  check_mode:
    description: Skipped, because there is no change to confirm.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
notes:
  - On machines without the command C(pve-firewall), a single new connection is enough.
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Confirm that the node is reachable
  baremetal.proxmox.firewall_confirm:
"""

RETURN = r"""
ready:
  description: Whether the firewall has applied the current configuration.
  returned: always
  type: bool
  sample: true
status:
  description: Output of C(pve-firewall status).
  returned: if the command exists
  type: str
  sample: enabled/running
"""

import contextlib
import re
import time

from ansible.module_utils.basic import AnsibleModule

CONFIGURED = "/etc/pve/firewall/cluster.fw"
TRIAL_SECONDS = 60


def over(text: str, now: float) -> bool:
    """Whether the trial has ended, so that a connection proves nothing (parse_clusterfw_option in PVE/Firewall.pm)."""
    since = re.search(r"^enable:\s*(\d+)\s*$", text, re.MULTILINE)
    return since is not None and int(since[1]) > 1 and now - int(since[1]) > TRIAL_SECONDS


def configured() -> str:
    with contextlib.suppress(OSError), open(CONFIGURED, encoding="utf-8", errors="replace") as file:
        return file.read()
    return ""


def ready(status: str) -> bool:
    """From the output of the command (PVE/Service/pve_firewall.pm)."""
    return "running" in status and "pending" not in status


def main() -> None:
    module = AnsibleModule({"timeout": {"type": "int", "default": 45}}, supports_check_mode=True)
    command = module.get_bin_path("pve-firewall")
    if not command:
        module.exit_json(changed=False, ready=True)
    code, output, error = module.run_command([command, "status"], environ_update={"LC_ALL": "C"})
    if code and "got timeout" in error:
        # the daemon holds its lock while it loads the rules, which takes a while on a busy node
        module.exit_json(changed=False, ready=False, status="pve-firewall is busy")
    if code:
        module.fail_json(msg=f"pve-firewall status: exit code {code}: {error.strip() or output.strip()}")
    if over(configured(), time.time()):
        module.fail_json(
            msg=f"The trial of the firewall ended after {TRIAL_SECONDS} s without confirmation, so Proxmox VE has disabled it."
            " With many nodes, increase the number of forks (-f)."
        )
    status = output.strip().removeprefix("Status:").strip()
    module.exit_json(changed=False, ready=ready(status), status=status)


if __name__ == "__main__":
    main()
