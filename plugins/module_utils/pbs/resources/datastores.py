# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Datastores and their namespaces (src/api2/config/datastore.rs, src/api2/admin/namespace.rs).

Tasks create and remove datastores. Removing a datastore keeps its backups on disk, but removes its jobs and ACL entries.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...core.effects import INTERRUPTS
from ...core.errors import ApiError
from ...core.findings import Finding, Invalid, expected, listed
from ...core.units import DAY, read_time_span
from ...definitions.changes import read_present
from ...definitions.kinds import BOOL, CALENDAR, PATH, STR, Kind, one_of, properties, read_bool, within
from ...definitions.resource import Field, Item, Reference, Resource
from ...storage.mount_points import MOUNTS
from . import contents
from .common import COMMENT, ID, NAMESPACE, USERID, BackupServerResource, too_new
from .settings import S3Endpoint

_MODES = ("read-only", "offline")
_HALF_REMOVED = "Remove it again when it is idle. To get it back, then create it with reuse_datastore: true"
_EMPTY_CACHE = "Use an empty directory for the cache of an S3 datastore"
# do_create_datastore, and move_tmp_contents_in_place in pbs-datastore/src/datastore.rs
_REFRESHED = frozenset({".chunks", "vm", "ct", "host", "ns"})
_PART = re.compile(r'\s*(?:([a-z-]+)=)?("(?:[^"\\]|\\.)*"|[^,"]*)\s*(?:,|$)')


def _read_maintenance(value: Any) -> dict[str, str] | None:
    """The mode and its message. Modes that only Proxmox sets (delete, unmount) can be read, but not given."""
    if isinstance(value, str):
        pairs = {
            name or "type": re.sub(r"\\(.)", r"\1", text[1:-1]) if text.startswith('"') else text
            for name, text in _PART.findall(value)
            if text
        }
    elif isinstance(value, Mapping):
        pairs = {str(name): str(text) for name, text in value.items() if text is not None}
        if pairs.get("type") not in _MODES:
            raise expected(f"one of {listed(_MODES)}", pairs.get("type")).inside("type")
    else:
        raise expected("a dict with type and message", value)
    if strange := sorted(set(pairs) - {"type", "message"}):
        raise Invalid(f"unknown key `{strange[0]}`; known are type, message")
    return dict(sorted(pairs.items())) or None


def _write_maintenance(value: Mapping[str, str]) -> str:
    message = re.sub(r'(["\\])', r"\\\1", value.get("message", ""))
    return f"type={value['type']}" + (f',message="{message}"' if message else "")


def _breaks_on_comma(message: str) -> bool:
    """On an update, the server only keeps the quotes of a message with a quote or backslash (proxmox-schema, ser/mod.rs)."""
    return "," in message and not set(message) & set('"\\')


_MAINTENANCE = Kind(
    "maintenance mode",
    _read_maintenance,
    _write_maintenance,
    {"type": "dict"},
    knows=lambda key, _value: key in ("type", "message"),
    short="type",
)
_TUNING = properties(
    "tuning",
    {
        "chunk-order": one_of("none", "inode"),
        "sync-level": one_of("none", "file", "filesystem"),
        "gc-atime-safety-check": read_bool,
        "gc-atime-cutoff": within(1, 2880),
        "gc-cache-capacity": within(0, 8388608),
        "default-verification-workers": within(1, 32),
        "default-verification-readers": within(1, 32),
    },
)
_TUNING_SINCE = {
    **dict.fromkeys(("gc_atime_safety_check", "gc_atime_cutoff", "gc_cache_capacity"), (3, 3, 7)),
    **dict.fromkeys(("default_verification_workers", "default_verification_readers"), (4, 0, 22)),
}
_NOTIFY = properties(
    "notifications", dict.fromkeys(("gc", "prune", "sync", "verify"), one_of("never", "always", "error"))
)
_BACKEND = properties(
    "backend",
    {"type": one_of("filesystem", "s3"), "client": str, "bucket": str, "max-cache-size": str},
    short="type",
)

