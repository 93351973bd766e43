"""Warnings about keys and directories, and the advice for variables that are easily confused."""

import pytest
import test_design_warnings
import yaml
from validate_in_process import judge

validate = test_design_warnings.validate

KEY = "pve2b-0123456789"
LDAP = {
    "realm": "corp",
    "type": "ldap",
    "server1": "ldap.example.org",
    "base_dn": "dc=example,dc=org",
    "user_attr": "uid",
}
ACTIVE_DIRECTORY = {"realm": "corp", "type": "ad", "server1": "dc.example.org", "domain": "example.org"}


def test_one_subscription_key_for_several_nodes(validate):
    verdict = validate({"pve_host_subscription_key": "pve2b-aaaaaaaaaa"}, pve_host_subscription_key=KEY)
    (text,) = verdict.warnings
    assert text.startswith("oak1, oak2: pve_host_subscription_key: ")
    assert (verdict.errors, "0123456789" in text) == ([], False)


@pytest.mark.parametrize(
    ("realm", "said"),
    [
        (LDAP, None),
        (LDAP | {"mode": "ldap"}, "unencrypted"),
        (ACTIVE_DIRECTORY | {"mode": "ldap", "verify": True}, "unencrypted"),
        (LDAP | {"verify": False}, "without verify"),
        (LDAP | {"mode": "ldap+starttls", "verify": "no"}, "without verify"),
        (LDAP | {"mode": "ldap+starttls", "verify": "yes"}, None),
        (LDAP | {"state": "absent"}, None),
    ],
)
def test_a_directory_without_verified_tls(validate, realm, said):
    verdict = validate(pve_access_realms=[realm])
    assert (verdict.errors, [said in text for text in verdict.warnings]) == ([], [True] if said else [])


def test_the_same_on_backup_servers(tmp_path):
    servers = {"pbs1": {"ansible_host": "192.0.2.31"}, "pbs2": {"ansible_host": "192.0.2.32"}}
    variables = {"pbs_server_realms": [LDAP | {"mode": "ldap"}], "pbs_server_subscription_key": "pbsb-0123456789"}
    groups = {"pve": {"hosts": {"oak1": {"ansible_host": "192.0.2.11"}}}, "pbs": {"hosts": servers, "vars": variables}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups))
    found = {(one.host, one.design) for one in judge(tmp_path / "hosts.yml").findings if one.design}
    assert found == {(name, one) for name in servers for one in ("ldap-unverified", "subscription-key-shared")}


@pytest.mark.parametrize("variable", ["pve_host_dns", "pve_host_nameservers", "pve_dns_servers"])
def test_the_variable_for_resolvers_is_proposed(validate, variable):
    (text,) = validate(**{variable: ["192.0.2.53"]}).errors
    assert "did you mean `pve_datacenter_node_dns`" in text


def test_one_line_about_a_tagged_management_vlan(validate):
    own = {"name": "eno1.10", "addresses": ["{{ ansible_host }}/24"], "gateway": "192.0.2.1"}
    verdict = validate(pve_install_bmc_address="198.51.100.{{ n }}", pve_network_interfaces=[{"name": "eno1"}, own])
    (text,) = (text for text in verdict.warnings if "tagged VLAN" in text)
    assert text.startswith("oak1, oak2, oak3: ")


@pytest.mark.parametrize("disks", [[], ["/dev/disk/by-id/wwn-1"]])
def test_a_bmc_without_disks_may_be_meant_for_power_control(validate, disks):
    errors = validate(nodes=1, pve_install_bmc_address="198.51.100.11", pve_install_disks=disks).errors
    assert any("pve_power_bmc" in text for text in errors) == (not disks)
