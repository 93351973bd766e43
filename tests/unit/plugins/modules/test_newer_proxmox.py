"""Unknown keys, values and kinds in the answers for every resource: they survive, and are never gathered as something else."""

from __future__ import annotations

import json
import random
from dataclasses import replace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.node_files import NodeFiles
from ansible_collections.baremetal.proxmox.plugins.module_utils.sdn.objects import TABLES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import is_unapplied
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import (
    contract,
    newer_ceph,
    rich_cluster,
    test_contract,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract import Case
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.newer_proxmox import VALUE, WAYS, WORD, Newer
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_certificate import TERMS
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_inventory import Cluster, read, written
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_single import DATACENTER_FULL, NODE_FULL
from validate_in_process import judge

SEEDS = range(3)
# Their rows are made of a few keys of the answers, which describe a state and have no settings besides these
WITHOUT_SETTINGS = {"guest_snapshot"}
RULES = [
    {"type": "in", "action": "ACCEPT", "macro": "SSH", "log": "info"},
    {"type": "in", "action": "DROP", "proto": "udp"},
]
SINGLES = {
    "datacenter_options": (DATACENTER_FULL, {"keyboard": "fr", "next_id": {"lower": 200}, "crs": {"ha": "basic"}}),
    "node_options": (
        {name: value for name, value in NODE_FULL.items() if not name.startswith("acmedomain")},
        {"description": "edited", "wakeonlan": {"mac": "52:54:00:00:00:01"}},
    ),
    "firewall_options": (
        {"policy_out": "DROP", "log_ratelimit": {"enable": True, "rate": "2/second"}},
        {"log_ratelimit": {"enable": False}},
    ),
    "firewall_node_options": (
        {"log_level_in": "info", "nf_conntrack_helpers": ["ftp"]},
        {"nf_conntrack_helpers": ["sip"]},
    ),
    "firewall_rule": (RULES, [{"type": "out", "action": "ACCEPT"}]),
    "firewall_node_rule": (RULES, [{"type": "out", "action": "ACCEPT"}]),
}
# Without a case of the contract: an item, and an unrelated edit
PLAIN = {
    "acme_account": (
        [{"name": "first", "contact": ["a@example.org"], "tos_url": TERMS}],
        [{"name": "first", "contact": ["b@example.org"]}],
    ),
    "node_dns": ({"search": ["example.org"], "servers": ["192.0.2.53"]}, {"servers": ["192.0.2.54"]}),
    "pbs_namespace": ([{"store": "main", "ns": "first"}], [{"store": "main", "ns": "second"}]),
    "pbs_node_options": (
        {"email_from": "a@example.org", "acme": {"account": "first"}},
        {"acme": {"account": "second"}},
    ),
}
PLAIN |= {f"pbs_{name.removeprefix('node_')}": PLAIN[name] for name in ("acme_account", "node_dns")}
# Their answers are listings of a storage, which describe files and have no settings
FILES = {"guest_image": "template/iso/debian.iso", "guest_snippet": "snippets/user.yml"}


def test_every_resource_is_covered():
    covered = {*test_contract.CASES, *SINGLES, *PLAIN, *FILES, *newer_ceph.CASES}
    names = {f"sdn.{one.option}" if one.module == "sdn" else one.module for one in RESOURCES}
    assert names - covered == set()


def each_way(api, resource):
    """One after the other on the same stand-in, which never stores what is added."""
    send = api.send
    for way in WAYS:
        for seed in SEEDS if way in ("pair", "word", "value") else [0]:
            yield Newer(api, resource, way, seed)
            api.send = send


def assert_quiet(result):
    assert not result["failed"], result["msg"]
    assert VALUE not in json.dumps(result)


def assert_written(result, newer):
    """The fake also changes the rules and the choices that were just written, which the module has to notice."""
    if is_unapplied(result):
        assert newer.way == "value" or "still differs after the change: rules." in result["msg"], result["msg"]
    assert VALUE not in json.dumps(result)


def unrelated(case: Case, newer):
    """The edit of the first item, but for removals of what is unknown now. Those of fabrics remove whole entries."""
    named = {name.replace("-", "_") for name in newer.changed}
    case = replace(
        case,
        changed={name: value for name, value in case.changed.items() if name not in ("interfaces", "redistribute")},
    )
    return {
        name: value
        for name, value in case.changed.items()
        if name in case.identity or name not in named or (value is not None and newer.way != "value")
    }


@pytest.mark.slow
@pytest.mark.parametrize("name", test_contract.CASES)
def test_item_keeps_what_is_unknown(name, tmp_path, monkeypatch):
    case = test_contract.CASES[name]
    subject = test_contract.Subject(name, case.releases[-1], tmp_path / "node", monkeypatch)
    resource = subject.table or type(TABLES[name.partition(".")[2]])
    subject.run(list(case.items))
    tried = set()
    for newer in each_way(subject.api, resource):
        found = subject.start(None, state="gathered")
        assert_quiet(found)
        if not newer.changed:
            continue
        tried.add(newer.way)
        assert WORD not in json.dumps(found["gathered"]), newer.way
        if name not in WITHOUT_SETTINGS:
            assert any(WORD in text or "has a type" in text for text in found["warnings"]), newer.way
        # what is left out is not removed or reset
        again = subject.start(found["gathered"], state="overridden", check=True)
        assert_quiet(again)
        assert again["changes"] == [], newer.way
        if newer.way == "kind" and name != "pool":
            # an edit would have to name what is unknown
            continue
        edited = subject.start([unrelated(case, newer)])
        assert_written(edited, newer)
        assert newer.lost == [], newer.way
        assert not subject.start([unrelated(case, newer)])["changed"], newer.way
        subject.api.send = newer._send
        subject.run(list(case.items))
    assert "key" in tried


@pytest.mark.parametrize("name", SINGLES)
@pytest.mark.parametrize("state", ["merged", "replaced"])
def test_settings_keep_what_is_unknown(name, state, tmp_path, monkeypatch):
    api, resource, (full, edit) = StandIn(tmp_path, monkeypatch, "9.2"), contract.table(name), SINGLES[name]
    tried = set()
    for newer in each_way(api, resource):
        api.send = newer._send
        assert_quiet(api.module(resource, config=full, state="replaced"))
        api.send = newer.send
        found = api.module(resource, state="gathered")
        assert_quiet(found)
        if not newer.changed:
            continue
        tried.add(newer.way)
        assert WORD not in json.dumps(found["gathered"])
        assert any(WORD in text for text in found["warnings"])
        assert not api.module(resource, config=found["gathered"], state=state)["changed"]
        edited = api.module(resource, config=edit, state=state)
        assert_written(edited, newer)
        assert edited["changed"]
        assert newer.lost == [], newer.way
    assert len(tried) > 1


@pytest.mark.parametrize("name", PLAIN)
def test_plain_item_keeps_an_unknown_key(name, tmp_path, monkeypatch):
    resource, (config, edit) = contract.table(name), PLAIN[name]
    if name.startswith("pbs_"):
        api = BackupStandIn(tmp_path, monkeypatch, test_contract.CASES["pbs_datastore"].releases[-1])
        assert_quiet(api.module(contract.table("pbs_datastore"), config=[{"name": "main", "path": "/srv/main"}]))
    else:
        api = StandIn(tmp_path, monkeypatch, "9.2")
        (tmp_path / "etc/resolv.conf").write_text("")
    assert_quiet(api.module(resource, config=config))
    newer = Newer(api, resource, "key", 0)
    found = api.module(resource, state="gathered")
    assert_quiet(found)
    assert found["gathered"] == (config if resource.single else [])
    assert any(WORD in text for text in found["warnings"])
    assert not api.module(resource, config=found["gathered"], state="overridden")["changed"]
    edited = api.module(resource, config=edit)
    assert_quiet(edited)
    assert (edited["changed"], newer.lost) == (True, [])


@pytest.mark.parametrize("name", FILES)
def test_file_is_the_same_with_an_unknown_key(name, tmp_path, monkeypatch):
    api, resource, file = (
        StandIn(tmp_path, monkeypatch, "9.2"),
        contract.table(name),
        tmp_path / "var/lib/vz" / FILES[name],
    )
    api.write("storage.cfg", "dir: local\n\tpath /var/lib/vz\n\tcontent iso,snippets\n")
    monkeypatch.setattr(NodeFiles, "read", lambda _files, _node, _path: file.read_text())
    file.parent.mkdir(parents=True)
    file.write_text("content")
    whole = api.module(resource, state="gathered")["gathered"]
    newer = Newer(api, resource, "key", 0)
    found = api.module(resource, state="gathered")
    assert_quiet(found)
    assert newer.changed
    assert [one["name"] for one in whole] == [file.name]
    assert found["gathered"] == whole


def items_of(found):
    variables = {**found["cluster"], **found["host"]}
    for variable, value in variables.items():
        entries = value if isinstance(value, list) else value.items() if isinstance(value, dict) else [value]
        yield from ((variable, json.dumps(one, sort_keys=True)) for one in entries)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
def test_gathered_items_are_whole_or_noted(seed, tmp_path, monkeypatch):
    cluster = Cluster(tmp_path / "node", monkeypatch, "9.2")
    with rich_cluster.reachable() as port:
        cluster.converge(rich_cluster.of("9.2", port))
    whole = set(items_of(cluster.gathered()))
    choice = random.Random(seed)
    everything = [type(one) for part in ("cluster", "node", "ha") for one in resources.of(part)]
    everything += [contract.table("ha_rule")]
    # each seed has another quarter of them
    newer = [Newer(cluster.api, one, choice.choice(("key", *WAYS)), seed) for one in everything[seed::4]]
    found = cluster.gathered()
    notes = [one["text"] for one in found["notes"]]
    assert WORD not in json.dumps([found["cluster"], found["host"]])
    assert VALUE not in json.dumps(found)
    affected = [one.resource for one in newer if one.changed and one.name not in WITHOUT_SETTINGS]
    assert affected
    for resource in affected:
        variable = resource.variable or "pve_ha_placement"
        assert any(note.startswith(variable) and WORD in note for note in notes), variable
    for variable, item in set(items_of(found)) ^ whole:
        assert any(note.startswith(variable) for note in notes), (variable, item)

    written(found, tmp_path / "inventory")
    assert judge(tmp_path / "inventory", arguments=["--skip-tags=cluster"]).errors == []
    assert cluster.converge(read(tmp_path / "inventory", "pve1", rich_cluster.vault("9.2"))) == []
