# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of a backup server that is no node: those of a node that are not about guests, Ceph or a cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.core.findings import Finding
from . import interfaces, packages, verdict
from . import machine as checks
from .limits import FINDINGS, Machine

# Without these, the installation would fail halfway
_DECISIVE = {
    *("architecture", "debian_release", "disk_space", "disk_inodes", "disk_writable"),
    *("datastore_device_exists", "nic_exists", "apt_cdrom"),
}
_ACCESS = {"reachable", "readable"}


def judge(name: str, result: Mapping[str, Any], declared: dict[str, Any], *, installed: bool) -> verdict.Verdict:
    """C(result): of M(node_facts). A server in service only gets warnings, so that its backups stay managed."""
    machine = Machine(name, result.get("facts") or {}, {}, None, declared, verdict.problem_of(name, result))
    failing = _ACCESS if installed else _ACCESS | _DECISIVE
    return verdict.sort([machine], _findings(machine), {name: FINDINGS.keys() - failing})


def _findings(machine: Machine) -> Iterator[Finding]:
    if machine.problem:
        yield machine.problem
        return
    for check in (checks.system, *packages.CHECKS, checks.memory, checks.filesystems, interfaces.nics_exist):
        yield from check(machine)
    devices = machine.declared["devices"]
    yield from checks.disks(machine, devices)
    for device in (one for one in devices if not checks.find(machine, one)):
        yield machine.finding(
            "datastore_device_exists", f"{device} of pbs_server_disks does not exist", checks.choice(machine)
        )
