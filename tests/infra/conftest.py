"""The rack that Molecule has made."""

from __future__ import annotations

import pytest
from guarded import Guarded
from pve_rehearsal.rack.rack import Rack
from run import ROOT

# They leave the rack changed, so molecule/shared/verify.yml names them in its last step
collect_ignore = ["test_upgrade.py", "test_recover.py"]


@pytest.fixture(name="site", scope="module")
def fixture_site():
    with pytest.MonkeyPatch.context() as patch:
        # which Molecule changes
        patch.setenv("ANSIBLE_CONFIG", str(ROOT / "ansible.cfg"))
        patch.setenv("ANSIBLE_FORCE_COLOR", "0")
        site = Guarded(Rack.find())
        site.until_healthy()
        yield site


@pytest.fixture(name="impatient_ssh")
def fixture_impatient_ssh(monkeypatch):
    """A machine without power is noticed after 20 s, instead of a minute. A connection outlasts the test that has opened it."""
    options = "-o ControlMaster=auto -o ControlPersist=120s -o ServerAliveInterval=4 -o ServerAliveCountMax=5"
    monkeypatch.setenv("ANSIBLE_SSH_ARGS", options)
