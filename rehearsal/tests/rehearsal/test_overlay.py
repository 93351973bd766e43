# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Ansible makes of an inventory and its overlay, and what a rehearsal tells."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rehearsal import cli, overlay, project, summary
from pve_rehearsal.rehearsal.model import Host, Note, Replaced, Setting
from pve_rehearsal.rehearsal.replacements import replace

INVENTORY = """
pve:
  hosts:
    pve1: {ansible_host: pve1.lan, pve_host_address: 192.0.2.11, ansible_connection: local, ansible_ssh_port: 2222}
  vars:
    ansible_user: admin
    ansible_ssh_common_args: -J bastion
    pve_plan_approved: plan.json
    pve_storage_definitions: [{storage: nas, type: nfs, server: 192.0.2.20, export: /a}]
    pve_cluster_name: "{{ secret }}"
others:
  hosts:
    switch1:
"""
TEXTS = ["{{ 1 + 1 }}", "22:00", "007", "no", "a\nb: 'c'", ""]


def read(inventory, *extra):
    command = [sys.executable, "-m", "pve_rehearsal.rehearsal.reader", "/dev/stdout", str(inventory), *extra]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, check=True)
    return [Host(**one) for one in json.loads(done.stdout)]


def test_the_overlay_wins(tmp_path):
    (tmp_path / "hosts.yml").write_text(INVENTORY)
    (tmp_path / "extra.yml").write_text("secret: prod")
    hosts = read(tmp_path / "hosts.yml", f"@{tmp_path}/extra.yml")
    assert [(one.name, one.group) for one in hosts] == [("pve1", "pve"), ("switch1", None)]
    assert hosts[0].given["pve_cluster_name"] == "prod"
    assert overlay.names(hosts) == {"pve1": "192.0.2.11", "pve1.lan": "192.0.2.11"}
    assert [note.variable for note in overlay.notes(hosts)] == [
        "pve_plan_approved",
        "ansible_user",
        "ansible_connection",
    ]

    replaced = Replaced({"pve1": {"pve_storage_definitions": TEXTS}}, [])
    overlay.write(tmp_path / "twin", hosts, replaced, tmp_path / "rack")
    shown = "[pve_storage_definitions, pve_plan_approved, ansible_user, ansible_ssh_port,"
    shown += " ansible_connection, 'bastion' in ansible_ssh_common_args] | to_json"
    play = {"hosts": "pve1", "gather_facts": False, "vars": {"ansible_python_interpreter": sys.executable}}
    play["tasks"] = [
        {"ansible.builtin.set_fact": {"seen": f"{{{{ {shown} }}}} "}},
        {"ansible.builtin.copy": {"content": "{{ seen }}", "dest": f"{tmp_path}/seen"}, "delegate_to": "localhost"},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    command = ["ansible-playbook", "-i", "hosts.yml", "-i", "twin/hosts.yml", "play.yml"]
    subprocess.run(command, cwd=tmp_path, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    assert json.loads((tmp_path / "seen").read_text()) == [TEXTS, None, "root", 22, "ssh", False]


def test_other_groups_by_extra_variables(tmp_path):
    (tmp_path / "hosts.yml").write_text(INVENTORY.replace("pve:", "east:"))
    hosts = read(tmp_path / "hosts.yml", "pve_hosts=east", "secret=prod")
    assert [(one.name, one.group) for one in hosts] == [("pve1", "pve"), ("switch1", None)]


def test_differences_name_hosts_only_if_they_differ():
    hosts = [Host("a", "pve"), Host("b", "pve"), Host("c", None)]
    notes = [Note("a", "x", "all"), Note("b", "x", "all"), Note("b", "x", "one"), Note("c", "", "has no machine")]
    assert summary.differences(notes, hosts) == ["x: all", "b: x: one", "c: has no machine"]


def test_names_are_no_markdown():
    text = summary.markdown("<b>", [["site", "FAILED: a|b\nc", 3]], "Machines.", ["pve_x: [a](b) _c_"])
    assert text.splitlines()[0] == r"# Rehearsal of \<b\>"
    assert r"| site | FAILED: a\|b c | 3 |" in text
    assert r"- pve_x: \[a\](b) \_c\_" in text


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"inventory": ""}, "INVENTORY is missing"),
        ({"inventory": "nowhere"}, "INVENTORY: .*/nowhere does not exist"),
        ({"inventory": "a,b"}, "INVENTORY: Ansible takes a path with a comma for a list"),
        ({"inventory": "file", "from": "./file"}, "FROM: .* is the inventory itself"),
        ({"inventory": "file", "output": "file"}, "OUTPUT: .* is no directory"),
        ({"inventory": "file", "backend": "qemu"}, "BACKEND: expected container or metal, found 'qemu'"),
        ({"inventory": "file", "release": "9"}, "RELEASE: expected trixie or bookworm, found '9'"),
    ],
)
def test_wrong_options(tmp_path, monkeypatch, given, message):
    monkeypatch.chdir(tmp_path)
    for name in ("file", "a,b"):
        (tmp_path / name).touch()
    with pytest.raises(RackError, match=message):
        cli.options(given)


