# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A test message to each of the user's own notification targets that this run has created or changed.

A failure is only a warning: the target is configured, and its receiver may be a guest that is not set up yet.
"""

from __future__ import annotations

from ....module_utils.alerts.options import NotificationTestOptions
from ...inventory.values import arguments
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work
from . import alerts

PHASE = Phase("target_tests", hosts="machines", tags=["datacenter", "backup_server"])


def _test(host: Host, side: alerts.Side, result: Data) -> Work:
    """The phase alerts tests those that need its relay."""
    changes = result.get("modules", {}).get(f"{side.modules}_target", {}).get("changes", ())
    keys = [one["item"].partition(":") for one in changes if one["action"] != "delete"]
    names = [name for kind, _colon, name in keys if kind != "sendmail" or "pve_alerts_relay" not in host.values]
    if names and host.values["pve_alerts_test"]:
        yield Call(arguments(NotificationTestOptions, targets=names, force=True, on_failure="warn"), ())


@PHASE.step("notification_test", once=True, part_of="resources.cluster", checkable=False)
def cluster(host: Host) -> Work:
    return _test(host, alerts.OF_CLUSTER, host.answer("resources.cluster") or host.result("pve_access_result"))


@PHASE.step("pbs_notification_test", part_of="backup_server.configuration", checkable=False)
def server(host: Host) -> Work:
    return _test(host, alerts.OF_SERVER, host.result("pbs_server_result"))
