# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values of single variables that their type does not restrict enough: host settings, URLs, timeouts."""

from __future__ import annotations

import os
import re
import zoneinfo
from collections.abc import Iterator

from ....module_utils.core import identifiers
from ....module_utils.core.errors import InputError
from ....module_utils.core.findings import Finding, did_you_mean
from ....module_utils.network.interfaces.checks import MTU
from ....module_utils.node import boot, kernel_pin, kernel_settings, settings, time_zones
from ...common.ip import address
from ...report.checks import problem as query_problem
from ..inventory import Host, Inventory

_URL = re.compile(r"[a-z][a-z0-9+.-]*:/\S+")
# deb-version(7); apt takes NAME=VERSION, NAME/RELEASE and NAME:ARCHITECTURE
_PACKAGE = re.compile(r"[a-z0-9][a-z0-9+.-]+(:[a-z0-9]+)?([=/]\S+)?")
# As ansible.builtin.get_url takes it: a digest, or a secure URL of one
_CHECKSUM = re.compile(r"sha(256|384|512):([0-9a-fA-F]{64,128}|(https|file):/\S+)")
# Keyrings of Proxmox: the roles know their checksums
_KEYRING = re.compile(r"\S+/(proxmox-archive-keyring-trixie|proxmox-release-bookworm)\.gpg")
_CHECK = re.compile(r"[A-Z][A-Z0-9_]+")
_SYSCTL = re.compile(r"-?[A-Za-z0-9_*][A-Za-z0-9_./*:-]*")
# lae.proxmox has the values ipmi and none
_WATCHDOG = re.compile(rf"(?!(ipmi|none)$){kernel_settings.MODULE.pattern}")

# Form of each value, or of each item of a list
_FORMS: tuple[tuple[str, re.Pattern[str], str], ...] = (
    ("pve_host_timezone", time_zones.ZONE, "a time zone such as Europe/Vienna"),
    ("pve_host_watchdog", _WATCHDOG, "the name of a kernel module such as ipmi_watchdog"),
    ("pve_host_modules", kernel_settings.MODULE, "the name of a kernel module"),
    ("pve_host_module_blacklist", kernel_settings.MODULE, "the name of a kernel module"),
    (
        "pve_host_ntp_servers",
        kernel_settings.ONE_LINE,
        "an address or a host name, optionally followed by chrony options",
    ),
    ("pve_host_iscsi_initiator", settings.INITIATOR_NAME, "a name such as iqn.2026-01.org.example:pve1"),
    ("pve_host_multipath_wwids", settings.WWID, "a WWID such as 3600144f028f88a0000005037a95d0001"),
    ("pve_host_packages", _PACKAGE, "a Debian package name"),
    ("pve_host_repository_url", _URL, "a URL"),
    ("pve_host_keyring_url", _URL, "a URL"),
    ("pve_host_keyring_checksum", _CHECKSUM, "a checksum such as sha256:DIGEST"),
    ("pbs_server_repository_url", _URL, "a URL"),
    ("pbs_server_keyring_url", _URL, "a URL"),
    ("pbs_server_keyring_checksum", _CHECKSUM, "a checksum such as sha256:DIGEST"),
    ("pve_ceph_repository_url", _URL, "a URL"),
    ("pve_ceph_health_accept", _CHECK, "a health check such as OSDMAP_FLAGS"),
    ("pve_power_ceph_accept", _CHECK, "a health check such as OSD_DOWN"),
    ("pve_host_kernel", kernel_pin.VERSION, kernel_pin.MEANING),
    ("pbs_server_kernel", kernel_pin.VERSION, kernel_pin.MEANING),
    ("pbs_server_timezone", time_zones.ZONE, "a time zone such as Europe/Vienna"),
    (
        "pbs_server_ntp_servers",
        kernel_settings.ONE_LINE,
        "an address or a host name, optionally followed by chrony options",
    ),
    ("pbs_server_subscription_key", identifiers.SERVER_SUBSCRIPTION, identifiers.SERVER_SUBSCRIPTION_MEANING),
    ("pve_host_subscription_key", identifiers.SUBSCRIPTION, identifiers.SUBSCRIPTION_MEANING),
)
# vm.swappiness: Documentation/admin-guide/sysctl/vm.rst. Times: seconds
_RANGES: tuple[tuple[str, int, int | None], ...] = (
    ("pve_read_timeout", 1, None),
    ("pve_power_timeout", 1, None),
    ("pve_host_swappiness", 0, 200),
    ("pve_host_reboot_timeout", 1, None),
    ("pve_cluster_timeout", 1, None),
    ("pve_network_confirm_timeout", 1, None),
    ("pve_ceph_timeout", 1, None),
    ("pve_ceph_osds_timeout", 1, None),
    ("pve_ceph_drain_timeout", 1, None),
    ("pve_ceph_health_timeout", 1, None),
)


def _roles(inventory: Inventory) -> list[tuple[Host, str]]:
    """Each host with the role that has its settings."""
    return [*((host, "pve_host") for host in inventory), *((host, "pbs_server") for host in inventory.servers.values())]


