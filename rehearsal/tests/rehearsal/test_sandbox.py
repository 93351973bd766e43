# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The controller of a rehearsal reaches nothing of its host, and leaves nothing there."""

from __future__ import annotations

import os
import socket
import subprocess
import sys

import pytest
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rehearsal.sandbox import Sandbox

pytestmark = [pytest.mark.system, pytest.mark.skipif(os.geteuid() != 0, reason="namespaces need root")]
CONNECT = "import socket, sys; sys.exit(socket.socket({}).connect_ex({!r}) != 0)"


@pytest.fixture(name="run")
def fixture_run(tmp_path, monkeypatch):
    monkeypatch.setenv("RACK_STATE", str(tmp_path / "state"))
    rack = Rack("sandbox")
    sandbox = Sandbox(rack.directory)
    sandbox.create()

    def run(*command):
        process = sandbox.start(command, None, tmp_path, dict(os.environ), subprocess.PIPE)
        output = process.communicate()[0].decode()
        return process.returncode, output

    run.sandbox = sandbox
    yield run
    rack.down()
    assert not rack.directory.exists()


def test_writes_last_for_the_rehearsal_only(run, tmp_path):
    (tmp_path / "known_hosts").write_text("real\n")
    (tmp_path / "old.key").write_text("key\n")
    assert run("sh", "-c", "echo twin >> known_hosts && echo new > new.key && rm old.key") == (0, "")
    assert run("cat", "known_hosts", "new.key") == (0, "real\ntwin\nnew\n")
    assert {one.name: one.read_text() for one in tmp_path.iterdir() if one.is_file()} == {
        "known_hosts": "real\n",
        "old.key": "key\n",
    }


def test_results_get_out(run):
    assert run("sh", "-c", 'echo result > "$0/file"; exit 3', str(run.sandbox.shared))[0] == 3
    assert (run.sandbox.shared / "file").read_text() == "result\n"


@pytest.mark.parametrize("kind", ["file", "abstract", "tcp"])
def test_sockets_of_the_host_do_not_answer(run, tmp_path, monkeypatch, kind):
    monkeypatch.chdir(tmp_path)
    family = socket.AF_INET if kind == "tcp" else socket.AF_UNIX
    with socket.socket(family) as server:
        server.bind({"file": "master", "abstract": f"\0rehearsal-{os.getpid()}", "tcp": ("127.0.0.1", 0)}[kind])
        server.listen()
        command = [sys.executable, "-c", CONNECT.format(int(family), server.getsockname())]
        assert subprocess.run(command, check=False).returncode == 0
        assert run(*command) == (1, "")


def test_only_the_twin_has_names(run):
    run.sandbox.resolve({"pve1.example.org": "192.0.2.11"})
    assert run("getent", "hosts", "pve1.example.org")[1].split() == ["192.0.2.11", "pve1.example.org"]
    assert run("cat", "/etc/resolv.conf") == (0, "")


def test_it_cannot_change_its_namespaces(run):
    assert run("test", "-e", f"/proc/{os.getpid()}/ns/net")[0] == 1
    for command in (("ip", "link", "set", "lo", "down"), ("unshare", "--mount", "true"), ("chroot", "/", "true")):
        code, output = run(*command)
        assert code != 0
        assert "not permitted" in output
