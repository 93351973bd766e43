# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validates a whole inventory: reads its variables, applies all rules, and returns all findings."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible.parsing.splitter import parse_kv

from ...module_utils.core.findings import Finding, did_you_mean
from ...module_utils.core.grouping import grouped
from ..accept.rules import accept
from ..access.rules import access
from ..alerts.rules import alerts
from ..backups.rules import backup, file_backups, sync_retention
from ..ceph.rules import ceph, ceph_pools
from ..certificates.rules import certificates
from ..cluster.rules import cluster, corosync, transfer_networks
from ..common import ip
from ..common.findings import sentences
from ..firewall.rules import firewall, traffic
from ..guests.rules import guest_pools, guests
from ..ha.rules import datacenter
from ..hooks.rules import hooks
from ..install.rules import install
from ..inventory import design, lost_files, resources
from ..inventory.files import ambiguous
from ..inventory.inventory import Inventory, Reader, unknown_variables
from ..inventory.specs import Specs
from ..inventory.values import SPECS, Values
from ..network.rules import addresses, mtus, networks
from ..pbs.rules import backup_s3, servers
from ..preflight.limits import Rules
from ..restore.rules import restore
from ..sdn.rules import sdn
from ..security.rules import site
from ..storage.rules import disks
from . import placement, surroundings
from .rules import absent, controller_files, options, order, passwords, relations, taken_vlans, tracking, values

PREFIXES = ("pve_", "pbs_")
SERVER = "pbs_server"
MOST_HOSTS = 500
_INDEX = re.compile(r"\[[^]]*\]")
_EARLY = "Playbooks select their hosts before they read inventory variables"
ONLY_EXTRA = {
    "pve_hosts": _EARLY,
    "pbs_hosts": _EARLY,
    "pve_guest_limit": "It limits a single run",
    "ceph_allow_wipe": "Consent to wipe disks is given for a single run",
    "pve_install_confirm": "Consent to erase a machine is given for a single run",
    "pve_allow_reinstall": "Consent to erase installed machines is given for a single run",
    "pve_power_confirm": "Consent to shut the cluster down is given for a single run",
    "pve_recover_confirm": "Consent to give up a node is given for a single run",
    "pve_accept_confirm": "Consent to reset a node is given for a single run",
    "pve_restore_confirm": "Consent to restore the whole site is given for a single run",
    "pve_restore_replace": "Consent to replace a guest is given for a single run",
}


@dataclass(frozen=True)
class Source:
    """Input from Ansible. C(hosts): those of the pattern; C(variables): of each host of the inventory, not templated yet.

    C(extra): names that the command line sets. C(skipped): tags that this run leaves out.
    C(partial): for a single phase, which does not need a complete inventory. C(arguments): those of C(-e).
    """

    pattern: str
    hosts: Sequence[str]
    variables: Mapping[str, Mapping[str, Any]]
    groups: Mapping[str, Sequence[str]]
    hostvars: Any
    loader: Any
    extra: Collection[str] = ()
    skipped: Collection[str] = ()
    prefixes: Sequence[str] = PREFIXES
    partial: bool = False
    # hosts that --limit leaves out
    left_out: Collection[str] = ()
    arguments: Sequence[str] = ()
    # variables of the play that are not among those of the hosts
    imported: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Verdict:
    """All findings; as sentences, C(errors) stop a run and C(warnings) do not. C(checked): numbers of hosts and variables."""

    findings: list[Finding] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    checked: dict[str, int] = field(default_factory=dict)


def validate(source: Source) -> Verdict:
    if len(source.hosts) > MOST_HOSTS:
        problem = f"{len(source.hosts)} hosts in `{source.pattern}` exceed the limit of {MOST_HOSTS}"
        refusal = Finding("pve_hosts", problem, "Select the nodes of one cluster", host="inventory")
        return Verdict([refusal], [str(refusal)], [], {"hosts": 0, "variables": 0})
    specs = SPECS
    reader = Reader(source.loader, _common(source), [f"pve_{tag}" for tag in source.skipped])
    findings = [
        *surroundings.mixed_versions(source.variables),
        *_group(source),
        *_misplaced(source),
        *_outside(source),
        *_cached(source),
        *lost_files.orphans(source.variables, source.groups, source.loader),
        *_without_effect(source),
        *_imported(source),
        *controller_files.password_lookups(source.variables),
    ]
    misread = list(ambiguous(source.variables, source.arguments, specs.options, source.loader))
    for name, variables in source.variables.items():
        findings += unknown_variables(name, variables, specs, source.prefixes)
    hosts = {name: reader.host(name, source.variables[name], specs) for name in source.hosts}
    backup = {
        name: hosts.get(name) or reader.host(name, source.variables[name], _of_server(source.variables[name]))
        for name in _servers(source)
    }
    if ip.HAS_NETADDR:
        findings += examine(
            Inventory(
                source.pattern,
                hosts,
                servers=backup,
                everyone=frozenset(source.variables),
                installed_servers=frozenset(source.groups.get("pbs", ())),
            )
        )
    findings = reader.without_secrets([*reader.findings, *findings])
    findings = list(_of_given(source, findings)) if source.partial else findings
    # a misread number causes other findings as well
    said = {_INDEX.sub("", one.path) for one in misread}
    findings = [*misread, *(one for one in findings if _INDEX.sub("", one.path) not in said)]
    errors, warnings = (
        sentences(grouped(one for one in findings if one.warning is warning), source.hosts, source.pattern)
        for warning in (False, True)
    )
    looked_at = {*hosts, *backup}
    names = {name for host in looked_at for name in source.variables[host] if name.startswith(tuple(source.prefixes))}
    return Verdict(findings, errors, warnings, {"hosts": len(looked_at), "variables": len(names)})


