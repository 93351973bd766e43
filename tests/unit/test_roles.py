"""What all roles do in one way."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases.registry import POSITION, STEPS

ROLES = Path(__file__).parents[2] / "roles"


def test_apt_installs_only_what_needs_its_other_options():
    """The module apt would fail after an interruption, and does not say which repository it cannot reach."""
    users = {name for name, step in STEPS.items() if step.module == "ansible.builtin.apt"}
    assert users - {"host.unattended_upgrades", "reboot.debian_kernel"} == {
        "network.packages",
        "server_network.packages",
    }
    for name in ("network.packages", "server_network.packages"):
        assert list(STEPS.values())[POSITION[name] - 1].module == "packages"
    assert [file for file in ROLES.glob("*/tasks/*.yml") if "ansible.builtin.apt:" in file.read_text()] == []


def test_python_is_bootstrapped_in_one_place():
    raw = [file for file in ROLES.glob("*/tasks/*.yml") if "ansible.builtin.raw:" in file.read_text()]
    assert raw == [ROLES / "pve_host" / "tasks" / "python.yml"]
