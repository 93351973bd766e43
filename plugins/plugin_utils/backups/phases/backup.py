# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs, and storages on backup servers with their accounts and encryption keys."""

from __future__ import annotations

import base64
import os
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.api import master_key
from ....module_utils.backups.options import StorageTestOptions
from ....module_utils.core.effects import Change
from ....module_utils.machine.answer import NodeInfo, StorageInfo
from ....module_utils.pbs.options import CleanupOptions, Namespace
from ...guests.phases import inner_servers
from ...inventory.values import arguments
from ...steps import recovering, removals
from ...steps.context import Data, Host, cached
from ...steps.model import Call, Note, Phase, Problem, Unknown, Work
from ..definitions import new_secrets, storage_definitions
from ..key_files import advise_keeping
from ..observed import Observed
from ..plan import BackupPlan, list_revocations, plan_backups
from ..stagger import Window, spread
from ..storages import Server, Storage, read_storages
from . import backup_conflicts

PHASE = Phase("backup", title="resources")


def _jobs(host: Host) -> dict[str, Any]:
    options = host.values.pick(config="pve_backup_jobs", state="pve_backup_jobs_state")
    if "config" in options and (window := host.values["pve_backup_window"]):
        options["config"] = spread(options["config"], Window(**window))
    return options


def modules(host: Host) -> Data:
    options = _jobs(host)
    if options.get("config"):
        options |= backup_conflicts.of_backup_jobs(host)
    return {"backup_job": options}


def _later_jobs(host: Host) -> Data:
    """A storage's retention may change together with that of the jobs, which a later step applies."""
    options = removals.added(host, {"backup_job": _jobs(host)})["backup_job"]
    if "config" not in options or recovering.is_recovering(host):
        return {}
    return {"backup_jobs": options}


def _storages(host: Host) -> list[Data]:
    """Check mode creates no guest for a server."""
    run, wanted = host.run, host.values["pve_backup_storages"]
    missing = inner_servers.awaited(run) if wanted and run.check_mode and not run.planning else ()
    return [one for one in wanted if one["host"] not in (*run.postponed, *missing)]


def _names(host: Host) -> list[str]:
    return list(dict.fromkeys(one["host"] for one in _storages(host)))


def storages_of(host: Host) -> list[Storage]:
    """Without those on backup servers that are off."""
    run, values = host.run, host.values
    servers = {name: Server.read(name, run.host(name).values) for name in _names(host) if run.knows(name)}
    cluster = str(values.get("pve_cluster_name") or host.name)
    return read_storages(_storages(host), servers, values["pve_backup_user"], cluster, run.decrypt)


def _observed(host: Host) -> Observed:
    """The comparison does not try to log in: a storage that is active can, and C(check) says so of the others."""
    if not host.run.planning:
        found = host.result("__pve_backup_servers").get("results", [])
        return Observed.read(found, host.result("__pve_backup_known").get("storages"))
    apis = {name: host.run.host(name).node.get("api", {}) for name in _names(host)}
    return Observed(
        fingerprints={name: api.get("backup_fingerprint") for name, api in apis.items()},
        storages={one["storage"]: {**one, "secret": "works", "defined": True} for one in host.node.get("storage", ())},
    )


def _list_keys(host: Host) -> dict[str, list[str] | None]:
    """Return the keys of the existing backups by storage. In check mode, a datastore may be yet to be created."""
    answer = host.result("__pve_survivors") if host.run.planning else host.answer("backup.existing_keys")
    by_place = {}
    for result in answer.get("results", ()):
        for namespace in result.get("namespaces", ()):
            if namespace["keys"] is not None or not (host.run.check_mode or host.run.planning):
                by_place[result["item"], namespace["store"], namespace["ns"]] = namespace["keys"]
    keys = {}
    for storage in storages_of(host):
        place = (storage.server.name, storage.get("datastore"), storage.get("namespace"))
        if place in by_place:
            keys[storage.name] = by_place[place]
    return keys


