# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The arguments of a module whose C(config) has the options of several resource modules."""

from __future__ import annotations

from collections.abc import Container
from typing import Any

from ..core.secrecy.masking import Module, secrets
from . import batch


class BatchModule(Module):
    """Remembers what the user wrote, by module."""

    # The modules whose options are masked. A run imports only those that it names.
    used: Container[str] = batch.DEFINITIONS

    def prepare(self) -> None:
        self.used = ()
        super().prepare()
        self.params["config"], self.given = batch.written(self.params.get("config"))
        self.used = self.params["config"] if isinstance(self.params["config"], dict) else batch.DEFINITIONS
        self.no_log_values.update(secrets(self.masked_spec, self.params))

    @property
    def masked_spec(self) -> dict[str, Any]:
        return {**self.argument_spec, "config": batch.spec(self.used), "tracking": batch.MASKED_TRACKING}
