# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings of a machine that a user can set. C(settings.py) applies and gathers them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Literal

from ..core import identifiers
from ..core.findings import expected
from ..core.parsers import matching, read_bytes
from ..definitions.option import option, options_of

LATEST = "latest"
KERNEL = re.compile(rf"\d+\.\d+\.\d+-\d+(?:-bpo\d+)?-pve|{LATEST}")
ZONE = re.compile(r"[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*")
_MODULE = r"[A-Za-z0-9_-]+"

read_time_zone = matching(ZONE, "a time zone such as Europe/Vienna")
_read_fqdn = matching(rf"{identifiers.NODE.pattern}(?:\.[\w-]+)*\.?", "a host name such as pve1.example.org")
_read_server = matching(r"[\w:][^\n/]*", "an address or a host name, optionally followed by chrony options")
_read_kernel = matching(KERNEL, f"a kernel such as 6.17.13-2-pve, or {LATEST}")
# It needs no quoting in the files of any boot loader
_read_parameter = matching(r"[^\s\"'\\$`#]+", "a single parameter without spaces, quotes, \\, $, ` or #")
_read_module = matching(_MODULE, "the name of a kernel module")
# lae.proxmox has the values ipmi and none
_read_watchdog = matching(rf"(?!(ipmi|none)$){_MODULE}", "the name of a kernel module such as ipmi_watchdog")
# RFC 7143, 4.2.7
_read_initiator = matching(
    r"iqn\.\d{4}-\d{2}\.[a-z0-9.-]+(:[a-z0-9.:-]+)?|eui\.[0-9A-F]{16}|naa\.([0-9A-F]{16}){1,2}",
    "a name such as iqn.2026-01.org.example:pve1",
)
_read_wwid = matching(r"[A-Za-z0-9][\w.:+-]*", "a WWID such as 3600144f028f88a0000005037a95d0001")


def _read_module_options(name: str, text: object) -> str:
    if not re.fullmatch(_MODULE, name):
        raise expected("the name of a kernel module", name)
    if not isinstance(text, (str, int)) or not re.fullmatch(r"\S[^\n]*", str(text)):
        raise expected("module options in one line such as 'ids=10de:1eb8'", text)
    return str(text)


def _read_sysctl(name: str, value: object) -> object:
    if not re.fullmatch(r"\w+(?:[./][^\s./=]+)+", name):
        raise expected("a kernel setting such as net.ipv4.ip_forward", name)
    if isinstance(value, (list, dict)) or value is None or "\n" in str(value).strip():
        raise expected("a number or one line of text", value)
    return value


def _read_size(text: str) -> str:
    read_bytes(text)
    return text


def _of_both(name: str) -> str:
    return f"pve_host_{name} pbs_server_{name}"


