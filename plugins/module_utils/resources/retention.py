# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a new retention prunes backups that the old one kept."""

from __future__ import annotations

from collections.abc import Mapping

from ..definitions.changes import Change

NOTE = (
    "O(config[].prune_backups) is set as a whole. With O(state=merged), the module refuses to drop a C(keep_) key that no earlier"
    " run has listed, unless it is set to V(0). With O(api_host), there is no record of earlier runs."
)


def keeps_fewer(old: Mapping[str, int], new: Mapping[str, int]) -> bool:
    """Of the keep options that are set. Without any, all backups stay."""
    return bool(new) and (not old or any(new.get(name, 0) < count for name, count in old.items()))


def is_shortened(change: Change) -> bool:
    """Of C(prune_backups) of an existing storage or backup job."""
    if change.present is None:
        return False
    old, new = change.present.values.get("prune_backups"), change.to_set.get("prune-backups")
    return keeps_fewer(_counts(old), _counts(new))


def _counts(retention: object) -> dict[str, int]:
    if not isinstance(retention, Mapping) or retention.get("keep_all"):
        return {}
    return {name: count for name, count in retention.items() if count}
