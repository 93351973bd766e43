# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What modules share that do something with a list of guests."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..api.connection import failure_reason
from ..core.errors import ProxmoxError
from ..core.findings import Finding, missing
from ..core.reader import require_reader
from ..guest_config.guest import Guest
from ..history import recording
from ..view.cluster import ClusterView


def find_named(
    view: ClusterView, items: Sequence[Mapping[str, Any]]
) -> tuple[list[tuple[Guest, Mapping[str, Any]]], list[Finding]]:
    """Return the guests of the option C(guests) that can be asked, each with its item, and what is wrong with the others."""
    wanted = [str(item["vmid"]) for item in items]
    found, findings = [], []
    for number, (vmid, item) in enumerate(zip(wanted, items, strict=True)):
        where, guest = f"guests[{vmid}]", view.guests.by_vmid.get(vmid)
        if vmid in wanted[:number]:
            findings.append(Finding(where, "listed twice"))
        elif guest is None:
            findings.append(Finding(where, missing("guest", vmid, view.guests.by_vmid), pending=True))
        elif view.nodes.is_offline(guest.node):
            findings.append(Finding(where, f"{guest.title} is on the node {guest.node}, which is offline"))
        else:
            found.append((guest, item))
    return found, findings


def about(guest: Guest, findings: Iterable[Finding]) -> list[Finding]:
    return [finding.inside(f"guests[{guest.vmid}]") for finding in findings]


def check_lock(view: ClusterView, guest: Guest) -> Iterator[Finding]:
    if lock := view.guests.read_status(guest).lock:
        yield Finding("", f"{guest.title} is locked ({lock})", guest.advise_on_lock())


def each(work: Sequence[Any], do: Callable[[Any], None]) -> None:
    """Calls C(do) with one after another. An error says which guest it was, and what has been done before."""
    done: list[dict[str, Any]] = []
    for one in work:
        try:
            require_reader()
            with recording.making_entry(one.summary()):
                do(one)
        except ProxmoxError as error:
            reason = failure_reason(error) or error.message
            error.message = f"{one.guest.title}: {reason}"
            error.fields.update(changed=bool(done), changes=done)
            raise
        done.append(one.summary())
