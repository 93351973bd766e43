# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(file_backup): a systemd timer for each job. Units contain only its name and schedule, and no path."""

from __future__ import annotations

import importlib
import json
import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, nullcontext
from dataclasses import asdict, astuple, dataclass
from typing import Any

from ..api import backup_trial
from ..api import file_backup_runner as runner
from ..api.file_backup_jobs import check, key_text
from ..api.storage_secrets import digest
from ..apt import repositories
from ..apt.options import PackageOptions
from ..apt.packages import ensure
from ..apt.repository_options import Repository, RepositoryOptions
from ..core import variables, wording
from ..core.effects import Declared, Values
from ..core.errors import ProxmoxError
from ..core.findings import Finding
from ..core.formats import Format
from ..definitions.changes import refuse
from ..machine.commands import ENVIRONMENT, SYSTEMCTL, Command
from ..machine.configuration import HEADER
from ..machine.files import write
from ..machine.machine import Machine
from .options import FileBackupOptions

PROGRAM = "/usr/local/sbin/baremetal-file-backup"
UNITS = "/etc/systemd/system"
TEMPLATES = "/usr/share/pve-manager/templates/default"
CALENDAR = Command(("systemd-analyze", "calendar"), ("event",), ok=(0, 1))
STATE = Command(("systemctl", "show", "--property=ActiveState,UnitFileState,NeedDaemonReload"), ("unit",))
# In the lines of a plan
_KIND = "file_backup"
# Of the settings of a job, and of its secrets
_FORMAT = Format(omits_first=True)
_RUNNING = {"ActiveState=active", "UnitFileState=enabled", "NeedDaemonReload=no"}
# A comparison does not know them, so an omitted one is kept
_KEPT = ("secret", "fingerprint")
_HIDDEN = (*_KEPT, "webhook", "encryption_key", "state", "test")
_SERVICE = """
[Unit]
Description=File backup {name}
Wants=network-online.target
After=network-online.target remote-fs.target pve-cluster.service

[Service]
Type=oneshot
Environment=HOME=/root
ExecStart={program} run {name}
ExecStopPost={program} notify {name}
TimeoutStartSec=12h
TimeoutStopSec=3min
Nice=10
"""
_TIMER = """
[Unit]
Description=File backup {name}

[Timer]
OnCalendar={schedule}
Persistent=true

[Install]
WantedBy=timers.target
"""
# pve-docs, notifications.adoc
_TEMPLATES = {"subject.txt": "{{title}}\n", "body.txt": "{{text}}\n", "body.html": "<pre>{{text}}</pre>\n"}

# Text and mode by path, None for a file that must not exist
Files = Mapping[str, "tuple[str, int] | None"]


@dataclass(frozen=True)
class JobChange:
    """C(files): only those that differ."""

    timer: str
    files: Files
    change: Declared
    sides: tuple[Values, Values]


def schedule_jobs(machine: Machine, options: FileBackupOptions, *, check_mode: bool) -> dict[str, Any]:
    config, source, place = [asdict(job) for job in options.config], options.client_source, variables.name("config")
    refuse([one.inside(place) for one in check(config)])
    jobs = [job for job in config if job["state"] == "present"]
    problems = (
        one.inside(f"[{job['name']}]") for job in jobs for one in _problems(machine, job, source, check_mode=check_mode)
    )
    refuse([one.inside(place) for one in problems])
    plans = [plan for job in config if (plan := _plan(machine, job))]
    installed = _install(machine, jobs, source, check_mode=check_mode)
    if not check_mode:
        for plan in plans:
            _apply(machine, plan)
    due = [] if check_mode else [job for job in jobs if job["test"] and job["repository"]]
    tested = [job["name"] for job in due if _prove(machine, job)]
    changes = [*(wording.item("install", name, kind=_KIND) for name in installed), *(plan.change for plan in plans)]
    before, after = ({plan.change["item"]: plan.sides[side] for plan in plans} for side in (0, 1))
    return {"changed": bool(changes), "changes": changes, "tested": tested, "diff": {"before": before, "after": after}}


