# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/backup_server_recovery.yml: a lost backup server gets its backups back from the copies that sync jobs have made."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from typing import Any

from ....module_utils.api.product import BACKUP_SERVER
from ....module_utils.core.findings import listed, missing
from ....module_utils.pbs.recovery import sharing
from ....module_utils.pbs.recovery.options import KeptCopy, Owner, RecoveryOptions, Source
from ....module_utils.pbs.recovery.run import malformed
from ....module_utils.pbs.resources.common import SAFE
from ....module_utils.pbs.resources.contents import joined
from ...backups import sync_copies
from ...backups.file_backups import Account
from ...backups.phases import backup
from ...backups.storages import Storage
from ...inventory.values import arguments
from ...steps.context import Data, Host, cached
from ...steps.model import Call, Note, Phase, Problem, Work
from . import backup_server

PHASE = Phase("recovery", hosts="servers", run_by="playbooks/backup_server_recovery.yml")
_SERVER, _DATASTORES, _OWNERS = (f"pbs_server_recover{suffix}" for suffix in ("", "_datastores", "_owners"))
_SHARED, _ACCESS = "__pve_recovery_shared", "__pve_recovery_access"


def _lost(host: Host) -> Host:
    return host.run.host(host.values[_SERVER])


@cached
def _copies(host: Host) -> list[sync_copies.Copy]:
    lost = _lost(host)
    servers = backup_server.all_servers(lost)
    found = sync_copies.copies(servers[lost.name], servers.values())
    return [one for one in found if backup_server.recovers(lost, one.store)]


def _kept(host: Host) -> list[Any]:
    own = [one for one in _copies(host) if one.keeper == host.name]
    return [arguments(KeptCopy, store=one.kept_store, ns=one.kept_ns, max_depth=one.max_depth) for one in own]


@PHASE.decision
def lost(host: Host) -> bool:
    return host.values.get(_SERVER) == host.name


@PHASE.step(reads=True)
def limit(host: Host) -> Work:
    """On any host, because a play without hosts succeeds."""
    if not set(host.run.servers) & set(host.run.play):
        yield Problem(f"{_SERVER}: this run has no backup server. Check the group pbs and --limit.")


@PHASE.step(reads=True)
def named(host: Host) -> Work:
    name = host.values.get(_SERVER)
    if not name:
        yield Problem(f"{_SERVER}: required. Run with -e {_SERVER}=SERVER, one of {listed(host.run.servers)}.")
    elif name not in host.run.play:
        yield Problem(f"{_SERVER}: {missing('backup server', name, host.run.play)} in this run.")


@PHASE.step("node_info", reads=True)
def read(_host: Host) -> Work:
    """For the addresses under which the servers are remotes."""
    yield Call({"gather": ["host"]})


@PHASE.step(reads=True)
def check(host: Host) -> Work:
    server, copies = _lost(host), _copies(host)
    stores = {one.store for one in copies}
    for name in (name for name in server.values.get(_DATASTORES) or () if name not in stores):
        yield Problem(f"{server.name}: {_DATASTORES}: no job in pbs_server_sync_jobs copies a datastore `{name}`.")
    if not copies and not server.values.get(_DATASTORES):
        yield Problem(
            f"{server.name}: no job in pbs_server_sync_jobs copies one of its datastores. The host of a remote has to be"
            " the inventory name, the FQDN or an address of the server."
        )
    for name in sorted({one.keeper for one in copies} - set(host.run.play)):
        yield Problem(f"{name} has a copy of {server.name}, and is not part of this run. Add it to --limit.")
    given = server.values.get(_OWNERS) or ()
    yield from (Problem(f"{server.name}: {one}") for one in malformed(_OWNERS, given))
    tokens: dict[tuple[str, str], set[str]] = {}
    for one in _storages(host):
        tokens.setdefault((one.get("datastore"), one.get("namespace")), set()).add(one.token)
    settled = {(one["store"], one.get("ns") or "") for one in given if not one.get("group")}
    for place in (place for place, found in tokens.items() if len(found) > 1 and place not in settled):
        yield Problem(
            f"{server.name}: {_OWNERS}: required for {joined(*place)}, because {listed(sorted(tokens[place]))} back up to"
            " it and a copy does not tell who owned a group. List the namespace, and the groups that have another owner."
        )


@PHASE.step("pbs_recovery")
def hold(host: Host) -> Work:
    stores = sorted({one.store for one in _copies(host)}) if lost(host) else []
    if stores or _kept(host):
        yield Call(
            arguments(RecoveryOptions, server=_lost(host).name, state="held", datastores=stores, copies=_kept(host))
        )


