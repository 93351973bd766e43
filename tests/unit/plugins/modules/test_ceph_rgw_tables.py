# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users and buckets of the object gateways: the calls of radosgw-admin, and S3 for a new bucket."""

from __future__ import annotations

import errno
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources import rgw
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.rgw import S3Bucket, S3User
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Resource
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Command, Output
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.ceph_tables import World

KEYS = {"user": "backup", "access_key": "AK", "secret_key": "not-for-logs"}
FILE = "/etc/pve/priv/s3-backup"
DAEMONS = {
    str(number): {
        "addr": f"10.97.0.1{number}:0/77",
        "metadata": {
            "id": f"pve{number}",
            "hostname": f"pve{number}",
            "frontend_config#0": "beast ssl_port=7480 x=y",
        },
    }
    for number in (1, 2)
}


class Gateway:
    """Keeps users and buckets as radosgw-admin tells them. C(calls): what has changed something."""

    def __init__(self, monkeypatch: Any, folder: Path) -> None:
        self.users: dict[str, dict[str, Any]] = {}
        self.buckets: dict[str, dict[str, Any]] = {}
        # All users have the same keys. A new bucket belongs to this one
        self.newest = ""
        self.calls: list[str] = []
        self.pools = [".mgr", ".rgw.root"]
        self.files = folder
        self.dead: set[str] = set()
        monkeypatch.setattr(rgw.Cli, "run", self.run)
        monkeypatch.setattr(rgw, "_put", self.put)
        monkeypatch.setattr(
            rgw, "_content", lambda file: self.file(file).read_text() if self.file(file).exists() else None
        )
        monkeypatch.setattr(rgw, "write", self.write)

    def file(self, path: str) -> Path:
        return self.files / path.rpartition("/")[2]

    def write(self, path: str, text: str, mode: int) -> None:
        assert mode == 0o600
        self.file(path).write_text(text)

    def run(self, command: Command, *, words: list[str], timeout: float) -> Output:
        argv = command.argv({"words": words})
        assert argv[:3] == ["radosgw-admin", "--conf", "/etc/pve/ceph.conf"]
        what, verb, *rest = argv[3:-1]
        given = dict(word[2:].split("=", 1) for word in rest)
        if verb not in ("list", "info", "stats"):
            self.calls.append(" ".join(argv[3:-1]))
        try:
            return Output(argv, 0, json.dumps(getattr(self, f"{what}_{verb}")(given)))
        except OSError as refusal:
            raise CliError(argv, refusal.errno, "", refusal.strerror) from None

    def user_list(self, _given: Mapping[str, str]) -> list[str]:
        return list(self.users)

    def user_info(self, given: Mapping[str, str]) -> dict[str, Any]:
        if given["uid"] not in self.users:
            raise OSError(errno.EINVAL, "could not fetch user info: no user info saved")
        return self.users[given["uid"]]

    def user_create(self, given: Mapping[str, str]) -> None:
        quota = {"enabled": False, "max_size": -1}
        self.users[given["uid"]] = {"display_name": given["display-name"], "keys": [KEYS], "user_quota": quota}
        self.newest = given["uid"]

    def user_modify(self, given: Mapping[str, str]) -> None:
        self.users[given["uid"]]["display_name"] = given["display-name"]

    def user_rm(self, given: Mapping[str, str]) -> None:
        if any(bucket["owner"] == given["uid"] for bucket in self.buckets.values()):
            raise OSError(errno.EEXIST, "must specify purge data to remove user with buckets")
        del self.users[given["uid"]]

    def quota_set(self, given: Mapping[str, str]) -> None:
        self.users[given["uid"]]["user_quota"]["max_size"] = int(given["max-size"].replace("G", "")) * 2**30

    def quota_enable(self, given: Mapping[str, str]) -> None:
        self.users[given["uid"]]["user_quota"]["enabled"] = True

    def quota_disable(self, given: Mapping[str, str]) -> None:
        self.users[given["uid"]]["user_quota"]["enabled"] = False

    def bucket_stats(self, _given: Mapping[str, str]) -> list[dict[str, Any]]:
        return list(self.buckets.values())

    def bucket_rm(self, given: Mapping[str, str]) -> None:
        """Its exit code is 0 also when it keeps the bucket."""
        if not self.buckets[given["bucket"]]["usage"]:
            del self.buckets[given["bucket"]]

    def put(self, host: str, port: int, bucket: str, keys: Mapping[str, str]) -> str | None:
        self.calls.append(f"PUT {host}:{port}/{bucket} {keys['access_key']}")
        if host in self.dead:
            return "timed out"
        self.buckets[bucket] = {"bucket": bucket, "owner": self.newest, "usage": {}}
        return None


