# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides what happens to the iSCSI logins of a host. It changes nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...core import awaited
from ...core.findings import Finding, listed
from ...machine import storage_file
from ...machine.machine import Machine
from . import runner, service, usage
from .declared import CREDENTIALS, PAIRS, Login
from .runner import Session
from .service import Stored
from .steps import Configure, Remove


@dataclass
class Plan:
    """C(reboot_required): what has to wait because its session is in use. C(has_gaps): a portal does not answer."""

    steps: list[Configure | Remove | service.Install | service.Uninstall] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)
    reboot_required: list[str] = field(default_factory=list)
    has_gaps: bool = False


def plan_logins(machine: Machine, logins: Sequence[Login], removed_storages: Collection[str]) -> Plan:
    plan, stored, all_sessions = Plan(), service.read_logins(machine), runner.list_sessions(machine.root)
    remaining = set(stored)
    for login in logins:
        sessions = [one for one in all_sessions if one.target == login.target]
        if login.absent:
            remaining.discard(login.target)
            _plan_removal(machine, plan, login, stored.get(login.target), sessions, removed_storages)
        else:
            remaining.add(login.target)
            _plan_login(machine, plan, login, stored.get(login.target), sessions)
    plan.steps += service.plan_unit(machine, is_needed=bool(remaining))
    return plan


def _plan_login(machine: Machine, plan: Plan, login: Login, old: Stored | None, sessions: Sequence[Session]) -> None:
    credentials = _complete_credentials(machine, plan, login, old, sessions)
    new = Stored(login.portals, credentials)
    connects: list[str] = []
    ends: list[Session] = []
    silent = []
    for portal in login.portals:
        own = [one for one in sessions if one.portal == portal]
        is_outdated = credentials is not None and any(one.credentials != credentials for one in own)
        if any(one.is_logged_in for one in own) and not is_outdated:
            continue
        use = _find_use(machine, own)
        if use and not is_outdated:
            problem = f"the session with {portal} is not logged in, and is left to reconnect by itself, because {use}"
            plan.findings.append(login.finding("portals", problem, "Check the network and the target", warning=True))
        elif use:
            problem = f"the session with {portal} keeps its former credentials, because {use}"
            hint = "It cannot reconnect once the target refuses them. Reboot the node before that"
            plan.findings.append(login.finding("", problem, hint, warning=True))
            plan.reboot_required.append(f"the iSCSI credentials of {login.target} on {portal}")
        elif runner.is_reachable(portal):
            connects.append(portal)
            ends += own
        else:
            silent.append(portal)
    if silent:
        plan.has_gaps = True
        finding = login.finding("portals", f"no answer from {listed(silent)}", "Check the network and the target")
        is_connected = bool(connects) or any(one.is_logged_in and one.portal in login.portals for one in sessions)
        # an earlier step may set up the network. A login that has worked must not block the rest of the run.
        is_untested = old != new and not is_connected
        plan.findings.append(
            replace(finding, pending=is_untested, warning=not is_untested, awaits=awaited.phases("network"))
        )
    if old:
        ends += _drop_portals(machine, plan, login, old, sessions)
    plan.findings += _warn_of_other_portals(machine, login, old, sessions)
    if old != new or connects:
        plan.steps.append(Configure(login.target, old, new, tuple(connects), tuple(ends)))


def _drop_portals(
    machine: Machine, plan: Plan, login: Login, old: Stored, sessions: Sequence[Session]
) -> list[Session]:
    """Return the idle sessions with the portals that are no longer listed."""
    idle = []
    for session in sessions:
        if session.portal in login.portals or session.portal not in old.portals:
            continue
        if use := usage.find_use(machine, session):
            problem = f"the session with {session.portal} stays until the next boot, because {use}"
            plan.findings.append(login.finding("portals", problem, warning=True))
        else:
            idle.append(session)
    return idle


def _complete_credentials(
    machine: Machine, plan: Plan, login: Login, old: Stored | None, sessions: Sequence[Session]
) -> dict[str, str] | None:
    """Return them by the names of open-iscsi. A password that is not given is the one that the host has for that user."""
    if not login.credentials:
        return None
    credentials = {CREDENTIALS[option]: value for option, value in login.credentials.items()}
    for user_option, password_option in PAIRS:
        user, password = CREDENTIALS[user_option], CREDENTIALS[password_option]
        if user not in credentials or password in credentials:
            continue
        for known in _list_known_credentials(machine, login.target, old, sessions):
            if known.get(user) == credentials[user] and known.get(password):
                credentials[password] = known[password]
                break
        else:
            plan.findings.append(login.finding(password_option, "required, because this host has none for that user"))
    return credentials


def _list_known_credentials(
    machine: Machine, target: str, old: Stored | None, sessions: Sequence[Session]
) -> Iterator[Mapping[str, str]]:
    if old and old.credentials:
        yield old.credentials
    for _portal, path in runner.list_records(machine.root, target):
        yield {name.removeprefix("node.session.auth."): value for name, value in runner.read_record(path).items()}
    for session in sessions:
        yield session.credentials


def _find_use(machine: Machine, sessions: Sequence[Session]) -> str:
    for session in sessions:
        if use := usage.find_use(machine, session):
            return use
    return ""


def _list_storages(machine: Machine, target: str, ignored: Collection[str] = ()) -> list[str]:
    storages = storage_file.list_own_storages(machine, ignored)
    return [one.name for one in storages if one.kind == "iscsi" and one.options.get("target") == target]


def _warn_of_other_portals(
    machine: Machine, login: Login, old: Stored | None, sessions: Sequence[Session]
) -> Iterator[Finding]:
    """Proxmox VE wants a session with each portal that the target announces (activate_storage in ISCSIPlugin.pm)."""
    covered = {*login.portals, *(old.portals if old else ()), *(one.portal for one in sessions)}
    others = sorted({portal for portal, _path in runner.list_records(machine.root, login.target)} - covered)
    if others and login.credentials and _list_storages(machine, login.target):
        problem = f"Proxmox VE also tries to log in to {listed(others)}, without these credentials"
        yield login.finding("portals", problem, "List all portals that the target announces", warning=True)


def _plan_removal(
    machine: Machine,
    plan: Plan,
    login: Login,
    old: Stored | None,
    sessions: Sequence[Session],
    removed_storages: Collection[str],
) -> None:
    portals = {portal for portal, _path in runner.list_records(machine.root, login.target)}
    portals |= {*(old.portals if old else ()), *(one.portal for one in sessions)}
    if not portals:
        return
    if storages := _list_storages(machine, login.target, removed_storages):
        problem = f"not removed, because the storage {listed(storages)} uses the target"
        plan.findings.append(login.finding("", problem, "Give the storage state: absent, too"))
    elif use := _find_use(machine, sessions):
        hint = "Stop its guests, unmount or deactivate its volumes, and flush its multipath device"
        plan.findings.append(login.finding("", f"not removed, because {use}", hint))
    plan.steps.append(Remove(login.target, tuple(sorted(portals)), tuple(sessions)))
