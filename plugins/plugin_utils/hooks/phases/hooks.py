# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A step before and after each phase, for the user's own tasks. Its task includes the files that the calls name."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from ....module_utils.core.effects import Change
from ...common import hooks
from ...resources.phases.resources import OF_CLUSTER
from ...steps.context import Data, Host
from ...steps.model import SITE_PLAYBOOK, Call, Phase, Problem, Unknown, Work
from .. import journal

_TASK_FILES = Path(__file__).parents[4] / "playbooks/hooks"
_OBSERVED, _FACTS = str(_TASK_FILES / "observed.yml"), str(_TASK_FILES / "facts.yml")
PREVIEWED = str(_TASK_FILES / "previewed.yml")


@dataclass(frozen=True)
class Place:
    """A play with hooks. C(names): what users call its phases, if it has several. C(tags): by default, these names."""

    play: str
    names: Sequence[str] = ()
    tags: Sequence[str] = ()
    hosts: Literal["nodes", "servers", "machines"] = "nodes"
    run_by: str = SITE_PLAYBOOK


PLACES = (
    Place("base", hosts="machines"),
    Place("network"),
    Place("host"),
    Place("cluster"),
    Place("certificate"),
    Place("ceph"),
    Place("backup_server", hosts="servers"),
    Place("qdevice"),
    Place("resources", names=tuple(OF_CLUSTER)),
    Place("ha"),
    Place("alerts", hosts="machines"),
    Place("security", hosts="machines"),
    Place("guest_system", tags=["guest"]),
    Place("upgrade_node", run_by="playbooks/upgrade.yml"),
)


def listed(host: Host, moment: str, names: Sequence[str]) -> list[Data]:
    return [one for one in host.values.get(hooks.VARIABLE, ()) if one.get(moment) in names]


def _left_out(host: Host, place: Place) -> bool:
    """By a restore of single guests. Only the nodes take part in the play that decides this."""
    variables = host.run.variables
    if place.hosts != "nodes" and host.run.nodes:
        variables = variables["hostvars"].raw_get(host.run.nodes[0])
    return variables.get("__pve_builds") is False


def _selected(host: Host, place: Place, moment: str) -> Sequence[str]:
    # Ansible evaluates a loop before the condition that leaves the play out of a restore
    if _left_out(host, place):
        return []
    if not place.names:
        return [place.play]
    # restore.yml runs this play again when the guests are back
    if moment == "after" and "__pve_before_guests" in host.run.variables:
        return []
    return (host.run.only or ()) if host.run.planning else list(host.run.variables["__pve_phases"])


def describe(hook: Data, moment: str, file: Path) -> str:
    """Return the hook's line in a plan. An approval covers this text, and so the content of the file. Raises OSError."""
    checksum = hashlib.sha256(file.read_bytes()).hexdigest()[:16]
    return f"run {hook['tasks']} {moment} {hook[moment]} (checksum {checksum})"


def observed(hook: Data, step: str, text: str, file: Path) -> dict[str, object]:
    """Return what the callback C(hooks) has to know about a hook."""
    return {"step": step, "text": text, "name": hook["tasks"], "tasks": str(file)}


def _work(host: Host, own: Sequence[Data], moment: str, step: str) -> Work:
    files = [hooks.path(hook, host.values.read("inventory_dir").value) for hook in own]
    if own and not host.run.planning:
        # at each place, because the phases since the last one may have changed them
        yield Call(changes=[], item={"file": _FACTS, "has_plan": any(hook.get("plan") for hook in own)})
    for hook, file in zip(own, files, strict=True):
        try:
            text = describe(hook, moment, file)
        except OSError as error:
            yield Problem(f"{host.name}: {hooks.VARIABLE}: {file} cannot be read: {error.strerror}")
            continue
        # Ansible runs equal items of all hosts together, which would change the order of lists that differ
        item: dict[str, object] = {"file": str(file), "among": list(map(str, files))}
        if hook.get("plan") and journal.is_observed():
            item |= {**observed(hook, step, text, file), "file": _OBSERVED, "preview": False}
        yield Unknown(text) if host.run.planning else Call(changes=[Change("", text)], item=item)


def _phase(place: Place, moment: str) -> Phase:
    names = place.names or [place.play]

    def applies(host: Host) -> bool:
        """A play ends for all hosts if it does for one."""
        return host.run.planning or any(listed(host.run.host(name), moment, names) for name in host.run.play)

    name = f"{moment}_{place.play}"
    phase = Phase(name, place.hosts, place.tags or names, title="hooks", applies=applies, run_by=place.run_by)

    @phase.step(opaque=True)
    def tasks(host: Host) -> Work:
        return _work(host, listed(host, moment, _selected(host, place, moment)), moment, f"{name}.tasks")

    return phase


PHASES = [_phase(place, moment) for place in PLACES for moment in hooks.MOMENTS]
