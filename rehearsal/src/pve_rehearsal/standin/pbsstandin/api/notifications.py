"""/config/notifications (src/api2/config/notifications)."""

from __future__ import annotations

from pvestandin import notification_matchers, notification_targets

from ..notifications import BACKUP_SERVER
from ..table import endpoint

_PATH = "/config/notifications"

notification_targets.declare(endpoint, _PATH, BACKUP_SERVER)
notification_matchers.declare(endpoint, f"{_PATH}/matchers", BACKUP_SERVER)
