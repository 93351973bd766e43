# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The option C(rebuild). It is a time, because any guest can be compared with a time, also one without a record."""

from __future__ import annotations

import re
import time
from datetime import UTC, datetime

from ...core.findings import expected
from ...definitions.kinds import Kind
from ...definitions.resource import Field

OPTION = "rebuild"
_FORM = re.compile(r"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(?:\.\d+)?)? ?(?:Z|UTC|([+-]\d\d):?(\d\d))?")


def format_time(moment: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(moment))


def suggest_request() -> str:
    """Return the setting that asks for a rebuild now."""
    return f"{OPTION}: '{format_time(time.time())}'"


def parse_request(request: str) -> int:
    """Return the time in the option of an item as seconds since the epoch, or 0 if it is not set."""
    if not request:
        return 0
    return int(datetime.fromisoformat(request).replace(tzinfo=UTC).timestamp())


def _read(value: object) -> str:
    hint = f"For a rebuild now, set {suggest_request()}, which is the output of: date -u '+%F %T'"
    error = expected("the time of the request in UTC", value, hint)
    match = _FORM.fullmatch(str(value).strip())
    if match is None:
        raise error
    day, clock, hours, minutes = match.groups()
    try:
        return format_time(
            datetime.fromisoformat(f"{day} {clock or '00:00'}{hours or '+00'}:{minutes or '00'}").timestamp()
        )
    except ValueError:
        raise error from None


FIELD = Field(
    OPTION,
    "Destroy the guest and create it again if it was built before this time, such as V(2026-05-04 14:30) in UTC. It also has to"
    " be in O(allow_rebuild). It keeps its node, MAC addresses, pool, permissions, firewall, HA resource and jobs. Not available"
    " with O(api_host).",
    Kind("time", _read, str, typed=_read),
    transient=True,
    added="0.5.0",
)
