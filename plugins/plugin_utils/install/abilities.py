# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the installer of an image can do. Source: debian/changelog of pve-installer (9.2.13)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.findings import Finding, dotted
from .images import Product
from .iso import Contents
from .options import VARIABLE, section

Version = tuple[int, ...]
DHCP_VLAN = "pve_install_dhcp_vlan"
_NEWER = "use a newer image"


@dataclass(frozen=True)
class Ability:
    """C(installer): the first version that has it. C(releases): by product, the first one whose first image has it."""

    installer: Version
    releases: Mapping[str, Version]

    def of(self, image: Contents | None, product: Product) -> bool | None:
        """None if the image does not tell. A later image of a release may have a newer installer."""
        if image is None or not (image.installer or image.release):
            return None
        if image.installer:
            return image.installer >= self.installer
        first = self.releases[product.name]
        if image.release >= first:
            return True
        return None if image.is_rebuilt and image.release[0] == first[0] else False


_OF_9_3 = {"pve": (9, 3), "pbs": (4, 3)}
# Earlier ones of 9.2 accept the key, but do not activate it
SUBSCRIPTION = Ability((9, 2, 3), {"pve": (9, 2), "pbs": (4, 3)})
BOND_AND_VLAN = IPV6_URL = INFINIBAND = Ability((9, 2, 9), _OF_9_3)
BTRFS_RAID = Ability((9, 2, 10), _OF_9_3)
_OPTIONS = {
    ("global", "subscription-key"): SUBSCRIPTION,
    ("network", "bond"): BOND_AND_VLAN,
    ("network", "vlan"): BOND_AND_VLAN,
}


def problems(image: Contents, product: Product, given: Mapping[str, Any]) -> Iterator[Finding]:
    """What the variables of a host ask for, and the installer certainly lacks."""
    options = given.get(VARIABLE) or {}
    version = f" {dotted(image.installer)}" if image.installer else ""
    installer = f"the installer{version} of {product.title} {dotted(image.release)}".strip()
    for (part, option), ability in _OPTIONS.items():
        if option in section(options, part) and ability.of(image, product) is False:
            yield Finding(f"{VARIABLE}.{part}.{option}", f"{installer} does not know it", f"Remove it, or {_NEWER}")
    if given.get(DHCP_VLAN) and BOND_AND_VLAN.of(image, product) is False:
        yield Finding(DHCP_VLAN, f"{installer} needs an untagged network", f"Remove it, or {_NEWER}")
    if _is_btrfs_raid(given) and BTRFS_RAID.of(image, product) is False:
        problem = f"with btrfs on several disks, {installer} cannot report the SSH host key"
        yield Finding("pve_install_filesystem", problem, f"Use zfs or one disk, or {_NEWER}")


def _is_btrfs_raid(given: Mapping[str, Any]) -> bool:
    level = str(section(section(given.get(VARIABLE), "disk-setup"), "btrfs").get("raid")).lower()
    several = len(given.get("pve_install_disks") or ()) > 1 or level in ("raid1", "raid10")
    return given.get("pve_install_filesystem") == "btrfs" and several


def ipv6_problems(image: Contents | None, product: Product, address: str) -> Iterator[Finding]:
    """C(address): of the controller. An installer that cannot connect to it never says so."""
    if ":" in address and not IPV6_URL.of(image, product):
        problem = f"an installer before {dotted(IPV6_URL.installer)} cannot connect to the IPv6 address {address}"
        yield Finding("pve_install_address", problem, f"Set pve_install_address to a host name, or {_NEWER}")


def silent_causes(image: Contents | None, product: Product) -> Iterator[str]:
    """Why this installer may never ask for its answer, although the machine and its network are in order."""
    is_too_old = image is not None and bool(image.installer) and image.installer < (9, 2)
    if not (INFINIBAND.of(image, product) or is_too_old):
        yield "With an InfiniBand port, the installers 9.2.0 to 9.2.8 never ask: turn the port off, or use a newer image."
