# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a copy without a network has booted (PVE/API2/Qemu/Agent.pm, C(pct exec))."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ..api.connection import Api
from ..backups.catalog import reason
from ..backups.saved import Saved
from ..core.errors import ApiError, CliError, ProxmoxError, Timeout
from ..core.repeated import Repeated
from ..core.wait import Deadline
from ..definitions.kinds import parse_property_string
from ..guest_config.values import get_switch
from ..machine.commands import Command
from .journal import Entry
from .restorer import Restorer

EXEC = Command(("pct", "exec"), ("vmid",), rest="words")
# Units that need the network fail, which leaves systemd degraded. Other init systems do not tell when they are done.
_BOOTED = (
    "/bin/sh",
    "-c",
    'case $(readlink -f /sbin/init) in *systemd) state=$(systemctl is-system-running); echo "systemd: $state";'
    ' [ "$state" = running ] || [ "$state" = degraded ]; esac',
)


def can_tell(saved: Saved, check: Sequence[str]) -> bool:
    """A container with its own entry point may have no shell."""
    if saved.on("template"):
        return False
    if saved.type == "lxc":
        return bool(check) or "entrypoint" not in saved.settings
    return bool(get_switch(parse_property_string(saved.settings.get("agent", ""), "enabled"), "enabled"))


def await_boot(restorer: Restorer, entry: Entry, check: Sequence[str], seconds: int) -> None:
    """Raises ProxmoxError."""
    deadline = Deadline(seconds)
    agent_seen = False

    def attempt(probe: Callable[[], None]) -> tuple[bool, str]:
        if not restorer.running(entry.guest):
            raise ProxmoxError("it has stopped by itself")
        try:
            probe()
        except (ApiError, Timeout, _Failed) as error:
            return False, reason(error)
        return True, ""

    def in_container() -> None:
        try:
            words = ["--", *(check or _BOOTED)]
            restorer.machine.cli.run(EXEC, vmid=entry.vmid, words=words, timeout=max(deadline.left, 5))
        except CliError as error:
            # what the site's own check prints may be secret
            output = "" if check else f": {error.fields.get('stdout') or error.fields.get('stderr')}"
            raise _Failed(f"exit code {error.fields.get('rc')}{output}") from None

    def in_vm() -> None:
        nonlocal agent_seen
        restorer.api.post(f"{entry.path}/agent/ping")
        agent_seen = True
        if check:
            _with_agent(restorer.api, entry, check, deadline)

    what = "its check to pass" if check else "its system to boot" if entry.type == "lxc" else "its guest agent"
    try:
        deadline.until(what, lambda: attempt(in_container if entry.type == "lxc" else in_vm), interval=1)
    except Timeout as error:
        if entry.type == "qemu" and not agent_seen:
            raise SilentAgent(reason(error)) from None
        raise


def agent_answers(api: Api, path: str) -> bool:
    try:
        api.client.post(f"{path}/agent/ping")
    except ProxmoxError:
        return False
    return True


class SilentAgent(ProxmoxError):
    """The VM runs, but its guest agent has never answered. It may have none."""


class _Failed(ProxmoxError):
    """It may still pass later."""


def _with_agent(api: Api, entry: Entry, check: Sequence[str], deadline: Deadline) -> None:
    pid = api.post(f"{entry.path}/agent/exec", command=Repeated(check))["pid"]

    def ended() -> tuple[bool, object]:
        status = api.get(f"{entry.path}/agent/exec-status", pid=pid)
        return bool(status.get("exited")), status.get("exitcode", "none")

    if code := deadline.until("its check to end", ended, interval=1):
        raise _Failed(f"exit code {code}")
