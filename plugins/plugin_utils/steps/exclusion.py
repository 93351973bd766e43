# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells the modules which guests the inventory leaves to another tool. See module_utils/resources/exclusion.py."""

from __future__ import annotations

from ...module_utils.catalog.batch import EXCLUDED
from ...module_utils.definitions.kinds import split_list
from ...module_utils.resources.exclusion import POOLS, TAGS
from .context import Data, Host


def options(host: Host) -> dict[str, list[str]]:
    """Return the tags and pools, or nothing if the inventory excludes no guests."""
    tags = split_list(host.values.get(TAGS) or [])
    pools = split_list(host.values.get(POOLS) or [])
    return {"tags": tags, "pools": pools} if tags or pools else {}


def added(host: Host, config: Data) -> Data:
    """Return the option C(config) of the module C(resources) with the excluded guests."""
    excluded = options(host)
    return {**config, EXCLUDED: excluded} if excluded else config
