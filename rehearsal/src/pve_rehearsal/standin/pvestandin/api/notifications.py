"""/cluster/notifications (PVE/API2/Cluster/Notifications.pm; proxmox-notify does the work)."""

from __future__ import annotations

from typing import Any

from .. import notification_matchers, notification_targets
from ..notifications import VIRTUAL_ENVIRONMENT
from ..registry import Context, endpoint

_PATH = "/cluster/notifications"

notification_targets.declare(endpoint, _PATH, VIRTUAL_ENVIRONMENT)
notification_matchers.declare(endpoint, f"{_PATH}/matchers", VIRTUAL_ENVIRONMENT)


@endpoint("GET", "/cluster/notifications/matcher-fields")
def fields(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in ("type", "hostname", "job-id")]
