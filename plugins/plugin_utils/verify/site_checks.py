# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run your own checks on a cluster. The filter verify_checks documents the arguments."""

from __future__ import annotations

import time

from ..report import checks as _checks
from ..report import model


def verify_checks(nodes: dict, facts: dict, usage: dict, checks: list[dict]) -> list[str]:
    return [str(finding) for finding in _checks.findings(checks, model.build(nodes, facts, usage, (), (), time.time()))]
