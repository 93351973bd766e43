# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_qdevice): a vote from outside for a cluster with an even number of nodes (pvecm qdevice)."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

from ..core.errors import CliError, InputError, ProxmoxError
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..machine.commands import QUORUMTOOL, Command, flag
from ..machine.machine import Machine, require_root
from ..machine.member_commands import run_on_member
from .corosync import parse_qdevice_states, same_address
from .membership import Membership, await_quorum, corosync_status
from .options import QdeviceOptions

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

SETUP = Command(("pvecm", "qdevice", "setup"), ("address",), {"force": flag("--force")})
# 5: a node never had the device's service, as after a join
REMOVE = Command(("pvecm", "qdevice", "remove"), ok=(0, 5))
START = Command(("sh", "-c", "systemctl reset-failed corosync-qdevice; systemctl enable --now corosync-qdevice"))


def set_qdevice(module: RunningModule, options: QdeviceOptions) -> dict[str, Any]:
    require_root()
    machine = Machine()
    local = await_quorum(machine, 30)
    wanted = options.address if options.state == "present" else None
    if local.conf is None:
        if wanted and not module.check_mode:
            raise InputError(f"{machine.hostname} is not in a cluster.")
        # in check mode, an earlier task would create it
        return {"changed": bool(wanted), "qdevice": wanted}
    present = local.conf.qdevice
    complete = present is None or _is_registered(machine)
    same = complete and (present == wanted or bool(present and wanted and same_address(present, wanted)))
    if not same:
        offline = sorted(name for name in local.conf.nodes if not (one := local.members.get(name)) or not one.online)
        if offline:
            problem = f"All nodes must be online to change the QDevice, but {', '.join(offline)} is not."
            if not module.check_mode:
                raise InputError(problem)
            # an earlier task may bring it back
            module.warn(problem)
    if not (same or module.check_mode):
        require_reader()
        if present:
            remove(machine, options.timeout)
        if wanted:
            _set_up(machine, local, wanted, options.timeout)
            await_vote(machine, options.timeout)
    return {
        "changed": not same,
        "qdevice": wanted,
        "diff": {"before": {"qdevice": present}, "after": {"qdevice": wanted}},
    }


def _set_up(machine: Machine, local: Membership, address: str, seconds: float) -> None:
    """pvecm ends at the first node whose daemon does not start, when all else is done.

    The daemon exits while its corosync has no QDevice. That lasts for a second after pvecm has written the configuration.
    After a removal, systemd may also have restarted it until its limit.
    """
    try:
        # force: also what an interrupted setup has left
        machine.cli.run(SETUP, timeout=seconds, address=address, force=True)
    except CliError as error:
        if "systemctl start corosync-qdevice" not in error.message:
            raise
        deadline = Deadline(min(seconds, 60))
        for name, member in local.members.items():
            start = partial(_start_daemon, machine, name, member.address)
            deadline.until(f"corosync-qdevice to start on {name}", start, interval=1)


def _start_daemon(machine: Machine, name: str, address: str | None) -> tuple[bool, str | None]:
    try:
        run_on_member(machine, name, address, START)
    except CliError as error:
        return False, error.message
    return True, None


def _is_registered(machine: Machine) -> bool:
    """A node that has joined later is not. If no node is, corosync shows no states at all."""
    states = parse_qdevice_states(machine.cli.run(QUORUMTOOL).stdout).values()
    return bool(states) and "NR" not in states


def remove(machine: Machine, seconds: float) -> None:
    machine.cli.run(REMOVE, timeout=seconds)
    conf = await_quorum(machine, 30).conf
    if conf and conf.qdevice:
        raise ProxmoxError(f"The QDevice {conf.qdevice} is still in the cluster after 'pvecm qdevice remove'.")


def await_vote(machine: Machine, seconds: float) -> None:
    Deadline(seconds).until("the QDevice to vote", lambda: _votes(machine), interval=1)


def _votes(machine: Machine) -> tuple[bool, str | None]:
    device = (corosync_status(machine)[1] or {}).get("qdevice")
    return bool(device and device["state"].startswith("A,V")), device and device["state"]
