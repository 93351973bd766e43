"""Single replacements, with their exact values."""

from __future__ import annotations

import ipaddress

import pytest
from pve_rehearsal.rehearsal.model import Host, Note, Setting
from pve_rehearsal.rehearsal.replacements import replace

PROXY = "http://192.0.2.1:3142"
PLACEHOLDER = f"{PROXY}/placeholder"
NETWORKS = {"lan": {"cidr": "192.0.2.0/24", "vlan": 10}}
NAS = {"storage": "nas", "type": "nfs", "server": "192.0.2.30", "export": "/a/b", "options": "vers=4", "content": "iso"}
TANK = {"name": "tank", "type": "zfs", "devices": ["/dev/disk/by-id/ata-A"]}
WEB = {
    "name": "web",
    "kind": "container",
    "vmid": 100,
    "image": "debian-13",
    "storage": "tank",
    "address": "192.0.2.50",
}


def node(name="pve1", others=None, **given):
    return Host(name, "pve", given, {"pve_host_name": name, "pve_cluster_name": "lab", **given}, others or {})


def run(*hosts, backend="container", emulated=False):
    addresses = {host.name: f"192.0.2.{number}" for number, host in enumerate(hosts, 11) if host.group}
    return replace(list(hosts), Setting(backend, emulated, "trixie", PROXY, "abc", "twin-key\n", addresses))


def changed(backend="container", **given):
    return run(node(**given), backend=backend).variables["pve1"]


def test_plain_node_only_gets_repository_and_preflight_settings():
    result = run(node(), Host("switch", None), Host("voter", "debian"))
    assert list(result.variables) == ["pve1"]
    assert {name: value for name, value in result.variables["pve1"].items() if "preflight" not in name} == {
        "pve_host_repository_url": f"{PROXY}/proxmox/debian/pve",
        "pve_host_keyring_url": f"{PROXY}/proxmox/proxmox-archive-keyring.gpg",
        "pve_host_keyring_checksum": "sha256:abc",
    }


def test_preflight_keeps_own_settings_and_network_checks():
    found = changed(pve_preflight_requirements={"ceph_nodes": 5}, pve_preflight_overrides={"memory": "ours"})
    assert (found["pve_preflight_requirements"]["ceph_nodes"], found["pve_preflight_overrides"]["memory"]) == (
        5,
        "ours",
    )
    assert not {"network_mtu", "network_reach", "osd_device_exists"} & found["pve_preflight_overrides"].keys()


def test_emulation_only_lengthens_timeouts():
    found = run(node(pve_cluster_timeout=5000), backend="metal", emulated=True).variables["pve1"]
    assert (found["pve_network_confirm_timeout"], "pve_cluster_timeout" in found) == (900, False)
    assert found["pve_read_timeout"] == 600


def test_emulated_backup_server_has_longer_to_answer():
    assert run(node(), Host("pbs1", "pbs"), backend="metal", emulated=True).variables["pbs1"]["pve_read_timeout"] == 600


@pytest.mark.parametrize(
    "emulated, given, interval",
    [
        (True, {"pve_alerts_webhooks": [{"type": "discord", "url": "https://chat.example.org/a"}]}, 3600),
        (True, {"pve_alerts_mailto": ["ops@example.org"], "pve_alerts_watch_interval": 30}, 3600),
        (True, {"pve_alerts_watch": True}, 3600),
        (True, {"pve_alerts_mailto": ["ops@example.org"], "pve_alerts_watch": False}, None),
        (True, {}, None),
        (False, {"pve_alerts_watch": True}, None),
    ],
)
def test_emulated_nodes_watch_once_an_hour(emulated, given, interval):
    found = run(node(**given), backend="metal", emulated=emulated).variables["pve1"]
    assert found.get("pve_alerts_watch_interval") == interval


@pytest.mark.parametrize("emulated", [False, True])
def test_slow_requests_of_ceph_are_only_accepted_under_emulation(emulated):
    found = run(node(pve_ceph_mons=["pve1"]), backend="metal", emulated=emulated).variables["pve1"]
    assert ("SLOW_OPS" in found["pve_ceph_health_accept"]) is emulated


