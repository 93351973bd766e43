# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Several resource modules in one run, for the module C(resources)."""

from __future__ import annotations

import importlib
from collections.abc import Container, Mapping
from typing import TYPE_CHECKING, Any, cast

from ansible.module_utils.common.arg_spec import ModuleArgumentSpecValidator

from ..api.client import Client
from ..api.connection import Api
from ..core.errors import ConnectionLost, InputError, ProxmoxError, Refused, collected
from ..core.findings import Finding, did_you_mean
from ..definitions.absence import contradictions
from ..definitions.changes import refuse, require_applied
from ..definitions.dict_options import as_dict
from ..definitions.resource import Resource
from ..resources import postponing
from ..resources.relations.state import Forecast
from .index import DEFINITIONS

if TYPE_CHECKING:
    from ..resources.run import ResourceModule
    from . import shipped

_ALL = frozenset(DEFINITIONS)
# Like DEFINITIONS, so that only a host that configures HA gets this code
HA_EXPANSION = "ha.expansion.Expansion"
EXCLUDED = "excluded_guests"
# All other keys are hidden, because the digests of items cover their secrets
MASKED_TRACKING: dict[str, Any] = {"type": "list", "options": {"scope": {"type": "str"}}}
HA = {
    "guests": {"type": "list", "elements": "dict"},
    "placement": {"type": "list", "elements": "dict"},
    "state": {"type": "str", "choices": ["merged", "replaced", "overridden"], "default": "merged"},
    "missing": {"type": "str", "choices": ["fail", "skip"], "default": "fail"},
    "stopped": {"type": "list", "elements": "str"},
    "recovering": {"type": "bool", "default": False},
}


def _imported(place: str) -> Any:
    file, _dot, name = place.rpartition(".")
    return getattr(importlib.import_module(f"..{file}", __name__.rpartition(".")[0]), name)


def runners(names: Container[str] = _ALL) -> dict[str, ResourceModule]:
    """By name of the module, in the order in which resources are created. Only these are imported."""
    found: dict[str, ResourceModule] = {}
    for name in (one for one in DEFINITIONS if one in names):
        definition = _imported(DEFINITIONS[name])
        runner = _imported(definition.runner)
        found[name] = runner() if name == "sdn" else runner(definition)
    return found


def written(config: Any) -> tuple[Any, dict[str, Any]]:
    """C(config) in a form that Ansible takes, and what the user wrote, by module."""
    # Ansible takes a text for a dict, too
    config, given = as_dict(config), {}
    if isinstance(config, Mapping):
        config = {name: as_dict(options) for name, options in config.items()}
        for name, runner in runners(config).items():
            if isinstance(config.get(name), dict):
                given[name] = runner.written(config[name])
    return config, given


def spec(names: Container[str] = _ALL) -> dict[str, Any]:
    """All options that can hold secrets."""
    parts = {name: {"type": "dict", "options": one.options()} for name, one in runners(names).items()}
    return {"type": "dict", "options": parts}


def checked(name: str, options: Mapping[str, Any], spec: dict[str, Any], **rules: Any) -> dict[str, Any]:
    """The options of a module as Ansible would pass them to it."""
    result = ModuleArgumentSpecValidator(spec, **rules).validate(dict(options))
    if result.error_messages:
        raise InputError(f"{name}: {'; '.join(result.error_messages)}")
    return result.validated_parameters


