# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The one flow of every resource module: read, plan, apply, read again. Check mode stops after plan."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import cached_property
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.client import CONNECTION_SPEC, Client, asking
from ..api.connection import Api, failure_reason
from ..core.errors import AuthError, ConnectionLost, InputError, NotInstalled, ProxmoxError, Refused, TaskError, Timeout
from ..core.findings import Finding, first_of
from ..core.grouping import Sentence, collecting
from ..core.parsers import tidied
from ..core.reader import require_reader
from ..core.secrecy.masking import Module
from ..definitions.absence import Listing, contradictions
from ..definitions.changes import (
    Change,
    Present,
    Wanted,
    declared,
    judge,
    null,
    outcome,
    read_present,
    read_wanted,
    refuse,
    require_applied,
)
from ..definitions.dict_options import as_dict
from ..definitions.plan import Planner
from ..definitions.resource import AtOnce, Item, Resource, Version, undocumented
from ..definitions.running_module import RunningModule
from ..history import recording
from . import postponing
from .relations.state import Forecast

STATES = ("merged", "replaced", "overridden", "deleted", "gathered")

# A concurrent edit costs one attempt; so many in a row mean that something else is wrong.
_ATTEMPTS = 8
# Somebody else has been faster, so that Proxmox has done nothing
_RACE = re.compile(
    r"already (exists|defined|in use|used)|exists already|detected modified configuration|checksum mismatch"
)
_UNAPPLIED = "The state gathered shows what Proxmox has stored"


class _Module(Module):
    """Remembers what the user wrote: Ansible fills in None for all other keys."""

    given: Any

    def __init__(self, runner: ResourceModule, **arguments: Any) -> None:
        self.runner = runner
        super().__init__(**arguments)

    def prepare(self) -> None:
        super().prepare()
        self.given = self.runner.written(self.params)


def written(resource: Resource, config: Any) -> tuple[Any, list[set[str]]]:
    """The items in a form that Ansible takes, and the keys of each as the user wrote them."""
    rows = config if isinstance(config, list) else [config]
    items = [
        tidied(resource.form, resource.essential(item)) if isinstance(item, Mapping) else item
        for item in map(as_dict, rows)
    ]
    given = [set(item) if isinstance(item, dict) else set() for item in items]
    # Ansible refuses null where there are choices; left out, it comes back as None
    items = [{k: v for k, v in item.items() if v is not None} if isinstance(item, dict) else item for item in items]
    return (items if isinstance(config, list) else items[0]), given


