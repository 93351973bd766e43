# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variable that was probably meant by an unknown one."""

from __future__ import annotations

import re
from collections.abc import Iterable
from difflib import get_close_matches

from ...module_utils.core.findings import did_you_mean

# Two swapped letters in a word of four leave 0.75
_SIMILAR = 0.7
# Proxmox keeps the resolver among the settings of the datacenter, where nobody looks for it
_RESOLVER = re.compile(r"pve_((host|node|network|base)_)?(dns|name_?servers?|resolv|search_?domains?)\w*")


def proposal(variable: str, known: Iterable[str]) -> str:
    """Return the words of C(did_you_mean). A common prefix makes unrelated variables look alike, so each word has to fit."""
    if _RESOLVER.fullmatch(variable):
        return " (did you mean `pve_datacenter_node_dns`?)"
    words = variable.lower().replace("-", "_").split("_")[1:]
    return did_you_mean(variable, [name for name in known if all(_fits(word, name) for word in words)])


def _fits(word: str, name: str) -> bool:
    return word in name.replace("_", "") or bool(get_close_matches(word, name.split("_"), 1, _SIMILAR))
