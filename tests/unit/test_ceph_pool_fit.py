"""Ceph pools that do not fit the OSDs: what the validation reports, and what only the plan can."""

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN, Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.nodes import member
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ceph_plan import NETWORK, none
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ceph_steps import HOSTS, Hosts
from validate_in_process import judge

RULES = [
    {"name": "on_ssd", "type": "replicated", "device_class": "ssd"},
    {"name": "any_ssd", "type": "replicated", "device_class": "ssd", "failure_domain": "osd"},
]
ON_SSD = {"name": "vms", "crush_rule": "on_ssd"}
CODED = {"name": "vms", "erasure_coding": {"k": 2, "m": 1, "device_class": "ssd"}}
LARGE = {"name": "vms", "pg_num": 256}


def entries(classes, **more):
    """One OSD for each word. `?` has no class."""
    return [
        {"device": f"/dev/disk/by-id/ata-{number}", **({} if one == "?" else {"device_class": one}), **more}
        for number, one in enumerate(classes.split())
    ]


def cluster(pools, **more):
    return {"pve_ceph_mons": HOSTS, "pve_ceph_crush_rules": RULES, "pve_ceph_pools": pools, **more}


@pytest.fixture
def validate(tmp_path):
    def run(classes, pools, osd=None, **more):
        hosts = {
            name: {"ansible_host": f"192.0.2.{11 + index}", "pve_ceph_osds": entries(own, **(osd or {}))}
            for index, (name, own) in enumerate(zip(HOSTS, classes.split(","), strict=True))
        }
        variables = cluster(pools, pve_cluster_name="lab", pve_ceph_network="192.0.2.0/24", **more)
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": hosts, "vars": variables}}))
        verdict = judge(tmp_path / "hosts.yml")
        return [*verdict.errors, *(text for text in verdict.warnings if "add `ceph-" in text)]

    return run


@pytest.mark.parametrize(
    ("classes", "pool", "problem"),
    [
        ("ssd,ssd,hdd", ON_SSD, "3 copies need 3 hosts with the device class ssd, found 2 (pve1, pve2)"),
        ("ssd ssd,ssd,hdd", CODED, "3 chunks need 3 hosts with the device class ssd, found 2"),
        ("ssd,?,hdd", ON_SSD, "found 2"),
        ("hdd,hdd,hdd", ON_SSD, "found 0"),
        ("ssd,ssd,hdd", {**ON_SSD, "crush_rule": "any_ssd"}, "3 copies need 3 OSDs"),
        ("ssd,ssd,hdd", {**ON_SSD, "erasure_coding": "k=2,m=1"}, "3 copies need"),
        ("ssd,ssd,hdd", {**ON_SSD, "size": 2}, None),
        ("ssd,ssd,hdd ?", ON_SSD, None),
        ("ssd ssd,ssd,hdd", {**ON_SSD, "crush_rule": "any_ssd"}, None),
        ("ssd,ssd,", ON_SSD, "3 copies (the default) need 3 hosts with OSDs"),
    ],
)
def test_a_class_on_too_few_hosts(validate, classes, pool, problem):
    found = validate(classes, [pool])
    assert [problem in text and "pve_ceph_pools[vms]" in text for text in found] == [True] * bool(problem), found


def limit(who, value):
    return {"pve_ceph_settings": [{"who": who, "name": "mon_max_pg_per_osd", "value": value}]}


def filesystem(**more):
    return {"pve_ceph_filesystems": [{"name": "files", **more}], "pve_ceph_mds": HOSTS}


