"""The ports that tests reserve for their servers."""

import contextlib
import socket

import ports
import pytest

# The kernel chooses from about 14,000 ports, so two lists of this length would almost always overlap by chance
MANY = 300


class Owner:
    pass


def listen_on_many(stack, address):
    return {stack.enter_context(socket.create_server((address, 0))).getsockname()[1] for _number in range(MANY)}


def test_ports_are_neither_taken_from_other_servers_nor_given_to_them():
    owner = Owner()
    with contextlib.ExitStack() as stack:
        earlier = listen_on_many(stack, "127.0.0.11")
        reserved = {ports.reserve(owner) for _number in range(MANY)}
    assert len(reserved) == MANY
    assert not reserved & earlier
    with contextlib.ExitStack() as stack:
        assert not reserved & listen_on_many(stack, "127.0.0.11")


def test_a_port_refuses_connections_until_its_server_runs():
    owner = Owner()
    address = ("127.0.0.11", ports.reserve(owner))
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(address, timeout=5)
    with socket.create_server(address), socket.create_connection(address, timeout=5) as client:
        assert client.getpeername() == address


def test_a_port_is_released_with_its_owner():
    owner = Owner()
    address = ("127.0.0.11", ports.reserve(owner))
    with socket.socket() as other:
        with pytest.raises(OSError, match="Address already in use"):
            other.bind(address)
        del owner
        other.bind(address)
