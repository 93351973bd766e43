"""Warnings of the validation about values that Proxmox accepts, but that do not work, or no longer do."""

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


def test_ha_on_a_standalone_node(validate):
    vm = {"vmid": 140, "disks": {"scsi0": {"storage": "local-lvm", "size": "8G"}}}
    guests = {"pve_guest_vms": [vm], "pve_ha_guests": [{"sid": "vm:140"}]}
    assert warned(validate(nodes=1, **guests), "another node") == []
    assert len(warned(validate(**guests), "another node")) == 1
