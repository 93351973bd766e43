# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nodes that the cluster still lists, but that were installed anew. Only playbooks/recover.yml takes them back."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.ceph.availability import RECOVERING
from ...module_utils.lease.lost_node import advice
from . import members
from .context import Host
from .model import Problem


def is_under_way(host: Host) -> bool:
    """Return whether this run takes any node back."""
    return bool(host.answer("recover.situation").get("rejoining"))


def is_rejoining(host: Host) -> bool:
    """Return whether the user has confirmed that this host takes its old place, with the data on its disks."""
    return host.name in host.answer("recover.situation").get("rejoining", ())


def list_tolerated_checks(host: Host) -> list[str]:
    """Return the health checks of Ceph that do not fail the return of a node, because they pass by themselves."""
    return list(RECOVERING) if is_under_way(host) else []


def list_unconfirmed(host: Host) -> Iterator[Problem]:
    """By the answers that the nodes have given to this run."""
    found = members.membership(host)
    lost = {name for member in found.members for name in members.newest_answer(host, member)["cluster"].get("lost", ())}
    for name in (name for name in found.outsiders if name in host.run.play):
        other, cluster = host.run.host(name), members.newest_answer(host, name)["cluster"]
        is_new = not (cluster["name"] or cluster["unfinished"] or cluster["authkey_sha256"])
        if is_new and other.values["pve_host_name"] in lost and not is_rejoining(other):
            yield Problem(
                f"{name} was installed anew, and {found.title} still lists the old node. Nothing was changed."
                f" {advice(name)}, which lists its guests and takes it back with its data."
            )
