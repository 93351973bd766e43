"""The role pve_power, without turning the rack off. tests/acceptance/test_power.py does that."""

from run import ansible


def test_check_mode_shows_the_shutdown() -> None:
    output = ansible("ansible-playbook", "playbooks/shutdown.yml", "--check", callback="baremetal.proxmox.phases")
    assert "set HA resource vm:110 to ignored" in output
    assert all(f"turn off {node}" in output for node in ("pve1", "pve2", "pve3"))
