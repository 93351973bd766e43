"""A Ceph whose answers have what no release has yet. It records writes, and does not carry them out."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import Ceph
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.common import CephModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient, run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import (
    contract,
    test_ceph_config,
    test_ceph_crush_rule,
    test_ceph_fs,
    test_ceph_pool,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.ceph_tables import NODE, task
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.newer_proxmox import VALUE, WORD
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_ceph_rgw_tables import DAEMONS, KEYS, Gateway
from contracts.ceph_table import require_listed

Row = dict[str, Any]
Way = Callable[[Row], object]
NO_QUOTA = {"enabled": False, "check_on_raw": False, "max_size": -1, "max_size_kb": 0, "max_objects": -1}
# As Ceph 19 prints them
USER = {
    **{name: [] for name in ("subusers", "swift_keys", "caps", "placement_tags", "temp_url_keys", "mfa_ids", "tags")},
    **dict.fromkeys(("email", "default_placement", "default_storage_class", "account_id"), ""),
    **{"user_id": "", "display_name": "S3", "suspended": 0, "max_buckets": 1000, "keys": [KEYS], "group_ids": []},
    **{"op_mask": "read, write, delete", "type": "rgw", "path": "/", "create_date": "2026-01-01T00:00:00.000000Z"},
    **{"bucket_quota": NO_QUOTA, "user_quota": NO_QUOTA},
}
BUCKET = {
    **{"tenant": "", "versioning": "off", "placement_rule": "default-placement", "id": "1.1", "num_shards": 11},
    **{"object_lock_enabled": False, "mfa_enabled": False, "owner": "ann", "usage": {}, "bucket_quota": NO_QUOTA},
}
PROFILE = {
    **test_ceph_pool.PROFILE,
    **{"crush-device-class": "", "crush-num-failure-domains": "0", "crush-osds-per-failure-domain": "0"},
    **{"jerasure-per-chunk-alignment": "false", "technique": "reed_sol_van", "w": "8"},
}


class Monitors(Ceph):
    def __init__(self, answers: Mapping[str, Any], writes: list[Any]) -> None:
        super().__init__()
        self.answers, self.writes = answers, writes

    def command(self, prefix: str, /, *, inbuf: bytes = b"", **arguments: Any) -> Any:
        if prefix not in self.answers:
            require_listed(prefix, {name: value for name, value in arguments.items() if value is not None}, None)
            self.writes.append((prefix, arguments))
        return deepcopy(self.answers.get(prefix))


class Site:
    """The monitors, Proxmox's API and radosgw-admin. C(rows): by module and item, what the ways change in place."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        pool, rule, setting = test_ceph_pool.pool, test_ceph_crush_rule.rule, test_ceph_config.row
        self.rows: dict[str, dict[str, Row]] = deepcopy(
            {
                "ceph_pool": {"vm": pool("vm"), "slow": pool("slow"), "ec": test_ceph_pool.DATA},
                "metadata": {"ec": test_ceph_pool.METADATA},
                "profile": {"ec": PROFILE},
                "ceph_crush_rule": {"ssd": rule(4, "ssd", "default~ssd"), "racks": rule(5, "racks", domain="rack")},
                "ceph_fs": {name: {**test_ceph_fs.FS, "name": name} for name in ("cephfs", "archive")},
                "ceph_config": {name: setting("osd", name, "2") for name in ("osd_max_backfills", "osd_max_scrubs")},
                "ceph_flags": {name: {"name": name, "description": "", "value": 1} for name in ("noout", "noscrub")},
                "ceph_rgw_user": {name: deepcopy({**USER, "user_id": name}) for name in ("ann", "bob")},
                "ceph_rgw_bucket": {name: deepcopy({**BUCKET, "bucket": name}) for name in ("logs", "media")},
            }
        )
        self.writes: list[Any] = []
        self.gateway = Gateway(monkeypatch, folder)
        self.gateway.users, self.gateway.buckets = self.rows["ceph_rgw_user"], self.rows["ceph_rgw_bucket"]
        self.ceph = Monitors(self._answers(), self.writes)
        self._monkeypatch = monkeypatch
        monkeypatch.setattr(FakeClient, "node", NODE)
        monkeypatch.setattr(CephModule, "ceph", lambda _self, _module: self.ceph)

    def _answers(self) -> dict[str, Any]:
        rows = {name: list(found.values()) for name, found in self.rows.items()}
        active = test_ceph_fs.dump("up:active")
        maps = [
            {"id": 1, "mdsmap": {**active["filesystems"][0]["mdsmap"], "fs_name": one}} for one in self.rows["ceph_fs"]
        ]
        answers = {
            "osd dump": {"pools": [test_ceph_pool.MGR, *rows["ceph_pool"], *rows["metadata"]]},
            "osd pool ls": [".rgw.root", *self.rows["ceph_pool"]],
            "osd erasure-code-profile get": self.rows["profile"]["ec"],
            "osd crush rule dump": [test_ceph_crush_rule.FIRST, *rows["ceph_crush_rule"]],
            "osd crush rule ls": ["replicated_rule", *self.rows["ceph_crush_rule"]],
            "fs ls": rows["ceph_fs"],
            "fs dump": {**active, "filesystems": maps},
            "config dump": rows["ceph_config"],
            "config help": test_ceph_config.told("osd_max_backfills", "uint"),
            "status": {"servicemap": {"services": {"rgw": {"daemons": DAEMONS}}}},
        }
        for prefix, answer in answers.items():
            require_listed(prefix, {}, answer)
        return answers

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        if method != "GET":
            self.writes.append((method, path, dict(params)))
            return task("done")
        if path.endswith("/status"):
            return {"status": "stopped", "exitstatus": "OK"}
        flags = deepcopy(list(self.rows["ceph_flags"].values()))
        return {"/version": {"version": "9.2.1", "release": "9.2"}, "/storage": [], "/cluster/ceph/flags": flags}[path]

    def renew(self) -> bool:
        return False

    def close(self) -> None:
        pass

    def module(self, name: str, **arguments: Any) -> dict[str, Any]:
        """The result has the C(writes) of this run, too."""
        self.writes.clear()
        self.gateway.calls.clear()
        table = contract.table(name)
        result = run_module(
            self._monkeypatch, lambda connect: CephModule(table, connect).run(), arguments, transport=self
        )
        return {**result, "writes": [*self.writes, *self.gateway.calls]}

    def inventory(self) -> resources.Found:
        return resources.read(Api(FakeClient(self), self.ceph, on_ceph=True), "ceph", resources.Found())


