# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time and kernel of a backup server that is no node, and the reboot that they may need."""

from __future__ import annotations

from typing import Any

from ....module_utils.core.effects import INTERRUPTS, Change
from ....module_utils.host.options import HostOptions, SettingsOptions
from ....module_utils.host.settings import find_packages
from ...inventory.values import arguments
from ...steps.context import Host
from ...steps.model import Call, Note, Phase, Problem, Work

PHASE = Phase("server_settings", hosts="servers", tags=["backup_server"], title="backup_server")


def _config(host: Host) -> Any:
    """Variables that are not set leave their settings alone."""
    return host.values.fill("pbs_server", HostOptions)


def tools(host: Host) -> list[str]:
    """A server that was installed on Debian lacks proxmox-boot-tool."""
    given = _config(host)
    return [*find_packages(given).values(), *(["proxmox-kernel-helper"] if "kernel" in given else [])]


def _reasons(host: Host) -> list[str]:
    return list(host.answer("server_settings.settings").get("reboot_required", ()))


@PHASE.decision
def wanted(host: Host) -> bool:
    return bool(_config(host))


@PHASE.decision
def reboots(host: Host) -> bool:
    return bool(_reasons(host) and host.values["pbs_server_reboot"])


@PHASE.step("node_settings", leaf=True)
def settings(host: Host) -> Work:
    if given := _config(host):
        yield Call(arguments(SettingsOptions, config=given), comparison={"reboots": host.values["pbs_server_reboot"]})


@PHASE.step("ansible.builtin.command", reads=True)
def idle(_host: Host) -> Work:
    yield Call({"argv": ["proxmox-backup-manager", "task", "list", "--output-format", "json"]})


@PHASE.step("ansible.builtin.reboot", part_of="server_settings.settings", checkable=False)
def reboot(host: Host) -> Work:
    if reboots(host):
        changes = [Change("reboot", f"for {reason}", (INTERRUPTS,)) for reason in _reasons(host)]
        yield Call({"reboot_timeout": 900, "test_command": "proxmox-backup-manager versions"}, changes)
    elif reasons := _reasons(host):
        yield Note(f"{host.name}: pbs_server_reboot: reboot this server yourself to apply: {'; '.join(reasons)}")


@PHASE.step("node_settings", part_of="server_settings.settings", checkable=False)
def again(host: Host) -> Work:
    if reboots(host):
        yield Call(arguments(SettingsOptions, config=_config(host)))


@PHASE.step(reads=True)
def applied(host: Host) -> Work:
    result = host.answer("server_settings.again")
    if lacking := [*result.get("reboot_required", ()), *result.get("not_in_force", ())]:
        yield Problem(
            f"{host.name}: still not active after the reboot: {'; '.join(lacking)}. Check which boot loader starts this host."
        )
