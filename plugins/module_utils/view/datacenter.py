# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The name of a cluster, and the options of its datacenter."""

from __future__ import annotations

from collections.abc import Mapping

from ..guest_config.values import get_text, split_keys
from .answers import Answers, Row


class Datacenter:
    def __init__(self, answers: Answers) -> None:
        self._answers = answers

    @property
    def name(self) -> str:
        """That of the cluster, or of a node without one."""
        for row in self._answers.read_rows("/cluster/status"):
            if row["type"] == "cluster":
                return get_text(row, "name")
        return self._answers.machine.hostname

    @property
    def options(self) -> Row:
        return self._answers.read_row("/cluster/options")

    def read_option(self, name: str) -> Row:
        """Return the keys of a datacenter option, such as V(crs)."""
        option = self.options.get(name)
        if isinstance(option, Mapping):
            return option
        return split_keys(str(option or ""))
