# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values of single variables that their type does not restrict enough: host settings, URLs, timeouts."""

from __future__ import annotations

import os
import re
import zoneinfo
from collections.abc import Callable, Iterator

from ....module_utils.core import identifiers
from ....module_utils.core.findings import Finding, Invalid, did_you_mean
from ....module_utils.core.parsers import read_bytes
from ....module_utils.host import boot
from ....module_utils.host.options import read_time_zone
from ....module_utils.network.interfaces.checks import MTU
from ...common.ip import address
from ...health.report.checks import problem as query_problem
from ...inventory.inventory import Host, Inventory

_URL = re.compile(r"[a-z][a-z0-9+.-]*:/\S+")
# deb-version(7); apt takes NAME=VERSION, NAME/RELEASE and NAME:ARCHITECTURE
_PACKAGE = re.compile(r"[a-z0-9][a-z0-9+.-]+(:[a-z0-9]+)?([=/]\S+)?")
# As ansible.builtin.get_url takes it: a digest, or a secure URL of one
_CHECKSUM = re.compile(r"sha(256|384|512):([0-9a-fA-F]{64,128}|(https|file):/\S+)")
# Keyrings of Proxmox: the roles know their checksums
_KEYRING = re.compile(r"\S+/(proxmox-archive-keyring-trixie|proxmox-release-bookworm)\.gpg")
_CHECK = re.compile(r"[A-Z][A-Z0-9_]+")

# Form of each value, or of each item of a list
_FORMS: tuple[tuple[str, re.Pattern[str], str], ...] = (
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
    ("pbs_server_subscription_key", identifiers.SERVER_SUBSCRIPTION, identifiers.SERVER_SUBSCRIPTION_MEANING),
    ("pve_host_subscription_key", identifiers.SUBSCRIPTION, identifiers.SUBSCRIPTION_MEANING),
)
# Seconds
_RANGES: tuple[tuple[str, int, int | None], ...] = (
    ("pve_read_timeout", 1, None),
    ("pve_power_timeout", 1, None),
    ("pve_host_reboot_timeout", 1, None),
    ("pve_cluster_timeout", 1, None),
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
        if zone and zone not in known and _is_valid(read_time_zone, zone):
            problem = f"no time zone `{zone}` on the controller{did_you_mean(zone, known)}"
            yield host.place(f"{role}_timezone").finding(problem, warning=True)


def _is_valid(read: Callable[[str], object], value: str) -> bool:
    try:
        read(value)
    except Invalid:
        return False
    return True


def kernel(inventory: Inventory) -> Iterator[Finding]:
    for host, role in _roles(inventory):
        present, absent = (list(filter(None, host.get(f"{role}_{name}", []))) for name in ("cmdline", "cmdline_absent"))
        if both := boot.KernelParameters(present, absent).list_contradictions():
            yield host.place(f"{role}_cmdline").finding(f"also in {role}_cmdline_absent: {' '.join(both)}")


def zfs(inventory: Inventory) -> Iterator[Finding]:
    """ZFS ignores a maximum that is not above the minimum."""
    for host in inventory:
        least, most = host.get("pve_host_zfs_arc_min"), host.get("pve_host_zfs_arc_max")
        if _is_valid(read_bytes, least) and _is_valid(read_bytes, most) and 0 < read_bytes(most) <= read_bytes(least):
            yield host.place("pve_host_zfs_arc_max").wrong("more than pve_host_zfs_arc_min", most)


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


RULES = (forms, keyrings, ranges, zones, kernel, zfs, pings, checks)
