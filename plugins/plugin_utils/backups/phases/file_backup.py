# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Scheduled backups of files: of the nodes, and inside guests. The variable C(pve_backup_files) of the nodes describes both."""

from __future__ import annotations

import base64
import json
from collections.abc import Collection, Iterator
from itertools import chain
from typing import Any

from ....module_utils.api.file_backup_jobs import key_text
from ....module_utils.apt.repository_options import Repository
from ....module_utils.backups.options import FileBackupOptions
from ...apt import debian
from ...guests.phases import guest
from ...inventory.values import arguments
from ...steps.context import Data, Host, cached
from ...steps.model import Call, Phase, Problem, Work
from .. import file_backups
from ..file_backups import VARIABLE, Account, Job
from ..storages import WRITES, Server, Storage, read_storages
from . import survivors
from .backup import clean_up_tests


def _wanted(host: Host) -> bool:
    return bool(host.values[VARIABLE])


NODES = Phase("file_backup", tags=["backup"], title="resources", applies=_wanted)
ACCOUNTS = Phase("file_accounts", tags=["guest"], title="guest_system", applies=_wanted)
GUESTS = Phase("guest_files", hosts="guests", tags=["guest"], title="guest_system")


def _cluster(node: Host) -> str:
    return str(node.values.get("pve_cluster_name") or "")


@NODES.step("file_backup", leaf=True)
def jobs(host: Host) -> Work:
    if own := file_backups.of_node(host.values[VARIABLE], host.name):
        config: list[Any] = [file_backups.options(job, _cluster(host), host.name) for job in own]
        yield Call(host.values.fill("pve_backup", FileBackupOptions, config=config))


@cached
def _storages(node: Host) -> dict[str, Storage]:
    config, run = node.values["pve_backup_storages"], node.run
    names = [one["host"] for one in config if run.knows(one["host"])]
    servers = {name: Server.read(name, run.host(name).values) for name in names}
    return {
        one.name: one for one in read_storages(config, servers, node.values["pve_backup_user"], decrypt=run.decrypt)
    }


def _of_guests(node: Host) -> Iterator[tuple[str, Job, Account | None]]:
    for system in guest.items(node).hosts if _wanted(node) else ():
        name = guest.host_name(system)
        for job in file_backups.of_guest(node.values[VARIABLE], system["name"]):
            needed = job.get("storage") and job.get("state") != "absent"
            account = Account(_storages(node)[job["storage"]], name) if needed else None
            if not (account and account.storage.server.name in node.run.postponed):
                yield name, job, account


def _list_unused_accounts(node: Host, used: Collection[Account]) -> Iterator[Account]:
    """Yield the accounts that the guests of the jobs may have from a job that is absent, or has another target."""
    named = {name for job in node.values[VARIABLE] for name in job.get("guests") or ()}
    if not named:
        return
    needed = {(account.storage.server.name, account.own.path) for account in used}
    for listed in survivors.guests(node):
        if listed.name not in named:
            continue
        for storage in _storages(node).values():
            account = Account(storage, guest.host_name({"name": listed.name, "vmid": listed.vmid}))
            if storage.server.name not in node.run.postponed and (storage.server.name, account.own.path) not in needed:
                yield account


@ACCOUNTS.step("resources", once=True, delegates=True, leaf=True)
def accounts(host: Host) -> Work:
    servers: dict[str, list[Account]] = {}
    for _name, _job, account in _of_guests(host):
        if account:
            servers.setdefault(account.storage.server.name, []).append(account)
    configs = {name: file_backups.needs(found) for name, found in servers.items()}
    for account in _list_unused_accounts(host, list(chain(*servers.values()))):
        server = account.storage.server
        entries = configs.setdefault(server.name, {"pbs_acl": {"config": []}})["pbs_acl"]["config"]
        entries += [entry for entry in server.list_revocations(account.own.grants(WRITES)) if entry not in entries]
    return (Call({"config": config}, on=name) for name, config in configs.items())


def _own(host: Host) -> list[tuple[Job, Account | None]]:
    """The jobs of a guest."""
    nodes = map(host.run.host, host.run.nodes[:1])
    return [(job, account) for node in nodes for name, job, account in _of_guests(node) if name == host.name]


@GUESTS.decision
def wanted(host: Host) -> bool:
    return bool(_own(host))


def _accounts(host: Host) -> dict[str, Account]:
    """By server and file of their secrets."""
    return {f"{one.storage.server.name} {one.secret_file}": one for _job, one in _own(host) if one}


@GUESTS.step("pbs_info", reads=True)
def servers(host: Host) -> Work:
    return (Call(on=name) for name in sorted({one.storage.server.name for one in _accounts(host).values()}))


@GUESTS.step("ansible.builtin.slurp", reads=True, checkable=False)
def tokens(host: Host) -> Work:
    return (Call({"src": one.secret_file}, item=key) for key, one in _accounts(host).items())


def _login(host: Host, job: Job, account: Account) -> Data:
    """A comparison does not read the secret, and the module then keeps the one that the guest has."""
    server = account.storage.server.name
    answers = {one["item"]: one for one in host.result("__pve_backup_servers").get("results", ())}
    files = {one["item"]: one.get("content") for one in host.answer("guest_files.tokens").get("results", ())}
    seen = host.run.host(server).seen.get("api", {}).get("backup_fingerprint")
    fingerprint = answers.get(server, {}).get("fingerprint") or seen if account.storage.pinned else ""
    content = files.get(f"{server} {account.secret_file}")
    found = {"fingerprint": fingerprint, "secret": content and base64.b64decode(content).decode().strip()}
    return {**account.options(job), **{name: value for name, value in found.items() if value is not None}}


def _is_cluster_key(node: Host, key: object) -> bool:
    texts = [key_text(one) for one in (key, *(storage.key() for storage in _storages(node).values()))]
    own, *others = [text and json.loads(text)["data"] for text in texts]
    return bool(own and own in others)


def _client_source(node: Host) -> Any:
    """The static client of any suite runs on all releases of Debian and Ubuntu (docs/installation.rst)."""
    keyring = debian.PVE.keyring(node, "trixie", download=True) | {"signed_by": "/etc/apt/keyrings/pbs-client.gpg"}
    url = node.values["pve_backup_client_url"]
    return arguments(Repository, name="pbs-client", uri=url, suite="trixie", components=["main"], **keyring)


@GUESTS.step("file_backup", leaf=True)
def timers(host: Host) -> Work:
    if not (own := _own(host)):
        return
    node = host.run.host(host.run.nodes[0])
    config: list[Any] = []
    for job, account in own:
        if job.get("encryption_key") and _is_cluster_key(node, job["encryption_key"]):
            yield Problem(
                f"{host.name}: {VARIABLE}[{job['name']}].encryption_key: this is the cluster's key, which decrypts the"
                " backups of all guests. Create another one."
            )
            return
        options = file_backups.options(job, _cluster(node), host.name)
        options.pop("storage", None)
        config.append({**options, **(_login(host, job, account) if account else {})})
    source = _client_source(node) if any(account for _job, account in own) else None
    yield Call(node.values.fill("pve_backup", FileBackupOptions, config=config, client_source=source))


@GUESTS.step("pbs_test_cleanup", part_of="guest_files.timers")
def cleanup(host: Host) -> Work:
    tested = host.answer("guest_files.timers").get("tested", ())
    return clean_up_tests(account.own for job, account in _own(host) if account and job["name"] in tested)
