# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validates the IDs and reasons with which a user accepts problems."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase

from ..core.findings import Finding, did_you_mean
from .problem import id_of
from .rows.machine import CLUSTER_CA
from .table import BY_ID


def mistakes(known: Mapping[str, object], machines: Collection[str] = ()) -> Iterator[Finding]:
    """Yield findings with the path C([ID]). C(machines): the host names that IDs may contain, if they are known."""
    for given, reason in known.items():
        path = f"[{given}]"
        if not isinstance(reason, str) or not reason.strip():
            yield Finding(path, "expected a reason", "Write why this problem is accepted")
        first, *parts = id_of(str(given)).split("/")
        if first not in BY_ID:
            yield Finding(path, f"no check `{first}`{did_you_mean(first, BY_ID)}", "docs/health.md lists the IDs")
            continue
        places = BY_ID[first].pattern.split("/")[1:]
        if parts and not places:
            yield Finding(path, f"the ID of this check is just `{first}`")
        node = dict(zip(places, parts, strict=False)).get("{node}")
        if node and machines and not any(fnmatchcase(name, node) for name in (*machines, CLUSTER_CA)):
            # the cluster may have nodes that the inventory lacks
            yield Finding(path, f"no host `{node}` in the inventory{did_you_mean(node, machines)}", warning=True)