class ResourceModule:
    """A whole module: C(ResourceModule(Storage).run()).

    C(connect) opens the API, which the options C(connection) name; C(fragments) document these. Subclasses are for other
    products.
    """

    fragments: Sequence[str] = ("connection", "resource")
    connection: Mapping[str, dict[str, Any]] = CONNECTION_SPEC
    access: type[Api] = Api
    item_options: Sequence[str] = ("config",)

    def __init__(
        self, resource: type[Resource], connect: Callable[[AnsibleModule], Client] = Client.from_module
    ) -> None:
        self.resource = resource()
        self.connect = connect

    def ceph(self, module: AnsibleModule) -> Any:
        """For resources that need Ceph's monitors."""

    def written(self, params: dict[str, Any]) -> Any:
        """Brings the items into a form that Ansible takes, and returns the keys of each as the user wrote them."""
        if params.get("config") is None:
            return []
        params["config"], given = written(self.resource, params["config"])
        return given

    def options(self) -> dict[str, Any]:
        """The argument spec without the connection."""
        resource = self.resource
        allow = {"allow_remove": {"type": "list", "elements": "str", "default": []}} if resource.guarded else {}
        shape = {"type": "dict"} if resource.single else {"type": "list", "elements": "dict"}
        config = resource.fields[0].spec() if resource.listed else {**shape, "options": resource.spec()}
        further = {name: undocumented(option) for name, option in resource.options.items()}
        state = {"type": "str", "choices": list(STATES), "default": "merged"}
        return {"config": config, "state": state, **allow, **further}

    def states_with_items(self) -> list[str]:
        without = {"gathered", "deleted"} if self.resource.single and not self.resource.listed else {"gathered"}
        return [state for state in STATES if state not in without]

    def required_if(self) -> list[Any]:
        return [("state", state, ["config"]) for state in self.states_with_items()]

    def argument_spec(self) -> dict[str, Any]:
        return {**self.options(), **self.connection}

    def run(self) -> None:
        module = _Module(
            self,
            argument_spec=self.argument_spec(),
            supports_check_mode=True,
            no_log=True,
            required_if=self.required_if(),
        )
        # a comparison is sent without it (shipping/subjects.py)
        from ..history import recorder

        recorder.run(module, self._main)

    def _main(self, module: _Module) -> dict[str, Any]:
        # a comparison is sent without them (shipping/subjects.py)
        from ..lease.turn import in_turn
        from .tracking.tasks import run_task

        wanted = self.wanted(module)
        refuse(list(contradictions(self.listings(module, wanted))))
        # Ansible may start the module again under another Python for this, so it comes first
        ceph = self.monitors(module)
        api = self.api(module, self.connect(module), ceph)
        api.forecast = Forecast()
        try:
            result = in_turn(lambda: run_task(self, module, api, wanted), module.warn)
            api.forecast.caution(module.warn)
            require_applied(api.unapplied, result)
            return result
        finally:
            api.close()

    def wanted(self, module: RunningModule, path: str = "config") -> Any:
        """The items, checked. Raises C(Refused)."""
        state = module.params["state"]
        config, given = module.params["config"], module.given
        if state in ("replaced", "overridden") and config is None:
            # Ansible takes null for given; all lines below a name in YAML taken out or commented leave just that
            refuse([null(self.resource, path, state)])
        if self.resource.listed:
            # a list that is not given is not the empty one
            config, given = (
                [{self.resource.listed: config or []}],
                [set() if config is None else {self.resource.listed}],
            )
        elif self.resource.single:
            # without any of its settings is all that "deleted" can mean for what is always there
            config, given = ([{}], [set()]) if state == "deleted" or not config else ([config], given)
        wanted, findings = read_wanted(self.resource, config or [], given, self._state(state), path)
        refuse(findings)
        return wanted

    def resources(self) -> list[Resource]:
        return [self.resource]

    def listings(self, module: RunningModule, wanted: Any) -> list[Listing]:
        """Return the lists that say what should exist. C(wanted): the result of that method."""
        if module.params["state"] in ("deleted", "gathered"):
            return []
        return [(self.resource, wanted)]

    def _state(self, state: str) -> str:
        return "replaced" if state == "deleted" and self.resource.single and not self.resource.listed else state

    def needs_record(self, wanted: Any) -> bool:
        """Return whether a task that calls the module has to know what earlier ones have listed."""
        return bool(self.resource.member_lists)

    def monitors(self, module: AnsibleModule) -> Any:
        """A connection to Ceph's monitors, None where there are none, and False where none is needed."""
        on_ceph = type(self).ceph is not ResourceModule.ceph and not module.params.get("api_host")
        return self.ceph(module) if on_ceph else False

    def api(self, module: RunningModule, client: Client, ceph: Any = False) -> Api:
        """C(ceph) is what C(monitors) returned."""
        api = self.access(client, ceph or None, on_ceph=ceph is not False)
        api.patience = self.resource.patience
        api.only_compares = module.check_mode
        api.user = asking(module.params)
        api.host = module.params.get("api_host")
        api.password = module.params.get("api_password")
        api.options = {name: module.params[name] for name in self.resource.options}
        return api

    def result(self, module: RunningModule, api: Api, wanted: Any, **limits: Any) -> dict[str, Any]:
        return self.flow(module, api).result(self._state(module.params["state"]), wanted, **limits)

    def flow(self, module: RunningModule, api: Api) -> Run:
        return Run(self.resource, module, api)


