# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What resources of a backup server have in common: identifiers, rates, retention, and the module that manages them."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from ansible.module_utils.basic import AnsibleModule

from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...api.connection import Api
from ...core.findings import Finding, expected
from ...definitions.kinds import CALENDAR, INT, Kind, option_name, texts
from ...definitions.resource import Field, Resource, Version
from ...definitions.running_module import RunningModule
from ...resources.run import ResourceModule

# pbs-api-types: PROXMOX_SAFE_ID_REGEX_STR; job IDs, datastores and remotes have 3 to 32 characters
SAFE = r"[A-Za-z0-9_][A-Za-z0-9._-]*"
ID: dict[str, Any] = {
    "pattern": rf"(?=.{{3,32}}$){SAFE}",
    "meaning": "3 to 32 letters, digits, '.', '-' and '_'",
}
# pbs-api-types: Userid, Authid, BackupNamespace
USERID: dict[str, Any] = {"pattern": rf"(?=.{{3,64}}$)[^\s:/]+@{SAFE}", "meaning": "a user such as backup@pbs"}
AUTHID: dict[str, Any] = {
    "pattern": rf"[^\s:/]+@{SAFE}(?:!{SAFE})?",
    "meaning": "a user or token such as backup@pbs!pve",
}
NAMESPACE: dict[str, Any] = {
    "pattern": rf"(?:{SAFE}/){{0,6}}{SAFE}",
    "meaning": "up to seven names separated by slashes",
}

_SIZE = re.compile(r"(\d+(?:\.\d+)?)\s*([KMGTP]?i?)B?", re.IGNORECASE)


def _read_rate(value: Any) -> str:
    """proxmox-human-byte: a number, a space and a unit, with up to three decimals."""
    match = _SIZE.fullmatch(str(value).strip())
    if match is None or match[2].lower() == "i":
        raise expected("a number of bytes such as 10 MB or 1.5GiB", value)
    return f"{int(float(match[1]) * 1000 + 0.5) / 1000:.12g} {match[2][:1].upper()}{match[2][1:].lower()}B"


def _read_filter(value: Any) -> str:
    """pbs-api-types: GroupFilter. The prefix C(include:) is the default."""
    text = str(value).strip().removeprefix("include:")
    kind, _colon, rest = text.removeprefix("exclude:").partition(":")
    if not rest or kind not in ("type", "group", "regex"):
        raise expected("[exclude:]type:vm, group:vm/100 or regex:PATTERN", value)
    if kind == "type" and rest not in ("vm", "ct", "host"):
        raise expected("the type vm, ct or host", value)
    if kind == "group" and not re.fullmatch(rf"(?:vm|ct|host)/{SAFE}", rest):
        raise expected("a group such as group:vm/100", value)
    return text


_RATE = Kind("bytes per second", _read_rate, str)
FILTERS = texts("group filters", _read_filter)
TEXTS = texts("list without order")

COMMENT = Field("comment", "Description.")
RATES = (
    Field("rate-in", "Limit for incoming traffic per second, such as V(50 MB).", _RATE),
    Field("rate-out", "Limit for outgoing traffic per second.", _RATE),
    Field("burst-in", "Limit for short bursts of incoming traffic.", _RATE),
    Field("burst-out", "Limit for short bursts of outgoing traffic.", _RATE),
)
SCHEDULE = "Calendar event, such as V(daily), V(02:00), V(sun 03:00) or V(mon..fri 22:30)."
# An update without the schedule counts as a new one, which skips an overdue run
OPTIONAL_SCHEDULE = Field(
    "schedule", f"{SCHEDULE} Without a schedule, the job only runs manually.", CALENDAR, resend=True
)
MAX_DEPTH = Field("max-depth", "Number of nested namespace levels to include.", INT, default=7, limits=(0, 7))


def too_new(api: Any, change: Any, name: str, since: Mapping[str, Version]) -> Iterator[Finding]:
    """For the keys or entries of a setting that came later than the setting itself."""
    for part in change.to_set.get(name) or ():
        if part in since and api.client.version < since[part]:
            needed, found = (".".join(map(str, version)) for version in (since[part], api.client.version))
            problem = f"{part} requires Proxmox Backup Server {needed} or later, this is {found}"
            yield change.finding(option_name(name), problem)


class BackupServerModule(ResourceModule):
    fragments = ("connection.backup_server", "connection", "resource")
    connection = BACKUP_CONNECTION_SPEC

    def __init__(
        self, resource: type[Resource], connect: Callable[[AnsibleModule], Client] = Client.backup_server
    ) -> None:
        super().__init__(resource, connect)

    def result(self, module: RunningModule, api: Api, wanted: Any, **limits: Any) -> dict[str, Any]:
        found = super().result(module, api, wanted, **limits)
        for text in self.resource.warnings if isinstance(self.resource, BackupServerResource) else ():
            module.warn(text)
        return found


class BackupServerResource(Resource):
    runner = "pbs.resources.common.BackupServerModule"
    part = "backup_server"
    product = "Proxmox Backup Server"
    state_variable = "pbs_server_state"
    # settings that the parameter C(delete) does not know, and what is written to unset them
    undeletable: ClassVar[Mapping[str, str]] = {}
    # of the last run, which need not have had any changes
    warnings: Sequence[str] = ()

    def unset(self, names: Sequence[str]) -> dict[str, Any]:
        written = {name: self.undeletable[name] for name in names if name in self.undeletable}
        return {**super().unset([name for name in names if name not in written]), **written}
