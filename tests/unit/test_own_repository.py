# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a repository of the user's own has around the inventory, where our playbooks do not look."""

import os
import subprocess
from pathlib import Path

import pytest
import yaml
from validate_in_process import judge

ROOT = Path(__file__).parents[2]
HOSTS = "[pve]\noak ansible_host=192.0.2.11\n"
FILES = {
    "ansible.cfg": "[defaults]\nroles_path = roles\ninject_facts_as_vars = false\n",
    "inventory/hosts": HOSTS,
    "inventory/group_vars/pve.yml": "pve_host_timezone: UTC\npve_task_hooks: [{after: host, tasks: hooks/own.yml}]",
    "hooks/own.yml": """
- import_role: {name: banner}
- block: [{ansible.builtin.include_role: name=exporter}]
- include_role: {name: "{{ chosen }}"}
- include_role: {name: baremetal.proxmox.pve_base}
""",
    "roles/banner/tasks/main.yml": "",
    "plays/roles/exporter/tasks/main.yml": "",
    "plays/all.yml": """
- import_playbook: baremetal.proxmox.validate
  vars: {pve_host_timezoen: UTC, pve_security_hardening: perhaps, pve_host_swappiness: 10, colour: red}
""",
    "plays/group_vars/pve/time.yml": "pve_host_timezone: Asia/Tokyo",
    "plays/group_vars/all.yml": "colour: blue",
    "plays/group_vars/elsewhere.yml": "pve_host_timezone: UTC",
    "host_vars/oak.yml": "ansible_port: 2222",
}


def write(top, files):
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def test_settings_that_do_not_arrive_are_reported(tmp_path):
    write(tmp_path, FILES)
    done = subprocess.run(
        ["ansible-playbook", "-i", "inventory", "plays/all.yml"],
        cwd=tmp_path,
        env=os.environ | {"ANSIBLE_CONFIG": str(tmp_path / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 2, done.stderr
    warnings = " ".join(done.stderr.replace(f"{tmp_path}/", "").split())
    expected = [
        "host_vars/oak.yml: ignored by the playbooks of the collection",
        "plays/group_vars/pve/time.yml: ignored by the playbooks of the collection",
        "pve_host_timezoen: unknown variable (did you mean `pve_host_timezone`?)",
        "pve_security_hardening: expected",
        "hooks/own.yml needs the role `exporter`, which is not in roles_path",
    ]
    assert [one for one in expected if one not in warnings] == []
    assert (warnings.count("[WARNING]"), "Errors in the inventory: 2" in done.stdout + warnings) == (3, True), warnings


@pytest.mark.parametrize("inventory", ["hosts", "job/hosts"])
def test_no_warning_where_the_project_is_the_inventory(tmp_path, monkeypatch, inventory):
    exported = f"{HOSTS}[pve:vars]\npve_host_timezone=UTC\n"
    write(tmp_path, {"hosts": HOSTS, "group_vars/pve.yml": "pve_host_timezone: UTC", "job/hosts": exported})
    monkeypatch.setattr("ansible.constants.CONFIG_FILE", str(tmp_path / "ansible.cfg"))
    assert judge(tmp_path / inventory).warnings == []


@pytest.mark.parametrize("lookup", ["file", "template"])
@pytest.mark.parametrize("relative", [True, False])
def test_a_relative_lookup_gets_a_hint(tmp_path, lookup, relative):
    path = "admin.pub" if relative else tmp_path / "admin.pub"
    variables = {"pve_security_ssh_keys": [f"{{{{ lookup('{lookup}', '{path}') }}}}"]}
    write(tmp_path, {"hosts": HOSTS, "group_vars/pve.yml": yaml.safe_dump(variables)})
    (error,) = judge(tmp_path / "hosts").errors
    assert ("Begin it with inventory_dir" in error) is relative, error


def test_playbooks_of_another_version(tmp_path, monkeypatch):
    write(tmp_path, {"hosts": HOSTS, "galaxy.yml": "version: 7.1.0", "roles/pve_validate/a": "", "playbooks/a": ""})
    monkeypatch.chdir(tmp_path / "playbooks")
    (warning,) = judge(tmp_path / "hosts").warnings
    own = yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"]
    assert f"playbooks of baremetal.proxmox 7.1.0, but {own} is installed" in warning