class Run:
    """One execution against one API."""

    def __init__(self, resource: Resource, module: RunningModule, api: Api) -> None:
        self.resource = resource
        self.module = module
        self.api = api
        self.done: list[Change] = []
        # the items that count, or None for all
        self.named: list[str] | None = None
        self.later: dict[str, str] = {}

    def result(self, state: str, wanted: Sequence[Wanted], *, unlisted: bool | None = None) -> dict[str, Any]:
        """C(unlisted): only remove what is absent or unlisted, or do all but that. C(left) in the result: how many."""
        if not self.api.installed and not self.module.check_mode:
            raise not_installed(self.api)
        if refusal := self._not_in_this_version():
            if state != "gathered":
                raise InputError(refusal)
            return self._gathered_result(wanted, {})
        wanted, present = self._wanted_and_present(state, wanted)
        if state == "gathered":
            return self._gathered_result(wanted, present)
        changes, left = _divided(self._plan_changes(state, wanted, present), unlisted)
        if unlisted is False:
            wanted = _staying(wanted)
        changes = self._without_used(changes)
        if changes:
            changes = self.review(changes)
        after = self.predict(changes, present)
        if changes and not self.module.check_mode:
            if self.secrets:
                self.secrets.announce(changes)
            self._apply(wanted, changes)
            after = self._read()
            if self.secrets:
                self.secrets.note(changes, after)
            self._hide(wanted, after)
            self.api.unapplied += self.compare(wanted, present, after)
            if self.api.memory:
                self.api.memory.forget_departed(self.resource, after)
        self._record_secrets()
        if self.api.withdrawal and self.api.installed:
            self.api.withdrawal.observe(self.resource, present, present if self.module.check_mode else after)
        if self.api.forecast:
            self.api.forecast.record(self.resource, self.api, _staying(wanted), self._left_behind(changes, after))
        result = {
            "changed": bool(changes),
            "before": self._shown(self.listing(self._own(present))),
            "after": self._shown(self.listing(self._own(after))),
            "changes": [declared(self.resource, change) for change in changes],
            "diff": self.diff(changes),
            **self.api.results,
        }
        if unlisted is not None:
            result["left"] = len(left)
        return result

    @cached_property
    def secrets(self) -> Any:
        for one in self.resource.fields if self.api.installed else ():
            if one.stored:
                return one.stored.open_record(self.resource, self.api, self.module.warn)
        return None

    def _record_secrets(self) -> None:
        """A run without changes makes no other call than the comparison, which therefore has to record them, too."""
        if not self.secrets:
            return
        self.secrets.warn_of_unproven()
        if self.module.check_mode:
            self.api.unsaved.append(self.secrets)
        else:
            self.secrets.save()

    def review_withdrawal(self, state: str, wanted: Sequence[Wanted]) -> None:
        """Let the withdrawal find its doubts, ahead of the changes of all modules."""
        self.named = self.api.withdrawal.list_identities(self.resource.module)
        if self.named and self.api.installed:
            self.api.withdrawal.review(self.resource, state, wanted, self._read())

    def _wanted_and_present(self, state: str, wanted: Sequence[Wanted]) -> tuple[Sequence[Wanted], dict[str, Present]]:
        """Return the items that can be compared now, and what exists."""
        reads_all = state == "overridden" or (state == "gathered" and not wanted)
        if self.api.installed:
            wanted = self._without_postponed(wanted)
        withdrawal = self.api.withdrawal if self.api.installed and state != "gathered" else None
        if not reads_all:
            dropped = withdrawal.list_identities(self.resource.module) if withdrawal else []
            self.named = [*(item.key for item in wanted), *dropped]
        present = self._read()
        if withdrawal:
            wanted = withdrawal.extend(self.resource, state, wanted, present)
        if self.api.installed and state != "deleted":
            wanted = self._settled(wanted)
        if state not in ("gathered", "deleted"):
            wanted = self._with_kept_members(state, wanted, present)
        self._hide(wanted, present)
        if state in ("gathered", "overridden"):
            self.warn_of_unknown(present)
        return wanted, present

    def _with_kept_members(
        self, state: str, wanted: Sequence[Wanted], present: Mapping[str, Present]
    ) -> Sequence[Wanted]:
        memory, exclusion = self.api.memory, self.api.exclusion
        if memory:
            visible = exclusion.hide_members(self.resource, present) if exclusion else present
            wanted = memory.keep_members(self.resource, state, wanted, visible, self.module.warn)
        if exclusion:
            wanted = exclusion.keep_members(self.resource, state, wanted, present)
        return wanted

    def _gathered_result(self, wanted: Sequence[Wanted], present: Mapping[str, Present]) -> dict[str, Any]:
        keys = {item.key for item in wanted} or {one.key for one in self._own(present)}
        found = self.gathered(one for one in present.values() if one.key in keys)
        return {"changed": False, "gathered": self._shown(found)}

    def _plan_changes(self, state: str, wanted: Sequence[Wanted], present: Mapping[str, Present]) -> list[Change]:
        params = self.module.params
        keep = [*(params.get("keep") or ()), *self.later]
        unlisted = present.keys() - {item.key for item in wanted}
        if self.api.exclusion and state == "overridden":
            others = [present[key] for key in sorted(unlisted)]
            keep += self.api.exclusion.keep_objects(self.resource, self.api, others, self.module.warn)
        if self.api.memory and state == "overridden":
            keep += self.api.memory.keep_objects(self.resource, unlisted.difference(keep))
        self.planner = self.make_planner(state, params.get("allow_remove") or (), keep)
        self.planner.secrets = self.secrets
        changes = self.planner.plan(wanted, present)
        judge(self.module, self.planner.warnings)
        return changes

    def make_planner(self, state: str, allow: Collection[str], keep: Collection[str]) -> Planner:
        return Planner(self.resource, state, self.version, allow, keep)

    def review(self, changes: list[Change]) -> list[Change]:
        """Return the changes to make, or raise C(Refused)."""
        judge(self.module, self.problems(changes))
        return changes

    def _settled(self, wanted: Sequence[Wanted]) -> list[Wanted]:
        staying = _staying(wanted)
        judge(self.module, self.resource.ignored(self.api, staying))
        return [*self.resource.settle(self.api, staying), *(item for item in wanted if item.absent)]

    def problems(self, changes: Sequence[Change]) -> Iterable[Finding]:
        problems = self.resource.problems if self.api.installed else self.resource.early_problems
        return problems(self.api, changes)

    def _left_behind(self, changes: Sequence[Change], after: Mapping[str, Present]) -> dict[str, Item]:
        """An item that is still to be created also has the options that say how, such as the node of a guest."""
        items = {key: one.config(self.resource) for key, one in after.items()}
        for change in changes:
            if change.action == "create" and self.module.check_mode:
                items[change.key] = outcome(self.resource, change)[1]
        return items

    def _without_postponed(self, wanted: Sequence[Wanted]) -> Sequence[Wanted]:
        self.later = postponing.reasons(self.resource, self.api, wanted)
        with collecting(self.module.warn) as warn:
            for key, reason in self.later.items():
                warn(postponing.warning(self.resource, key, reason))
        return [item for item in wanted if item.key not in self.later]

    def _without_used(self, changes: list[Change]) -> list[Change]:
        """What C(overridden) would remove only because nobody listed it stays as long as something uses it.

        What that is built on stays with it.
        """
        unlisted = {change.key: change.present for change in changes if change.action == "delete" and not change.wanted}
        stay = dict(self.resource.users(self.api, list(unlisted))) if unlisted and self.api.installed else {}
        left = list(stay)
        while left:
            key = left.pop()
            one = unlisted[key]
            for needed in self.resource.depends(one.config(self.resource)) if one else ():
                if needed in unlisted and needed not in stay:
                    stay[needed] = [f"{self.resource.name} '{key}'"]
                    left.append(needed)
        for key, users in stay.items():
            self.module.warn(kept(self.resource, key, users))
        return [change for change in changes if change.key not in stay]

    def warn_of_unknown(self, present: Mapping[str, Present]) -> None:
        for key in sorted(key for key, one in present.items() if not one.known(self.resource)):
            self.module.warn(f"{self.resource.name} '{key}' has a type that this collection does not support. Skipped.")

    def _own(self, present: Mapping[str, Present]) -> list[Present]:
        return [one for one in present.values() if not self.resource.built_in(one.raw)]

    def _read(self) -> dict[str, Present]:
        if not self.api.installed:
            verb = "set up" if self.api.on_ceph else "installed"
            self.module.warn(
                f"{self.api.product} is not {verb} on this host yet. Planned against the defaults of a new installation."
            )
            rows: Any = [{}] if self.resource.single else self.resource.fresh
        elif self.named is None:
            rows = self.resource.rows(self.api)
        else:
            rows = self.resource.named(self.api, self.named)
        return read_present(self.resource, rows)

    def _shown(self, items: list[Item]) -> Any:
        if self.resource.listed:
            return (items or [{}])[0].get(self.resource.listed, [])
        return (items or [{}])[0] if self.resource.single else items

    def _not_in_this_version(self) -> str | None:
        resource = self.resource
        version = self.version() if resource.since or resource.until else None
        if version is None or resource.known_in(version):
            return None
        line = ".".join(map(str, version[:2]))
        instead = f" Use {resource.instead}." if resource.instead else ""
        return f"{resource.product} {line} does not support {resource.name}s.{instead} Nothing was changed."

    def _hide(self, wanted: Sequence[Wanted], present: Mapping[str, Present]) -> None:
        """What the user gave as a secret is shown nowhere, though the API may tell it."""
        for one in (one for one in self.resource.fields if one.hides):
            for item in wanted:
                if item.values.get(one.option) is not None and item.key in present:
                    present[item.key].values.pop(self.resource.field(str(one.hides)).option, None)

    def version(self) -> Version | None:
        return version_of(self.api.client)

    def listing(self, items: Iterable[Present]) -> list[Item]:
        return [one.config(self.resource) for one in sorted(items, key=lambda one: one.key) if one.known(self.resource)]

    def gathered(self, items: Iterable[Present]) -> list[Item]:
        """Without what would mean something else in C(config)."""
        resource = self.resource
        known = sorted((one for one in items if one.known(resource)), key=lambda one: one.key)
        with collecting(self.module.warn) as warn:
            for one in (one for one in known if one.unknown):
                what = resource.name if resource.single else f"{resource.name} '{one.key}'"
                effect = "Skipped" if one.opaque(resource) else "That is left out"
                problem = f"this collection does not support {one.unknown_names}. {effect}"
                warn(Sentence(f"{what}: {problem}", one.key, f"{resource.plural} {{}}: {problem}"))
        return [resource.gathered(one) for one in known if not one.opaque(resource)]

    def predict(self, changes: list[Change], present: Mapping[str, Present]) -> dict[str, Present]:
        result = dict(present)
        unseen = {one.option for one in self.resource.fields if one.secret or one.transient or one.once}
        for change in changes:
            head = set(self.resource.head(change.key, None))
            after = outcome(self.resource, change)[1]
            if not after:
                del result[change.key]
                continue
            label = after[self.resource.discriminator.option] if self.resource.discriminator else None
            values = {name: value for name, value in after.items() if name not in unseen | head}
            result[change.key] = Present(change.key, label, values, change.present.raw if change.present else {})
        return result

    def diff(self, changes: list[Change]) -> dict[str, Any]:
        before: dict[str, Item] = {}
        after: dict[str, Item] = {}
        for change in changes:
            old, new = outcome(self.resource, change)
            before.update({change.key: old} if old else {})
            after.update({change.key: new} if new else {})
        path = self.resource.path.replace("/{type}", "")
        return {"before": before, "after": after, "before_header": path, "after_header": path}

    def _apply(self, wanted: Sequence[Wanted], changes: list[Change]) -> None:
        self.resource.ready(self.api, changes)
        if isinstance(self.resource, AtOnce):
            require_reader()
            with self._recorded(changes):
                self._all_at_once(self.resource, wanted, changes)
            return
        for change in changes:
            require_reader()
            self.make(change)

    def make(self, change: Change) -> None:
        try:
            with self._recorded([change]):
                if change.action == "recreate":
                    self._recreate(change)
                else:
                    self._converge(change)
        except ProxmoxError as error:
            self._word(error, change)
            raise
        self.done.append(change)

    def _recorded(self, changes: Sequence[Change]) -> AbstractContextManager[None]:
        return recording.making(line for change in changes for line in declared(self.resource, change).changes)

    def _all_at_once(self, resource: AtOnce, wanted: Sequence[Wanted], changes: list[Change]) -> None:
        for attempt in range(_ATTEMPTS):
            try:
                resource.write_all(self.api, changes)
                return
            except ConnectionLost as error:
                if not error.maybe_done or attempt == _ATTEMPTS - 1:
                    raise
                self.api.finish(self.resource.workers)
                changes = self.planner.plan(wanted, self._read())
                if not changes:
                    return
            except (TaskError, Timeout) as error:
                if self.planner.plan(wanted, self._read()) != changes:
                    error.fields["changed"] = True
                error.message = f"{self.resource.name}: {error.message}"
                raise

    def _word(self, error: ProxmoxError, change: Change) -> None:
        """Says which item it was, why, what to do, and what has been done already."""
        if not isinstance(error, Refused):
            item = "" if self.resource.single else f" '{change.key}'"
            error.message = f"{self.resource.name}{item}: {error.message}"
        elif self.done:
            # it says that nothing was changed, which was true of a refusal at the beginning
            error.message = "; ".join(error.fields["problems"])
        if (reason := failure_reason(error)) and (advice := self._explain(change, reason)):
            error.hint = f"{advice} {error.hint or ''}".strip()
        if self.done:
            error.fields["changed"] = True
            error.fields["changes"] = [declared(self.resource, one) for one in self.done]
        error.fields.update(self.api.results)

    def _explain(self, change: Change, reason: str) -> str | None:
        before, after = outcome(self.resource, change)
        return self.resource.explain(after or before, reason)

    def _recreate(self, change: Change) -> None:
        self._converge(Change("delete", change.key, None, change.present, unlisted=change.where))
        try:
            self._converge(Change("create", change.key, change.wanted, None, change.to_set))
        except ProxmoxError as error:
            error.fields["changed"] = True
            error.hint = "The old definition is already removed. Fix the cause and run again."
            raise

    def _converge(self, first: Change) -> None:
        """Makes one change. After a lost answer or a refusal it reads again, and goes on from what it finds."""
        change: Change | None = first
        stale = first.action == "update" and self.done and first.present and first.present.raw.get("digest")
        if stale or (first.action == "create" and self.resource.overwrites):
            # every write of ours has changed the digest; and what somebody else has made must not be reset
            change = self._again(first)
        for attempt in range(_ATTEMPTS):
            if change is None:
                return
            before = self.api.writes
            try:
                self._write(change)
            except (TaskError, Timeout) as error:
                # half of it may have been done, and no repetition makes that better
                if self.api.writes > before or self._again(first) != change:
                    error.fields["changed"] = True
                raise
            except (AuthError, InputError, NotInstalled):
                raise
            except ProxmoxError as error:
                lost = getattr(error, "maybe_done", False) or getattr(error, "transient", False)
                if lost:
                    self.api.finish(self.resource.workers)
                anew = self._again(first)
                half_done = anew is None and change.action == "delete" and self.api.writes > before
                if not lost and (half_done or self._unproven(change, anew, error)):
                    error.fields["changed"] = True
                    raise
                if anew is None:
                    return
                if not (lost or _moved(change, anew)) or attempt == _ATTEMPTS - 1:
                    if self.api.writes > before:
                        error.fields["changed"] = True
                    raise
                change = anew
            else:
                return

    def _unproven(self, change: Change, anew: Change | None, error: ProxmoxError) -> bool:
        """Whether a refused write has left an item that only looks right. Reading shows neither secrets nor side effects."""
        if _RACE.search(failure_reason(error) or ""):
            return False
        if change.action == "create" and (anew is None or anew.action != "create"):
            error.hint = (
                "It exists nevertheless, and may lack what cannot be read back, such as a password. Check or remove it."
            )
            return True
        fields = [self.resource.field(name) for name in change.to_set]
        return anew is None and any(one.secret and not one.readable for one in fields)

    def _again(self, change: Change) -> Change | None:
        """The same change, planned against what exists now; None when there is nothing left to do."""
        present = self.read_again(change.key)
        if change.action == "delete":
            return replace(change, present=present) if present else None
        return self.planner.item(change.goal, present)

    def read_again(self, key: str) -> Present | None:
        return read_present(self.resource, self.resource.rows(self.api, key)).get(key)

    def write(self, change: Change, form: dict[str, Any]) -> None:
        self.resource.write(self.api, change, form)

    def _write(self, change: Change) -> None:
        fields = {name: self.resource.field(name) for name in change.to_set}
        self.write(change, {name: change.text(fields[name], v) for name, v in change.to_set.items()})

    def compare(
        self, wanted: Sequence[Wanted], before: Mapping[str, Present], after: Mapping[str, Present]
    ) -> list[Finding]:
        """Return the values that Proxmox took and made something else of."""
        findings = []
        for item in wanted:
            if rest := self.planner.leftover(item, before.get(item.key), after.get(item.key)):
                findings.append(item.finding("", f"still differs after the change: {rest}", _UNAPPLIED))
        return findings


