# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write a report about a cluster. The filter report documents the arguments."""

from __future__ import annotations

import time

from . import changes as _changes
from . import model, page


def report(
    nodes: dict,
    facts: dict,
    usage: dict,
    format: str = "html",
    findings: list[str] | None = None,
    changes: list[str] | None = None,
    previous: str = "",
) -> str:
    data = model.build(nodes, facts, usage, findings or [], changes or [], time.time())
    before = page.parse(previous)
    data["since"] = {"time": before["time"], "lines": _changes.since(before, data)} if before else None
    return page.render(data, format)
