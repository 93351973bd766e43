# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the module C(bmc)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..core import variables
from ..core.findings import Invalid
from ..core.parsers import read_mac
from ..definitions.option import option


def _read_optional_mac(text: str) -> str:
    return text and read_mac(text)


@dataclass(frozen=True, kw_only=True)
class BmcSettings:
    """What is the same in all calls for a machine."""

    address: str = option(origin="pve_install_bmc_address")
    """Host name or IP address of the BMC, optionally with a port."""
    protocol: Literal["redfish", "ipmi"] = option("redfish", origin="pve_install_bmc_protocol", added="0.4.0")
    """Protocol of the BMC. The default port is 443 for V(redfish), and UDP 623 for V(ipmi).

    V(ipmi) refuses O(media) and O(boot=http), has nothing to O(eject), and cannot show O(mac). It compares O(serial) with the
    numbers of product and board in the FRU data."""
    username: str = option(origin="pve_install_bmc_username")
    """User name. The account needs permission to change power and virtual media."""
    password: str = option(no_log=True, origin="pve_install_bmc_password")
    """Password."""
    validate_certs: bool = option(True, variable="pve_install_bmc_validate_certs")
    """Whether to validate the certificate of the BMC."""
    ca_path: str | None = option(None, type="path", variable="pve_install_bmc_ca_path")
    """File on the controller with the CA certificates to trust for the BMC, instead of those of the system."""
    boot_mode: Literal["uefi", "bios"] | None = option(None, origin="pve_install_bmc_boot_mode", added="0.4.0")
    """Firmware mode for O(boot), and ignored without it. Some machines keep it for later boots.

    By default, Redfish leaves the mode as it is. IPMI cannot do that, and asks for V(uefi)."""


@dataclass(frozen=True, kw_only=True)
class BmcOrder:
    """Which machine is meant, and what is to happen to it."""

    serial: str | None = option(None, origin="pve_install_serial")
    """Expected serial number, or Dell service tag, of the machine. The module fails without changing anything if it differs.

    Required if the BMC manages several machines."""
    mac: str | None = option(None, read=_read_optional_mac, origin="pve_install_mac", added="0.4.0")
    """MAC address of one of the machine's NICs, for RV(identified)."""
    require_identity: bool = option(False, added="0.4.0")
    """Fail without changing anything unless the machine is off or RV(identified)."""
    wait_for: Literal["on", "off"] | None = None
    """Wait until the machine is on or off before any other step, for example for an installer that turns it off at the end.
    Ignored in check mode."""
    power: Literal["on", "off"] | None = None
    """Power state. V(off) does not shut down the operating system."""
    reset: bool = option(False, added="0.3.0")
    """Restart the machine as the last step, without shutting down the operating system. This is always a change."""
    # such a URL may hold a secret
    media: str | None = option(None, no_log=True)
    """URL of an ISO image for the virtual CD drive. The BMC has to reach it. Any other image is ejected. The module waits until
    the drive has the image."""
    eject: bool = False
    """Whether to eject the image."""
    boot: Literal["cd", "disk", "pxe", "http"] | None = None
    """Device for the next boot only. V(http) is UEFI HTTP boot.

    iDRAC 8, iDRAC 9 before firmware 6.0, and iDRAC 10 get V(cd) through an action of Dell. The module does not read that setting
    back, so it always reports a change. It waits for running jobs of the iDRAC regardless of O(timeout)."""
    boot_url: str | None = option(None, no_log=True)
    """URL for O(boot=http). Without it, the machine asks the DHCP server. Few BMCs take a URL."""
    timeout: int = 300
    """Total time limit for all steps in seconds."""


@dataclass(frozen=True, kw_only=True)
class BmcOptions(BmcOrder, BmcSettings):
    def __post_init__(self) -> None:
        if self.boot == "http" and self.boot_mode == "bios":
            raise Invalid("HTTP boot needs uefi, found bios", path=variables.name("boot_mode"))
