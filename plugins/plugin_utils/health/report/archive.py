# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""pve_report_archive: the host that gets a copy of each report and acceptance result."""

from __future__ import annotations

import time
from collections.abc import Container, Iterator
from dataclasses import dataclass

from ....module_utils.core.findings import Finding

VARIABLE = "pve_report_archive"
CONTROLLER = "localhost"


@dataclass(frozen=True)
class Archive:
    host: str
    path: str

    def findings(self, owner: str, hosts: Container[str]) -> Iterator[Finding]:
        """C(owner): the host that has the variable. C(hosts): those of the inventory."""
        if self.host != CONTROLLER and self.host not in hosts:
            yield Finding(f"{VARIABLE}.host", f"the inventory has no host `{self.host}`", host=owner)
        if not self.path.startswith("/"):
            yield Finding(f"{VARIABLE}.path", f"expected an absolute path, found '{self.path}'", host=owner)

    def directory(self, moment: float) -> str:
        """Return that of one run. Its last slash makes the module C(copy) create it."""
        return f"{self.path.rstrip('/')}/{time.strftime('%Y-%m-%dT%H%M%SZ', time.gmtime(moment))}/"
