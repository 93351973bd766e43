# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/install.yml: which machines are installed, and what their answer files are made from."""

from __future__ import annotations

from .context import Data, Host
from .model import Phase

PHASE = Phase("install")
_FOUND = "__pve_install_found"
_ANSWERS = (
    *("pve_host_name", "pve_host_domain", "pve_host_address", "pve_networks", "pve_network_interfaces"),
    *(
        f"pve_install_{name}"
        for name in ("serial", "mac", "disks", "filesystem", "dns", "root_password", "ssh_keys", "answer")
    ),
)


@PHASE.decision
def variables(host: Host) -> Data:
    return {name: host.values.get(name, "") for name in _ANSWERS}


@PHASE.decision
def again(host: Host) -> bool:
    return bool(host.values["pve_install_reinstall"] and host.values.get("pve_allow_reinstall"))


@PHASE.decision
def system(host: Host) -> str:
    """Why the machine may have one. A node that is off may be unknown to this controller, but not to its cluster."""
    answers = (host.run.host(name).result(_FOUND) for name in host.run.variables["ansible_play_hosts_all"])
    known = any(host.values["pve_host_name"] in one.get("members", ()) for one in answers)
    return str(host.result(_FOUND).get("system") or ("its cluster knows it" if known else ""))
