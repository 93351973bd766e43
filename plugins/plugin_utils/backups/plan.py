# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan users, tokens and permissions on backup servers. The filter backup_plan documents the arguments."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..common import awx
from . import key_files
from . import storages as backups


def backup_plan(
    config: Any,
    host: str,
    hostvars: Mapping[str, Any],
    user: str,
    servers: Sequence[Mapping[str, Any]] = (),
    known: Mapping[str, Any] | None = None,
    decrypt: key_files.Decrypt | None = None,
) -> dict[str, Any]:
    variables = hostvars[host]
    wanted = read(config, hostvars, user, str(variables.get("pve_cluster_name") or host), decrypt)
    jobs = {"pve_backup_jobs": variables.get("pve_backup_jobs")}
    states = {name: one for name, one in (known or {}).items() if isinstance(one, Mapping)}
    tokens = {str(one["item"]): one.get("tokens") or {} for one in servers}
    found = [one for one in backups.findings(host, wanted, variables) if not one.warning]
    found += [
        finding
        for one in wanted
        for finding in backups.live_findings(host, one, states.get(one.name, {}), tokens.get(one.server.name, {}))
    ]
    for one in wanted:
        if one.key_file:
            found += backups.key_findings(host, one, None if known is None else states.get(one.name, {}))
        if one.master_file and known is not None:
            found += backups.master_findings(host, one, states.get(one.name, {}))
    pins = fingerprints(servers)
    new = [one.name for one in wanted if states.get(one.name, {}).get("secret") != "works"]
    return {
        "findings": [str(one) for one in found],
        "servers": {
            name: _needs([one for one in wanted if one.server.name == name], jobs, new) for name in _hosts(wanted)
        },
        "asked": [
            {
                "storage": one.name,
                "server": one.address,
                "username": one.token,
                **({"port": one.item["port"]} if one.item.get("port") else {}),
                **({"fingerprint": pins[one.server.name]} if one.pinned and pins.get(one.server.name) else {}),
            }
            for one in wanted
        ],
        "new": new,
        "save": [
            {"storage": one.name, "path": one.key_file} for one in wanted if one.key_missing and not awx.disposable()
        ],
    }


def read(
    config: Any, hostvars: Mapping[str, Any], user: str, cluster: str = "", decrypt: key_files.Decrypt | None = None
) -> list[backups.Storage]:
    rows = [one for one in config if isinstance(one, Mapping)]
    names = {str(one["host"]) for one in rows if one.get("host")}
    # hostvars has an undefined value, and no KeyError, for a host that there is not
    servers = {
        name: backups.Server.read(name, hostvars[name] if name in hostvars else None)  # noqa: SIM401
        for name in names
    }
    return [replace(one, decrypt=decrypt) for one in backups.storages(rows, servers, user, cluster)]


def fingerprints(servers: Sequence[Mapping[str, Any]]) -> dict[str, str | None]:
    return {str(one["item"]): one.get("fingerprint") for one in servers}


def _hosts(wanted: Sequence[backups.Storage]) -> list[str]:
    return list(dict.fromkeys(one.server.name for one in wanted))


def _needs(wanted: Sequence[backups.Storage], jobs: Mapping[str, Any], new: Sequence[str]) -> dict[str, Any]:
    grants: list[dict[str, Any]] = []
    for one in wanted:
        role = backups.WRITES_AND_PRUNES if backups.pruners(one, jobs) else backups.WRITES
        # two storages of one user may be in the same place
        grants += [grant for grant in one.grants(role) if grant not in grants]
    spaces = [space for one in wanted for space in one.namespaces()]
    return {
        "pbs_namespace": {"config": [space for index, space in enumerate(spaces) if space not in spaces[:index]]},
        "pbs_user": {"config": [{"userid": name} for name in dict.fromkeys(one.token.split("!")[0] for one in wanted)]},
        "pbs_token": {
            "config": [
                {"tokenid": one.token, "comment": one.mark, "regenerate": "always" if one.name in new else "never"}
                for one in wanted
            ]
        },
        "pbs_acl": {"config": grants},
    }
