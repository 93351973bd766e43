"""ifupdown2, in a network of its own. The fake is the recording."""

from __future__ import annotations

import json
import subprocess

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Timeout
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import guard, node

from .programs import FILE, lock

LOOPBACK = "auto lo\niface lo inet loopback\n\n"
BRIDGE = f"{LOOPBACK}auto vmbr0\niface vmbr0 inet static\n\taddress 192.0.2.11/24\n"
EMPTY_BRIDGE = f"{BRIDGE}\tbridge-ports none\n"
ROUTE = "\tpost-up ip route add 198.51.100.0/24 dev vmbr0\n"


@pytest.fixture
def check(sandbox, tmp_path):
    """Return the errors that the collection finds in a file."""
    sandbox.sh("mkdir -p /run/network /etc/iproute2/rt_tables.d; rm -rf /etc/network/if-*.d/*")
    return node.NodeNetwork(Machine(tmp_path, sandbox)).syntax_errors


@pytest.fixture
def reload(check, sandbox, tmp_path, monkeypatch):
    """Apply a file, and judge the result as the guard does before it decides on a rollback."""

    def run(*argv):
        answer = sandbox.answer(argv)
        return subprocess.CompletedProcess(argv, answer.rc, answer.text, answer.stderr)

    def apply(text):
        sandbox.sh(f"cat > {FILE}", text)
        (tmp_path / "before").write_text(LOOPBACK)
        (tmp_path / "transaction.json").write_text(json.dumps({"new": {"interfaces": {"vmbr0": {"listed": True}}}}))
        guard.Guard(tmp_path)._judge(guard.reload(guard.Path(FILE)))

    monkeypatch.setattr(guard, "run", run)
    monkeypatch.setattr(guard.Path, "mkdir", lambda *_arguments, **_options: None)
    return apply


def test_valid_file(check):
    assert check(LOOPBACK) == []


def test_bridge_without_ports(check):
    """Proxmox writes it like this."""
    assert check(EMPTY_BRIDGE) == []


def test_syntax_error(check):
    (error,) = check(f"{BRIDGE}\tmtu\n")
    assert "line6" in error


def test_unknown_keyword_and_invalid_value_pass(check):
    """The collection has to find these itself."""
    assert check(f"{BRIDGE}\tcolor blue\n") == []
    assert check(f"{BRIDGE}\tmtu large\n") == []


def test_busy(check, sandbox, monkeypatch):
    monkeypatch.setattr(node, "PATIENCE", 0)
    with sandbox.beside(lock("/run/network/.lock", "flock")), pytest.raises(Timeout):
        check(LOOPBACK)


def test_reload(reload):
    reload(EMPTY_BRIDGE + ROUTE)


def test_missing_port(reload):
    with pytest.raises(guard.Failed, match="eno1"):
        reload(f"{BRIDGE}\tbridge-ports eno1\n")


def test_failed_command(reload):
    with pytest.raises(guard.Failed, match="vmbr0: post-up"):
        reload(f"{EMPTY_BRIDGE}\tpost-up false\n")


def test_existing_route(reload):
    """Each reload runs the commands again, so they find their routes in place."""
    reload(EMPTY_BRIDGE + ROUTE + ROUTE)
