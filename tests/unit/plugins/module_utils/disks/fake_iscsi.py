# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""iscsiadm, its records, and the sessions in sysfs. tests/contracts/test_iscsi.py compares its answers with the real ones."""

from __future__ import annotations

import shutil
from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine

CREDENTIALS = ("username", "password", "username_in", "password_in")
LINK = "/etc/systemd/system/multi-user.target.wants/baremetal-iscsi-login.service"


class Initiator:
    """C(accepted): the passwords that the target takes. C(changes): the commands that are no questions."""

    def __init__(self, root: Path) -> None:
        self.machine = Machine(root, self)
        self.machine.hostname = "pve1"
        self.accepted, self.changes, self.sessions, self.count = {""}, [], {}, 0
        self.before_login = lambda: None
        self.write("/etc/iscsi/iscsid.conf", "")

    def write(self, path, text=""):
        self.machine.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.machine.path(path).write_text(text)

    def records(self, target, portal=None):
        start = ",".join(portal.replace("[", "").replace("]", "").rsplit(":", 1)) if portal else ""
        paths = self.machine.path(f"/var/lib/iscsi/nodes/{target}").rglob("*")
        return sorted(path for path in paths if path.is_file() and f"/{target}/{start}" in str(path))

    def record(self, target, portal):
        (path,) = self.records(target, portal)
        return dict(line.split(" = ", 1) for line in path.read_text().split("\n") if " = " in line)

    def add_record(self, target, portal, suffix="", **auth):
        address, port = portal.replace("[", "").replace("]", "").rsplit(":", 1)
        settings = {"name": target, "startup": "manual", "conn[0].address": address, "conn[0].port": port}
        settings |= {f"session.auth.{name}": value for name, value in {"authmethod": "None", **auth}.items()}
        lines = "".join(f"node.{name} = {value}\n" for name, value in settings.items())
        self.write(
            f"/var/lib/iscsi/nodes/{target}/{address},{port}{suffix}", f"# BEGIN RECORD 2.1.11\n{lines}# END RECORD\n"
        )

    def discover(self, target, *portals):
        """As Proxmox VE does it."""
        for portal in portals:
            for path in self.records(target, portal):
                path.unlink()
            self.add_record(target, portal, ",1/default")

    def end_session(self, number):
        del self.sessions[number]
        shutil.rmtree(self.machine.path(f"/sys/class/iscsi_session/session{number}"))

    def run(self, command, *, timeout=60, **given):
        argv = command.argv(given)
        is_question = argv[0] == "iscsiadm" and argv[-2] == "--portal"
        if not is_question:
            self.changes.append(" ".join(argv))
        code = self._iscsiadm(argv) if argv[0] == "iscsiadm" else 0
        if argv[:2] == ["systemctl", "enable"]:
            self.write(LINK)
        if code not in command.ok:
            raise CliError(argv, code)
        return Output(argv, code, "")

    def _iscsiadm(self, argv):
        options = dict(zip(argv, [*argv[1:], ""], strict=True))
        target, portal = options.get("--targetname"), options.get("--portal")
        if "--logout" in options:
            self.end_session(int(options["--sid"]))
        elif options.get("--op") == "new":
            self.add_record(target, portal)
        elif not self.records(target, portal):
            return 21
        elif "--login" in options:
            return self._log_in(target, portal)
        elif options.get("--op") == "delete":
            if any(one[0] == target and portal in (None, one[1]) for one in self.sessions.values()):
                return 15
            for path in self.records(target, portal):
                path.unlink()
        return 0

    def _log_in(self, target, portal):
        self.before_login()
        record = self.record(target, portal)
        if (target, portal) in self.sessions.values():
            return 15
        if record.get("node.session.auth.password", "") not in self.accepted:
            return 24
        self.count += 1
        self.sessions[self.count] = (target, portal)
        session, disk = f"/sys/class/iscsi_session/session{self.count}", f"sd{chr(ord('a') + self.count)}"
        self.write(f"{session}/targetname", f"{target}\n")
        self.write(f"{session}/state", "LOGGED_IN\n")
        self.write(f"{session}/device/target2:0:0/2:0:0:1/block/{disk}/size")
        self.write(f"/dev/{disk}")
        for name in CREDENTIALS:
            self.write(f"{session}/{name}", record.get(f"node.session.auth.{name}", "(null)") + "\n")
        for name in ("address", "port"):
            path = f"/sys/class/iscsi_connection/connection{self.count}:0/persistent_{name}"
            self.write(path, record[f"node.conn[0].{name}"] + "\n")
        return 0
