"""Validation of settings that defeat each other."""

import pytest
import yaml
from validate_in_process import judge

BRIDGE = {"name": "vmbr1", "bridge_ports": ["eno2"], "bridge_vlan_aware": True, "bridge_vids": "7 100-199"}
GUEST = {"name": "crm", "kind": "vm", "vmid": 300, "node": "pve1"}
JOB = {"id": "often", "storage": "vault", "all": True, "schedule": "21:00", "prune_backups": {"keep_daily": 5}}
PRUNE = {"id": "whole", "store": "store1", "schedule": "daily", "keep_last": 2}


@pytest.fixture
def warnings(tmp_path):
    def run(word, server=None, **variables):
        hosts = {f"pve{number}": {"ansible_host": f"192.0.2.1{number}"} for number in (1, 2, 3)}
        groups = {"pve": {"hosts": hosts, "vars": {"pve_cluster_name": "prod", **variables}}}
        if server:
            groups["pbs"] = {"hosts": {"pbs1": {"ansible_host": "192.0.2.20", **server}}}
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups))
        verdict = judge(tmp_path / "hosts.yml")
        assert verdict.errors == []
        return [one for one in verdict.warnings if word in one]

    return run


def test_a_job_against_the_retention_of_a_storage_on_a_backup_server(warnings):
    storage = {"storage": "vault", "host": "pbs1", "datastore": "store1", "prune_backups": {"keep_monthly": 6}}
    jobs = [JOB, {"id": "rarely", "storage": "vault", "vmid": "300", "schedule": "monthly"}]
    (text,) = warnings("prunes by", {"pbs_server_state": "merged"}, pve_backup_storages=[storage], pve_backup_jobs=jobs)
    assert "job often (keep_daily: 5) and job rarely with the storage's retention (keep_monthly: 6)" in text
    assert warnings("prunes by", pve_backup_jobs=jobs) == []


def test_a_job_against_a_prune_job(warnings):
    storage = {"storage": "vault", "type": "pbs", "server": "192.0.2.20", "datastore": "store1", "username": "a@pbs"}
    (text,) = warnings(
        "kept", {"pbs_server_prune_jobs": [PRUNE]}, pve_storage_definitions=[storage], pve_backup_jobs=[JOB]
    )
    assert "prune job whole (keep_last: 2) prune the same backups on pbs1. Of a guest's backups, about 2 to 3" in text


@pytest.mark.parametrize(
    ("outer", "count"), [({}, 1), ({"max-depth": "1"}, 0), ({"ns": "ab"}, 0), ({"disable": True}, 0)]
)
def test_prune_jobs_of_nested_namespaces(warnings, outer, count):
    jobs = [PRUNE | outer, PRUNE | {"id": "inner", "ns": "a/b", "keep_yearly": 3}]
    assert len(warnings("the same backups in store1/a/b", {"pbs_server_prune_jobs": jobs})) == count


def test_vlans_of_guests_vnets_and_nodes(warnings):
    found = warnings(
        "does not carry",
        pve_network_interfaces=[BRIDGE, {"name": "vmbr1.7"}, {"name": "vmbr1.8"}],
        pve_guests=[GUEST | {"bridge": "vmbr1", "vlan": "200"}],
        pve_guest_vms=[{"vmid": 301, "networks": {"net1": {"bridge": "vmbr1", "tag": 150, "trunks": [7, 9]}}}],
        pve_sdn_zones=[{"zone": "lan", "type": "vlan", "bridge": "vmbr1", "nodes": ["pve2"]}],
        pve_sdn_vnets=[{"vnet": "lab", "zone": "lan", "tag": 99}],
    )
    assert {text.partition(": ")[2].partition(", so")[0] for text in found} == {
        "pve_guests[crm].networks.net0: vmbr1 on pve1 does not carry VLAN 200",
        "pve_guest_vms[301].networks.net1: vmbr1 on pve1, pve2, pve3 does not carry VLAN 9",
        "pve_sdn_vnets[lab].tag: vmbr1 on pve2 does not carry VLAN 99",
        *(f"pve_network_interfaces[vmbr1.8]: vmbr1 on pve{number} does not carry VLAN 8" for number in (1, 2, 3)),
    }


