"""Each contract runs against the fake, and with --real also against the program on the rack RACK_NAME."""

from __future__ import annotations

import contextlib
import os

import pytest
from pve_rehearsal.rack.rack import Rack

from . import recording
from .programs import Node, Replay, Sandbox


def pytest_addoption(parser):
    parser.addoption("--real", action="store_true", help="also run the contracts on the rack RACK_NAME")
    parser.addoption("--record", action="store_true", help="with --real: save the answers in tests/contracts/recorded")


def pytest_generate_tests(metafunc):
    if "side" in metafunc.fixturenames:
        real = metafunc.config.getoption("real", default=False)
        metafunc.parametrize("side", ["real", "fake"] if real else ["fake"])


def pytest_collection_modifyitems(config, items):
    """A test that takes the fixture `rack` has no fake side."""
    if not config.getoption("real", default=False):
        items[:] = [item for item in items if item.path.parent.name != "contracts" or "rack" not in item.fixturenames]


@pytest.fixture(scope="session")
def rack():
    return Rack.find(os.environ["RACK_NAME"])


@pytest.fixture
def sandbox(side, request):
    """A sandbox on the rack, or the answers that it gave to this test."""
    yield from _real_or_recorded(side, request, Sandbox)


@pytest.fixture
def node(side, request):
    """The first node of the rack, or the answers that it gave to this test."""
    yield from _real_or_recorded(side, request, lambda rack: contextlib.nullcontext(Node(rack)))


def _real_or_recorded(side, request, enter):
    program = request.path.stem.removeprefix("test_")
    case = request.node.originalname.removeprefix("test_")
    if side == "fake":
        replay = Replay(recording.answers(program, case))
        yield replay
        assert replay.left == []
        return
    with enter(request.getfixturevalue("rack")) as real:
        yield real
    if request.config.getoption("record"):
        recording.save(program, case, real.answers)
