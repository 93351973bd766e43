# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What nodes, backup servers and object gateways have in common: name, repositories, packages and services."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Literal

from ...module_utils.apt import networking_repair, secure_boot
from ...module_utils.apt.enterprise import LAPSED, MIRROR
from ...module_utils.apt.options import PackageOptions
from ...module_utils.apt.repository_options import Repository, RepositoryOptions
from ...module_utils.core.effects import Change
from ...module_utils.host import kernel_pin
from ...module_utils.machine.answer import NodeInfo
from ..inventory.values import arguments
from ..steps.context import Data, Host
from ..steps.model import Call, Problem, Work
from .findings import Candidate, host_problems

PYTHON = ("proxmoxer", "requests")
PYTHON_PACKAGES = tuple(f"python3-{name}" for name in PYTHON)
# A package owns the official one
MIRROR_KEYRING = "/etc/apt/keyrings/pve-host.gpg"


@dataclass(frozen=True)
class Release:
    """pve-docs, pve-package-repos.adoc. C(test): the end of the name of the test component."""

    keyring: str
    url: str
    checksum: str
    test: str


RELEASES = {
    "trixie": Release(
        "/usr/share/keyrings/proxmox-archive-keyring.gpg",
        "https://enterprise.proxmox.com/debian/proxmox-archive-keyring-trixie.gpg",
        "sha256:136673be77aba35dcce385b28737689ad64fd785a797e57897589aed08db6e45",
        "-test",
    ),
    "bookworm": Release(
        "/etc/apt/trusted.gpg.d/proxmox-release-bookworm.gpg",
        "https://enterprise.proxmox.com/debian/proxmox-release-bookworm.gpg",
        "sha512:7da6fe34168adc6e479327ba517796d4702fa2f8b4f0a9833f5ea6e6b48f6507"
        "a6da403a274fe201595edc86a84463d50383d07f64bdde2e3658108db7d6dc87",
        "test",
    ),
}


def official_url(repository: str, name: str) -> str:
    return f"{'https://enterprise' if repository == 'enterprise' else 'http://download'}.proxmox.com/debian/{name}"


@dataclass(frozen=True)
class Product:
    """C(role): the prefix of its variables. C(short): its name in URLs and components. C(source): its file for APT."""

    role: str
    short: str
    source: str

    def value(self, host: Host, name: str) -> Any:
        return host.values.get(f"{self.role}_{name}")

    def follows_key(self, host: Host) -> bool:
        """Return whether the subscription key chooses the repository. A mirror may lack the one for subscribers."""
        is_chosen = self.value(host, "repository") or self.value(host, "repository_url")
        return bool(self.value(host, "subscription_key")) and not is_chosen

    def repository(self, host: Host) -> str:
        """Return the one that the inventory chooses, or else the one that the host is entitled to."""
        if chosen := self.value(host, "repository"):
            return str(chosen)
        present = host.node.get("enterprise", {}).get(self.short)
        if present == MIRROR:
            return "enterprise" if self.value(host, "repository_url") else "none"
        if present == LAPSED:
            return "no-subscription"
        if present and not self.value(host, "repository_url"):
            return "enterprise"
        return "enterprise" if self.follows_key(host) and self.is_installed(host.node) else "no-subscription"

    def is_installed(self, node: NodeInfo) -> bool:
        """Only then can it have a subscription."""
        if self.short == "pve":
            return bool(node["proxmox"]["installed"] and not node["unfinished"]["install"])
        return bool(node["packages"]["proxmox-backup-server"] and not node["unfinished"]["backup_server"])

    def url(self, host: Host, repository: str = "") -> str:
        repository = repository or self.repository(host)
        official = "" if repository == "none" else official_url(repository, self.short)
        return str(self.value(host, "repository_url") or official)

    def problems(self, host: Host, *, cluster_name: str, installed: bool) -> Work:
        name, address = self.value(host, "name"), self.value(host, "address")
        wanted = Candidate(host.name, self.role, name, address, cluster_name, self.url(host))
        return map(Problem, host_problems(host.node, wanted, list(RELEASES), installed=installed))

    def fqdn(self, host: Host) -> str:
        return ".".join(filter(None, [self.value(host, "name"), self.value(host, "domain")]))

    def naming(self, host: Host) -> Work:
        node, name, address = host.node, self.value(host, "name"), self.value(host, "address")
        loopback = any(one.startswith("127.") or one == "::1" for one in node["resolves_to"])
        # Proxmox VE skips them (get_ip_from_hostname), so an existing node keeps such an entry
        loopback = loopback and not node["proxmox"]["installed"]
        if node["hostname"] != name or address not in node["resolves_to"] or loopback or not node["localhost"]:
            config = {"fqdn": self.fqdn(host), "address": address}
            yield Call({"config": config}, [Change("set", "the host name and its address", new=config)])

    def keyring(self, host: Host, suite: str, *, download: bool) -> dict[str, str]:
        release, mirror = RELEASES.get(suite, RELEASES["trixie"]), self.value(host, "keyring_url")
        where = {
            "keyring_url": mirror or release.url,
            "checksum": self.value(host, "keyring_checksum") or release.checksum,
        }
        return {"signed_by": MIRROR_KEYRING if mirror else release.keyring, **(where if download else {})}

    def sources(self, host: Host, *, installed: bool, repository: str = "") -> dict[str, Any]:
        """Options of apt_repositories, which disable all other repositories of the product. Empty if it manages none."""
        suite, repository, short = host.node["debian"]["release"], repository or self.repository(host), self.short
        if repository == "none" or suite not in RELEASES:
            return {}
        component = short + (RELEASES[suite].test if repository == "test" else f"-{repository}")
        keyring = self.keyring(host, suite, download=bool(self.value(host, "keyring_url")) or not installed)
        source = arguments(
            Repository, name=self.source, uri=self.url(host, repository), suite=suite, components=[component], **keyring
        )
        rivals = rf"\b({short}-enterprise|{short}-no-subscription|{short}-test|{short}test)\b"
        return dict(arguments(RepositoryOptions, config=[source], disable=[rivals]))

    def switch_to_subscription(self, host: Host) -> Work:
        """For a host that this run has installed from the public repository, and has now given its key."""
        is_due = self.follows_key(host) and not self.is_installed(host.node)
        if is_due and (found := self.sources(host, installed=True, repository="enterprise")):
            yield Call(found, ())


