# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tasks that meet the file lock of a VM, as qm cleanup holds it after a quick stop and start."""

from __future__ import annotations

import functools
import itertools
import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import qm_cleanup
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.vm_lock import was_locked_out
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import TaskError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline

from . import backup_site
from .test_accept_canary import CREATE, VM, calls, canary
from .test_guest_migrate import migrate

site = backup_site.fixture_site


def timeout_of(vmid):
    return f"can't lock file '/var/lock/qemu-server/lock-{vmid}.conf' - got timeout"


def lock_out(api, task_type, vmid, times):
    rule = {"match": task_type, "action": "task-fail", "times": times, "message": timeout_of(vmid)}
    file = api.root / "run/pve-standin/faults.json"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps([rule]))


@pytest.mark.parametrize(
    ("task", "status", "line", "repeated"),
    [
        ("qmstop:110", timeout_of(110), "", True),
        ("qmigrate:110", "migration aborted", f"ERROR: migration aborted (duration 00:00:10): {timeout_of(110)}", True),
        ("vzdump:110", "job errors", f"ERROR: Backup of VM 110 failed - {timeout_of(110)}", True),
        ("qmigrate:110", "migration problems", f"[pve2] {timeout_of(110)}", False),
        ("vzdump:", "job errors", f"ERROR: Backup of VM 110 failed - {timeout_of(110)}", False),
        ("qmconfig:110", timeout_of(111), "", False),
        ("qmrestore:110", timeout_of(110), "", False),
        ("qmclone:110", timeout_of(110), "", False),
        ("qmshutdown:110", "VM quit/powerdown failed - got timeout", "", False),
        ("qmstart:110", "VM is locked (backup)", "", False),
    ],
)
def test_only_tasks_that_have_changed_nothing_are_repeated(task, status, line, repeated):
    error = TaskError(f"UPID:pve1:00000001:00000002:00000003:{task}:root@pam:", status, [line, f"TASK ERROR: {status}"])
    assert was_locked_out(error) is repeated


def test_migration_outlasts_the_cleanup(site):
    lock_out(site, "qmigrate", 110, 3)
    assert not migrate(site, {"vmid": 110, "node": "pve2"})["failed"]
    assert calls(site) == ["POST /nodes/pve1/qemu/110/migrate"] * 4


def test_lock_that_stays_is_reported(site):
    canary(site, **CREATE)
    lock_out(site, "qmigrate", 9000000, 100)
    assert timeout_of(9000000) in canary(site, action="migrate", node="pve2")["msg"]
    assert calls(site) == [f"POST {VM}/migrate"] * 6


@pytest.mark.parametrize(("logged_at", "readings"), [(3, 3), (None, 11)])
def test_canary_starts_after_the_cleanup_or_its_deadline(site, monkeypatch, logged_at, readings):
    canary(site, **CREATE)
    canary(site, action="start", node="pve1")
    send, writes_so_far = site.send, []

    def with_journal(method, path, params, timeout):
        if path == "/nodes/pve1/time":
            return {"time": 0, "localtime": 3600}
        if path != "/nodes/pve1/syslog":
            return send(method, path, params, timeout)
        assert params == {"service": "qmeventd", "since": "1970-01-01 01:00:00", "limit": "1000"}
        writes_so_far.append(calls(site))
        vmid = 9000000 if len(writes_so_far) == logged_at else 90000001
        return [{"n": 1, "t": f"Jan 01 01:00:01 pve1 qmeventd[812]: Finished cleanup for {vmid}"}]

    clock = itertools.count()
    monkeypatch.setattr(qm_cleanup, "Deadline", functools.partial(Deadline, clock=lambda: next(clock), sleep=int))
    monkeypatch.setattr(site, "send", with_journal)
    assert not canary(site, action="start", node="pve1")["failed"]
    assert writes_so_far == [[f"POST {VM}/status/stop"]] * readings
    assert calls(site) == [f"POST {VM}/status/stop", f"POST {VM}/status/start"]
