# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The readings of guests, whoever has created them."""

from __future__ import annotations

from functools import lru_cache

from ...lease import losses
from ...machine.machine import NotMounted
from ..guests import down, needs, orphans, replicas, snippets, states, volumes
from ..guests.survey import Survey
from ..rows.guests import (
    Down,
    Failing,
    FullRoot,
    Homeless,
    Lack,
    Locked,
    Paused,
    Returned,
    StaleMapping,
    Stopped,
    Stray,
)
from ..rows.replicas import MissingReplica, StaleReplica
from ..rows.volumes import Lost, LostMedium, LostSnippet, Orphans
from ..running_guests import list_stray_guests
from .probe import Blocked, Probe
from .source import Machines, Readings, Sources

SOURCES = Sources()
# The readings of one probe share the files and the tasks
_survey = lru_cache(maxsize=1)(Survey)


@SOURCES.add("guests-down", Down, on=Machines.CLUSTER)
def down_with_nodes(probe: Probe) -> Readings:
    # without the API, because the watch takes this reading in each round
    if probe.may_have_offline_nodes:
        yield from down.read(_survey(probe))


@SOURCES.add("recovery", Returned, on=Machines.NODES)
def unfinished_recovery(probe: Probe) -> Readings:
    if probe.name in losses.read(probe.machine).rejoining:
        yield Returned(probe.name)


@SOURCES.add("strays", Stray, on=Machines.NODES)
def stray_guests(probe: Probe) -> Readings:
    try:
        for guest in list_stray_guests(probe.machine):
            yield Stray(guest.kind, guest.vmid, guest.pid, guest.node)
    except NotMounted as error:
        raise Blocked(str(error), api=probe.name) from error


@SOURCES.add("homeless", Homeless, on=Machines.CLUSTER)
def homeless_guests(probe: Probe) -> Readings:
    survey = _survey(probe)
    for node in sorted({guest.node for guest in survey.guests.values()} - probe.member_names):
        yield Homeless(
            node, {guest.vmid: survey.title(guest) for guest in survey.guests.values() if guest.node == node}
        )


@SOURCES.add("guests", Lack, StaleMapping, Locked, Paused, Stopped, Failing, FullRoot, on=Machines.NODES)
def own_guests(probe: Probe) -> Readings:
    survey = _survey(probe)
    lacks = needs.read(survey)
    yield from lacks
    yield from states.read(survey, lacks)
    yield from needs.list_stale_mappings(survey, lacks)


@SOURCES.add("replicas", MissingReplica, StaleReplica, on=Machines.NODES)
def own_replicas(probe: Probe) -> Readings:
    if (probe.machine.read(replicas.CONFIG) or "").strip():
        yield from replicas.read(_survey(probe))


@SOURCES.add("volumes", Lost, LostMedium, LostSnippet, Orphans, on=Machines.NODES)
def own_volumes(probe: Probe) -> Readings:
    survey = _survey(probe)
    contents = volumes.Contents(survey)
    yield from volumes.read(survey, contents)
    yield from snippets.read(survey)
    # the watch leaves the disks asleep that no guest uses
    if not probe.is_watch:
        yield from orphans.read(survey, contents)
    yield from contents.failures
