"""A host whose login hangs is given up after pve_read_timeout."""

from pathlib import Path

import pytest

INVENTORY = Path(__file__).parents[1] / "inventories/good/single.yml"


@pytest.mark.parametrize("playbook", ["plan.yml", "preflight.yml", "verify.yml"])
def test_login_that_hangs(play, tmp_path, playbook):
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\nexec sleep 30\n")
    ssh.chmod(0o755)
    run = play(INVENTORY, "-e", "pve_read_timeout=1", playbook=playbook, ANSIBLE_SSH_EXECUTABLE=str(ssh))
    assert run.code != 0
    assert "Timed out after 1 second(s)" in run.output
