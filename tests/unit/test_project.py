# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The project around an inventory, written and used by real runs of Ansible."""

import json
import os
import re
import shlex
import subprocess
from configparser import ConfigParser
from importlib import metadata
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import project, source
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.new_inventory import Unusable
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.preflight import racks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_inventory_files import machine

ROOT = Path(__file__).resolve().parents[2]
URL, COMMIT = "https://git.example.org/ops/proxmox.git", "1234567890" * 4
OLD_CONFIG = "[ssh_connection]\nssh_args = -C -o ProxyJump=admin@gate.example.org -o ControlPersist=5\n"


def run(directory, *command, **more):
    environment = {name: value for name, value in os.environ.items() if name != "ANSIBLE_CONFIG"} | more
    done = subprocess.run(
        command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done


def play(directory, variables, tasks, *options):
    """Its host is never contacted."""
    (directory / "ansible.cfg").write_text(OLD_CONFIG)
    (directory / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"10.99.0.11": variables}}}))
    (directory / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    return run(directory, "ansible-playbook", "-i", "hosts.yml", "play.yml", *options)


@pytest.fixture(name="made", scope="module")
def fixture_made(tmp_path_factory):
    directory = tmp_path_factory.mktemp("project")
    top = directory / "my rack"
    run(directory, "git", "init", "-q", top)
    variables = {
        "__pve_preflight_facts": {"facts": racks.facts(1)},
        "pve_gather_directory": top.name,
        "pve_gather_project": "yes",
        "pve_gather_collection_url": URL,
        "pve_gather_collection_version": COMMIT,
    }
    task = {"ansible.builtin.import_role": {"name": "baremetal.proxmox.pve_gather", "tasks_from": "new"}}
    twice = play(directory, variables, [task, task], "-u", "admin", "--private-key=~/.ssh/rack", "--ssh-common-args=-4")
    assert "changed=1" in twice.stdout
    assert "keeps its own" not in twice.stderr
    (top / project.INSTALLED).parent.mkdir(parents=True)
    (top / project.INSTALLED).symlink_to(ROOT)
    return top


NEW = {"ansible.builtin.import_role": {"name": "baremetal.proxmox.pve_gather", "tasks_from": "new"}}


@pytest.mark.parametrize(
    ("given", "file"),
    [
        ({"pve_gather_project_from": URL}, "rack/collections/requirements.yml"),
        ({"pve_gather_project_from": URL, "pve_gather_directory": "gathered"}, "gathered/collections/requirements.yml"),
        ({"pve_gather_project": True, "pve_gather_collection_url": URL}, "gathered/collections/requirements.yml"),
        ({"pve_gather_collection_url": URL}, "gathered/hosts.yml"),
    ],
)
def test_short_and_long_forms_choose_the_directory(tmp_path, given, file):
    variables = {"__pve_preflight_facts": {"facts": racks.facts(1)}, "pve_gather_collection_version": COMMIT}
    play(tmp_path, variables | given, [NEW])
    assert (URL in (tmp_path / file).read_text()) == file.endswith("requirements.yml")


def test_empty_short_form_is_refused_by_its_name(tmp_path):
    variables = {"__pve_preflight_facts": {"facts": racks.facts(1)}, "pve_gather_project_from": ""}
    with pytest.raises(AssertionError, match="pve_gather_project_from: required for a project"):
        play(tmp_path, variables, [NEW])
    assert not [path for path in tmp_path.iterdir() if path.is_dir()]


def test_it_keeps_the_way_to_the_hosts(made):
    of_all = yaml.safe_load((made / "inventory/hosts.yml").read_text())["all"]["vars"]
    assert of_all == {"ansible_ssh_common_args": "-o ProxyJump=admin@gate.example.org -4"}
    assert "remote_user = admin" in (made / "ansible.cfg").read_text().splitlines()


def test_a_colleague_can_use_another_login(made):
    for file in (made / "ansible.cfg", *(made / "inventory").rglob("*.yml")):
        assert "ansible_user" not in file.read_text()
        assert ".ssh/rack" not in file.read_text()


def test_all_places_get_the_same_versions(made):
    core = f"ansible-core=={metadata.version('ansible-core')}"
    assert core in (made / "requirements.txt").read_text().splitlines()
    image = yaml.safe_load((made / "execution-environment.yml").read_text())["dependencies"]
    assert image["ansible_core"] == {"package_pip": core}
    assert "galaxy" not in image
    collections = yaml.safe_load((made / "collections/requirements.yml").read_text())
    assert collections == {"collections": [{"name": URL, "type": "git", "version": COMMIT}]}
    assert f"git+{URL}@{COMMIT}#subdirectory=rehearsal" in (made / "molecule/requirements.txt").read_text()


def test_it_only_refers_to_files_that_are_installed(made):
    scenario = made / "molecule/default"
    actions = yaml.safe_load((scenario / "molecule.yml").read_text())["provisioner"]["playbooks"]
    files = [scenario / name for name in actions.values()]
    files += [ROOT / f"playbooks/{name}.yml" for name in project.PLAYBOOKS]
    for file in (made / "inventory").rglob("*.yml"):
        files.append(file.parent / file.read_text().splitlines()[0].removeprefix("# yaml-language-server: $schema="))
    ignored = yaml.safe_load((ROOT / "galaxy.yml").read_text())["build_ignore"]
    for file in files:
        assert file.is_file()
        assert not any(file.resolve().is_relative_to(ROOT / name) for name in ignored)


def test_it_has_the_playbook_of_each_job_template():
    (setup,) = yaml.safe_load((ROOT / "playbooks/awx.yml").read_text())
    assert {one["playbook"] for one in setup["vars"]["awx_templates"]} <= set(project.PLAYBOOKS)


def test_git_ignores_keys_and_results_but_no_file_of_the_project(made):
    private = ["secrets/rack.key", ".vault-password", "report.html", "rehearsal/plan.json"]
    own = project.files(source.Source(URL, COMMIT))
    assert run(made, "git", "check-ignore", *private, *own).stdout.split() == private


@pytest.mark.system
def test_ssh_reads_the_host_keys_of_the_project(made):
    config = ConfigParser()
    config.read(made / "ansible.cfg")
    settings = run(made, "ssh", "-G", *shlex.split(config["ssh_connection"]["ssh_args"]), "pve1").stdout
    assert "globalknownhostsfile files/known_hosts /etc/ssh/ssh_known_hosts" in settings.splitlines()


@pytest.mark.system
def test_it_gets_the_host_keys_that_the_run_has_used(tmp_path):
    own, other = (f"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI{letter * 43}" for letter in "AB")
    (tmp_path / "mine").write_text(f"[10.99.0.11]:2222 {own} a comment\n10.99.0.12 {other}\n")
    run(tmp_path, "ssh-keygen", "-H", "-f", "mine")
    variables = {
        "__pve_preflight_facts": {"facts": racks.facts(1)},
        "pve_gather_project_from": URL,
        "pve_gather_collection_version": COMMIT,
        "ansible_port": 2222,
        "ansible_ssh_common_args": f"-F none -o UserKnownHostsFile={tmp_path}/mine",
    }
    assert "gets no SSH host key" not in play(tmp_path, variables, [NEW]).stderr
    assert (tmp_path / "rack/files/known_hosts").read_text().splitlines()[2:] == [f"[10.99.0.11]:2222,10.99.0.11 {own}"]


def test_a_secret_a_hook_and_a_file_work_in_a_shell_and_in_a_job(made, tmp_path):
    (tmp_path / "password").write_text("open sesame")
    vault = {"ANSIBLE_VAULT_PASSWORD_FILE": str(tmp_path / "password")}
    encrypt = re.search(r"read -rs.*?secrets\.yml", (made / "README.md").read_text(), re.DOTALL)[0]
    run(made, "bash", "-c", f"exec <<< 'p@ss word'; {encrypt}", **vault)
    certificate = "req -x509 -newkey ed25519 -nodes -subj /CN=site -keyout inventory/ca.key -out files/site-ca.pem"
    run(made, "openssl", *certificate.split())
    with (made / "inventory/group_vars/pve.yml").open("a") as settings:
        settings.writelines(re.findall(r"(?m)^    (pve_.*\n)", (made / "README.md").read_text()))
        settings.write('pve_install_root_password: "{{ vault_example }}"\n')
    shell = run(made, "ansible-playbook", "playbooks/validate.yml", **vault)

    # AWX reads the inventory without a password, and gives a job a script in another directory
    exported = json.loads(run(made, "ansible-inventory", "--list", "--export").stdout)
    script = tmp_path / "hosts"
    script.write_text(f"#!/bin/sh\ncat <<'END'\n{json.dumps(exported, sort_keys=True)}\nEND\n")
    script.chmod(0o700)
    of_job = {"AWX_PRIVATE_DATA_DIR": str(tmp_path), "ANSIBLE_HOST_KEY_CHECKING": "False"}
    job = run(made, "ansible-playbook", "-i", script, "playbooks/validate.yml", **vault, **of_job)
    for done in (shell, job):
        assert "The inventory is valid: 5 variables" in done.stdout
        assert done.stderr == ""


def test_a_gathered_project_neither_overwrites_nor_hides_files(tmp_path):
    top = tmp_path / "mine"
    own = {"README.md": b"Gr\xfc\xdfe\n", "playbooks/site.yml": b"", "inventory/group_vars/all.yml": b"a: 1\n"}
    for name, content in own.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_bytes(content)
    (top / "ansible.cfg").symlink_to("nowhere")
    options = {"directory": str(top), "groups": {"pve": ["10.99.0.11"]}, "found": "found", "overwrite": True}
    options |= {"project": True, "collection_url": URL, "collection_version": COMMIT}
    module = "baremetal.proxmox.inventory_files"
    checked = {module: options | {"directory": "checked"}, "check_mode": True}
    variables = {"found": {"inventory": machine("pve1").found}, "ansible_password": "hush"}
    variables["ansible_ssh_common_args"] = "-F ssh.cfg"
    done = play(tmp_path, variables, [checked, {module: options}])
    assert not (tmp_path / "checked").exists()
    assert {name: (top / name).read_bytes() for name in own} == own
    assert not (top / "ansible.cfg").exists()
    assert not (top / "inventory/group_vars/all").exists()
    assert "in place of README.md, ansible.cfg, inventory/group_vars/all/project.yml" in " ".join(done.stderr.split())
    assert "SSH needs ssh.cfg" in done.stderr
    assert "ProxyJump=admin@gate.example.org -F ssh.cfg" in (top / "inventory/hosts.yml").read_text()
    assert "all/secrets.yml" in (top / "inventory/group_vars/pve/vault.yml.example").read_text()


def test_branches_and_tags_become_commits(tmp_path):
    def git(*words):
        return run(tmp_path, "git", "-c", "user.name=Test", "-c", "user.email=test@example.org", *words).stdout.strip()

    git("init", "-b", "trunk")
    git("commit", "--allow-empty", "-m", "One")
    git("tag", "-am", "Release", "1.0")
    git("commit", "--allow-empty", "-m", "Two")
    for version, commit in {"1.0": "HEAD~", "trunk": "HEAD", "": "HEAD"}.items():
        assert source.pinned(str(tmp_path), version) == source.Source(tmp_path.as_uri(), git("rev-parse", commit))
    with pytest.raises(Unusable, match=r"pve_gather_collection_version: .* no branch or tag `main`"):
        source.pinned(f"git+file://{tmp_path}", "main")
    with pytest.raises(Unusable, match="pve_gather_collection_url: Git cannot read"):
        source.pinned(f"file://{tmp_path}/missing", "")


def test_pip_gets_the_long_form_of_ssh():
    assert source.pinned("git@git.example.org:ops/a.git\n", COMMIT).for_pip == "git+ssh://git@git.example.org/ops/a.git"


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        (" ", "required"),
        ("https://ci:hush@git.example.org/a.git", "has a login"),
        ("ssh://ci:hush@git.example.org/a.git", "expected"),
        ("git.example.org/a.git", "expected"),
        ('https://git.example.org/a"\nb', "expected"),
    ],
)
def test_unusable_urls(url, reason):
    with pytest.raises(Unusable, match=f"pve_gather_collection_url: {reason}") as error:
        source.pinned(url, COMMIT)
    assert "hush" not in str(error.value)
