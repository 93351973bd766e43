# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What nodes and backup servers have in common: the proxy, alerts and logins."""

from __future__ import annotations

from pve_rehearsal.rehearsal.replacements.draft import Draft

_UNREACHED = ("pve_alerts_relay", "pve_alerts_syslog", "pve_alerts_webhooks")


def replace(draft: Draft) -> None:
    draft.set("pve_base_proxy", None, "left out, because the twin has its own way to the packages")
    for variable in filter(draft.get, _UNREACHED):
        draft.note(variable, "configured, but not reachable")
    targets = ("pve_datacenter_notification_targets", "pbs_server_notification_targets")
    if any(map(draft.get, ("pve_alerts_mailto", "pve_alerts_webhooks", *targets))):
        draft.set("pve_alerts_test", False, "no test message is sent")
    if draft.get("pve_alerts_heartbeat"):
        draft.set("pve_alerts_heartbeat", None, "left out")
    if draft.get("pve_verify_notifications"):
        draft.set("pve_verify_notifications", False, "no test message is sent")
    if draft.get("pve_security_ssh_keys") or draft.get("pve_security_revoked_ssh_keys"):
        draft.note(
            "pve_security_ssh_keys", "a lock-out is not detected, because the twin logs in with a key of its own"
        )
    for variable in ("pve_host_kernel", "pbs_server_kernel"):
        draft.set(variable, None, "left out, because the stand-in has one kernel")
