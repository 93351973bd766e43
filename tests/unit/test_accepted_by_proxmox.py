"""The validation accepts what Proxmox accepts, and refuses what it refuses."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory import lae
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.releases import untested
from validate_in_process import judge

BRIDGE = {"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": ["{{ ansible_host }}/24"]}


@pytest.fixture
def validate(tmp_path):
    def run(nodes=1, **variables):
        hosts = {f"node{number}": {"ansible_host": f"192.0.2.{number}"} for number in range(1, nodes + 1)}
        group = {"hosts": hosts, "vars": {"pve_cluster_name": "lab", **variables}}
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": group}))
        return judge(tmp_path / "hosts.yml")

    return run


@pytest.mark.parametrize(
    "interface",
    [{"name": "vmbr1.7"}, {"name": "vmbr2", "bridge_ports": ["bond0.7"]}, {"name": "int0", "ovs_bridge": "vmbr1"}],
)
def test_unlisted_interface_may_exist_under_merged(validate, interface):
    verdict = validate(pve_network_interfaces=[BRIDGE, interface])
    assert verdict.errors == []
    assert any("It has to exist on the node" in one for one in verdict.warnings)
    assert validate(pve_network_interfaces=[BRIDGE, interface], pve_network_state="overridden").errors


@pytest.mark.parametrize(
    ("count", "warning"), [(1, "none may fail"), (2, "none may fail"), (4, "1 may fail"), (5, None)]
)
def test_any_number_of_monitors(validate, count, warning):
    monitors = [f"node{number}" for number in range(1, count + 1)]
    verdict = validate(
        5, pve_ceph_mons=monitors, pve_ceph_network="192.0.2.0/24", pve_ceph_osds=[{"device": "/dev/disk/by-id/nvme-X"}]
    )
    assert verdict.errors == []
    assert [warning in one for one in verdict.warnings if "pve_ceph_mons" in one] == ([True] if warning else [])


def test_one_mac_address_for_all_nodes_is_refused(validate):
    errors = validate(3, pve_network_interfaces=[{**BRIDGE, "hwaddress": "a8:a1:59:00:00:01"}]).errors
    assert [one for one in errors if "hwaddress: a8:a1:59:00:00:01 is already used by node1" in one]


@pytest.mark.parametrize(
    ("entry", "valid"),
    [
        ({"domain": "Node-1.example.org", "alias": "_acme.example.org"}, True),
        ({"domain": "*.lab.example.org"}, False),
        ({"domain": "node1"}, False),
        ({"domain": "node1.example.org."}, False),
        ({"domain": "münchen.example.org"}, False),
        ({"domain": "node1.example.org", "alias": "*.example.org"}, False),
    ],
)
def test_acme_domains(validate, entry, valid):
    accounts = [{"name": "default", "contact": ["ops@example.org"]}]
    errors = validate(pve_certificate_accounts=accounts, pve_certificate_domains=[entry]).errors
    assert ["pve_certificate_domains" in one for one in errors] == ([] if valid else [True])


def test_variables_of_lae_proxmox_get_no_unrelated_proposal(validate):
    errors = validate(**dict.fromkeys(lae.WITHOUT_COUNTERPART, True), pve_zfs_options="zfs_arc_max=1").errors
    assert len(errors) == len(lae.WITHOUT_COUNTERPART) + 1
    assert [one.rpartition("did you mean ")[2] for one in errors if "did you mean" in one] == [
        "`pve_host_module_options`?)"
    ]


def test_one_warning_for_newer_releases():
    assert list(untested({"a": "9.2.41", "b": "8.4.1", "new": None})) == []
    (warning,) = untested({"a": "9.2.11", "b": "9.10.0", "c": "10.0.1"})
    assert warning.startswith("Proxmox VE 10.0.1, 9.10.0 on b, c is newer than 9.3")


CONTAINER = {"name": "media", "kind": "container", "vmid": 150, "storage": "local", "image": "local:vztmpl/os.tar.zst"}


@pytest.mark.parametrize(
    "mount",
    [{"volume": "/srv/media", "mp": "/media"}, {"source": "/srv/media", "mp": "/media"}, "/srv/media,mp=/media"],
    ids=["volume", "source", "text"],
)
def test_bind_mount_in_each_notation(validate, mount):
    assert validate(pve_guests=[CONTAINER | {"mounts": {"mp0": mount}}]).errors == []


def test_ha_resource_may_have_a_name_in_place_of_its_sid(validate):
    verdict = validate(3, pve_ha_guests=[{"name": "vm:110"}, {"sid": "vm:111"}])
    assert (verdict.errors, [one for one in verdict.warnings if "pve_verify_ha_guests" in one]) == ([], [])


@pytest.mark.parametrize("kind", ["container", "vm"])
@pytest.mark.parametrize(("prefix", "warned"), [(24, True), (32, False)])
def test_a_gateway_outside_the_subnet_only_gets_a_warning(validate, kind, prefix, warned):
    """Proxmox gives a container a route to it, but it is more often a typo."""
    image = {"image": "local:import/os.qcow2"} if kind == "vm" else {}
    verdict = validate(
        pve_guests=[CONTAINER | image | {"kind": kind, "address": f"10.1.0.191/{prefix}", "gateway": "10.0.0.14"}]
    )
    assert (verdict.errors, any("10.0.0.14" in one for one in verdict.warnings)) == ([], warned)


def test_a_vrf_has_addresses_and_a_gateway_of_its_own(validate):
    uplink = {
        "name": "eno2.100",
        "addresses": ["198.51.100.1{{ inventory_hostname[-1] }}/24"],
        "gateway": "198.51.100.1",
    }
    interfaces = [BRIDGE | {"gateway": "192.0.2.254"}, uplink | {"vrf": "vrf_office", "ip_forward": True}]
    given = {"pve_networks": {"management": {"cidr": "192.0.2.0/24"}}}
    assert validate(2, pve_network_interfaces=interfaces, **given).errors == []
    errors = validate(2, pve_network_interfaces=[interfaces[0], uplink], **given).errors
    assert any("already has a default gateway" in one for one in errors)
