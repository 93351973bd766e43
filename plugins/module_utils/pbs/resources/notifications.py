# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Notifications of a backup server (src/api2/config/notifications), from the same library as those of Proxmox VE."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from ...core.findings import Finding
from ...datacenter import notifications
from .common import BackupServerResource


class ServerTarget(BackupServerResource, notifications.NotificationTarget):
    module = "pbs_notification_target"
    variable = "pbs_server_notification_targets"
    since = (3, 2)
    description = (
        "Creates, changes and removes the notification targets of a backup server. The module"
        " M(baremetal.proxmox.pbs_notification_matcher) routes notifications to them.",
    )
    examples = """
- name: Send notifications by mail
  baremetal.proxmox.pbs_notification_target:
    config:
      - name: mail
        type: smtp
        server: smtp.example.org
        mode: starttls
        username: pbs
        password: "{{ vault_smtp_password }}"
        from_address: pbs@example.org
        mailto: [ops@example.org]
"""

    path = "/config/notifications/endpoints/{type}"
    listing = "/config/notifications/targets"
    fields = notifications.stored_in(
        "/etc/proxmox-backup/notifications-priv.cfg", notifications.NotificationTarget.fields
    )
    variants = {
        **notifications.NotificationTarget.variants,
        "webhook": replace(notifications.NotificationTarget.variants["webhook"], since=(3, 3)),
    }


_OF_MATCHER: dict[str, dict[str, Any]] = {
    "target": {"refers": ServerTarget},
    "expression": {"since": (4, 2, 10), "added": "0.8.0"},
}


class ServerMatcher(BackupServerResource, notifications.NotificationMatcher):
    module = "pbs_notification_matcher"
    variable = "pbs_server_notification_matchers"
    since = (3, 2)
    examples = """
- name: Send failures and the mail of the system
  baremetal.proxmox.pbs_notification_matcher:
    config:
      - name: trouble
        match_severity: ['error,unknown,warning']
        target: [mail]
"""

    path = "/config/notifications/matchers"
    fields = tuple(replace(one, **_OF_MATCHER.get(one.name, {})) for one in notifications.NotificationMatcher.fields)
    fresh = (
        {
            "name": "default-matcher",
            "mode": "all",
            "invert-match": True,
            "match-field": ["exact:type=prune"],
            "match-severity": ["info"],
            "comment": "Route everything but successful prune job notifications to mail-to-root",
            "target": ["mail-to-root"],
        },
    )

    def _check_other_nodes(self, api: Any, change: Any) -> Iterable[Finding]:
        return ()
