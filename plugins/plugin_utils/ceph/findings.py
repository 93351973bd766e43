# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns what the nodes know about Ceph into readings for the table of health."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ...module_utils.health.rows.ceph import NoAnswer, readings
from ...module_utils.health.table import Examination
from ...module_utils.machine.answer import CephInfo, DaemonKind
from .layout import Daemons
from .status import first_answer


def examine_ceph(
    examination: Examination,
    cephs: Mapping[str, CephInfo],
    names: Mapping[str, str],
    wanted: Daemons,
    accept: Collection[str],
) -> None:
    """C(cephs) and C(names), the node names, are by host. C(accept): health checks that do not count."""
    known = {host: one for host, one in cephs.items() if one}
    silent = {}
    for host in (*wanted.mons, *wanted.mgrs, *wanted.mds):
        if host in known and not known[host]["installed"]:
            silent[host] = "Ceph is not installed"
    for host, one in known.items():
        if one["installed"] and not one["answers"]:
            silent[host] = f"Ceph does not answer: {one['error'] or 'it is not initialized'}"
    for host, reason in silent.items():
        examination.judge(NoAnswer(reason), host, names.get(host, host))
    if best := first_answer(known.values()):
        daemons: dict[DaemonKind, Sequence[str]] = {
            "mons": wanted.mons,
            "mgrs": wanted.mgrs,
            "mds": wanted.mds,
            "rgw": wanted.rgw,
        }
        for reading in readings(best, accept, names, daemons):
            examination.judge(reading)
    elif not silent:
        examination.judge(NoAnswer("no node answers"), "Ceph")
