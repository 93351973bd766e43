# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first inventory of machines that may have any name, and may lie. That it is valid is in tests/unit/test_examples.py."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import new_inventory
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.new_inventory import Machine, Unusable

from .preflight import racks


def machine(number: int, connection: dict[str, Any] | None = None, **facts: Any) -> Machine:
    return Machine(f"10.99.0.1{number}", {**racks.facts(number), **facts}, connection or {})


def made(*machines: Machine) -> tuple[dict[str, Any], dict[str, Any], str]:
    """The hosts with their variables, the variables of the group, and the whole text."""
    files = new_inventory.files(machines)
    hosts = yaml.safe_load(files["hosts.yml"])["all"]["children"]["pve"]["hosts"]
    return hosts, yaml.safe_load(files["group_vars/pve.yml"]), "".join(files.values())


def names(*given: str, installed: bool = False) -> list[str]:
    proxmox = {"installed": installed, "version": None, "release": None}
    hosts, _group, _text = made(*(machine(number, fqdn=name, proxmox=proxmox) for number, name in enumerate(given, 1)))
    return list(hosts)


def test_what_the_machines_have() -> None:
    hosts, group, text = made(machine(1, {"ansible_user": "root"}), machine(2, {"ansible_user": "root"}))
    assert hosts == {
        f"pve{number}.example.org": {
            "ansible_host": f"10.99.0.1{number}",
            "management_nic": "eno1",
            "network2_nic": "eno2",
            "network2_address": f"10.97.0.1{number}",
        }
        for number in (1, 2)
    }
    assert group == {
        "ansible_user": "root",
        "pve_cluster_name": "cluster",
        "pve_networks": {
            "management": {"cidr": "10.99.0.0/24", "gateway": "10.99.0.1", "purposes": ["management", "cluster"]},
            "network2": {"cidr": "10.97.0.0/24"},
        },
    }
    assert text.count("devices:\n          #       - /dev/disk/by-id/ata-SDB\n") == 2
    assert "pve_ceph" not in text, "two nodes are not enough"


def test_names() -> None:
    assert names("alpha.lan", "beta") == ["alpha.lan", "beta"]
    assert names("debian.lan", "debian.lan", "pve1.lan") == ["pve2.lan", "pve3.lan", "pve1.lan"]
    assert names("localhost.localdomain", "-", "pve") == ["pve1", "pve2", "pve3"]


def test_a_node_cannot_get_another_name() -> None:
    assert names("pve.lan", "pve2.lan", installed=True) == ["pve.lan", "pve2.lan"]
    with pytest.raises(Unusable, match=r"10\.99\.0\.11: `pve` is not a unique name among 10\.99\.0\.11, 10\.99\.0\.12"):
        names("pve.lan", "pve.lan", installed=True)


def test_an_address_that_the_machine_does_not_have() -> None:
    hosts, _group, text = made(machine(1, {"ansible_host": "203.0.113.7"}))
    assert hosts["pve1.example.org"]["pve_host_address"] == "10.99.0.11"
    assert 'addresses: ["{{ pve_host_address }}/24"]' in text


def test_networks_that_are_not_shared() -> None:
    def docker(number: int) -> list[dict[str, Any]]:
        local = {"interface": "docker0", "address": "172.17.0.1", "prefix": 16, "scope": "global", "sdn": False}
        return [racks.facts(number)["addresses"][0], local]

    for machines in ((1,), (1, 2)):
        _hosts, group, _text = made(*(machine(number, addresses=docker(number)) for number in machines))
        assert list(group["pve_networks"]) == ["management"]
    routed = {"interface": "eno1", "address": "10.88.0.12", "prefix": 24, "scope": "global", "sdn": False}
    _hosts, group, text = made(machine(1), machine(2, {"ansible_host": "10.88.0.12"}, addresses=[routed]))
    assert list(group["pve_networks"]) == ["management", "management2"]
    assert "vmbr0" not in text


def test_a_node_with_a_bridge_keeps_it() -> None:
    address = {"interface": "vmbr0", "address": "10.99.0.11", "prefix": 24, "scope": "global", "sdn": False}
    hosts, _group, text = made(machine(1, addresses=[address]))
    assert (hosts["pve1.example.org"], "vmbr0" in text) == ({"ansible_host": "10.99.0.11"}, False)


def test_what_a_host_reports_stays_text() -> None:
    evil = 'x\n        ansible_connection: local\u2028ansible_host: \'{{ lookup("pipe", "id") }}\'\x07'
    disks = [racks.disk("sdb", model=evil, stable_id=f"/dev/disk/by-id/{evil}"), racks.disk("sdc", stable_id=None)]
    good, bad = machine(1), machine(1, disks=disks, fqdn=evil, proxmox={"installed": False})
    bad.facts["system"]["product"] = bad.facts["nics"][0]["driver"] = evil
    hosts, group, text = made(bad)
    assert hosts == {"pve1": made(good)[0]["pve1.example.org"]}
    assert group == made(good)[1]
    assert "pve_storage_local" not in text


@pytest.mark.parametrize(
    "facts", [{"disks": 5}, {"addresses": [{}]}, {"gateways": None}, {"nics": [[]]}, {"proxmox": "no"}]
)
def test_facts_that_no_module_returns(facts: dict[str, Any]) -> None:
    with pytest.raises(Unusable, match=r"10\.99\.0\.11: .* compromised"):
        made(machine(1, **facts))


@pytest.mark.parametrize("name", ["north", "007", "no"])
def test_members_keep_the_name_of_their_cluster(name: str) -> None:
    machines = [machine(1), machine(2, cluster_name=name)]
    _hosts, group, text = made(*machines)
    assert group["pve_cluster_name"] == name
    assert "baremetal.proxmox.gather" in text and "pve_cluster_links" not in text
    (warning,) = new_inventory.warnings(machines)
    assert warning.startswith(f"10.99.0.12: already in the cluster {name}.")


def test_a_reported_cluster_name_is_no_template() -> None:
    assert made(machine(1, cluster_name="{{7*7}}"))[1]["pve_cluster_name"] == "cluster"


def test_the_proposed_pool_has_a_name_that_no_machine_uses() -> None:
    contents = [{"what": "zfs", "pool": "tank"}, {"what": "lvm", "volume_group": "tank2", "logical_volumes": []}]
    used = racks.disk("sdc", empty=False, contents=[{"device": "/dev/sdc", "text": "data", **one} for one in contents])
    assert made(machine(1), machine(2, disks=[racks.disk(), used]))[2].count("- name: tank3\n") == 2


def test_no_second_ceph_is_proposed() -> None:
    assert "pve_ceph" not in made(machine(1), machine(2), machine(3, ceph={"fsid": racks.CLUSTER}))[2]
