"""Several rigs run at once, on the same addresses. None may answer for another."""

import socket

import pytest
import rig

ADDRESS = rig.NODES["pve1"]


def assert_reserved(made):
    with socket.socket() as other, pytest.raises(OSError, match="Address already in use"):
        other.bind(("127.0.0.1", made.port))


def test_a_rig_keeps_its_port_from_all_addresses_and_across_a_restart(tmp_path):
    made = rig.Rig(tmp_path, {"pve1": ADDRESS})
    assert_reserved(made)
    for _start in range(2):
        made.start()
        try:
            assert made.call("GET", "/version", headers={})[0] == 401
            assert_reserved(made)
        finally:
            made.stop()
        assert_reserved(made)
