# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the request of an installer tells about its chances with an answer. Needs only Python's standard library.

Sources: AnswerFetchData in proxmox-installer-types/src/answer.rs, and proxmox-auto-installer/src/utils.rs.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

# The schema of the first installer that knows a bond and a VLAN
_BOND_AND_VLAN = (1, 1)


def printable(text: str) -> str:
    """The run shows what a machine says about itself, and anybody in the network may have sent it."""
    return re.sub(r"[^\w ,.:/+-]", "?", text, flags=re.ASCII)[:500]


def obstacles(request: Mapping[str, Any], offer: Mapping[str, Any]) -> Iterator[str]:
    """Why the installer would stop after it has got the answer of this offer."""
    network = offer["answer"].get("network") or {}
    schema = tuple(map(int, re.findall(r"\d{1,9}", str((request.get("$schema") or {}).get("version")))))
    for option in ("bond", "vlan"):
        if option in network and schema < _BOND_AND_VLAN:
            yield f"pve_install_answer.network.{option}: this installer does not know it. Remove it, or use a newer image"
    nics = {str(one.get("link")): str(one.get("mac")).lower() for one in request.get("network_interfaces") or ()}
    if nics and (missing := _missing_nics(network, nics)):
        present = printable(", ".join(f"{name} {mac}" for name, mac in nics.items()))
        yield f"{missing}. Its NICs are {present}"


def _missing_nics(network: Mapping[str, Any], nics: Mapping[str, str]) -> str | None:
    """The request has only their names and MAC addresses, so other properties cannot be checked."""
    if "bond" in network:
        absent = [mac for mac in network["bond"].get("members", ()) if mac.lower() not in nics.values()]
        return f"pve_install_answer.network.bond.members: the machine has no {', '.join(absent)}" if absent else None
    wanted = network.get("filter") or {}
    known = {"INTERFACE": list(nics), "ID_NET_NAME_MAC": [f"enx{mac.replace(':', '')}" for mac in nics.values()]}
    if not wanted or wanted.keys() - known.keys():
        return None
    if any(fnmatchcase(value, pattern) for key, pattern in wanted.items() for value in known[key]):
        return None
    name = wanted.get("INTERFACE") or f"with the MAC address {wanted['ID_NET_NAME_MAC'].lstrip('*')}"
    return f"the machine has no NIC {name} for the management address. Correct the interfaces, or set pve_install_mac"
