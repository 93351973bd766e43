# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Adds the tracking of declared objects to calls that a run makes anyway. See module_utils/resources/tracking."""

from __future__ import annotations

import hashlib
import os
import socket
import time
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils.catalog.tracking.run import CLUSTER
from ...module_utils.core.errors import ProxmoxError
from ...module_utils.core.findings import Invalid
from ...module_utils.resources.tracking.edits import VARIABLE
from ...module_utils.resources.tracking.grants import GRANTING, GUEST_FIREWALL, RULE_LISTS, SSH_KEY, Grant, pack
from ...module_utils.resources.tracking.record import SERVER
from ...module_utils.resources.tracking.request import Request
from ...module_utils.resources.tracking.revisions import DIGITS, Checkout
from ..common.checkout import identify_inventory, read_checkout
from ..common.runs import login
from ..inventory.plain_lists import NODE, PLAIN_LISTS
from ..inventory.values import SPECS
from ..security.phases import security
from ..steps import exclusion, provenance, selection
from ..steps.context import Data, Host, cached
from ..steps.model import Call, Step
from ..steps.recovering import is_recovering
from ..storage.phases import storage
from . import declarations, digests, grants
from .declarations import KINDS

_SCOPE_OF_PART = {"node": NODE, "backup_server": SERVER}
_SCOPE_OF_STEP = {
    **dict.fromkeys(("resources.cluster", "firewall.unlisted", "ha.resources", "templates.finish"), CLUSTER),
    **dict.fromkeys(("certificate.accounts", "certificate.unlisted", "ceph.data", "gateways.buckets"), CLUSTER),
    "node_options.node": NODE,
    "backup_server.configuration": SERVER,
}
# Listing all of these is slow, or finds what Ceph and the backups of a cluster have created for themselves
_UNCOUNTED = (
    *("guest_image", "guest_snippet", "guest_firewall", "multipath_lun"),
    *("ceph_config", "ceph_crush_rule", "ceph_rgw_user", "ceph_rgw_bucket"),
    *("pbs_user", "pbs_token", "pbs_acl", "pbs_namespace", "pbs_prune_job"),
)
# A variable that cannot be read is reported by the phase that needs it
_UNREADABLE = (ProxmoxError, AnsibleError, Invalid)


def _shorten(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:12]


def _list_paths(host: Host) -> list[str]:
    return sorted(os.path.realpath(str(path)) for path in host.run.variables.get("ansible_inventory_sources", ()))


def _source(host: Host) -> str:
    """AWX gives every inventory the same path."""
    return _shorten(str(host.run.variables.get("awx_inventory_id", _list_paths(host))))


@cached
def _list_proofs(host: Host) -> list[str]:
    """Return digests that no other inventory has. Two controllers may each have their own /etc/ansible/hosts."""
    variables = host.run.variables
    if "awx_inventory_id" in variables:
        return [_source(host)]
    texts = [f"{socket.gethostname()} {_source(host)}"]
    if variables.get("inventory_dir"):
        texts += identify_inventory(Path(variables["inventory_dir"]), _list_paths(host))
    return list(map(_shorten, texts))


@cached
def read_own_checkout(host: Host) -> Checkout:
    variables = host.run.variables
    if "awx_job_id" in variables:
        commit = str(variables.get("awx_project_revision") or "")[:DIGITS]
        return Checkout(commit, int(time.time()), f"AWX job {variables['awx_job_id']}", _source(host))
    if not variables.get("inventory_dir"):
        return Checkout()
    person = f"{login()}@{socket.gethostname()}"
    place = _shorten(f"{person} {_source(host)}")
    superseded = host.values.get("pve_superseded_commits", [])
    return replace(read_checkout(Path(variables["inventory_dir"])), person=person, place=place, superseded=superseded)


def _normalize_handle(handle: str) -> str:
    """The record has the macro of a firewall rule in lower case."""
    words = handle.split()
    if words[3:] and words[0] in RULE_LISTS and "=" not in words[3]:
        words[3] = words[3].lower()
    return " ".join(words)


def _request(host: Host, scope: str) -> Request:
    """It has all lists, whatever the tags are, so that the inventory is recognized by them."""
    declared = {}
    for kind, resource in KINDS.items():
        if _SCOPE_OF_PART.get(resource.part, CLUSTER) == scope:
            with suppress(*_UNREADABLE):
                declared[kind] = declarations.declared(host, kind)
    values = host.values
    place = f"{NODE}-{values.read('pve_host_name').value}" if scope == NODE else scope
    untracked = list(map(_normalize_handle, values.get("pve_untracked", [])))
    name, checkout = values.get("pve_inventory_name", ""), read_own_checkout(host.run.own)
    request = Request(place, name, _source(host), declared, untracked=untracked, checkout=vars(checkout))
    request.repairs, request.proofs = is_recovering(host), _list_proofs(host.run.own)
    _add_grants(host, request)
    _add_derived(host, scope, request)
    for kind in declared:
        if KINDS[kind].member_lists and provenance.is_replaced(host, grants.trace_inputs(host, kind)):
            request.replaced.append(kind)
    if checkout.commit:
        _add_digests(host, request)
    return request


def _add_derived(host: Host, scope: str, request: Request) -> None:
    if "storage" in request.declared:
        with suppress(*_UNREADABLE):
            request.derived["storage"] = dict.fromkeys(storage.defined_elsewhere(host), "")
    for kind, plain in PLAIN_LISTS.items():
        sweeps = plain.state and host.values.read(plain.state).value == "overridden"
        if plain.scope == scope and not sweeps:
            with suppress(*_UNREADABLE):
                request.derived[kind] = dict.fromkeys(plain.list_names(host.values, absent=False), "")
                request.accounted[kind] = plain.list_names(host.values, absent=True)
                request.unread.append(kind)


