# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of health, from which verify.yml, the watch and the report take their checks. See docs/health.md."""

from __future__ import annotations

import time
from collections.abc import Collection
from contextlib import suppress

from .check import Check, Consumer, Context, Fault, Policy, Unknown, key_from
from .problem import Problem, reason_for
from .rows import (
    access,
    backups,
    ceph,
    cluster,
    disks,
    guests,
    ha,
    machine,
    memory,
    outlook,
    replicas,
    sdn,
    servers,
    settings,
    storages,
    volumes,
)

TABLE: tuple[Check, ...] = (
    *cluster.ROWS,
    *machine.ROWS,
    *memory.ROWS,
    *sdn.ROWS,
    *disks.ROWS,
    *storages.ROWS,
    *replicas.ROWS,
    *volumes.ROWS,
    *guests.ROWS,
    *ha.ROWS,
    *ceph.ROWS,
    *backups.ROWS,
    *servers.ROWS,
    *access.ROWS,
    *settings.ROWS,
    *outlook.ROWS,
)
BY_ID = {row.id: row for row in TABLE}


def rows_of(consumer: Consumer, *readings: type) -> list[Check]:
    return [row for row in TABLE if row.reading in readings and consumer not in row.left_out]


class Examination:
    """Collects the C(problems) that a consumer's rows find in readings, and the keys of what is C(unknown)."""

    def __init__(
        self,
        consumer: Consumer,
        policy: Policy | None = None,
        now: float | None = None,
        open_keys: Collection[str] = (),
    ) -> None:
        self.consumer = consumer
        self.policy = policy or Policy()
        self.now = time.time() if now is None else now
        self.open_keys = open_keys
        self.problems: list[Problem] = []
        self.unknown: set[str] = set()

    def judge(self, reading: object, host: str = "", node: str = "", *, only_warn: bool = False) -> None:
        """Apply the rows for this reading. Sentences call its machine C(host), and IDs call it C(node)."""
        for row in rows_of(self.consumer, type(reading)):
            context = Context(row, self.policy, self.now, node or host, self.open_keys)
            for found in row.judge(reading, context):
                names = {"node": context.node, **found.names}
                key = key_from(row.pattern, names)
                if isinstance(found, Unknown):
                    self.unknown.add(key)
                    continue
                problem = Problem(
                    check=row,
                    fault=found,
                    key=key,
                    host=host if found.host is None else found.host,
                    node=str(names["node"]),
                    causes=_causes(row, found, names),
                    accepted=reason_for(key, self.policy.known),
                    only_warns=only_warn or (row.lenient and self.policy.is_deploying and not found.contradicts),
                )
                self.problems.append(problem)


def _causes(row: Check, fault: Fault, names: dict[str, object]) -> tuple[str, ...]:
    if fault.independent:
        return ()
    keys = []
    patterns = row.explained_by if fault.causes is None else fault.causes
    for pattern in patterns:
        with suppress(KeyError):
            keys.append(key_from(pattern, names))
    return tuple(keys)