_SKEW = replace(STR, read=lambda value: f"{read_time_span(value, most=DAY)}s")


def _on_s3(item: Mapping[str, Any]) -> bool:
    return (item.get("backend") or {}).get("type") == "s3"


def _refreshing(rows: Iterable[Mapping[str, Any]]) -> set[str]:
    modes = {name: one.values.get("maintenance_mode", {}) for name, one in read_present(Datastore(), rows).items()}
    return {name for name, mode in modes.items() if mode.get("type") == "s3-refresh"}


def _on_own_disk(api: Any, path: str) -> bool:
    """Whether no other server can be using the directory, as one could on NFS."""
    disks = "/nodes/{node}/disks"
    places = [row["path"] for row in api.get(f"{disks}/directory") if row.get("filesystem") in ("ext4", "xfs")]
    if path.startswith(f"{MOUNTS}/") and not any(f"{path}/".startswith(f"{place}/") for place in places):
        places = [f"{MOUNTS}/{row['name']}" for row in api.get(f"{disks}/zfs")]
    return any(os.path.ismount(place) and _mount_point(path) == place for place in places)


def _mount_point(path: str) -> str:
    """That of its disk below /mnt/datastore."""
    return "/".join(os.path.realpath(path).split("/")[: MOUNTS.count("/") + 2])


def _reused(api: Any, path: str, *, s3: bool) -> bool:
    """Whether a new datastore has to start with the backups that it finds. From another machine, that cannot be told.

    Without a refresh, the server would not know the backups in a bucket, and garbage collection would remove their chunks. The
    refresh replaces directories of the cache, so these must not exist.
    """
    if api.host or api.client.version < (3, 3):
        return False
    if s3:
        return not os.path.isdir(path) or _REFRESHED.isdisjoint(os.listdir(path))
    return os.path.isdir(f"{path}/.chunks") and _on_own_disk(api, path)


def starts_empty(api: Any, item: Mapping[str, Any]) -> bool:
    """Return whether a new datastore cannot find backups in its place."""
    if item.get("reuse_datastore") or _on_s3(item):
        return False
    return bool(api.host) or not os.path.isdir(f"{item['path']}/.chunks")


