# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the steps tell the modules for backup, prune and sync jobs about the other hosts."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.pbs.phases import backup_server
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

STORAGE = {"storage": "pbs", "host": "pbs1", "datastore": "store1", "namespace": "rack"}
BY_HAND = {"storage": "vault", "type": "pbs", "server": "192.0.2.20", "datastore": "store1", "username": "a@pbs"}
JOB = {"id": "often", "storage": "vault", "all": True, "schedule": "21:00", "prune_backups": "keep-daily=5"}
PRUNE = {"id": "whole", "store": "store1", "schedule": "daily"}
MIRROR = {"id": "mirror", "store": "store1", "remote_store": "far", "remove_vanished": True}


class HostVars(dict):
    raw_get = dict.__getitem__


def host(name, others=None, **variables):
    groups = {"pve": ["pve1"], "pbs": ["pbs1", "pbs2"]}
    hosts = HostVars()
    for number, one in enumerate(("pbs1", "pbs2", "pve1")):
        own = {
            "inventory_hostname": one,
            "inventory_hostname_short": one,
            "ansible_host": f"192.0.2.2{number}",
            "groups": groups,
        }
        hosts[one] = own | (others if one == "pbs2" and others else variables)
    return Run({**hosts[name], "hostvars": hosts, "ansible_play_hosts": [name]}, DataLoader()).own


def server_options(module, **variables):
    (call,) = backup_server.configuration(host("pbs1", **variables))
    return call.arguments["config"][module]


@pytest.mark.parametrize(("more", "jobs"), [({}, ["mirror"]), ({"ns": "copy"}, []), ({"remove_vanished": "no"}, [])])
def test_pull_job_above_the_namespace_of_the_cluster(more, jobs):
    options = server_options("pbs_sync_job", pve_backup_storages=[STORAGE], pbs_server_sync_jobs=[MIRROR | more])
    assert list(options.get("conflicts", ())) == jobs


@pytest.mark.parametrize(
    ("keep", "selection", "conflicts"),
    [({"keep_last": 2}, {}, True), ({"keep_daily": 5}, {}, False), ({"keep_daily": 9}, {"vmid": [100]}, False)],
)
def test_backup_job_against_a_prune_job(keep, selection, conflicts):
    variables = {
        "pve_storage_definitions": [BY_HAND],
        "pve_backup_jobs": [JOB | selection],
        "pbs_server_prune_jobs": [PRUNE | keep],
    }
    assert ("often" in backup.modules(host("pve1", **variables))["backup_job"].get("conflicts", ())) is conflicts
    assert ("whole" in server_options("pbs_prune_job", **variables).get("conflicts", ())) is conflicts


@pytest.mark.parametrize(
    ("run", "is_recovering"),
    [
        ({"__pve_builds": True, "__pve_site": True}, True),
        ({"pbs_server_recover": "pbs1"}, True),
        ({"pbs_server_recover": "pbs1", "__pve_site": True}, False),
    ],
)
def test_recovery_refuses_no_job(run, is_recovering):
    variables = {"pve_backup_jobs": [JOB], "pbs_server_sync_jobs": [MIRROR], **run}
    assert ("recovering" in backup.modules(host("pve1", **variables))["backup_job"]) is is_recovering
    assert ("recovering" in server_options("pbs_sync_job", **variables)) is is_recovering


@pytest.mark.parametrize(("stdout", "empty"), [("", ["mirror"]), ("/srv/far/vm/100/index.json.blob", None)])
def test_push_to_a_new_server_of_the_same_run(stdout, empty):
    options = server_options(
        "pbs_sync_job",
        others={"pbs_server_datastores": [{"name": "far", "path": "/srv/far"}]},
        pbs_server_datastores=[{"name": "store1", "path": "/srv/store1"}],
        pbs_server_remotes=[{"name": "two", "host": "pbs2", "auth_id": "a@pbs", "password": "secret"}],
        pbs_server_sync_jobs=[MIRROR | {"remote": "two", "sync_direction": "push"}],
        __pve_backup_server_copies={"results": [{"item": "pbs2 /srv/far", "rc": 0, "stdout": stdout}]},
    )
    assert options.get("empty_targets") == empty
