# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts, confirms and rejects changes of a node's network, which guard.py carries out."""

from __future__ import annotations

import contextlib
import importlib
import json
import sys
import time
import uuid
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..core.errors import ProxmoxError, Timeout
from ..core.formats import Format
from ..machine.commands import Cli, Command, value
from . import guard
from .connectivity import Baseline
from .interfaces.interface import route_of
from .ping import Pinger, Target

DIRECTORY = Path("/run/baremetal-proxmox-network")
_FORMAT = Format()
# seconds for the module's result to reach the controller before the network changes
DELAY = 2
# seconds for a rollback, which takes up to a minute on slow machines with many interfaces
PATIENCE = 300
# to wait for an answer to a ping
SECONDS = 1.0
SYSTEMD_RUN = Command(
    ("systemd-run", "--quiet", "--collect"),
    (),
    {
        "unit": value("--unit"),
        "on_active": value("--on-active"),
        "description": value("--description"),
    },
    rest="program",
)
# fails with 1 if the unit already exists, which then does the same
ROLLBACK_NOW = Command(
    ("systemd-run", "--quiet", "--collect", f"--unit={guard.ROLLBACK_UNIT}"), rest="program", ok=(0, 1)
)
START = Command(("systemctl", "start", "--no-block"), ("unit",))
RESET = Command(("systemctl", "reset-failed"), rest="units", ok=tuple(range(256)))


def summary(items: Mapping[str, Mapping[str, Any]], listed: Iterable[str]) -> dict[str, Any]:
    """The configuration as guard.py needs it, by device. Aliases belong to the device below."""
    devices: dict[str, Any] = {}
    wanted = {name.partition(":")[0] for name in listed}
    for name, item in items.items():
        device = devices.setdefault(
            name.partition(":")[0],
            {
                "type": item["type"],
                "autostart": item["autostart"],
                "addresses": [],
                "dhcp": [],
                "gateways": [],
                "routes": [],
            },
        )
        device["listed"] = name.partition(":")[0] in wanted
        if item["mtu"] and ":" not in name:
            device["mtu"] = item["mtu"]
        device["addresses"] += item["addresses"]
        device["dhcp"] += [version for version, key in ((4, "method"), (6, "method6")) if item[key] == "dhcp"]
        device["gateways"] += [item[key] for key in ("gateway", "gateway6") if item[key]]
        if item.get("vrf"):
            device["vrf"] = item["vrf"]
        late = (route_of(command, name, item.get("vrf")) or route_of(command, name) for command in item["post_up"])
        routes = [*item["routes"], *filter(None, late)]
        device["routes"] += [[route["to"], route["via"]] for route in routes]
    return {"interfaces": devices}