class Datastore(BackupServerResource):
    name = "datastore"
    plural = "datastores"
    module = "pbs_datastore"
    variable = "pbs_server_datastores"
    essentials = {
        "path": "in {}",
        "gc_schedule": ("garbage collection {}", "no garbage collection"),
        "reuse_datastore": "keeps the backups that are there",
    }
    description = (
        "Creates, changes and removes datastores.",
        "Creating a datastore takes a while, because the server creates 65536 directories for chunks.",
    )
    notes = (
        "Removing a datastore keeps its backups on disk. Its jobs, including tape jobs, and ACL entries are removed."
        " A datastore that is in use is not removed.",
        "The module fails for a datastore that a failed S3 refresh has left in maintenance mode, and says how to repeat it.",
        "Removable datastores cannot be created. To change one, omit O(config[].path).",
        "The file system for O(config[].path) has to be mounted. M(baremetal.proxmox.pbs_disk) can create it.",
        "M(baremetal.proxmox.pbs_prune_job) sets how long backups are kept.",
    )
    examples = """
- name: Create a datastore with a daily garbage collection
  baremetal.proxmox.pbs_datastore:
    config:
      - {name: store1, path: /mnt/datastore/store1, gc_schedule: '02:00', verify_new: true}

- name: Create a datastore in an S3 bucket
  baremetal.proxmox.pbs_datastore:
    config:
      - name: cold
        path: /var/cache/cold
        gc_schedule: daily
        backend: {type: s3, client: cloud, bucket: backups}

- name: Remove a datastore, but keep its backups on disk
  baremetal.proxmox.pbs_datastore:
    config: [{name: store1}]
    state: deleted
    allow_remove: [store1]
"""

    path = "/config/datastore"
    harmless = (
        *("counter-reset-schedule", "gc-on-unmount", "notification-thresholds"),
        # prune jobs have replaced these
        *("keep-last", "keep-hourly", "keep-daily", "keep-weekly", "keep-monthly", "keep-yearly", "prune-schedule"),
    )
    key = Field("name", "Name of the datastore.", **ID)
    fields = (
        Field("path", "Directory of the datastore, or of its cache for S3.", PATH, required=True, fixed=True),
        Field(
            "backend",
            "Where the backups are stored. C(type) is V(filesystem) or V(s3). For V(s3), C(client) is an endpoint of"
            " M(baremetal.proxmox.pbs_s3_endpoint).",
            _BACKEND,
            fixed=True,
            since=(4, 0),
        ),
        Field(
            "reuse-datastore",
            "Use the datastore that already exists in O(config[].path), or in the S3 bucket. For S3, the server erases the"
            " chunks in O(config[].path). On the server itself, this is the default for a datastore on a disk of"
            " M(baremetal.proxmox.pbs_disk), and for S3 with an empty cache.",
            BOOL,
            fixed=True,
            transient=True,
            since=(3, 3),
        ),
        Field(
            "overwrite-in-use",
            "Take over an S3 datastore that another server has marked as in use. Only set this if that server is gone.",
            BOOL,
            fixed=True,
            transient=True,
            since=(4, 0),
        ),
        COMMENT,
        Field(
            "gc-schedule",
            "Calendar event for garbage collection, such as V(02:00). Without garbage collection, no space is ever freed.",
            CALENDAR,
        ),
        Field("verify-new", "Verify new backups immediately.", BOOL, default=False),
        Field(
            "notification-mode",
            "Send notifications through the notification system, or by email to O(config[].notify_user) (legacy).",
            choices=["legacy-sendmail", "notification-system"],
            # the upgrade to 4 writes it, because the default has changed
            generated=True,
        ),
        Field("notify-user", "Recipient of legacy notifications, such as V(root@pam).", **USERID),
        Field(
            "notify",
            "When to send legacy notifications for each type of job: V(never), V(always) or V(error).",
            _NOTIFY,
        ),
        Field(
            "tuning",
            "Tuning options, as a dictionary or a Proxmox property string.",
            _TUNING,
        ),
        Field(
            "maintenance-mode",
            "Maintenance mode: C(type) V(read-only) or V(offline), and optionally a C(message) without commas.",
            _MAINTENANCE,
        ),
        Field(
            "max-snapshot-time-skew",
            "How far the time of a new backup may be ahead of the server's clock, such as V(5min). At most V(1d).",
            _SKEW,
            default="60s",
            since=(4, 2, 9),
            added="0.8.0",
        ),
    )
    recreatable = False
    guarded = True
    # for jobs
    optional = True
    workers = frozenset({"create-datastore", "delete-datastore"})
    # reusing a bucket downloads the index of all its backups
    patience = 3600
    # names by path
    _unrefreshed: Mapping[str, str] = {}

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        return {S3Endpoint}

    def references(self, item: Item) -> Iterator[Reference]:
        if client := (item.get("backend") or {}).get("client"):
            yield Reference("backend.client", S3Endpoint, client)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        """A refresh that fails leaves its maintenance mode (run_maintenance_locked in src/api2/admin/datastore.rs)."""
        rows = list(super().rows(api, identity))
        self._unrefreshed = {}
        if names := _refreshing(rows):
            tasks = api.get("/nodes/{node}/tasks", **api.client.product.running)
            names -= {row.get("worker_id") for row in tasks if row["worker_type"] in ("create-datastore", "s3-refresh")}
            # it may just have ended
            rows = list(super().rows(api, identity))
            found = read_present(self, rows)
            self._unrefreshed = {found[name].values["path"]: name for name in names & _refreshing(rows)}
        return rows

    def prepare(self, values: Item, present: Item | None) -> Item:
        mode = (present or {}).get("maintenance_mode") or {}
        if mode.get("type") == "delete":
            raise Invalid("unusable, because its removal has failed", _HALF_REMOVED)
        if present and (name := self._unrefreshed.get(present.get("path", ""))):
            hint = (
                f"Fix the cause in its task log, and run 'proxmox-backup-manager datastore s3-refresh {name}' on the server."
                " Do not just end the mode: garbage collection would remove the data of backups that were not read"
            )
            raise Invalid("still in maintenance mode, because its S3 refresh has failed", hint)
        if mode and mode.get("type") not in _MODES:
            # the server unmounts or refreshes it, and ends this mode itself
            values.setdefault("maintenance_mode", mode)
        if present and "backend" not in present and values.get("backend") == {"type": "filesystem"}:
            del values["backend"]
        return values

    def check(self, item: Item) -> Iterable[Finding]:
        backend = item.get("backend") or {}
        for key in ("client", "bucket"):
            if (key in backend) != _on_s3(item):
                yield Finding(f"backend.{key}", f"{'only valid' if key in backend else 'required'} for type s3")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            new = change.to_set
            yield from too_new(api, change, "tuning", _TUNING_SINCE)
            if (mode := new.get("maintenance-mode")) and mode.get("type") not in _MODES:
                yield change.finding("maintenance_mode", str(expected(f"one of {listed(_MODES)}", mode.get("type"))))
            if change.action == "update" and mode and _breaks_on_comma(mode.get("message", "")):
                yield change.finding("maintenance_mode", "the server cannot store a message with a comma", "Reword it")
            # from another machine, the directory cannot be inspected
            if _on_s3(new) and new.get("reuse-datastore") and (api.host or os.path.exists(f"{new['path']}/.chunks")):
                problem = f"reuse_datastore erases the chunks in {new['path']}, also those of a former local datastore"
                yield change.finding("path", problem, _EMPTY_CACHE, warning=bool(api.host))
            if _on_s3(new) and not new.get("reuse-datastore", _reused(api, new["path"], s3=True)):
                problem = "without reuse_datastore, garbage collection would remove the backups in the bucket"
                if new.get("overwrite-in-use"):
                    yield change.finding("overwrite_in_use", problem, f"Set it. {_EMPTY_CACHE}")
                else:
                    # a datastore that was removed leaves its backups, but no marker
                    hint = f"Set it to true if the bucket has any under this name, or else to false. {_EMPTY_CACHE}"
                    yield change.finding("backend", problem, hint, warning="reuse-datastore" in new)
            # the server would remove its jobs and ACL entries first, and then leave it unusable
            if change.action == "delete" and any(api.get(f"/admin/datastore/{change.key}/active-operations").values()):
                yield change.finding("", "cannot be removed while it is in use", "Wait until its tasks have ended")

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if "reuse-datastore" not in form and _reused(api, form["path"], s3=_on_s3(change.to_set)):
            form = {**form, "reuse-datastore": BOOL.write(True)}
        super().create(api, change, form)

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if change.action == "update" and "maintenance-mode" in change.to_set:
            yield INTERRUPTS

    def explain(self, item: Item, reason: str) -> str | None:
        if "EEXIST" in reason and _on_s3(item):
            return f"{_EMPTY_CACHE}."
        if "already contains datastore in use" in reason:
            return "If that server is gone for good, set reuse_datastore: true and overwrite_in_use: true."
        if "failed to access bucket" in reason:
            return "The bucket has to exist. Check port, path_style, fingerprint and keys of the endpoint, which needs HTTPS."
        if "currently in use" in reason:
            return f"{_HALF_REMOVED}."
        if "permissions or owner not correct" in reason:
            return "It must belong to backup:backup, with mode 0755, 0750 for .chunks and its directories, and 0644 for .lock."
        if "access time safety check failed" in reason:
            return "Garbage collection needs a file system that updates access times."
        if "datastore path not empty" in reason:
            return "Set reuse_datastore: true if the directory contains a datastore. Otherwise, use an empty directory."
        if "EEXIST" in reason:
            return "The directory already contains a datastore. Set reuse_datastore: true to use it."
        if "nested datastores" in reason:
            return "Use a directory outside of all other datastores."
        return None