class Connections:
    """One for each product. C(module) has the options of the connection."""

    def __init__(self, module: Any) -> None:
        self.module = module
        self.clients: dict[Any, Client] = {}
        # in check mode, by product. Ceph's modules have a client of their own for the same API
        self._answers: dict[str, dict[tuple[str, str], Any]] = {}
        self.ceph: Any = None
        # in check mode, what the batches so far would create or change
        self.planned: list[tuple[type, str]] = []
        self.skipped: set[tuple[type, str]] = set()
        self.forecast = Forecast(of_batch=True)
        # see Api.memory
        self.memory: Any = None
        # see Api.withdrawal, by the scope of their records
        self.withdrawals: dict[str, Any] = {}
        # what this checkout would undo. For a repair, see Api.outdated.
        self.undone: list[Finding] = []
        self.outdated: set[str] = set()
        # see Api
        self.unapplied: list[Finding] = []
        self.unsaved: list[Any] = []

    def find_withdrawal(self, module: str) -> Any:
        return next((one for one in self.withdrawals.values() if one.manages(module)), None)

    def list_refusals(self) -> list[Finding]:
        """Return why the records allow no change at all."""
        return self.undone or [finding for one in self.withdrawals.values() for finding in one.doubts]

    def take_held_back(self) -> list[str]:
        """Return a message for each removal that was held back since the last call."""
        texts = self.memory.take_held_back() if self.memory else []
        for withdrawal in self.withdrawals.values():
            texts += withdrawal.held_back
            withdrawal.held_back.clear()
        return texts

    def __enter__(self) -> Connections:
        return self

    def __exit__(self, *_exc: object) -> None:
        for one in (*self.clients.values(), *([self.ceph] if self.ceph else [])):
            one.close()

    def client(self, runner: ResourceModule) -> Client:
        if runner.connect not in self.clients:
            client = self.clients[runner.connect] = runner.connect(self.module)
            if self.module.check_mode:
                client.remember(self._answers.setdefault(client.product.service, {}))
        return self.clients[runner.connect]

    def monitors(self, runner: ResourceModule) -> Any:
        """None for a resource that does not need them. The connection opens with the first command."""
        found = runner.monitors(self.module)
        self.ceph = self.ceph or found
        return found and self.ceph


class Part:
    """The options of one module. C(given): what the user wrote."""

    def __init__(
        self, connections: Connections, name: str, runner: ResourceModule, options: Mapping[str, Any], given: Any
    ) -> None:
        self.name = name
        self.runner = runner
        self.check_mode = connections.module.check_mode
        self.warn = connections.module.warn
        self.skipped = connections.skipped
        self.forecast = connections.forecast
        self.memory = connections.memory
        self.withdrawal = connections.find_withdrawal(name)
        self.outdated = connections.outdated
        self.unapplied, self.unsaved = connections.unapplied, connections.unsaved
        # see Api.exclusion
        self.exclusion: Any = None
        self.given = given
        # see judge
        self.pending: list[Finding] | None = None
        values = checked(name, options, runner.options(), required_if=runner.required_if())
        connection = {key: value for key, value in connections.module.params.items() if key != "config"}
        self.params = {**connection, **values}
        if connection["api_host"] and not runner.connection:
            raise InputError(f"{name}: not available with api_host, because it requires a node of the Ceph cluster.")
        self.wanted = runner.wanted(self, name)
        self.listings = runner.listings(self, self.wanted)
        self.ceph = connections.monitors(runner)

    @property
    def removes(self) -> bool:
        return self.params["state"] == "deleted"

    def run(self, client: Client, planned: list[tuple[type, str]], **limits: Any) -> dict[str, Any]:
        return self.runner.result(self, self._open(client, planned), self.wanted, **limits)

    def review_withdrawal(self, client: Client) -> None:
        self.runner.flow(self, self._open(client, [])).review_withdrawal(self.params["state"], self.wanted)

    def _open(self, client: Client, planned: list[tuple[type, str]]) -> Api:
        api = self.runner.api(self, client, self.ceph)
        api.planned, api.skipped, api.forecast = planned, self.skipped, self.forecast
        api.memory, api.exclusion = self.memory, self.exclusion
        api.withdrawal, api.outdated = self.withdrawal, self.outdated
        api.unapplied, api.unsaved = self.unapplied, self.unsaved
        return api


def is_idle(runner: ResourceModule, options: Mapping[str, Any]) -> bool:
    """Whether a module has nothing to do, because its items are not given or none is listed."""
    state = options.get("state", "merged")
    if "config" in options:
        return options["config"] == [] and state in ("merged", "deleted")
    if any(name in options for name in runner.item_options):
        return False
    return state in runner.states_with_items()


