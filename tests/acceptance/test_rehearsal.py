# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rehearsals on containers: the example inventories, a bad change, isolation and Molecule."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import threading
from contextlib import ExitStack
from pathlib import Path

import pytest
from pve_rehearsal.rack import kernel, processes
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rehearsal.model import Options
from pve_rehearsal.rehearsal.stages import Rehearsal
from rehearsal_under_test import EXAMPLES, ON_KVM, ON_QEMU, PASSED, assert_example_passes, files, rehearse, results
from site_under_test import ROOT, SPEC

INTERFACES = """
pve_network_interfaces:
  - {name: eno1, type: eth}
  - {name: vmbr0, bridge_ports: [eno1], addresses: ["{{ ansible_host }}/24"], gateway: 192.0.2.1}
  - {name: %s, type: eth}
  - {name: vmbr1, bridge_ports: [%s]}
  - {name: %s, addresses: ["{{ cluster_address }}/24"]}
"""


@pytest.mark.parametrize("name", [name for name in EXAMPLES if name not in ON_QEMU + ON_KVM])
def test_an_example_passes_unchanged(tmp_path, name):
    assert_example_passes(tmp_path, name)


def test_a_change_that_cuts_corosync_fails(tmp_path):
    """Its address moves to the NIC whose cable leads to the guests' switch."""
    for name, nics in (("old", ("eno3", "eno3", "eno2")), ("new", ("eno2", "eno2", "eno3"))):
        shutil.copytree(ROOT / "inventories/three_node", tmp_path / name)
        with (tmp_path / name / "group_vars/pve.yml").open("a") as file:
            file.write(INTERFACES % nics)
    rack = Rehearsal(Options(tmp_path / "new")).rack
    try:
        assert rehearse(tmp_path, "INVENTORY=new", "FROM=old", "KEEP=1").returncode != 0
        assert results(tmp_path / "results") == {
            **dict.fromkeys(("create", "older", "plan", "report"), "passed"),
            "site": "FAILED",
        }
        command = ["cat", "/run/baremetal-proxmox-network/state.json"]
        change = json.loads(rack.exec(rack.spec.nodes[0].name, command, check=True, capture_output=True).stdout)
    finally:
        rack.down()
    assert change["state"] == "rolled_back"
    assert re.search(r"198\.51\.100\.12|corosync", change["reason"])


def in_namespace(pid, work):
    found = []

    def run():
        with open(f"/proc/{pid}/ns/net") as handle:
            kernel.setns(handle.fileno(), kernel.CLONE_NEWNET)
        found.append(work())

    thread = threading.Thread(target=run)
    thread.start()
    thread.join()
    return found[0]


def namespace(stack):
    process = subprocess.Popen(["unshare", "--net", "cat"], stdin=subprocess.PIPE)
    stack.callback(process.communicate)
    own = os.readlink("/proc/self/ns/net")
    processes.wait_until(lambda: os.readlink(f"/proc/{process.pid}/ns/net") != own, 10, "a namespace")
    return process.pid


def ip(pid, *commands):
    subprocess.run(
        ["nsenter", f"-n/proc/{pid}/ns/net", "ip", "-b", "-"], input="\n".join(commands), text=True, check=True
    )


def frames(listener):
    """Without IPv6, which the kernel speaks by itself."""
    found = []
    try:
        while True:
            found.append(listener.recv(2000))
    except BlockingIOError:
        return [frame for frame in found if frame[12:14] != b"\x86\xdd"]


OWN_PLAYBOOK = """
- ansible.builtin.import_playbook: baremetal.proxmox.site
- hosts: localhost, pve
  gather_facts: false
  tasks:
    - name: Call a webhook
      ansible.builtin.uri: {url: "http://192.0.2.99/", timeout: 5}
      register: called
      failed_when: called.status != -1
"""


def test_real_machines_get_no_packet(tmp_path):
    """The user is in a namespace with a cable to another one, which has the inventory's addresses."""
    inventory = shutil.copytree(ROOT / "inventories/single", tmp_path / "inventory")
    (tmp_path / "site.yml").write_text(OWN_PLAYBOOK)
    (tmp_path / "ansible.cfg").write_text(f"[ssh_connection]\ncontrol_path_dir = {tmp_path}/sockets\n")
    (inventory / "group_vars/all.yml").write_text(
        f"ansible_ssh_common_args: -o UserKnownHostsFile={tmp_path}/known_hosts -J 192.0.2.99\n"
        "from_netbox: \"{{ query('ansible.builtin.url', 'http://192.0.2.99/', errors='ignore') }}\"\n"
    )
    before = files(tmp_path)
    subprocess.run([sys.executable, "-m", "rack", "image", SPEC], check=True)
    with ExitStack() as stack:
        user, real = namespace(stack), namespace(stack)
        ip(
            user,
            f"link add lan type veth peer name lan netns {real}",
            "address add 192.0.2.5/24 dev lan",
            "link set lan up",
        )
        ip(real, *(f"address add 192.0.2.{number}/24 dev lan" for number in (1, 11, 20, 99)), "link set lan up")
        listener = stack.enter_context(
            in_namespace(real, lambda: socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3)))
        )
        listener.setblocking(False)
        rack = Rehearsal(Options(inventory)).rack
        stack.callback(rack.down)
        command = [
            "nsenter",
            f"-n/proc/{user}/ns/net",
            ROOT / "tools/rehearse",
            "--inventory=inventory",
            "--playbook=site.yml",
        ]
        for stage in PASSED:
            subprocess.run([*command, stage], cwd=tmp_path, check=True)
            if stage == "create":
                # The package proxy needs the mirror, which only this test's namespace reaches
                processes.kill_all(rack.directory, {"proxy"})
                Rack.bring_up(rack.spec)
        assert frames(listener) == []
        assert files(tmp_path) == before

        # A real run would have been heard
        with in_namespace(user, socket.socket) as connection:
            connection.connect_ex(("192.0.2.11", 22))
        assert frames(listener)


def test_the_molecule_scenario(tmp_path):
    """With a role and tests of its own, and a pull request that adds a node."""
    project = Path(shutil.copytree(ROOT / "examples/rehearsal", tmp_path / "project"))
    older = shutil.copytree(project, project / "before") / "inventory/hosts.yml"
    older.write_text(re.sub(r".*pve[23].*\n", "", older.read_text()))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"BAREMETAL_PROXMOX": str(ROOT), "REHEARSAL_FROM": "before/inventory"}
    subprocess.run(["molecule", "test"], cwd=project, env=environment, check=True)
    stages = ["create", "older", "plan", "site", "verify", "tests", "report"]
    assert results(project / "rehearsal") == dict.fromkeys(stages, "passed")
    assert "6 passed" in (project / "rehearsal/rehearsal.log").read_text()
    hosts = {line["host"] for line in json.loads((project / "rehearsal/plan.json").read_text())}
    assert {"pve2.example.org", "pve3.example.org"} <= hosts
