# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph pools: PVE/API2/Ceph/Pool.pm, the same in Proxmox VE 8.4 and 9.2.

Written through Proxmox's API, read from the monitors: Proxmox's list never shows erasure coding, and lacks target_size,
target_size_ratio and pg_num_min if the autoscaler does not answer (no manager, overlapping CRUSH roots).

- POST for a pool that exists succeeds and resets its size, min_size and autoscaling (PVE/Ceph/Tools.pm, create_pool).
- An erasure-coded pool NAME consists of two pools: NAME-data, and NAME-metadata, which has 32 placement groups and the
  given size, min_size and CRUSH rule. Its profile is C(pve_ec_NAME), or an existing one. POST gives the hints for the
  autoscaler to both, although the metadata stays tiny.
- set_pool sets the size first, upon which Ceph resets min_size, but it skips a min_size that the pool had before. So the
  size has a call of its own.
- A pool with an RBD storage cannot be removed while the storage contains images. remove_storages also removes all storage
  definitions on the pool.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...apt import ceph_keys
from ...core.effects import MOVES_DATA
from ...core.findings import Finding, expected, listed
from ...core.parsers import read_bytes, size_text
from ...definitions.changes import Change, Wanted, refuse
from ...definitions.kinds import BOOL, INT, NUMBER, STR, Kind, properties
from ...definitions.resource import Field, Item
from ...resources.relations.cluster_state import State
from ...view.cluster import ClusterView
from ..options import POOL_SIZES
from . import autoscaler, omissions, pool_flags
from .common import REMOVE_STORAGES, CephResource, name_taken, other_keys, other_storages
from .crush_rules import CrushRule
from .pool_defaults import AUTOSCALER_HINTS, completed, default_sizes

_REPLICATED, _ERASURE = 1, 3
# Of an erasure-coded pool, these apply to the metadata
_OF_METADATA = frozenset({"size", "min_size", "crush_rule"})
_PLACEMENT = frozenset({"size", "crush_rule", "pg_num", "pg_autoscale_mode", *AUTOSCALER_HINTS})
_STORAGE_ID = re.compile(r"[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]")


def _read_bytes(value: Any) -> str | None:
    """As PVE::JSONSchema::parse_size: units of 1024. The canonical form has the greatest unit without a fraction."""
    size = read_bytes(value, example="500G")
    return size_text(size) if size else None


def _read_ratio(value: Any) -> float | None:
    return round(float(NUMBER.read(value)), 6) or None


def _chunks(least: int) -> Any:
    def read(value: Any) -> int:
        number = int(INT.read(value))
        if number < least:
            raise expected(f"{least} or more", value)
        return number

    return read


# 0 is the same as not set (OSDMonitor, pool_opts_t)
BYTES = Kind("size in bytes", _read_bytes, str)
_RATIO = Kind("ratio", _read_ratio, str, {"type": "float"})
_COUNT = Kind("whole number, 0 for none", lambda value: INT.read(value) or None, str, {"type": "int"})
# Options of a pool that only affect its performance (opt_mapping in src/osd/osd_types.cc)
_TUNING = (
    *("compression_algorithm", "compression_max_blob_size", "compression_min_blob_size", "compression_mode"),
    *("compression_required_ratio", "csum_max_block", "csum_min_block", "csum_type", "deep_scrub_interval"),
    *(
        "pct_update_delay",
        "pg_autoscale_bias",
        "pg_num_max",
        "read_lease_interval",
        "read_ratio",
        "recovery_op_priority",
    ),
    *("recovery_priority", "scrub_max_interval", "scrub_min_interval", "scrub_priority"),
)
_QUOTAS = ("quota_max_bytes", "quota_max_objects")
# Of the pools that Ceph's own daemons create
_OF_DAEMONS = frozenset({"cephfs", "mgr", "mgr_devicehealth", "nfs", "rgw"})
# What Proxmox sets in its profile (PVE/Ceph/Tools.pm, create_ecprofile), and what Ceph adds to that
_PROFILE_KEYS = ("k", "m", "crush-failure-domain", "crush-device-class")
_PROFILE_DEFAULTS = {
    "crush-num-failure-domains": ["0"],
    "crush-osds-per-failure-domain": ["0"],
    "crush-root": ["default"],
    "jerasure-per-chunk-alignment": ["false"],
    "plugin": ["isa", "jerasure"],
    "technique": ["reed_sol_van"],
    "w": ["8"],
}
CODING = properties(
    "erasure coding",
    {"k": _chunks(2), "m": _chunks(1), "failure-domain": STR.read, "device-class": STR.read, "profile": STR.read},
)


