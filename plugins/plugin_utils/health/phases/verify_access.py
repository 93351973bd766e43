# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What verify.yml checks of access, because site.yml leaves it as it is: dropped grants and unverified directories."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ....module_utils.access.directory_connection import describe_risk, is_accepted
from ....module_utils.catalog.tracking.run import CLUSTER
from ....module_utils.health.rows.access import Leftover, UnverifiedRealm
from ....module_utils.health.table import Examination
from ...resources import tracking
from ...resources.declarations import KINDS
from ...steps.context import Host
from ...steps.model import Call
from . import verify_servers

_REALMS = {CLUSTER: "realm", tracking.SERVER: "pbs_realm"}


def _list_scopes(host: Host, answering: Sequence[str]) -> dict[str, list[str]]:
    """Each node reads its own record. One of them also asks for the cluster and the backup servers."""
    if not verify_servers.on_request(host) or host.name not in answering:
        return {}
    scopes = {host.name: [tracking.NODE]}
    if host.name == next(name for name in answering if name in host.run.play):
        scopes[host.name].append(CLUSTER)
        for name in verify_servers.healths(host):
            scopes.setdefault(name, []).append(tracking.SERVER)
    return scopes


def ask_for_grants(host: Host, answering: Sequence[str]) -> Iterator[Call]:
    for name, scopes in _list_scopes(host, answering).items():
        requests = [tracking.survey_grants(host.run.host(name), scope) for scope in scopes]
        yield Call({"steps": [], "tracking": requests}, on=name)


def _list_undecided(host: Host, kind: str) -> set[str]:
    """Return the directories of the inventory whose items neither ask for verification nor accept its lack."""
    resource = KINDS[kind]()
    items = map(resource.canonical, host.values.get(resource.variable, ()))
    undecided = [item for item in items if item.get("type") != "openid" and not is_accepted(item)]
    return {str(item["realm"]) for item in undecided if not (item.get("mode") and item.get("verify"))}


def ask_for_realms(host: Host, answering: Sequence[str]) -> Iterator[Call]:
    for name, scopes in _list_scopes(host, answering).items():
        kinds = [_REALMS[scope] for scope in scopes if scope in _REALMS]
        if config := {kind: {"state": "gathered"} for kind in kinds if _list_undecided(host.run.host(name), kind)}:
            yield Call({"config": config}, on=name)


def examine(members: Iterable[Host], examination: Examination) -> None:
    for member in members:
        for answer in member.answer("verify.grants").get("results", ()):
            for one in answer.get("undeclared", ()):
                if one["former"] and not one["shared"]:
                    examination.judge(Leftover(one["kind"], one["id"]), answer["item"])
        for answer in member.answer("verify.realms").get("results", ()):
            for kind, part in answer.get("modules", {}).items():
                undecided = _list_undecided(member.run.host(answer["item"]), kind)
                for realm in part["gathered"]:
                    if realm["realm"] in undecided and (risk := describe_risk(realm)):
                        examination.judge(UnverifiedRealm(realm["realm"], risk), answer["item"])
