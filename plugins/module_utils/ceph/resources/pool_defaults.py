# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings of a new pool that its item omits.

PVE/API2/Ceph/Pool.pm ignores the sizes in ceph.conf. It creates 128 placement groups with an autoscaler that only warns, so an
empty pool makes the cluster unhealthy (POOL_TOO_MANY_PGS).
"""

from __future__ import annotations

from collections.abc import Mapping

from .. import conf
from ..options import POOL_SIZES

AUTOSCALER_HINTS = ("pg_num_min", "target_size", "target_size_ratio")
# What the autoscaler chooses for an empty pool
_PG_NUM = 32


def default_sizes(options: Mapping[str, int | None]) -> dict[str, int]:
    """C(size) and C(min_size) from the module's options, or else from ceph.conf."""
    common = conf.read().get("global", {})
    return {
        name: options.get(f"default_{name}") or int(common.get(f"osd_pool_default_{name}") or 0) or fallback
        for name, fallback in POOL_SIZES.items()
    }


def completed(form: Mapping[str, str], sizes: Mapping[str, int]) -> dict[str, str]:
    """The parameters that create a pool. A C(pg_num) without any hint for the autoscaler is meant to stay."""
    manual = "pg_num" in form and not any(name in form for name in AUTOSCALER_HINTS)
    result = {name: str(value) for name, value in sizes.items() if value != POOL_SIZES[name]}
    result |= {"pg_autoscale_mode": "off" if manual else "on", **form}
    if result["pg_autoscale_mode"] != "off":
        result.setdefault("pg_num", str(max(_PG_NUM, int(form.get("pg_num_min", 0)))))
    return result
