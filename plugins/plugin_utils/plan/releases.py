# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether hosts run a release of Proxmox VE that is newer than the tested ones."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...module_utils.core.findings import listed

TESTED = (9, 3)


def untested(versions: Mapping[str, str | None]) -> Iterator[str]:
    """Yield one warning at most. C(versions) are those of pve-manager by host."""
    newer = {
        host: version
        for host, version in versions.items()
        if tuple(map(int, re.findall(r"\d+", version or "")[:2])) > TESTED
    }
    if newer:
        yield (
            f"Proxmox VE {listed(sorted(set(map(str, newer.values()))))} on {listed(newer)} is newer than"
            f" {'.'.join(map(str, TESTED))}, the newest release that this collection knows. Unknown settings are kept."
        )
