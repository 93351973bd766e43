# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rehearsal, stage by stage. Its state is in the rack's directory, so that each stage can be a process of its own."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from pve_rehearsal.rack import machine, network, provision, state
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.host import check_tools
from pve_rehearsal.rack.metal import accelerator
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rehearsal import collection, overlay, summary, twin
from pve_rehearsal.rehearsal.addresses import login_address
from pve_rehearsal.rehearsal.controller import Controller
from pve_rehearsal.rehearsal.model import STAGES, Host, Note, Options, Setting
from pve_rehearsal.rehearsal.replacements import replace
from pve_rehearsal.rehearsal.sandbox import Sandbox

PLAN, LOG, SUMMARY = "plan.json", "rehearsal.log", "summary.md"
REPORTS = ("report.html", "report.json")


def say(text: str) -> None:
    print(f"rehearsal: {text}", flush=True)


class Rehearsal:
    """Stages raise RackError if they fail."""

    def __init__(self, options: Options) -> None:
        self.options = options
        self.rack = Rack(f"rehearsal-{hashlib.sha256(bytes(options.inventory)).hexdigest()[:6]}")
        self.sandbox = Sandbox(self.rack.directory)
        self.output = options.output or state.state_dir() / "rehearsals" / self.rack.name
        self._record = self.sandbox.directory / "record.json"

    def _controller(self, inventory: Path, connected: bool = True) -> Controller:
        if connected and not (network.is_up(self.rack.directory) and self._source(inventory).exists()):
            raise RackError(f"{inventory} has no twin; the stage `create` builds it")
        namespace = network.handle(self.rack.directory) if connected else None
        return Controller(self.sandbox, self.options.inventory, namespace, self.options.variables)

    def _source(self, inventory: Path) -> Path:
        return self.sandbox.shared / ("newer" if inventory == self.options.inventory else "older") / "hosts.yml"

    def _play(self, playbook: Path, inventory: Path | None = None, **extra: object) -> dict[str, int]:
        inventory = inventory or self.options.inventory
        sources = [inventory, self._source(inventory)]
        code, changes = self._controller(inventory).play(playbook, sources, self.output / LOG, **extra)
        if code:
            raise RackError(f"{playbook.name} has failed")
        return changes

    def _keep(self, *names: str) -> None:
        for name in names:
            if (file := self.sandbox.shared / name).is_file() and not file.is_symlink():
                (self.output / name).write_bytes(file.read_bytes())

    def stage(self, name: str) -> dict[str, int]:
        """Runs one, and adds its result to the summary. Returns the number of changes by host."""
        if not {"older": self.options.older, "tests": self.options.tests}.get(name, True):
            return {}
        began, result = time.monotonic(), "interrupted"
        say(name)
        try:
            changes: dict[str, int] = getattr(self, f"_{name}")() or {}
            result = "passed"
            return changes
        except RackError as error:
            result = f"FAILED: {error}"
            raise
        finally:
            if self._record.exists():
                self._note(stages=[name, result, round(time.monotonic() - began)])

    def all_stages(self, keep: bool) -> None:
        try:
            for name in STAGES:
                self.stage(name)
        except RackError:
            if name not in ("create", "report"):
                # Of what has been built. The first failure is the one to tell.
                with contextlib.suppress(RackError):
                    self.stage("report")
            raise
        finally:
            if keep:
                say(f"the twin is still running, as the rack {self.rack.name}")
            else:
                self.rack.down()
            say(f"the results are in {self.output}")
        say("passed")

    def _note(self, **parts: object) -> None:
        record = json.loads(self._record.read_text())
        for key, value in parts.items():
            record[key] = [*record[key], value] if key == "stages" else value
        state.write_json(self._record, record)
        (self.output / SUMMARY).write_text(summary.markdown(self.options.inventory.name, **record))

    def _read(self, inventory: Path) -> list[Host]:
        """Unchanged, so that an error is found even in what the twin replaces."""
        controller, log = self._controller(inventory, connected=False), self.output / LOG
        invalid, _changes = controller.play(collection.playbook("validate.yml"), [inventory], log)
        if invalid or not (hosts := controller.read(inventory, log)):
            raise RackError(f"{inventory} is invalid, or cannot be read without a network")
        return hosts

    def _create(self) -> None:
        check_tools()
        self.rack.down()
        self.output.mkdir(parents=True, exist_ok=True)
        for name in (PLAN, LOG, SUMMARY, *REPORTS):
            (self.output / name).unlink(missing_ok=True)
        self.sandbox.create()
        state.write_json(self._record, {"stages": [], "machines": "", "differences": []})
        paths = list(filter(None, [self.options.older, self.options.inventory]))
        inventories = [self._read(path) for path in paths]
        made = twin.derive(self.rack.name, inventories, self.options.release, self.options.backend)
        # In a clone, make installs QEMU. Elsewhere, the rack names the missing packages.
        if made.spec.backend == "metal" and (clone := os.environ.get("REHEARSAL_CLONE")):
            packages = str(state.state_dir() / "metal-packages")
            subprocess.run(["make", "--silent", "-C", clone, packages], check=True)
        Rack.bring_up(made.spec, say)
        self._route(made)
        self.sandbox.resolve(overlay.names([host for hosts in inventories for host in hosts]))
        notes: list[Note] = []
        for path, hosts in zip(paths, inventories, strict=True):
            replaced = replace(hosts, self._setting(made, hosts))
            overlay.write(self._source(path).parent, hosts, replaced, self.rack.directory)
            notes = [*made.notes, *overlay.notes(hosts), *replaced.notes]
        differences = summary.differences(notes, inventories[-1])
        machines = summary.machines(made.spec)
        self._note(machines=machines, differences=differences)
        say("\n  ".join([f"{machines} They differ from the inventory:", *differences]))

    def _route(self, made: twin.Twin) -> None:
        enter = ["nsenter", f"--net={self.rack.check_network()}"]
        subprocess.run([*enter, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"], check=True)
        subprocess.run([*enter, "ip", "-batch", "-"], input="\n".join([*made.routes, ""]), text=True, check=True)

    def _setting(self, made: twin.Twin, hosts: list[Host]) -> Setting:
        spec = made.spec
        first = machine.node_dir(self.rack.directory, spec.nodes[0].name)
        return Setting(
            backend=spec.backend,
            emulated=spec.backend == "metal" and not accelerator.kvm_works(first),
            release=spec.release,
            proxy=provision.proxy_url(spec),
            keyring_sha256=json.loads((self.rack.directory / "proxmox.json").read_text())["keyring_sha256"],
            public_key=(self.rack.directory / "id_ed25519.pub").read_text().strip(),
            addresses={host.name: str(login_address(host)) for host in hosts if host.group},
        )

    def _older(self) -> dict[str, int]:
        return self._play(collection.playbook("site.yml"), self.options.older)

    def _plan(self) -> None:
        try:
            self._play(collection.playbook("plan.yml"), pve_plan_file=str(self.sandbox.shared / PLAN))
        finally:
            self._keep(PLAN)

    def _site(self) -> dict[str, int]:
        return self._play(self.options.playbook or collection.playbook("site.yml"))

    def _again(self) -> None:
        if changes := self._site():
            raise RackError(f"the second run has changed {', '.join(changes)}")

    def _verify(self) -> None:
        self._play(collection.playbook("verify.yml"))

    def _tests(self) -> None:
        pytest = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "--force-ansible"]
        if self.run([*pytest, str(self.options.tests)], self.output / LOG):
            raise RackError(f"the tests in {self.options.tests} have failed")

    def _report(self) -> None:
        try:
            self._play(
                collection.playbook("report.yml"), pve_report_files=[str(self.sandbox.shared / one) for one in REPORTS]
            )
        finally:
            self._keep(*REPORTS)

    def run(self, command: Sequence[str], log: Path | None = None) -> int:
        """Any command on the twin's controller. Ansible's default inventory is the twin."""
        inventory = self.options.inventory
        return self._controller(inventory).run(command, [inventory, self._source(inventory)], log)