def _of_given(source: Source, findings: Sequence[Finding]) -> Iterator[Finding]:
    """What counts for a single phase. The phase itself refuses a variable that it needs and cannot read."""
    # with --limit, -e may give one host its own values, which the others only seem to have
    others = set(source.left_out) if SPECS.options.keys() & set(source.extra) else set()
    for one in findings:
        elsewhere = bool(others & {one.host, *re.findall(r"[\w.-]*\w", one.problem)})
        variable = re.split(r"[.\[]", one.path)[0]
        if variable in SPECS.options and variable not in source.variables.get(one.host, SPECS.options):
            continue
        # only the phase host needs it to be the node's own address, and checks that itself
        lenient = one.pending or elsewhere or variable == "ansible_host"
        yield replace(one, warning=True) if lenient else one


def _servers(source: Source) -> list[str]:
    """Hosts with variables of a backup server, in any group, and the other hosts of the group pbs."""
    return [
        name
        for name, own in source.variables.items()
        if name in source.groups.get("pbs", ()) or any(one.startswith(f"{SERVER}_") for one in own)
    ]


def _of_server(variables: Mapping[str, Any]) -> Specs:
    """Other variables of a node may reach it through the group all, and make no sense there."""
    prefixes = ["pve_task_hooks", "pve_read_timeout", "pve_base_", "pve_alerts_", "pve_security_", "pve_verify_known"]
    prefixes += ["pve_inventory_name", "pve_untracked", "pve_superseded_commits", design.VARIABLE]
    if variables.keys() & {"pbs_server_iso", "pbs_server_media"}:
        prefixes += ["pve_install_", "pve_allow_reinstall", "pve_networks"]
    if "pbs_server_interfaces" in variables:
        prefixes += ["pve_network_confirm_", "pve_networks"]
    return SPECS.of(SERVER, also=[name for name in SPECS.options if name.startswith(tuple(prefixes))])


def _common(source: Source) -> dict[str, Any]:
    """Variables that Ansible sets in later plays."""
    plays = ("ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts")
    return {"hostvars": source.hostvars, **{name: list(source.hosts) for name in plays}}


def _group(source: Source) -> Iterator[Finding]:
    if source.hosts or source.partial:
        return
    near = did_you_mean(source.pattern, [name for name, hosts in source.groups.items() if hosts])
    hint = "Select the group with -e pve_hosts=GROUP"
    yield Finding("pve_hosts", f"no hosts in group `{source.pattern}`{near}", hint, host="inventory")


def _cached(source: Source) -> Iterator[Finding]:
    """Facts from the cache of an earlier run, which override the inventory before any host is contacted."""
    for host, variables in source.variables.items():
        for name in map(str, variables.get("ansible_facts") or ()):
            if name.startswith(tuple(source.prefixes)):
                problem = "overridden by a cached fact that this host has set"
                hint = "Check whether the host is compromised, then clear the cache with --flush-cache"
                yield Finding(name, problem, hint, host)


def _misplaced(source: Source) -> Iterator[Finding]:
    """Variables that only work on the command line."""
    for name, variables in source.variables.items():
        for variable, hint in ONLY_EXTRA.items():
            # the first validation of a run sets these itself (playbooks/validate.yml)
            if variable in variables and variable not in source.extra and "__pve_fixed" not in variables:
                yield Finding(variable, "only valid as an extra variable (-e), not in the inventory", hint, name)


