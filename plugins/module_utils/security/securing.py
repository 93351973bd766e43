# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The work of C(node_security). Its action calls it a second time, over a new connection, to confirm a change of SSH."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ..apt import packages
from ..apt.options import PackageOptions
from ..core import wording
from ..core.effects import Change
from ..core.errors import ProxmoxError
from ..core.findings import Finding
from ..definitions.changes import refuse
from ..machine.configuration import Configuration
from ..machine.files import write
from ..machine.machine import Machine
from . import profile, rollback
from .options import SecurityOptions
from .ssh import Logins


def secure_machine(
    machine: Machine, options: SecurityOptions, *, check: bool, warn: Callable[[str], None]
) -> dict[str, Any]:
    if options.confirm:
        return {"changed": False, "state": "unchanged" if check else _confirm(machine, options)}
    wanted = Logins(machine, options)
    wanted.require_safe()
    refuse([Finding("", text) for text in wanted.list_defeats()])
    for warning in wanted.warnings():
        warn(f"{machine.hostname}: {warning}")
    installed, others = _profile(machine, options, check=check)
    unconfirmed = rollback.is_armed(machine)
    logins = _logins(machine, options, check=check)
    result = {
        "changed": bool(installed or others["changed"] or logins["changed"] or unconfirmed),
        "state": "unconfirmed" if (logins["changed"] or unconfirmed) and not check else "unchanged",
        "installed": installed,
        "files": [*others["files"], *logins["files"]],
        "diff": [*others["diff"], *logins["diff"]],
    }
    resumed = [Change("finish", "the interrupted change of the SSH logins")] if unconfirmed else []
    return wording.combined(
        result, *wording.installed(installed), *wording.changes_in(others), *wording.changes_in(logins), *resumed
    )


def _profile(machine: Machine, options: SecurityOptions, *, check: bool) -> tuple[list[str], Mapping[str, Any]]:
    if options.hardening is None:
        return [], Configuration(machine, []).result(check=True)
    jails = profile.fail2ban(machine, options)
    configuration = Configuration(machine, [jails, *profile.tls(machine, options)])
    versions = machine.packages(profile.PACKAGES if options.hardening else ())
    missing = [name for name, version in versions.items() if version is None]
    if missing and not check:
        # fail2ban starts with its installation, and has to know whom to spare by then
        mark = {profile.INSTALLED: ""} if "fail2ban" in missing else {}
        for path, text in {**jails.files, **mark}.items():
            machine.path(path).parent.mkdir(parents=True, exist_ok=True)
            write(machine.path(path), str(text), 0o644)
        packages.ensure(machine, PackageOptions(name=missing, subscribed=False), check=False)
    return missing, configuration.result(check=check)


def _logins(machine: Machine, options: SecurityOptions, *, check: bool) -> Mapping[str, Any]:
    if check:
        return Configuration(machine, [Logins(machine, options).setting()]).result(check=True)
    with rollback.locked(machine):
        configuration, armed = Configuration(machine, [Logins(machine, options).setting()]), rollback.is_armed(machine)
        if configuration.result(check=True)["changed"] or armed:
            rollback.arm(machine, options.confirm_timeout)
        try:
            return configuration.result(check=False)
        except ProxmoxError:
            # the files are restored already
            if not armed:
                rollback.disarm(machine)
            raise


def _confirm(machine: Machine, options: SecurityOptions) -> str:
    with rollback.locked(machine):
        setting = Logins(machine, options).setting()
        kept = all(machine.read(path) == text for path, text in setting.files.items())
        if kept or not rollback.is_armed(machine):
            rollback.disarm(machine)
        return "confirmed" if kept else "rolled_back"