def forms(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for variable, form, expected in _FORMS:
            value, place = host.get(variable), host.place(variable)
            if variable == "pve_power_ceph_accept" and value == host.get("pve_ceph_health_accept"):
                # its default, whose faults are told once
                continue
            several = isinstance(value, list)
            for index, one in enumerate(value) if several else [(0, value)]:
                if one is not None and not form.fullmatch(str(one).strip()):
                    yield (place.item(index) if several else place).wrong(expected, one)


def keyrings(inventory: Inventory) -> Iterator[Finding]:
    """The key decides which packages are trusted, so a checksum protects it on its way from the mirror."""
    for host in inventory.all():
        for role in ("pve_host", "pbs_server"):
            url, checksum = host.get(f"{role}_keyring_url"), f"{role}_keyring_checksum"
            if url and not _KEYRING.fullmatch(url) and not host.get(checksum) and checksum not in host.broken:
                yield host.place(checksum).finding(
                    f"required with {role}_keyring_url, or anyone on the network path could replace the key",
                    "Set it to a checksum such as sha256:DIGEST",
                )


def ranges(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for variable, least, most in _RANGES:
            value = host.get(variable)
            if value is not None and not least <= value <= (value if most is None else most):
                expected = f"{least} or more" if most is None else f"{least} to {most}"
                yield host.place(variable).wrong(expected, value)


def zones(inventory: Inventory) -> Iterator[Finding]:
    """A warning only, because the host may know other time zones than the controller."""
    named = {zone for host, role in _roles(inventory) if (zone := host.get(f"{role}_timezone"))}
    # listing all of them opens each of their files
    if all(any(os.path.isfile(f"{folder}/{zone}") for folder in zoneinfo.TZPATH) for zone in named):
        return
    known = zoneinfo.available_timezones()
    for host, role in _roles(inventory) if known else ():
        zone = host.get(f"{role}_timezone")
        if zone and time_zones.ZONE.fullmatch(zone) and zone not in known:
            problem = f"no time zone `{zone}` on the controller{did_you_mean(zone, known)}"
            yield host.place(f"{role}_timezone").finding(problem, warning=True)


def kernel(inventory: Inventory) -> Iterator[Finding]:
    """Kernel command line and module options."""
    for host, role in _roles(inventory):
        variables = (f"{role}_cmdline", f"{role}_cmdline_absent")
        present, absent = ([word for word in host.get(name, []) if word is not None] for name in variables)
        for name, words in zip(variables, (present, absent), strict=True):
            for word in words:
                if not _accepted(word):
                    yield host.place(name).wrong("a single parameter without spaces, quotes, \\, $, ` or #", word)
        if both := [word for word in present if f"-{word}" in boot.KernelParameters((), absent).difference([word])]:
            yield host.place(f"{role}_cmdline").finding(f"also in {role}_cmdline_absent: {' '.join(both)}")
        for name, text in host.get(f"{role}_module_options", {}).items():
            place = host.place(f"{role}_module_options").inside(name)
            if not kernel_settings.MODULE.fullmatch(str(name)):
                yield place.wrong("the name of a kernel module", str(name))
            if not isinstance(text, (str, int)) or not kernel_settings.ONE_LINE.fullmatch(str(text)):
                yield place.wrong("module options in one line such as 'ids=10de:1eb8'", text)


def _accepted(word: str) -> bool:
    try:
        boot.KernelParameters([word]).check()
    except InputError:
        return False
    return True


def sysctl(inventory: Inventory) -> Iterator[Finding]:
    for host, role in _roles(inventory):
        for name, value in host.get(f"{role}_sysctl", {}).items():
            place = host.place(f"{role}_sysctl").inside(name)
            if not _SYSCTL.fullmatch(str(name)):
                yield place.wrong("a kernel setting such as net.ipv4.ip_forward", str(name))
            if isinstance(value, (list, dict)) or value is None or "\n" in str(value).strip():
                yield place.wrong("a number or one line of text", value)


def zfs(inventory: Inventory) -> Iterator[Finding]:
    """ZFS ignores a maximum that is not above the minimum."""
    for host, role in _roles(inventory):
        sizes = {}
        for name in (f"{role}_zfs_arc_min", f"{role}_zfs_arc_max"):
            if (size := host.get(name)) is None:
                continue
            try:
                sizes[name] = kernel_settings.number_of_bytes(name, size)
            except InputError:
                yield host.place(name).wrong("a number of bytes or a size such as 8G", size)
        if len(sizes) == 2 and 0 < sizes[f"{role}_zfs_arc_max"] <= sizes[f"{role}_zfs_arc_min"]:
            place = host.place(f"{role}_zfs_arc_max")
            yield place.wrong(f"more than {role}_zfs_arc_min", host.get(f"{role}_zfs_arc_max"))


def pings(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for place, ping in host.items("pve_network_confirm_pings"):
            if address(ping["address"]) is None:
                yield place.inside("address").wrong("an IP address", ping["address"])
            if ping.get("mtu") is not None and ping["mtu"] not in MTU:
                yield place.inside("mtu").wrong(f"{MTU.start} to {MTU.stop - 1}", ping["mtu"])


def checks(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        for place, check in host.items("pve_verify_checks"):
            if problem := query_problem(check["query"]):
                yield place.inside("query").finding(problem)


RULES = (forms, keyrings, ranges, zones, kernel, sysctl, zfs, pings, checks)
