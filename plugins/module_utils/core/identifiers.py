# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names that Proxmox takes. The patterns are for C(fullmatch)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .findings import expected
from .parsers import matching

# PVE/JSONSchema.pm, format pve-node; the label length is that of DNS
NODE = re.compile(r"[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?")
# PVE/Corosync.pm and PVE/API2/ClusterConfig.pm: the format of clustername is pve-node, at most 15 characters
CLUSTER = re.compile(r"(?=.{1,15}$)[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?")

# PVE/JSONSchema.pm, format dns-name
GUEST = r"(?:[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?\.)*[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?"
GUEST_MEANING = "letters, digits, hyphens and dots, as in a host name"

NODE_MEANING = "at most 63 letters, digits and hyphens, not beginning or ending with a hyphen"
CLUSTER_MEANING = "at most 15 letters, digits and hyphens, not beginning or ending with a hyphen"

# PVE/API2/Subscription.pm: sockets, level, since 9.2 perhaps the architecture, serial number
SUBSCRIPTION = re.compile(r"pve[1248][cbsp]-(?:arm-)?[0-9a-f]{10}")
SUBSCRIPTION_MEANING = "a Proxmox VE subscription key such as pve2c-0123456789"
SERVER_SUBSCRIPTION = re.compile(r"pbs[cbsp]-(?:arm-)?[0-9a-f]{10}")
SERVER_SUBSCRIPTION_MEANING = "a Proxmox Backup Server subscription key such as pbsc-0123456789"

# A host name or an IP address
HOST = re.compile(r"[A-Za-z0-9:_][A-Za-z0-9:_.%-]*")
# src/crush/CrushWrapper.cc, is_valid_crush_name; without what ceph-volume or a path would misread
CRUSH = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")
CRUSH_MEANING = "letters, digits, '_', '.' and '-', not beginning with a dot or a hyphen"
DEVICE = re.compile(r"(?:/(?!\.\.?(?:/|$))[^/\x00\n]+)+")
DEVICE_MEANING = "the path of a disk, such as /dev/disk/by-id/…"
VMIDS = range(100, 1_000_000_000)


read_node_name = matching(NODE, f"a node name ({NODE_MEANING})")


def read_vmid(value: int) -> int:
    if value not in VMIDS:
        raise expected(f"a VMID from {VMIDS[0]} to {VMIDS[-1]}", value)
    return value


def read_storage_mapping(given: Mapping[Any, Any]) -> dict[str, str]:
    """Raises Invalid."""
    for old, new in given.items():
        if not isinstance(new, str) or not new.strip():
            raise expected("the name of a storage", new).inside(str(old))
    return {str(old).strip(): new.strip() for old, new in given.items()}


def has_dot_segment(name: str) -> bool:
    """Whether a name leads somewhere else once it is part of a path or a URL."""
    return not {".", ".."}.isdisjoint(name.split("/"))
