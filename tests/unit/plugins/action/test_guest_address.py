# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Addresses from a NetBox that is a small server, with the exact requests."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.action.guest_address import converge
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Invalid
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.addresses.reservations import Reservations
from ansible_collections.baremetal.proxmox.tests import selfsigned
from ansible_collections.baremetal.proxmox.tests.netbox import FULL, NetBox

TOKEN = "0123456789abcdef0123456789abcdef01234567"
MARK = "baremetal.proxmox: prod/"
NETWORKS = {
    "servers": {"cidr": "192.168.30.0/24", "gateway": "192.168.30.1", "vlan": 30},
    "lab": {"cidr": "10.4.0.0/30", "vlan": 40},
}
READ = ("GET", "ip-addresses/?description__isw=baremetal.proxmox%3A+prod%2F&offset=0")
DNS: dict[str, Any] = {"name": "dns", "network": "servers", "address": "netbox"}
WEB: dict[str, Any] = {"name": "web", "vlan": 30, "address": "netbox"}


@pytest.fixture
def netbox() -> Iterator[NetBox]:
    with NetBox(TOKEN) as server:
        server.add_prefix("192.168.30.0/24")
        server.add_prefix("10.4.0.0/30")
        server.add_address("192.168.30.1/24", "gateway")
        yield server


def run(netbox: NetBox, *guests: dict[str, Any], check: bool = False, **options: Any) -> dict[str, Any]:
    """The result, and in C(calls) the requests of this run."""
    netbox.calls.clear()
    connection = {"url": netbox.url, "token": TOKEN, "validate_certs": True, "ca_path": None, "vrf": None}
    connection.update(options.pop("connection", {}))
    given = {
        "netbox": connection,
        "cluster": "prod",
        "guests": None if "release" in options else list(guests),
        "networks": NETWORKS,
        "defaults": {},
        "state": "merged",
        "allow_remove": [],
        "release": None,
        **options,
    }
    return converge(given, {"pve1": "192.168.30.2"}, check)


def refused(netbox: NetBox, *guests: dict[str, Any], **options: Any) -> str:
    """Nothing may have been changed."""
    before = netbox.reserved()
    with pytest.raises(ProxmoxError) as caught:
        run(netbox, *guests, **options)
    assert netbox.reserved() == before
    assert {call[0] for call in netbox.calls} <= {"GET"}
    assert TOKEN not in str(caught.value)
    return str(caught.value)


def test_the_next_free_addresses(netbox: NetBox) -> None:
    netbox.add_address("192.168.30.2/24", "pve1")
    netbox.add_address("192.168.30.4/24", "a printer")
    planned = run(netbox, DNS, WEB, check=True)
    assert planned["addresses"] == {"dns": "192.168.30.3", "web": "192.168.30.5"}
    assert planned["changed"]
    asked = [
        READ,
        ("GET", "prefixes/?prefix=192.168.30.0%2F24&offset=0"),
        ("GET", "prefixes/1/available-ips/?limit=2"),
    ]
    assert netbox.calls == asked

    done = run(netbox, DNS, WEB)
    assert done == planned
    assert done["changes"] == [
        {"action": "reserve", "item": "192.168.30.3 for dns"},
        {"action": "reserve", "item": "192.168.30.5 for web"},
    ]
    wanted = [{"description": f"{MARK}dns", "dns_name": "dns"}, {"description": f"{MARK}web", "dns_name": "web"}]
    assert netbox.calls == [*asked, ("POST", "prefixes/1/available-ips/", wanted), READ]

    again = run(netbox, DNS, WEB)
    assert (again["changed"], again["addresses"]) == (False, done["addresses"])
    assert netbox.calls == [READ]


def test_all_pages(netbox: NetBox) -> None:
    guests = [{**DNS, "name": f"guest{number}"} for number in range(7)]
    netbox.add_address("192.168.30.2/24", "pve1")
    first = run(netbox, *guests)
    netbox.page = 3
    again = run(netbox, *guests)
    assert (again["changed"], again["addresses"]) == (False, first["addresses"])
    assert len(netbox.calls) == 3


def test_tokens_of_both_versions(netbox: NetBox) -> None:
    netbox.token = "nbt_4F9DAouzURLb.zjebxBPzICiPbWz0Wtx0fTL7bCKXKGTYhNzkgC2S"
    assert run(netbox, connection={"token": netbox.token})["changed"] is False
    assert "Invalid v2 token (HTTP 403). Check the token in pve_guest_netbox" in refused(netbox, DNS)


def test_a_full_prefix(netbox: NetBox) -> None:
    guests = [{"name": name, "network": "lab", "address": "netbox"} for name in ("a", "b", "c")]
    assert refused(netbox, *guests) == "10.4.0.0/30 has not enough free addresses in NetBox for a, b, c."
    run(netbox, *guests[:2])
    # the other network is not touched either
    netbox.add_address("192.168.30.2/24")
    assert refused(netbox, DNS, *guests) == "10.4.0.0/30 has no free address in NetBox for c."


