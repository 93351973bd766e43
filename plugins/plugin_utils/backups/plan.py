# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan users, tokens and permissions on backup servers."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.findings import Finding
from . import storages
from .observed import Observed
from .storages import Storage, items_of


@dataclass(frozen=True)
class BackupPlan:
    """What the storages need before they can be defined.

    accounts  the config of the module resources, by server
    logins    the config of the module storage_pbs_info
    new       names of the storages that need a new token secret
    unsaved   the storages whose encryption key has to be saved on the controller
    """

    findings: list[Finding]
    accounts: dict[str, dict[str, Any]]
    logins: list[dict[str, Any]]
    new: list[str]
    unsaved: list[Storage]


def plan_backups(
    host: str,
    wanted: Sequence[Storage],
    variables: Mapping[str, Any],
    observed: Observed,
    *,
    is_recovering: bool = False,
) -> BackupPlan:
    """C(variables): those of C(host), a node of the cluster."""
    jobs = {"pve_backup_jobs": items_of(variables, "pve_backup_jobs")}
    new = [one.name for one in wanted if observed.state(one).get("secret") != "works"]
    servers = dict.fromkeys(one.server.name for one in wanted)
    return BackupPlan(
        findings=list(_findings(host, wanted, variables, observed, is_recovering=is_recovering)),
        accounts={name: _account([one for one in wanted if one.server.name == name], jobs, new) for name in servers},
        logins=[_login(one, observed.fingerprints.get(one.server.name)) for one in wanted],
        new=new,
        unsaved=[one for one in wanted if one.key_to_save],
    )


def _findings(
    host: str, wanted: Sequence[Storage], variables: Mapping[str, Any], observed: Observed, *, is_recovering: bool
) -> Iterator[Finding]:
    yield from (one for one in storages.findings(host, wanted, variables) if not one.warning)
    for one in wanted:
        yield from storages.live_findings(host, one, observed.state(one), observed.tokens.get(one.server.name, {}))
    asked = observed.storages is not None
    for one in wanted:
        if one.key_file:
            yield from storages.key_findings(host, one, observed.state(one) if asked else None)
        if one.key_missing and one.name in observed.keys and not observed.state(one).get("encryption_key"):
            yield from storages.new_key_findings(host, one, observed.keys[one.name])
        if asked and not is_recovering:
            yield from storages.pin_findings(host, one, observed.state(one))
        if one.master_file and asked:
            yield from storages.master_findings(host, one, observed.state(one))


def list_revocations(wanted: Sequence[Storage], variables: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the ACL entries that take the right to prune from those storages of one server that do not need it."""
    jobs = {"pve_backup_jobs": items_of(variables, "pve_backup_jobs")}
    needed: set[tuple[str, str]] = set()
    grants = []
    for storage in wanted:
        own = storage.grants(storages.WRITES_AND_PRUNES)
        grants += own
        if storages.pruners(storage, jobs):
            needed.update((grant["path"], grant["ugid"]) for grant in own)
    return wanted[0].server.list_revocations(grant for grant in grants if (grant["path"], grant["ugid"]) not in needed)


def _login(one: Storage, fingerprint: str | None) -> dict[str, Any]:
    return {
        "storage": one.name,
        "server": one.address,
        "username": one.token,
        **({"port": one.item["port"]} if one.item.get("port") else {}),
        **({"fingerprint": fingerprint} if one.pinned and fingerprint else {}),
    }


def _account(wanted: Sequence[Storage], jobs: Mapping[str, Any], new: Sequence[str]) -> dict[str, Any]:
    grants: list[dict[str, Any]] = []
    for one in wanted:
        role = storages.WRITES_AND_PRUNES if storages.pruners(one, jobs) else storages.WRITES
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
