# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
import time
from collections.abc import Sequence
from typing import Any

from ..plugin_utils.common import login
from ..plugin_utils.common.untrusted_results import WithoutFacts

Sample = tuple[float, float, float]
_CLOCK_SAMPLES = 4


class ActionModule(WithoutFacts):
    """Measures the clock from the controller. The module does the rest."""

    _supports_check_mode = True
    _requires_connection = True

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        declared = arguments.pop("declared", {})
        samples = [self._sample() for _time in range(_CLOCK_SAMPLES)]
        result |= self._execute_module(
            module_name="baremetal.proxmox.node_probe", module_args=arguments, task_vars=task_vars
        )
        if not result.get("failed"):
            result |= {"clock": offset([sample for sample in samples if sample]), "declared": declared}
        return result

    def _sample(self) -> Sample | None:
        """(time before, time of the machine, time after), or None on failure."""
        before = time.time()
        # without become, which would only take longer
        answer = login.shell(self._connection, "date +%s.%N")
        after = time.time()
        found = re.search(r"^(\d+\.\d+)\s*$", answer.stdout, re.MULTILINE)
        return (before, float(found[1]), after) if found else None


def offset(samples: Sequence[Sample]) -> dict[str, Any] | None:
    """The offset of the machine's clock. Each sample limits it to an interval, and the result is their intersection."""
    if not samples:
        return None
    least = max(remote - after for _before, remote, after in samples)
    most = min(remote - before for before, remote, _after in samples)
    # without an intersection, because the clock was set in between, the result covers all intervals
    if least > most:
        least, most = (
            min(remote - after for _b, remote, after in samples),
            max(remote - before for before, remote, _a in samples),
        )
    return {"offset": round((least + most) / 2, 4), "error": round((most - least) / 2, 4), "samples": len(samples)}
