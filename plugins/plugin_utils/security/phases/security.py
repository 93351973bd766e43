# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who logs in as root, and the hardening profile."""

from __future__ import annotations

from ....module_utils.security.options import SecurityOptions
from ...common.ip import address
from ...host.phases import machines
from ...steps import provenance
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work

SSH_KEYS = "pve_security_ssh_keys"


def _wishes(host: Host) -> Data:
    return host.values.pick(**{name: f"pve_security_{name}" for name in ("ssh_keys", "revoked_ssh_keys", "hardening")})


PHASE = Phase("security", hosts="machines", applies=machines.wanted(_wishes))


def _peers(host: Host) -> list[str]:
    """A node passes the logins of its users on to the others, so that their typos would get it banned."""
    run = host.run
    texts = [run.host(name).values["pve_host_address"] for name in run.nodes]
    texts += [run.host(name).values["pbs_server_address"] for name in run.servers]
    return [text for text in texts if address(text)]


@PHASE.step("node_security", leaf=True)
def machine(host: Host) -> Work:
    if wishes := _wishes(host):
        trusted = {*host.values["pve_security_trusted"], *_peers(host)} if wishes.get("hardening") else set()
        is_replaced = provenance.is_replaced(host, provenance.trace(host, [SSH_KEYS]))
        yield Call(
            host.values.fill("pve_security", SecurityOptions, exclusive=not is_replaced, trusted=sorted(trusted))
        )
