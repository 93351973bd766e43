"""One run of a replication job (PVE/Replication.pm in pve-guest-common, and prepare_local_job in PVE/CLI/pvesr.pm)."""

from __future__ import annotations

import time
import uuid
from collections.abc import Mapping
from typing import Any

from . import calendar, devices, faults, guests, peers, pvefiles
from .errors import Failure
from .storage import activation, datasets, records
from .storage import config as storage
from .text import truth

NEW = {"fail_count": 0, "last_sync": 0, "last_try": 0}
_DURATION = 0.5


def replicatable(vmid: str) -> list[str]:
    """All local volumes that are not exempt have to be on ZFS (get_replicatable_volumes in PVE/QemuConfig.pm)."""
    known, storages = pvefiles.guests()[vmid], storage.read().ids
    found = []
    for key, value in sorted(guests.read(known["node"], vmid, known["type"]).current.items()):
        if not (devices.VOLUMES[known["type"]].fullmatch(key) or key.startswith("unused")):
            continue
        volid, given = devices.parse(str(value))
        section = storages.get(volid.partition(":")[0], {"shared": 1})
        if truth(section.get("shared")) or given.get("media") == "cdrom" or not truth(given.get("replicate", 1)):
            continue
        if section["type"] != "zfspool":
            raise Failure(f"missing replicate feature on volume '{volid}'")
        found.append(volid)
    return found


def run(name: str, job: Mapping[str, Any]) -> str | None:
    """Replicate, or clean up for a job that is marked for removal. Return the error."""
    with datasets.edit() as ledger:
        state = ledger.states.setdefault(name, dict(NEW))
        state.update(last_try=int(time.time()), duration=_DURATION)
        try:
            if message := faults.task_failure(f"replication {name}"):
                raise Failure(message)
            if job.get("remove_job"):
                _clean(ledger, name, job)
                return None
            _send(ledger, name, job["target"])
        except Failure as error:
            state.update(fail_count=state["fail_count"] + 1, error=error.message)
            return error.message
        ledger.states[name] = {
            **NEW,
            **dict.fromkeys(("last_try", "last_sync"), state["last_try"]),
            "duration": _DURATION,
        }
        ledger.sending[name] = time.monotonic() + faults.duration(f"replication {name}")
    return None


def _prepare_target(ledger: datasets.Ledger, name: str, target: str, wanted: list[str]) -> dict[str, dict[str, str]]:
    """Destroy the job's volumes that the guest no longer has, and return the others."""
    if target not in peers.online():
        options = (
            "BatchMode=yes",
            f"HostKeyAlias={target}",
            f"UserKnownHostsFile=/etc/pve/nodes/{target}/ssh_known_hosts",
            "GlobalKnownHostsFile=none",
        )
        ssh = ["/usr/bin/ssh -e none", *(f"-o '{one}'" for one in options), f"root@{pvefiles.node_address(target)}"]
        since = f"--last_sync {ledger.states[name]['last_sync']}"
        command = " ".join([*ssh, "-- pvesr prepare-local-job", name, *wanted, since])
        raise Failure(f"command '{command}' failed: exit code 255")
    for volid in wanted:
        activation.enabled(volid.partition(":")[0], target)
    there = ledger.snapshots.setdefault(target, {})
    for volid in list(there):
        if name in there[volid] and volid not in wanted:
            del there[volid]
            records.drop(volid, target)
    return there


def _at_source(ledger: datasets.Ledger, name: str) -> dict[str, dict[str, str]]:
    return ledger.snapshots.setdefault(pvefiles.guests()[name.partition("-")[0]]["node"], {})


def next_sync(job: Mapping[str, Any], state: Mapping[str, Any]) -> int:
    """job_status of PVE/ReplicationState.pm. Schedules start no run here, so that of a healthy job counts from now."""
    if job.get("remove_job"):
        return 1
    online, failures = job["target"] in peers.online(), int(state["fail_count"])
    if failures:
        return int(state["last_try"]) + 60 * (5 * failures if failures <= 3 else 30) if online else 0
    since = int(time.time()) if online and state["last_try"] else int(state["last_try"])
    return calendar.parse(str(job.get("schedule", "*/15"))).next_after(since) or 0


def is_due(job: Mapping[str, Any], state: Mapping[str, Any]) -> bool:
    """New jobs, retries, and the scheduled run that notices that the target is gone."""
    if truth(job.get("disable")) or job.get("remove_job"):
        return False
    return not state["last_try"] or 0 < next_sync(job, state) <= time.time()


def _source(volid: str, node: str) -> records.Record:
    if record := records.get(volid, node):
        return record
    pool = storage.read().ids[volid.partition(":")[0]]["pool"]
    raise Failure(f"zfs error: cannot open '{pool}/{records.name_of(volid)}': dataset does not exist")


def _send(ledger: datasets.Ledger, name: str, target: str) -> None:
    vmid = name.partition("-")[0]
    volumes = replicatable(vmid)
    sources = [_source(volid, pvefiles.guests()[vmid]["node"]) for volid in volumes]
    here, there = _at_source(ledger, name), _prepare_target(ledger, name, target, volumes)
    unrelated = [one for one in volumes if one in there and not there[one].items() & here.get(one, {}).items()]
    if unrelated:
        raise Failure(f"No common base snapshot on volume(s) {','.join(unrelated)}")
    for volid in volumes:
        here.setdefault(volid, {})[name] = f"{int(time.time())}-{uuid.uuid4().hex}"
        there[volid] = dict(here[volid])
    for record in sources:
        records.put(record, target)


def _clean(ledger: datasets.Ledger, name: str, job: Mapping[str, Any]) -> None:
    if job["remove_job"] == "full":
        _prepare_target(ledger, name, job["target"], [])
    for snapshots in _at_source(ledger, name).values():
        snapshots.pop(name, None)
    del ledger.states[name]


def require_idle(vmid: str) -> None:
    """A run has the migration lock of its guest."""
    ledger = datasets.read()
    if any(name.startswith(f"{vmid}-") and ledger.is_sending(name) for name in ledger.sending):
        raise Failure(f"can't lock file '/var/lock/pve-manager/pve-migrate-{vmid}' - got timeout")


def forget(prefix: str) -> None:
    """Drop the state of a job, or of all jobs of a VMID."""
    for name in datasets.read().states:
        if prefix in (name, name.partition("-")[0]):
            with datasets.edit() as ledger:
                ledger.states.pop(name, None)
