# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Proxmox keeps in the files of a cluster that has aged: gathering it gives a valid inventory that changes nothing."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Item
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import inventory_files
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import contract_sdn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_datacenter import FILES, MANAGED, NODES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_inventory import Cluster, read
from pvestandin import network_sdn
from validate_in_process import judge


def adopted(files: dict[str, str], release: str, root: Path, monkeypatch: pytest.MonkeyPatch) -> tuple[Item, list[str]]:
    """The variables and the notes of a cluster with these files."""
    cluster = Cluster(root / "node", monkeypatch, release)
    for name, text in files.items():
        cluster.api.write(name, text)
    network_sdn.generate()
    found = cluster.gathered()
    nothing = {**found, "name": {}, "host": {}, "cluster": {}, "secrets": [], "notes": []}
    machines = [inventory_files.Machine(name, found if name == "pve1" else nothing) for name in NODES]
    for number, machine in enumerate(machines, 11):
        machine.connection = {"ansible_host": f"192.0.2.{number}"}
    for name, text in inventory_files.Draft({"pve": machines}).files().items():
        (root / "inventory" / name).parent.mkdir(parents=True, exist_ok=True)
        (root / "inventory" / name).write_text(text)
    assert judge(root / "inventory", arguments=["--skip-tags=cluster"]).errors == []
    assert cluster.converge(read(root / "inventory", "pve1", {})) == []
    return found["cluster"], [one["text"] for one in found["notes"]]


def test_names_of_removed_nodes_are_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    files = {
        **MANAGED,
        **contract_sdn.files(zones={"inner": {"type": "simple", "nodes": "old,pve1"}}),
        "storage.cfg": FILES["storage.cfg"] + "dir: media\n\tpath /srv/media\n\tcontent iso\n\tnodes pve1,old\n",
        "jobs.cfg": "vzdump: nightly\n\tschedule 01:00\n\tall 1\n\tnode old\n",
        "replication.cfg": "local: 100-0\n\ttarget old\n",
        "mapping/usb.cfg": "dongle\n\tmap id=0529:0001,node=old\n",
        "ha/rules.cfg": "node-affinity: stale\n\tnodes old:2,pve1\n\tresources vm:100\n\n"
        "node-affinity: fine\n\tnodes pve1\n\tresources vm:101\n",
    }
    variables, notes = adopted(files, "9.2", tmp_path, monkeypatch)
    assert [note.removesuffix(": names old, which is not a node of the cluster") for note in notes] == [
        "pve_storage_definitions: storage 'media': nodes",
        "pve_mapping_resources: hardware mapping 'usb:dongle' as a whole: map[0].node",
        "pve_sdn_zones: zone 'inner': nodes",
        "pve_backup_jobs: backup job 'nightly': node",
        "pve_datacenter_replication_jobs: replication job '100-0' as a whole: target",
        "pve_ha_placement: 'stale'",
    ]
    assert variables["pve_sdn_zones"] == [{"zone": "inner", "type": "simple"}]
    assert [one["name"] for one in variables["pve_ha_placement"]] == ["fine"]


