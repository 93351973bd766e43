# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The file with the settings of the watch."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ..cluster.membership import parse_json
from ..core.formats import Format
from ..machine.machine import Machine
from .options import WATCH_CONFIG

_FORMAT = Format()


def read_settings(machine: Machine) -> dict[str, Any]:
    """Return nothing for a file that is missing or damaged. Raise C(NewerFormat) for that of a later release."""
    stored = parse_json(machine.read(WATCH_CONFIG))
    return _FORMAT.migrate(stored, WATCH_CONFIG) if stored else {}


def render_settings(machine: Machine, settings: Mapping[str, Any]) -> str:
    """Return the new text of the file. Raise C(NewerFormat) if it would replace that of a later release."""
    _FORMAT.require_known(parse_json(machine.read(WATCH_CONFIG)), WATCH_CONFIG)
    return json.dumps(_FORMAT.stamp(settings), indent=2, sort_keys=True) + "\n"
