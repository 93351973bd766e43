"""Design warnings about corosync's links, MTUs and VLANs."""

import re

import pytest
import test_design_warnings
import yaml
from validate_in_process import judge

validate = test_design_warnings.validate

MAIN, SECOND, THIRD = "{{ ansible_host }}", "198.51.100.{{ n }}", "203.0.113.{{ n }}"
BOND = {"name": "bond0", "slaves": ["eno1", "eno2"], "bond_mode": "802.3ad", "bond_lacp_rate": "fast"}
AWARE = {"name": "vmbr0", "bridge_ports": ["bond0"], "bridge_vlan_aware": True}
HA = {"pve_ha_guests": [{"sid": "vm:110"}]}
MONITORS = {"pve_ceph_mons": ["oak1", "oak2", "oak3"]}
CEPH, MIGRATION, UPLINK = "corosync-beside-ceph", "corosync-beside-migration", "corosync-one-uplink"


def has(name, address, **more):
    return {"name": name, "addresses": [f"{address}/{64 if ':' in address else 24}"], **more}


def links(*addresses, priorities=()):
    found = [{"number": number, "address": address} for number, address in enumerate(addresses)]
    for link, priority in zip(found, priorities, strict=False):
        link["priority"] = priority
    return {"pve_cluster_links": found}


def interfaces(*items):
    return {"pve_network_interfaces": list(items)}


def ceph(network):
    return {**MONITORS, "pve_ceph_network": network}


def migration(network):
    return {"pve_datacenter_options": {"migration": {"type": "secure", "network": network}}}


def ids(verdict):
    """One for each line."""
    assert verdict.errors == []
    return [found for text in verdict.warnings for found in re.findall(r"add `([a-z-]+): REASON`", text)]


ON_BOND = interfaces(BOND, has("bond0.10", MAIN), has("bond0.20", SECOND))
OWN_NIC = interfaces(BOND, AWARE, has("vmbr0.10", MAIN), has("vmbr0.30", THIRD), has("eno3", SECOND))
OVS = interfaces(
    {"name": "bond0", "ovs_bonds": ["eno1", "eno2"]},
    {"name": "vmbr0", "ovs_ports": ["bond0", "main", "sync"]},
    has("main", MAIN, type="OVSIntPort"),
    has("sync", SECOND, type="OVSIntPort"),
)
SIX = interfaces(has("eno1", MAIN), has("eno2", "2001:db8::{{ n }}"))
EXTERNAL = {"storage": "far", "type": "rbd", "monhost": ["198.51.100.1:6789"], "pool": "pve"}
COROSYNC = {
    "everything on one bond": (
        ON_BOND | links(SECOND, MAIN) | ceph("198.51.100.0/24") | migration("198.51.100.0/24"),
        [UPLINK, CEPH, MIGRATION],
    ),
    "no links, on a bond": (ON_BOND, [UPLINK, MIGRATION]),
    "Open vSwitch": (OVS | links(SECOND, MAIN), [UPLINK, MIGRATION]),
    "a busy fallback": (OWN_NIC | links(SECOND, THIRD) | ceph("203.0.113.0/24"), []),
    "the fallback has the priority": (
        OWN_NIC | links(SECOND, THIRD, priorities=(5, 10)) | ceph("203.0.113.0/24"),
        [CEPH, MIGRATION],
    ),
    "the second link is the quiet one": (OWN_NIC | links(MAIN, SECOND, priorities=(5, 10)), []),
    "Ceph in another VLAN of the bond": (
        OWN_NIC | links(MAIN, SECOND) | ceph("203.0.113.0/24") | migration("198.51.100.0/24"),
        [CEPH],
    ),
    "Ceph's cluster network": (
        links(SECOND) | ceph("203.0.113.0/24") | {"pve_ceph_cluster_network": "198.51.100.0/24"},
        [CEPH],
    ),
    "Ceph's network by its purpose": (
        links(SECOND)
        | MONITORS
        | {
            "pve_networks": {
                "a": {"cidr": "192.0.2.0/24"},
                "b": {"cidr": "198.51.100.0/24", "purposes": ["ceph_public"]},
            }
        },
        [CEPH],
    ),
    "an external Ceph": (OWN_NIC | links(SECOND, MAIN) | {"pve_storage_definitions": [EXTERNAL]}, [CEPH]),
    "IPv6": (SIX | links("2001:db8::{{ n }}", MAIN) | migration("2001:db8::/64"), [MIGRATION]),
    "the default migration network": (links(MAIN, SECOND), [MIGRATION]),
    "Ceph elsewhere, without links": (ceph("203.0.113.0/24"), [MIGRATION]),
    "two links on one of two NICs": (
        interfaces(has("eno1", MAIN), has("eno2.20", SECOND), has("eno2.30", THIRD)) | links(SECOND, THIRD),
        [UPLINK],
    ),
    "a second NIC beside an unlisted one": (interfaces(has("eno2", SECOND)), [MIGRATION]),
    "one network": (ceph("192.0.2.0/24"), ["corosync-one-nic"]),
    "one NIC with VLANs": (
        interfaces(AWARE | {"bridge_ports": ["enp{{ n }}s0"]}, has("vmbr0.10", MAIN), has("vmbr0.20", SECOND))
        | links(SECOND, MAIN)
        | ceph("198.51.100.0/24"),
        ["corosync-one-nic"],
    ),
}