@PHASE.step("pbs_recovery")
def share(host: Host) -> Work:
    if _kept(host) and not (host.run.check_mode and lost(host)):
        yield Call(arguments(RecoveryOptions, server=_lost(host).name, state="shared", copies=_kept(host)))


@PHASE.step(reads=True)
def survey(host: Host) -> Work:
    for one in host.result(_SHARED).get("copies", ()):
        yield Note(f"{joined(one['store'], one['ns'])} on {host.name} has {one['snapshots']} snapshots")


@PHASE.step("pbs_info", reads=True)
def certificate(host: Host) -> Work:
    if _kept(host):
        yield Call()


@PHASE.step("ansible.builtin.slurp", reads=True, checkable=False)
def secret(host: Host) -> Work:
    if _kept(host):
        yield Call({"src": sharing.SECRET_FILE})


def _surveyed(host: Host) -> Iterator[tuple[sync_copies.Copy, Host, Data]]:
    for name in dict.fromkeys(one.keeper for one in _copies(host)):
        keeper, own = host.run.host(name), [one for one in _copies(host) if one.keeper == name]
        for one, seen in zip(own, keeper.result(_SHARED)["copies"], strict=True):
            yield one, keeper, seen


def _source(host: Host, copy: sync_copies.Copy, keeper: Host, seen: Data) -> Any:
    address = (
        "localhost" if keeper.name == host.name else copy.remote.get("host") or keeper.values["pbs_server_address"]
    )
    return arguments(
        Source,
        store=copy.store,
        ns=copy.ns,
        host=address,
        port=copy.remote.get("port") or BACKUP_SERVER.port,
        fingerprint=keeper.answer("recovery.certificate")["fingerprint"],
        secret=base64.b64decode(keeper.result(_ACCESS)["content"]).decode().strip(),
        remote_store=copy.kept_store,
        remote_ns=copy.kept_ns,
        max_depth=copy.max_depth,
        snapshots=seen["snapshots"],
    )


def _storages(host: Host) -> list[Storage]:
    """Those of the cluster on the recovered datastores."""
    stores = {one.store for one in _copies(host)}
    found = [one for name in host.run.nodes[:1] for one in backup.storages_of(host.run.host(name))]
    return [one for one in found if one.server.name == _lost(host).name and one.get("datastore") in stores]


def _owners(host: Host) -> list[Any]:
    """The namespaces tell which guests have file backups, also those that have left the inventory."""
    spaces = {
        (one.store, joined(one.ns, name)) for one, _keeper, seen in _surveyed(host) for name in seen["namespaces"]
    }
    guests = {ns.rpartition("/")[2] for _store, ns in spaces if re.fullmatch(rf"(?:.*/)?files/{SAFE}-\d+", ns)}
    known = [(one, one.mark) for one in _storages(host)]
    for account in (Account(one, guest) for one in _storages(host) for guest in sorted(guests)):
        if (account.own.get("datastore"), account.own.get("namespace")) in spaces:
            known.append((account.own, account.comment))
    comments = {one.token: comment for one, comment in known}
    nodes = [f"host/{host.run.host(name).values['pve_host_name']}-" for name in host.run.nodes]
    # other clients may share the namespace of the cluster, but not that of a guest
    limits = {one.token: ["vm/", "ct/", *nodes] for one in _storages(host)}
    derived = [
        arguments(
            Owner, store=one.get("datastore"), ns=one.get("namespace"), owner=one.token, prefixes=limits.get(one.token)
        )
        for one, _comment in known
    ]
    given = [{key: value for key, value in one.items() if value} for one in host.values.get(_OWNERS) or ()]
    return [{**one, "comment": comments.get(one["owner"])} for one in (*given, *derived)]


@PHASE.step("pbs_recovery")
def copy(host: Host) -> Work:
    if lost(host):
        sources = [_source(host, one, keeper, seen) for one, keeper, seen in _surveyed(host) if seen["snapshots"]]
        yield Call(
            arguments(RecoveryOptions, server=_lost(host).name, state="copied", sources=sources, owners=_owners(host))
        )


@PHASE.step("pbs_recovery")
def release(host: Host) -> Work:
    if _lost(host).answer("recovery.copy").get("compared") is not True:
        yield Problem(f"{host.name}: {_lost(host).name} has not been compared with its copies, so all jobs stay held.")
    elif lost(host) or _kept(host):
        yield Call(arguments(RecoveryOptions, server=_lost(host).name, state="released"))