@cached
def _plan(host: Host) -> BackupPlan:
    observed = replace(_observed(host), keys=_list_keys(host))
    is_recovering = recovering.is_recovering(host)
    return plan_backups(host.name, storages_of(host), host.values, observed, is_recovering=is_recovering)


@PHASE.decision
def secret(host: Host) -> bool:
    """Whether the results have new tokens or keys."""
    return not host.run.check_mode and bool(_plan(host).new or _plan(host).unsaved)


@PHASE.step(reads=True, run_by="playbooks/backup.yml")
def inventory(host: Host) -> Work:
    return map(Problem, plan_backups(host.name, storages_of(host), host.values, Observed()).findings)


@PHASE.step("pbs_info", reads=True)
def servers(host: Host) -> Work:
    return (Call(on=name) for name in _names(host))


@PHASE.step("storage_pbs_info", reads=True)
def logins(host: Host) -> Work:
    yield Call({"config": _plan(host).logins})


@PHASE.step("pbs_backup_info", reads=True)
def existing_keys(host: Host) -> Work:
    """For the storages that would get a generated key."""
    namespaces: dict[str, list[Data]] = {}
    for storage in storages_of(host):
        if storage.key_missing and not _observed(host).state(storage).get("encryption_key"):
            place = arguments(Namespace, store=storage.get("datastore"), ns=storage.get("namespace"))
            namespaces.setdefault(storage.server.name, []).append(place)
    return (Call({"namespaces": places}, on=name) for name, places in namespaces.items())


@PHASE.step(once=True)
def check(host: Host) -> Work:
    yield from map(Problem, _plan(host).findings)
    if host.run.planning:
        wanted = {one["storage"] for one in _storages(host)}
        inactive = [one["storage"] for one in host.node.get("storage", ()) if one["error"] and one["storage"] in wanted]
        yield from (Unknown(f"connect the storage {name}") for name in inactive)


@PHASE.step("resources", once=True, delegates=True, after=["backup.check"])
def accounts(host: Host) -> Work:
    for name, config in _plan(host).accounts.items():
        own = [storage for storage in storages_of(host) if storage.server.name == name]
        entries = [*config["pbs_acl"]["config"], *list_revocations(own, host.values)]
        yield Call({"config": {**config, "pbs_acl": {"config": entries}}}, on=name)


@PHASE.step("storage", once=True, after=["backup.check", "backup.accounts"])
def storages(host: Host) -> Work:
    if _names(host) and not _plan(host).findings:
        made = [] if host.run.planning else host.result("__pve_backup_accounts").get("results", [])
        config = storage_definitions(storages_of(host), _observed(host), new_secrets(made))
        # without a pin, none may be left: Proxmox VE would accept no other certificate
        unpinned = {one.name for one in storages_of(host) if not one.pinned}
        config = [one | {"fingerprint": None} if one["storage"] in unpinned else one for one in config]
        affects_jobs = any("prune_backups" in one or "nodes" in one for one in config)
        yield Call({"config": config, **(_later_jobs(host) if affects_jobs else {})})


@PHASE.step("ansible.builtin.slurp", reads=True, checkable=False)
def cluster_keys(host: Host) -> Work:
    return (Call({"src": f"/etc/pve/priv/storage/{one.name}.enc"}, item=one.name) for one in _plan(host).unsaved)


@PHASE.step("ansible.builtin.file", part_of="backup.key_files", checkable=False)
def key_directories(host: Host) -> Work:
    paths = {os.path.dirname(one.key_file) for one in _plan(host).unsaved}
    return (
        Call({"path": path, "state": "directory", "mode": "0700"}, ())
        for path in sorted(paths)
        if not os.path.exists(path)
    )


@PHASE.step("ansible.builtin.copy", once=True, leaf=True, checkable=False)
def key_files(host: Host) -> Work:
    keys = {one["item"]: one.get("content") for one in host.result("__pve_backup_keys").get("results", ())}
    for one in _plan(host).unsaved:
        change = Change("save", f"the encryption key of {one.name} on the controller as {one.key_file}")
        content = "" if host.run.check_mode else base64.b64decode(keys[one.name]).decode()
        yield Call({"content": content, "dest": one.key_file, "mode": "0600", "force": False}, [change])


