# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One round of the watch on a node, which a systemd timer starts. See docs/alerts.md.

With quorum, the nodes share one ledger and take turns with it, so that each message comes from one of them. A node without
quorum cannot write there, and keeps that one trouble in a ledger of its own.
"""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ..cluster.membership import cluster_info, corosync_status, parse_json, read_membership
from ..core.errors import ProxmoxError
from ..health import cluster as cluster_health
from ..health.trouble import Trouble
from ..node import cfs, shutdown_record
from ..node.files import write
from ..node.machine import MARKS, Machine
from . import sending
from .incidents import Ledger
from .options import WATCH_CONFIG
from .readings import Reader, area_names

SHARED = "/etc/pve/priv/baremetal-proxmox-watch.json"
OWN = f"{MARKS}/watch.json"
# Rounds that a trouble has to last. A timer may fire a little early or late.
PATIENCE = 1.9


class Round:
    def __init__(self, machine: Machine, config: Mapping[str, Any], clock: Callable[[], float] = time.time) -> None:
        self.machine, self.config, self.clock = machine, config, clock
        self.cluster = cluster_info(read_membership(machine), *corosync_status(machine))

    def run(self) -> None:
        if shutdown_record.is_open(self.machine):
            return
        self._watch_quorum()
        if self.cluster["writable"]:
            first = self._watch_cluster()
            if first and self.config["heartbeat"]:
                sending.heartbeat(self.machine, self.config["heartbeat"])

    def _load(self, path: str) -> Ledger:
        return Ledger.load(parse_json(self.machine.read(path)), PATIENCE * self.config["interval"])

    def _watch_quorum(self) -> None:
        """Of the nodes that still see each other, the first one speaks."""
        ledger, name = self._load(OWN), self.machine.hostname
        first = next((one["name"] for one in self.cluster["nodes"] if one["online"]), name)
        speaks = self.cluster["member"] and (first == name or bool(ledger.incidents))
        troubles = list(cluster_health.quorum(self.cluster)) if speaks else []
        if troubles or ledger.incidents:
            details = "".join(f"; {one.text}" for one in cluster_health.members(self.cluster))
            ledger.note("quorum", self.clock(), [replace(one, text=f"{name}: {one.text}{details}") for one in troubles])
            self.machine.path(MARKS).mkdir(exist_ok=True)
            self._settle(ledger, OWN)

    def _watch_cluster(self) -> bool:
        """Return whether this node was the first of the round. Reading may take longer than the lock lasts."""
        before, now, interval = self._load(SHARED), self.clock(), self.config["interval"]
        reader = Reader(self.machine, self.config, self.cluster, before.incidents, now)
        own = list(reader.own())
        readings: dict[str, list[Trouble]] = {}
        for area in reader.areas():
            # also if a clock was ahead
            if abs(now - before.read.get(area.name, 0)) >= (area.rounds - 0.2) * interval:
                try:
                    readings[area.name] = list(area.read())
                except (ProxmoxError, OSError) as error:
                    own.append(reader.unreadable(area, error))
        readings[f"node {self.machine.hostname}"] = own
        with cfs.locked(self.machine.root, "baremetal-proxmox-watch"):
            ledger = self._load(SHARED)
            for name, troubles in readings.items():
                # another node may have been faster
                if ledger.read.get(name) == before.read.get(name):
                    ledger.note(name, now, troubles)
            ledger.forget_all_but(area_names([self.machine.hostname, *(one["name"] for one in self.cluster["nodes"])]))
            self._settle(ledger, SHARED)
        return "members" in readings

    def _settle(self, ledger: Ledger, path: str) -> None:
        """A message that could not be sent is due again in the next round."""
        try:
            ending = ledger.ending()
            self._send([one.trouble for one in ending if one.told], ended=True)
            ledger.close(ending)
            beginning = ledger.beginning()
            self._send([one.trouble for one in beginning if one.trouble.tell == "both"], ended=False)
            for one in beginning:
                one.told = True
        finally:
            write(self.machine.path(path), json.dumps(ledger.dump(), sort_keys=True), 0o600)

    def _send(self, troubles: list[Trouble], *, ended: bool) -> None:
        if troubles:
            node = self.machine.hostname
            data = sending.message(self.cluster["name"] or node, node, troubles, ended=ended)
            sending.send(self.machine, data)
            sys.stdout.write(f"{data['title']}\n")


def main() -> int:
    machine = Machine()
    try:
        Round(machine, parse_json(machine.read(WATCH_CONFIG))).run()
    except (ProxmoxError, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0