def test_ha_groups_are_gathered_together_or_not_at_all(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    files = {
        "ha/resources.cfg": "vm: 100\n\tgroup stale\n\nvm: 101\n\tgroup fine\n",
        "ha/groups.cfg": "group: stale\n\tnodes old,pve1\n\ngroup: fine\n\tnodes pve1\n",
    }
    variables, notes = adopted(files, "8.4", tmp_path, monkeypatch)
    assert "pve_ha_placement" not in variables
    assert [note.partition(": ")[0] for note in notes] == ["pve_ha_placement", "pve_ha_placement as a whole"]


def test_references_to_removed_items_are_kept(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    files = {
        **contract_sdn.files(zones={"inner": {"type": "simple", "ipam": "gone", "dns": "gone"}}),
        "user.cfg": "user:ann@gone:1:0::::::\nacl:1:/vms/999:bob@pve,@gone:PVEAuditor:\n",
        "jobs.cfg": "vzdump: nightly\n\tschedule 01:00\n\tvmid 999\n\tstorage gone\n\nvzdump: pooled\n\tschedule 02:00\n"
        "\tpool gone\n",
        "replication.cfg": "local: 999-0\n\ttarget pve2\n",
        "ha/resources.cfg": "vm: 999\n",
    }
    variables, notes = adopted(files, "9.2", tmp_path, monkeypatch)
    assert notes == []
    assert [one["ugid"] for one in variables["pve_access_acls"]] == ["bob@pve", "gone"]
    assert [one["id"] for one in variables["pve_backup_jobs"]] == ["nightly", "pooled"]


def test_values_that_an_inventory_cannot_have_are_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    files = {
        "user.cfg": "user:ann@pve:1:0:Ann::ann:first%0Asecond::\ngroup:ops::%20padded:\nrole:PVEMine:VM.Audit:\n"
        "acl:1:/cluster:ann@pve:PVEAuditor:\n",
        "jobs.cfg": "vzdump: nightly\n\tschedule 01:00\n\tall 1\n\tnotification-policy never\n\tzstd -1\n",
        "status.cfg": "influxdb: udp\n\tserver 127.0.0.1\n\tport 8089\n\tbucket pve\n",
    }
    variables, notes = adopted(files, "8.4", tmp_path, monkeypatch)
    assert [note.partition(": ")[2].partition(": expected")[0] for note in notes] == [
        "role 'PVEMine' as a whole: names that begin with PVE are reserved since Proxmox VE 8",
        "group 'ops': comment: a run would write it differently",
        "user 'ann@pve': email",
        "user 'ann@pve': comment: contains a line break",
        "ACL entry '/cluster ann@pve PVEAuditor' as a whole: path",
        "backup job 'nightly': notification-policy: not supported by this collection",
        "backup job 'nightly': zstd",
        "metric server 'udp': bucket: only valid with influxdbproto http or https",
    ]
    assert variables["pve_access_users"] == [{"userid": "ann@pve", "firstname": "Ann"}]


def test_items_that_contradict_each_other_are_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    files = {
        **MANAGED,
        **contract_sdn.files(
            zones={"inner": {"type": "simple"}},
            vnets={"lab": {"type": "vnet", "zone": "inner", "vlanaware": 1}},
            subnets={"inner-10.5.0.0-24": {"type": "subnet", "vnet": "lab"}},
        ),
        "storage.cfg": "dir: local\n\tpath /var/lib/vz\n\tcontent iso\n\nzfspool: tank\n\tpool tank\n\tcontent images\n",
        "domains.cfg": "openid: corp\n\tissuer-url https://sso.example.org\n\tclient-id pve\n",
        "jobs.cfg": "vzdump: nightly\n\tschedule 01:00\n\tall 1\n\tstorage local\n\n"
        "realm-sync: corp\n\trealm corp\n\tschedule daily\n\tscope both\n",
        "ha/rules.cfg": "".join(
            f"resource-affinity: {name}\n\taffinity {name}\n\tresources vm:100,vm:101\n\n"
            for name in ("positive", "negative")
        ),
    }
    variables, notes = adopted(files, "9.2", tmp_path, monkeypatch)
    assert [note.partition(": ")[2] for note in notes] == [
        "storage 'tank': content: lacks rootdir, which container 102 needs",
        "storage 'local': content: lacks backup, which backup job 'nightly' needs",
        "realm sync job 'corp' as a whole: its realm has type openid",
        "subnet 'lab 10.5.0.0/24' as a whole: vnet: VNet 'lab' is VLAN-aware, so it cannot have subnets",
        "'negative': vm:100, vm:101 are kept together by 'positive', but apart by 'negative'",
        "'positive': vm:100, vm:101 are kept together by 'positive', but apart by 'negative'",
    ]
    assert [one.get("content") for one in variables["pve_storage_definitions"]] == [None, None]


def test_keys_of_a_newer_release_are_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    send = StandIn.send

    def newer(api: StandIn, method: str, path: str, params: Item, timeout: float) -> object:
        answer = send(api, method, path, params, timeout)
        more = {"migration": {"type": "secure", "streams": 4}, "theme": "dark"}
        return {**answer, **more} if (method, path) == ("GET", "/cluster/options") else answer

    monkeypatch.setattr(StandIn, "send", newer)
    variables, notes = adopted({"datacenter.cfg": "keyboard: de\n"}, "9.2", tmp_path, monkeypatch)
    assert variables["pve_datacenter_options"] == {"keyboard": "de"}
    assert notes == [
        "pve_datacenter_options: migration.streams: not supported by this collection",
        "pve_datacenter_options: theme: not supported by this collection",
    ]


def test_jobs_of_vzdump_cron_are_gathered(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    files = {
        "vzdump.cron": "15 2 * * mon-wed root vzdump --all 1\n0 3 * * 6,7 root #vzdump 100 101 --maxfiles 3 --quiet 1\n",
        "jobs.cfg": f"vzdump: {'ab' * 20}:2\n\tschedule 01:00\n\tall 1\n",
    }
    variables, notes = adopted(files, "8.4", tmp_path, monkeypatch)
    jobs = {one["schedule"]: one for one in variables["pve_backup_jobs"]}
    assert (sorted(jobs), notes) == (["01:00", "mon,tue,wed 02:15", "sat,sun 03:00"], [])
    assert (jobs["sat,sun 03:00"]["enabled"], jobs["sat,sun 03:00"]["prune_backups"]) == (False, {"keep_last": 3})


def test_fabrics_are_gathered(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    key = "A" * 43 + "="
    sections = {
        "vpn": {"type": "wireguard_fabric"},
        "vpn_pve1": {
            "type": "wireguard_node",
            "role": "internal",
            "interfaces": [f"name=wg0,listen_port=51820,public_key={key}"],
            "peers": ["type=external,node=office,iface=wg0"],
        },
        "vpn_office": {"type": "wireguard_node", "role": "external", "endpoint": "192.0.2.9:51820", "public_key": key},
        "core": {"type": "ospf_fabric", "area": "0", "ip_prefix": "10.3.0.1/24"},
        "core_pve1": {"type": "ospf_node", "ip": "10.3.0.1", "interfaces": ["name=wg0"]},
        "core_old": {"type": "ospf_node", "ip": "10.3.0.9"},
    }
    text = "".join(
        f"{one['type']}: {name}\n"
        + "".join(f"\t{key} {value[0] if isinstance(value, list) else value}\n" for key, value in list(one.items())[1:])
        for name, one in sections.items()
    )
    running = json.loads(contract_sdn.files()["sdn/.running-config"])
    running["fabrics"] = {"ids": {name: {**one, "id": name} for name, one in sections.items()}}
    files = {"sdn/fabrics.cfg": text, "sdn/.running-config": json.dumps(running)}
    variables, notes = adopted(files, "9.2", tmp_path, monkeypatch)
    assert [note.partition(" as a whole")[0] for note in notes] == ["pve_sdn_fabric_nodes: fabric node 'core old'"]
    assert [one["node_id"] for one in variables["pve_sdn_fabric_nodes"]] == ["pve1", "office", "pve1"]
    assert variables["pve_sdn_fabric_nodes"][2]["interfaces"] == [{"name": "wg0", "listen_port": 51820}]
