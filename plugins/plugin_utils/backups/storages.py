# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storages of a cluster on backup servers: what each needs on its server, and what is wrong with it."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible.parsing.vault import is_encrypted

from ...module_utils.api import master_key
from ...module_utils.backups.pruning import reaches
from ...module_utils.core import installed, lasting
from ...module_utils.core.errors import InputError
from ...module_utils.core.findings import Finding
from ...module_utils.definitions.kinds import PRUNE
from ..common import awx
from ..common.findings import Place, missing_reference
from ..common.switches import read_switch
from . import key_files

STORAGES = "pve_backup_storages"
# datastore.rs: only the second role may prune
WRITES, WRITES_AND_PRUNES = "DatastoreBackup", "DatastorePowerUser"
# Options that are passed on to the definition of the storage in the cluster
PASSED = ("nodes", "disable", "prune_backups", "max_protected_backups", "recreate")


@dataclass(frozen=True)
class Server:
    """A backup server in the inventory. C(known): whether it is a host there; C(others): the hosts, if not; None: not set.

    C(domains): those of its ACME certificate.
    """

    name: str
    known: bool = True
    address: str = ""
    state: str = "merged"
    datastores: Sequence[Mapping[str, Any]] | None = None
    others: Collection[str] = ()
    prune_jobs: Sequence[Mapping[str, Any]] = ()
    lists: frozenset[str] = frozenset()
    domains: Sequence[str] = ()
    acls: Sequence[Mapping[str, Any]] = ()

    @classmethod
    def read(cls, name: str, variables: Mapping[str, Any]) -> Server:
        lists = ("namespaces", "users", "tokens", "acls")
        return cls(
            name,
            address=str(variables.get("pbs_server_address") or variables.get("ansible_host") or name),
            state=str(variables.get("pbs_server_state") or "merged"),
            datastores=items_of(variables, "pbs_server_datastores"),
            prune_jobs=items_of(variables, "pbs_server_prune_jobs") or (),
            lists=frozenset(one for one in lists if variables.get(f"pbs_server_{one}") is not None),
            domains=[str(row.get("domain")) for row in items_of(variables, "pbs_server_certificate_domains") or ()],
            acls=items_of(variables, "pbs_server_acls") or (),
        )

    def is_certified(self, address: str) -> bool:
        """Return whether its ACME certificate is valid for a name."""
        name = address.lower().rstrip(".")
        wildcard = re.sub(r"^[^.]+", "*", name)
        return any(domain.lower() in (name, wildcard) for domain in self.domains)

    @property
    def certified_address(self) -> str:
        """A name in its ACME certificate if there is one, or else its address."""
        if self.is_certified(self.address):
            return self.address
        for domain in self.domains:
            if not domain.startswith("*"):
                return domain
        return self.address

    def list_revocations(self, grants: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
        """Return ACL entries that remove these grants, except those that C(pbs_server_acls) lists."""
        keys = ("path", "ugid", "roleid")
        listed = {tuple(str(entry.get(key)).rstrip("/") for key in keys) for entry in self.acls}
        unique = dict.fromkeys(tuple(grant[key] for key in keys) for grant in grants)
        return [{**dict(zip(keys, grant, strict=True)), "state": "absent"} for grant in unique if grant not in listed]

    def maintenance(self, datastore: str) -> bool:
        own = [one for one in self.datastores or () if one.get("name") == datastore]
        return any(one.get("maintenance_mode") for one in own)

    def pruning(self, datastore: str, namespace: str) -> list[str]:
        """Names of the prune jobs for a namespace."""
        return [str(job.get("id")) for job in self.prune_jobs if _covers(job, datastore, namespace)]


@dataclass(frozen=True)
class Storage:
    """An item of pve_backup_storages with its defaults."""

    item: Mapping[str, Any]
    server: Server
    user: str
    cluster: str = ""
    decrypt: key_files.Decrypt | None = None

    def get(self, key: str) -> str:
        return str(self.item.get(key) or "")

    @property
    def name(self) -> str:
        return self.get("storage")

    @property
    def address(self) -> str:
        if self.get("server"):
            return self.get("server")
        if read_switch(self.item.get("pin")):
            return self.server.address
        return self.server.certified_address

    @property
    def token(self) -> str:
        return f"{self.get('user') or self.user}!{self.get('token') or self.name}"

    @property
    def mark(self) -> str:
        """The comment of its token, which distinguishes it from that of another cluster."""
        return f"Storage {self.name} of the cluster {self.cluster}"

    @property
    def path(self) -> str:
        return "/".join(["/datastore", self.get("datastore"), *filter(None, [self.get("namespace")])])

    @property
    def key_file(self) -> str:
        return os.path.expanduser(self.get("encryption_key_file"))

    def key(self) -> str | None:
        """The encryption key from the file on the controller."""
        text = key_files.read(self.key_file, self.decrypt) if self.key_file else None
        return text and text.strip()

    @property
    def key_missing(self) -> bool:
        return bool(self.key_file) and not os.path.exists(self.key_file)

    @property
    def key_to_save(self) -> bool:
        return self.key_missing and not awx.disposable() and not installed.is_inside(self.key_file)

    def first_key(self) -> str:
        """The key for a storage that has none. Proxmox VE only generates one that the controller can keep."""
        text = self.key()
        if text is None and (refusal := installed.refusal(self.key_file)):
            raise InputError(refusal)
        if text is None and (reason := key_files.why_not_kept(self.key_file)):
            raise InputError(
                f"{self.key_file} does not exist, and a new key could not be kept: {reason}."
                " Provide the key, see docs/backup.md"
            )
        if text is not None and fingerprint_of(text) is None:
            raise InputError(f"{self.key_file} contains no Proxmox key")
        return text or "autogen"

    @property
    def master_file(self) -> str:
        return os.path.expanduser(self.get("master_pubkey_file"))

    def grants(self, role: str) -> list[dict[str, Any]]:
        """For the user as well, because a token has no more rights. In the root namespace they do not propagate to others."""
        whole = {} if self.get("namespace") else {"propagate": False}
        user = self.token.partition("!")[0]
        return [{"path": self.path, "ugid": who, "roleid": role, **whole} for who in (user, self.token)]

    def namespaces(self) -> list[dict[str, str]]:
        parts = self.get("namespace").split("/") if self.get("namespace") else []
        return [{"store": self.get("datastore"), "ns": "/".join(parts[: end + 1])} for end in range(len(parts))]

    def definition(self, fingerprint: str | None) -> dict[str, Any]:
        """Options of the module storage, without secrets."""
        found: dict[str, Any] = {
            "storage": self.name,
            "type": "pbs",
            "server": self.address,
            "datastore": self.get("datastore"),
            "username": self.token,
            "content": ["backup"],
        }
        found |= {"namespace": self.get("namespace")} if self.get("namespace") else {}
        found |= {"port": int(self.item["port"])} if self.item.get("port") else {}
        found |= {"fingerprint": fingerprint} if fingerprint and self.pinned else {}
        return found | {name: self.item[name] for name in PASSED if self.item.get(name) is not None}

    @property
    def takes_backups(self) -> bool:
        """Not if the inventory disables it, or puts its datastore in maintenance mode."""
        return not read_switch(self.item.get("disable")) and not self.server.maintenance(self.get("datastore"))

    @property
    def pinned(self) -> bool:
        """By default, unless the server has an ACME certificate for the address, because each renewal would break a pin."""
        pin = read_switch(self.item.get("pin"))
        return not self.server.is_certified(self.address) if pin is None else pin

    @property
    def renewal_problem(self) -> Finding | None:
        """Why backups will fail after the next renewal of the server's certificate."""
        if not (self.server.domains and self.pinned):
            return None
        return Finding(
            "pin",
            f"{self.server.name} renews its ACME certificate by itself, and backups would fail until the next run",
            "Set server to a domain of the certificate, and omit pin. An existing storage also needs recreate: true",
        )

    def leaves_address(self, known: Mapping[str, Any]) -> bool:
        """Return whether the cluster has it under the server's address, although the default is an ACME domain."""
        is_same = (known.get("server"), known.get("datastore")) == (self.server.address, self.get("datastore"))
        return is_same and not self.get("server") and self.address != self.server.address


def read_storages(
    config: Any, servers: Mapping[str, Server], user: str, cluster: str = "", decrypt: key_files.Decrypt | None = None
) -> list[Storage]:
    """The valid items. The argument spec reports the others."""
    found = []
    for item in _list(config) or ():
        host = str(item.get("host") or "")
        if item.get("storage") and host:
            found.append(Storage(item, servers.get(host) or Server(host, known=False), user, cluster, decrypt))
    return found


def items_of(variables: Mapping[str, Any], name: str) -> list[Mapping[str, Any]] | None:
    """Return the valid items of a list, or None if it is not set."""
    return _list(variables.get(name))


def _list(value: Any) -> list[Mapping[str, Any]] | None:
    return [one for one in value if isinstance(one, Mapping)] if isinstance(value, (list, tuple)) else None


# -- retention


def _covers(job: Mapping[str, Any], datastore: str, namespace: str) -> bool:
    """src/server/prune_job.rs: down to C(max-depth) namespaces below C(ns). Without keep options, a job removes nothing."""
    if read_switch(job.get("disable")):
        return False
    if not any(key.startswith("keep_") and value for key, value in job.items()):
        return False
    return reaches(job, datastore, namespace)


def prunes(item: Mapping[str, Any]) -> bool:
    """Whether a storage or a backup job of Proxmox VE prunes backups."""
    value = item.get("prune_backups")
    if not value:
        return False
    try:
        return not (PRUNE.read(value) or {"keep_all": True}).get("keep_all")
    except ValueError:
        return True


def pruners(storage: Storage, jobs: Mapping[str, Any]) -> list[str]:
    """The variables with which Proxmox VE prunes a storage. C(jobs): lists of jobs by variable."""
    found = [f"{STORAGES}[{storage.name}].prune_backups"] if prunes(storage.item) else []
    for variable, rows in jobs.items():
        for job in _list(rows) or ():
            if job.get("storage") == storage.name and prunes(job):
                found.append(f"{variable}[{job.get('id')}].prune_backups")
    return found


# -- findings


def findings(host: str, wanted: Sequence[Storage], variables: Mapping[str, Any]) -> Iterator[Finding]:
    """Findings in the inventory. C(variables): of a host of the cluster."""
    jobs = {"pve_backup_jobs": items_of(variables, "pve_backup_jobs")}
    defined = {str(one.get("storage")) for one in _list(variables.get("pve_storage_definitions")) or ()}
    for one in wanted:
        yield from _of_storage(host, one, defined)
        yield from _of_server(host, one)
        yield from _retention(host, one, jobs)
    for what, values in (
        ("storage", [one.name for one in wanted]),
        ("token", [f"{one.token} on {one.server.name}" for one in wanted]),
        ("encryption_key_file", [one.key_file for one in wanted if one.key_file]),
    ):
        for index, value in enumerate(values):
            if value in values[:index]:
                yield Place(host, f"{STORAGES}[{wanted[index].name}].{what}").finding(f"`{value}` is used twice")


def _of_storage(host: str, one: Storage, defined: Iterable[str]) -> Iterator[Finding]:
    place = Place(host, f"{STORAGES}[{one.name}]")
    if one.name in defined:
        yield place.inside("storage").finding(f"`{one.name}` is already defined in pve_storage_definitions")
    for key in ("encryption_key_file", "master_pubkey_file"):
        path = one.get(key)
        if path and not os.path.isabs(os.path.expanduser(path)):
            yield place.inside(key).finding(f"expected an absolute path or ~/… on the controller, found '{path}'")
        elif path and os.path.basename(path) in ("", ".", ".."):
            yield place.inside(key).finding(f"expected a file, found the directory '{path}'")
    if os.path.isabs(one.master_file):
        yield from _of_master_key(place.inside("master_pubkey_file"), one)
    if os.path.isabs(one.key_file) and installed.is_inside(one.key_file):
        advice = "No key is saved there" if one.key_missing else "Move the key now"
        problem = f"{one.key_file} is {installed.INSIDE}"
        yield place.inside("encryption_key_file").finding(problem, f"{advice}. {installed.HINT}", warning=True)
    if one.key_missing and awx.disposable():
        yield place.inside("encryption_key_file").finding(
            f"{one.key_file} does not exist, and this job cannot keep a copy of the key",
            f"If the cluster has /etc/pve/priv/storage/{one.name}.enc, put it in a vault now. See docs/backup.md",
            warning=True,
        )
    elif one.key_to_save and os.path.isabs(one.key_file) and lasting.is_temporary(one.key_file):
        yield place.inside("encryption_key_file").finding(
            f"{one.key_file} is in a temporary directory, and without this key no backup can be restored",
            "No key is generated there. Choose a directory that lasts, or put the key in a vault. See docs/backup.md",
            warning=True,
        )


def _of_master_key(place: Place, one: Storage) -> Iterator[Finding]:
    """A storage that exists keeps its master key without the file."""
    try:
        text = key_files.read(one.master_file, one.decrypt)
    except InputError as error:
        yield place.finding(error.message, warning=one.decrypt is None)
        return
    if text is None:
        yield place.finding(f"{one.master_file} does not exist", warning=True)
    elif problem := master_key.problem(text):
        yield place.finding(f"{one.master_file}: {problem}", master_key.HINT)
    elif not master_key.bits(text) and not is_encrypted(text):
        yield place.finding(f"{one.master_file} contains no RSA public key in PEM format", master_key.HINT)


def _of_server(host: str, one: Storage) -> Iterator[Finding]:
    place, server = Place(host, f"{STORAGES}[{one.name}]"), one.server
    if not server.known:
        yield missing_reference(place.inside("host"), "host", server.name, server.others, scope="in the inventory")
        return
    stores = [str(store.get("name")) for store in server.datastores or ()]
    if server.datastores is not None and one.get("datastore") not in stores:
        inner = place.inside("datastore")
        yield missing_reference(inner, "datastore", one.get("datastore"), stores, scope=f"on {server.name}")
    if server.state == "overridden" and server.lists:
        lists = ", ".join(f"pbs_server_{name}" for name in sorted(server.lists))
        yield Place(server.name, "pbs_server_state").finding(
            f"overridden removes what pve_backup creates for storage {one.name} ({lists})", "Use merged or replaced"
        )


def _retention(host: str, one: Storage, jobs: Mapping[str, Any]) -> Iterator[Finding]:
    here = pruners(one, jobs)
    there = one.server.pruning(one.get("datastore"), one.get("namespace"))
    if here and there:
        named = ", ".join(f"pbs_server_prune_jobs[{job}] of {one.server.name}" for job in there)
        yield Place(host, here[0]).finding(f"{one.path} is already pruned by {named}", "Keep only one of them")
    elif not here and not there and one.server.known:
        yield Place(host, f"{STORAGES}[{one.name}]").finding(
            f"nothing prunes {one.path}, so backups are kept forever",
            f"Add a job to pbs_server_prune_jobs on {one.server.name}, or set prune_backups",
            warning=True,
        )


def live_findings(host: str, one: Storage, known: Mapping[str, Any], tokens: Mapping[str, str]) -> Iterator[Finding]:
    """Findings on the hosts. C(known): from M(storage_pbs_info); C(tokens): comments of the server's tokens."""
    place = Place(host, f"{STORAGES}[{one.name}]")
    if known.get("secret") not in ("works", "unreachable") and tokens.get(one.token, one.mark) != one.mark:
        yield place.inside("token").finding(
            f"{one.token} on {one.server.name} was not created for this cluster"
            f" (comment: {tokens[one.token] or 'none'}, expected: {one.mark})",
            "A new secret would lock out whoever uses it. Choose another user or token, or delete this one",
        )
    if known.get("secret") == "unreachable":
        reason = str(known.get("reason") or "no answer").rstrip(".")
        hint = f"To stay at {one.server.address}, set pin: true" if one.leaves_address(known) else ""
        yield place.inside("server").finding(f"cannot reach the backup server at {one.address}: {reason}", hint)


def pin_findings(host: str, one: Storage, known: Mapping[str, Any]) -> Iterator[Finding]:
    """Refuse a new storage that is only pinned because its address is not in the ACME certificate."""
    problem = one.renewal_problem
    if problem and one.item.get("pin") is None and not known.get("defined"):
        hint = "Set server to a domain of the certificate, or set pin: true"
        yield Place(host, f"{STORAGES}[{one.name}].server").finding(problem.problem, hint)


def new_key_findings(host: str, one: Storage, keys: Collection[str] | None) -> Iterator[Finding]:
    """For a key that would be generated. C(keys): the fingerprints of the backups in its namespace, None if unreadable."""
    place = Place(host, f"{STORAGES}[{one.name}]").inside("encryption_key_file")
    hint = "Put the key of these backups there. To start with a new key, create one yourself, see docs/backup.md"
    if keys is None:
        yield place.finding(f"{one.key_file} does not exist, and {one.path} may have encrypted backups", hint)
    elif keys:
        problem = f"{one.key_file} does not exist, and a new key could not read the encrypted backups in {one.path}"
        yield place.finding(f"{problem}, which need the key {min(keys)[:23]}", hint)


def master_findings(host: str, one: Storage, known: Mapping[str, Any]) -> Iterator[Finding]:
    """What Proxmox VE would only refuse when the token exists. C(known): from M(storage_pbs_info)."""
    place = Place(host, f"{STORAGES}[{one.name}]").inside("master_pubkey_file")
    if not one.key_file and not known.get("encryption_key"):
        yield place.finding("only valid for an encrypted storage", "Set encryption_key_file")
    keeps_its_own = known.get("defined") and known.get("has_master_key", True)
    if not keeps_its_own and not os.path.exists(one.master_file):
        yield place.finding(f"{one.master_file} does not exist")


def key_findings(host: str, one: Storage, known: Mapping[str, Any] | None) -> Iterator[Finding]:
    """Findings in the key file. C(known): from M(storage_pbs_info), None if the cluster has not been asked yet."""
    place = Place(host, f"{STORAGES}[{one.name}]").inside("encryption_key_file")
    theirs = (known or {}).get("encryption_key")
    try:
        text = one.key() if theirs or known is None else one.first_key()
    except InputError as error:
        yield place.finding(error.message)
        return
    if text is not None and theirs and (own := fingerprint_of(text)) != str(theirs):
        yield place.finding(
            f"expected the cluster's encryption key {theirs}, found {own or 'no Proxmox key'}",
            "The key is never replaced, because existing backups could not be restored with another one",
        )


def fingerprint_of(key: str) -> str | None:
    try:
        return str(json.loads(key).get("fingerprint") or 1)
    except (ValueError, AttributeError):
        return None
