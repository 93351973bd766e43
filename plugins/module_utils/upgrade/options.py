# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user can ask of an upgrade, and of the removal of old kernels."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Literal

from ..apt import debian_versions
from ..core.findings import Invalid
from ..core.parsers import matching
from ..definitions.option import option

_read_package = matching(debian_versions.NAME, "a package name")


@dataclass(frozen=True, kw_only=True)
class InstallationOptions:
    timeout: int = 1800
    """Seconds to wait for other installations."""


@dataclass(frozen=True, kw_only=True)
class ReleaseVersions:
    release: str
    """Code name of the Debian release. An upgrade to the next release has one entry for each of the two."""
    packages: dict[str, Any]
    """The version of each package after the upgrade."""
    previous: dict[str, Any] = option({})
    """The earlier version of each package that changes, or null for a new one, which then has to be available.

    A package that is not in O(versions[].packages) may be removed."""


@dataclass(frozen=True, kw_only=True)
class UpgradeOptions(InstallationOptions):
    release: Literal["trixie"] | None = None
    """Code name of the Debian release to upgrade to.

    Before that, the module runs Proxmox's own check (C(pve8to9 --full) or C(pbs3to4 --full)), and tries whether the new
    repositories have all packages. Failures end it before anything is changed, apart from updates within the old release.

    All enabled repositories of the old release are switched, and network cards keep their names."""
    accept: list[str] = option([], variable="pve_upgrade_accept pbs_server_upgrade_accept")
    """Findings of Proxmox's check (C(pve8to9) or C(pbs3to4)) that do not matter. Each entry is a part of their text, such as
    V(VM.Monitor).

    Besides failures, those warnings stop the upgrade after which the machine may not boot, or a guest may not start or have no
    network."""
    kernel: str | None = option(None, added="0.3.0")
    """The kernel that has to be pinned, or V(latest) for none. Otherwise, the module fails before it changes anything.

    With a pin, whoever has set it, a newer kernel is installed, but is no reason for a reboot."""
    download_only: bool = option(False, added="0.5.0")
    """Only download the packages, and return only RV(downloaded) and RV(cached). With O(release), the sources of the node
    stay as they are.

    With O(versions), the packages and their lists are also kept in C(/var/cache/baremetal-proxmox-upgrade) until they are
    installed, so the installation needs no mirror."""
    finish_only: bool = option(False, added="0.6.0")
    """Only finish an interrupted installation. With O(versions), its missing dependencies get these versions."""
    versions: list[ReleaseVersions] | None = option(None, added="0.6.0")
    """The versions to install, as RV(versions) has them. By default, the latest ones.

    The module fails before it installs anything if a version is not available, if apt would keep it back, or if apt would
    install or remove anything else.

    A package that is held, pinned to an older version, or already newer keeps its version, with a warning.

    A listed package that is not installed is only installed if another one needs it."""
    unlisted: Literal["keep", "upgrade"] = option("keep", variable="pve_upgrade_unlisted", added="0.6.0")
    """What happens to packages that the given versions, or the approved plan, do not list. With V(upgrade), they get their
    latest version, and apt may add or remove them."""
    only: list[str] = option([], read=_read_package, added="0.6.0")
    """Install or upgrade only these packages and what they need. RV(reboot_required) is then empty."""

    def __post_init__(self) -> None:
        if self.only and self.release:
            raise Invalid("single packages cannot be upgraded to another release", path="only")


@dataclass(frozen=True, kw_only=True)
class KernelOptions(InstallationOptions):
    only: list[str] | None = option(None, read=_read_package)
    """Remove no other packages than these, such as the keys of RV(removed) from an earlier call in check mode."""
    versions: list[ReleaseVersions] = option([])
    """In check mode, predict the removal after an upgrade to RV(baremetal.proxmox.node_upgrade#module:versions)."""
    rebooted: bool = False
    """In check mode, predict the removal after a reboot into the pinned or the newest kernel."""
