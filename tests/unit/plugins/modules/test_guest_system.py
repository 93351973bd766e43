# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module guest_system, in a guest whose commands are listed."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.host import guest_system, keepalived
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.modules import guest_system as module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_packages import APT, DPKG, UPDATE, query

SHOW = "systemctl show --property=Id,Names,LoadState,ActiveState,UnitFileState -- keepalived.service"
REFRESH = [Call("systemctl daemon-reload"), Call("systemctl reload-or-restart keepalived")]
ACTIVE = "Id=keepalived.service\nLoadState=loaded\nActiveState=active\nUnitFileState=enabled\n"
# that of FakeCli
OWN = "10.98.0.12"
OTHER = "10.98.0.13"
SHARED = "10.98.0.100"
PAIR = {"address": SHARED, "guests": [OTHER, OWN]}


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    """The other guest has the shared address, and no SSH server."""
    found = Machine(tmp_path, FakeCli())
    monkeypatch.setattr(guest_system, "Machine", lambda: found)
    monkeypatch.setattr(guest_system, "require_root", lambda: None)
    monkeypatch.setattr(keepalived, "UNDECIDED", 0)

    def refused(address: tuple[str, int], timeout: int) -> Any:
        assert (address, timeout) == ((SHARED, 2222), 2)
        raise ConnectionRefusedError

    monkeypatch.setattr(socket, "create_connection", refused)
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/os-release").write_text('PRETTY_NAME="Debian"\nID=debian\n')
    (tmp_path / "usr/share/zoneinfo/Europe").mkdir(parents=True)
    (tmp_path / "usr/share/zoneinfo/Europe/Vienna").write_text("")
    return found


def run(machine: Machine, monkeypatch: Any, *calls: Call, **arguments: Any) -> dict[str, Any]:
    """The result, once exactly these commands have run."""
    assert isinstance(machine.cli, FakeCli)
    machine.cli.expected = list(calls)
    result = run_module(monkeypatch, lambda _connect: module.main(), arguments)
    assert machine.cli.expected == []
    return result


def test_a_shared_address(machine: Machine, monkeypatch: Any) -> None:
    given = {"packages": ["jq"], "timezone": "Europe/Vienna", "pairs": [PAIR], "port": 2222}
    names = "jq tzdata keepalived"
    checked = [query(names, "tzdata"), Call(SHOW, stdout="ActiveState=inactive\nLoadState=not-found\n")]
    predicted = run(machine, monkeypatch, *checked, _ansible_check_mode=True, **given)
    assert sorted(path.name for path in machine.path("/etc").iterdir()) == ["os-release"]
    calls = [
        Call(DPKG),
        query(names, "tzdata"),
        Call(UPDATE),
        Call("apt-mark manual tzdata"),
        Call(f"{APT} install jq keepalived", stdout="0 upgraded, 2 newly installed, 0 to remove and 0 not upgraded.\n"),
        Call(SHOW, stdout=ACTIVE.replace("active", "failed")),
        *REFRESH,
        Call("systemctl enable --now keepalived"),
    ]
    made = run(machine, monkeypatch, *calls, **given)
    assert made == predicted
    assert (made["changed"], made["installed"], made["shared"]) == (True, ["jq", "keepalived"], [])
    network = "/etc/systemd/system/keepalived.service.d/network.conf"
    assert made["files"] == ["/etc/localtime", keepalived.CONF, network]
    text = machine.read(keepalived.CONF) or ""
    assert "virtual_router_id 100\n    priority 150\n" in text
    assert "interface eth0\n" in text
    assert f"unicast_peer {{\n        {OTHER}\n    }}" in text
    again = run(machine, monkeypatch, Call(DPKG), query(names, *names.split()), Call(SHOW, stdout=ACTIVE), **given)
    assert (again["changed"], again["shared"]) == (False, [])


def test_an_address_that_this_guest_has(machine: Machine, monkeypatch: Any) -> None:
    calls = [Call(DPKG), query("keepalived", "keepalived"), Call(SHOW, stdout=ACTIVE)]
    result = run(machine, monkeypatch, *calls, *REFRESH, pairs=[{"address": OWN, "guests": [OWN]}])
    assert result["shared"] == [OWN]


def test_an_address_that_does_not_answer(machine: Machine, monkeypatch: Any) -> None:
    def unreachable(*_words: Any, **_options: Any) -> Any:
        raise OSError

    monkeypatch.setattr(socket, "create_connection", unreachable)
    monkeypatch.setattr(keepalived, "SECONDS", 0)
    calls = [Call(DPKG), query("keepalived", "keepalived"), Call(SHOW, stdout=ACTIVE)]
    result = run(machine, monkeypatch, *calls, *REFRESH, pairs=[PAIR])
    assert result["msg"].startswith(f"waited 0 s for {SHARED} to answer")


def test_a_template(machine: Machine, monkeypatch: Any) -> None:
    machine.path("/etc/machine-id").write_text("0123\n")
    calls = [Call(DPKG), Call("systemctl daemon-reload"), Call("systemctl enable --now ssh-host-keys")]
    assert run(machine, monkeypatch, *calls, template=True)["changed"] is True
    assert machine.read("/etc/machine-id") == ""
    assert run(machine, monkeypatch, Call(DPKG), template=True)["changed"] is False


@pytest.mark.parametrize(
    ("given", "system", "message"),
    [
        ({}, "fedora", "fedora is not supported, only Debian and Ubuntu."),
        (
            {"pairs": [{"address": SHARED, "guests": [OTHER]}]},
            "debian",
            f"pairs: this guest has none of the addresses {OTHER}.",
        ),
    ],
    ids=["system", "address"],
)
def test_nothing_is_changed_after_an_error(
    machine: Machine, monkeypatch: Any, given: dict[str, Any], system: str, message: str
) -> None:
    machine.path("/etc/os-release").write_text(f"ID={system}\n")
    assert run(machine, monkeypatch, packages=["jq"], **given)["msg"] == message


def test_locale_is_generated_once(machine: Machine, monkeypatch: Any) -> None:
    files = {
        "/usr/share/i18n/SUPPORTED": "de_AT.UTF-8 UTF-8\n",
        "/etc/locale.gen": "fr_FR ISO-8859-1\n",
        "/etc/default/locale": "LANG=C\nLC_TIME=C\n",
    }
    for path, text in files.items():
        machine.path(path).parent.mkdir(exist_ok=True)
        machine.path(path).write_text(text)
    monkeypatch.setattr(
        guest_system,
        "ensure",
        lambda _machine, given, check: {"changed": False, "installed": given.name, "diff": {}},
    )
    assert run(machine, monkeypatch, Call("locale-gen"), locale="de_AT.UTF-8")["installed"] == ["locales"]
    assert machine.read("/etc/locale.gen") == "fr_FR ISO-8859-1\nde_AT.UTF-8 UTF-8\n"
    assert machine.read("/etc/default/locale") == "LANG=de_AT.UTF-8\nLC_TIME=C\n"
    assert not run(machine, monkeypatch, locale="de_AT.UTF-8")["changed"]
    assert "no locale 'xx_XX'" in run(machine, monkeypatch, locale="xx_XX")["msg"]


def test_router_id_of_an_ipv6_address() -> None:
    assert "virtual_router_id 83\n" in keepalived.instance("2001:db8::153", "eth0", 200, [])
