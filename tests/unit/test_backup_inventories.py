"""From the inventory to file backups, and what protects datastores: on S3, from sync jobs, and from the installer."""

import base64
import json

import pytest
import selfsigned
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.certificates import fingerprint
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups import key_files
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup, file_backup
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.host.phases import guest_system
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.pbs.phases import backup_server
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from validate_in_process import judge

STORE = {"name": "store1", "path": "/srv/store1", "gc_schedule": "daily"}
STORAGE = {"storage": "pbs", "host": "pbs1", "datastore": "store1", "namespace": "rack"}
GUESTS = [
    {"name": name, "vmid": vmid, "kind": "container", "image": "local:vztmpl/debian.tar.zst"}
    for name, vmid in (("wiki", 120), ("shop", 121), ("other", 122))
]
WIKI = {"name": "data", "guests": ["wiki", "shop"], "paths": ["/srv"], "storage": "pbs", "mail": ["root"]}
CLUSTER = {"pve_cluster_name": "prod", "pve_backup_storages": [STORAGE], "pve_guests": GUESTS}
TOKEN = "prod-files@pbs!wiki-120"


class Hosts(dict):
    def raw_get(self, name):
        return {"inventory_hostname": name, **self[name], "inventory_hostname_short": name}


def host(name, cluster=None, results=None, **servers):
    node = {**CLUSTER, "pve_backup_user": "prod@pbs", **(cluster or {})}
    hosts = Hosts(pve1=node, pve2=node, **{"pbs1": {"ansible_host": "192.0.2.31"}, **servers})
    groups = {"pve": ["pve1", "pve2"], "pbs": [one for one in hosts if one.startswith("pbs")]}
    own = {"inventory_hostname": name, "hostvars": hosts, "groups": groups, "ansible_play_hosts": [name]}
    return Run({**hosts.get(name, {}), **own, **(results or {})}, DataLoader()).own


def test_nothing_is_called_without_jobs():
    assert [
        *file_backup.jobs(host("pve1")),
        *file_backup.accounts(host("pve1")),
        *file_backup.timers(host("wiki-120")),
    ] == []
    assert guest_system.vmids(host("pve1")) == []


def test_nodes_have_directories_of_their_own():
    jobs = {
        "pve_backup_files": [WIKI, {"name": "etc", "nodes": ["pve2"], "paths": ["/etc"], "nfs": "nas:/a", "keep": 3}]
    }
    assert list(file_backup.jobs(host("pve1", jobs))) == []
    (call,) = file_backup.jobs(host("pve2", jobs))
    assert [(job["name"], job["directory"]) for job in call.arguments["config"]] == [("etc", "file-backups/prod/pve2")]


def test_guest_can_only_add_to_its_namespace():
    node = host("pve1", {"pve_backup_files": [WIKI]})
    assert guest_system.vmids(node) == [120, 121]
    (call,) = file_backup.accounts(node)
    grants = [one for one in call.arguments["config"]["pbs_acl"]["config"] if one["ugid"] == TOKEN]
    assert call.on == "pbs1"
    assert grants == [{"path": "/datastore/store1/rack/files/wiki-120", "ugid": TOKEN, "roleid": "DatastoreBackup"}]


def test_guest_gets_its_own_secret_and_the_current_fingerprint():
    jobs = {"pve_backup_files": [WIKI]}
    (read,) = file_backup.tokens(host("wiki-120", jobs))
    assert read.arguments == {"src": f"/etc/proxmox-backup/{TOKEN}.token"}
    results = {
        "__pve_guest_files_tokens": {
            "results": [{"item": read.key, "content": base64.b64encode(b"secret\n").decode()}]
        },
        "__pve_backup_servers": {"results": [{"item": "pbs1", "fingerprint": "AA"}]},
    }
    (call,) = file_backup.timers(host("wiki-120", jobs, results))
    (job,) = call.arguments["config"]
    assert (job["repository"], job["secret"], job["fingerprint"]) == (f"{TOKEN}@192.0.2.31:8007:store1", "secret", "AA")
    assert "storage" not in job
    assert list(file_backup.timers(host("other-122", jobs, results))) == []


