# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests as one line, and what the modules get."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.all_entries import describe
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.site import Site
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

NETWORKS = {
    "ops": {"cidr": "192.168.30.0/24", "gateway": "192.168.30.1", "vlan": 30},
    "lab": {"cidr": "10.4.0.0/22", "gateway": "10.4.0.1", "vlan": 40},
}
IMAGES = [
    {"name": "debian-13-standard_13.1-2_amd64.tar.zst", "storage": "local"},
    {"name": "debian-13-standard_13.10-1_amd64.tar.zst", "storage": "local"},
    {"name": "debian-13-cloud.qcow2", "storage": "nas"},
    {"name": "win11.iso", "storage": "nas"},
    {"name": "virtio-win-0.1.271.iso", "storage": "nas"},
]
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2x admin"


def items(*guests: dict[str, Any], **site: Any) -> dict[str, Any]:
    site = {"networks": NETWORKS, "images": IMAGES, "numbers": "vlan_octet", **site}
    found = stages_of(guests, **site)
    return {**found.first, "late": found.late, "hosts": found.hosts}


def refused(*guests: Any, **site: Any) -> str:
    with pytest.raises(InputError) as caught:
        items(*guests, **site)
    return str(caught.value)


def test_a_container() -> None:
    semaphore = {
        "name": "semaphore",
        "kind": "container",
        "vlan": 30,
        "address": "192.168.30.66/24",
        "image": "debian-13",
        "cores": 2,
        "memory": "2G",
        "tags": ["ops"],
    }
    assert items(semaphore, defaults={"storage": "tank", "ssh_keys": [KEY], "ciuser": "admin"}) == {
        "vm": [],
        "late": {"container": [], "vm": []},
        "hosts": [],
        "container": [
            {
                "vmid": 30066,
                "unique_name": True,
                "adapt": ["net0"],
                "create_only": [
                    "features",
                    "networks.net0.bridge",
                    "networks.net0.name",
                    "onboot",
                    "rootfs.storage",
                    "running",
                    "timezone",
                ],
                "name": "semaphore",
                "ostemplate": "local:vztmpl/debian-13-standard_13.10-1_amd64.tar.zst",
                "rootfs": {"storage": "tank"},
                "networks": {
                    "net0": {
                        "name": "eth0",
                        "bridge": "vmbr0",
                        "tag": 30,
                        "ip": "192.168.30.66/24",
                        "gw": "192.168.30.1",
                    }
                },
                "ssh_public_keys": [KEY],
                "cores": 2,
                "memory": 2048,
                "tags": ["ops"],
                "features": {"nesting": True},
                "timezone": "host",
                "onboot": True,
                "running": True,
            }
        ],
    }


def test_a_vm_from_a_cloud_image() -> None:
    build = {
        "name": "build1",
        "kind": "vm",
        "vmid": 140,
        "vlan": 40,
        "image": "debian-13-cloud",
        "memory": "32G",
        "disks": {"scsi0": "100G", "scsi1": {"size": "1T", "storage": "slow"}},
        "node": "pve2",
    }
    (found,) = items(build, defaults={"ssh_keys": [KEY]})["vm"]
    assert found == {
        "vmid": 140,
        "name": "build1",
        "adapt": ["net0"],
        "create_only": [
            "agent",
            "bios",
            "disks.scsi0.discard",
            "disks.scsi0.import_from",
            "disks.scsi0.iothread",
            "disks.scsi0.storage",
            "disks.scsi1.discard",
            "disks.scsi1.iothread",
            "disks.scsi30",
            "ipconfig.ipconfig0",
            "networks.net0.bridge",
            "onboot",
            "ostype",
            "running",
            "serial0",
        ],
        "node": "pve2",
        "disks": {
            "scsi0": {
                "storage": "local-lvm",
                "size": "100G",
                "import_from": "nas:import/debian-13-cloud.qcow2",
                "discard": "on",
                "iothread": True,
            },
            "scsi1": {"storage": "slow", "size": "1T", "discard": "on", "iothread": True},
            "scsi30": {"storage": "local-lvm", "media": "cloudinit"},
        },
        "networks": {"net0": {"bridge": "vmbr0", "tag": 40}},
        "ipconfig": {"ipconfig0": {"ip": "dhcp"}},
        "sshkeys": [KEY],
        "memory": 32768,
        "ostype": "l26",
        "agent": {"enabled": True},
        "serial0": "socket",
        "onboot": True,
        "running": True,
    }