def _prove(machine: Machine, job: Mapping[str, Any]) -> bool:
    """Whether a test was due. It is until one has passed with the same address, secret and key."""
    base, stored = f"{runner.JOBS}/{job['name']}", _secrets(machine, job)
    key = str(machine.path(f"{base}.key")) if job["encryption_key"] else None
    target = backup_trial.Target(job["repository"], stored["secret"], job["namespace"], stored.get("fingerprint"), key)
    setup = digest(json.dumps([*astuple(target), machine.read(f"{base}.key")]))
    if machine.read(f"{base}.tested") == setup:
        return False
    try:
        backup_trial.round_trip(machine, target)
    except ProxmoxError as error:
        error.message = f"{machine.hostname}: file backup {job['name']}: {error.message}"
        error.hint = "If this machine needs another address of the server, set server in its item of pve_backup_files."
        raise
    write(machine.path(f"{base}.tested"), setup, 0o600)
    return True


def _has(machine: Machine, program: str) -> bool:
    folders = ":".join(str(machine.path(folder)) for folder in ENVIRONMENT["PATH"].split(":"))
    return shutil.which(program, path=folders) is not None


def _problems(
    machine: Machine, job: Mapping[str, Any], source: Repository | None, *, check_mode: bool
) -> Iterator[Finding]:
    """Check mode may come before the steps that install Proxmox VE and create the token."""
    event = machine.cli.run(CALENDAR, event=job["schedule"])
    if event.rc or "never" in event.stdout:
        yield Finding(
            "schedule", f"'{job['schedule']}' is not a future calendar event of systemd", "See systemd.time(7)"
        )
    if job["repository"] and not source and not _has(machine, "proxmox-backup-client"):
        yield Finding("repository", "proxmox-backup-client is not installed", "Install it, or set client_source")
    if check_mode:
        return
    for option in ("storage", "node_configuration"):
        if job[option] and not machine.has_proxmox:
            yield Finding(option, "only valid on a Proxmox VE node")
    if job["repository"] and not _secrets(machine, job).get("secret"):
        yield Finding("secret", "required with repository")
    if job["mail"] and not machine.path(runner.SENDMAIL).exists():
        yield Finding("mail", f"there is no {runner.SENDMAIL}", "Install a mail transfer agent, or use webhook")


def _install(machine: Machine, jobs: list[dict[str, Any]], source: Repository | None, *, check_mode: bool) -> list[str]:
    needs = {"nfs": ("mount.nfs", "nfs-common"), "encrypt_to": ("age", "age")}
    needs["repository"] = ("proxmox-backup-client", "proxmox-backup-client-static")
    missing = {
        option: package
        for option, (program, package) in needs.items()
        if any(job[option] for job in jobs) and not _has(machine, program)
    }
    if missing and not check_mode:
        with _apt_source(machine, source) if source and "repository" in missing else nullcontext():
            ensure(machine, PackageOptions(name=list(missing.values()), update=True), check=False)
    return list(missing.values())


@contextmanager
def _apt_source(machine: Machine, source: Repository) -> Iterator[None]:
    """A new source that does not work is removed again, because it would fail every 'apt update'."""
    file = machine.path(f"{repositories.ETC_APT}/sources.list.d/{source.name}.sources")
    existed = file.exists()
    repositories.configure(RepositoryOptions(config=[source]), check=False)
    try:
        yield
    except ProxmoxError:
        if not existed:
            file.unlink(missing_ok=True)
        raise


def _stored(machine: Machine, name: str, kind: str) -> dict[str, Any]:
    path = f"{runner.JOBS}/{name}.{kind}"
    try:
        return _FORMAT.migrate(json.loads(machine.read(path) or "{}"), path)
    except ValueError:
        return {}


