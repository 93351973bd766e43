# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Installs and configures what gets the messages of a machine out: mail, log forwarding and the health monitor."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import asdict
from typing import Any

from ..apt import packages
from ..apt.options import PackageOptions
from ..cluster.membership import parse_json
from ..core import wording
from ..core.effects import Change
from ..core.errors import InputError
from ..definitions.changes import refuse
from ..health.known import mistakes
from ..machine.configuration import Configuration, Setting
from ..machine.machine import Machine
from . import mail, syslog, watch_setup
from .options import WATCH_CONFIG, AlertsOptions


def install_alerts(
    machine: Machine, options: AlertsOptions, *, check: bool, warn: Callable[[str], None]
) -> dict[str, Any]:
    if options.watch:
        refuse([mistake.inside("watch.known") for mistake in mistakes(options.watch.known)])
    servers = syslog.with_present_framing(machine, list(map(asdict, options.syslog)), warn) if options.syslog else []
    relay = mail.with_password(machine, asdict(options.relay)) if options.relay else None
    watch = _with_kept(machine, asdict(options.watch)) if options.watch else None
    if watch and watch["enabled"] and not check:
        _require_product(machine, backup_server=watch["backup_server"])
    names = [*mail.packages(machine, relay, root_mail=options.root_mail), *syslog.packages(servers)]
    installed = _install(machine, names, check=check)
    settings: list[Setting] = []
    settings += mail.relay_settings(machine, relay) if relay else ()
    settings += mail.root_mail_settings(machine) if options.root_mail else ()
    settings += syslog.settings(machine, servers) if options.syslog is not None else ()
    changes: list[Change] = []
    if watch:
        if not (watch["enabled"] or check) and watch_setup.is_installed(machine):
            machine.cli.run(watch_setup.STOP)
        changes = watch_setup.program(machine, wanted=watch["enabled"], check=check)
        settings += watch_setup.settings(machine, watch)
    configured = Configuration(machine, settings).result(check=check)
    result = {
        "changed": bool(installed or changes or configured["changed"]),
        "installed": installed,
        "files": configured["files"],
        "diff": configured["diff"],
    }
    return wording.combined(result, *wording.installed(installed), *changes, *configured.changes)


def _require_product(machine: Machine, *, backup_server: bool) -> None:
    if backup_server and not machine.has_backup_server:
        raise InputError("watch.backup_server: Proxmox Backup Server is not installed. Nothing was changed.")
    if not backup_server and not machine.has_proxmox:
        raise InputError("watch: only valid on a Proxmox VE node, or with backup_server. Nothing was changed.")


def _install(machine: Machine, names: list[str], *, check: bool) -> list[str]:
    missing = [name for name, version in machine.packages(names).items() if version is None]
    if missing and not check:
        answers = ["postfix postfix/main_mailer_type select Local only"]
        packages.ensure(machine, PackageOptions(name=missing, answers=answers, subscribed=False), check=False)
    return missing


def _with_kept(machine: Machine, watch: Mapping[str, Any]) -> Mapping[str, Any]:
    """A gathered inventory knows neither the heartbeat, which is a secret, nor the servers of its storages."""
    present = {"heartbeat": "", "reporting_storages": [], **parse_json(machine.read(WATCH_CONFIG))}
    present["backup_server"] = bool(present.get("backup_server")) and machine.has_backup_server
    kept = ("heartbeat", "reporting_storages", "backup_server")
    return {**watch, **{name: present[name] for name in kept if watch[name] is None}}