def _parts(connections: Connections, config: Mapping[str, Any], given: Mapping[str, Any]) -> list[Part]:
    if unknown := sorted(set(config) - set(DEFINITIONS)):
        raise InputError(f"config: no resource module `{unknown[0]}`{did_you_mean(unknown[0], DEFINITIONS)}.")
    parts, findings = [], []
    for name, runner in runners(config).items():
        options = config.get(name) or {}
        if not isinstance(options, Mapping):
            raise InputError(f"config.{name}: expected the options of this module.")
        if is_idle(runner, options):
            withdrawal = connections.find_withdrawal(name)
            if not (withdrawal and withdrawal.list_identities(name)):
                continue
            if "config" not in options:
                # a list that is not set has no state
                options = {**options, "config": [], "state": "merged"}
        try:
            parts.append(Part(connections, name, runner, options, given[name]))
        except Refused as error:
            findings += error.findings
    findings += contradictions([listing for part in parts for listing in part.listings])
    for part in parts:
        if part.name == "pool":
            findings += cast("Any", part.runner).join_batch(part, parts)
    refuse(findings)
    return parts


def _rests_on(resource: type[Resource], other: Resource) -> bool:
    """Whether items may refer to those of C(other), directly or not: an ACL entry names a token or its user."""
    return any(isinstance(other, one) or _rests_on(one, other) for one in resource.built_on())