def _add_grants(host: Host, request: Request) -> None:
    """Nothing is withdrawn from a list that cannot be read."""
    granted: list[Grant] = []
    for kind in (kind for kind in GRANTING if kind in request.declared):
        with suppress(*_UNREADABLE):
            names = grants.trace_inputs(host, kind)
            accounted = [*declarations.list_removed(host, kind), *grants.list_needed_by_storages(host, kind)]
            granted += list(grants.list_granted(host, kind))
            request.accounted[kind], request.inputs[kind] = accounted, provenance.describe_inputs(host, names)
            if variable := provenance.find_external(host, names):
                request.external[kind] = variable
    if request.scope != CLUSTER:
        with suppress(*_UNREADABLE):
            granted += _add_ssh_keys(host, request)
    request.granted, request.files = pack(set(granted)), list(provenance.list_files(host))


def _add_ssh_keys(host: Host, request: Request) -> Iterator[Grant]:
    """The record only notices a missing file. The module node_security knows which keys it has added."""
    names = provenance.trace(host, [security.SSH_KEYS])
    lines = host.values.get(security.SSH_KEYS, ())
    if not provenance.find_external(host, names):
        request.inputs[SSH_KEY] = provenance.describe_inputs(host, names)
        yield from (Grant(SSH_KEY, line.split()[-1][-40:]) for line in lines if line.strip())


def _add_digests(host: Host, request: Request) -> None:
    for kind in request.declared:
        with suppress(*_UNREADABLE):
            if (found := digests.of_items(host, kind)) is not None:
                request.digests[kind] = found
            if _is_swept(host, kind):
                request.sweeping.append(kind)
    if request.scope != CLUSTER:
        request.digests[VARIABLE] = digests.of_variables(host)


def _is_swept(host: Host, kind: str) -> bool:
    """The other modules hold back the removal of what a missing commit has added."""
    state = declarations.state_of(host, kind)
    if kind in RULE_LISTS:
        return state in ("replaced", "overridden")
    return state == "overridden" and KINDS[kind].module == "sdn"


def _modules_with_items(config: Data) -> Iterator[str]:
    for module, options in config.items():
        if module == "ha":
            yield from ("ha_group", "ha_resource", "ha_rule")
        elif module in GRANTING or _has_items(module, options):
            yield module


def _has_items(module: str, options: Data) -> bool:
    if module == "sdn":
        return any(isinstance(one, list) for one in options.values())
    return bool(options.get("config"))


def recording(host: Host, scope: str, configs: Collection[Data]) -> Data:
    """C(configs): the options by module that the same call has. Only their code is on the host."""
    request = _request(host, scope)
    modules = {module for config in configs for module in _modules_with_items(config)}
    request.kinds = [kind for kind in request.declared if KINDS[kind].module in modules]
    if not host.run.keeps_readings:
        request.skipped = [kind for kind in GRANTING if kind not in request.kinds]
    request.write = True
    return vars(request)


def survey(host: Host, scope: str, tags: Collection[str] | None = None) -> Data:
    """With C(tags), it is for a plan, which has its own lines for what C(overridden) removes."""
    request = _request(host, scope)
    accounted = {}
    for kind in request.declared:
        with suppress(*_UNREADABLE):
            if tags is None or (_tag(kind) in tags and declarations.state_of(host, kind) != "overridden"):
                accounted[kind] = [*request.accounted.get(kind, ()), *declarations.accounted(host, kind)]
    request.accounted |= accounted
    request.kinds = list(accounted)
    request.unread = [kind for kind in request.unread if tags is None or PLAIN_LISTS[kind].tag in tags]
    if not host.node.get("ceph", {}).get("answers"):
        request.kinds = [kind for kind in request.kinds if KINDS[kind].part != "ceph"]
    if scope == CLUSTER:
        with suppress(*_UNREADABLE):
            request.excluded = exclusion.options(host)
    request.counted = [kind for kind in request.kinds if kind not in _UNCOUNTED]
    return vars(request)


def survey_grants(host: Host, scope: str) -> Data:
    """Without dropped grants in the record, the host makes no API call."""
    request = _request(host, scope)
    request.unread = []
    request.kinds = [kind for kind in request.inputs if kind not in (*request.external, GUEST_FIREWALL, SSH_KEY)]
    return vars(request)


def _tag(kind: str) -> str:
    role = SPECS.roles[declarations.variable_of(kind)]
    return "backup_server" if role == "pbs_server" else role.removeprefix("pve_")


def of_comparison(host: Host, entries: Collection[Data], tags: Collection[str], *, first: bool) -> list[Data]:
    """C(first): this node speaks for the cluster. A run without changes has no other call that could write the record."""
    run = host.run
    applies = {CLUSTER: first, NODE: host.name in run.nodes, SERVER: host.name in run.servers}
    scopes = [scope for scope in applies if applies[scope] and not selection.active(host)]
    if run.variables.get("__pve_planning"):
        return [survey(host, scope, tags) for scope in scopes]
    return [recording(host, scope, [entry["modules"] for entry in entries]) for scope in scopes]


def recorded(host: Host, step: Step, call: Call) -> Call:
    """Return the call of a step, which also uses the record if it applies lists of the inventory."""
    if step.id not in _SCOPE_OF_STEP:
        return call
    request = recording(host, _SCOPE_OF_STEP[step.id], [call.arguments["config"]])
    return replace(call, arguments={**call.arguments, "tracking": [request]})
