"""A setting that has no effect, or another value than it seems to have, is never silent."""

import pytest
import yaml
from validate_in_process import judge

HOSTS = "[pve]\npve1 ansible_host=192.0.2.11\n[pbs]\npbs1 ansible_host=192.0.2.21\n[web]\nweb1\n[spare]\n"
JOBS = "pve_backup_jobs: [{id: daily, schedule: daily, storage: local, all: true, mailto: [ops@example.org]}]\n"
GUEST = {"name": "app", "kind": "container", "vmid": 120, "image": "local:vztmpl/debian.tar.zst"}
ELSEWHERE = "ignored, because no host of the group `pve` has it. Move it to the variables of the group `pve`"


@pytest.fixture
def inventory(tmp_path):
    def judged(files=None, hosts=HOSTS, extra=None, **variables):
        written = {"hosts": hosts, **({"group_vars/pve.yml": yaml.safe_dump(variables)} if variables else {})}
        for name, text in (written | (files or {})).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        verdict = judge(tmp_path / "hosts", extra)
        return verdict.errors, verdict.warnings

    return judged


@pytest.mark.parametrize(
    "file", ["group_vars/pbs.yml", "group_vars/web/jobs.yml", "group_vars/spare", "host_vars/web1.yaml"]
)
@pytest.mark.parametrize("own", [{}, {"pve_backup_jobs": []}])
def test_variable_that_no_node_gets(inventory, file, own):
    beside_theirs = "ignored, because only hosts of the group `pve` read it. Remove it, or merge it into theirs"
    error = f"{file}, line 2: pve_backup_jobs: {beside_theirs if own else ELSEWHERE}"
    assert inventory({file: f"---\n{JOBS}"}, **own) == ([error], [])


@pytest.mark.parametrize(
    ("hosts", "line"),
    [
        (f"{HOSTS}[web:vars]\npve_host_timezone=UTC\n", 9),
        (HOSTS.replace("web1", "web1 pve_host_timezone=UTC"), 6),
        ("pve:\n  hosts: {pve1: {ansible_host: 192.0.2.11}}\nweb:\n  hosts:\n    web1: {pve_host_timezone: UTC}\n", 5),
        (
            "all:\n  children:\n    pve: {hosts: {pve1: {ansible_host: 192.0.2.11}}}\n    web: {vars: {pve_host_timezone: UTC}}",
            4,
        ),
    ],
)
def test_variable_in_the_inventory_file_that_no_node_gets(inventory, hosts, line):
    assert inventory(hosts=hosts) == ([f"hosts, line {line}: pve_host_timezone: {ELSEWHERE}"], [])


def test_variable_that_no_backup_server_gets(inventory):
    (error,), _warnings = inventory(pbs_server_repository="test")
    assert error.startswith(
        "group_vars/pve.yml, line 1: pbs_server_repository: ignored, because no host of the group `pbs`"
    )


@pytest.mark.parametrize(
    ("files", "extra"),
    [
        ({"group_vars/all.yml": JOBS}, {}),
        ({"group_vars/pbs.yml": "pve_upgrade_reboot: never\n"}, {}),
        ({"group_vars/pbs.yml": "pve_task_hooks: []\n"}, {}),
        ({"group_vars/pbs.yml": "pve_host_repository: test\npbs_server_repository: '{{ pve_host_repository }}'\n"}, {}),
        ({"group_vars/web.yml": f"pve_cluster_name: other\n{JOBS}"}, {}),
        ({"group_vars/web.yml": f"pve_cluster_name: ''\n{JOBS}"}, {}),
        (
            {
                "group_vars/all.yml": "pve_cluster_name: '{{ site }}'\nsite: prod",
                "group_vars/web.yml": f"site: lab\n{JOBS}",
            },
            {},
        ),
        (
            {
                "hosts": f"{HOSTS}store2 pbs_server_repository=test ansible_host=192.0.2.22\n",
                "group_vars/web.yml": "pve_cluster_name: lab\npve_backup_storages: [{storage: a, host: store2, datastore: b}]",
            },
            {},
        ),
        ({"group_vars/web.yml": JOBS}, {"pve_hosts": "pve1"}),
        ({"group_vars/all.yml": JOBS, "group_vars/pve.yml": JOBS, "group_vars/pve.yml.bak": JOBS}, {}),
    ],
)
def test_variables_with_a_use_get_no_warning(inventory, files, extra):
    assert inventory(files, extra=extra) == ([], [])