@pytest.mark.parametrize(
    "given, release",
    [
        ({}, "squid"),
        ({"pve_ceph_release": "reef"}, "reef"),
        ({"pve_ceph_repository_url": "http://m/ceph-tentacle"}, "tentacle"),
    ],
)
def test_ceph_repository_keeps_the_release(given, release):
    assert (
        changed(pve_ceph_mons=["pve1"], **given)["pve_ceph_repository_url"] == f"{PROXY}/proxmox/debian/ceph-{release}"
    )


def test_osds_need_no_lvm_in_containers():
    given = {"pve_ceph_mons": ["pve1"], "pve_ceph_osds": [{"device": "a", "encrypted": True, "db_device": "b"}]}
    assert changed(**given)["pve_ceph_osds"] == [{"device": "a"}]
    assert "pve_ceph_osds" not in changed("metal", **given)


def test_osds_get_the_classes_of_the_crush_rules():
    rules = [{"name": "a", "device_class": "ssd"}, {"name": "b", "device_class": "hdd"}]
    osds = [{"device": "nvme-A"}, {"device": "ata-B"}, {"device": "ata-C", "device_class": "own"}]
    found = changed(pve_ceph_mons=["pve1"], pve_ceph_crush_rules=rules, pve_ceph_osds=osds)
    assert [one["device_class"] for one in found["pve_ceph_osds"]] == ["ssd", "hdd", "own"]


def test_nfs_is_a_shared_directory():
    result = run(node(pve_storage_definitions=[NAS]))
    assert result.variables["pve1"]["pve_storage_definitions"] == [
        {
            "storage": "nas",
            "type": "dir",
            "path": "/srv/rehearsal/nas/nfs-192.0.2.30-a-b",
            "content": ["iso"],
            "shared": True,
        }
    ]
    assert Note("pve1", "pve_storage_definitions", "nas (nfs) is a directory") in result.notes


def test_only_fixed_options_change_the_path():
    first, tuned, moved = (
        changed(pve_storage_definitions=[NAS | more])["pve_storage_definitions"][0]["path"]
        for more in ({}, {"options": "soft"}, {"export": "/c"})
    )
    assert first == tuned != moved


def test_pool_of_one_node_is_defined_alike_on_all():
    found = run(node(pve_storage_local=[TANK]), node("pve2")).variables
    directory = {"storage": "tank", "type": "dir", "path": "/srv/rehearsal/tank/zfspool-tank"}
    expected = [directory | {"content": ["images", "rootdir"], "nodes": ["pve1"]}]
    assert [found[name]["pve_storage_definitions"] for name in ("pve1", "pve2")] == [expected, expected]
    assert found["pve1"]["pve_storage_local"] == []


def test_replication_stays_only_on_real_zfs():
    given = {
        "pve_storage_local": [TANK],
        "pve_storage_definitions": [{"storage": "tank", "type": "zfspool", "pool": "tank"}],
        "pve_guests": [WEB],
        "pve_datacenter_replication_jobs": [{"id": "100-0", "target": "pve2"}],
    }
    assert changed(**given)["pve_datacenter_replication_jobs"] == []
    assert not given.keys() & changed("metal", **given).keys()


def test_replication_without_zfs_is_left_to_fail():
    found = changed(pve_guests=[WEB | {"storage": "local-lvm"}], pve_datacenter_replication_jobs=[{"id": "100-0"}])
    assert "pve_datacenter_replication_jobs" not in found


@pytest.mark.parametrize("storage, defined", [(None, ["local-lvm"]), ("local-zfs", ["local-zfs"]), ("mistyped", [])])
def test_only_storages_of_the_installer_are_added(storage, defined):
    found = changed(pve_guests=[WEB | {"storage": storage}])
    assert [one["storage"] for one in found.get("pve_storage_definitions", [])] == defined