def _secrets(machine: Machine, job: Mapping[str, Any]) -> dict[str, str]:
    stored = _stored(machine, job["name"], "secrets")
    found = {name: stored.get(name) if job[name] is None else job[name] for name in _KEPT if job["repository"]}
    return {name: value for name, value in {**found, "webhook": job["webhook"]}.items() if value}


def _files(machine: Machine, job: Mapping[str, Any], settings: Mapping[str, Any]) -> Files:
    """The timer is last, so that it never starts a job that is half written."""
    name, key = job["name"], job["encryption_key"] and key_text(job["encryption_key"])
    unit, base = f"{UNITS}/baremetal-file-backup-{name}", f"{runner.JOBS}/{name}"
    own = {
        f"{base}.json": (json.dumps(_FORMAT.stamp(settings), indent=2, sort_keys=True), 0o600),
        f"{base}.secrets": (json.dumps(_FORMAT.stamp(_secrets(machine, job)), sort_keys=True), 0o600),
        f"{base}.key": (key, 0o600) if key else None,
        f"{unit}.service": (HEADER + _SERVICE.format(name=name, program=PROGRAM), 0o644),
        f"{unit}.timer": (HEADER + _TIMER.format(name=name, schedule=job["schedule"]), 0o644),
    }
    if job["state"] == "absent":
        return dict.fromkeys([*reversed(own), f"{base}.tested", f"{base}.filled"])
    templates = {f"{TEMPLATES}/file-backup-{part}.hbs": (text, 0o644) for part, text in _TEMPLATES.items()}
    return {
        PROGRAM: (f"#!/usr/bin/python3 -I\n{_source()}", 0o755),
        **(templates if machine.has_proxmox else {}),
        **own,
    }


def _source() -> str:
    """It may be in Ansible's archive of the module."""
    spec: Any = importlib.import_module(runner.__name__).__spec__
    return str(spec.loader.get_source(runner.__name__))


def _found(machine: Machine, path: str) -> tuple[str, int] | None:
    text = machine.read(path)
    return None if text is None else (text, machine.path(path).stat().st_mode & 0o777)


def _plan(machine: Machine, job: Mapping[str, Any]) -> JobChange | None:
    name, absent = job["name"], job["state"] == "absent"
    timer = f"baremetal-file-backup-{name}.timer"
    settings = {option: job[option] for option in job if option not in _HIDDEN} | {"proxmox": machine.has_proxmox}
    if job["nfs"] or job["mount"]:
        settings["directory"] = job["directory"] or f"file-backups/{machine.hostname}"
    files = {path: one for path, one in _files(machine, job, settings).items() if _found(machine, path) != one}
    if not files and (absent or set(machine.cli.run(STATE, unit=timer).stdout.split()) >= _RUNNING):
        return None
    stored = _stored(machine, name, "json")
    old, new = (
        {option: value for option, value in side.items() if value and option not in ("name", "proxmox")}
        for side in (stored, {} if absent else settings)
    )
    action = "delete" if absent else "update" if stored else "create"
    return JobChange(timer, files, wording.settings({"action": action, "item": name}, _KIND, (old, new)), (old, new))


def _apply(machine: Machine, plan: JobChange) -> None:
    absent = plan.change["action"] == "delete"
    if absent and f"{UNITS}/{plan.timer}" in plan.files:
        machine.cli.run(SYSTEMCTL, verb="disable", units=["--now", plan.timer])
    machine.path(runner.JOBS).mkdir(mode=0o700, parents=True, exist_ok=True)
    for path, wanted in plan.files.items():
        if wanted is None:
            machine.path(path).unlink()
        else:
            machine.path(path).parent.mkdir(parents=True, exist_ok=True)
            write(machine.path(path), *wanted)
    machine.cli.run(SYSTEMCTL, verb="daemon-reload")
    if not absent:
        machine.cli.run(SYSTEMCTL, verb="enable", units=["--now", plan.timer])
