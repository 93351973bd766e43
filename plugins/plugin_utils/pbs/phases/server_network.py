# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The interfaces of the backup servers. They change as those of a node outside of a cluster do, with the same rollback."""

from __future__ import annotations

from ...network.phases import network
from ...steps.context import Host
from ...steps.model import Call, Phase, Work

PHASE = Phase("server_network", hosts="servers", tags=["backup_server"], title="backup_server")
_VARIABLES = network.Variables("pbs_server_interfaces", "pbs_server_network_state")


@PHASE.decision
def wanted(host: Host) -> bool:
    """On all servers, because those that change check whether they can still reach the others."""
    return any(network.config(host.run.host(name), _VARIABLES) for name in host.run.play)


@PHASE.step("node_network", reads=True)
def survey(host: Host) -> Work:
    """In check mode."""
    return network.options(host, _VARIABLES)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    return network.read(host)


@PHASE.step("packages", part_of="server_network.change")
def package_lists(host: Host) -> Work:
    return network.package_lists(host)


@PHASE.step("ansible.builtin.apt", part_of="server_network.change")
def packages(host: Host) -> Work:
    return network.packages(host)


@PHASE.step("packages", part_of="server_network.change")
def remains(host: Host) -> Work:
    return network.remains(host)


@PHASE.step("node_network")
def change(host: Host) -> Work:
    if host.run.check_mode or network.due(host):
        # an error in them stops the run before anything is changed
        network.pings(host, _VARIABLES)
        yield from network.options(host, _VARIABLES)


@PHASE.step("node_network_confirm", part_of="server_network.change")
def confirm(host: Host) -> Work:
    if transaction := host.answer("server_network.change").get("transaction"):
        yield Call({"transaction": transaction, "pings": network.pings(host, _VARIABLES), "cluster": False}, ())