def test_external_backup_server_is_a_directory():
    given = node(
        pve_backup_storages=[{"storage": "far", "host": "offsite", "datastore": "s"}],
        pve_backup_files=[{"name": "a", "storage": "far"}, {"name": "b", "nfs": "nas:/b"}],
    )
    found = run(given, Host("offsite", None)).variables["pve1"]
    assert (found["pve_backup_storages"], found["pve_backup_files"]) == ([], [{"name": "b", "nfs": "nas:/b"}])
    assert found["pve_storage_definitions"][0]["content"] == ["backup"]


def test_own_backup_server_is_reached_by_address():
    storage = {"storage": "pbs", "host": "pbs1", "datastore": "s"}
    given = node(pve_backup_storages=[storage | {"server": "pbs.example.org", "port": 443, "pin": False}])
    assert run(given, Host("pbs1", "pbs")).variables["pve1"]["pve_backup_storages"] == [
        storage | {"server": "192.0.2.12"}
    ]


def test_images_and_expected_volumes_are_placeholders():
    found = changed(
        pve_guest_images=[
            {"name": "a.iso", "storage": "local", "url": "https://a/a.gz", "compression": "gz", "checksum": "x"}
        ],
        pve_guest_vms=[{"vmid": 100, "disks": {"ide0": "local:iso/a.iso", "ide1": "local:iso/b.iso,media=cdrom"}}],
    )
    assert found["pve_guest_images"] == [
        {"name": name, "storage": "local", "url": PLACEHOLDER} for name in ("a.iso", "b.iso")
    ]


def test_clone_of_an_unlisted_guest_is_created_anew():
    clones = [
        {"name": name, "kind": "vm", "vmid": vmid, "clone": of}
        for name, vmid, of in (("a", 101, "web"), ("b", 102, 9000))
    ]
    found = changed(pve_guests=[WEB, *clones])["pve_guests"]
    assert found[1:] == [clones[0], {"name": "b", "kind": "vm", "vmid": 102}]


def test_key_is_added_only_to_other_keys():
    found = changed(pve_guests=[WEB | {"ssh_keys": "one\ntwo\n"}, WEB | {"name": "closed", "vmid": 101}])["pve_guests"]
    assert [one.get("ssh_keys") for one in found] == [["one", "two", "twin-key"], None]


@pytest.mark.parametrize(
    "backend, more",
    [
        ("metal", {}),
        ("container", {"kind": "vm"}),
        ("container", {"address": "dhcp"}),
        ("container", {"image": "alpine-3"}),
    ],
)
def test_no_work_in_guests_without_a_login(backend, more):
    found = changed(
        backend,
        pve_guest_defaults={"packages": ["vim"]},
        pve_guests=[WEB | more],
        pve_guest_pairs=[{"name": "pair", "guests": ["web"]}],
        pve_backup_files=[{"name": "etc", "guests": ["web"]}],
    )
    assert (found["pve_guests"], found["pve_guest_pairs"], found["pve_backup_files"]) == (
        [WEB | more | {"packages": []}],
        [],
        [],
    )


def from_netbox(*names, cidr="192.0.2.0/24"):
    found = changed(
        pve_networks={"lan": {"cidr": cidr, "gateway": "192.0.2.9"}},
        pve_guest_netbox={"url": "https://netbox"},
        pve_guests=[WEB | {"name": name, "address": "netbox", "network": "lan"} for name in names],
    )
    assert found["pve_guest_netbox"] is None
    return {one["name"]: one["address"] for one in found["pve_guests"]}


def test_netbox_address_survives_new_guests():
    own = from_netbox("web")["web"]
    assert from_netbox("a", "web", "z")["web"] == own
    assert ipaddress.ip_interface(own).network == ipaddress.ip_network("192.0.2.0/24")


def test_netbox_addresses_avoid_gateway_and_node():
    found = from_netbox(*"abcd", cidr="192.0.2.8/29")
    assert sorted(found.values()) == [f"192.0.2.{one}/29" for one in (10, 12, 13, 14)]


