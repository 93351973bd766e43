# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes back what an inventory has granted and no longer declares, unless the record could be mistaken.

Only what a run of this very inventory has recorded as granted is taken back. Earlier releases have recorded none.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace

from ...core.findings import Finding
from ...core.grouping import some
from ...definitions.changes import Present, Wanted
from ...definitions.resource import Item, Resource
from .grants import GUEST_FIREWALL, RULE_LISTS, SSH_KEY, USERS, Grant, Holder, Inputs, pack, unpack
from .in_force import Deriving, describe_removal, end_grants, find_in_force
from .lineage import Lineage, describe_remedy
from .record import Record, Shelf, label_grants
from .request import Request

_MOST_HOLDERS, _MOST_PROOFS = 8, 64
_GUESTS = ("vm", "container")
_GUESSED = (
    "an inventory that resembles this one has granted it, and nothing proves that both are the same. If they are not, give this"
    " one a pve_inventory_name. If they are, do so after the next run"
)
_RENAMED = (
    "{} declares it, which was written from the same place under another pve_inventory_name. If that was this inventory, delete"
    " the file"
)


class Withdrawal:
    """The grants of one record.

    C(doubts): why the run has to stop before its first change. C(held_back): messages about what a missing commit has granted.
    """

    def __init__(self, request: Request, shelf: Shelf, lineage: Lineage, warn: Callable[[str], None]) -> None:
        self._request, self._lineage, self._warn = request, lineage, warn
        self._renamed = {file: record for file, record in shelf.others.items() if self._has_same_place(record)}
        self._other_records = {file: record for file, record in shelf.others.items() if file not in self._renamed}
        self._former_guests = _list_former_guests(shelf.own)
        proven = [holder for holder in shelf.stored.holders if self._is_proven(holder)]
        self._holder = Holder.join(proven)
        self._guessed = [holder for holder in shelf.stored.holders if holder not in proven]
        self._listed = unpack(request.granted)
        self._granted_by_guessed = unpack(Holder.join(self._guessed).granted)
        self._granted = unpack(self._holder.granted) | self._granted_by_guessed
        self._ended = self._list_handed_over()
        self._dropped = set(filter(self._is_dropped, self._granted - self._listed - self._ended))
        self._disabled = unpack(shelf.stored.disabled)
        self._ending: set[Grant] = set()
        self._unreached: set[str] = set()
        self.doubts: dict[Finding, None] = {}
        self.held_back: dict[str, None] = {}
        self._review_ssh_keys()
        if not shelf.stored.declared:
            self._warn_of_renaming()

    def _has_same_place(self, record: Record) -> bool:
        return not set(Holder.join(record.holders).proofs).isdisjoint(self._request.proofs)

    def _warn_of_renaming(self) -> None:
        """A new record knows nothing of what the same edit has dropped."""
        for file, record in self._renamed.items():
            unlisted = unpack(Holder.join(record.holders).granted) - self._listed
            if record.name and unlisted:
                self._warn(
                    f"Not withdrawn, because it was granted under the name `{record.name}`, according to {file}:"
                    f" {_name(unlisted)}. If this is the same inventory, run it once more under that name."
                )

    def _review_ssh_keys(self) -> None:
        """Their module takes them back by itself, but cannot tell whether a file is missing."""
        keys = {grant for grant in self._dropped if grant.kind == SSH_KEY}
        if not keys:
            return
        earlier, now = self._holder.inputs.get(SSH_KEY, {}), self._request.inputs[SSH_KEY]
        if reason := _explain_loss(earlier, now, self._request.files):
            handles = json.dumps(sorted(grant.handle for grant in keys), ensure_ascii=False)
            problem = f"{_name(keys)} has left the inventory, but {reason}"
            self._note_doubt(
                Finding("pve_security_ssh_keys", problem, f"To go on anyway, add to pve_untracked: {handles}")
            )
        else:
            self._ended |= keys

    def _is_proven(self, holder: Holder) -> bool:
        return bool(self._request.name) or not set(holder.proofs).isdisjoint(self._request.proofs)

    def _list_handed_over(self) -> set[Grant]:
        handles = set(self._request.untracked)
        for handle in self._request.untracked:
            kind, _space, vmid = handle.partition(" ")
            if kind in _GUESTS:
                handles.add(f"{GUEST_FIREWALL} {vmid}")
        return {grant for grant in self._granted - self._listed if grant.handle in handles}

    def _is_dropped(self, grant: Grant) -> bool:
        """A guest that has left the inventory stays, and so does its firewall."""
        if not self.manages(grant.kind):
            return False
        return grant.kind != GUEST_FIREWALL or grant.identity not in self._former_guests

    @property
    def is_guessed(self) -> bool:
        """Whether the record is also that of an inventory that only resembles this one."""
        return bool(self._guessed)

    def manages(self, kind: str) -> bool:
        return kind in self._request.inputs

    def list_lacking(self) -> set[str]:
        """Return the labels of the grants in the record that this checkout does not list."""
        return label_grants(self._dropped - self._ended)

    def is_granted(self, kind: str, identity: str) -> bool:
        """Return whether a run either takes an object back, or says why it does not."""
        return Grant(kind, identity) in self._granted

    def is_ending(self, kind: str, identity: str) -> bool:
        """Return whether a module of this call takes an object back."""
        return Grant(kind, identity) in self._ending

    def list_identities(self, kind: str) -> list[str]:
        """Return the items that a module has to look at, even if the inventory lists none."""
        return sorted({grant.identity for grant in self._dropped if grant.kind == kind})

    # -- in a module

    def await_module(self, kind: str) -> None:
        """If the call fails before that module, it has granted nothing of this kind."""
        self._unreached.add(kind)

    def extend(
        self, resource: Resource, state: str, wanted: Sequence[Wanted], present: Mapping[str, Present]
    ) -> Sequence[Wanted]:
        """Return the items with those that take grants back, and with those that enable a user who has returned."""
        self._unreached.discard(resource.module)
        if resource.module in USERS:
            wanted = [self._enable(resource, item) for item in wanted]
        grants = self.review(resource, state, wanted, present)
        self._ending.update(grants)
        return end_grants(resource, wanted, present, grants) if grants else wanted

    def _enable(self, resource: Resource, item: Wanted) -> Wanted:
        if item.absent or Grant(resource.module, item.key) not in self._disabled:
            return item
        return replace(item, values={"enable": True, **item.values})

    def review(
        self, resource: Resource, state: str, wanted: Sequence[Wanted], present: Mapping[str, Present]
    ) -> dict[Grant, Item]:
        """Return the grants to take back, and note those that are in doubt or held back."""
        if not self.list_identities(resource.module):
            return {}
        items = {item.key: item for item in wanted}
        grants = {}
        for grant, head in find_in_force(resource, present).items():
            if grant not in self._dropped or self._is_accounted(grant, state, items):
                continue
            if not (grant.is_derived and isinstance(resource, Deriving) and resource.is_needed(grant.identity, head)):
                grants[grant] = head
        self._leave_to_others(grants)
        if not grants:
            return {}
        if variable := self._request.external.get(resource.module):
            self._warn(f"Not withdrawn, because {variable} does not come from the inventory: {_name(grants)}.")
            return {}
        self._hold_back(grants)
        for reason, doubtful in self._list_doubts(resource, items, grants):
            problem = f"{_name(doubtful)} would be withdrawn, but {reason}"
            self._note_doubt(Finding(resource.variable, problem, describe_removal(resource, doubtful)))
            return {}
        return grants

    def _note_doubt(self, finding: Finding) -> None:
        if self._request.repairs:
            self._warn(str(finding))
        else:
            self.doubts[finding] = None

    def _is_accounted(self, grant: Grant, state: str, items: Mapping[str, Wanted]) -> bool:
        """Return whether the inventory says what becomes of it, or leaves that to another call."""
        if state in ("deleted", "overridden") or grant.identity in self._request.accounted.get(grant.kind, ()):
            return True
        if state == "replaced" and (grant.kind in RULE_LISTS or (grant.part and grant.identity in items)):
            return True
        # such as a clone that is created later, or a user that is postponed
        return grant.identity in self._request.declared.get(grant.kind, ()) and grant.identity not in items

    def _leave_to_others(self, grants: dict[Grant, Item]) -> None:
        for file, record in self._other_records.items():
            shared = set(_select_declared(record, grants))
            if shared:
                self._warn(
                    f"Not withdrawn, because another inventory declares it, according to {file}: {_name(shared)}."
                )
            self._ended |= shared
            for grant in shared:
                del grants[grant]

    def _hold_back(self, grants: dict[Grant, Item]) -> None:
        """A checkout that is older than the missing commit has never had its grants. A newer one may have dropped them."""
        for grant in sorted(grants):
            protecting = self._lineage.list_protecting(label_grants([grant]))
            if not protecting:
                continue
            del grants[grant]
            if all(map(self._lineage.may_be_merged, protecting)) and not self._request.repairs:
                remedy = describe_remedy(protecting)
                self.held_back[f"Not withdrawn, because this checkout is behind: {grant}. {remedy}"] = None

    def _list_doubts(
        self, resource: Resource, items: Mapping[str, Wanted], grants: Mapping[Grant, Item]
    ) -> Iterator[tuple[str, Mapping[Grant, Item]]]:
        def select(is_doubtful: Callable[[Grant], bool]) -> dict[Grant, Item]:
            return {grant: head for grant, head in grants.items() if is_doubtful(grant)}

        if guessed := select(self._granted_by_guessed.__contains__):
            yield _GUESSED, guessed
        for file, record in self._renamed.items():
            if shared := _select_declared(record, grants):
                yield _RENAMED.format(file), shared
        earlier, now = self._holder.inputs.get(resource.module, {}), self._request.inputs[resource.module]
        if grants and (reason := _explain_loss(earlier, now, self._request.files)):
            yield reason, grants
        if resource.module == GUEST_FIREWALL and (unlisted := select(lambda grant: grant.identity not in items)):
            yield (
                "the guest's whole firewall has left the inventory, and would stay enabled without its rules",
                unlisted,
            )
        if needed := select(self._is_named_by_acl):
            yield "an ACL entry of the inventory still names it", needed

    def _is_named_by_acl(self, token: Grant) -> bool:
        if not token.kind.endswith("token"):
            return False
        entries = self._request.declared.get(token.kind.replace("token", "acl"), ())
        return any(f" {token.identity} " in entry for entry in entries)

    def observe(self, resource: Resource, before: Mapping[str, Present], after: Mapping[str, Present]) -> None:
        """Note which grants have ended. Such an object belongs to whoever creates or enables it again."""
        kind = resource.module
        dropped = {grant for grant in self._dropped if grant.kind == kind}
        if not (dropped or self._disabled):
            return
        in_force = find_in_force(resource, after).keys()
        self._ended |= dropped - in_force
        if kind in USERS:
            was_enabled = dropped & find_in_force(resource, before).keys()
            users = {grant for grant in self._disabled | was_enabled if grant.kind == kind and not grant.part}
            self._disabled -= users
            self._disabled |= {user for user in users - in_force if user.identity in after}

    # -- for the record

    def update_record(self, record: Record) -> None:
        request = self._request
        vanished = self._former_guests - _list_former_guests(record)
        self._ended |= {one for one in self._granted if one.kind == GUEST_FIREWALL and one.identity in vanished}
        unapplied = {*request.external, *request.skipped, *self._unreached}
        trusted = {grant for grant in self._listed if grant.kind not in unapplied}
        granted = (unpack(self._holder.granted) - self._ended) | trusted
        waiting = {grant.kind for grant in self._dropped - self._ended}
        inputs = dict(self._holder.inputs)
        for kind in request.inputs.keys() - request.external.keys():
            defined: Inputs = {name: files for name, files in request.inputs[kind].items() if files is not None}
            # otherwise, a run with tags would end the doubt
            inputs[kind] = {**defined, **inputs.get(kind, {})} if kind in waiting else defined
        proofs = list(dict.fromkeys([*self._holder.proofs, *request.proofs]))[-_MOST_PROOFS:]
        holders = [replace(one, granted=pack(unpack(one.granted) - self._ended)) for one in self._guessed]
        holders.append(Holder(proofs, pack(granted), {kind: used for kind, used in inputs.items() if used}))
        record.holders = sorted([one for one in holders if one.granted or record.members][-_MOST_HOLDERS:], key=repr)
        record.disabled = pack(self._disabled)


def _list_former_guests(record: Record) -> set[str]:
    return {vmid for kind in _GUESTS for vmid in record.former.get(kind, ())}


def _name(grants: Mapping[Grant, Item] | set[Grant]) -> str:
    return some(list(map(str, sorted(grants))))


def _select_declared(record: Record, grants: Mapping[Grant, Item]) -> dict[Grant, Item]:
    granted = unpack(Holder.join(record.holders).granted)
    selected = {}
    for grant, head in grants.items():
        if grant in granted or (not grant.part and grant.identity in record.declared.get(grant.kind, ())):
            selected[grant] = head
    return selected


def _explain_loss(earlier: Inputs, now: Inputs, files: Sequence[str]) -> str | None:
    """Return what suggests that a file is missing. One that was renamed still sets its variables."""
    for name in sorted(earlier.keys() & now.keys()):
        before, setting = earlier[name] or [], now[name]
        if setting is None:
            return f"{name} is no longer defined, so a file may be missing. If it is not, set {name} to an empty value"
        if len(setting) < len(before) and not set(before) <= set(files):
            return f"a file that has set {name} is missing"
    return None