@pytest.mark.parametrize(
    ("read", "dropped", "shown"),
    [
        ("group_vars/pve/guests.yml", "group_vars/pve.yml", "group_vars/pve/"),
        ("group_vars/pve.yml", "group_vars/pve.yaml", "group_vars/pve.yml"),
        ("host_vars/pve1", "host_vars/pve1.yml", "host_vars/pve1"),
    ],
)
def test_file_that_another_one_hides_is_refused(inventory, read, dropped, shown):
    (error,), _warnings = inventory({read: "pve_guests: []\n", dropped: JOBS})
    assert error.startswith(f"{dropped}: ignored, because Ansible only reads {shown}. M")


@pytest.mark.parametrize(
    ("files", "start"),
    [
        (
            {"group_vars/pve/a.yml": JOBS, "group_vars/pve/b.yml": JOBS},
            "group_vars/pve/a.yml, line 1: pve_backup_jobs: ignored, because group_vars/pve/b.yml, line 1 sets it, too",
        ),
        (
            {"hosts": f"{HOSTS}[pve:vars]\npve_host_timezone=UTC\n", "group_vars/pve.yml": "pve_host_timezone: CET\n"},
            "hosts, line 9: pve_host_timezone: ignored, because group_vars/pve.yml, line 1 sets it, too",
        ),
        ({"group_vars/pve/jobs.txt": JOBS}, "group_vars/pve/jobs.txt: ignored, because it ends in .txt"),
        ({"group_vars/pve.ym": JOBS}, "group_vars/pve.ym: ignored, because it ends in .ym"),
        (
            {"group_vars/pev.yml": JOBS, "site.yml": "- hosts: pev"},
            "group_vars/pev.yml: ignored, because there is no group",
        ),
        ({"host_vars/pve11/a.yml": JOBS}, "host_vars/pve11: ignored, because there is no host"),
        ({"group_var/pve.yml": JOBS}, "group_var/: ignored (did you mean `group_vars`?)"),
        (
            {"group_vars/pve.yml": f"vars:\n  {JOBS}"},
            "group_vars/pve.yml, line 2: pve_backup_jobs: ignored, because it is indented",
        ),
        ({"group_vars/pve.yml": "PVE_guests: []\n"}, "pve1: PVE_guests: ignored (did you mean `pve_guests`?)"),
    ],
)
def test_other_ways_to_lose_a_setting(inventory, files, start):
    (error,), warnings = inventory(files)
    assert (warnings, error[: len(start)]) == ([], start)


@pytest.mark.parametrize(
    "files",
    [
        {"group_vars/pev.yml": "colour: red\n# pve_security_hardening: true\n"},
        {"group_vars/staging.yml": JOBS, "staging.yml": "staging: {hosts: {stage1: }}"},
        {"host_vars/stage2.yml": JOBS, "staging": "[pve]\nstage[1:3]\n"},
        {"group_vars/lab.yml": f"pve_cluster_name: lab\n{JOBS}", "group_vars/pve.yml": "pve_cluster_name: prod"},
        {"group_vars/pve/jobs.yml": JOBS, "group_vars/pve/jobs.yml.1": JOBS},
        {"group_var/pve.yml": "colour: red"},
        {"hosts": "[pve]\npve1 ansible_host=192.0.2.11\n", "group_vars/all.yml": "pbs_server_repository: test"},
    ],
)
def test_file_that_hides_nothing_from_this_cluster_causes_a_warning(inventory, files):
    errors, (warning,) = inventory(files)
    assert (errors, "ignored" in warning) == ([], True)