@dataclass(frozen=True, kw_only=True)
class HostOptions:
    fqdn: str | None = option(None, read=_read_fqdn)
    """Host name, with the domain if there is one. The part before the first dot is the name of the Proxmox VE node.

    C(/etc/hosts) maps it to O(config.address) instead of a loopback or former address, and cloud-init no longer changes it."""
    address: str | None = option(None, read=matching(identifiers.HOST, "an IP address"))
    """IP address of the node, required for O(config.fqdn)."""
    timezone: str | None = option(None, read=read_time_zone, variable=_of_both("timezone"))
    """Time zone, such as V(Europe/Vienna) or V(UTC)."""
    ntp_servers: list[str] | None = option(None, read=_read_server, variable=_of_both("ntp_servers"))
    """Time servers for chrony, as addresses or host names. Options of chrony can follow (V(ntp.example.org iburst nts)), and
    C(pool) can precede.

    They replace the servers and pools in C(/etc/chrony/chrony.conf). An empty list changes nothing."""
    kernel: str | None = option(None, read=_read_kernel, variable=_of_both("kernel"), added="0.3.0")
    """The kernel to boot, such as V(6.17.13-2-pve), even if there are newer ones. V(latest) removes the pin."""
    cmdline: list[str] | None = option(None, read=_read_parameter, variable=_of_both("cmdline"))
    """Kernel parameters to set, such as V(intel_iommu=on). Other parameters are kept.

    They replace all parameters of the same name, so that V(iommu=pt) replaces C(iommu=soft). List all values of a parameter
    that occurs several times, such as C(console)."""
    cmdline_absent: list[str] | None = option(None, read=_read_parameter, variable=_of_both("cmdline_absent"))
    """Kernel parameters to remove, with or without a value."""
    modules: list[str] | None = option(None, read=_read_module, variable="pve_host_modules")
    """Kernel modules to load now and at every boot."""
    module_options: dict[str, str] | None = option(
        None, read_entry=_read_module_options, variable="pve_host_module_options"
    )
    """Options by kernel module, each as one line of modprobe.d(5). A change updates the initramfs."""
    module_blacklist: list[str] | None = option(None, read=_read_module, variable="pve_host_module_blacklist")
    """Kernel modules that are not loaded automatically. A change updates the initramfs."""
    sysctl: dict[str, object] | None = option(None, read_entry=_read_sysctl, variable=_of_both("sysctl"))
    """Kernel settings by name. They override all other files."""
    swappiness: int | None = option(None, least=0, most=200, variable="pve_host_swappiness")
    """Value of C(vm.swappiness)."""
    swap: Literal["keep", "off"] | None = option(None, variable="pve_host_swap")
    """V(off) disables swap permanently by masking C(swap.target). V(keep) changes nothing."""
    zfs_arc_max: str | None = option(None, read=_read_size, variable=_of_both("zfs_arc_max"))
    """Maximum size of the ZFS cache in bytes, or with a unit as in V(8G). V(0) is the default of ZFS, which ignores a maximum
    that is not above the minimum."""
    zfs_arc_min: str | None = option(None, read=_read_size, variable="pve_host_zfs_arc_min")
    """Minimum size of the ZFS cache, such as V(1G). V(0) is the default of ZFS, 1/32 of the memory."""
    watchdog: str | None = option(None, read=_read_watchdog, variable="pve_host_watchdog")
    """Kernel module of the watchdog for HA, such as V(ipmi_watchdog) or V(iTCO_wdt). The default of Proxmox VE is V(softdog).

    A change requires a reboot, because an active watchdog must not be stopped."""
    unattended_upgrades: Literal["absent", "security"] | None = option(None, variable="pve_host_unattended_upgrades")
    """V(security) installs Debian's security updates automatically, but no Proxmox packages, and never reboots.

    V(absent) removes this policy. The role also removes the package C(unattended-upgrades)."""
    iscsi_initiator: str | None = option(None, read=_read_initiator, variable="pve_host_iscsi_initiator")
    """iSCSI initiator name, such as V(iqn.2026-01.org.example:pve1). It has to be unique, and the SAN has to allow it. Without
    one, the machine keeps the name that Debian has generated.

    A change requires a reboot if the machine is connected to a SAN."""
    multipath_wwids: list[str] | None = option(None, read=_read_wwid, variable="pve_host_multipath_wwids")
    """WWIDs of the LUNs that the machine reaches through several paths. They are added to C(/etc/multipath/wwids).

    Other WWIDs in this file are kept. To remove one, run C(multipath -w WWID)."""


@dataclass(frozen=True, kw_only=True)
class SettingsOptions:
    config: HostOptions = option(required_together=[("fqdn", "address")])
    """The settings. V(null) is the same as not set."""


def map_variables(role: str) -> dict[str, str]:
    """Return the variables that a role has for these settings, by option."""
    declared = options_of(HostOptions)
    return {name: f"{role}_{name}" for name in declared if f"{role}_{name}" in declared[name].variables}


@dataclass(frozen=True, kw_only=True)
class SubscriptionOptions:
    key: str = option(no_log=True, origin="pve_host_subscription_key pbs_server_subscription_key")
    """Subscription key, such as C(pve2c-0123456789) for a node or C(pbsc-0123456789) for a backup server."""