def test_windows() -> None:
    (found,) = items({"name": "win11", "kind": "vm", "vmid": 150, "preset": "windows-11", "iso": "win11"})["vm"]
    assert found["tpmstate"] == {"storage": "local-lvm", "version": "v2.0"}
    assert found["efidisk"] == {"storage": "local-lvm", "efitype": "4m", "pre_enrolled_keys": True}
    assert found["disks"]["ide0"] == {"media": "cdrom", "file": "nas:iso/win11.iso"}
    assert found["disks"]["ide1"] == {"media": "cdrom", "file": "nas:iso/virtio-win-0.1.271.iso"}
    assert "scsi30" not in found["disks"]


def test_a_vm_of_another_hypervisor_keeps_its_settings() -> None:
    volume = "esxi:ha-datacenter/datastore1/erp/erp.vmx"
    (found,) = items({"name": "erp", "kind": "vm", "vmid": 113, "vlan": 30, "source": volume})["vm"]
    assert found == {
        "vmid": 113,
        "adapt": ["net0"],
        "create_only": ["bios", "memory", "networks.net0.bridge", "onboot", "running"],
        "name": "erp",
        "source": {"volume": volume, "storage": "local-lvm", "bridge": "vmbr0"},
        "disks": {},
        "networks": {"net0": {"bridge": "vmbr0", "tag": 30}},
        "onboot": True,
        "running": True,
    }


def test_tags_tell_the_storage() -> None:
    rules = {"database": "tank", "web": ["nas", "ceph"], "*": ["ceph", "tank"]}
    guest = {"name": "db", "kind": "container", "vmid": 120, "image": "debian-13"}

    def storage(**more: Any) -> str:
        (found,) = items({**guest, **more}, storages=rules)["container"]
        return str(found["rootfs"]["storage"])

    assert [storage(), storage(tags=["database"]), storage(tags=["web"]), storage(tags=["web"], storage="nas")] == [
        *("ceph", "tank", "ceph", "nas")
    ]


def test_a_template_and_its_clone() -> None:
    golden = {"name": "golden", "kind": "container", "vmid": 900, "image": "debian-13", "template": True}
    web = {"name": "web", "kind": "container", "vmid": 122, "clone": "golden", "vlan": 30}
    found = items(golden, web, defaults={"memory": "1G", "disk": "4G"})["container"]
    assert [(one["onboot"], one["running"]) for one in found] == [(False, False), (True, True)]
    assert found[1] == {
        "vmid": 122,
        "adapt": ["net0"],
        "create_only": ["memory", "networks.net0.bridge", "networks.net0.name", "onboot", "rootfs.size", "running"],
        "name": "web",
        "clone": 900,
        "memory": 1024,
        "rootfs": {"size": "4G"},
        "networks": {"net0": {"name": "eth0", "bridge": "vmbr0", "tag": 30}},
        "onboot": True,
        "running": True,
    }


@pytest.mark.parametrize("kind", ["container", "vm"])
def test_a_clone_is_only_on_a_storage_that_somebody_has_chosen(kind: str) -> None:
    def storage(site: dict[str, Any], **more: Any) -> Any:
        source = {"name": "golden", "kind": kind, "vmid": 900}
        clone = {"name": "web", "kind": kind, "vmid": 122, "clone": "golden", **more}
        return items(source, clone, **site)[kind][1].get("storage")

    assert storage({}) is None
    assert storage({"defaults": {"storage": "tank"}}) == "tank"
    assert storage({"storages": {"*": "ceph"}}) == "ceph"
    assert storage({}, storage="nas") == "nas"


def test_a_template_with_packages_is_a_guest_until_they_are_installed() -> None:
    golden = {"name": "golden", "kind": "container", "vmid": 900, "image": "debian-13", "template": True}
    web = {"name": "web", "kind": "container", "vmid": 122, "clone": "golden", "vlan": 30}
    found = items({**golden, "packages": ["nginx"]}, web, {**web, "name": "shop", "vmid": 123, "clone": "web"})
    (guest,) = found["container"]
    assert (guest["vmid"], guest["running"], "template" in guest) == (900, True, False)
    assert [(one["vmid"], one["running"]) for one in found["late"]["container"]] == [
        (900, False),
        (122, True),
        (123, True),
    ]
    assert found["late"]["container"][0]["template"]
    assert [one["template"] for one in found["hosts"]] == [True]


def test_the_address_tells_the_network() -> None:
    (found,) = items({"name": "dns", "kind": "container", "address": "192.168.30.53", "image": "debian-13"})[
        "container"
    ]
    assert found["vmid"] == 30053
    assert found["networks"]["net0"] == {
        "name": "eth0",
        "bridge": "vmbr0",
        "tag": 30,
        "ip": "192.168.30.53/24",
        "gw": "192.168.30.1",
    }