def _staying(wanted: Sequence[Wanted]) -> list[Wanted]:
    return [item for item in wanted if not item.absent]


def _divided(changes: list[Change], unlisted: bool | None) -> tuple[list[Change], list[Change]]:
    """Return the changes to make now, and those that are left to the other pass of a batch."""
    if unlisted is None:
        return changes, []
    now, left = [], []
    for change in changes:
        if _may_wait(change) is unlisted:
            now.append(change)
        else:
            left.append(change)
    return now, left


def _may_wait(change: Change) -> bool:
    """Whether it is a removal that a batch makes after the changes of the other modules."""
    return change.action == "delete" and (change.wanted is None or change.wanted.absent)


def version_of(client: Client) -> Version | None:
    """Before the installation, the one that belongs to this Debian release."""
    return client.version if client.installed else client.product.on_debian.get(_debian_release())


def kept(resource: Resource, key: str, users: Sequence[object]) -> str:
    """Why C(overridden) does not remove an item that is not listed."""
    return f"{resource.name} '{key}' is not listed, but kept as long as it is used by {first_of(users, 3)}."


def _moved(old: Change, new: Change) -> bool:
    """Whether somebody else changed the item (or the file it is in) since the plan was made."""
    if old.action != new.action or (old.present is None) != (new.present is None):
        return True
    if old.present is None or new.present is None:
        return False
    return old.present.raw.get("digest") != new.present.raw.get("digest")


def not_installed(api: Api) -> NotInstalled:
    if not api.on_ceph:
        hint = f"Install it first (role {api.client.product.role}), or set api_host."
        return NotInstalled(f"{api.product} is not installed on this host.", hint=hint)
    hint = "Set it up first (role pve_ceph), or run this on a node of the Ceph cluster."
    return NotInstalled(f"{api.product} is not set up on this host, or has no monitor yet.", hint=hint)


def _debian_release() -> str:
    with open("/etc/os-release", encoding="utf-8") as file:
        values = dict(line.strip().split("=", 1) for line in file if "=" in line)
    return values.get("VERSION_ID", "").strip('"')
