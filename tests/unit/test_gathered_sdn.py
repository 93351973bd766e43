"""A gathered inventory knows the packages of SDN and the vote of a QDevice."""

from types import SimpleNamespace

import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.corosync import parse_conf
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import host, sdn
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import inventory_files
from validate_in_process import judge

NODES = "".join(f"node {{\nname: pve{one}\nnodeid: {one}\nring0_addr: 192.0.2.1{one}\n}}\n" for one in (1, 2))
DEVICE = "quorum {\ndevice {\nmodel: net\nnet {\nhost: 192.0.2.9\n}\n}\n}\n"
COROSYNC = f"nodelist {{\n{NODES}}}\n{DEVICE}totem {{\ncluster_name: shop\nconfig_version: 1\n}}\n"
ZONES = [{"zone": "home", "type": "simple", "dhcp": "dnsmasq", "ipam": "pve"}]


def gathered(name, installed=("chrony", "dnsmasq", "frr")):
    files = {"/etc/pve/sdn/zones.cfg": "simple: home\n\tdhcp dnsmasq\n\tipam pve\n"}
    machine = SimpleNamespace(read=files.get, packages=lambda names: {one: one in installed for one in names})
    found = Found()
    sdn.packages(machine, found)
    host.membership(SimpleNamespace(known_conf=parse_conf(COROSYNC), hostname=name), found)
    return found.variables


def test_two_nodes_with_a_qdevice_and_dhcp_have_no_warning_about_either(tmp_path):
    hosts = {f"pve{one}": {"ansible_host": f"192.0.2.1{one}", **gathered(f"pve{one}")} for one in (1, 2)}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": hosts, "vars": {"pve_sdn_zones": ZONES}}}))
    verdict = judge(tmp_path / "hosts.yml")
    assert (verdict.errors, [one for one in verdict.warnings if "votes" in one or "dnsmasq" in one]) == ([], [])


def test_only_installed_packages_are_listed():
    assert gathered("pve1")["pve_host_packages"] == ["chrony", "dnsmasq"]
    assert "pve_host_packages" not in gathered("pve1", ["chrony"])


def test_the_packages_of_the_current_inventory_stay():
    machine = inventory_files.Machine("pve1", {"host": gathered("pve1")}, kept={"pve_host_packages": "tree,chrony=4.6"})
    assert inventory_files._packages(machine) == {"pve_host_packages": ["tree", "chrony=4.6", "dnsmasq"]}
