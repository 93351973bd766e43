# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The datacenter option C(token-policy) (assert_token_policy in PVE/AccessControl.pm). It only judges values that change."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass

from ..api.connection import Api
from ..core.findings import Finding
from ..definitions import unknown
from ..definitions.changes import Change
from ..definitions.kinds import properties, read_bool, within
from ..definitions.resource import Field, Variant

SINCE = (9, 2, 31)
_SWITCHES = (
    "require-expiry",
    "default-to-max-lifetime",
    "disallow-expiry-extension",
    "allow-extension-on-regenerate",
    "require-privilege-separation",
)
KIND = properties("token policy", {"max-lifetime": within(1, 2**53), **dict.fromkeys(_SWITCHES, read_bool)})
_HINT = "To change the policy, run playbooks/datacenter.yml first"


@dataclass(frozen=True)
class Policy:
    max_lifetime: int = 0
    require_expiry: bool = False
    default_to_max_lifetime: bool = False
    disallow_expiry_extension: bool = False
    allow_extension_on_regenerate: bool = False
    require_privilege_separation: bool = False

    @classmethod
    def read(cls, api: Api) -> Policy:
        stored = api.get("/cluster/options").get("token-policy") if api.client.version >= SINCE else None
        if not stored:
            return cls()
        known, _others = unknown.read(Field("token-policy", "Limits for API tokens.", KIND), Variant(), stored)
        return cls(**(known or {}))

    @property
    def needs_expiry(self) -> bool:
        return bool(self.require_expiry or self.max_lifetime)

    @property
    def keeps_expiry(self) -> bool:
        """Whether a token cannot lose its expiration date."""
        return self.needs_expiry or self.disallow_expiry_extension

    def findings(self, change: Change) -> Iterator[Finding]:
        if self.require_privilege_separation and change.to_set.get("privsep") is False:
            yield change.finding("privsep", "the token policy requires privilege separation", _HINT)
        if problem := self._of_expiry(change):
            yield change.finding("expire", f"the token policy {problem}", _HINT)

    def _of_expiry(self, change: Change) -> str | None:
        if "expire" not in {*change.to_set, *change.to_unset}:
            filled_in = self.max_lifetime and self.default_to_max_lifetime
            if change.action != "create" or filled_in:
                return None
        wanted = change.to_set.get("expire") or 0
        before = change.present.values.get("expire", 0) if change.present else 0
        if self.needs_expiry and not wanted:
            return "requires an expiration date"
        if self.max_lifetime and wanted > time.time() + self.max_lifetime:
            return f"allows at most {self.max_lifetime} seconds from now"
        renewed = self.allow_extension_on_regenerate and "regenerate" in change.to_set
        if self.disallow_expiry_extension and before and (not wanted or wanted > before) and not renewed:
            return "does not allow a later expiration date"
        return None