@pytest.mark.parametrize(("variables", "expected"), COROSYNC.values(), ids=COROSYNC)
def test_the_links_of_corosync(validate, variables, expected):
    assert ids(validate(**HA, **variables)) == expected


def test_links_only_matter_with_ha_and_can_be_accepted(validate):
    variables, expected = COROSYNC["everything on one bond"]
    assert ids(validate(**variables)) == []
    assert ids(validate(**HA, **variables, pve_validate_known=dict.fromkeys(expected, "A lab"))) == []
    assert ids(validate(nodes=1, **HA, **ON_BOND)) == []


@pytest.mark.parametrize(
    ("meant", "option", "warns"),
    [
        ("fast", {}, True),
        ("fast", migration("192.0.2.0/24"), True),
        ("fast", migration("203.0.113.0/24"), False),
        ("main", {}, False),
    ],
)
def test_the_purpose_migration(validate, meant, option, warns):
    networks = {"main": {"cidr": "192.0.2.0/24"}, "fast": {"cidr": "203.0.113.0/24"}}
    networks[meant]["purposes"] = ["migration", "backup"]
    assert ids(validate(pve_networks=networks, **option)) == ["migration-purpose"] * warns


@pytest.mark.parametrize(
    "own", [[has("ens5", SECOND)], [BOND, has("bond0.20", SECOND)], [has("ens5", SECOND, mtu=1500)]], ids=str
)
def test_a_node_with_another_mtu(validate, own):
    usual = interfaces(has("eno9", MAIN), BOND | {"mtu": 9000}, has("bond0.20", SECOND))
    (text,) = validate(interfaces(has("eno9", MAIN), *own), **usual).warnings
    assert text.startswith("oak3: ")
    assert "MTU 1500 in 198.51.100.0/24, but 9000 on oak1, oak2" in text


def test_a_backup_server_with_another_mtu_than_the_declared_one(tmp_path):
    node = {"pve_cluster_name": "oak", "pve_networks": {"all": {"cidr": "192.0.2.0/24", "mtu": 9000}}}
    node |= interfaces(has("eno1", MAIN, mtu=9000))
    nodes = {f"oak{one}": {"ansible_host": f"192.0.2.{one}", "n": one} for one in (1, 2, 3)}
    server = {"ansible_host": "192.0.2.9", "n": 9, "pbs_server_interfaces": [has("eno1", MAIN)]}
    groups = {"pve": {"hosts": nodes, "vars": node}, "pbs": {"hosts": {"pbs1": server}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups))
    (text,) = judge(tmp_path / "hosts.yml").warnings
    assert text.startswith("pbs1: pbs_server_interfaces[eno1].mtu: MTU 1500 in 192.0.2.0/24, but 9000 on oak1")


def test_each_layer_that_lacks_the_mtu_is_named(validate):
    stacked = interfaces(BOND, {"name": "bond0.200"}, has("vmbr0", MAIN, bridge_ports=["bond0.200"], mtu=9000))
    (text,) = validate(**stacked).errors
    assert "1500" not in text
    assert text.endswith("Set mtu: 9000 on each layer below it: bond0.200, bond0")


