"""Changes to a running cluster, and a log of its quorum."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any

from site_under_test import Run, Site

LOG = "/var/log/quorum.log"
UNIT = "quorum-log.service"
SAMPLER = f"""
while :; do
    echo "$(date +%s) $(timeout 5 corosync-quorumtool -s | awk '/^(Nodes|Quorate):/ {{printf "%s ", $2}}')" >> {LOG} &
    sleep 1
done
"""
SERVICE = "[Service]\nExecStart=/bin/sh /usr/local/lib/quorum-log\n[Install]\nWantedBy=multi-user.target\n"


def extra(variables: Mapping[str, Any]) -> tuple[str, str]:
    return "-e", json.dumps(variables)


def rollback(run: Run, node: str) -> str:
    """The reason for which this node, and no other, has taken its network change back."""
    assert run.code != 0, run.output
    assert [(one.host, one.result.get("state")) for one in run.failures] == [(node, "rolled_back")], run.output
    return str(run.failures[0].result["reason"])


@dataclass(frozen=True)
class Sample:
    """What corosync on one node said. Without an answer, it has no members."""

    second: int
    members: int
    quorate: bool


@dataclass
class QuorumLog:
    start: int
    end: int = 0
    samples: dict[str, list[Sample]] = field(default_factory=dict)

    def assert_quorate(self, *nodes: str, members: int) -> None:
        """These nodes had quorum and at least so many members all the time."""
        for node in nodes:
            samples = self.samples[node]
            assert samples, f"{node} logged nothing"
            assert [one for one in samples if not one.quorate or one.members < members] == [], node
            seconds = sorted([self.start, *(one.second for one in samples), self.end])
            assert max(later - earlier for earlier, later in pairwise(seconds)) <= 3, f"the log of {node} has a gap"


@contextmanager
def quorum_log(site: Site) -> Iterator[QuorumLog]:
    """Every node asks its corosync once a second, also after a reboot. The samples are there when the block has ended."""
    install = f'echo "$1" > /usr/local/lib/quorum-log; echo "$2" > /etc/systemd/system/{UNIT}; : > {LOG}'
    for node in site.nodes:
        site.run(node, ["sh", "-ec", f"{install}; systemctl enable --now {UNIT}", "sh", SAMPLER, SERVICE])
    log = QuorumLog(int(time.time()))
    try:
        yield log
    finally:
        log.end = int(time.time())
        for node in site.nodes:
            lines = site.run(node, ["sh", "-ec", f"cat {LOG}; systemctl disable --now {UNIT}"]).splitlines()
            rows = ([*line.split(), "0", "No"] for line in lines)
            log.samples[node] = [Sample(int(row[0]), int(row[1]), row[2] == "Yes") for row in rows]
