"""Validation of LUNs that several hosts claim, and of backup servers that would fill up or lose backups."""

from pathlib import Path

import pytest
import yaml
from example_secrets import SECRETS
from validate_in_process import judge

WWN = "600144f028f88a0000005037a95d0001"
STORE = {"name": "store1", "path": "/srv/store1"}


@pytest.fixture
def verdict(tmp_path):
    def run(**hosts):
        groups = {"pve": {"hosts": {}, "vars": {"pve_cluster_name": "prod"}}, "pbs": {"hosts": {}}}
        for number, name in enumerate(("pve1", "pve2", "pve3", "pbs1"), 11):
            groups[name[:3]]["hosts"][name] = {"ansible_host": f"192.0.2.{number}", **hosts.get(name, {})}
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups))
        return judge(tmp_path / "hosts.yml")

    return run


def local(device):
    return {"pve_storage_local": [{"name": "thin", "type": "lvmthin", "devices": [f"/dev/disk/{device}"]}]}


def hosts_with(text, findings):
    return sorted(one.partition(":")[0] for one in findings if text in one)


def test_one_lun_under_different_names_and_variables(verdict):
    found = verdict(
        pve1=local(f"by-id/wwn-0x{WWN}"),
        pve2=local(f"by-id/scsi-3{WWN}"),
        pve3={"pve_ceph_osds": [{"device": f"/dev/disk/by-id/dm-uuid-mpath-3{WWN}"}]},
        pbs1={"pbs_server_disks": [{"name": "store1", "devices": [f"/dev/disk/by-id/wwn-0x{WWN.upper()}"]}]},
    )
    same = "is the same disk as in pve_storage_local[thin].devices on pve1"
    assert hosts_with(same, found.errors) == ["pbs1", "pve2", "pve3"]


def test_one_wwn_for_osds_is_left_to_preflight(verdict):
    osds = {"pve_ceph_osds": [{"device": f"/dev/disk/by-id/wwn-0x{WWN}"}]}
    found = verdict(pve1=osds, pve2=osds)
    assert [hosts_with("the same disk", one) for one in (found.errors, found.warnings)] == [[], ["pve2"]]


@pytest.mark.parametrize(
    ("device", "warned"),
    [
        ("by-path/pci-0000:01:00.0-nvme-1", []),
        ("by-id/scsi-0QEMU_QEMU_HARDDISK_drive-scsi1", []),
        ("by-path/ip-192.0.2.30:3260-iscsi-iqn.2026-01.org.example:san-lun-1", ["pve2"]),
    ],
)
def test_names_without_a_wwn_may_repeat(verdict, device, warned):
    found = verdict(pve1=local(device), pve2=local(device))
    assert (found.errors, hosts_with("the same disk", found.warnings)) == ([], warned)


@pytest.mark.parametrize(
    ("more", "warned"), [({}, ["pbs1"]), ({"gc-schedule": "daily"}, []), ({"gc_schedule": None}, [])]
)
def test_datastore_without_garbage_collection(verdict, more, warned):
    found = verdict(pbs1={"pbs_server_datastores": [STORE | more]})
    assert (found.errors, hosts_with("never frees space", found.warnings)) == ([], warned)


@pytest.mark.parametrize(("more", "warned"), [({}, ["pbs1"]), ({"ns": "ra"}, []), ({"remove_vanished": "false"}, [])])
def test_pull_job_above_the_namespace_of_a_cluster(verdict, more, warned):
    job = {"id": "pull", "store": "store1", "remote_store": "far1", "remove_vanished": True, **more}
    client = {"pve_backup_storages": [{"storage": "pbs", "host": "pbs1", "datastore": "store1", "namespace": "rack"}]}
    found = verdict(pve1=client, pve2=client, pve3=client, pbs1={"pbs_server_sync_jobs": [job]})
    assert (found.errors, hosts_with("can remove the namespace rack", found.warnings)) == ([], warned)


@pytest.mark.parametrize("example", ["homelab", "single", "two_node"])
def test_site_without_guests_and_backup_jobs_validates(example):
    """How a cluster is built for a restore by hand."""
    skipped = [f"--skip-tags={tag}" for tag in ("guest", "access", "datacenter", "ha", "verify")]
    assert (
        judge(Path(__file__).parents[2] / "inventories" / example, SECRETS | {"pve_backup_jobs": []}, skipped).errors
        == []
    )


SHARED = {"name": "guests", "wwid": f"3{WWN}"}
DEFINED = {"storage": "guests", "type": "lvm", "vgname": "guests"}


@pytest.mark.parametrize(
    ("variables", "problem"),
    [
        ({"pve_storage_definitions": [DEFINED], "pve_backup_jobs": []}, None),
        ({"pve_storage_definitions": [DEFINED], "pve_storage_state": "replaced"}, "with another shared"),
        ({"pve_storage_definitions": [DEFINED | {"vgname": "pve"}]}, "with another vgname"),
        ({"pve_storage_shared": [SHARED, SHARED | {"name": "more"}]}, f"[more].wwid: 3{WWN} is listed twice"),
        ({"pve_storage_shared": [SHARED | {"wwid": "/dev/sdb"}]}, "[guests].wwid: expected a WWID"),
        ({"pve_storage_shared": [{"name": "guests"}]}, "wwid: required"),
        ({"pve_storage_shared": [SHARED | {"name": "thin"}], **local("by-id/a")}, "also a name in pve_storage_local"),
        ({"pve_storage_allow_extend": ["thin"], **local("by-id/a")}, "no ZFS pool `thin` in pve_storage_local"),
        ({"pve_storage_force_import": True}, "pve_storage_force_import"),
        ({"pve_datacenter_node_dns": {"servers": ["dns"]}}, "pve_datacenter_node_dns.servers: expected the IP address"),
    ],
)
def test_shared_groups_and_consents(verdict, variables, problem):
    each = {"pve_storage_shared": [SHARED], **variables}
    errors = verdict(pve1=each, pve2=each, pve3=each).errors
    assert [problem in one for one in errors] == ([True] if problem else []), errors


