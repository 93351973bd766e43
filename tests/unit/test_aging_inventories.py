"""Warnings of the validation about values that Proxmox accepts, but that do not work, or no longer do."""

import pytest
import test_design_warnings

validate = test_design_warnings.validate


def warned(verdict, words):
    assert verdict.errors == []
    return [text for text in verdict.warnings if words in text]


def test_an_expired_token(validate):
    tokens = [{"tokenid": "root@pam!old", "expire": 1700000000}, {"tokenid": "root@pam!new", "expire": 2**40}]
    (text,) = warned(validate(pve_access_tokens=tokens), "the token")
    assert "pve_access_tokens[root@pam!old].expire: the token has expired on 2023-11-14" in text


def test_a_balloon_beside_a_pci_device(validate):
    vm = {"vmid": 140, "memory": 16384, "balloon": 4096, "pci": {"hostpci0": {"host": "0000:00:02.0"}}}
    assert len(warned(validate(pve_guest_vms=[vm]), "pve_guest_vms[140].balloon: a PCI device locks")) == 1


def test_an_address_with_the_prefix_0(validate):
    verdict = validate(nodes=1, pve_network_interfaces=[{"name": "eno1", "addresses": ["192.0.2.11/0"]}])
    assert len(warned(verdict, "pve_network_interfaces[eno1].addresses: 192.0.2.11/0 has the prefix 0")) == 1


@pytest.mark.parametrize(("content", "count"), [({}, 1), ({"content": ["images"]}, 1), ({"content": ["none"]}, 0)])
def test_a_volume_group_on_a_lun_that_guests_can_get(validate, content, count):
    san = {"storage": "san", "type": "iscsi", "portal": "192.0.2.30", "target": "iqn.2026-01.org.example:san"}
    lvm = {"storage": "vg", "type": "lvm", "vgname": "vg0", "base": "san:0.0.1.scsi-36001"}
    verdict = validate(pve_storage_definitions=[san | content, lvm])
    assert len(warned(verdict, "pve_storage_definitions[vg].base: the storage san also offers")) == count


def test_ha_on_a_standalone_node(validate):
    vm = {"vmid": 140, "disks": {"scsi0": {"storage": "local-lvm", "size": "8G"}}}
    guests = {"pve_guest_vms": [vm], "pve_ha_guests": [{"sid": "vm:140"}]}
    assert warned(validate(nodes=1, **guests), "another node") == []
    assert len(warned(validate(**guests), "another node")) == 1


def with_network(*addresses, option="migration", network="198.51.100.0/24"):
    """Each node has one address in the network, but oak3 has these."""
    main = {"name": "eno1", "addresses": ["{{ ansible_host }}/24"]}
    return {
        "pve_datacenter_options": {option: {"type": "secure", "network": network}},
        "pve_network_interfaces": [main, {"name": "eno2", "addresses": ["198.51.100.{{ n }}/24"]}],
        "oak3": {"pve_network_interfaces": [main, {"name": "eno2", "addresses": list(addresses)}]},
    }


@pytest.mark.parametrize("option", ["migration", "replication"])
@pytest.mark.parametrize(
    ("addresses", "words"),
    [(["203.0.113.13/24"], "no address"), (["198.51.100.13/24", "198.51.100.23/24"], "2 addresses")],
)
def test_a_node_without_one_address_in_the_network_is_only_warned_of(validate, option, addresses, words):
    (text,) = warned(validate(**with_network(*addresses, option=option)), "transfer-address")
    assert text.startswith(f"oak3: pve_datacenter_options.{option}.network: the node has {words}")


def test_the_address_of_the_gateways_is_a_second_one(validate):
    ceph = {
        "pve_ceph_mons": ["oak1", "oak2", "oak3"],
        "pve_ceph_network": "198.51.100.0/24",
        "pve_ceph_rgw": ["oak1", "oak2"],
    }
    variables = with_network("198.51.100.13/24", network="192.0.2.0/24") | ceph
    (text,) = warned(validate(**variables, pve_ceph_rgw_address="192.0.2.50"), "transfer-address")
    assert text.startswith("oak1, oak2: pve_ceph_rgw_address: the node that holds 192.0.2.50")
    assert warned(validate(**variables, pve_ceph_rgw_address="198.51.100.50"), "transfer-address") == []


def test_addresses_that_the_inventory_does_not_list_are_not_missed(validate):
    variables = with_network()
    assert warned(validate(pve_datacenter_options=variables["pve_datacenter_options"]), "transfer-address") == []
    variables["oak3"]["pve_network_interfaces"][1] = {"name": "eno2", "method": "dhcp"}
    assert warned(validate(**variables), "transfer-address") == []