class Batch:
    """All modules of one run. C(config) and C(given) are what C(written) returned."""

    def __init__(self, config: Mapping[str, Any], given: Mapping[str, Any], connections: Connections) -> None:
        self.connections = connections
        self.check_mode = connections.module.check_mode
        self.results: dict[str, dict[str, Any]] = {}
        self.notes: list[str] = []
        self.planned = connections.planned
        connections.forecast.ha_consequences = None
        modules = dict(config)
        excluded = modules.pop(EXCLUDED, None)
        ha = modules.pop("ha", None) or {}
        if not isinstance(ha, Mapping):
            raise InputError("config.ha: expected guests, placement and state.")
        of_ha = self._ha(ha, excludes=bool(excluded)) if {"guests", "placement"} & set(ha) else {}
        given_ha = {name: runner.written(of_ha[name]) for name, runner in runners(of_ha).items()}
        self.parts = connections.forecast.parts = _parts(connections, modules | of_ha, {**given, **given_ha})
        if excluded:
            self._exclude(excluded)

    def _exclude(self, options: Any) -> None:
        # only a call with the option gets this file (shipping/subjects.py)
        from ..resources.exclusion import OPTIONS, Exclusion

        if not isinstance(options, Mapping):
            raise InputError(f"config.{EXCLUDED}: expected tags and pools.")
        given = checked(EXCLUDED, options, OPTIONS)
        parts = [part for part in self.parts if not part.name.startswith("pbs_")]
        if not parts:
            return
        exclusion = Exclusion.read(Api(self.connections.client(parts[0].runner)), given)
        for text in exclusion.describe_unmatched():
            self.connections.module.warn(text)
        for part in parts:
            part.exclusion = exclusion

    def _refuse_excluded(self) -> None:
        findings: list[Finding] = []
        for part in self.parts:
            if part.exclusion and part.name in ("vm", "container", "pool") and part.params["state"] != "gathered":
                findings += part.exclusion.find_conflicts(part.runner.resource, part.wanted, removes=part.removes)
                findings += part.exclusion.find_kept(part.runner.resource, part.params.get("keep") or ())
        refuse(findings)

    def refuse_doubts(self) -> None:
        for part in self.parts:
            if part.withdrawal:
                part.review_withdrawal(self.connections.client(part.runner))
        refuse(self.connections.list_refusals())

    def result(self) -> dict[str, Any]:
        for part in self.parts:
            if part.withdrawal:
                part.withdrawal.await_module(part.name)
        self._refuse_excluded()
        for part in self.parts:
            if part.name == "pool" and (early := cast("Any", part.runner).make_early_part(part, self.parts)):
                self._run(early)
            elif part.name == "guest_firewall":
                cast("Any", part.runner).serve_new_guests(part, self.parts, self._run)
        leftover = []
        for part in (one for one in self.parts if not one.removes):
            self._run(part, **({"unlisted": False} if self._removes_later(part) else {}))
            if self.results[part.name].pop("left", 0):
                leftover.append(part)
        for part in reversed([one for one in self.parts if one.removes or one in leftover]):
            self._run(part, **({"unlisted": True} if part in leftover else {}))
            self.results[part.name].pop("left", None)
        self.connections.forecast.caution(self.connections.module.warn)
        result = {
            "changed": any(one["changed"] for one in self.results.values()),
            "modules": self.results,
            "notes": self.notes,
            "diff": [one.pop("diff") for one in self.results.values() if "diff" in one],
        }
        require_applied(self.connections.unapplied, result)
        return result

    def survey(self, failures: list[ProxmoxError]) -> dict[str, Any]:
        """C(result) in check mode, without the parts that fail.

        C(pending): what would stop the run unless it is solved before.
        """
        self._refuse_excluded()
        parts = [one for one in self.parts if not one.removes] + [one for one in reversed(self.parts) if one.removes]
        for part in parts:
            part.pending = []
            with collected(failures):
                self._run(part)
            if failures and isinstance(failures[-1], ConnectionLost):
                break
        else:
            self.connections.forecast.caution(self.connections.module.warn)
        pending = [finding for part in parts for finding in part.pending or ()]
        return {"modules": self.results, "pending": pending}

    def _ha(self, options: Mapping[str, Any], *, excludes: bool) -> dict[str, Any]:
        given = checked("ha", options, HA)
        client = self.connections.client(runners(["ha_rule"])["ha_rule"])
        expansion: type[shipped.Expansion] = _imported(HA_EXPANSION)
        api = Api(client)
        api.host = self.connections.module.params["api_host"]
        api.planned, api.forecast, api.memory = self.planned, self.connections.forecast, self.connections.memory
        api.forecast.is_recovering = given["recovering"]
        found = expansion.of({**given, "excludes": excludes}, api)
        if given["missing"] == "skip" and client.installed:
            sids = [one["sid"] for one in given["guests"] or () if one.get("state") != "absent"]
            self.connections.skipped |= postponing.missing_guests(api, sids)
        self.notes = found.notes
        for text in found.warnings:
            self.connections.module.warn(text)
        return found.modules

    def _removes_later(self, part: Part) -> bool:
        """Whether another part may still refer to items that are absent or not listed any more."""
        if self.check_mode or part.name == "sdn":
            return False
        withdraws = part.withdrawal and part.withdrawal.list_identities(part.name)
        if withdraws or any(item.absent for item in part.wanted):
            return any(_rests_on(type(other.runner.resource), part.runner.resource) for other in self.parts)
        if part.params["state"] != "overridden":
            return False
        return any(type(part.runner.resource) in other.runner.resource.built_on() for other in self.parts)

    def _run(self, part: Part, **limits: Any) -> None:
        try:
            result = part.run(self.connections.client(part.runner), self.planned, **limits)
        except ProxmoxError as error:
            if any(one["changed"] for one in self.results.values()):
                if isinstance(error, Refused):
                    # its own words say that nothing was changed
                    error.message = "; ".join(error.fields["problems"])
                error.message = error.message.removesuffix(" Nothing was changed.")
                error.fields["changed"] = True
            if error.fields.get("changed"):
                made = error.fields.get("changes")
                error.fields["modules"] = self.results | (
                    {part.name: {"changed": True, "changes": made}} if made else {}
                )
            raise
        if self.check_mode:
            kind = type(part.runner.resource)
            self.planned += [(kind, one["item"]) for one in result.get("changes", ()) if one["action"] != "delete"]
        self.results[part.name] = _joined(self.results.get(part.name), result)


def _joined(first: dict[str, Any] | None, second: dict[str, Any]) -> dict[str, Any]:
    """One result for a part that ran twice."""
    if first is None:
        return second
    diff = {side: {**first["diff"][side], **second["diff"][side]} for side in ("before", "after")}
    return {
        **second,
        **first,
        "after": second["after"],
        "changed": first["changed"] or second["changed"],
        "changes": first["changes"] + second["changes"],
        "diff": {**second["diff"], **diff},
    }