def test_a_prefix_that_another_run_fills(netbox: NetBox, monkeypatch: pytest.MonkeyPatch) -> None:
    free = netbox._free
    monkeypatch.setattr(netbox, "_free", lambda prefix: free(prefix) if netbox.calls[-1][0] == "GET" else iter(()))
    with pytest.raises(ProxmoxError, match=FULL):
        run(netbox, {**DNS, "network": "lab"})


def test_prefixes_that_are_not_clear(netbox: NetBox) -> None:
    other = {"networks": {"servers": {"cidr": "192.0.2.0/24"}}}
    assert refused(netbox, DNS, **other) == "NetBox has no prefix 192.0.2.0/24. Add it, or let the token view it."
    netbox.add_prefix("192.168.30.0/24", "blue")
    assert refused(netbox, DNS) == (
        "NetBox has the prefix 192.168.30.0/24 2 times, in the VRFs global, blue. Select one with pve_guest_netbox.vrf."
    )
    assert "no prefix 192.168.30.0/24 in the VRF red, only in global, blue" in refused(
        netbox, DNS, connection={"vrf": "red"}
    )
    # where nobody has the gateway's address
    netbox.add_address("192.168.30.1/24", vrf=netbox.prefixes[-1]["vrf"])
    netbox.add_address("192.168.30.2/24", vrf=netbox.prefixes[-1]["vrf"])
    assert run(netbox, DNS, connection={"vrf": "65000:blue"})["addresses"] == {"dns": "192.168.30.3"}


def test_addresses_that_netbox_should_know(netbox: NetBox) -> None:
    hint = "Add it to NetBox, with all other addresses in use."
    assert refused(netbox, DNS) == f"192.168.30.2 is free in NetBox, but it is the address of pve1. {hint}"
    netbox.add_address("192.168.30.2/24")
    mail = {"name": "mail", "address": "192.168.30.3/24"}
    assert refused(netbox, DNS, mail) == f"192.168.30.3 is free in NetBox, but it is the address of mail. {hint}"
    del netbox.addresses[0]
    assert refused(netbox, DNS) == f"192.168.30.1 is free in NetBox, but it is the gateway of servers. {hint}"


def test_reservations_of_others(netbox: NetBox) -> None:
    """Another cluster, another guest whose name begins the same, and somebody who writes like us."""
    for number, text in enumerate(["baremetal.proxmox: lab/dns", f"{MARK}dns2", f"{MARK}dns".upper(), "dns"], 2):
        netbox.add_address(f"192.168.30.{number}/24", text)
    before = netbox.reserved()
    assert run(netbox, DNS)["addresses"] == {"dns": "192.168.30.6"}
    released = run(netbox, release=["dns"])
    assert released["changes"] == [{"action": "release", "item": "192.168.30.6 for dns"}]
    assert netbox.calls == [READ, ("DELETE", "ip-addresses/8/")]
    assert netbox.reserved() == before
    assert run(netbox, release=["dns"])["changed"] is False


def test_two_runs_for_the_same_guest(netbox: NetBox, monkeypatch: pytest.MonkeyPatch) -> None:
    """The second one found no reservation when it began, and takes that of the first."""
    netbox.add_address("192.168.30.2/24", "pve1")
    read = Reservations._read
    early: list[Any] = [[]]
    monkeypatch.setattr(Reservations, "_read", lambda self: early.pop() if early else read(self))
    netbox.add_address("192.168.30.3/24", f"{MARK}dns")
    assert run(netbox, DNS)["addresses"] == {"dns": "192.168.30.3"}
    assert netbox.calls[-1] == ("DELETE", "ip-addresses/6/")
    assert list(netbox.reserved()) == ["192.168.30.1/24", "192.168.30.2/24", "192.168.30.3/24"]


def test_a_guest_in_another_network(netbox: NetBox) -> None:
    """It may use the old address until it is restarted, so that stays reserved until the guest is removed."""
    run(netbox, {**DNS, "network": "lab"})
    netbox.add_address("192.168.30.2/24", "pve1")
    assert run(netbox, DNS)["addresses"] == {"dns": "192.168.30.3"}
    assert run(netbox, DNS)["changed"] is False
    run(netbox, release=["dns"])
    assert list(netbox.reserved()) == ["192.168.30.1/24", "192.168.30.2/24"]


def test_removed_guests(netbox: NetBox) -> None:
    netbox.add_address("192.168.30.2/24", "pve1")
    run(netbox, DNS, WEB)
    remove = {"allow_remove": ["120 dns", "121 web", "122 mail", "dns"]}
    assert run(netbox, WEB, **remove)["unused"] == []
    assert run(netbox, WEB, state="overridden", **remove)["unused"] == [{"vmid": "120", "name": "dns"}]
    deleted = run(netbox, DNS, {**WEB, "name": "mail"}, state="deleted", **remove)
    assert deleted["unused"] == [{"vmid": "120", "name": "dns"}]
    assert deleted["addresses"] == {"dns": "192.168.30.3", "mail": None}
    assert netbox.calls == [READ]


