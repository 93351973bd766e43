# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of the storage module against Proxmox's official schema and against its own documentation."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Field
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.plugins.modules import storage
from pve_rehearsal.standin import apidoc

RELEASES = {"8.4": (8, 4), "9.2": (9, 2), "9.3": (9, 3)}
# a value of each field as a user would write it; where the type matters, by type
SAMPLES: dict[str, Any] = {
    "content": None,
    "nodes": ["pve1", "pve2"],
    "path": "/srv/x",
    "server": "10.0.0.9",
    "server2": "h2",
    "volume": "v",
    "export": "/e",
    "share": "s",
    "subdir": "/sub",
    "options": "vers=4.2",
    "domain": "d",
    "username": "u",
    "password": "p",
    "portal": "10.0.0.7:3260",
    "target": "iqn.x",
    "vgname": "vg0",
    "thinpool": "tp0",
    "base": "san:0.0.0.x",
    "saferemove_throughput": "10485760",
    "pool": "p0",
    "data-pool": "d0",
    "namespace": "n",
    "monhost": ["10.0.0.1", "10.0.0.2"],
    "keyring": "[client.x]\n\tkey = y\n",
    "fs-name": "cephfs",
    "blocksize": "16k",
    "mountpoint": "/tank",
    "iscsiprovider": "LIO",
    "comstar_tg": "t",
    "comstar_hg": "h",
    "lio_tpg": "tpg1",
    "zfs-base-path": "/dev/zvol",
    "datastore": "ds",
    "fingerprint": "ab:" * 31 + "ab",
    "port": 8007,
    "encryption-key": "autogen",
    "master-pubkey": "QUJD",
    "max-protected-backups": -1,
    "maxfiles": 3,
    "prune-backups": {"keep_last": 1},
    "content-dirs": {"iso": "a"},
    "bwlimit": {"move": 1},
    "is_mountpoint": True,
    "on-volume-remove": {"discard": True},
    "subsysnqn": "nqn.2026-01.org.example:a",
    "portals": ["192.0.2.30"],
    "fast-io-fail-tmo": 5,
}
TYPES = {"boolean": "bool", "integer": "int"}


def schema(release: str) -> dict[str, Any]:
    return apidoc.paths("pve", release if release == "9.3" else RELEASES[release][0])


def sample(one: Field) -> Any:
    value = SAMPLES.get(one.name)
    if value is None:
        value = one.choices[0] if one.choices else True
    return value


def cases(changeable: bool) -> list[Any]:
    return [
        pytest.param(release, label, name, id=f"{release}-{label}-{name}")
        for release, version in RELEASES.items()
        for label, variant in Storage.variants.items()
        if variant.known_in(version)
        for name in variant.names
        # maxfiles is translated and never sent
        if Storage.field(name).known_in(version)
        and name != "maxfiles"
        and not (changeable and (name in variant.fixed.split() or version >= variant.fixed_since.get(name, (99,))))
    ]


def check(params: dict[str, Any], name: str, text: str) -> None:
    assert name in params, f"the schema has no {name}"
    rule = params[name]
    assert isinstance(text, str)
    if rule.get("enum"):
        assert text in [str(one) for one in rule["enum"]]
    if rule["type"] == "boolean":
        assert text in ("0", "1")
    if rule["type"] == "integer":
        assert str(int(text)) == text


@pytest.mark.parametrize(("release", "label", "name"), cases(changeable=False))
def test_post(release: str, label: str, name: str) -> None:
    params = schema(release)["/storage"]["POST"]["params"]
    one = Storage.field(name)
    allowed = Storage.variants[label].choices.get(name) or one.choices or [sample(one)]
    check(params, "type", label)
    assert label in params[name].get("instance-types", [label])
    for value in allowed:
        check(params, name, one.kind.write(one.read([value] if name == "content" else value)))


@pytest.mark.parametrize(("release", "label", "name"), cases(changeable=True))
def test_put(release: str, label: str, name: str) -> None:
    operation = schema(release)["/storage/{storage}"]["PUT"]
    one = Storage.field(name)
    check(operation["params"], name, one.kind.write(one.read(sample(one))) if name != "content" else "none")
    assert label in operation["params"][name].get("instance-types", [label])
    assert {"delete", "digest"} <= set(operation["params"])


@pytest.mark.parametrize("release", RELEASES)
def test_every_type_and_parameter_of_the_schema_is_in_the_table(release: str) -> None:
    params = schema(release)["/storage"]["POST"]["params"]
    version = RELEASES[release]
    assert {label for label, variant in Storage.variants.items() if variant.known_in(version)} == set(
        params["type"]["enum"]
    )
    # no plugin takes authsupported any more, though RBD still declares it
    assert set(params) - {"storage", "type", "authsupported"} <= {one.name for one in Storage.fields}


@pytest.mark.parametrize("release", RELEASES)
def test_calls_exist(release: str) -> None:
    paths = schema(release)
    assert {"GET", "POST"} <= set(paths[Storage.path])
    assert {"PUT", "DELETE"} <= set(paths[f"{Storage.path}/{{storage}}"])
    assert "GET" in paths["/nodes"]
    assert "GET" in paths["/version"]


@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize("one", Storage.fields, ids=lambda one: one.name)
def test_options_have_the_schemas_types(release: str, one: Field) -> None:
    rule = schema(release)["/storage"]["POST"]["params"].get(one.name)
    if not one.known_in(RELEASES[release]):
        # both releases' schemas were taken from their last packages
        assert rule is None
        return
    assert rule is not None
    if rule["type"] in TYPES:
        assert one.kind.option["type"] == TYPES[rule["type"]]
    if rule.get("enum"):
        assert sorted(map(str, one.choices)) == sorted(map(str, rule["enum"]))
    if "minimum" in rule and one.limits:
        assert one.limits[0] == int(rule["minimum"])


def test_every_option_is_documented_once() -> None:
    options = yaml.safe_load(storage.DOCUMENTATION)["options"]["config"]["suboptions"]
    spec = Storage().spec()
    assert set(options) == set(spec)
    for name, rules in spec.items():
        assert options[name]["type"] == rules["type"]
        assert options[name].get("choices", []) == list(rules.get("choices", []))


def test_examples_are_in_the_table() -> None:
    for task in yaml.safe_load(storage.EXAMPLES):
        for item in task["baremetal.proxmox.storage"].get("config", []):
            assert set(item) <= set(Storage().spec())


def test_secrets_are_marked_so_that_ansible_hides_them() -> None:
    secret = {"password", "keyring", "encryption_key", "master_pubkey"}
    assert {name for name, rules in Storage().spec().items() if rules.get("no_log")} == secret
