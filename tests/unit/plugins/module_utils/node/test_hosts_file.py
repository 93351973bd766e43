"""The entries of the node in /etc/hosts after its address has changed."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.node import settings
from ansible_collections.baremetal.proxmox.plugins.module_utils.node.machine import Machine

OWN = "127.0.0.1 localhost\n10.2.0.5 oak.example.org oak\n"


@pytest.mark.parametrize(
    ("line", "left"),
    [
        ("10.1.0.5 oak.example.org oak\n", ""),
        ("10.1.0.5\toak.old.example oak  # by the installer\n", ""),
        ("10.1.0.5 oak pvelocalhost # old\n", "10.1.0.5 pvelocalhost # old\n"),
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
        (setting,) = settings.host_name("oak.example.org", "10.2.0.5", SimpleNamespace(machine=machine))
        assert setting.files["/etc/hosts"] == OWN + left
