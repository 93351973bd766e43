# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tags by which the maintenance of a node finds its guests again. On a copy, they would keep that node in maintenance."""

from __future__ import annotations

from collections.abc import Iterable

from ...guest_config.guest import HOME_TAG


def select_own_tags(tags: Iterable[str]) -> list[str]:
    return [tag for tag in tags if not tag.startswith(HOME_TAG)]


def select_maintenance_tags(tags: Iterable[str]) -> list[str]:
    return [tag for tag in tags if tag.startswith(HOME_TAG)]
