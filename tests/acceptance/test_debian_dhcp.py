"""Hosts as Debian's installer leaves them on DHCP keep their network when ifupdown2 replaces ifupdown."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
from installers import debian_on_dhcp, dhcp_server, first_nic, shell
from site_under_test import ROOT, Rack, Site, load_spec

HOSTS = ("pve1", "pve2", "pbs1")


@pytest.fixture(scope="module", name="site")
def fixture_site() -> Iterator[Site]:
    with Rack.running(load_spec(ROOT / "tests/rack/specs/dhcp.yml", "debian-dhcp")) as rack:
        site = Site(rack)
        dhcp_server(site, "router", HOSTS)
        for host in HOSTS:
            debian_on_dhcp(site, host)
            rack.wait_for_ssh(host)
            shell(site, host, "test ! -e /usr/sbin/dhclient; test ! -e /usr/share/ifupdown2; pgrep dhcpcd")
        yield site


def address_after_reboot(site: Site, host: str, interface: str) -> tuple[str, bool]:
    """And whether it is leased. A purge of ifupdown's remains would disable the service of ifupdown2."""
    shell(site, host, "test -e /usr/share/ifupdown2; apt-get -qy purge '~c'")
    site.rack.reboot(host)
    (link,) = json.loads(site.run(host, ["ip", "-4", "-json", "address", "show", interface]))
    (address,) = link["addr_info"]
    return address["local"], address.get("dynamic", False)


@pytest.mark.parametrize(("host", "playbook"), [("pve1", "host.yml"), ("pbs1", "backup_server.yml")])
def test_host_stays_on_dhcp(site: Site, host: str, playbook: str) -> None:
    site.converge("--limit", host, playbook=playbook)
    assert address_after_reboot(site, host, first_nic(site, host)) == (site.rack.spec.node(host).address, True)


def test_leased_address_moves_to_a_static_bridge(site: Site) -> None:
    site.converge("--limit", "pve2", playbook="network.yml")
    # a rollback would have needed it
    shell(site, "pve2", "test -e /usr/sbin/dhclient")
    assert shell(site, "pve2", f"ip -4 address show {first_nic(site, 'pve2')}") == ""
    assert address_after_reboot(site, "pve2", "vmbr0") == (site.rack.spec.node("pve2").address, False)