@pytest.mark.parametrize(
    ("classes", "pools", "more", "problem"),
    [
        ("?,?,?", [{**LARGE, "pg_num": "1024"}], {}, "pve_ceph_pools[vms]: each OSD gets 1025 placement groups"),
        ("?,?,?", [{"name": "a", "pg_num": 128}, {"name": "b", "pg_autoscale_mode": "off"}], {}, "gets 257"),
        ("?,?,?", [{"name": "vms", "pg_num_min": 256}], {}, "gets 257"),
        ("?,?,?", [{**CODED, "pg_num": 256}], {}, "gets 289"),
        ("?,?,?", [{**LARGE, "pg_num": 128}], filesystem(), "gets 289"),
        ("?,?,?", [], filesystem(pg_num=256), "pve_ceph_filesystems[files]: each OSD gets 321"),
        ("ssd hdd,ssd hdd,ssd hdd", [{**LARGE, **ON_SSD}], {}, "each OSD of the class ssd gets 256"),
        ("?,?,?", [LARGE], limit("osd", 300), "Above 250"),
        ("?,?,?", [{**LARGE, "pg_num": 128}], limit("global", 100), "Above 100"),
        ("?,?,?", [LARGE], limit("global", "1K"), None),
        ("?,?,?", [LARGE], limit("mon", 257), None),
        ("?,?,?", [LARGE], {"osd": {"osds_per_device": 2}}, None),
        ("?,?,?", [{**LARGE, "size": 2}], {}, None),
        ("?,?,?", [{"name": "files_data"}], filesystem(), None),
        ("?,?,?", [LARGE], {"pve_validate_known": {"ceph-too-many-pgs": "More OSDs next week"}}, None),
    ],
)
def test_too_many_placement_groups(validate, classes, pools, more, problem):
    found = validate(classes, pools, **more)
    assert [problem in text for text in found] == [True] * bool(problem), found


def notes(declared, running, pools, existing=None, **more):
    """C(existing): the numbers of placement groups by pool."""
    osds = [
        {"bucket": name, "host": name, "destroyed": False, "device_class": one}
        for name, own in zip(HOSTS, running.split(","), strict=True)
        for one in own.split()
    ]
    rows = [{"name": name, "size": 3, "pg_num": count} for name, count in {".mgr": 1, **(existing or {})}.items()]
    ceph = {**none(), "answers": True, "osds": osds, "pools": rows}
    hosts = Hosts()
    for number, (name, own) in enumerate(zip(HOSTS, declared.split(","), strict=True), 1):
        hosts[name] = cluster(
            pools, pve_ceph_members=HOSTS, pve_ceph_network=NETWORK, pve_ceph_osds=entries(own), **more
        )
        hosts[name] |= {"inventory_hostname": name, SEEN: {"node": {**member(number), "ceph": ceph}}}
    run = Run({**hosts["pve1"], "ansible_play_hosts": HOSTS, "hostvars": hosts}, DataLoader(), check_mode=True)
    run.planning = True
    return [note for note in task(run, "ceph.check").notes if "add `ceph-" in note]


def test_the_plan_knows_the_classes_of_running_osds():
    (note,) = notes("?,?,?", "ssd,ssd,hdd", [ON_SSD])
    assert note.startswith("pve_ceph_pools[vms]: 3 copies need 3 hosts with the device class ssd, found 2 (pve1, pve2)")
    assert len(notes(",,", "ssd,ssd,hdd", [CODED])) == 1
    assert notes("?,?,?", "ssd,ssd,hdd", [ON_SSD], pve_validate_known={"ceph-class-shortage": "On order"}) == []


@pytest.mark.parametrize("declared", ["?,?,ssd", "?,?,? ssd", "?,?,? ?"], ids=["new class", "new OSD", "unknown OSD"])
def test_the_plan_counts_what_the_run_adds(declared):
    assert notes(declared, "ssd,ssd,hdd", [ON_SSD]) == []


def test_the_plan_does_not_repeat_the_validation():
    assert notes("ssd,ssd,hdd", "ssd,ssd,hdd", [{**LARGE, **ON_SSD}]) == []


def test_the_plan_counts_existing_pools_if_one_grows():
    small = [{**LARGE, "pg_num": 128}]
    (note,) = notes("?,?,?", "ssd,ssd,ssd", small, {"other": 128})
    assert note.startswith("pve_ceph_pools[vms]: each OSD gets 257 placement groups")
    assert len(notes("?,?,?", "ssd,ssd,ssd", [*small, {"name": "scaled"}], {"scaled": 128})) == 1
    assert notes("?,?,?", "ssd,ssd,ssd", small, {"other": 128, "vms": 128}) == []


@pytest.mark.parametrize(
    ("release", "pg_num", "usual"), [("tentacle", 256, 250), ("umbrella", 256, 0), ("umbrella", 512, 500)]
)
def test_the_usual_limit_depends_on_the_release(validate, release, pg_num, usual):
    found = validate("ssd,ssd,ssd", [{**LARGE, "pg_num": pg_num}], pve_ceph_release=release)
    assert [f"Above {usual} " in text for text in found] == [True] * bool(usual), found