def _outside(source: Source) -> Iterator[Finding]:
    """Backup servers that no playbook installs."""
    for name, variables in source.variables.items() if "pbs_hosts" not in source.extra else ():
        if f"{SERVER}_datastores" in variables and name not in source.groups.get("pbs", ()):
            problem, hint = "ignored, because this host is not in the group `pbs`", "Add it, or use -e pbs_hosts=GROUP"
            yield Finding(f"{SERVER}_datastores", problem, hint, name, warning=True)


def _without_effect(source: Source) -> Iterator[Finding]:
    files = placement.Files(source.variables, source.groups, source.loader)
    yield from files.findings
    yield from placement.replaced(files.settings)
    yield from surroundings.beside_playbooks(source.variables, source.groups, source.loader)
    if source.hosts:
        yield from placement.unused(files.settings, source.variables, source.groups, _readers(source))
    if "_raw_params" in source.extra:
        problem = "a word without = is ignored, so a value with a space loses its end"
        hint = """Write -e "NAME='A B'" or use JSON"""
        yield Finding("", problem, hint, "-e", warning=lost_files.KNOWN.isdisjoint(_list_cut_names(source)))


def _list_cut_names(source: Source) -> Iterator[str]:
    """Yield the names in those arguments of C(-e) that have a word without C(=), and these words."""
    if not source.arguments:
        yield from source.extra
    for argument in source.arguments:
        pairs = {} if argument.startswith(("@", "{", "[")) else parse_kv(argument)
        if "_raw_params" in pairs:
            yield from (*pairs, *pairs["_raw_params"].split())


def _imported(source: Source) -> Iterator[Finding]:
    for name in source.hosts[:1]:
        variables = {**_common(source), **source.variables[name], **source.imported}
        yield from surroundings.on_import(source.imported, Values(name, variables, source.loader), source.prefixes)


def _readers(source: Source) -> dict[str, set[str]]:
    """An inventory may hold further clusters, which other runs select with -e."""
    everyone, servers = set(source.variables), set(source.groups.get("pbs", ()))
    clusters = {name: _evaluate(source, name, "pve_cluster_name") for name in source.variables}
    ours = [None, *(clusters[name] for name in source.hosts)]
    foreign = {name for name in clusters if clusters[name] not in ours}
    if source.pattern != "pve":
        return {"pve": {*source.hosts, *source.groups.get("pve", ()), *foreign, *(everyone - servers)}, "pbs": everyone}
    servers |= foreign
    # a run with -e pbs_hosts may manage them. _outside warns of that.
    for name in (*source.hosts[:1], *foreign):
        storages = _evaluate(source, name, "pve_backup_storages")
        for storage in storages if isinstance(storages, list) else ():
            servers.add(str(storage.get("host")) if isinstance(storage, dict) else "")
    return {"pve": {*source.hosts, *foreign}, "pbs": everyone if "pbs_hosts" in source.extra else servers}


def _evaluate(source: Source, host: str, variable: str) -> object:
    """Return None if the host lacks the variable, or if it cannot be read."""
    own = source.variables[host]
    if variable not in own:
        return None
    return Values(host, {**_common(source), **own}, source.loader).read(variable).value


def preflight(inventory: Inventory) -> Iterator[Finding]:
    """Requirements and overrides of the preflight checks."""
    for host in inventory:
        requirements, overrides = (host.get(f"pve_preflight_{name}", {}) for name in ("requirements", "overrides"))
        yield from Rules(host.name, requirements, overrides).errors


RULES = (
    *cluster.RULES, *addresses.RULES, *ceph.RULES, *resources.RULES, *access.RULES, *passwords.RULES,
    *datacenter.RULES, *disks.RULES, *guests.RULES, *install.RULES, *relations.RULES, *controller_files.RULES,
    *sdn.RULES, *firewall.RULES, *traffic.RULES, *backup.RULES, *backup_s3.RULES, *certificates.RULES, *options.RULES,
    *values.RULES, *guest_pools.RULES, *sync_retention.RULES, *corosync.RULES, *mtus.RULES,
    *taken_vlans.RULES, *transfer_networks.RULES,
    *file_backups.RULES, *restore.RULES, *accept.RULES, *hooks.RULES, *alerts.RULES, *servers.RULES, *site.RULES, preflight,
    *order.RULES, *absent.RULES, *tracking.RULES, *ceph_pools.RULES, design.mistakes,
)  # fmt: skip


def examine(inventory: Inventory) -> list[Finding]:
    """What the rules find in values that match their specs."""
    findings: list[Finding] = []
    for host in inventory:
        host.networks, problems = networks.read_networks(host.place(networks.VARIABLE), host.get(networks.VARIABLE, {}))
        findings += problems
        findings += backup.stagger(host)
    for rule in RULES:
        findings += rule(inventory)
    return list(design.without_accepted(findings, inventory))