class Namespace(BackupServerResource):
    name = "namespace"
    plural = "namespaces"
    module = "pbs_namespace"
    only_settings = True
    variable = "pbs_server_namespaces"
    description = ("Creates and removes namespaces of datastores.",)
    notes = (
        "A namespace that contains backups cannot be removed. O(state=overridden) keeps it with a warning.",
        "O(state=overridden) applies to the namespaces of all datastores.",
        "Datastores that are offline or not mounted are skipped with a warning.",
    )
    examples = """
- name: Create a namespace for each rack of a site
  baremetal.proxmox.pbs_namespace:
    config:
      - {store: store1, ns: site1}
      - {store: store1, ns: site1/rack1}
      - {store: store1, ns: site1/rack2}
"""

    path = "/admin/datastore"
    harmless = ("comment",)
    key = Field(
        "ns",
        "Namespace, such as V(site/rack). The parent namespace must either exist or be listed in O(config).",
        **NAMESPACE,
    )
    scope = (Field("store", "Datastore that contains the namespace.", refers=Datastore),)
    recreatable = False
    # why a datastore is unavailable, by name
    _closed: dict[str, str]

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        only = identity.split(" ")[0] if identity else None
        self._closed = {}
        for store, state in sorted((row["store"], row) for row in api.get(self.path)):
            if only in (None, store):
                try:
                    rows = api.get(f"{self.path}/{store}/namespace")
                except ApiError as error:
                    # it must not stop changes in other datastores
                    if only:
                        raise
                    if state.get("maintenance") or state.get("mount-status") == "notmounted":
                        self._closed[store] = error.reason.rstrip(": ")
                    continue
                yield from ({**row, "store": store} for row in rows if row["ns"])

    def unreadable(self, api: Any) -> Iterable[str]:
        return [f"the namespaces of {store} cannot be read: {reason}" for store, reason in self._closed.items()]

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        """An absent one would seem to be gone."""
        stores = {item.key: item.key.split(" ")[0] for item in items if item.absent}
        if stores:
            # finds the datastores that are closed
            list(self.rows(api))
        return {
            key: f"its datastore cannot be read: {self._closed[store]}"
            for key, store in stores.items()
            if store in self._closed
        }

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """Those of a datastore that cannot be read may exist, and could not be created."""
        stores = {item.key.split(" ")[0] for item in items} & set(self._closed)
        self.warnings = [f"The namespaces of {store} are skipped: {self._closed[store]}." for store in sorted(stores)]
        return [item for item in items if item.key.split(" ")[0] not in stores]

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[str]]:
        """The server removes a namespace together with the empty ones below it, and only then fails for the others."""
        found = {}
        for identity in identities:
            store, top = identity.split(" ")
            spaces = [contents.joined(top, name) for name in contents.namespaces(api, store, top)]
            rows = [(ns, row) for ns in spaces for row in api.get(f"{self.path}/{store}/groups", ns=ns)]
            if rows:
                found[identity] = [f"backups of {ns}/{row['backup-type']}/{row['backup-id']}" for ns, row in rows]
        return found

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        removals = [change for change in changes if change.action == "delete" and change.wanted]
        used = self.users(api, [change.key for change in removals])
        for change in (change for change in removals if change.key in used):
            yield change.finding("", f"contains {used[change.key][0]}", "This module never removes backups")

    def references(self, item: Item) -> Iterator[Reference]:
        if "store" in item:
            yield Reference("store", Datastore, item["store"])
        if parent := str(item.get("ns", "")).rpartition("/")[0]:
            yield Reference("ns", Namespace, f"{item['store']} {parent}")

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        item = self.head(change.key, None)
        parent, _slash, name = str(item["ns"]).rpartition("/")
        api.post(f"{self.path}/{item['store']}/namespace", name=name, parent=parent or None)

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        item = self.head(change.key, None)
        api.delete(f"{self.path}/{item['store']}/namespace", ns=item["ns"])

    def explain(self, item: Item, reason: str) -> str | None:
        if "doesn't already exist" in reason:
            return f"Add its parent {str(item['ns']).rpartition('/')[0]} to the list."
        if "existing groups" in reason:
            return "It contains backups, which this module never removes."
        return None
