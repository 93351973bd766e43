# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Datastores of backup servers on S3, and on the cluster's own object gateways (docs/storage.rst of Proxmox Backup Server)."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils.core.findings import Finding, Invalid, missing
from ....module_utils.machine.certificates import fingerprint
from ....module_utils.pbs.resources.datastores import Datastore
from ...backups.sync_copies import Server
from ...common.findings import Place
from ...common.switches import read_switch
from ...inventory.inventory import Host, Inventory
from ...network.rules.addresses import uses

ENDPOINTS = "pbs_server_s3_endpoints"


def endpoints(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.servers.values():
        server = Server(host.name, (), host.values)
        for one in [] if {ENDPOINTS, "pbs_server_datastores"} & host.broken else server.entries("s3_endpoints"):
            place, address = Place(host.name, f"{ENDPOINTS}[{one.get('id')}]"), str(one.get("endpoint") or "")
            node = _cluster(inventory, address, one.get("port"))
            if address and not read_switch(one.get("path_style")) and "{{bucket}}" not in address:
                problem = "not set, and the endpoint has no {{bucket}}, so the bucket would be missing in requests"
                yield place.inside("path_style").finding(problem, "Set it to true", warning=node is None)
            if node:
                yield from _gateway(node, place, one)
                yield from _datastores(node, server, one)


def _cluster(inventory: Inventory, address: str, port: object) -> Host | None:
    """A node whose gateways have this address. Another port of a node may belong to another service."""
    for node in inventory:
        own = node.name in node.get("pve_ceph_rgw", ()) and str(port) == str(node.get("pve_ceph_rgw_port"))
        names = (
            {node.name, str(node.connection.get("ansible_host")), *(str(use.ip) for use in uses(node))} if own else ()
        )
        if node.get("pve_ceph_rgw") and (address == node.get("pve_ceph_rgw_address") or address in names):
            return node
    return None


def _gateway(node: Host, place: Place, one: Mapping[str, Any]) -> Iterator[Finding]:
    port, given = node.get("pve_ceph_rgw_port"), str(one.get("fingerprint") or "").upper()
    if str(one.get("port") or 443) != str(port):
        yield place.inside("port").finding(f"the object gateways listen on port {port}")
    if not node.get("pve_ceph_rgw_certificate"):
        problem = "each gateway has the certificate of its node, so backups fail after a renewal or a failover"
        yield place.inside("fingerprint").finding(problem, "Set pve_ceph_rgw_certificate", warning=True)
        return
    # the rules of Ceph report a malformed certificate
    with contextlib.suppress(ValueError):
        if (real := fingerprint(node.get("pve_ceph_rgw_certificate"))) and given != real:
            problem = f"pve_ceph_rgw_certificate has the fingerprint {real}"
            hint = "" if given else "It is required unless the backup server trusts the issuer"
            yield place.inside("fingerprint").finding(problem, hint, warning=not given)


def _datastores(node: Host, server: Server, endpoint: Mapping[str, Any]) -> Iterator[Finding]:
    buckets = [str(one.get("name")) for one in node.get("pve_ceph_rgw_buckets", ()) if one]
    for store in server.entries("datastores"):
        try:
            backend = Datastore.field("backend").read(store.get("backend") or {}) or {}
        except Invalid:
            # the rules of the resource report it
            continue
        if backend.get("client") == endpoint.get("id"):
            place = Place(server.name, f"pbs_server_datastores[{store.get('name')}].backend")
            problem = "on the cluster's own Ceph, so these backups do not survive the loss of the cluster"
            yield place.finding(problem, "Keep a copy elsewhere", warning=True)
            if backend.get("bucket") not in buckets:
                problem, hint = missing("bucket", str(backend.get("bucket")), buckets), "Add it to pve_ceph_rgw_buckets"
                yield place.inside("bucket").finding(problem, hint, warning=True)


RULES = (endpoints,)