class Transaction:
    """A change of a node's network. C(directory) is on a file system that a reboot clears."""

    def __init__(self, cli: Cli | None = None, directory: Path = DIRECTORY) -> None:
        self.cli = cli or Cli()
        self.directory = directory

    def state(self) -> dict[str, Any]:
        """C(state), C(id), C(timeout), remaining seconds (C(remain)), and C(reason) if it failed.

        C(state) is V(none) if there was no change since the last boot.
        """
        file = self.directory / "transaction.json"
        try:
            transaction = _FORMAT.migrate(json.loads(file.read_text()), str(file))
            state = json.loads((self.directory / "state.json").read_text())
        except FileNotFoundError:
            return {"state": "none", "id": None, "remain": 0.0}
        remain = transaction["deadline"] - time.clock_gettime(time.CLOCK_BOOTTIME)
        return {
            **state,
            "id": transaction["id"],
            "timeout": transaction["timeout"],
            "remain": round(max(remain, 0.0), 1),
        }

    def baseline(self) -> Baseline | None:
        """The connections that worked before the change. None if an earlier release started it."""
        return guard.Guard(self.directory).transaction.get("connectivity")

    def pending(self) -> bool:
        return self.state()["state"] not in ("none", *guard.ENDED)

    def await_end(self) -> None:
        """Waits until a pending change is rolled back."""
        deadline, helped = time.monotonic() + self.state()["remain"] + 5, False
        while self.pending():
            if time.monotonic() > deadline:
                if helped:
                    unit = f"{guard.ROLLBACK_UNIT}.service"
                    what = f"the rollback of an earlier unconfirmed network change (see journalctl -u {unit})"
                    raise Timeout(what, PATIENCE, self.state()["state"])
                # if a run was killed before it started the timer, nothing else triggers the rollback
                helped, deadline = True, time.monotonic() + PATIENCE
                self.cli.run(ROLLBACK_NOW, program=self._program("rollback"))
            time.sleep(0.5)

    def start(self, text: str, before: str, change: Mapping[str, Any], timeout: int) -> str:
        """Schedules the rollback, then the change. Returns the id shortly before the network changes.

        C(change) has C(old) and C(new) (see summary), C(renames) ([{old, new}]), C(link_files) (text or None by path),
        C(links_before) (names of all devices) and C(connectivity) (see baseline).
        """
        self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        identity = uuid.uuid4().hex[:12]
        guard.write(self.directory / "candidate", text)
        guard.write(self.directory / "before", before)
        guard.write(self.directory / "guard.py", _source())
        transaction = {
            "id": identity,
            "timeout": timeout,
            "deadline": time.clock_gettime(time.CLOCK_BOOTTIME) + timeout + DELAY,
            **change,
        }
        guard.write(self.directory / "transaction.json", json.dumps(_FORMAT.stamp(transaction)))
        guard.write(self.directory / "state.json", json.dumps({"state": "armed"}))
        units = [f"{unit}.{kind}" for unit in (guard.ROLLBACK_UNIT, guard.APPLY_UNIT) for kind in ("timer", "service")]
        self.cli.run(RESET, units=units)
        self._arm(guard.ROLLBACK_UNIT, timeout + DELAY, "Roll back an unconfirmed network change", "rollback")
        self._arm(guard.APPLY_UNIT, DELAY, "Change the network", "apply")
        return identity

    def _arm(self, unit: str, seconds: int, description: str, verb: str) -> None:
        program = ["--timer-property=AccuracySec=100ms", *self._program(verb)]
        self.cli.run(SYSTEMD_RUN, unit=unit, on_active=f"{seconds}s", description=description, program=program)

    def _program(self, verb: str) -> list[str]:
        program = str(self.directory / "guard.py")
        return ["--property=KillMode=process", sys.executable, program, str(self.directory), verb]

    def reject(self, reason: str) -> None:
        """Starts the rollback immediately."""
        change = guard.Guard(self.directory)
        with change.lock():
            change.note(change.state()["state"], reason=reason)
        self.cli.run(START, unit=f"{guard.ROLLBACK_UNIT}.service")

    def confirm(self) -> None:
        try:
            guard.Guard(self.directory).confirm()
        except guard.Failed as error:
            raise ProxmoxError(f"Cannot confirm the network change: {error}.") from error


def _source() -> str:
    """The text of guard.py, which may be in Ansible's archive of the module."""
    loader = importlib.import_module(guard.__name__).__spec__.loader
    return loader.get_source(guard.__name__)


def unanswered(pings: Sequence[Mapping[str, Any]], until: float) -> list[Mapping[str, Any]]:
    """Those without an answer by C(until) (monotonic time). They are repeated, because other machines may still be changing."""
    pending = list(pings)
    while pending:
        with contextlib.closing(Pinger(SECONDS)) as pinger:
            targets = [Target("", ping["address"], ping["mtu"], ping.get("interface") or "") for ping in pending]
            results = pinger.measure(targets, 1)
        pending = [ping for ping, result in zip(pending, results, strict=True) if not result["passed"]]
        if not pending or time.monotonic() > until:
            break
        time.sleep(0.5)
    return pending


def no_answer(ping: Mapping[str, Any]) -> str:
    """Such as C(the gateway 192.0.2.1 on vmbr0 did not answer at MTU 1500)."""
    interface = f" on {ping['interface']}" if ping.get("interface") else ""
    return f"{ping['what']} {ping['address']}{interface} did not answer at MTU {ping['mtu']}"
