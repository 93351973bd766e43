# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether Secure Boot will start the installed kernel. The shim of Debian and that of Proxmox each trust their own kernels.

Facts: pve-docs, system-booting.adoc; the UEFI specification, 3.1 (boot options).
"""

from __future__ import annotations

import platform
import re
import struct
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..core.errors import ProxmoxError
from ..core.findings import listed
from ..hardware import firmware, sysfs
from ..machine.machine import Machine
from . import architectures

PACKAGE = "proxmox-secure-boot-support"
_ESP = "/boot/efi"
_REMOVABLE = "EFI/BOOT/BOOT{}.EFI"
_PACKAGED = "/usr/lib/shim/shim{}.efi.signed"
_ACTIVE = 1
# Its own line in the SBAT section. Debian's shim names Proxmox, too, among the boot loaders that it revokes
_VENDOR = b"shim.proxmox,"


def enabled(machine: Machine) -> bool:
    """A container may see the firmware of its host."""
    return not machine.container() and bool(firmware.boot(machine)["secure_boot"])


def require_bootable(machine: Machine, *, changed: bool) -> None:
    """Raises ProxmoxError unless the shim fits the kernel. C(changed): whether the caller has changed anything."""
    if not enabled(machine):
        return
    proxmox = any(machine.path("/boot").glob("vmlinuz-*-pve"))
    running = (sysfs.text(machine, "/proc/sys/kernel/osrelease") or "").endswith("-pve")
    shim = _shim(machine)
    # it has started such a kernel, perhaps with the owner's keys
    if proxmox == running and (shim is None or shim.stat().st_mtime < machine.boot_time()):
        return
    if shim is not None and (_VENDOR in shim.read_bytes()) == proxmox:
        return
    if shim is None:
        problem = f"no boot loader was found in {_ESP}"
    else:
        problem = f"/{shim.relative_to(machine.root)} is {'not ' if proxmox else ''}Proxmox's shim"
    if proxmox:
        repair = f"Install {PACKAGE}, run grub-install, and check the boot order with 'efibootmgr -v'."
    else:
        repair = f"Install proxmox-default-kernel and {PACKAGE}."
    raise ProxmoxError(
        f"Do not reboot this host: Secure Boot may refuse the {'Proxmox' if proxmox else 'Debian'} kernel, because {problem}.",
        hint=f"{repair} Or turn Secure Boot off. If you sign kernels with your own keys, reboot the host yourself.",
        changed=changed,
    )


def require_kernel(machine: Machine, packages: Sequence[Mapping[str, Any]]) -> None:
    """Raises ProxmoxError if these new packages bring Proxmox's boot loader to a host that keeps Debian's kernel."""
    loaders = [one["name"] for one in packages if one["name"].startswith(("shim-", "grub-efi")) and "pmx" in one["to"]]
    kernel = any(machine.path("/boot").glob("vmlinuz-*-pve")) or any(
        "proxmox-kernel-" in one["name"] for one in packages
    )
    if loaders and not kernel and enabled(machine):
        raise ProxmoxError(
            f"The upgrade would install Proxmox's {listed(loaders)}, and Secure Boot would then refuse Debian's kernel.",
            hint=f"Install proxmox-default-kernel and {PACKAGE} first, or turn Secure Boot off.",
        )


def _shim(machine: Machine) -> Path | None:
    """The file that the firmware starts. proxmox-boot-tool copies it from the package to partitions that are not mounted."""
    suffix = "aa64" if platform.machine() == architectures.ARM else "x64"
    packaged, removable = machine.path(_PACKAGED.format(suffix)), _REMOVABLE.format(suffix)
    if firmware.proxmox_boot_uuids(machine):
        return packaged if packaged.is_file() else None
    # FAT ignores case
    esp = machine.path(_ESP)
    files = {str(path.relative_to(esp)).lower(): path for path in esp.rglob("*") if path.is_file()}
    return next((files[name.lower()] for name in (*_boot_files(machine), removable) if name.lower() in files), None)


def _boot_files(machine: Machine) -> Iterator[str]:
    """The files of the active boot options, in the order in which the firmware tries them."""
    order = b"".join(
        firmware.variable(machine, f"{name}-{firmware.GLOBAL}") or b"" for name in ("BootNext", "BootOrder")
    )
    for (number,) in struct.iter_unpack("<H", order[: len(order) // 2 * 2]):
        option = firmware.variable(machine, f"Boot{number:04X}-{firmware.GLOBAL}") or b"\0"
        # a media device path of the subtype file, its length, and the name in UTF-16
        found = re.search(rb"\x04\x04..((?:[ -~]\0)+)\0\0", option, re.DOTALL)
        if found and option[0] & _ACTIVE:
            yield found[1].decode("utf-16-le").replace("\\", "/").lstrip("/")
