# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keys C(address6) and C(gateway6) of an entry of C(pve_guests)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils.core.findings import Invalid, expected
from ..common import ip


def addressing(values: Mapping[str, Any], networks: Mapping[str, Any]) -> dict[str, str | None]:
    """C(ip6) and C(gw6). Prefix and gateway default to those of the network that contains the address. Raises C(Invalid)."""
    if "address6" not in values:
        return {}
    text = str(values["address6"] or "").strip().lower()
    if text in ("", "auto", "dhcp"):
        return {"ip6": text or None}
    address = ip.address(text.partition("/")[0])
    known = (one for one in networks.values() if isinstance(one, Mapping) and address is not None)
    home = next((one for one in known if address in (ip.network(one.get("cidr")) or ())), {})
    if home and "/" not in text:
        text += f"/{str(home['cidr']).rpartition('/')[2]}"
    net = ip.network(text)
    if net is None or net.version != 6:
        raise expected("an IPv6 address with its prefix, auto or dhcp", values["address6"]).inside("address6")
    if why := ip.reserved(net.ip, net):
        raise Invalid(f"{net.ip} is {why} of {net.cidr}", path="address6")
    gateway = values.get("gateway6", home.get("gateway"))
    if not gateway:
        return {"ip6": text, **({"gw6": None} if "gateway6" in values else {})}
    via = ip.address(gateway)
    if via is None or via.version != 6:
        raise expected("an IPv6 address", gateway).inside("gateway6")
    return {"ip6": text, "gw6": str(gateway)}
