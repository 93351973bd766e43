# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The subscription key of a node or a backup server."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..core import identifiers, variables, wording
from ..core.effects import Declared
from ..core.errors import ApiError, ConnectionLost, InputError
from .client import Client
from .product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

SHOWN = ("status", "message", "level", "nextduedate", "productname")
_KEYS = {
    VIRTUAL_ENVIRONMENT.title: (identifiers.SUBSCRIPTION, identifiers.SUBSCRIPTION_MEANING, "the datacenter options"),
    BACKUP_SERVER.title: (identifiers.SERVER_SUBSCRIPTION, identifiers.SERVER_SUBSCRIPTION_MEANING, "its options"),
}


def set_key(module: RunningModule, client: Client, key: str) -> dict[str, Any]:
    key = key.strip()
    form, meaning, proxy = _KEYS[client.product.title]
    if not form.fullmatch(key):
        raise InputError(f"{variables.name('key')}: expected {meaning}.")
    if not client.installed:
        if not module.check_mode:
            raise client.product.not_installed()
        return _result({"status": "notfound"}, {"status": "new"}, True)
    path = f"/nodes/{client.node}/subscription"
    before = client.get(path)
    if before.get("key") == key:
        return _with_warning(module, _result(before, before, False))
    if module.check_mode:
        return _result(before, {"status": "new"}, True)
    try:
        client.put(path, key=key)
    except (ApiError, ConnectionLost) as error:
        error.hint = f"The node validates the key online. Check its internet access, or http_proxy in {proxy}."
        if not isinstance(error, ConnectionLost) or client.get(path).get("key") != key:
            raise
    return _with_warning(module, _result(before, client.get(path), True))


def _result(before: dict[str, Any], after: dict[str, Any], changed: bool) -> dict[str, Any]:
    shown = [{name: one[name] for name in SHOWN if one.get(name)} for one in (before, after)]
    result = {"changed": changed, "subscription": shown[1], "diff": {"before": shown[0], "after": shown[1]}}
    return Declared(result, wording.whole(result, "the subscription key", action="set")) if changed else result


def _with_warning(module: RunningModule, result: dict[str, Any]) -> dict[str, Any]:
    found = result["subscription"]
    if found.get("status") != "active":
        module.warn(
            f"The subscription is not active ({found.get('status')}): {found.get('message', 'no reason given')}"
        )
    return result