DNS = {"name": "dns", "kind": "container", "address": "192.168.30.53/24", "image": "debian-13"}


@pytest.mark.parametrize(
    "change, message",
    [
        ({"kind": "lxc"}, "pve_guests[dns].kind: expected container or vm, found 'lxc'"),
        ({"vlan": "ops"}, "pve_guests[dns].vlan: expected a number from 1 to 4094, found 'ops'"),
        ({"vmid": "abc"}, "pve_guests[dns].vmid: expected a number from 100 to 999999999, found 'abc'"),
        (
            {"preset": "dokcer"},
            "pve_guests[dns].preset: no preset `dokcer` for kind container. There are linux, docker",
        ),
        ({"image": "debain-13"}, "pve_guests[dns].image: no vztmpl image `debain-13`"),
        ({"network": "opps"}, "pve_guests[dns].network: no network `opps` (did you mean `ops`?)"),
        ({"memory": "much"}, "pve_guests[dns].memory: expected a size such as 8G"),
        ({"address": "192.168.30.300/24"}, "pve_guests[dns].address: expected an address with its prefix"),
        ({"address": "192.168.30.255/24"}, "pve_guests[dns].address: 192.168.30.255 is the broadcast address"),
        ({"address": "10.4.1.5/22"}, "pve_guests[dns]: 10.4.0.0/22 is larger than /24, so two guests could get"),
        ({"address": "192.0.2.5/24"}, "pve_guests[dns]: the rule vlan_octet needs a VLAN"),
        ({"address": "dhcp"}, "pve_guests[dns]: the rule vlan_octet needs an IPv4 address"),
    ],
)
def test_what_is_wrong(change: dict[str, Any], message: str) -> None:
    assert message in refused({**DNS, **change})


def test_collisions() -> None:
    assert "pve_guests[web].vmid: 30053 is also used by dns" in refused(DNS, {**DNS, "name": "web", "vmid": 30053})
    again = refused(DNS, {**DNS, "name": "web", "vmid": 5000})
    assert "pve_guests[web].address: 192.168.30.53 is also used by dns" in again
    assert "pve_guests[dns].vmid: required" in refused(DNS, numbers="given")


DNS1, DNS2 = ({**DNS, "name": f"dns{one}", "address": f"192.168.30.{50 + one}"} for one in (1, 2))
PAIR = {"name": "dns", "address": "192.168.30.50", "guests": ["dns1", "dns2"]}


def test_packages_are_for_linux_guests_only() -> None:
    """Their user has the SSH keys. Proxmox VE sets the time zone of containers itself."""
    defaults = {"packages": ["vim"], "timezone": "Europe/Vienna"}
    web = {"name": "web", "kind": "vm", "vmid": 110, "image": "debian-13-cloud"}
    found = items(
        DNS,
        web,
        {**web, "name": "win11", "vmid": 150, "preset": "windows-11", "image": "nas:import/a"},
        defaults=defaults,
    )
    more = {"packages": ["vim"], "template": False, "pairs": []}
    assert found["hosts"] == [
        {"vmid": 30053, "name": "dns", "address": "192.168.30.53", "user": "root", "timezone": None, **more},
        {"vmid": 110, "name": "web", "address": "web", "user": "debian", "timezone": "Europe/Vienna", **more},
    ]
    assert found["container"][0]["timezone"] == "Europe/Vienna"
    assert not {"packages", "timezone"} & found["vm"][0].keys()
    (host,) = items({**web, "ciuser": "admin", "packages": ["git"]})["hosts"]
    assert (host["user"], host["packages"], host["timezone"]) == ("admin", ["git"], "host")
    assert "pve_guests[dns].packages: expected a list of packages, found 5" in refused({**DNS, "packages": 5})
    assert items({**DNS, "packages": "vim, git"})["hosts"][0]["packages"] == ["vim", "git"]


def test_a_pair() -> None:
    found = items(DNS1, DNS2, {**DNS, "name": "web"}, pairs=[PAIR])
    assert [one.get("apart_from") for one in found["container"]] == [[30052], [30051], None]
    shared = {"address": "192.168.30.50", "guests": ["192.168.30.51", "192.168.30.52"]}
    assert [(one["name"], one["pairs"]) for one in found["hosts"]] == [("dns1", [shared]), ("dns2", [shared])]


def test_guests_of_a_pair_may_have_the_same_node() -> None:
    """Which only the validation says."""
    assert items({**DNS1, "node": "pve1"}, {**DNS2, "node": "pve1"}, pairs=[PAIR])["hosts"]