def test_guest_never_gets_the_key_of_the_cluster(tmp_path):
    (tmp_path / "key").write_text(json.dumps({"data": "canary", "fingerprint": "00"}))
    cluster = {
        "pve_backup_storages": [{**STORAGE, "encryption_key_file": str(tmp_path / "key")}],
        "pve_backup_files": [{**WIKI, "encryption_key": {"data": "canary"}}],
    }
    (problem,) = file_backup.timers(host("wiki-120", cluster))
    assert "this is the cluster's key" in problem


@pytest.mark.parametrize("direction", ["pull", "push"])
@pytest.mark.parametrize(
    ("found", "removes", "stops"),
    [(["pbs2"], True, True), (["pbs1", "pbs2"], True, False), ([], True, False), (["pbs2"], False, False)],
)
def test_empty_datastore_is_not_synced_over_its_copy(direction, found, removes, stops):
    servers = {name: {"pbs_server_datastores": [STORE]} for name in ("pbs1", "pbs2")}
    owner, peer = ("pbs2", "pbs1") if direction == "pull" else ("pbs1", "pbs2")
    job = {"id": "copy", "store": "store1", "remote": "far", "remote_store": "store1", "sync_direction": direction}
    job |= {"remove_vanished": removes, "ns" if direction == "pull" else "remote_ns": "a/b"}
    servers[owner] |= {"pbs_server_remotes": [{"name": "far", "host": peer}], "pbs_server_sync_jobs": [job]}
    keys = [call.key for call in backup_server.copies(host("pbs1", **servers))]
    assert keys == (["pbs1 /srv/store1/.chunks", "pbs2 /srv/store1/ns/a/ns/b"] if removes else [])
    results = {
        "__pve_backup_server_copies": {
            "results": [{"item": key, "stdout": "x" if key[:4] in found else ""} for key in keys]
        }
    }
    problems = list(backup_server.vanishing(host("pbs1", None, results, **servers)))
    assert [one.split(": ")[:2] for one in problems] == [[owner, "pbs_server_sync_jobs[copy].remove_vanished"]] * stops
    assert all("would be new and empty, and the job would remove the backups on" in one for one in problems)

    off = {"__pve_postponed": {"hosts": ["pbs2"]}}
    assert [call.key for call in backup_server.copies(host("pbs1", None, off, **servers))] == keys[:1]
    unknown = list(backup_server.vanishing(host("pbs1", None, results | off, **servers)))
    assert bool(unknown) is (removes and "pbs1" not in found)


@pytest.fixture
def verdict(tmp_path):
    def run(cluster, server=None):
        nodes = {f"pve{number}": {"ansible_host": f"192.0.2.1{number}"} for number in (1, 2, 3)}
        own = {"ansible_host": "192.0.2.31", "pbs_server_datastores": [STORE], **(server or {})}
        groups = {"pve": {"hosts": nodes, "vars": {**CLUSTER, **cluster}}, "pbs": {"hosts": {"pbs1": own}}}
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups))
        return judge(tmp_path / "hosts.yml")

    return run


def about(variable, findings):
    return "\n".join(one for one in findings if variable in one)


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"guests": ["wikki"]}, "wiki"),
        ({"guests": []}, "would run on all nodes"),
        ({"guests": None, "nodes": ["pve9"]}, "pve9"),
        ({"node_configuration": True}, "not possible together with guests"),
        ({"guests": None, "node_configuration": True}, "has no encryption_key_file"),
        ({"guests": None, "server": "192.0.2.1"}, "server: only valid for backups of a guest"),
        ({"server": "pbs1:8007"}, "expected an address without a port"),
        ({"server": "a b"}, "server: expected an address or a host name"),
        ({"port": 70000}, "port: expected 1 to 65535"),
        ({"storage": "local"}, "List it in pve_backup_storages"),
        ({"keep": 3}, "prune jobs remove old backups"),
        ({"schedule": 1350}, "in quotes"),
        ({"path": "/srv"}, "did you mean `paths`"),
    ],
)
def test_wrong_job_is_named(verdict, wrong, message):
    assert message in about("pve_backup_files[", verdict({"pve_backup_files": [WIKI | wrong]}).errors)


def test_job_without_retention_warns(verdict):
    found = verdict({"pve_backup_files": [WIKI]})
    assert (about("pve_backup_files", found.errors), "kept forever" in about("pve_backup_files", found.warnings)) == (
        "",
        True,
    )
    prune = {
        "pbs_server_prune_jobs": [{"id": "all", "store": "store1", "ns": "rack", "schedule": "daily", "keep_last": 3}]
    }
    assert about("pve_backup_files", verdict({"pve_backup_files": [WIKI]}, prune).warnings) == ""