@pytest.fixture
def gateway(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Gateway:
    return Gateway(monkeypatch, tmp_path)


def run(gateway: Gateway, monkeypatch: Any, resource: type[Resource], *items: Any, **options: Any) -> dict[str, Any]:
    answers = {"osd pool ls": gateway.pools, "status": {"servicemap": {"services": {"rgw": {"daemons": DAEMONS}}}}}
    gateway.calls = []
    result = World(resource, answers).run(monkeypatch, config=list(items), **options)
    assert "not-for-logs" not in str(result)
    return result


def test_a_user_and_its_keys(gateway: Gateway, monkeypatch: Any) -> None:
    user = {"name": "backup", "quota": "2G", "secret_file": FILE}
    assert run(gateway, monkeypatch, S3User, user, check=True)["changed"] is True
    assert gateway.calls == []
    run(gateway, monkeypatch, S3User, user)
    assert gateway.calls == [
        "user create --uid=backup --display-name=backup",
        "quota set --quota-scope=user --uid=backup --max-size=2G",
        "quota enable --quota-scope=user --uid=backup",
    ]
    keys = "[default]\naws_access_key_id = AK\naws_secret_access_key = not-for-logs\n"
    assert gateway.file(FILE).read_text() == keys
    assert run(gateway, monkeypatch, S3User, user)["changed"] is False
    # a file that is gone or out of date
    gateway.file(FILE).write_text("old")
    assert run(gateway, monkeypatch, S3User, user)["changes"] == [
        {"action": "update", "item": "backup", "set": ["secret_file"]}
    ]
    assert (gateway.calls, gateway.file(FILE).read_text()) == ([], keys)


@pytest.mark.usefixtures("both_removals")
def test_a_user_changes_and_goes(gateway: Gateway, monkeypatch: Any) -> None:
    run(gateway, monkeypatch, S3User, {"name": "backup", "quota": "2G"})
    run(gateway, monkeypatch, S3User, {"name": "backup", "display_name": "Backups", "quota": None})
    assert gateway.calls == [
        "user modify --uid=backup --display-name=Backups",
        "quota disable --quota-scope=user --uid=backup",
    ]
    run(gateway, monkeypatch, S3User, {"name": "backup"}, state="deleted")
    assert gateway.calls == ["user rm --uid=backup"]


@pytest.mark.usefixtures("both_removals")
def test_a_bucket_through_the_gateway_that_works(gateway: Gateway, monkeypatch: Any) -> None:
    run(gateway, monkeypatch, S3User, {"name": "backup"})
    gateway.dead = {"10.97.0.11"}
    bucket = {"name": "pbs", "owner": "backup"}
    run(gateway, monkeypatch, S3Bucket, bucket)
    assert gateway.calls == ["PUT 10.97.0.11:7480/pbs AK", "PUT 10.97.0.12:7480/pbs AK"]
    assert run(gateway, monkeypatch, S3Bucket, bucket)["changed"] is False
    gateway.dead = {"10.97.0.11", "10.97.0.12"}
    refused = run(gateway, monkeypatch, S3Bucket, {"name": "more", "owner": "backup"})
    assert refused["msg"].startswith(
        "S3 bucket 'more': no object gateway has created it (10.97.0.11: timed out; 10.97.0.12: timed out)"
    )
    gateway.buckets["pbs"]["usage"] = {"rgw.main": {"num_objects": 3}}
    kept = run(gateway, monkeypatch, S3Bucket, {"name": "pbs"}, state="deleted")
    assert "config[pbs]: cannot be removed: it contains 3 objects" in kept["msg"]
    gateway.buckets["pbs"]["usage"] = {}
    run(gateway, monkeypatch, S3Bucket, {"name": "pbs"}, state="deleted")
    assert gateway.calls == ["bucket rm --bucket=pbs"]


def test_without_a_gateway_nothing_is_asked(gateway: Gateway, monkeypatch: Any) -> None:
    """radosgw-admin would create pools."""
    gateway.pools, gateway.run = [".mgr"], lambda *_a, **_o: pytest.fail("radosgw-admin")  # type: ignore[method-assign]
    monkeypatch.setattr(rgw.Cli, "run", gateway.run)
    refused = run(gateway, monkeypatch, S3User, {"name": "backup"})
    assert "there is no object gateway. Create one first (module ceph_rgw)" in refused["msg"]
    assert run(gateway, monkeypatch, S3User, state="gathered")["gathered"] == []
