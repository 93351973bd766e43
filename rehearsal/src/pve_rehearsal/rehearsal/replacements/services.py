# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Servers outside the rack, and the controller's place in the network."""

from __future__ import annotations

from pve_rehearsal.rehearsal.addresses import parsed
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, is_on, spelled, without

# The stand-in stores these without contacting anything
_SIMULATED = {
    "pve_host_ntp_servers": "configured, but not reachable",
    "pve_host_multipath_wwids": "configured, but there are no LUNs",
    "pve_certificate_domains": "certificates come from a simulated CA, which tests no challenge",
    "pve_datacenter_notification_targets": "configured, but never contacted",
    "pve_access_realm_sync_jobs": "configured, but never run",
    "pve_mapping_resources": "configured, but there are no such devices",
    "pve_sdn_controllers": "configured, but nothing is routed",
    "pve_sdn_fabrics": "configured, but nothing is routed",
    "pve_sdn_dns": "configured, but never contacted",
    "pve_sdn_ipams": "configured, but never contacted",
}
_HISTORY = ("pve_verify_backup_max_age", "pve_verify_drill_max_age", "pve_guest_remove_backup_max_age")


def replace(draft: Draft) -> None:
    for variable, text in _SIMULATED.items():
        if draft.get(variable):
            draft.note(variable, text)
    for variable in _HISTORY:
        draft.set(variable, None, "left out, because the twin has no backups")
    draft.edit("pve_access_realms", _realm)
    _directories(draft)
    draft.edit("pve_datacenter_metric_servers", _metric_server)
    # Downloads would go through the proxy, and every lookup would wait for the DNS servers
    for variable, option in (("pve_datacenter_options", "http_proxy"), ("pve_datacenter_node_dns", "servers")):
        if spelled(draft.get(variable, {})).get(option):
            draft.set(variable, without(draft.get(variable), option), f"{option} is left out")
    _firewall(draft)


def _realm(realm: Item) -> tuple[Item, str] | None:
    if not is_on(spelled(realm).get("check_connection")):
        return None
    return without(realm, "check_connection"), f"the connection of {realm.get('realm')} is not checked"


def _directories(draft: Draft) -> None:
    """Without a sync, the users and groups of a directory do not exist."""

    def names(variable: str, key: str) -> set[str]:
        return {str(one.get(key, one.get("name"))) for one in draft.items(variable)}

    realms = names("pve_access_realms", "realm") - {"pam", "pve"}
    endings = tuple(f"{sign}{realm}" for realm in realms for sign in "-@")
    listed = names("pve_access_groups", "groupid") | names("pve_access_users", "userid")

    def unsynced(realm: Item) -> tuple[Item, str] | None:
        return (without(realm, "sync"), f"{realm.get('realm')} is not synced") if realm.get("sync") else None

    def granted(entry: Item) -> tuple[None, str] | None:
        name = str(entry.get("ugid"))
        return (None, f"those of {name} are left out") if name.endswith(endings) and name not in listed else None

    draft.edit("pve_access_realms", unsynced)
    draft.edit("pve_access_acls", granted)


def _metric_server(server: Item) -> tuple[Item | None, str] | None:
    """Proxmox connects to a server when it is defined, to one for OpenTelemetry even if it is disabled."""
    if server.get("type") == "opentelemetry":
        return None, f"{server.get('id')} (opentelemetry) is left out"
    datagrams = (server.get("proto") or server.get("influxdbproto") or "udp") == "udp"
    if is_on(server.get("disable")) or (datagrams and parsed(server.get("server"))):
        return None
    return server | {"disable": True}, f"{server.get('id')} is disabled"


def _firewall(draft: Draft) -> None:
    used = any(name.startswith("pve_firewall_") and value for name, value in draft.host.given.items())
    if used and not any("rehearsal_controller_address" in host.others for host in draft.hosts):
        note = "a lock-out is not detected. Set rehearsal_controller_address to rehearse the guard"
        draft.set("pve_firewall_allow_lockout", True, note)
