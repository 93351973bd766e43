# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that an update of the collection would delete."""

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import installed
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.rules import controller_files
from ansible_collections.baremetal.proxmox.tests.unit.validate_in_process import judge


@pytest.fixture
def collection(tmp_path):
    root = tmp_path / "ansible_collections/baremetal/proxmox"
    (root / "playbooks").mkdir(parents=True)
    return root


def test_links_and_dots_are_followed(collection, tmp_path):
    (tmp_path / "link").symlink_to(collection)
    assert installed.is_inside(tmp_path / "link/inventories/mine/key")
    assert not installed.is_inside(collection / "playbooks/../../../../key")


def test_a_clone_keeps_its_inventories(collection, tmp_path):
    (collection / ".git").mkdir()
    assert not installed.is_inside(collection / "inventories/mine/key")
    assert not installed.is_inside(tmp_path / "clone/playbooks/key")
    assert installed.is_inside(collection / "playbooks/key")


@pytest.mark.parametrize(
    ("argument", "warned"),
    [
        ("'secrets/web length=20'", True),
        ("'secrets/' + inventory_hostname", True),
        ("playbook_dir ~ '/../web'", True),
        ("store ~ '/web'", True),
        ("playbook_dir ~ '/../../../../web'", False),
        ("inventory_dir ~ '/web'", False),
        ("'%s/web' % inventory_dir", False),
        ("lookup('env', 'HOME') ~ '/web'", False),
        ("'/dev/null', seed='a'", False),
        ("'~/web'", False),
        ("circle", False),
    ],
)
def test_the_file_of_a_password_lookup(collection, tmp_path, argument, warned):
    own = {"playbook_dir": str(collection / "playbooks"), "inventory_dir": str(tmp_path), "circle": "{{ circle }}"}
    own |= {
        "store": "{{ playbook_dir }}/secrets",
        "users": [{"password": "{{ lookup('password', " + argument + ") }}"}],
    }
    assert [one.path for one in controller_files.password_lookups({"pve1": own})] == ["users"] * warned


def test_the_validation_warns(collection, tmp_path, monkeypatch):
    monkeypatch.chdir(collection / "playbooks")
    given = {"mine": "{{ q('ansible.builtin.password', 'web') }}", "pve_plan_file": "{{ playbook_dir }}/plan.json"}
    hosts = {"pve1": {"ansible_host": "192.0.2.11", "pve_cluster_name": "lab", **given}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": hosts}}))
    verdict = judge(tmp_path / "hosts.yml")
    assert [one.path for one in verdict.findings if "inventory_dir" in one.hint] == list(given)
    assert verdict.errors == []
