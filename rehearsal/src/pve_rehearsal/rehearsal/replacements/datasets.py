# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ZFS datasets of nodes and backup servers."""

from __future__ import annotations

from collections.abc import Container

from pve_rehearsal.rehearsal.replacements.draft import Draft, Item


def keep_datasets(draft: Draft, variable: str, pools: Container[str]) -> None:
    """Leave out the datasets outside the pools that the twin has, and the consent to remove them."""

    def without_pool(dataset: Item) -> tuple[None, str] | None:
        if str(dataset["name"]).partition("/")[0] in pools:
            return None
        return None, f"{dataset['name']} is left out, because the twin lacks its pool"

    draft.edit(variable, without_pool)
    names = {one["name"] for one in draft.items(variable)}
    draft.edit(f"{variable}_remove", lambda name: None if name in names else (None, ""))