def test_endpoint_has_to_match_the_gateways(verdict, tmp_path):
    selfsigned.make(tmp_path / "pem", tmp_path / "key", subject="/CN=s3", address="192.0.2.50")
    pem = (tmp_path / "pem").read_text()
    cluster = {"pve_ceph_rgw": ["pve1"], "pve_ceph_rgw_address": "192.0.2.50", "pve_ceph_rgw_certificate": pem}
    endpoint = {"id": "ceph", "endpoint": "192.0.2.50", "access_key": "a", "secret_key": "canary"}
    stores = {"pbs_server_datastores": [{**STORE, "backend": {"type": "s3", "client": "ceph", "bucket": "backup"}}]}
    found = verdict(
        cluster, {**stores, "pbs_server_s3_endpoints": [{**endpoint, "fingerprint": ":".join(["AA"] * 32)}]}
    )
    for text in ("[ceph].path_style", "listen on port 7480", fingerprint(pem)):
        assert text in about("pbs_server_s3_endpoints", found.errors)
    endpoint |= {"port": 7480, "path_style": True, "fingerprint": fingerprint(pem)}
    found = verdict(cluster, {**stores, "pbs_server_s3_endpoints": [endpoint]})
    assert about("pbs_server_", found.errors) == ""
    assert "do not survive the loss of the cluster" in about("pbs_server_datastores", found.warnings)


def test_installer_does_not_get_the_datastore_disk(verdict):
    disk = "/dev/disk/by-id/ata-STORE"
    machine = {"pve_install_bmc_address": "192.0.2.91", "pve_install_disks": [disk]}
    found = verdict({**machine, "pbs_server_disks": [{"name": "store1", "devices": [disk]}]})
    assert f"would erase {disk} of pbs_server_disks" in about("pve_install_disks", found.errors)


def test_guest_reaches_the_server_at_another_address():
    jobs = {"pve_backup_files": [{**WIKI, "server": "2001:db8::31", "port": 443}]}
    (call,) = file_backup.timers(host("wiki-120", jobs))
    (job,) = call.arguments["config"]
    assert (job["repository"], job["test"]) == (f"{TOKEN}@[2001:db8::31]:443:store1", True)
    assert not {"server", "port"} & set(job)
    (cleanup,) = file_backup.cleanup(host("wiki-120", jobs, {"__pve_guest_files_timers": {"tested": ["data"]}}))
    assert (cleanup.on, cleanup.arguments) == (
        "pbs1",
        {"namespaces": [{"store": "store1", "ns": "rack/files/wiki-120"}]},
    )
    assert list(file_backup.cleanup(host("wiki-120", jobs))) == []


@pytest.mark.parametrize(
    ("item", "store", "variables", "nodes"),
    [
        ({}, {}, {}, ["pve1"]),
        ({"nodes": ["pve2"]}, {}, {}, ["pve2"]),
        ({"nodes": ["pve3"]}, {}, {}, []),
        ({"disable": True}, {}, {}, []),
        ({}, {"maintenance_mode": {"type": "read-only"}}, {}, []),
        ({}, {}, {"__pve_before_guests": True}, []),
    ],
)
def test_node_that_tests_a_storage(item, store, variables, nodes):
    cluster = {"pve_backup_storages": [{**STORAGE, **item}], "inventory_hostname_short": "pve1"}
    results = {"ansible_play_hosts": ["pve1", "pve2"], **variables}
    node = host("pve1", cluster, results, pbs1={"pbs_server_datastores": [{**STORE, **store}]})
    assert [(call.on, call.arguments) for call in backup.tests(node)] == [(one, {"storages": ["pbs"]}) for one in nodes]


def test_the_phase_reads_a_key_in_a_vault(tmp_path):
    key, secret = json.dumps({"kdf": None, "data": "canary", "fingerprint": "e5:99"}), VaultSecret(b"right")
    (tmp_path / "rack.key").write_bytes(VaultLib().encrypt(key, secret))
    node = host("pve1", {"pve_backup_storages": [{**STORAGE, "encryption_key_file": str(tmp_path / "rack.key")}]})
    node.run.loader.set_vault_secrets([("default", secret)])
    assert list(backup.inventory(node)) == []
    (storage,) = backup.storages_of(node)
    assert key_files.read(storage.key_file, storage.decrypt) == key