def test_second_inventory_may_override_the_first(tmp_path):
    for name, zone in (("base", "UTC"), ("local", "CET")):
        (tmp_path / name).mkdir()
        (tmp_path / name / f"{name}.ini").write_text(
            f"[pve]\n{name} ansible_host=192.0.2.{len(name)}\n[pve:vars]\npve_cluster_name=a\npve_host_timezone={zone}\n"
        )
    found = judge(tmp_path).findings
    assert [one.warning for one in found if one.path == "pve_host_timezone"] == [True]


@pytest.mark.parametrize("key", [{"protected": True}, {"firewal": {"enable": True}}, {"kind": "vm"}])
def test_default_that_reaches_no_guest(inventory, key):
    (error,), _warnings = inventory(pve_guests=[GUEST], pve_guest_defaults=key)
    assert error.startswith(f"pve1: pve_guest_defaults.{next(iter(key))}: ignored")


def test_extra_variable_that_loses_its_end(inventory):
    assert inventory(extra={"_raw_params": "horse"})[1][0].startswith("-e: a word without = is ignored")
    (error,), _warnings = inventory(extra={"pve_cluster_root_password": "correct", "_raw_params": "horse"})
    assert error.startswith("-e: a word without = is ignored")


@pytest.mark.parametrize(
    ("line", "refused"),
    [
        ("pve_cluster_root_password=Correct-7x # for the join", True),
        ("pve_cluster_root_password=Correct-7x\t#old", True),
        ("pve_cluster_root_password=Correct-7x ; for the join", True),
        ("pve_cluster_root_password= # Correct-7x", True),
        ("pve_host_domain=Correct-7x.example # ours", True),
        ("ansible_password=Correct-7x # old", False),
        ("label=Correct-7x #3", False),
    ],
)
def test_comment_that_ini_takes_as_part_of_the_value(inventory, line, refused):
    (finding,) = inventory(hosts=f"{HOSTS}[pve:vars]\n{line}\n")[0 if refused else 1]
    assert finding.startswith(f"hosts, line 9: {line.partition('=')[0]}: Ansible takes the")
    assert "Correct" not in finding


@pytest.mark.parametrize("value", ['"Correct # 7x"', '"Correct-7x" # for the join', "Correct#7x", "#Correct-7x"])
def test_ini_values_without_a_comment_in_them(inventory, value):
    assert inventory(hosts=f"{HOSTS}[pve:vars]\npve_cluster_root_password={value}\n") == ([], [])


@pytest.mark.parametrize("variable", ["pve_guests", "pve_guest_containers"])
def test_ram_is_memory(inventory, variable):
    guest = GUEST if variable == "pve_guests" else {"vmid": 120}
    (error,), _warnings = inventory(**{variable: [{**guest, "ram": "2G"}]})
    assert error.endswith("ram: unknown key (did you mean `memory`?)")


@pytest.mark.parametrize("named", [False, True])
def test_default_storage_is_left_to_the_plan(inventory, named):
    storages = [{"storage": "data", "type": "dir", "path": "/srv", "content": ["rootdir"]}]
    guest = GUEST | ({"storage": "local-lvm"} if named else {})
    errors, warnings = inventory(pve_guests=[guest], pve_storage_definitions=storages)
    assert (errors, ["no storage `local-lvm`" in one for one in warnings]) == ([], [True] * named)


@pytest.mark.parametrize("packages", [[], ["dnsmasq"]])
def test_dhcp_of_a_zone_needs_dnsmasq(inventory, packages):
    zones = [{"zone": "lab", "type": "simple", "ipam": "pve", "dhcp": "dnsmasq"}]
    errors, warnings = inventory(pve_sdn_zones=zones, pve_host_packages=packages)
    assert (errors, ["the nodes of zone `lab` need dnsmasq" in one for one in warnings]) == (
        [],
        [True] * (not packages),
    )
