"""The entries of the node in /etc/hosts after its address has changed."""

from __future__ import annotations

import ipaddress
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.host import settings
from ansible_collections.baremetal.proxmox.plugins.module_utils.host.options import HostOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine

OWN = "127.0.0.1 localhost\n10.2.0.5 oak.example.org oak\n"


@pytest.mark.parametrize(
    ("line", "left"),
    [
        ("10.1.0.5 oak.example.org oak\n", ""),
        ("10.1.0.5\toak.old.example oak  # by the installer\n", ""),
        ("10.1.0.5 oak pvelocalhost # old\n", "10.1.0.5 pvelocalhost # old\n"),
        ("10.1.0.5 OAK.Example.org Oak\n", ""),
        ("10.1.0.5 oak.example.org.\n", ""),
        # another address of the node, another machine, another IP version, and no entry
        *((line, line) for line in ("10.3.0.5 oak\n", "10.9.0.5 oak.ipmi.example.org\n", "2001:db8::5 oak\n")),
        *((line, line) for line in ("# 10.1.0.5 oak\n", "\n", "nonsense oak\n")),
    ],
)
def test_former_address_loses_the_names_of_the_node(tmp_path, monkeypatch, line, left):
    machine = Machine(tmp_path)
    machine.hostname = "oak"
    monkeypatch.setattr(machine, "addresses", lambda: ["127.0.0.1", "10.2.0.5", "10.3.0.5"])
    monkeypatch.setattr(settings, "resolve", lambda _name: ("oak.example.org", ["10.2.0.5"]))
    (tmp_path / "etc").mkdir()
    for before in ("127.0.0.1 localhost\n" + line, OWN + line, OWN + left):
        (tmp_path / "etc/hosts").write_text(before)
        (setting,) = settings.HostName().plan(
            HostOptions(fqdn="oak.example.org", address="10.2.0.5"), SimpleNamespace(machine=machine)
        )
        assert setting.files["/etc/hosts"] == OWN + left


@pytest.mark.parametrize(
    ("address", "others", "former"),
    [
        ("2001:db8::5", [], "2001:db8:1::5"),
        ("2001:0DB8:0::5", [], "10.1.0.5"),
        ("10.2.0.5", ["2001:db8::5"], "2001:db8:1::5"),
    ],
)
def test_former_address_of_any_ip_version(tmp_path, monkeypatch, address, others, former):
    machine, own = Machine(tmp_path), str(ipaddress.ip_address(address))
    machine.hostname = "oak"
    monkeypatch.setattr(machine, "addresses", lambda: ["127.0.0.1", "::1", "fe80::5", own, *others])
    monkeypatch.setattr(settings, "resolve", lambda _name: ("oak.example.org", [own]))
    kept = "".join(f"{one} oak.example.org oak\n" for one in others)
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/hosts").write_text(f"127.0.0.1 localhost\n{former} oak.example.org oak\n{kept}")
    (setting,) = settings.HostName().plan(
        HostOptions(fqdn="oak.example.org", address=address), SimpleNamespace(machine=machine)
    )
    assert setting.files["/etc/hosts"] == f"127.0.0.1 localhost\n{own} oak.example.org oak\n{kept}"
    assert not setting.runtime
