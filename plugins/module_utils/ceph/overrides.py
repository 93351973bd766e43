# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lines of ceph.conf that override the monitors' database. A daemon prefers the file, even to a more specific entry there."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ..core.findings import Invalid
from ..machine.machine import Machine
from . import conf
from .setting_values import describe, normal

_TYPES = ("mon", "mgr", "osd", "mds", "client")
# What Proxmox VE writes (PVE/API2/Ceph.pm, Ceph/MON.pm, Ceph/MDS.pm)
_OF_PROXMOX = frozenset(
    """auth_client_required auth_cluster_required auth_service_required cluster_network fsid host keyring mds_standby_for_name
    mds_standby_replay mon_allow_pool_delete mon_host ms_bind_ipv4 ms_bind_ipv6 osd_pool_default_min_size osd_pool_default_size
    public_addr public_network""".split()  # noqa: SIM905
)


def read_sections(machine: Machine) -> conf.Sections:
    return conf.parse(machine.read(conf.PATH) or "")


def list_added_lines(sections: conf.Sections) -> list[str]:
    """Return the lines that Proxmox VE has not written, as C([section] name). Their values may be secrets."""
    return [f"[{section}] {name}" for section, own in sections.items() for name in own if name not in _OF_PROXMOX]


def _list_values(sections: conf.Sections, who: str, name: str) -> Iterator[tuple[str, str]]:
    """Yield the sections that decide a setting for the daemons of C(who), with their values.

    A section for a single daemon is an exception that somebody wants, unless C(who) is that daemon.
    """
    daemons = who.partition("/")[0]
    groups = _TYPES if daemons == "global" else [daemons]
    deciding = []
    for group in groups:
        candidates = (group, group.partition(".")[0], "global")
        deciding += [section for section in candidates if name in sections.get(section, ())][:1]
    for section in dict.fromkeys(deciding):
        yield section, sections[section][name]


def list_overriding(ceph: Any, sections: conf.Sections, who: str, name: str, value: str) -> Iterator[str]:
    """Yield the sections that give a setting another value than C(value), which has the form of the database."""
    for section, text in _list_values(sections, who, name):
        with suppress(Invalid):
            text = normal(str((describe(ceph, name) or {}).get("type")), text)
        if text != value:
            yield section


def list_overridden(ceph: Any, sections: conf.Sections) -> list[dict[str, str]]:
    """Return the entries of the database without effect. Ceph is only asked if somebody has added lines to the file."""
    found = []
    for row in ceph.command("config dump") if list_added_lines(sections) else ():
        for section in list_overriding(ceph, sections, row["section"], row["name"], str(row["value"])):
            found.append({"who": row["section"], "name": row["name"], "section": section})
    return found
