"""Replays golden/more-9.2.jsonl: single answers, each in the situation that its note and its neighbors describe."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from typing import Any
from unittest import mock
from urllib.parse import unquote_to_bytes

import backup_rig
import compare
import golden
import pytest
from pbsstandin import dispatch, table
from pvestandin import guests, ha

CALLS = {call.number: call for call in golden.api_calls(golden.shared(), "more-9.2.jsonl")}
TIMES = re.compile(r"\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}|\d{4}-\d\d-\d\dT[\d:]{8}Z")
SERVICES = "ct: 123\n\nvm: 110\n\tcomment web\n\tmax_restart 2\n\nvm: 111\n\tcomment db\n\tmax_restart 2\n"


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[backup_rig.Site]:
    """The cache of the backup server outlasts the test, however slow the machine is."""
    with backup_rig.running(tmp_path_factory.mktemp("more"), 3, acl_cache=3600) as made:
        yield made


def replayed(site: backup_rig.Site, number: int, **params: Any) -> Any:
    call = CALLS[number]
    status, reason, body = site.call(call.method, unquote_to_bytes(call.path), {**call.params, **params})
    assert (status, reason) == (call.status, call.reason), body
    return body


def steady(value: Any, *made: str) -> Any:
    """Of the keys in C(made), only the type counts."""
    if isinstance(value, list):
        return [steady(one, *made) for one in value]
    if isinstance(value, dict):
        return {key: type(one).__name__ if key in made else steady(one, *made) for key, one in value.items()}
    return TIMES.sub("TIME", value) if isinstance(value, str) else value


def test_every_call_has_a_test() -> None:
    assert list(CALLS) == list(range(1, 11))


def test_dns_without_resolv_conf(site: backup_rig.Site) -> None:
    (site.root("pve1") / "etc/resolv.conf").unlink()
    assert replayed(site, 1) == CALLS[1].answer


def test_paths_are_latin_1(site: backup_rig.Site) -> None:
    given = {key: CALLS[3].answer["data"][key] for key in ("comment", "firstname", "keys")}
    site.data("POST", "/access/users", {"userid": "jörg@pve", **given})
    assert [replayed(site, 2), replayed(site, 3)] == [CALLS[2].answer, CALLS[3].answer]


def test_token_on_a_namespace_sees_no_size(site: backup_rig.Site) -> None:
    assert replayed(site, 4) == CALLS[4].answer


def test_backup_on_a_backup_server(site: backup_rig.Site) -> None:
    site.write("nodes/pve1/qemu-server/201.conf", "name: linked\n")
    site.task("POST", "/nodes/pve1/vzdump", {"vmid": 201, "storage": "pbs", "notes-template": "{{guestname}}"})
    made = ("ctime", "encrypted", "size")
    assert steady(replayed(site, 5), *made) == steady(CALLS[5].answer, *made)


def test_restore_over_a_container_numbers_its_volumes_anew(site: backup_rig.Site) -> None:
    site.data("POST", "/storage", {"type": "dir", "storage": "nas", "path": "/mnt/nas", "content": "rootdir"})
    before = "".join(f"{key}: {value}\n" for key, value in CALLS[8].answer["data"].items() if key != "digest")
    site.write("nodes/pve3/lxc/140.conf", before.replace("disk-2", "disk-0").replace("disk-3", "disk-1"))
    site.task("POST", "/nodes/pve3/vzdump", {"vmid": 140, "storage": "pbs"})
    (backup,) = site.data("GET", "/nodes/pve3/storage/pbs/content", {"vmid": 140})
    call, root = CALLS[7], site.root_ticket()
    status, _reason, body = site.call(
        call.method, call.path, {**call.params, "ostemplate": backup["volid"]}, headers=root
    )
    assert (status, compare.differences(call.answer, body)) == (call.status, [])
    assert site.result(body["data"])[0] == call.ended
    assert steady(replayed(site, 8), "digest") == steady(CALLS[8].answer, "digest")


def rounds(site: backup_rig.Site, count: int, *nodes: str) -> None:
    for node in [*(nodes or site.nodes)] * count:
        with mock.patch.dict(os.environ, site.environment(node)):
            ha.turn(node)


def migrate(site: backup_rig.Site, wishes: dict[str, str]) -> None:
    site.write("ha/crm_commands", "".join(f"migrate {sid} {node}\n" for sid, node in wishes.items()))


@pytest.fixture(scope="module")
def managed(site: backup_rig.Site) -> backup_rig.Site:
    """pve1 has been in maintenance, and its guests are back from pve3."""
    site.write("ha/resources.cfg", SERVICES)
    site.write("ha/manager_status", json.dumps({"master_node": "pve2", "node_request": {"pve1": {}}}))
    for node, kind, vmid in (("pve3", "lxc", 123), ("pve3", "qemu", 110), ("pve2", "qemu", 111)):
        site.write(guests.file(node, vmid, kind), "memory: 128\n")
    for node in site.nodes:
        (site.root(node) / "run/pve-ha-crm.pid").write_text(str(os.getpid()))
    rounds(site, 2)
    migrate(site, {"ct:123": "pve1", "vm:110": "pve1"})
    rounds(site, 7)
    return site


def test_ha_status(managed: backup_rig.Site) -> None:
    assert steady(replayed(managed, 6), "timestamp") == steady(CALLS[6].answer, "timestamp")


def test_ha_stays_in_migrate_after_the_configuration_has_moved(managed: backup_rig.Site) -> None:
    migrate(managed, {"vm:111": "pve3"})
    rounds(managed, 2, "pve2")
    assert (managed.pve / guests.file("pve3", 111)).exists()
    answered, recorded = replayed(managed, 9)["data"], CALLS[9].answer["data"]
    # Results are kept by a random uid until others replace them. The stand-in only has those of settled services.
    for data in (answered, recorded):
        results = data["lrm_status"]["pve1"]["results"]
        data["pve1"] = {one["sid"]: one for one in results.values()}
    made = ("timestamp", "uid", "results")
    assert steady(answered, *made) == steady(recorded, *made)


def test_new_permission_takes_effect_late(site: backup_rig.Site) -> None:
    def on_server(method: str, path: str, params: dict[str, str]) -> Any:
        with mock.patch.dict(os.environ, site.on_server()):
            answer = dispatch.answer(method, path, lambda: "root@pam", lambda: (params, False))[0]
        assert answer.status == 200, answer
        return answer.data

    table.load()
    on_server("POST", "/admin/datastore/store1/namespace", {"name": "second"})
    on_server("POST", "/access/users", {"userid": "second@pbs"})
    token = on_server("POST", "/access/users/second@pbs/token/pve", {})
    # any call fills the cache
    site.data("GET", "/nodes/pve1/storage/pbs/content")
    for who in ("second@pbs", token["tokenid"]):
        on_server("PUT", "/access/acl", {"path": "/datastore/store1/second", "role": "DatastoreBackup", "auth-id": who})
    first = site.data("GET", "/storage/pbs")
    more = {key: first[key] for key in ("server", "port", "fingerprint")}
    more |= {"username": token["tokenid"], "password": token["value"]}
    replayed(site, 10, **more)
    # a change of any user empties it
    on_server("POST", "/access/users", {"userid": "third@pbs"})
    site.data("POST", "/storage", {**CALLS[10].params, **more})
