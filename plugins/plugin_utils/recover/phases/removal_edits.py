# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The edits that an inventory needs after nodes have left the cluster, tried out on a copy of its variables."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ....module_utils.ceph.options import POOL_SIZES
from ....module_utils.core.findings import Finding
from ...ceph.rules.ceph import DEGRADED, WAIVER
from ...cluster import inventory_edits
from ...inventory.raw import plain
from ...steps.context import Data, Host, Run
from ...validation.validate import Source, validate

Variables = Mapping[str, object]


def list_edits(host: Host, hosts: Collection[str], nodes: Collection[str], result: Data) -> list[str]:
    """C(hosts): the inventory's names of the removed C(nodes). C(result): of node_recover."""
    run = host.run
    everyone = {name: run.variables["hostvars"].raw_get(name) for name in run.variables["groups"].get("all", run.nodes)}
    written = {name: plain(run.variables[name]) for name in run.variables if _is_site_variable(name)}
    departure = inventory_edits.Departure({*hosts, *nodes}, result)
    edited = {name: _edit(own, written, departure) for name, own in everyone.items() if name not in hosts}
    known = {_describe(finding) for finding in _list_errors(run, everyone)}
    errors = [finding for finding in _list_errors(run, edited) if _describe(finding) not in known]
    edits = inventory_edits.list_edits(written, hosts, nodes, result)
    edits += _list_waivers(host, hosts, has_short_pool=any(finding.hint == WAIVER for finding in errors))
    edits += [_describe(finding) for finding in errors if finding.hint != WAIVER]
    return list(dict.fromkeys(edits))


def _is_site_variable(name: str) -> bool:
    return name.startswith("pve_") and not name.startswith("pve_recover_")


def _edit(variables: Variables, written: Variables, departure: inventory_edits.Departure) -> Variables:
    """The printed edits only cover the values in C(written). The validation finds those that a host has for itself."""
    edited = dict(variables)
    for name, value in variables.items():
        if name in written and plain(value) == written[name]:
            edited[name] = departure.apply(name, value)
    return {name: value for name, value in edited.items() if value is not inventory_edits.REMOVED}


def _list_errors(run: Run, variables: Mapping[str, Variables]) -> list[Finding]:
    """Validate an inventory that has only these hosts."""
    groups = {group: [name for name in names if name in variables] for group, names in run.variables["groups"].items()}
    source = Source(
        pattern=str(run.own.values.get("pve_hosts", "pve")),
        hosts=[name for name in run.nodes if name in variables],
        variables={name: {**own, "groups": groups} for name, own in variables.items()},
        groups=groups,
        hostvars=run.variables["hostvars"],
        loader=run.loader,
    )
    return [finding for finding in validate(source).findings if not finding.warning]


def _describe(finding: Finding) -> str:
    """A finding without a variable is about a file, which it has in the place of a host."""
    return str(Finding(finding.path or finding.host, finding.problem, finding.hint)).rstrip(".")


def _list_waivers(host: Host, hosts: Collection[str], *, has_short_pool: bool) -> Iterator[str]:
    """Ceph's own pools and those of a file system have the default size, and are not in the inventory."""
    values = host.values
    with_osds = {name for name in host.run.nodes if host.run.host(name).values["pve_ceph_osds"]}
    if with_osds.isdisjoint(hosts):
        return
    left = len(with_osds.difference(hosts))
    missing = [check for check in DEGRADED if check not in values["pve_ceph_health_accept"]]
    if missing and (has_short_pool or left < values.get("pve_ceph_size", POOL_SIZES["size"])):
        yield f"pve_ceph_health_accept: add {' and '.join(missing)}, until another node has OSDs. Keep the sizes of the pools"
