# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Jobs, tasks and logs for the rack of health_rack.py, in the form in which Proxmox Backup Server 4.2.3 returns them."""

from datetime import UTC, datetime

from .health_rack import DAY

BACKUP = "/mnt/store1/ns/rack/vm/100/2026-12-15T08:40:46Z/disk.img.fidx"
NOT_REMOVED = (
    'failed to remove dir "vm/100/2026-12-15T08:40:46Z": while destroying snapshot'
    ' "/mnt/store1/vm/100/2026-12-15T08:40:46Z": unable to acquire snapshot lock'
    r' "/run/proxmox-backup/locks/store1/vm-100-2026\\x2d12\\x2d15T08\\x3a40\\x3a46Z"'
)


def missing_chunk(number, index=BACKUP):
    return f'warning: unable to access non-existent chunk {number:064x}, required by "{index}"'


def add_task(rack, worker, started, lines, logged=None):
    """Give the server the log of a task, and return its UPID. C(worker): its type and ID."""
    upid = f"UPID:pbs1:00000023:0002F85B:00000014:{int(started):08X}:{worker}:root@pam:"
    stamp = datetime.fromtimestamp(int(logged or started), UTC).isoformat()
    rack.api[f"tasks/{upid}/log"] = [{"n": number, "t": f"{stamp}: {line}"} for number, line in enumerate(lines, 1)]
    return upid


def daily_job(rack, ended_ago, state="OK", **more):
    ended = int(rack.now - ended_ago)
    last_run = {"last-run-state": state, "last-run-endtime": ended, "next-run": ended + DAY}
    return {"store": "store1", "schedule": "daily", **last_run, **more}


def collect(rack, *warnings, ended_ago=60):
    state = f"WARNINGS: {len(warnings)}" if warnings else "OK"
    lines = ["Start GC phase1 (mark used chunks)", *warnings, f"TASK {state}"]
    upid = add_task(rack, "garbage_collection:store1", rack.now - ended_ago - 1, lines)
    rack.api["/admin/gc"] = [daily_job(rack, ended_ago, state, upid=upid)]
    return upid


def lose_chunks(rack):
    return collect(rack, missing_chunk(1), missing_chunk(2))


def prune_with_warning(rack):
    upid = add_task(rack, "prunejob:store1", rack.now - 61, [NOT_REMOVED, "TASK WARNINGS: 1"])
    rack.api["/admin/prune"] = [daily_job(rack, 60, "WARNINGS: 1", id="old") | {"last-run-upid": upid}]
    return upid


def skip_prune(rack, days=90):
    rack.api["/admin/prune"] = [daily_job(rack, days * DAY, id="old")]


def keep_running(rack, path, worker, days, silent_days):
    started = int(rack.now - days * DAY)
    upid = add_task(rack, worker, started, ["disk.img.fidx: sync archive"], rack.now - silent_days * DAY)
    job = {"id": "offsite", "store": "store1", "schedule": "daily", "last-run-upid": upid, "next-run": started + DAY}
    rack.api[path] = [job]
    return upid


def stall_sync(rack, days=90, silent_days=90):
    return keep_running(rack, "/admin/sync", r"syncjob:far\x3amain\x3astore1\x3a\x3aoffsite", days, silent_days)
