"""The cables of a metal rack."""

import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from pve_rehearsal.rack.metal import sockets, wire


@pytest.mark.system
def test_a_machine_that_is_busy_loses_nothing_of_a_burst(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    frames = [number.to_bytes(1514, "big") for number in range(1000)]

    def machine():
        wire.enter_namespace()
        return sockets.bind(tmp_path / "nic", socket.SOCK_DGRAM)

    # only that thread gets the namespace
    with ThreadPoolExecutor(1) as pool, pool.submit(machine).result() as nic, wire.plug(tmp_path / "port") as port:
        for frame in frames:
            port.sendto(frame, "nic")
        assert [nic.recv(2000) for _frame in frames] == frames
