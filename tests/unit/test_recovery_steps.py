"""From the inventory to the recovery of a backup server."""

import base64

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.pbs.phases import backup_recovery, backup_server
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import READ
from test_backup_inventories import STORAGE, STORE, host

PULL = {"id": "copy", "store": "far", "ns": "one", "remote": "main", "remote_store": "store1", "remove_vanished": True}
PUSH = {
    "id": "copy",
    "store": "store1",
    "remote": "far",
    "remote_store": "far",
    "remote_ns": "one",
    "sync_direction": "push",
}
FAR = {**STORE, "name": "far", "path": "/srv/far"}
SHARED = {
    "__pve_recovery_shared": {
        "copies": [{"snapshots": 4, "namespaces": ["", "rack", "rack/files", "rack/files/gone-7"]}]
    },
    "__pve_recovery_access": {"content": base64.b64encode(b"secret").decode()},
    "__pve_recovery_certificate": {"fingerprint": "AA"},
}
JOBS = {
    "pull": {"pbs2": {"pbs_server_remotes": [{"name": "main", "host": "192.0.2.31"}], "pbs_server_sync_jobs": [PULL]}},
    "push": {
        "pbs1": {"pbs_server_remotes": [{"name": "far", "host": "pbs2", "port": 443}], "pbs_server_sync_jobs": [PUSH]}
    },
    "local": {"pbs1": {"pbs_server_datastores": [STORE, FAR], "pbs_server_sync_jobs": [{**PULL, "remote": None}]}},
    "none": {},
}


def server(name, jobs="pull", cluster=None, play=("pbs1", "pbs2"), own=None, **extra):
    servers = {
        one: {"ansible_host": address, "pbs_server_datastores": [store], **SHARED, **JOBS[jobs].get(one, {})}
        | {"pbs_server_recover": "pbs1", **extra}
        for one, address, store in (("pbs1", "192.0.2.31", STORE), ("pbs2", "192.0.2.32", FAR))
    }
    return host(name, cluster, {"ansible_play_hosts": list(play), **(own or {})}, **servers)


@pytest.mark.parametrize(
    ("jobs", "keeper", "address"),
    [
        ("pull", "pbs2", {"host": "192.0.2.32"}),
        ("push", "pbs2", {"host": "pbs2", "port": 443}),
        ("local", "pbs1", {"host": "localhost"}),
    ],
)
def test_copies_follow_from_the_sync_jobs(jobs, keeper, address):
    assert list(backup_recovery.check(server("pbs1", jobs))) == []
    (hold,) = backup_recovery.hold(server(keeper, jobs))
    assert hold.arguments["copies"] == [{"store": "far", "ns": "one"}]
    assert hold.arguments["datastores"] == (["store1"] if keeper == "pbs1" else [])
    (copy,) = backup_recovery.copy(server("pbs1", jobs))
    source = {"store": "store1", "ns": "", "remote_store": "far", "remote_ns": "one", "port": 8007, "snapshots": 4}
    assert copy.arguments["sources"] == [{**source, **address, "fingerprint": "AA", "secret": "secret"}]
    assert [(one["ns"], one["owner"], one["comment"]) for one in copy.arguments["owners"]] == [
        ("rack", "prod@pbs!pbs", "Storage pbs of the cluster prod"),
        ("rack/files/gone-7", "prod-files@pbs!gone-7", "File backups of the guest gone-7"),
    ]
    assert [one.get("prefixes") for one in copy.arguments["owners"]] == [
        ["vm/", "ct/", "host/pve1-", "host/pve2-"],
        None,
    ]


@pytest.mark.parametrize(
    ("options", "problem"),
    [
        ({"pbs_server_recover": ""}, "pbs_server_recover: required"),
        ({"pbs_server_recover": "pbs3"}, "pbs_server_recover: no backup server `pbs3`"),
        ({"jobs": "none"}, "no job in pbs_server_sync_jobs copies one of its datastores"),
        ({"play": ["pbs1"]}, "pbs2 has a copy of pbs1, and is not part of this run"),
        ({"pbs_server_recover_datastores": ["store2"]}, "copies a datastore `store2`"),
        (
            {"pbs_server_recover_owners": [{"store": "store1", "owner": "me"}]},
            "pbs_server_recover_owners[0].owner: expected",
        ),
        ({"cluster": {"pve_backup_storages": [STORAGE, {**STORAGE, "storage": "weekly"}]}}, "required for store1/rack"),
    ],
)
def test_refusals(options, problem):
    lost = server("pbs1", **options)
    (found,) = list(backup_recovery.named(lost)) or backup_recovery.check(lost)
    assert problem in found


@pytest.mark.parametrize("result", [{}, {"failed": True}, {"skipped": True, "compared": True}, {"compared": True}])
def test_jobs_are_only_released_after_the_comparison(result):
    (work,) = backup_recovery.release(server("pbs2", __pve_recovery_copy=result))
    assert ("stay held" in str(work)) == (result != {"compared": True})


def test_server_gets_jobs_and_permissions_after_the_recovery():
    (usual,), (early,) = (
        backup_server.configuration(server("pbs1", own={"__pve_recovering": flag})) for flag in (0, 1)
    )
    assert usual.arguments["config"].keys() - early.arguments["config"].keys() == {
        "pbs_acl",
        "pbs_prune_job",
        "pbs_remote",
        "pbs_sync_job",
    }


@pytest.mark.parametrize("jobs", ["pull", "local"])
@pytest.mark.parametrize(("recovering", "stores", "guarded"), [(0, [], True), (1, [], False), (1, ["other"], True)])
def test_only_a_recovery_creates_the_source_of_a_copy(jobs, recovering, stores, guarded):
    lost = server("pbs1", jobs, own={"__pve_recovering": recovering}, pbs_server_recover_datastores=stores)
    assert bool(list(backup_server.copies(lost))) == guarded


def test_site_does_not_start_held_jobs():
    node = {"unfinished": {"recovery": True}}
    assert "Run backup_server_recovery.yml again" in next(
        backup_server.check(server("pbs2", own={READ: {"node": node}}))
    )
