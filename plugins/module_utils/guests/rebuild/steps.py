# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The two halves of a rebuild. Between them, the guest is created like any new one, but not started."""

from __future__ import annotations

from dataclasses import replace

from ...control import power, settling
from ...control.tasks import await_backup
from ...core.errors import ProxmoxError
from ...core.reader import require_reader
from ...guest_config.guest import Guest
from ...guest_config.options import parse_options
from ...resources.records import Build, Records
from ..apply.remove import destroy_guest
from ..apply.session import Session
from ..options.rebuild_time import parse_request
from ..reading.settings import GuestState
from .attachments import Attachments
from .journal import Rebuild
from .origins import Origins


def destroy_old_guest(rebuild: Rebuild, attachments: Attachments, journal: Records) -> None:
    api, entry = attachments.api, rebuild.entry
    if rebuild.old:
        # the guests before this one may have taken long
        guest = settling.follow(api, rebuild.guest)[0]
        await_backup(api, guest)
        require_reader()
        entry.write(journal, guest.vmid)
        if settling.follow(api, guest)[1].has_process:
            guest = power.stop(api, guest, parse_options(rebuild.old.values).startup.down)
        if guest.node != entry.node:
            raise ProxmoxError(f"it has moved to {guest.node} in the meantime.")
        attachments.leave_ha()
        if entry.ties.ha:
            attachments.await_ha()
        attachments.leave_replication(entry.node)
        destroy_guest(api, guest)
    entry.removed = entry.untied = True
    entry.request = max(entry.request, parse_request(rebuild.wanted.rebuild))
    entry.write(journal, rebuild.item.key)


def finish_new_guest(
    session: Session, rebuild: Rebuild, attachments: Attachments, journal: Records, origins: Origins
) -> None:
    """The first start finds the old addresses and firewall. HA comes last, because it may move the guest."""
    vmid, ties = rebuild.item.key, rebuild.entry.ties
    item, present = session.items[vmid], session.read_guest(vmid)
    state = GuestState.from_row(present.raw)
    if state.lock in ("create", "clone", "destroyed"):
        problem = f"a task has died, and left it locked ({state.lock})."
        raise ProxmoxError(problem, hint=f"Unlock and remove guest {vmid} on {state.node}.")
    if rebuild.entry.untied:
        if "pool" in item.values:
            ties = replace(ties, pool="")
        attachments.restore(ties, present)
        rebuild.entry.untied = False
        rebuild.entry.write(journal, vmid)
        present = session.read_guest(vmid)
    if rebuild.restored:
        # its source is unknown, and the request is spent
        Build(request=rebuild.entry.request).write(origins.records, vmid)
    elif not rebuild.withdrawn:
        origins.record(item, present)
    options = parse_options(present.values)
    if rebuild.starts and not options.running and not options.template:
        power.start_stopped(session.api, Guest(vmid, session.kind, state.node))
    attachments.restore_replication(ties, state.node)
    attachments.restore_ha(ties, running=rebuild.starts)
    journal.drop(vmid)