@pytest.mark.parametrize("bridge", [{"bridge_vids": None}, {"bridge_ports": []}, {"bridge_vids": [7, "200-201"]}])
def test_bridges_that_block_nothing(warnings, bridge):
    guests = [GUEST | {"bridge": "vmbr1", "vlan": 200}]
    assert warnings("VLAN", pve_network_interfaces=[BRIDGE | bridge], pve_guests=guests) == []


def test_ha_with_local_disks(warnings):
    site = {"pve_guests": [GUEST], "pve_ha_guests": [{"sid": "vm:300"}]}
    assert warnings("recover", **site) == []
    site["pve_guest_defaults"] = {"storage": "local-zfs"}
    assert len(warnings("lacks scsi0 on local-zfs", **site)) == 1
    site["pve_datacenter_replication_jobs"] = [{"id": "300-0", "type": "local", "target": "pve3"}]
    assert warnings("recover", **site) == []
    site["pve_ha_placement"] = [{"name": "pair", "how": "prefer", "guests": ["vm:300"], "nodes": ["pve3"]}]
    assert len(warnings("on pve2, where it has no replica", **site)) == 1
    site["pve_ha_placement"] = [{"name": "pair", "how": "exclude", "guests": ["vm:300"], "nodes": ["pve2"]}]
    assert warnings("recover", **site) == []


@pytest.mark.parametrize(
    ("pools", "text"),
    [
        ([{"name": "db", "crush_rule": "nvme"}], "db with a device class, and .mgr without"),
        (
            [{"name": "ec", "erasure_coding": "k=2,m=1,device-class=hdd"}],
            "ec with a device class, and .mgr, ec without",
        ),
        ([{"name": "db", "crush_rule": "nvme"}, {"name": ".mgr", "crush_rule": "nvme"}], ""),
        ([{"name": "db", "crush_rule": "nvme", "pg_num": 256}], ""),
        ([{"name": "db"}], ""),
        ([{"name": "db", "min_size": 1}], "accepts writes to a single copy"),
    ],
)
def test_ceph_pools(warnings, pools, text):
    found = warnings(
        "pve_ceph_pools",
        pve_ceph_network="192.0.2.0/24",
        pve_ceph_mons=["pve1", "pve2", "pve3"],
        pve_ceph_crush_rules=[{"name": "nvme", "type": "replicated", "device_class": "nvme"}],
        pve_ceph_pools=pools,
    )
    assert [text in one for one in found] == [True] * bool(text), found


def test_glusterfs_is_shared(warnings):
    site = {"pve_guests": [GUEST | {"storage": "gfs"}], "pve_ha_guests": [{"sid": "vm:300"}]}
    storage = {"storage": "gfs", "type": "glusterfs", "server": "192.0.2.30", "volume": "vms"}
    assert warnings("recover", pve_storage_definitions=[storage], **site) == []


def test_a_list_as_the_name_of_a_pool_is_an_error(tmp_path):
    host = {"ansible_host": "192.0.2.11", "pve_ceph_mons": ["pve1"], "pve_ceph_pools": [{"name": ["db"]}]}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": {"pve1": host}}}))
    assert any("pve_ceph_pools" in one and "name" in one for one in judge(tmp_path / "hosts.yml").errors)


def test_ha_guests_on_local_disks_get_one_warning_for_each_storage(warnings):
    guests = []
    for vmid in range(100, 140):
        disk = {"storage": "local-lvm" if vmid < 130 else "local-zfs", "size": "4G"}
        guests.append({"vmid": vmid, "disks": {f"scsi{vmid % 3}": disk}})
    resources = [{"sid": f"vm:{one['vmid']}"} for one in guests]
    thin, zfs = warnings("HA cannot recover", pve_guest_vms=guests, pve_ha_guests=resources)
    assert "pve_ha_guests[vm:100, vm:101, " in thin
    assert "(30 in all)]: HA cannot recover the guest on another node, which lacks the volumes on local-lvm" in thin
    assert "(10 in all)" in zfs
