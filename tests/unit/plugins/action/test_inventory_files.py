# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A first inventory on the controller: with the connection of this run, and never among other files."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template
from ansible_collections.baremetal.proxmox.plugins.action import inventory_files
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.preflight import racks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_inventory_files import machine

HOSTVARS: dict[str, Any] = {
    "10.99.0.11": {"facts": {"facts": racks.facts(1)}, "ansible_port": 2222},
    "10.99.0.12": {"facts": {"facts": racks.facts(2)}},
}


def run(
    monkeypatch: pytest.MonkeyPatch, directory: Path, hostvars: dict[str, Any], *, check: bool = False
) -> dict[str, Any]:
    arguments = {"directory": str(directory), "groups": {"pve": list(hostvars)}, "found": "facts", "keep": []}
    monkeypatch.setattr(ActionBase, "run", lambda *_arguments, **_options: {})
    monkeypatch.setattr(
        ActionBase, "validate_argument_spec", lambda *_arguments: (None, arguments | {"overwrite": True, "new": True})
    )
    action = object.__new__(inventory_files.ActionModule)
    action._play_context = SimpleNamespace(remote_user=trust_as_template("admin"))
    action._task = SimpleNamespace(check_mode=check)
    return action.run(None, {"hostvars": hostvars})


def test_written_once(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    directory = tmp_path / "mine"
    assert run(monkeypatch, directory, HOSTVARS, check=True)["changed"]
    assert not directory.exists()
    assert run(monkeypatch, directory, HOSTVARS)["files"] == ["hosts.yml", "group_vars/pve.yml"]
    hosts = yaml.safe_load((directory / "hosts.yml").read_text())["all"]["children"]["pve"]["hosts"]
    assert [one.get("ansible_port") for one in hosts.values()] == [2222, None]
    assert yaml.safe_load((directory / "group_vars/pve.yml").read_text())["ansible_user"] == "admin"
    assert not run(monkeypatch, directory, HOSTVARS)["changed"]


def test_never_among_other_files(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "hosts.ini").write_text("[pve]\n")
    with pytest.raises(AnsibleActionFail, match=r"already has another inventory \(hosts.ini\). Nothing was written"):
        run(monkeypatch, tmp_path, HOSTVARS)
    assert [path.name for path in tmp_path.iterdir()] == ["hosts.ini"]


def test_a_host_that_cannot_be_read(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    silent = {**HOSTVARS, "10.99.0.13": {"facts": {"unreachable": True, "msg": "Connection refused"}}}
    with pytest.raises(AnsibleActionFail, match=r"10\.99\.0\.13: cannot be read: Connection refused"):
        run(monkeypatch, tmp_path / "mine", silent)


def gather(monkeypatch: pytest.MonkeyPatch, directory: Path, answering: list[str]) -> dict[str, Any]:
    names = ["pve1", "pve2"]
    arguments = {"directory": str(directory), "groups": {"pve": names}, "found": "found", "keep": []}
    monkeypatch.setattr(ActionBase, "run", lambda *_arguments, **_options: {})
    monkeypatch.setattr(
        ActionBase, "validate_argument_spec", lambda *_arguments: (None, arguments | {"overwrite": True, "new": False})
    )
    monkeypatch.setattr(inventory_files.gathered, "make_valid", lambda *_arguments: [])
    action = object.__new__(inventory_files.ActionModule)
    action._task, action._loader = SimpleNamespace(check_mode=False), None
    hostvars = {name: {"found": {"inventory": machine(name).found}} if name in answering else {} for name in names}
    return action.run(None, {"hostvars": hostvars, "ansible_play_hosts": answering, "ansible_play_hosts_all": names})


def test_a_host_that_is_off_is_left_out(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    assert gather(monkeypatch, tmp_path, ["pve2"])["notes"] == ["pve1: not in the inventory, because it cannot be read"]
    assert list(yaml.safe_load((tmp_path / "hosts.yml").read_text())["all"]["children"]["pve"]["hosts"]) == ["pve2"]


def test_secret_in_a_kept_url_is_neither_copied_nor_shown() -> None:
    urls = {"pve_host_keyring_url": "https://me:canary@mirror.invalid/key", "pbs_server_keyring_url": "https://a/key"}
    variables = {"found": {"inventory": machine("pve1").found}, **urls}
    found = inventory_files._machine("pve1", variables, {"found": "found", "keep": list(urls)})
    assert list(found.kept) == ["pbs_server_keyring_url"]
    assert found.found["notes"][-1]["text"].startswith("pve_host_keyring_url: ")
    before = "- url: https://chat.invalid/canary\n  header:\n    X-Key: canary\n- header: {Room: canary}\n"
    assert "canary" not in str(inventory_files._diff(Path("pve.yml"), before, ""))


def test_an_existing_inventory_does_not_lose_it(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    gather(monkeypatch, tmp_path, ["pve1", "pve2"])
    with pytest.raises(AnsibleActionFail, match="would lose pve1"):
        gather(monkeypatch, tmp_path, ["pve2"])
    assert "pve1" in (tmp_path / "hosts.yml").read_text()


def test_not_into_the_installed_collection(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    with pytest.raises(AnsibleActionFail, match="inside the installed collection"):
        run(monkeypatch, tmp_path / "ansible_collections/baremetal/proxmox/inventories/mine", HOSTVARS)
    assert list(tmp_path.iterdir()) == []
