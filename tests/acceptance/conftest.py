"""The fixtures and markers of the long tests."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import booting
import pytest
from pve_rehearsal.rack import backend, host, state
from pve_rehearsal.rack.metal import accelerator
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from saved_racks import SavedRacks, prefer_memory
from used_code import Checkout

ROOT = Path(__file__).resolve().parents[2]


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "qemu: the file starts QEMU machines")
    config.addinivalue_line("markers", "kvm: emulated machines are too slow for the file")
    prefer_memory()


def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.get_closest_marker("kvm") and not _kvm_works():
        # suite.py knows this reason
        pytest.skip("needs KVM")


def _kvm_works() -> bool:
    if os.environ.get("RACK_ACCEL") == "tcg" or not os.access("/dev/kvm", os.R_OK | os.W_OK):
        return False
    spec = load_spec(ROOT / "tests/rack/specs/metal.yml")
    image = backend.make(Rack(spec.name).directory, spec).ensure_image(host.find_mirrors(), print)
    return accelerator.decide(state.cache_dir(), image / "vmlinuz")


@pytest.fixture(name="rack", scope="module")
def fixture_rack(request: pytest.FixtureRequest) -> Iterator[Rack]:
    """A copy of the file's BUILD, which it may ruin. RACK_REUSE names a running rack to take instead, and to leave up."""
    if name := os.environ.get("RACK_REUSE"):
        yield Rack.find(name)
        return
    build = request.module.BUILD
    saved = SavedRacks(state.state_dir() / "saved", Checkout(ROOT), os.environ.get("ACCEPTANCE_SINCE", ""))
    with saved.copy(build) as rack:
        if build.deploy:
            booting.until_ready(rack)
        yield rack


@pytest.fixture(name="impatient_ssh", scope="module")
def fixture_impatient_ssh() -> Iterator[None]:
    """A machine without power is noticed after 20 s, instead of a minute."""
    options = "-o ControlMaster=auto -o ControlPersist=120s -o ServerAliveInterval=4 -o ServerAliveCountMax=5"
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("ANSIBLE_SSH_ARGS", options)
        yield
