# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The command line of a rehearsal."""

from __future__ import annotations

import argparse
import os
import signal
import sys
from pathlib import Path

from pve_rehearsal.rack import host, state
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.spec import BACKENDS, RELEASES
from pve_rehearsal.rehearsal import collection
from pve_rehearsal.rehearsal.model import STAGES, Options

_OPTIONS = {
    "inventory": "file or directory of the inventory",
    "from": "an older inventory, which is built first",
    "playbook": "your own playbook, in place of site.yml",
    "tests": "file or directory of testinfra tests",
    "vars": "file with extra variables for all playbooks",
    "output": "directory for the results",
    "release": " or ".join(RELEASES),
    "backend": " or ".join(BACKENDS),
}


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="pve-rehearse", description="Runs an inventory on a virtual twin of its machines."
    )
    for name, text in _OPTIONS.items():
        variable = f"REHEARSAL_{name.upper()}"
        parser.add_argument(f"--{name}", default=os.environ.get(variable), help=f"{text} (${variable})")
    parser.add_argument("--keep", action="store_true", help="leave the twin running")
    parser.add_argument("stage", nargs="?", choices=[*STAGES, "run", "destroy"], help="only this; by default, all")
    parser.add_argument("command", nargs=argparse.REMAINDER, help="for `run`: a command for the twin's controller")
    return parser


def options(given: dict[str, str | None]) -> Options:
    """Empty values are not set."""

    def path(name: str, exists: bool = True) -> Path | None:
        if not (text := given.get(name)):
            return None
        # Not resolved, because Ansible looks for group_vars next to a link
        found = Path(os.path.abspath(os.path.expanduser(text)))
        if exists and not found.exists():
            raise RackError(f"{name.upper()}: {found} does not exist")
        if name in ("inventory", "from") and "," in str(found):
            raise RackError(f"{name.upper()}: Ansible takes a path with a comma for a list: {found}")
        return found

    for name, choices in (("release", RELEASES), ("backend", BACKENDS)):
        if given.get(name) and given[name] not in choices:
            raise RackError(f"{name.upper()}: expected {' or '.join(choices)}, found {given[name]!r}")
    if not (inventory := path("inventory")):
        raise RackError("INVENTORY is missing: the file or directory of the inventory to rehearse")
    if path("from") == inventory:
        raise RackError(f"FROM: {inventory} is the inventory itself")
    if (output := path("output", exists=False)) and output.exists() and not output.is_dir():
        raise RackError(f"OUTPUT: {output} is no directory")
    release, backend = given.get("release") or "trixie", given.get("backend") or None
    return Options(inventory, path("from"), path("playbook"), path("tests"), path("vars"), output, release, backend)


def _rehearse(chosen: Options, given: argparse.Namespace) -> int:
    collection.load(chosen.inventory, chosen.playbook)
    try:
        # It imports code of the collection
        from pve_rehearsal.rehearsal.stages import Rehearsal, say
    except ImportError as error:
        raise RackError(
            f"the collection in {collection.directory()} does not fit this package: {error}. "
            "Install both from the same commit."
        ) from None
    rehearsal = Rehearsal(chosen)
    host.check_root()
    with state.locked(rehearsal.rack.name):
        if given.stage == "run":
            return rehearsal.run(given.command)
        if given.stage == "destroy":
            rehearsal.rack.down()
        elif given.stage:
            say(f"changes: {sum(rehearsal.stage(given.stage).values())}")
        else:
            rehearsal.all_stages(given.keep)
    return 0


def main(arguments: list[str] | None = None) -> int:
    parser = _parser()
    given = parser.parse_args(arguments)
    if bool(given.command) != (given.stage == "run"):
        parser.error("`run` needs a command, and options come before the stage")
    # A cancelled CI job takes its twin down, too
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        return _rehearse(options(vars(given)), given)
    except RackError as error:
        print(f"rehearsal: FAILED: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
