# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""AWX sorts hosts and keys. That changes nothing, or the validation says so."""

import json
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.ceph.phases import ceph_cluster
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.cluster.phases import cluster
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.host.phases import base
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources.phases import resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_no_drift import first_node
from validate_in_process import judge

EXAMPLES = sorted(one.parent for one in (Path(__file__).parents[2] / "inventories").glob("*/hosts.yml"))
SHOP = {"name": "shop", "kind": "vm", "vmid": 140, "tags": ["web", "sql"]}


def written(directory, hosts=("ash",), **variables):
    own = {name: {"ansible_host": f"192.0.2.{number}"} for number, name in enumerate(hosts, 11)}
    group = {"hosts": own, "vars": {"pve_cluster_name": "wood", **variables}}
    (directory / "hosts.yml").write_text(yaml.safe_dump({"pve": group}, sort_keys=False))
    return directory / "hosts.yml"


def about_order(path):
    return [one for one in judge(path).warnings if "AWX" in one]


@pytest.mark.parametrize(
    ("variable", "rules", "conflict"),
    [
        ("pve_guest_storages", {"mail": ["ssd", "nas"], "*": ["nas", "ssd"]}, "whether guests get ssd or nas"),
        ("pve_guest_storages", {"web": "nas, ssd", "sql": "ssd, nas"}, "`web` and `sql` decides"),
        ("pve_guest_storages", {"web": "nas, ssd", "mail": "ssd, nas"}, None),
        ("pve_guest_storages", {"sql": "ssd", "*": ["nas", "ssd"]}, None),
        ("pve_upgrade_guests", {"web": "interrupt", "shop": "migrate"}, "decides what happens to 140"),
        ("pve_upgrade_guests", {"sql": "keep", "140": "interrupt"}, "decides what happens to 140"),
        ("pve_upgrade_guests", {"web": "keep", "mail": "migrate", "*": "interrupt"}, None),
    ],
)
def test_keys_whose_order_counts_can_be_a_list(tmp_path, variable, rules, conflict):
    warnings = about_order(written(tmp_path, pve_guests=[SHOP], **{variable: rules}))
    assert [conflict in one for one in warnings] == ([True] if conflict else [])
    listed = {variable: [{key: rule} for key, rule in rules.items()]}
    assert about_order(written(tmp_path, pve_guests=[SHOP], **listed)) == []
    assert list(Values("ash", listed, DataLoader())[variable].items()) == list(rules.items())


@pytest.mark.parametrize("entries", [["keep"], [{"a": "keep", "b": "keep"}], [{"a": "keep"}, {"a": "migrate"}]])
def test_lists_that_state_no_order(tmp_path, entries):
    (error,) = judge(written(tmp_path, pve_upgrade_guests=entries)).errors
    assert "ash: pve_upgrade_guests: " in error


def test_two_networks_in_the_vlan_of_a_guest(tmp_path):
    variables = {
        "pve_networks": {"old": {"cidr": "192.0.2.0/24", "vlan": 7}, "new": {"cidr": "198.51.100.0/24", "vlan": 7}},
        "pve_guest_netbox": {"url": "https://netbox.example.org", "token": "0123456789"},
    }
    shop = SHOP | {"address": "netbox", "vlan": 7}
    (warning,) = about_order(written(tmp_path, pve_guests=[shop], **variables))
    assert "decides its address" in warning
    assert about_order(written(tmp_path, pve_guests=[shop | {"network": "old"}], **variables)) == []


def test_the_first_node_is_validated(tmp_path):
    hosts = ("oak", "ash", "elm")
    (warning,) = about_order(written(tmp_path, hosts))
    assert "the first node is oak here, but ash in AWX" in warning
    assert about_order(written(tmp_path, hosts, pve_cluster_first_node="oak")) == []
    (error,) = judge(written(tmp_path, hosts, pve_cluster_first_node="oka")).errors
    assert "pve_cluster_first_node" in error


def test_a_job_does_not_warn_of_its_random_order(tmp_path, monkeypatch):
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", "/runner")
    assert about_order(written(tmp_path, ("oak", "ash", "elm"))) == []


@pytest.mark.parametrize(("hosts", "job"), [(["ash", "elm", "oak"], {}), (["elm", "oak", "ash"], {"awx_job_id": 3})])
@pytest.mark.parametrize(("stated", "first"), [("oak", "oak"), ("", "ash")])
def test_what_the_first_node_does(tmp_path, stated, first, hosts, job):
    alone = {"member": False, "name": None, "unfinished": None, "quorate": False, "nodes": []}
    path = written(
        tmp_path,
        hosts,
        pve_cluster_first_node=stated,
        pve_access_tokens=[{"userid": "ci@pve", "tokenid": "a", "secret_file": "/root/token"}],
        pve_base_proxy="http://{{ inventory_hostname }}:3128",
    )
    (tmp_path / "host_vars").mkdir()
    for name in hosts:
        seen = {"__pve_seen": {"node": {"hostname": name, "cluster": alone}}}
        (tmp_path / f"host_vars/{name}.json").write_text(json.dumps(seen))
    play = {"ansible_play_hosts": hosts, "ansible_play_hosts_all": hosts}
    host = Run(first_node(path).run.variables | play | job, DataLoader()).own
    assert host.run.nodes == list(ceph_cluster.nodes(host)) == ["ash", "elm", "oak"]
    assert cluster.seed(host) == resources.keeper(host) == first
    assert base.of_guest(host)["proxy"] == f"http://{first}:3128"


def backwards(value):
    if isinstance(value, dict):
        return {key: backwards(value[key]) for key in reversed(value)}
    return [backwards(one) for one in value] if isinstance(value, list) else value


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: path.name)
def test_the_order_of_keys_changes_no_guest_or_backup_of_an_example(example):
    host = first_node(example)
    turned = Run(backwards(host.run.variables), host.run.loader).own
    assert (guest.modules(turned), backup.modules(turned)) == (guest.modules(host), backup.modules(host))