def having(path: str = "", /, **values: Any) -> Way:
    """Return a way that sets these values, by default an unknown key, in the part of a row at a dotted path."""

    def change(row: Any) -> None:
        for key in filter(None, path.split(".")):
            row = row[int(key) if key.isdecimal() else key]
        row.update(values or {WORD: VALUE})

    return change


@dataclass(frozen=True)
class Case:
    """C(ways): by the name of the rows that they change. C(edit): gives an unrelated change for the name of an item."""

    ways: Mapping[str, Sequence[Way]]
    edit: Callable[[str], Row]


CASES = {
    "ceph_pool": Case(
        {
            "ceph_pool": [
                having("options"),
                having(pg_autoscale_mode=WORD),
                having("application_metadata", **{WORD: {}}),
                having(application_metadata={WORD: {}}),
            ],
            "metadata": [having("options")],
            "profile": [having(), having(plugin=WORD), having(**{"crush-root": WORD}), lambda row: row.pop("k")],
        },
        lambda name: {"name": name, "size": 4, "target_size": "1T"},
    ),
    "ceph_crush_rule": Case(
        {"ceph_crush_rule": [having(), having("steps.1"), having("steps.1", op=WORD), having(type=9)]},
        lambda _name: {"name": "hdd", "type": "replicated", "device_class": "hdd"},
    ),
    "ceph_fs": Case({"ceph_fs": [having()]}, lambda name: {"name": name, "data_pools": ["slow"]}),
    "ceph_config": Case(
        {"ceph_config": [having(), having(section=WORD), having(mask=WORD)]},
        lambda name: {"who": "osd", "name": name, "value": 3},
    ),
    "ceph_flags": Case(
        {"ceph_flags": [having(), having(value=WORD), lambda row: row.update(name=f"{row['name']}-{WORD}")]},
        lambda _name: {"name": "noup"},
    ),
    "ceph_rgw_user": Case(
        {
            "ceph_rgw_user": [
                having(),
                having(type=WORD),
                having(suspended=1),
                having(op_mask="read"),
                having(caps=[{"type": "users", "perm": "*"}]),
                having(user_quota={**NO_QUOTA, "enabled": True, WORD: VALUE}),
                having(user_quota={**NO_QUOTA, "enabled": True, "max_objects": 5}),
                having(bucket_quota={**NO_QUOTA, "enabled": True, "max_size": 5}),
            ]
        },
        lambda name: {"name": name, "display_name": "Edited"},
    ),
    "ceph_rgw_bucket": Case(
        {
            "ceph_rgw_bucket": [
                having(versioning=WORD),
                having(placement_rule=WORD),
                having(object_lock_enabled=True),
                having(bucket_quota={**NO_QUOTA, "enabled": True, "max_size": 5}),
            ]
        },
        lambda _name: {"name": "mail", "owner": "bob"},
    ),
}
