# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  state:
    description:
      - V(merged) creates missing items and changes the given settings. Other settings are kept. If a dict
        replaces one that has further keys, the module warns.
      - V(replaced) also resets omitted settings of listed items, except secrets and values that Proxmox generated.
      - V(overridden) also removes items that are not listed, except built-in ones.
      - V(deleted) removes the listed items.
      - V(gathered) changes nothing and returns the existing items, or only the listed ones, in the format of the options.
      - What a newer release of Proxmox has added to an item is kept. V(overridden) does not remove such an item, and V(gathered)
        leaves it out with a warning.
    type: str
    choices: [merged, replaced, overridden, deleted, gathered]
    default: merged
attributes:
  check_mode:
    description: Predicts the changes without making them.
    support: full
    details:
      - If Proxmox is not installed yet, the prediction starts from the defaults of a new installation.
  diff_mode:
    description: Shows the changed items before and after, without secrets.
    support: full
"""