def test_shared_lun_is_no_local_disk(verdict):
    shared = {"pve_storage_shared": [SHARED]}
    (error,) = verdict(pve1=shared, pve2=shared | local(f"by-id/wwn-0x{WWN}"), pve3=shared).errors
    assert "pve_storage_shared[guests].wwid: the same LUN as in pve_storage_local[thin].devices on pve2" in error


def test_datasets_and_logins_are_checked_without_showing_a_secret(verdict):
    datasets = [{"name": "tank/a", "properties": {"quota": "lots", "recordsiez": "1M", "atime": False, "sync": None}}]
    logins = [{"target": "iqn.2026-01.org.example:san", "portals": "san", "username": "a", "password": "top-secret\n"}]
    found = verdict(
        pve1={"pve_storage_datasets": datasets, "pve_storage_datasets_remove": ["tank/a"]},
        pve2={"pve_storage_iscsi_logins": logins},
        pve3={"pve_zfs_create_volumes": ["rpool/iso"]},
    )
    said = [*found.errors, *found.warnings]
    assert hosts_with("pve_storage_datasets[tank/a].properties.quota: expected a size", found.errors) == ["pve1"]
    assert hosts_with("did you mean `recordsize`", found.warnings) == ["pve1"]
    assert hosts_with("Nothing is destroyed", found.warnings) == ["pve1"]
    assert hosts_with("pve_storage_iscsi_logins[iqn.2026-01.org.example:san].p", found.errors) == ["pve2", "pve2"]
    assert hosts_with("did you mean `pve_storage_datasets`", said) == ["pve3"]
    assert "top-secret" not in str(said)


def copying(job, source_keeps=None, copy_keeps=None):
    """pbs1 copies its datastore store1 to its datastore copy."""
    keeps = {"store1": source_keeps, "copy": copy_keeps}
    return {
        "pbs_server_datastores": [{"name": name, "path": f"/srv/{name}", "gc_schedule": "daily"} for name in keeps],
        "pbs_server_sync_jobs": [{"id": "mirror", "store": "copy", "remote_store": "store1", **job}],
        "pbs_server_prune_jobs": [
            {"id": name, "store": name, "schedule": "daily", **keep} for name, keep in keeps.items() if keep
        ],
    }


@pytest.mark.parametrize(
    ("job", "source_keeps", "copy_keeps", "warning"),
    [
        ({}, {"keep_daily": 7}, None, "backup-copy-unpruned"),
        ({}, None, {"keep_daily": 7, "disable": True}, "backup-copy-unpruned"),
        ({"ns": "site"}, None, {"keep_daily": 7, "ns": "other"}, "backup-copy-unpruned"),
        ({"ns": 2024}, None, None, "backup-copy-unpruned"),
        ({"ns": 2024}, None, {"keep_daily": 7, "ns": 2024}, None),
        ({"ns": 2024, "remove_vanished": True}, {"keep_daily": 7}, {"keep_monthly": 24}, "backup-mirror-retention"),
        ({}, None, {"keep_daily": 7, "ns": "site"}, None),
        ({"remove_vanished": True}, {"keep_daily": 7}, None, None),
        ({"remove_vanished": True}, {"keep_daily": 7}, {"keep_monthly": 24}, "backup-mirror-retention"),
        ({"remove_vanished": True}, {"keep_daily": 7, "ns": "site"}, {"keep_weekly": 8}, "backup-mirror-retention"),
        ({"remove_vanished": True}, {"keep_monthly": 3}, {"keep_daily": 14}, None),
        ({"remove_vanished": True}, None, {"keep_monthly": 24}, None),
        ({}, {"keep_daily": 7}, {"keep_monthly": 24}, None),
    ],
)
def test_the_retention_of_a_copy(verdict, job, source_keeps, copy_keeps, warning):
    found = verdict(pbs1=copying(job, source_keeps, copy_keeps))
    assert not found.errors
    said = [one for one in found.warnings if "`backup-" in one]
    assert [warning in one for one in said] == [True] * bool(warning)


def test_a_backup_server_has_its_own_datasets_and_a_special_device(verdict):
    disks = [f"/dev/disk/by-id/ata-{name}" for name in "ABCD"]
    pool = {"name": "tank", "filesystem": "zfs", "raidlevel": "mirror", "devices": disks[:2], "special": disks[2:]}
    datasets = [{"name": "tank/store", "properties": {"quota": "1T"}}]
    assert not verdict(pbs1={"pbs_server_disks": [pool], "pbs_server_datasets": datasets}).errors
    wrong = {"pbs_server_disks": [pool | {"special": disks[2:3]}], "pbs_server_datasets": [{"name": "tank//a"}]}
    special, dataset = sorted(verdict(pbs1=wrong).errors, reverse=True)
    assert "special: expected 2 disks" in special and "pbs_server_datasets[" in dataset
    found = verdict(pve1={"pve_storage_datasets": datasets}, pbs1={"pve_storage_datasets": datasets})
    (advice,) = [one for one in found.errors if "pve_storage_datasets" in one]
    assert "Rename it to pbs_server_datasets" in advice and "group `pve`" not in advice