@PHASE.step(reads=True)
def new_keys(host: Host) -> Work:
    """Right after the keys are saved, and again at the end of site.yml."""
    saved = {result["item"] for result in host.result("__pve_backup_keys").get("results", ())}
    for storage in storages_of(host):
        if storage.name in saved and not storage.key_missing:
            yield Note(advise_keeping(storage.name, storage.key_file))


def _testable(host: Host) -> dict[str, list[Storage]]:
    """The storages that can take a backup, by the first node of the play that uses each."""
    found: dict[str, list[Storage]] = {}
    play = [name for name in host.run.play if name in host.run.nodes] or [host.name]
    names = {name: host.run.host(name).values["pve_host_name"] for name in play}
    for one in storages_of(host):
        allowed = one.item.get("nodes") or names.values()
        node = next((name for name, own in names.items() if own in allowed), None)
        if node and one.takes_backups:
            found.setdefault(node, []).append(one)
    return found


@PHASE.step("storage_pbs_test", once=True, leaf=True, after=["backup.storages"])
def tests(host: Host) -> Work:
    """After the keys are saved, so that a failure does not leave the only copy of a new key on the cluster.

    A restore gets the guests back first, which also works from a datastore that is full or read-only.
    """
    if host.run.variables.get("__pve_before_guests"):
        return
    for name, storages in _testable(host).items():
        if host.run.planning:
            tested = {one["storage"] for one in host.run.host(name).node.get("storage", ()) if one.get("tested")}
            due = [one.name for one in storages if one.name not in tested]
            yield from (Unknown(f"whether a test backup to the storage {one} works") for one in due)
        elif not host.run.check_mode:
            yield Call(arguments(StorageTestOptions, storages=[one.name for one in storages]), on=name)


@PHASE.step("pbs_test_cleanup", part_of="backup.tests")
def cleanup(host: Host) -> Work:
    tested = {name for one in host.answer("backup.tests").get("results", ()) for name in one.get("tested", ())}
    return clean_up_tests(one for one in storages_of(host) if one.name in tested)


def clean_up_tests(tested: Iterable[Storage]) -> Work:
    places: dict[str, list[Any]] = {}
    for one in tested:
        places.setdefault(one.server.name, []).append(
            arguments(Namespace, store=one.get("datastore"), ns=one.get("namespace"))
        )
    return (Call(arguments(CleanupOptions, namespaces=found), on=name) for name, found in places.items())


def places(host: Host) -> dict[str, list[Storage]]:
    """The storages that take backups, by their server."""
    found: dict[str, list[Storage]] = {}
    for one in (one for one in storages_of(host) if one.takes_backups and one.server.known):
        found.setdefault(one.server.name, []).append(one)
    return found


def unproven(host: Host, nodes: Mapping[str, NodeInfo], *, skipped: bool) -> list[str]:
    """For the verification. C(nodes): answers of node_info by host. C(skipped): this run leaves the storages out."""
    own = {one.name for one in storages_of(host) if one.takes_backups and not skipped}
    states: dict[str, list[tuple[str, StorageInfo]]] = {}
    for name, node in nodes.items():
        for one in (one for one in node.get("storage", ()) if one["enabled"] and one.get("tested") is not None):
            states.setdefault(one["storage"], []).append((name, one))
    found = []
    for storage, answers in states.items():
        name, first = answers[0]
        if first["master_key_error"]:
            found.append(f"{name}: master key of the storage {storage}: {first['master_key_error']}. {master_key.HINT}")
        elif storage in own and not any(one["tested"] for _name, one in answers):
            found.append(
                f"{name}: storage {storage} has not passed a test backup with its present settings and keys. Run backup.yml"
            )
    return found