def test_bad_input(netbox: NetBox) -> None:
    with pytest.raises(Invalid) as caught:
        run(netbox, {"name": "dns", "address": "netbox"})
    assert str(caught.value.finding) == (
        "pve_guests[dns].address: `netbox` requires a network. Set network or vlan to one in pve_networks"
    )
    assert netbox.calls == []
    assert "pve_guest_netbox.url: expected a URL" in refused(netbox, DNS, connection={"url": "netbox.example.org"})
    wrong = f"{netbox.url}/wrong"
    assert refused(netbox, DNS, connection={"url": wrong}) == (
        f"GET {wrong}/api/ipam/ip-addresses/: Not found. (HTTP 404)"
    )
    assert refused(netbox, DNS, connection={"url": "http://127.0.0.1:1"}) == (
        "GET http://127.0.0.1:1/api/ipam/ip-addresses/: no answer from the API ([Errno 111] Connection refused)"
    )


def test_certificates(tmp_path: Path) -> None:
    certificate, key = tmp_path / "cert.pem", tmp_path / "key.pem"
    selfsigned.make(certificate, key)
    with NetBox(TOKEN, tls=(certificate, key)) as netbox:
        assert "CERTIFICATE_VERIFY_FAILED" in refused(netbox)
        assert netbox.calls == []
        run(netbox, connection={"ca_path": str(certificate)})
        run(netbox, connection={"validate_certs": False})


def test_a_server_that_redirects(netbox: NetBox) -> None:
    """The token is for the address that the user has written, and no other."""
    netbox.moved = f"{netbox.url}/elsewhere"
    assert "(HTTP 302). Set pve_guest_netbox.url to the address that NetBox redirects to." in refused(netbox, DNS)
    assert len(netbox.calls) == 1


def test_absent_guest_gives_up_its_address_and_gets_no_new_one(netbox: NetBox) -> None:
    netbox.add_address("192.168.30.3/24", f"{MARK}dns")
    result = run(netbox, {**DNS, "state": "absent"}, {**WEB, "state": "absent"}, allow_remove=["30003 dns"])
    assert result["addresses"] == {"dns": "192.168.30.3", "web": None}
    assert (result["changed"], result["unused"]) == (False, [{"vmid": "30003", "name": "dns"}])


@pytest.mark.parametrize("end", ["\n", "\r\n", " "])
def test_a_token_from_a_file_works(netbox: NetBox, end: str) -> None:
    netbox.add_address("192.168.30.2/24", "pve1")
    assert run(netbox, DNS, connection={"token": TOKEN + end})["changed"]


@pytest.mark.parametrize("token", [f"{TOKEN}\n# old", f"\ufeff{TOKEN}", f"{TOKEN}\0"])
def test_a_malformed_token_is_not_shown(netbox: NetBox, token: str) -> None:
    message = refused(netbox, DNS, connection={"token": token})
    assert message.startswith("pve_guest_netbox.token: contains") and TOKEN not in message
    assert netbox.calls == []


@pytest.mark.parametrize("start", ["http://me:canary@", "http://me:canary/1@", "me:canary@"])
def test_a_login_in_the_url_is_not_shown(netbox: NetBox, start: str) -> None:
    connection = {"url": netbox.url.replace("http://", start), "token": "wrong"}
    assert "canary" not in refused(netbox, DNS, connection=connection)


@pytest.mark.parametrize("left_over", [False, True])
def test_a_pool_gives_only_usable_addresses(netbox: NetBox, left_over: bool) -> None:
    netbox.add_prefix("10.5.0.0/30", is_pool=True)
    before = netbox.reserved()
    if left_over:
        netbox.add_address("10.5.0.0/30", f"{MARK}dns")
    pool = {"servers": {"cidr": "10.5.0.0/30", "vlan": 30}}
    for check in (True, False):
        assert run(netbox, DNS, WEB, networks=pool, check=check)["addresses"] == {"dns": "10.5.0.1", "web": "10.5.0.2"}
    assert netbox.reserved() == before | {"10.5.0.1/30": f"{MARK}dns", "10.5.0.2/30": f"{MARK}web"}
    assert not run(netbox, DNS, WEB, networks=pool)["changed"]
    assert "no free address" in refused(netbox, {**DNS, "name": "mail"}, networks=pool)


def test_a_reservation_in_another_vrf(netbox: NetBox) -> None:
    guest = {**DNS, "network": "lab"}
    for vrf in ("blue", "red"):
        netbox.add_prefix("10.4.0.0/30", vrf)
    netbox.add_address("10.4.0.1/30", "a printer", vrf=netbox.prefixes[-1]["vrf"])
    run(netbox, guest, connection={"vrf": "blue"})
    for vrf in ("red", "global"):
        problem = refused(netbox, guest, connection={"vrf": vrf})
        assert f"10.4.0.1 is reserved for dns in the VRF blue, not in {vrf}" in problem
    run(netbox, release=["dns"])
    assert run(netbox, guest, connection={"vrf": "red"})["addresses"] == {"dns": "10.4.0.2"}


def test_a_global_prefix_serves_any_vrf(netbox: NetBox) -> None:
    for changed in (True, False):
        result = run(netbox, {**DNS, "network": "lab"}, connection={"vrf": "blue"})
        assert (result["addresses"], result["changed"]) == ({"dns": "10.4.0.1"}, changed)
