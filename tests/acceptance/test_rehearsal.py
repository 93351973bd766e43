# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All stages of a rehearsal, of which no packet reaches a real machine. rehearsal/long_tests has the other examples."""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import sys
import threading
from contextlib import ExitStack

from pve_rehearsal.rack import kernel, processes
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rehearsal.model import Options
from pve_rehearsal.rehearsal.stages import Rehearsal
from rehearsal_under_test import PASSED, files
from site_under_test import ROOT, SPEC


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