def test_a_linked_inventory_keeps_its_place(tmp_path):
    (tmp_path / "common.yml").touch()
    (tmp_path / "hosts.yml").symlink_to("common.yml")
    assert cli.options({"inventory": str(tmp_path / "hosts.yml")}).inventory == tmp_path / "hosts.yml"


def test_which_configuration_is_used(tmp_path, monkeypatch):
    for name in ("home", "here", "project"):
        (tmp_path / name).mkdir()
    monkeypatch.chdir(tmp_path / "here")
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.setenv("ANSIBLE_CONFIG", "")
    for name, directory in (
        ("home/.ansible.cfg", "here"),
        ("here/ansible.cfg", "here"),
        ("project/ansible.cfg", "project"),
    ):
        (tmp_path / name).touch()
        assert project.project_of(tmp_path / "project/inventory") == (tmp_path / directory, tmp_path / name)
    monkeypatch.setenv("ANSIBLE_CONFIG", "other.cfg")
    assert project.project_of(tmp_path / "project/inventory")[1] == tmp_path / "here/other.cfg"


def test_an_extra_variable_that_has_to_be_replaced_is_refused(tmp_path):
    host = Host("pve1", "pve", others={"ansible_host": "192.0.2.1"}, extra=["ansible_user", "pve_host_repository_url"])
    with pytest.raises(RackError, match="pve1: pve_host_repository_url: the twin has to replace it"):
        overlay.write(tmp_path, [host], Replaced({"pve1": {"pve_host_repository_url": "x"}}, []), tmp_path)


def test_notes_show_no_secret():
    hosts = [Host("a", "pve", secrets=["canary-text"])]
    assert summary.differences([Note("a", "x", "canary-text is left out")], hosts) == ["x: *** is left out"]


def test_vlan_aware_bridge_is_replaced_in_containers_only():
    plain = {"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": ["192.0.2.1/24"]}
    nic = {"name": "eno1", "match": {"mac": "02:00:00:00:00:01"}}
    given = {"pve_network_interfaces": [nic, plain | {"bridge_vlan_aware": "yes", "bridge_vids": "10"}]}
    hosts = [Host("pve1", "pve", given, given, {"ansible_host": "192.0.2.1"})]
    container, metal = (
        replace(hosts, Setting(backend, False, "trixie", "http://proxy", "0" * 64, "key", {"pve1": "192.0.2.1"}))
        for backend in ("container", "metal")
    )
    note = Note("pve1", "pve_network_interfaces", "vmbr0 is not VLAN-aware, because containers have no VLANs")
    assert container.variables["pve1"]["pve_network_interfaces"] == [{"name": "eno1"}, plain]
    assert note in container.notes
    assert "pve_network_interfaces" not in metal.variables["pve1"]
    assert note not in metal.notes


def test_a_node_can_be_a_backup_server(tmp_path):
    (tmp_path / "hosts").write_text("[pve]\npve1 ansible_host=192.0.2.1\n[pbs]\npve1\n")
    setting = Setting("container", False, "trixie", "http://proxy", "0" * 64, "key", {"pve1": "192.0.2.1"})
    variables = replace(read(tmp_path / "hosts"), setting).variables["pve1"]
    assert variables["pbs_server_repository_url"] == "http://proxy/proxmox/debian/pbs"
    assert variables["pve_host_repository_url"] == "http://proxy/proxmox/debian/pve"