def test_references_to_unlisted_guests_are_left_out():
    found = changed(
        pve_networks=NETWORKS,
        pve_guests=[{key: value for key, value in WEB.items() if key != "vmid"}],
        pve_ha_guests=[{"sid": "ct:10050"}, {"sid": "vm:500"}],
        pve_ha_placement=[{"name": how, "how": how, "guests": ["ct:10050", "vm:500"]} for how in ("pin", "apart")],
        pve_backup_jobs=[{"id": "a", "vmid": "10050,500"}, {"id": "b", "vmid": [500]}],
    )
    assert found["pve_ha_guests"] == [{"sid": "ct:10050"}]
    assert found["pve_ha_placement"] == [{"name": "pin", "how": "pin", "guests": ["ct:10050"]}]
    assert found["pve_backup_jobs"] == [{"id": "a", "vmid": ["10050"]}]


def test_only_metric_servers_that_proxmox_tests_change():
    udp, name, otel = (
        {"id": "a", "type": "influxdb", "server": "192.0.2.9"},
        {"id": "b", "type": "graphite", "server": "graphite.example.org"},
        {"id": "c", "type": "opentelemetry", "server": "192.0.2.9"},
    )
    found = changed(pve_datacenter_metric_servers=[udp, name, otel])
    assert found["pve_datacenter_metric_servers"] == [udp, name | {"disable": True}]


def test_twin_has_no_directory():
    realm = {"realm": "corp", "type": "ldap", "server1": "192.0.2.20", "base_dn": "dc=corp", "user_attr": "uid"}
    acls = [{"path": "/", "ugid": name, "roleid": "PVEAuditor"} for name in ("own-corp", "admins-corp", "ann@corp")]
    found = changed(
        pve_access_realms=[realm | {"sync": "missing"}],
        pve_access_groups=[{"groupid": "own-corp"}],
        pve_access_acls=acls,
    )
    assert (found["pve_access_realms"], found["pve_access_acls"]) == ([realm], acls[:1])


def test_lockout_guard_needs_the_controllers_address():
    given = {"pve_firewall_options": {"enable": True}}
    assert changed(**given)["pve_firewall_allow_lockout"] is True
    assert "pve_firewall_allow_lockout" not in changed(others={"rehearsal_controller_address": "192.0.2.5"}, **given)


def test_no_watchdog_is_checked_on_either_backend():
    for backend in ("container", "metal"):
        assert changed(backend, pve_guests=[WEB], pve_ha_guests=[{"sid": "ct:100"}])["pve_ha_watchdog_check"] is False


@pytest.mark.parametrize("backend, kept", [("container", []), ("metal", [{"name": "tank/a"}])])
def test_twin_has_no_iscsi_logins_and_only_the_datasets_of_its_pools(backend, kept):
    found = changed(
        backend,
        pve_storage_local=[TANK],
        pve_storage_datasets=[{"name": "tank/a"}, {"name": "rpool/b", "state": "absent"}],
        pve_storage_datasets_remove=["rpool/b"],
        pve_storage_iscsi_logins=[{"target": "iqn.2026-01.org.example:san", "portals": ["192.0.2.30"]}],
    )
    names = ("datasets", "datasets_remove", "iscsi_logins")
    assert [found[f"pve_storage_{name}"] for name in names] == [kept, [], []]


@pytest.mark.parametrize("backend, kept", [("container", []), ("metal", [{"name": "tank/a"}])])
def test_twin_of_a_backup_server_has_only_the_datasets_of_its_pools(backend, kept):
    given = {
        "pbs_server_disks": [{"name": "tank", "filesystem": "zfs", "devices": ["/dev/disk/by-id/ata-A"]}],
        "pbs_server_datasets": [{"name": "tank/a"}, {"name": "rpool/b"}],
    }
    found = run(node(), Host("pbs1", "pbs", given, given, {}), backend=backend).variables["pbs1"]
    assert found["pbs_server_datasets"] == kept
