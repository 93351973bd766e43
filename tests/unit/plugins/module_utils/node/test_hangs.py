# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real processes that outlive their time limit. They get no SIGKILL, which one in the state D would not heed."""

import os
import signal

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.timed_calls import TimedCalls
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import hangs
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Command
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine


def dead_mount(_path):
    signal.pause()


READERS = {
    "mount": lambda: hangs.statvfs(Machine(), TimedCalls(0.05), "/mnt/nas"),
    "command": lambda: hangs.output(Machine(), Command(("sleep", "60"))),
}


@pytest.mark.parametrize("read", READERS.values(), ids=READERS)
def test_a_hung_reader_is_only_replaced_when_it_has_ended(tmp_path, monkeypatch, read):
    stuck, kill = [], os.kill
    monkeypatch.setattr(hangs, "NOTES", str(tmp_path))
    monkeypatch.setattr(hangs, "COMMAND_SECONDS", 0.05)
    monkeypatch.setattr(os, "statvfs", dead_mount)
    monkeypatch.setattr(os, "kill", lambda pid, _signal: stuck.append(pid))
    for _outage in range(2):
        try:
            for _round in range(3):
                with pytest.raises(hangs.Hung, match="does not respond"):
                    read()
            assert len(stuck) == 1
        finally:
            while stuck:
                kill(stuck[-1], signal.SIGKILL)
                os.waitpid(stuck.pop(), 0)
