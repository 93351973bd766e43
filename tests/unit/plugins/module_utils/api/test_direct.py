# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reading without the HTTP library, over real HTTPS."""

import sys
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.direct import DirectReader
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.session import HttpSession, Ticket
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.certificates import TrustError, fingerprint
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.api.tls_server import (
    Server,
    answer,
    make_certificate,
)


@pytest.fixture(scope="module")
def certificate(tmp_path_factory):
    return make_certificate(tmp_path_factory.mktemp("tls"))


@pytest.fixture
def serve(certificate, monkeypatch):
    """A server with these answers, and a function that returns readers for it. Each new ticket has the next number."""
    servers, tickets = [], iter(range(1, 10))
    monkeypatch.setattr(DirectReader, "identities", {})

    def start(*answers, pin=None, **options):
        servers.append(server := Server(*certificate, list(answers)))
        options["fingerprint"] = lambda: pin or fingerprint(certificate[0].read_text())
        return server, lambda: DirectReader(
            HttpSession("localhost", server.port, Ticket(lambda: (f"T{next(tickets)}", "csrf")), **options)
        )

    yield start
    for server in servers:
        server.close()


@pytest.fixture
def no_library(monkeypatch):
    monkeypatch.setitem(sys.modules, "requests", None)


def test_reads_over_one_connection(serve, no_library):
    server, reader = serve(answer(200, {"data": [1]}), answer(200, {"data": 2}))
    one = reader()
    assert one.send("GET", "/access/users/a%20b@pve/token/ä", {"type": "a b"}, 5) == [1]
    assert one.send("GET", "/version", {}, 5) == 2
    assert [request[1] for request in server.requests] == [
        "/api2/json/access/users/a%20b@pve/token/%C3%A4?type=a+b",
        "/api2/json/version",
    ]
    assert server.connections == 1


def test_readers_share_a_ticket_until_it_is_renewed(serve, no_library):
    server, reader = serve(*[answer(200, {"data": None})] * 3)
    for renew in (False, True, False):
        one = reader()
        one.send("GET", "/version", {}, 5)
        assert not renew or one.renew()
        one.close()
    assert [request[2]["cookie"][-2:] for request in server.requests] == ["T1", "T1", "T2"]


def test_another_certificate_gets_no_request(serve):
    server, reader = serve(answer(200, {"data": 1}), pin="00" * 32)
    with pytest.raises(TrustError):
        reader().send("GET", "/version", {}, 5)
    assert server.requests == []


@pytest.mark.parametrize(
    ("reply", "error", "text"),
    [
        (answer(500, {"message": "no such VM"}), errors.ApiError, "no such VM"),
        (answer(401, {"data": None}, "no ticket"), errors.AuthError, "no ticket"),
        (answer(200, {"other": 1}), errors.ApiError, "not a Proxmox API"),
        (None, errors.ConnectionLost, "GET /version"),
    ],
)
def test_failures(serve, no_library, reply, error, text):
    _server, reader = serve(reply, answer(200, {"data": 1}))
    one = reader()
    with pytest.raises(error, match=text):
        one.send("GET", "/version", {}, 5)
    assert one.send("GET", "/version", {}, 5) == 1


def test_backup_server_login_and_digest(serve, no_library):
    replies = answer(200, {"data": {"ticket": "x"}}), answer(200, {"data": [{"id": 1}], "digest": "d"})
    server, reader = serve(*replies, product=BACKUP_SERVER)
    one = reader()
    assert one.send("POST", "/access/ticket", {"password": "a+b"}, 5) == {"ticket": "x"}
    assert one.send("GET", "/config/prune", {}, 5) == [{"id": 1, "digest": "d"}]
    assert (server.requests[0][1], server.requests[0][3]) == ("/api2/json/access/ticket", "password=a%2Bb")


def test_writes_require_the_library(serve, no_library):
    server, reader = serve(answer(200, {"data": None}))
    with pytest.raises(errors.NotInstalled):
        reader().send("DELETE", "/storage/a", {}, 5)
    assert server.requests == []


def test_a_slow_ticket_gets_a_new_connection(serve, no_library, monkeypatch):
    server, reader = serve(answer(200, {"data": 1}))
    one, clock, late = reader(), time.monotonic, []
    monkeypatch.setattr(time, "monotonic", lambda: clock() + sum(late))
    DirectReader.identities[server.port] = Ticket(lambda: late.append(12) or ("slow", "csrf"))
    assert one.send("GET", "/version", {}, 5) == 1
    assert (server.connections, len(server.requests), late) == (2, 1, [12])
