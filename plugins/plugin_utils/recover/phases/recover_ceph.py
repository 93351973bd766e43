# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/recover.yml: Ceph's monitors, if most of them are lost for good, or if the store of one is damaged."""

from __future__ import annotations

from ....module_utils.ceph.options import MonitorOptions, QuorumOptions
from ....module_utils.core.findings import listed
from ...steps import rejoining
from ...steps.context import Host
from ...steps.model import Call, Note, Work
from . import recover


@recover.PHASE.step("ceph_quorum")
def ceph_quorum(host: Host) -> Work:
    """On all survivors at once. The inventory may not describe their Ceph."""
    without = recover.node_names(host, "pve_recover_remove")
    if without and host.node and host.name not in recover.named(host):
        yield Call(
            host.values.fill("pve_recover", QuorumOptions, without=without, timeout=host.values["pve_ceph_timeout"])
        )


@recover.PHASE.step("ceph_mon")
def ceph_monitor(host: Host) -> Work:
    """The phase ceph has created that of a reinstalled node."""
    is_online = recover.situations(host).get(host.name) == recover.BACK and not rejoining.is_rejoining(host)
    if is_online and host.name in host.values["pve_ceph_mons"]:
        yield Call(host.values.fill("pve_ceph", MonitorOptions, recreate=[host.values["pve_host_name"]]))


@recover.PHASE.step("ceph_quorum", reads=True)
def ceph_quorum_preview(host: Host) -> Work:
    """In check mode. A confirmed run looks first, too, so that one refusal stops all survivors."""
    return ceph_quorum(host)


@recover.PHASE.step("ceph_mon", reads=True)
def ceph_monitor_preview(host: Host) -> Work:
    """In check mode."""
    return () if recover.acts(host) else ceph_monitor(host)


@recover.PHASE.step(reads=True)
def ceph_page(host: Host) -> Work:
    if recover.acts(host):
        return
    for other in map(host.run.host, host.run.play):
        if removed := other.answer("recover.ceph_quorum_preview").get("removed"):
            yield Note(f"The monitor on {other.name} has no quorum. Will remove {listed(removed)} from its map.")
        actions = other.answer("recover.ceph_monitor_preview").get("actions", ())
        if "create" in actions:
            yield Note(f"Will create the monitor on {other.name} anew, unless it starts.")
        elif "start" in actions:
            yield Note(f"Will start the monitor on {other.name}, and create it anew if that fails.")
