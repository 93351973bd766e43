# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a gathered inventory lacks to build the same pools again."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...core.findings import listed

# Ceph sets these on the pools of its own daemons
_SET_BY_CEPH = ("pg_autoscale_bias", "pg_num_max", "recovery_priority")


def of_placement(subject: str, placement: Mapping[str, Any]) -> Iterator[str]:
    """C(placement): a CRUSH rule or an erasure coding. The entries of gathered OSDs have no place in the CRUSH map."""
    root, domain = placement.get("root") or "default", placement.get("failure_domain") or "host"
    needs = [f"the CRUSH root {root}"] if root != "default" else []
    if domain not in ("host", "osd"):
        needs.append(f"CRUSH buckets of the type {domain}")
    if needs:
        yield f"{subject} needs {' and '.join(needs)}, which a rebuilt cluster lacks. Set crush_location in pve_ceph_osds"


def of_unlisted_pool(row: Mapping[str, Any], settings: Collection[str], sizes: Mapping[str, int]) -> Iterator[str]:
    """Of a pool that Ceph creates for one of its daemons. C(sizes): those of a new pool."""
    changed = [name for name in ("target_size", "target_size_ratio", *settings) if row.get(name)]
    changed += [name for name, size in sizes.items() if row.get(name, size) != size]
    if names := sorted(set(changed) - set(_SET_BY_CEPH)):
        yield f"Ceph pool '{row['name']}' is not listed, because Ceph creates it. A rebuilt cluster lacks its {listed(names)}"
