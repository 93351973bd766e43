# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(subscription)."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import closing
from typing import TYPE_CHECKING, Any

from ..core import identifiers
from ..core.errors import ApiError, ConnectionLost, InputError, NotInstalled
from .client import Client

if TYPE_CHECKING:
    from ..core.options import Options

ARGUMENTS: dict[str, Any] = {"key": {"type": "str", "required": True, "no_log": True}}
SHOWN = ("status", "message", "level", "nextduedate", "productname")


def converge(module: Options, connect: Callable[[Any], Client] = Client.from_module) -> dict[str, Any]:
    with closing(connect(module)) as client:
        return _converge(module, client)


def _converge(module: Options, client: Client) -> dict[str, Any]:
    key = module.params["key"].strip()
    if not identifiers.SUBSCRIPTION.fullmatch(key):
        raise InputError(f"key: expected {identifiers.SUBSCRIPTION_MEANING}.")
    if not client.installed:
        if not module.check_mode:
            raise NotInstalled("Proxmox VE is not installed on this machine.", hint="Install it first (role pve_host).")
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
        error.hint = (
            "The node validates the key online. Check its internet access, or http_proxy in the datacenter options."
        )
        if not isinstance(error, ConnectionLost) or client.get(path).get("key") != key:
            raise
    return _with_warning(module, _result(before, client.get(path), True))


def _result(before: dict[str, Any], after: dict[str, Any], changed: bool) -> dict[str, Any]:
    shown = [{name: one[name] for name in SHOWN if one.get(name)} for one in (before, after)]
    return {"changed": changed, "subscription": shown[1], "diff": {"before": shown[0], "after": shown[1]}}


def _with_warning(module: Options, result: dict[str, Any]) -> dict[str, Any]:
    found = result["subscription"]
    if found.get("status") != "active":
        module.warn(
            f"The subscription is not active ({found.get('status')}): {found.get('message', 'no reason given')}"
        )
    return result
