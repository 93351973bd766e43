# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A machine in a directory, for the modules that write its files and run its programs."""

import subprocess

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

_QUESTIONS = ("dpkg-query", "systemctl show", "sshd -T", "journalctl")


class Programs(commands.Cli):
    """All packages are installed, and all units run. C(calls): those that are no questions. C(answers): by their beginning."""

    def __init__(self):
        self.calls, self.secrets, self.answers, self.failing = [], [], {}, set()

    def run(self, command, *, timeout=60, secret=None, **given):
        argv = command.argv(given)
        text = " ".join(argv)
        if not text.startswith(_QUESTIONS):
            self.calls.append(text)
            self.secrets += [secret] if secret else []
        if text in self.failing:
            raise CliError(argv, 1, "it has failed")
        answer = next((one for start, one in self.answers.items() if text.startswith(start)), None)
        return commands.Output(argv, 0, (answer() if callable(answer) else answer) or self._usual(text, given))

    def _usual(self, text, given):
        if text.startswith("dpkg-query"):
            return "".join(f"{name}\t1\tinstalled\n" for name in given["packages"])
        units = given.get("units", ["watch.timer"])
        return "\n".join(f"Id={name}\nActiveState=active\nUnitFileState=enabled\n" for name in units)


class Box(Machine):
    hostname = "pve1"

    def __init__(self, root):
        super().__init__(root, Programs())
        for path in ("run", "etc/systemd/system", "etc/ssh", "var/lib"):
            (root / path).mkdir(parents=True)

    def put(self, path, text=""):
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def mode(self, path):
        return self.path(path).stat().st_mode & 0o777

    def files(self):
        return {path: path.read_bytes() for path in self.root.rglob("*") if path.is_file() and path.suffix != ".lock"}

    def module(self, monkeypatch, operation, **arguments):
        """C(operation): its class. C(calls) then has those of this run."""
        monkeypatch.setattr(f"{operation.__module__}.Machine", lambda: self)
        monkeypatch.setattr(f"{operation.__module__}.require_root", lambda: None)
        self.cli.calls = []
        return run_module(monkeypatch, lambda _connect: operation().run(), arguments)

    def converge(self, monkeypatch, operation, **arguments):
        """Predicts, changes, and finds nothing left. Returns the commands of the change."""
        before = self.files()
        predicted = self.module(monkeypatch, operation, **arguments, _ansible_check_mode=True)
        assert (predicted["changed"], self.files(), self.cli.calls) == (True, before, []), predicted
        done = self.module(monkeypatch, operation, **arguments)
        calls = self.cli.calls
        assert (done["files"], done["diff"]) == (predicted["files"], predicted["diff"])
        assert "canary" not in repr(done)
        if done.get("state") == "unconfirmed":
            assert self.module(monkeypatch, operation, **arguments, confirm=True)["state"] == "confirmed"
        assert not self.module(monkeypatch, operation, **arguments)["changed"]
        assert self.cli.calls == []
        return calls


def certificate(directory):
    command = [
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        "/CN=site",
    ]
    key = directory / "site.key"
    return subprocess.run(
        [*command, "-keyout", key], check=True, capture_output=True, text=True
    ).stdout, key.read_text()