@pytest.mark.parametrize(
    "change, message",
    [
        ({"guests": ["dns1"]}, "guests: expected at least two guests"),
        ({"guests": ["dns1", "dns3"]}, "guests: no guest `dns3` (did you mean `dns2`?). List it in pve_guests"),
        ({"guests": ["dns1", "dhcp"]}, "guests: dhcp has no fixed IPv4 address"),
        ({"guests": ["dns1", "twin"]}, "guests: 2 guests have the name twin"),
        ({"address": "192.168.31.50"}, "address: 192.168.31.50 is not in 192.168.30.0/24, the network of dns1"),
        (
            {"address": "192.168.30.50/24"},
            "address: expected an IP address without a prefix, found '192.168.30.50/24'",
        ),
        ({"address": "192.168.30.255"}, "address: 192.168.30.255 is the broadcast address of 192.168.30.0/24"),
        ({"address": "192.168.30.52"}, "address: 192.168.30.52 is also used by dns2"),
    ],
)
def test_what_is_wrong_with_a_pair(change: dict[str, Any], message: str) -> None:
    others = [
        {**DNS, "name": name, "vmid": vmid, "address": "dhcp"} for name, vmid in (("dhcp", 1), ("twin", 2), ("twin", 3))
    ]
    assert refused(DNS1, DNS2, *others, pairs=[{**PAIR, **change}]) == f"pve_guest_pairs[dns].{message}"


def test_router_ids_of_a_network_differ() -> None:
    """They only have 8 bits, so a larger network can have two addresses for one."""
    guests = [{**DNS, "name": f"lab{one}", "vmid": one, "address": f"10.4.0.{one}"} for one in (1, 2, 3, 4)]
    first = {"name": "one", "address": "10.4.1.9", "guests": ["lab1", "lab2"]}
    second = {"name": "two", "address": "10.4.2.9", "guests": ["lab3", "lab4"]}
    assert refused(*guests, pairs=[first, second]) == (
        "pve_guest_pairs[two].address: 10.4.2.9 ends like the address of one: same VRRP router ID"
    )
    assert "the last octet is the VRRP router ID, which cannot be 0" in refused(
        *guests, pairs=[{**first, "address": "10.4.1.0"}]
    )


def test_an_address_from_netbox() -> None:
    dns = {**DNS, "vlan": 30, "address": "netbox"}
    assert items(dns, addresses={"dns": "192.168.30.53"}) == items({**DNS, "vlan": 30})
    assert "pve_guests[dns].address: `netbox` requires a connection to NetBox. Set pve_guest_netbox" in refused(dns)
    # one that the state "deleted" has removed already, and all of them in a run without the phase
    for addresses in ({"dns": None}, None):
        (found,) = items(dns, addresses=addresses)["container"]
        assert found["vmid"] == 999_999_999
        assert found["networks"]["net0"] == {"name": "eth0", "bridge": "vmbr0", "tag": 30}
    assert items({**dns, "vmid": 120}, addresses=None)["container"][0]["vmid"] == 120


@pytest.mark.parametrize(
    "change, message",
    [
        ({"vlan": 31}, "`netbox` requires a network. Set network or vlan to one in pve_networks"),
        ({"vlan": 40}, "10.4.0.0/22 is larger than /24, so two guests could get the same VMID"),
        ({"vlan": 50}, "the rule vlan_octet needs an IPv4 address"),
    ],
)
def test_an_address_that_netbox_cannot_choose(change: dict[str, Any], message: str) -> None:
    networks = {**NETWORKS, "six": {"cidr": "2001:db8::/64", "vlan": 50}}
    dns = {**DNS, "address": "netbox", **change}
    assert f"pve_guests[dns].address: {message}" in refused(dns, networks=networks, addresses=None)


def test_guests_that_would_share_a_reservation() -> None:
    dns = {**DNS, "vlan": 30, "address": "netbox"}
    assert "pve_guests[dns].address: the reservation for dns is also used by dns" in refused(dns, dns, addresses=None)


def test_default_architecture_of_containers_does_not_reach_vms() -> None:
    guests = [{"name": "a", "kind": "vm", "vmid": 100}, {"name": "b", "kind": "container", "vmid": 101}]
    found = describe(guests, Site(defaults={"arch": "amd64"})).items
    assert (found["vm"][0].get("arch"), found["container"][0]["arch"]) == (None, "amd64")


def test_locale_makes_a_guest_a_host() -> None:
    guests = [
        {"name": "a", "kind": "vm", "vmid": 100, "locale": "de_AT.utf8"},
        {"name": "b", "kind": "vm", "vmid": 101, "locale": "German"},
    ]
    found = describe(guests, Site())
    assert [one["locale"] for one in found.hosts()] == ["de_AT.UTF-8"]
    assert [one.path for one in found.findings] == ["pve_guests[b].locale"]