class CephPool(CephResource):
    name = "Ceph pool"
    plural = "Ceph pools"
    module = "ceph_pool"
    removal = "all its data is lost"
    variable = "pve_ceph_pools"
    essentials = {
        "size": "{} copies",
        "min_size": "writable with {}",
        "crush_rule": "rule {}",
        "add_storages": "with a storage",
    }
    state_variable = "pve_ceph_pools_state"
    description = (
        "Creates, changes and removes Ceph pools.",
        "An erasure-coded pool is one item, although Proxmox creates two pools for it: C(NAME-data) and C(NAME-metadata).",
    )
    notes = (
        "O(state=overridden) keeps the pool C(.mgr) and the pools of CephFS and of the object gateway.",
        "Removing a pool destroys its data and also removes the storage definition with the name of the pool. A pool that"
        " contains images, or that another storage definition outside O(remove_storages) uses, is not removed.",
        "O(state=replaced) and O(state=overridden) keep an omitted size or autoscaler mode that a new pool would get, too.",
        "Ceph may move data after a change. M(baremetal.proxmox.ceph_health) waits until it has finished.",
    )
    examples = """
- name: Create replicated pools and an erasure-coded one
  baremetal.proxmox.ceph_pool:
    config:
      - name: vm
        size: 3
        min_size: 2
        pg_autoscale_mode: 'on'
        target_size_ratio: 0.6
        add_storages: true
      - {name: fast, crush_rule: on_ssd, pg_num: 64, target_size: 500G}
      - name: archive
        pg_autoscale_mode: 'on'
        erasure_coding: {k: 4, m: 2, failure_domain: host, device_class: hdd}

- name: Remove a pool and its data
  baremetal.proxmox.ceph_pool:
    config:
      - name: fast
    state: deleted
    allow_remove: [fast]

- name: Read the existing pools in the format of config
  baremetal.proxmox.ceph_pool:
    state: gathered
  register: pools
"""

    path = "/nodes/{node}/ceph/pool"
    harmless = (*_TUNING, *_QUOTAS, *pool_flags.NAMES)
    reported = ("pools", "metadata_hints", "storages", "applications", "half")
    key = Field(
        "name",
        "Name of the pool.",
        pattern=r"[^:/\s]+",
        meaning="a pool name (without spaces, colons and slashes)",
    )
    fields = (
        Field(
            "size",
            [
                "Number of replicas. With only one replica, a single disk failure causes data loss.",
                "For an erasure-coded pool, this applies to the metadata.",
            ],
            INT,
            default=3,
            limits=(1, 7),
            resets=True,
        ),
        Field(
            "min_size",
            [
                "Minimum number of replicas for I/O.",
                "For an erasure-coded pool, this applies to the metadata.",
            ],
            INT,
            default=2,
            limits=(1, 7),
            resets=True,
        ),
        Field(
            "pg_num",
            "Number of placement groups. A new pool gets V(32), or V(128) if its autoscaler is V(off). Ignored for an existing"
            " pool whose autoscaler is V(on).",
            INT,
            generated=True,
            limits=(1, 32768),
        ),
        Field("pg_num_min", "Minimum number of placement groups for the autoscaler.", _COUNT, limits=(1, 32768)),
        Field(
            "pg_autoscale_mode",
            "Mode of the placement group autoscaler. V(warn) only reports a health warning. A new pool gets V(on), or"
            " V(off) if it has C(pg_num) but no C(pg_num_min), C(target_size) or C(target_size_ratio).",
            default="warn",
            choices=["on", "off", "warn"],
            resets=True,
        ),
        Field("target_size", "Expected size of the pool for the autoscaler, such as V(500G).", BYTES),
        Field(
            "target_size_ratio",
            "Expected share of the capacity for the autoscaler, relative to the ratios of other pools.",
            _RATIO,
        ),
        Field(
            "application",
            "Application that uses the pool, V(rbd) by default. The application cannot be changed later.",
            generated=True,
            choices=["rbd", "cephfs", "rgw"],
        ),
        Field(
            "crush_rule",
            "CRUSH rule. For an erasure-coded pool, it applies to the metadata. The data pool uses a rule that Ceph creates"
            " from the erasure code profile.",
            refers=CrushRule,
            generated=True,
        ),
        Field(
            "erasure-coding",
            "Erasure coding with C(k) data chunks and C(m) coding chunks, as a dictionary or a Proxmox property string"
            " (C(k=2,m=1)). C(profile) names an existing erasure code profile. Otherwise, Proxmox creates a profile, whose"
            " failure domain is C(host) by default.",
            CODING,
            fixed=True,
        ),
        Field(
            "add_storages",
            "Create a storage definition with the name of the pool, unless the pool already has a storage definition. V(true)"
            " by default for an erasure-coded pool. V(false) does not remove an existing definition.",
            BOOL,
            generated=True,
        ),
    )
    protected = frozenset({".mgr"})
    guarded = True
    recreatable = False
    overwrites = True
    workers = frozenset({"cephcreatepool", "cephsetpool", "cephdestroypool"})
    options = {
        f"default_{name}": {
            "type": "int",
            "description": f"C({name}) of new pools that do not set it. Defaults to C(osd_pool_default_{name}) in"
            f" C(ceph.conf), or else to {value}.",
        }
        for name, value in POOL_SIZES.items()
    } | {"remove_storages": REMOVE_STORAGES}
    # Of new pools. Empty while there is no cluster to ask.
    sizes: Mapping[str, int] = {}
    wanted: Sequence[Wanted] = ()

    # -- reading

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        pools = {pool["pool_name"]: pool for pool in api.command("osd dump")["pools"]}
        rules = {rule["rule_id"]: rule["rule_name"] for rule in api.command("osd crush rule dump")}
        storages = [one.settings for one in ClusterView(api).storages.list_of_ceph("rbd")]
        for name, parts in self._parts(pools).items():
            yield self._row(api, name, [pools[one] for one in parts], rules, storages)

    def names(self, api: Any) -> set[str]:
        return set(api.command("osd pool ls"))

    @staticmethod
    def _parts(pools: Mapping[str, Any]) -> dict[str, list[str]]:
        """The pools of each item. An erasure-coded one has two, metadata first.

        If a node died while it created them, only the data exists. The same if it died while it removed them.
        """
        parts: dict[str, list[str]] = {}
        for data, pool in pools.items():
            name = data.removesuffix("-data")
            if name == data or name in pools or pool["type"] != _ERASURE:
                continue
            metadata = f"{name}-metadata"
            if metadata not in pools:
                parts |= {name: [data]} if pool.get("erasure_code_profile") == f"pve_ec_{name}" else {}
            elif pools[metadata]["type"] == _REPLICATED:
                parts[name] = [metadata, data]
        used = {one for some in parts.values() for one in some}
        return parts | {name: [name] for name in pools if name not in used}

    def _row(
        self,
        api: Any,
        name: str,
        pools: Sequence[Mapping[str, Any]],
        rules: Mapping[int, str],
        storages: Sequence[Mapping[str, Any]],
    ) -> dict[str, Any]:
        metadata, data = pools[0], pools[-1]
        options, applications = data.get("options", {}), data.get("application_metadata", {})
        names = [pool["pool_name"] for pool in pools]
        found = sorted(
            one["storage"] for one in storages if {one.get("pool", "rbd"), one.get("data-pool")} & set(names)
        )
        row: dict[str, Any] = {
            "name": name,
            "pg_num": data.get("pg_num_target", data["pg_num"]),
            "pg_num_min": options.get("pg_num_min"),
            "pg_autoscale_mode": data.get("pg_autoscale_mode"),
            "target_size": options.get("target_size_bytes"),
            "target_size_ratio": options.get("target_size_ratio"),
            "application": next((one for one in self.field("application").choices if one in applications), None),
            "pools": names,
            "metadata_hints": {
                hint: value
                for hint in AUTOSCALER_HINTS
                for value in map(metadata.get("options", {}).get, (hint, f"{hint}_bytes"))
                if value
            },
            "storages": found,
            "applications": sorted(applications),
            "half": name not in names and len(pools) == 1,
            "unsupported": self._unsupported(pools),
            **{quota: data[quota] for quota in _QUOTAS if data.get(quota)},
            **pool_flags.read(pools),
        }
        row |= {option: value for option, value in options.items() if option not in (*row, "target_size_bytes")}
        if metadata["type"] != _ERASURE:
            row |= {"size": metadata["size"], "min_size": metadata["min_size"]}
            row["crush_rule"] = rules.get(metadata["crush_rule"])
        if data["type"] == _ERASURE:
            row["erasure-coding"], others = self._coding(api, name, data["erasure_code_profile"])
            row["unsupported"] += [f"erasure_coding.{key}" for key in others]
        if found or name not in names:
            row["add_storages"] = bool(found)
        return row

    @staticmethod
    def _unsupported(pools: Sequence[Mapping[str, Any]]) -> list[str]:
        """The other keys of an entry in the OSD map are mostly its state, and each release has more of them."""
        data = pools[-1]
        found = [] if data["type"] in (_REPLICATED, _ERASURE) else [f"type={data['type']}"]
        found += [
            f"application={one}" for one in data.get("application_metadata", {}) if one not in {"rbd", *_OF_DAEMONS}
        ]
        known = (*_TUNING, *AUTOSCALER_HINTS, "target_size_bytes")
        return found + [key for metadata in pools[:-1] for key in other_keys(metadata.get("options", {}), known)]

    @staticmethod
    def _coding(api: Any, name: str, profile: str) -> tuple[dict[str, Any], list[str]]:
        """A profile in the form of the option, without the name that Proxmox gave it, and the keys that this form misses."""
        values = api.command("osd erasure-code-profile get", name=profile)
        coding = {key: values[key] for key in ("k", "m") if key in values}
        # a plugin can describe its chunks in another way, as lrc does with layers
        others = [] if len(coding) == 2 else ["plugin"]
        coding["failure-domain"] = values.get("crush-failure-domain", "host")
        if values.get("crush-device-class"):
            coding["device-class"] = values["crush-device-class"]
        if profile != f"pve_ec_{name}":
            return {**coding, "profile": profile}, others
        return coding, others or other_keys(values, _PROFILE_KEYS, _PROFILE_DEFAULTS)

    def broken(self, row: Mapping[str, Any]) -> bool:
        return bool(row["half"])

    def foreign(self, row: Mapping[str, Any]) -> bool:
        """CephFS, the manager and the object gateway create their own pools."""
        return bool(row["applications"]) and "rbd" not in row["applications"]

    def in_inventory(self, row: Mapping[str, Any]) -> bool:
        """Unlisted, the pools of the manager and of CephFS would get the default rule, and could stop the autoscaler."""
        if row["name"] == ".mgr" or row["application"] == "cephfs":
            return autoscaler.has_own_rule(row)
        return super().in_inventory(row)

    def not_adopted(self, row: Mapping[str, Any]) -> str | None:
        others = sorted(set(row["applications"]) - _OF_DAEMONS) if self.foreign(row) else []
        return f"the application {listed(others)} is not supported by this collection" if others else None

    def describe_omissions(self, items: Sequence[Item], present: Mapping[str, Any]) -> Iterable[str]:
        for item in items:
            yield from omissions.of_placement(f"{self.name} '{item['name']}'", item.get("erasure_coding") or {})
        for _name, pool in sorted(present.items()):
            if not (self.in_inventory(pool.raw) or self.not_adopted(pool.raw)):
                yield from omissions.of_unlisted_pool(pool.raw, self.harmless, default_sizes({}))

    # -- planning

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        """Proxmox would create it as a pool for guests."""
        wanted = any(item.key == ".mgr" and item.values for item in items)
        if wanted and not any(pool["pool_name"] == ".mgr" for pool in api.command("osd dump")["pools"]):
            return {".mgr": "Ceph's manager has not created it yet"}
        return {}

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        defaults = [f"default_{name}" for name in POOL_SIZES]
        given = {name: api.options[name] for name in defaults if api.options.get(name) is not None}
        refuse([Finding(name, f"expected 1 to 7, found {size}") for name, size in given.items() if not 1 <= size <= 7])
        self.sizes = default_sizes(given)
        self.wanted = items
        return items

    def prepare(self, values: Item, present: Item | None) -> Item:
        values = {name: value for name, value in values.items() if value is not None or not self.field(name).generated}
        coding = values.get("erasure_coding")
        if coding and (present is None or "add_storages" in present):
            # as Proxmox does: such a pair is only useful as a storage
            values.setdefault("add_storages", True)
        if present is None:
            if coding and "profile" not in coding:
                values["erasure_coding"] = {"failure_domain": "host", **coding}
            return values
        # otherwise, `replaced` would undo the defaults of a new pool in the next run
        mode = completed({name: value for name, value in values.items() if value is not None}, {})["pg_autoscale_mode"]
        for name, value in {**self.sizes, "pg_autoscale_mode": mode}.items():
            if present.get(name) == value:
                values.setdefault(name, value)
        if not values.get("add_storages"):
            # existing definitions belong to the module storage
            values.pop("add_storages", None)
        if coding and self._same(coding, present.get("erasure_coding") or {}):
            values["erasure_coding"] = present["erasure_coding"]
        if values.get("pg_autoscale_mode", present.get("pg_autoscale_mode")) == "on":
            # from then on, the autoscaler sets the number
            values.pop("pg_num", None)
        return values

    @staticmethod
    def _same(wanted: Mapping[str, Any], present: Mapping[str, Any]) -> bool:
        """A named profile determines everything that is not given, except k and m."""
        implied = {} if "profile" in wanted else {"failure_domain": "host", "device_class": None}
        return all(present.get(key) == value for key, value in {**implied, **wanted}.items())

    def check(self, item: Item) -> Iterable[Finding]:
        coding, name = item.get("erasure_coding"), item["name"]
        for key in ("k", "m") if coding is not None else ():
            if key not in coding:
                yield Finding(f"erasure_coding.{key}", "required, also with a profile")
        # an erasure-coded pool without a metadata pool has no size to set
        if "size" in item or coding is None or "add_storages" in item:
            size, least = (item.get(name, self.sizes.get(name)) for name in POOL_SIZES)
            if size and least and least > size:
                yield Finding("min_size", f"{least} is more than the size of {size}")
        if item.get("add_storages") and not _STORAGE_ID.fullmatch(name):
            yield Finding(
                "add_storages", f"`{name}` is not a valid storage ID", "Rename the pool, or set this to false"
            )

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        """The planner only sees the hints of the data. Another value on the metadata is a difference, too."""
        found = {change.key: change for change in changes}
        for item in self.wanted:
            change = found.get(item.key) or Change("update", item.key, item, present.get(item.key))
            if change.action == "update" and (stale := self._stale_hints(change)):
                found[item.key] = replace(
                    change,
                    present=replace(change.present, values={**change.present.values, **stale}),
                    to_set={**change.to_set, **{hint: item.values[hint] for hint in stale if item.values[hint]}},
                    to_unset=(*change.to_unset, *(hint for hint in stale if not item.values[hint])),
                )
        return list(found.values())

    def _stale_hints(self, change: Any) -> Item:
        settled = set(change.wanted.values) - {*change.to_set, *change.to_unset}
        hints = {
            hint: self.field(hint).read(value)
            for hint, value in change.present.raw["metadata_hints"].items()
            if hint in settled
        }
        return {hint: value for hint, value in hints.items() if value != change.present.values.get(hint)}

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if change.action == "update" and _PLACEMENT & {*change.to_set, *change.to_unset}:
            yield MOVES_DATA

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            if change.to_set.get("add_storages"):
                yield from name_taken(api, change, "add_storages", self._is_on)
            if change.action == "update":
                yield from pool_flags.check_update(change, change.present.raw, change.present.raw["pools"])
            if change.action == "delete":
                yield from list(pool_flags.check_removal(change, change.present.raw)) or self._in_use(api, change)

    def cautions(self, state: State, places: Mapping[str, str]) -> Iterable[Finding]:
        pools = state.items(CephPool)
        # the manager creates its pool as soon as there are OSDs
        yield from autoscaler.overlaps(state, {".mgr": {}, **pools}, places)
        for name, place in places.items():
            if pools[name].get("min_size") == 1 and pools[name].get("size") != 1:
                problem = "with 1, Ceph accepts writes to a single copy, which the next failure loses"
                yield Finding(f"{place}.min_size", problem, "Use size 3 and min_size 2", warning=True)

    @staticmethod
    def _is_on(storage: Mapping[str, Any], name: str) -> bool:
        local = storage["type"] == "rbd" and not storage.get("monhost")
        return local and storage.get("pool") in (name, f"{name}-metadata")

    @staticmethod
    def _in_use(api: Any, change: Any) -> Iterable[Finding]:
        row = change.present.raw
        others = other_storages(api, change.key, row["storages"])
        for one in api.command("fs ls") if "cephfs" in row["applications"] else ():
            if set(row["pools"]) & {one["metadata_pool"], *one["data_pools"]}:
                yield change.finding(
                    "",
                    f"cannot be deleted: part of CephFS {one['name']}",
                    "Remove the file system instead (module ceph_fs)",
                )
        if others:
            problem = f"cannot be deleted: used by storage {listed(others)}"
            yield change.finding("", problem, "Remove the storage definition first (module storage)")
        elif row["storages"]:
            yield change.finding("", "removed with all its data and its storage definition", warning=True)

    def explain(self, item: Item, reason: str) -> str | None:
        if "still in use by storage" in reason:
            return "It still contains images. Remove the disks of the guests first."
        if re.search(r"storage '.*' is (?:disabled|not available on node)", reason):
            return "Proxmox uses the storage to look for images. Enable it on this node until the pool is removed."
        if "yes-i-really-mean-it" in reason and "application" in reason:
            return "Ceph cannot change the application of a pool."
        return ceph_keys.explain(reason)

    # -- writing

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        form.pop("add_storages", None)
        form = completed(form, self.sizes)
        coded = "erasure-coding" in form
        hints = {name: form.pop(name) for name in AUTOSCALER_HINTS if coded and name in form}
        # if the storage failed, the task would fail although the pool exists: it has a call of its own
        super().create(api, change, {**form, **({"add_storages": False} if coded else {})})
        if hints:
            api.put(self.address(f"{change.key}-data"), **hints)
        self._add_storage(api, change)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        form.pop("add_storages", None)
        form |= dict.fromkeys(change.to_unset, "0")
        pools = change.present.raw["pools"]
        for pool in pools:
            own = {k: v for k, v in form.items() if len(pools) == 1 or (k in _OF_METADATA) == (pool == pools[0])}
            if pool != pools[-1]:
                own |= {name: "0" for name in change.present.raw["metadata_hints"] if name in form}
                own |= {name: value for name, value in form.items() if name == "pg_autoscale_mode"}
            if "size" in own:
                api.put(self.address(pool), size=own.pop("size"))
                own.setdefault("min_size", str(change.present.values["min_size"]))
            if own:
                api.put(self.address(pool), **own)
        self._add_storage(api, change)

    @staticmethod
    def _add_storage(api: Any, change: Any) -> None:
        """As $add_storage in Pool.pm."""
        name = change.key
        if not change.to_set.get("add_storages") or ClusterView(api).storages.get(name).type == "rbd":
            return
        coded = "erasure-coding" in change.to_set or (change.present and "erasure_coding" in change.present.values)
        pools = {"pool": f"{name}-metadata", "data-pool": f"{name}-data"} if coded else {"pool": name}
        api.post("/storage", storage=name, type="rbd", content="images,rootdir", krbd=False, **pools)

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        row = change.present.raw
        for storage in row["storages"] if row["half"] else ():
            # without the metadata, Proxmox cannot list the images of the storage
            api.delete(f"/storage/{storage}")
        # the first pool has the images that storages list: Proxmox refuses while there are any
        for number, pool in enumerate(row["pools"]):
            api.delete(self.address(pool), **({"remove_storages": True} if number == 0 else {}))
