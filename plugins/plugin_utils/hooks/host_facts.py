# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The facts of a host that hooks get. A fact can override a variable, so a host must not choose their names."""

from __future__ import annotations

import re
from collections.abc import Mapping

MODULE = "ansible.builtin.setup"
# Those of ansible.builtin.setup on Linux. None is a setting of a connection, a shell or become.
_KNOWN = re.compile(
    r"gather_subset|module_setup|ansible_(?:"
    r"(?:bios|board|chassis|distribution|effective|processor|product|real|selinux|userspace|virtualization)(?:_[a-z_]+)?"
    r"|(?:all|default)_ipv[46](?:_addresses)?|(?:mem|swap)(?:free|total)_mb|ssh_host_key_[a-z0-9]+_public(?:_keytype)?"
    r"|system(?:_capabilities|_capabilities_enforced|_vendor)?|user_(?:dir|gecos|gid|id|shell|uid)"
    r"|apparmor|architecture|cmdline|date_time|device_links|devices|dns|domain|env|fibre_channel_wwn|fips|flags|form_factor"
    r"|fqdn|hostname|hostnqn|interfaces|is_chroot|iscsi_iqn|kernel|kernel_version|loadavg|local|locally_reachable_ips|lsb|lvm"
    r"|machine|machine_id|memory_mb|mounts|nodename|os_family|pkg_mgr|proc_cmdline|python|python_version|service_mgr|systemd"
    r"|uptime_seconds)"
)
_INTERFACE = re.compile(r"ansible_[\w.]+")
_SETTING = re.compile(
    r"ansible_(?:(?:admin|async|become|common|control|host|module|private|remote|scp|sftp|shell|ssh|su|sudo)_\w+|\w+_interpreter"
    r"|become|connection|facts|host|pass|password|pipelining|port|timeout|user)"
)


def select(facts: object) -> dict[str, object]:
    """An interface may have any name, such as C(user). Its fact is a dictionary, which no setting takes."""
    kept = {}
    for name, value in facts.items() if isinstance(facts, Mapping) else ():
        is_interface = _INTERFACE.fullmatch(name) and isinstance(value, Mapping) and "device" in value
        if _KNOWN.fullmatch(name) or (is_interface and not _SETTING.fullmatch(name)):
            kept[name] = value
    return kept


def is_fact(name: str) -> bool:
    return name == "ansible_facts" or bool(_KNOWN.fullmatch(name))
