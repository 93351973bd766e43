# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What C(guest_restore) and C(guest_drill) begin with: the lock of the cluster, and what killed runs have left."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ..api.connection import Api
from ..backups.catalog import reason
from ..backups.taking import PATIENCE
from ..core import wording
from ..core.errors import ProxmoxError
from ..core.findings import listed
from ..guest_config.guest import Guest
from ..lease.identity import Run
from ..lease.lock import held
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from .journal import Entry
from .restorer import COPY, ORIGINAL, STUB, UNFINISHED, WAITING, Restorer

_ACTIONS = {
    COPY: "remove the leftover copy,",
    STUB: "remove the interrupted restore of",
    UNFINISHED: "finish the interrupted restore of",
}
# The guest is as it was, and is started, unlocked or replicated again
_UNDO = "undo the interrupted restore of"


@dataclass
class Session:
    """C(present): the guests by VMID, without copies and what is left of failed restores. C(waiting): see C(Plan)."""

    restorer: Restorer
    changes: list[dict[str, Any]] = field(default_factory=list)
    present: dict[int, Guest] = field(default_factory=dict)
    waiting: dict[int, Entry] = field(default_factory=dict)


@contextlib.contextmanager
def opened(module: Any, api: Api, machine: Machine, purpose: str, *, alone: bool = False) -> Iterator[Session]:
    """An error inside says what has been done before it."""
    api.patience = PATIENCE
    machine.require_pmxcfs()
    session = Session(Restorer(api, machine))
    with contextlib.nullcontext() if module.check_mode else held(machine, purpose, alone=alone):
        try:
            _recover(module, session)
            yield session
        except ProxmoxError as error:
            if session.changes and not module.check_mode:
                error.fields.update(changed=True, changes=session.changes)
            raise
        finally:
            for text in session.restorer.warnings:
                module.warn(text)


def _recover(module: Any, session: Session) -> None:
    """Entries of this run belong to its modules on other nodes, which are still at work."""
    restorer, hidden = session.restorer, set()
    view, entries = ClusterView(restorer.api), restorer.journal.read().restores.values()
    for entry in entries:
        guest = view.guests.by_vmid.get(str(entry.vmid))
        if guest and guest.kind.type == entry.type and guest.node != entry.node:
            # somebody has moved it, or used the VMID. What the entry knows of tasks and volumes does not hold there.
            entry.node, entry.storages = guest.node, []
            if not (entry.mark or entry.restored):
                if not module.check_mode:
                    restorer.give_up(entry)
                if entry.paused:
                    _note(session, entry, _UNDO)
                continue
        own = entry.run == Run.current().id and entry.node != restorer.api.client.node
        if view.nodes.is_offline(entry.node) and not entry.restored:
            module.warn(
                f"An interrupted restore of the VMID {entry.vmid} has to wait for {entry.node}, which is offline."
            )
        if entry.restored and guest and guest.kind.type == entry.type:
            session.waiting[entry.vmid] = entry
            continue
        if own or view.nodes.is_offline(entry.node):
            hidden |= {entry.vmid} if entry.mark else set()
            continue
        try:
            verdict = restorer.verdict(entry) if module.check_mode else restorer.settle(entry)
        except ProxmoxError as error:
            error.message = (
                f"What an interrupted run has left of the guest {entry.vmid} on {entry.node}: {reason(error)}"
            )
            raise
        if verdict in (UNFINISHED, WAITING):
            session.waiting[entry.vmid] = entry
        if verdict in (COPY, STUB):
            hidden.add(entry.vmid)
        if verdict == STUB and entry.unlisted:
            module.warn(
                f"An interrupted restore of the VMID {entry.vmid} may have left volumes on {listed(entry.unlisted)}"
                f" of {entry.node}. They stay, because Proxmox does not tell them from older ones there."
            )
        if verdict in _ACTIONS:
            _note(session, entry, _ACTIONS[verdict])
        elif entry.paused or (verdict == ORIGINAL and (entry.stopped or entry.replaced)):
            _note(session, entry, _UNDO)
    session.present = {
        int(vmid): guest for vmid, guest in view.fresh().guests.by_vmid.items() if int(vmid) not in hidden
    }


def _note(session: Session, entry: Entry, action: str) -> None:
    session.changes.append(wording.guest({"action": action, "vmid": entry.vmid}, action))