@pytest.mark.parametrize("port", ["bond0", "bond0.200"])
def test_jumbo_frames_on_a_bond_without_mtu_stay_valid(validate, port):
    bridge = has("vmbr0", MAIN, bridge_ports=[port], mtu=9216)
    assert ids(validate(**interfaces(BOND, bridge))) == ["mtu-of-bond"]
    assert ids(validate(**interfaces(BOND | {"mtu": 9216}, bridge))) == []


GUEST = {"name": "dns", "kind": "container", "vmid": 120, "image": "local:vztmpl/debian-13.tar.zst", "storage": "local"}
IN_VLAN = {"pve_guests": [GUEST | {"bridge": "vmbr0", "vlan": 94}]}
TRUNK = {"pve_guest_vms": [{"vmid": 121, "networks": {"net0": {"bridge": "vmbr0", "trunks": "90-99"}}}]}
VNET = {
    "pve_sdn_zones": [{"zone": "lan", "type": "vlan", "bridge": "vmbr0"}],
    "pve_sdn_vnets": [{"vnet": "office", "zone": "lan", "tag": 94}],
}
PLAIN = {"name": "vmbr0", "bridge_ports": ["bond0"]}
VLANS = {
    "a guest": ([AWARE, has("bond0.94", MAIN)], IN_VLAN, True),
    "a trunk": ([AWARE, has("bond0.94", MAIN)], TRUNK, True),
    "a VNet": ([AWARE, has("vlan94", MAIN, vlan_raw_device="bond0")], VNET, True),
    "the port of another bridge": ([AWARE, has("vmbr94", MAIN, bridge_ports=["bond0.94"])], IN_VLAN, True),
    "a traditional bridge": ([PLAIN, has("bond0.94", MAIN)], IN_VLAN, True),
    "as in Proxmox's guide": ([PLAIN, has("vmbr0v94", MAIN, bridge_ports=["bond0.94"])], IN_VLAN, False),
    "on the bridge": ([AWARE, has("vmbr0.94", MAIN)], IN_VLAN, False),
    "another VLAN": ([AWARE, has("bond0.95", MAIN)], IN_VLAN, False),
}


@pytest.mark.parametrize(("own", "users", "warns"), VLANS.values(), ids=VLANS)
def test_a_vlan_interface_below_the_bridge(validate, own, users, warns):
    verdict = validate(**interfaces(BOND, *own), **users)
    assert ids(verdict) == ["vlan-taken"] * warns
    assert not warns or any("vmbr0.94" in text for text in verdict.warnings)


GONE = {"name": "vmbr0", "state": "absent"}
STAYS = has("eno9", MAIN, state="present")
REMOVALS = {
    "nothing needs it": (interfaces(STAYS, AWARE | GONE), None),
    "the only item": (interfaces(GONE), None),
    "a VLAN on it": (interfaces(GONE, has("vmbr0.10", MAIN)), "while vmbr0.10 needs it"),
    "a guest on it": (interfaces(STAYS, GONE) | IN_VLAN, "which has state: absent"),
    "the main address": (interfaces(has("vmbr0", MAIN) | GONE), "the main address"),
    "overridden": (interfaces(GONE) | {"pve_network_state": "overridden"}, "without network"),
    "another state": (interfaces(STAYS | {"state": "gone"}), "expected present or absent"),
    "no name": (interfaces(STAYS, {"state": "absent"}), "without a name"),
}


@pytest.mark.parametrize(("variables", "problem"), REMOVALS.values(), ids=REMOVALS)
def test_an_absent_interface(validate, variables, problem):
    errors = validate(nodes=1, **variables).errors
    assert [problem and problem in text for text in errors] == ([True] if problem else [])


@pytest.mark.parametrize(
    "variables",
    [{"pve_ha_guests": ["vm:110", 7]}, HA | interfaces(has("vlan7", MAIN, vlan_raw_device=["eno1"]))],
    ids=["an HA guest", "a device"],
)
def test_a_value_of_the_wrong_type_is_an_error_and_no_crash(validate, variables):
    assert validate(**variables).errors
