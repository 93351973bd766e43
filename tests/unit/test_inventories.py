"""The corpus of inventories: every bad one is refused before any connection, with all that is wrong; the good ones pass.

All cases are judged in this process, a part of them also through ansible-playbook and the whole of site.yml. There, ssh is
a script that notes its call and fails, so that a connection would be seen.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

import pytest
import yaml
from site_playbook import Play
from validate_in_process import judge

from inventories import corpus

ROOT = Path(__file__).parents[2]
CASES = {case.name: case for case in corpus.cases()}
SAMPLE = [
    case
    for number, case in enumerate(CASES.values())
    if case.errors and (number % 12 == 0 or case.variables or case.arguments)
]
# Of the issue that asked for the corpus
LEAST = 60


def _line(case: corpus.Case) -> list[str]:
    return [*(["-e", json.dumps(case.variables)] if case.variables else []), *case.arguments]


def test_the_corpus_is_broad():
    assert len(CASES) >= LEAST
    assert len(CASES) == len(corpus.cases()), "a name is there twice"
    assert all(case.errors or case.warnings for case in CASES.values())


@pytest.mark.parametrize("case", CASES.values(), ids=CASES.keys())
def test_everything_that_is_wrong_is_told_and_nothing_else(case: corpus.Case, tmp_path: Path):
    verdict = judge(case.write(tmp_path), case.variables, case.arguments)
    assert verdict.errors == case.errors
    assert verdict.warnings == case.warnings


def test_nothing_is_wrong_with_what_the_cases_change():
    verdict = judge(corpus.HERE / "base.yml")
    assert (verdict.errors, verdict.warnings) == ([], [])


@pytest.mark.parametrize("case", SAMPLE, ids=[case.name for case in SAMPLE])
def test_a_bad_inventory_stops_the_whole_run_before_any_connection(case: corpus.Case, tmp_path: Path, play: Play):
    run = play(case.write(tmp_path), *_line(case))
    assert run.code != 0
    assert not run.connected
    assert "Traceback" not in run.output
    for sentence in case.errors:
        assert f"{sentence}\n" in run.output
    for sentence in case.warnings:
        assert run.warned(sentence)


@pytest.mark.parametrize("name", corpus.GOOD)
def test_a_good_inventory_passes(name: str, play: Play):
    run = play(corpus.HERE / "good" / name, *corpus.GOOD[name], playbook="validate.yml")
    assert run.code == 0, run.output
    assert "ERROR" not in run.output
    assert "WARNING" not in run.output
    assert not run.connected


def test_a_good_inventory_goes_on_to_connect(play: Play):
    assert play(corpus.HERE / "good" / "single.yml").connected, "the script in the place of ssh does not notice"


# ---- the rack, and files


def test_the_inventory_of_the_rack(play: Play, tmp_path: Path):
    from pve_rehearsal.rack import inventory, spec

    demo = spec.load_spec(ROOT / "rehearsal/src/pve_rehearsal/rack/specs/demo.yml")
    (tmp_path / "id_ed25519.pub").write_text("ssh-ed25519 AAAA rack\n")
    hosts = tmp_path / "hosts.yml"
    hosts.write_text(yaml.safe_dump(_static(inventory.build(tmp_path, demo, "http://192.0.2.1:1", "0" * 64))))
    (tmp_path / "group_vars").symlink_to(ROOT / "inventories" / "rack" / "group_vars")
    run = play(hosts, playbook="validate.yml")
    assert (run.code, "ERROR" in run.output) == (0, False), run.output
    assert "pve_validate_known" not in run.output
    judged = {"backup", "ceph", "guests", "ha", "pbs", "pve"}
    assert judged == set(yaml.safe_load(hosts.read_text())["all"]["children"]), "without it there is less to judge"


def _static(dynamic: dict) -> dict:
    hosts = dynamic["_meta"]["hostvars"]
    groups = {
        name: {"hosts": {host: hosts[host] for host in dynamic[name]["hosts"]}} for name in dynamic["all"]["children"]
    }
    return {"all": {"vars": dynamic["all"]["vars"], "children": groups}}


def test_files_of_variables_that_nobody_gets(tmp_path: Path):
    (tmp_path / "hosts.yml").write_text("pve: {hosts: {pve1: {ansible_host: 192.0.2.11}}}\n")
    for name in (
        "group_vars/all.yml",
        "group_vars/pev.yml",
        "host_vars/pve1/own.yml",
        "host_vars/pve2.example.org/a.yml",
    ):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("site: vienna\n")
    warnings = [one for one in judge(tmp_path / "hosts.yml").warnings if "ignored" in one]
    assert warnings == [
        "group_vars/pev.yml: ignored, because there is no group `pev` (did you mean `pve`?)",
        "host_vars/pve2.example.org: ignored, because there is no host `pve2.example.org`",
    ]


def test_what_yaml_reads_as_a_number_to_the_base_60(tmp_path: Path):
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "hosts.yml").write_text("pve: {hosts: {pve1: {ansible_host: 192.0.2.11, closing_time: 17:30}}}\n")
    (tmp_path / "group_vars" / "pve.yml").write_text(
        "pve_cluster_name: prod\n"
        "pve_backup_jobs:\n"
        "  - {id: nightly, storage: local, all: true, schedule: 22:00}\n"
        "pve_firewall_rules: [{type: in, action: ACCEPT, proto: tcp, dport: 20:22}]\n"
        "pve_network_interfaces: [{name: eno1, match: {mac: 52:54:00:12:34:56}}]\n"
    )
    verdict = judge(tmp_path / "hosts.yml")
    told = "YAML reads digits with colons as a number. Put the value in quotes"
    assert [one for one in verdict.errors if "YAML" in one] == [
        f"group_vars/pve.yml, line 3: pve_backup_jobs[0].schedule: {told}",
        f"group_vars/pve.yml, line 4: pve_firewall_rules[0].dport: {told}",
        f"group_vars/pve.yml, line 5: pve_network_interfaces[0].match.mac: {told}",
    ]
    assert not any("schedule" in one for one in verdict.errors[3:])
    assert verdict.warnings[0] == f"hosts.yml, line 1: pve.hosts.pve1.closing_time: {told}"


# ---- whatever the command line says

BROKEN = CASES["an address outside its network"]


@pytest.fixture
def broken(tmp_path: Path) -> Path:
    return BROKEN.write(tmp_path)


@pytest.mark.parametrize(
    "arguments, environment",
    [
        (["--limit", "pve1"], {}),
        (["--limit", "pve3:pve1"], {}),
        (["--tags", "storage"], {}),
        (["--check", "--diff"], {}),
        (["--become"], {}),
        ([], {"ANSIBLE_STRATEGY": "free"}),
        ([], {"ANSIBLE_GATHERING": "implicit"}),
    ],
    ids=lambda value: " ".join(value) or "-",
)
def test_nothing_on_the_command_line_blinds_it(arguments: Sequence[str], environment: dict, broken: Path, play: Play):
    run = play(broken, *arguments, **environment)
    assert run.code != 0
    assert not run.connected
    # once, not for each host
    assert [run.output.count(f"{sentence}\n") for sentence in BROKEN.errors] == [1] * len(BROKEN.errors)


def test_what_the_inventory_says_of_connections_does_not_matter(broken: Path, play: Play):
    inventory = yaml.safe_load(broken.read_text())
    group = inventory["all"]["children"]["pve"]["vars"]
    group.update(ansible_connection="none_such", ansible_become=True, ansible_python_interpreter="/none/such")
    broken.write_text(yaml.safe_dump(inventory, sort_keys=False))
    run = play(broken)
    assert f"{BROKEN.errors[0]}\n" in run.output
    assert not run.connected


def test_it_can_be_left_out(broken: Path, play: Play):
    run = play(broken, "--skip-tags", "validate")
    assert BROKEN.errors[0] not in run.output
    assert run.connected


def test_an_empty_limit_is_an_error_of_ansible_itself(broken: Path, play: Play):
    run = play(broken, "--limit", "pve9")
    assert (run.code != 0, run.connected) == (True, False)


def test_the_result_is_data(broken: Path, play: Play):
    run = play(broken, "-v", playbook="validate.yml", ANSIBLE_CALLBACK_RESULT_FORMAT="json")
    text = run.output[run.output.index("=> {") + 3 :]
    result, _end = json.JSONDecoder().raw_decode(text)
    assert result["errors"] == BROKEN.errors
    assert result["findings"][0] == {
        "host": "pve2",
        "path": "pve_cluster_links[0].address",
        "problem": "198.51.10.12 is not in management (192.0.2.0/24), cluster (198.51.100.0/24) or storage (203.0.113.0/24)",
        "hint": "",
        "warning": False,
    }


# ---- secrets

SECRETS = ("hunter22", "s3cr3t-word", "s3cr3t-keyring", "correct-horse-battery", "staple-and-glue")


@pytest.mark.parametrize("case", [case for case in CASES.values() if "secret" in case.name], ids=lambda case: case.name)
def test_no_secret_is_shown(case: corpus.Case, tmp_path: Path, play: Play):
    run = play(case.write(tmp_path), "-vvv", playbook="validate.yml")
    assert run.code != 0
    assert not any(secret in run.output for secret in SECRETS)


def test_no_vaulted_secret_is_shown(tmp_path: Path, play: Play):
    name = "vaulted/hosts.yml"
    faults = {
        "pve_cluster_name": "{{ pve_cluster_root_password }}",
        "pve_host_domain": "{{ [vault_nas_password] | first }}_",
    }
    run = play(
        corpus.HERE / "good" / name, *corpus.GOOD[name], "-vvv", "-e", json.dumps(faults), playbook="validate.yml"
    )
    assert run.code != 0
    assert "pve_cluster_name: expected at most 15" in run.output
    assert not any(secret in run.output for secret in SECRETS)
