# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_recovery)."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ...api.connection import Api
from ...core import wording
from ...core.effects import Declared
from ...core.errors import InputError
from ...core.findings import Finding, expected
from ...definitions.changes import refuse
from ...machine.machine import Machine
from ..resources import contents
from ..resources.common import AUTHID, ID, NAMESPACE, SAFE
from . import copying, hold, sharing
from .options import RecoveryOptions
from .record import Record

_GROUP = {"pattern": rf"(?:vm|ct|host)/{SAFE}", "meaning": "a group such as vm/100"}
_FORMS = {"store": ID, "remote_store": ID, "ns": NAMESPACE, "remote_ns": NAMESPACE, "owner": AUTHID, "group": _GROUP}
# A datastore may take days to copy
_PATIENCE = 30 * 86400


def malformed(name: str, items: Sequence[Mapping[str, Any]]) -> Iterator[Finding]:
    for index, item in enumerate(items):
        for key, form in _FORMS.items():
            unset = item.get(key) is None or (form is NAMESPACE and not item[key])
            if not unset and not re.fullmatch(form["pattern"], item[key]):
                yield expected(form["meaning"], item[key]).finding.inside(f"{name}[{index}].{key}")


def advance(api: Api, machine: Machine, options: RecoveryOptions, *, check: bool) -> dict[str, Any]:
    """Bring the recovery into its next state."""
    plain = asdict(options)
    lists = {name: plain[name] for name in ("copies", "sources", "owners")}
    lists["datastores"] = [{"store": name} for name in options.datastores]
    refuse([finding for name, items in lists.items() for finding in malformed(name, items)])
    api.patience = _PATIENCE
    server, state = options.server, options.state
    if state == "held":
        return _result("hold", hold.hold(api, machine, server, options.datastores, lists["copies"], check=check))
    record = Record.read(machine, server)
    if state == "released":
        if record and api.installed and not check:
            sharing.unshare(api, machine)
            copying.remove_job(api)
            _return_groups(api, record)
        return _result("release", hold.release(api, machine, server, check=check))
    if record is None and not check:
        raise InputError(f"this server is not held for the recovery of {server}.", hint="Run state: held first.")
    if state == "shared":
        found = sharing.survey(api, lists["copies"])
        changes = sharing.share(api, machine, lists["copies"], check=check)
        return {**_result("share", changes), "copies": found}
    copies = [copying.Copy(api, machine, record or Record(server), one) for one in lists["sources"]]
    if check:
        counts = {one.title: len(contents.lacking(one.theirs(), one.ours())) for one in copies}
        return _result("copy", [f"{count} snapshots from {title}" for title, count in counts.items() if count])
    return _copy(api, record or Record(server), copies, lists["owners"])


def _copy(
    api: Api, record: Record, copies: Sequence[copying.Copy], owners: Sequence[Mapping[str, Any]]
) -> dict[str, Any]:
    if unheld := sorted({one.store for one in copies} - set(record.stores)):
        raise InputError(
            f"sources: the datastore {unheld[0]} is not held.", hint="List it in datastores of state: held."
        )
    changes, notes = [], []
    for one in copies:
        total, copied = one.complete()
        changes += [wording.item("copy", f"{copied} snapshots from {one.title}")] if copied else []
        notes.append(f"{one.store} has all {total} snapshots of {one.title}")
    for store in record.stores:
        groups = list(copying.assign(api, record, store, owners))
        given = sorted({owner for _group, owner, changed in groups if changed})
        changes += [wording.item("give", f"groups in {store} to {owner}") for owner in given]
        if kept := sorted(
            {contents.joined(store, group.ns) for group, owner, _changed in groups if owner == copying.ROOT}
        ):
            notes.append(f"groups in {', '.join(kept)} belong to {copying.ROOT}, so no client can add to them")
    return {**_report(changes), "notes": notes, "compared": True}


def _return_groups(api: Api, record: Record) -> None:
    """Of a recovery that is given up: the groups that a pull has borrowed."""
    present = {row["name"] for row in api.get("/config/datastore")} if record.owners else set()
    for store in (name for name in record.stores if name in present):
        hold.wait_for_tasks(api, [store])
        list(copying.assign(api, record, store, ()))


def _result(action: str, items: Sequence[str]) -> dict[str, Any]:
    return _report([wording.item(action, item) for item in items])


def _report(changes: Sequence[Declared]) -> dict[str, Any]:
    text = "".join(f"{one['action']} {one['item']}\n" for one in changes)
    return {"changed": bool(changes), "changes": list(changes), "diff": {"prepared": text}}
