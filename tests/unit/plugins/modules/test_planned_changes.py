# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Steps of several modules in check mode, against the stand-in: in their order, and nothing is written."""

from __future__ import annotations

import os
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import repositories
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import INTERRUPTS, Change, Declared
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.modules import node_network
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

REPOSITORY = {
    "config": [
        {
            "name": "proxmox",
            "uri": "http://x",
            "suite": "trixie",
            "components": ["a"],
            "signed_by": "/missing/keyring.gpg",
            "keyring_url": "http://x/keyring.gpg",
        }
    ]
}


@pytest.fixture
def api(tmp_path: Path, monkeypatch: Any) -> StandIn:
    monkeypatch.setattr(repositories, "ETC_APT", str(tmp_path / "apt"))
    (tmp_path / "apt/sources.list.d").mkdir(parents=True)
    return StandIn(tmp_path / "node", monkeypatch, "9.2")


def compared(api: StandIn, monkeypatch: Any, *steps: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    real = batch.runners

    def start(connect: Any) -> None:
        def connected(*names: Any) -> Any:
            found = real(*names)
            for one in found.values():
                one.connect = connect
            return found

        monkeypatch.setattr(batch, "runners", connected)
        planned_changes.main()

    return api.run(start, steps=list(steps), host="pve1", **arguments)


def planned(api: StandIn, monkeypatch: Any, *steps: dict[str, Any], **arguments: Any) -> list[tuple[str, str, str]]:
    result = compared(api, monkeypatch, *steps, **arguments)
    assert api.writes == []
    assert result["changed"] is False
    assert {one["host"] for one in result["planned"]} <= {"pve1"}
    return [(one["step"], one["kind"], " ".join([one["change"], *one["effects"]])) for one in result["planned"]]


def test_mount_point_outside_of_backups_is_a_note(api: StandIn, monkeypatch: Any) -> None:
    api.write("nodes/pve1/lxc/120.conf", "hostname: files\nmp0: local:120/vm-120-disk-1.raw,mp=/srv,size=1G\n")
    ((_step, kind, text),) = planned(
        api, monkeypatch, {"step": "guest", "modules": {"container": {"config": [{"vmid": 120}]}}}
    )
    assert (kind, text.partition(".")[0]) == ("unknown", "Backups of container 120 files leave out mp0 (/srv)")


def test_all_steps_in_their_order(api: StandIn, monkeypatch: Any) -> None:
    group = {"config": [{"groupid": "ops"}]}
    reboot = {"change": "reboot into the Proxmox kernel", "effects": ["interrupts"]}
    steps = [
        {"step": "host", "modules": {"apt_repositories": REPOSITORY}, "work": [reboot]},
        {"step": "access", "modules": {"group": group}, "problems": ["no way"], "unknown": ["a mount"]},
        # the same module again, as another role would run it
        {"step": "backup", "modules": {"group": group}},
    ]
    file = f"{repositories.ETC_APT}/sources.list.d/proxmox.sources"
    assert planned(api, monkeypatch, *steps) == [
        ("host", "change", "reboot into the Proxmox kernel interrupts"),
        ("host", "change", "change /missing/keyring.gpg"),
        ("host", "change", f"change {file}"),
        ("access", "problem", "no way"),
        ("access", "change", "create group ops"),
        ("access", "unknown", "a mount"),
        ("backup", "change", "create group ops"),
    ]
    assert not os.path.exists(file)


def test_a_problem_names_the_kind_of_its_item(api, monkeypatch):
    def refuse(_module):
        raise planned_changes.errors.InputError("config[scratch]: not mounted")

    operation = SimpleNamespace(spec={}, api=False, converge=refuse)
    monkeypatch.setattr(planned_changes.operations, "named", lambda _name: operation)
    step = {"step": "storage", "modules": {"node_storage": {}}}
    assert planned(api, monkeypatch, step) == [("storage", "problem", "storage[scratch]: not mounted")]


def test_what_destroys_is_marked(api: StandIn, monkeypatch: Any) -> None:
    api.pve.joinpath("user.cfg").write_text("user:bob@pve:1:0::::::\n")
    steps = [{"step": "access", "modules": {"user": {"config": [{"userid": "bob@pve"}], "state": "deleted"}}}]
    assert planned(api, monkeypatch, *steps) == [("access", "change", "delete user bob@pve destroys")]


@pytest.mark.parametrize(("new", "effects"), [(False, " moves data"), (True, "")])
def test_new_osds_move_data_in_an_existing_cluster(api: StandIn, monkeypatch: Any, new: bool, effects: str) -> None:
    step = {"step": "ceph", "work": [{"change": "create OSD on /dev/sdb", "effects": ["moves data"]}], "new": new}
    assert planned(api, monkeypatch, step) == [("ceph", "change", f"create OSD on /dev/sdb{effects}")]


def test_without_its_services_only_files_are_compared(api: StandIn, monkeypatch: Any) -> None:
    """The API would not answer, and the comparison would wait for it."""
    modules = {"node_network": {"config": []}, "group": {"config": [{"groupid": "ops"}]}}
    changed = Declared({"changed": True}, Change("change", "the network", (INTERRUPTS,)))
    monkeypatch.setattr(node_network, "converge", lambda _module: changed)
    assert planned(api, monkeypatch, {"step": "all", "modules": modules}, stopped=["pveproxy"]) == [
        ("all", "change", "change the network interrupts"),
        ("all", "unknown", "what the API manages, because pveproxy does not run"),
    ]


GUEST = {
    "vmid": 120,
    "hostname": "app",
    "ostemplate": "local:vztmpl/a.tar.zst",
    "rootfs": {"storage": "thin", "size": "8G"},
}


@pytest.mark.parametrize("created", [False, True])
def test_a_missing_storage_is_a_problem_with_the_storages_that_would_do(api, monkeypatch, created):
    api.write(
        "storage.cfg", "dir: local\n\tpath /var/lib/vz\n\tcontent vztmpl\n\ndir: data\n\tpath /srv\n\tcontent rootdir\n"
    )
    storages = [{"storage": "thin", "type": "dir", "path": "/thin", "content": ["rootdir"]}] * created
    lines = planned(
        api,
        monkeypatch,
        {"step": "all", "modules": {"storage": {"config": storages}, "container": {"config": [GUEST]}}},
    )
    storage = "container[120].rootfs.storage: no storage `thin`. Storages that take containers: data"
    image = "container[120].ostemplate: no volume `local:vztmpl/a.tar.zst` on pve1"
    assert [text for _step, kind, text in lines if kind == "problem"] == [*[storage] * (not created), image]
    assert ("all", "change", "create container 120") in lines


def test_a_missing_storage_is_a_problem_before_the_installation(api, monkeypatch):
    monkeypatch.setattr(Client, "installed", False, raising=False)
    lines = planned(api, monkeypatch, {"step": "all", "modules": {"container": {"config": [GUEST]}}})
    assert (
        "all",
        "problem",
        "container[120].rootfs.storage: no storage `thin`. Storages that take containers: local",
    ) in lines


def test_a_node_that_joins_in_this_run_is_not_missing(api, monkeypatch):
    storage = {"storage": "fast", "type": "dir", "path": "/srv/fast", "nodes": ["pve8", "pve9"]}
    step = {"step": "storage", "modules": {"storage": {"config": [storage]}}}
    warnings = compared(api, monkeypatch, step, joining=["pve8"])["warnings"]
    assert ["no node `pve9`" in text and "no node `pve8`" not in text for text in warnings] == [True]


def test_a_missing_group_is_a_problem(api, monkeypatch):
    step = {"step": "access", "modules": {"user": {"config": [{"userid": "ann@pve", "groups": ["ops"]}]}}}
    assert planned(api, monkeypatch, step)[-1] == ("access", "problem", "user[ann@pve].groups: no group `ops`")


@pytest.mark.parametrize("returned", [True, False])
def test_warnings_are_shown_or_returned_without_secrets(api: StandIn, monkeypatch: Any, returned: bool) -> None:
    def converge(_self: Any, module: Any) -> dict[str, Any]:
        module.warn(f"{module.params['key']} is not active")
        return {"changed": False}

    monkeypatch.setattr(type(planned_changes.operations.named("subscription")), "converge", converge)
    steps = [{"step": "host", "modules": {"subscription": {"key": "pve2c-0123456789"}}}]
    result = api.run(lambda _connect: planned_changes.main(), steps=steps, return_warnings=returned)
    (text,) = result["warned" if returned else "warnings"]
    assert text.endswith(" is not active")
    assert not result.get("warnings" if returned else "warned")
    assert "0123456789" not in str(result)
