# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A changed SSH host key only replaces the known one if the user has given its fingerprint."""

import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.action.host_connection import ActionModule

pytestmark = pytest.mark.system
# Offers the key in the file beside it. Anything but a connection is left to the real program.
SSH = """#!/bin/sh
[ "$1" != -G ] || exec ssh -F none "$@"
file=${2#UserKnownHostsFile=}
echo "node $(cut -d' ' -f1,2 "${0%/*}/new.pub")" > "$(echo "$file" | tr -d '"')"
exit 255
"""


def make_key(file):
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file], check=True)
    line = subprocess.run(["ssh-keygen", "-lf", file], check=True, capture_output=True, text=True).stdout
    return " ".join(file.with_suffix(".pub").read_text().split()[:2]), line


@pytest.mark.parametrize(
    ("given", "check", "is_accepted"),
    [("new", False, True), ("line", False, True), ("new", True, False), ("old", False, False), ("empty", False, False)],
)
def test_a_new_host_key(tmp_path, given, check, is_accepted):
    (old, old_line), (new, new_line) = make_key(tmp_path / "old"), make_key(tmp_path / "new")
    known, program = tmp_path / "known_hosts", tmp_path / "ssh"
    known.write_text(f"other {old}\nnode {old}\n")
    program.write_text(SSH)
    program.chmod(0o700)
    options = {
        "host": "node",
        "port": None,
        "ssh_executable": str(program),
        "ssh_args": f"-o UserKnownHostsFile={known}",
    }
    fingerprint = {"new": new_line.split()[1], "line": new_line, "old": old_line.split()[1], "empty": "SHA256:"}[given]
    action = ActionModule.__new__(ActionModule)
    action._connection, action._task = SimpleNamespace(get_option=options.get), SimpleNamespace(check_mode=check)
    action._login = lambda: {"up": True}
    result = action._replace_host_key([fingerprint], {"up": False})
    assert (result["up"], result["host_key"]["fingerprint"]) == (is_accepted, new_line.split()[1])
    assert known.read_text() == f"other {old}\nnode {new if is_accepted else old}\n"
