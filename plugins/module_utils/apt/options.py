# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of C(node_base) and C(packages)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..core.parsers import matching
from ..definitions.option import option

_read_package = matching(r"/.+\.deb|[a-z0-9][a-z0-9+.*?-]+(?::[a-z0-9-]+)?(?:[=/][\w.+:~*-]+)?(?<!-)", "a package name")


@dataclass(frozen=True, kw_only=True)
class BaseOptions:
    proxy: str | None = option(None, variable="pve_base_proxy")
    """URL of APT's proxy for HTTP and HTTPS, such as V(http://proxy.example.org:3128), without a login. An empty text removes
    it. If unset, it stays as it is."""
    proxy_username: str | None = option(None, variable="pve_base_proxy_username")
    """User name for the proxy."""
    proxy_password: str | None = option(None, variable="pve_base_proxy_password", no_log=True)
    """Password for the proxy. With a login, only root can read the file."""
    proxy_exceptions: list[str] = option([], variable="pve_base_proxy_exceptions")
    """Hosts that APT connects to directly, as they stand in the URLs of their repositories."""
    ca_certificates: list[str] | None = option(None, variable="pve_base_ca_certificates")
    """PEM certificates of authorities that the whole machine trusts.

    Those that were added this way and are no longer listed are removed. Others are left alone."""


@dataclass(frozen=True, kw_only=True)
class PackageOptions:
    name: list[str] = option([], read=_read_package)
    """Packages to install, as for C(apt-get install)."""
    update: bool = False
    """Download the package lists even if no package is missing."""
    upgrade: bool = False
    """Upgrade all installed packages before new ones are installed, as with C(apt-get dist-upgrade)."""
    recommends: bool = True
    """Install recommended packages, too."""
    answers: list[str] = option([], read=matching(r"\S+\s+\S+\s+\S.*", "PACKAGE QUESTION TYPE VALUE"))
    """Answers to the questions of new packages, as for C(debconf-set-selections)."""
    reload: list[str] = option([], read=matching(r"\w[\w@:.\\-]*", "a service name"))
    """Services to reload after the installation."""
    record: Literal["install", "ceph", "backup_server"] | None = None
    """File in C(/var/lib/baremetal-proxmox) that exists until the module has succeeded. M(baremetal.proxmox.node_info)
    returns it as C(unfinished)."""
    background: bool = False
    """Return once the installation has started. The next call waits until it has ended, and repeats it if it failed.

    Requires O(record)."""
    subscribed: bool = True
    """With V(false), it is no error if the package lists of Proxmox's enterprise repositories cannot be downloaded."""
    ceph: bool = False
    """O(name) lists the packages of Ceph. Fail if the storage library of Proxmox VE rejects the keys of this Ceph version.
    Check mode only warns.

    Warn if the running or the pinned kernel is too old for those keys. From Proxmox VE 9 on, fail if Ceph has no monitor yet.

    On a node without Ceph, also fail if the library has a pending update, and upgrade the installed packages in O(name)."""
    bootable: bool = option(False, added="0.3.0")
    """Prepare the host for a reboot. Pin the names of the NICs, even if no package is missing.

    With Secure Boot, fail after the installation if the shim that the firmware starts does not fit the kernel."""
    networking: bool = option(False, added="0.7.0")
    """Afterwards, purge the remains of ifupdown if ifupdown2 has replaced it. A later purge would disable
    C(networking.service).

    Unmask and enable that service, unless another program, such as systemd-networkd, runs the network."""
    timeout: int = 1800
    """Seconds to wait for other installations."""
