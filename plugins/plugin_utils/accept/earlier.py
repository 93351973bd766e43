# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has become worse since an earlier result."""

from __future__ import annotations

import json
from collections.abc import Iterator

from ...module_utils.core.findings import Invalid
from .model import Data
from .stages import FORMAT

# Two runs on the same rack differ by less
_TOLERANCE = 1.25


def read(text: str, source: str = "the file") -> Data:
    """Raises Invalid, or NewerFormat for the result of a later release."""
    try:
        found = FORMAT.migrate(json.loads(text), source)
        # everything that a comparison reads
        list(_worse(found, found))
        return {**found, "time": int(found["time"]), "cluster": str(found["cluster"])}
    except ValueError, KeyError, TypeError:
        raise Invalid("not a result of accept.yml in JSON") from None


def compare(before: Data, now: Data) -> Data:
    """C(compared): the stages that have run both times."""
    tested = [{one["name"] for one in result["stages"] if one["checks"]} for result in (before, now)]
    compared = [one["name"] for one in now["stages"] if one["name"] in tested[0] & tested[1]]
    return {"time": before["time"], "compared": compared, "worse": list(_worse(before, now))}


def _worse(before: Data, now: Data) -> Iterator[str]:
    earlier = {one["name"]: one for one in before["stages"] if one["checks"]}
    for stage in (one for one in now["stages"] if one["name"] in earlier):
        old = earlier[stage["name"]]
        known = {one["id"] for one in old["findings"]}
        yield from (f"New: {one['text']}" for one in stage["findings"] if one["id"] not in known)
        values = {(one["title"], point["label"]): point["value"] for one in old["series"] for point in one["points"]}
        for series in stage["series"]:
            for point in series["points"]:
                was, value = values.get((series["title"], point["label"])), point["value"]
                if was is None:
                    continue
                low, high = (value, was) if series["high"] else (was, value)
                if high > low * _TOLERANCE and high - low > series["noise"]:
                    yield f"{series['title']}, {point['label']}: from {was:g} to {value:g} {series['unit']}."
