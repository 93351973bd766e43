"""An older Python or ansible-core gets a message, before Ansible compiles any plugin."""

import ast
import os
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins import plugin_utils

ROOT = Path(__file__).parents[2]
KINDS = ("action", "callback", "filter", "inventory", "lookup")
REFUSAL = "requires Python 3.15 and ansible-core 2.22 on the controller"


def run_with_older_ansible(directory, play):
    (directory / "sitecustomize.py").write_text("import ansible.release\nansible.release.__version__ = '2.21.3'\n")
    (directory / "play.yml").write_text(yaml.safe_dump([play]))
    (directory / "ansible.cfg").touch()
    path = f"{directory}:{os.environ.get('PYTHONPATH', '')}"
    environment = {**os.environ, "PYTHONPATH": path, "ANSIBLE_CONFIG": str(directory / "ansible.cfg")}
    command = ["ansible-playbook", directory / "play.yml"]
    return subprocess.run(command, env=environment, input="", capture_output=True, text=True, check=False)


@pytest.mark.parametrize(("python", "ansible"), [((3, 11), "2.19.4"), ((3, 14), "2.22.1"), ((3, 15), "2.9.27")])
def test_an_older_release_is_refused(python, ansible):
    with pytest.raises(SystemExit, match=rf"but this is Python 3\.{python[1]} with ansible-core {ansible}"):
        plugin_utils.require_releases(python, ansible)


@pytest.mark.parametrize(("python", "ansible"), [((3, 15), "2.22.0rc1"), ((3, 100), "2.100.0.dev0"), ((4, 0), "3.0.0")])
def test_the_same_or_a_later_release_is_accepted(python, ansible):
    assert plugin_utils.require_releases(python, ansible) is None


@pytest.mark.parametrize(
    "play",
    [
        {"ansible.builtin.import_playbook": "baremetal.proxmox.validate"},
        {"hosts": "localhost", "roles": ["baremetal.proxmox.pve_validate"]},
        {"hosts": "localhost", "tasks": [{"baremetal.proxmox.node_info": {}}]},
    ],
    ids=["playbook", "role", "module"],
)
def test_a_run_ends_before_its_first_play(tmp_path, play):
    done = run_with_older_ansible(tmp_path, play)
    assert (done.returncode, done.stdout) == (1, "")
    assert REFUSAL in done.stderr


def test_a_filter_in_a_foreign_task_says_why_it_is_missing(tmp_path):
    task = {"ansible.builtin.debug": {"msg": "{{ [] | baremetal.proxmox.backup_stagger }}"}}
    done = run_with_older_ansible(tmp_path, {"hosts": "localhost", "gather_facts": False, "tasks": [task]})
    assert done.returncode == 2
    assert REFUSAL in done.stdout + done.stderr


@pytest.mark.parametrize("kind", KINDS)
def test_the_check_comes_before_each_kind_of_plugin(kind):
    tree = ast.parse((ROOT / f"plugins/{kind}/__init__.py").read_text(), feature_version=(3, 10))
    assert ast.unparse(tree.body[-1]) == "from .. import plugin_utils"


def test_all_files_name_the_same_releases():
    python, ansible = ("{}.{}".format(*release) for release in (plugin_utils.PYTHON, plugin_utils.ANSIBLE))
    assert (ROOT / ".python-version").read_text().strip() == python
    assert f"ansible-core>={ansible}." in (ROOT / "requirements.txt").read_text()
    assert yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"] == f">={ansible}.0"
    image = yaml.safe_load((ROOT / "execution-environment.yml").read_text())["dependencies"]
    assert image["python_interpreter"]["python_path"] == f"/usr/bin/python{python}"