PVE, PBS = Product("pve_host", "pve", "proxmox"), Product("pbs_server", "pbs", "proxmox-backup")


def finishing(host: Host, record: Literal["install", "ceph", "backup_server"]) -> Work:
    """This may add repositories, so it comes before they are configured."""
    if host.node["dpkg_unfinished"] or host.node["unfinished"][record]:
        yield Call({}, [Change("finish", "interrupted package installations")])


def signed_boot(host: Host) -> list[str]:
    """Debian's shim does not start Proxmox's kernels."""
    return [secure_boot.PACKAGE] if host.node.get("secure_boot") else []


def libraries(host: Host) -> list[str]:
    """The packages that writing to the API still lacks."""
    return [f"python3-{name}" for name in PYTHON if not host.node["python"][name]]


def pinned_kernel(host: Host, version: str | None) -> list[str]:
    """Its package, unless it is in /boot."""
    present = version in (None, kernel_pin.LATEST) or version in host.node["kernel"]["installed_proxmox"]
    return [] if present else [kernel_pin.package(str(version))]


def missing(host: Host, names: Sequence[str]) -> list[str]:
    return [name for name in dict.fromkeys(names) if not host.node["packages"].get(name)]


def installing(names: Sequence[str], repositories: Data) -> Work:
    """C(repositories): the answer of their step, because a new one is tried at once.

    The installer enables the enterprise repositories, and many hosts keep them without a subscription.
    """
    new = bool(repositories.get("changed"))
    if names or new:
        changes = [Change("install", name, new={"package": name}) for name in names]
        yield Call(arguments(PackageOptions, name=list(names), update=True, subscribed=new), changes)


def repairing_networking(host: Host) -> Work:
    if repairs := host.node.get("networking_repairs"):
        yield Call(arguments(PackageOptions, networking=True), networking_repair.describe(repairs))


def stopped(host: Host, services: Sequence[str]) -> list[str]:
    return [name for name in services if host.node["services"].get(name) in ("failed", "inactive")]


def enabling(host: Host, services: Sequence[str]) -> Work:
    for name in services:
        if name in host.node["disabled"]:
            yield Call({"name": name, "enabled": True}, [Change("enable", f"{name} at boot")])
