# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads Proxmox's ISO image, and prepares it for automated installations.

C(proxmox-auto-install-assistant prepare-iso) has the same output, also with C(--pxe). But it is only packaged for Debian, and
takes the secret as an argument, which other users can see.
"""

from __future__ import annotations

import gzip
import hashlib
import json
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.core.errors import InputError, NotInstalled
from ...module_utils.core.findings import Finding, dotted
from ...module_utils.machine.files import write
from .images import Product
from .options import VARIABLE, section
from .server import toml

# Of auto-installer-mode.toml
Settings = Mapping[str, object]
_ZSTD = b"\x28\xb5\x2f\xfd"
# The first releases whose installer knows reboot-mode, which every answer has
_OLDEST = {"pve": (8, 4), "pbs": (3, 4)}
# Built with the installer, and among the packages that it may install
_FIRST_BOOT_PACKAGE = re.compile(r"proxmox-first-boot_(\d+(?:\.\d+)+)")


@dataclass(frozen=True)
class Contents:
    """C(files): those at the top. The others are empty if the image does not tell.

    C(installer): its version. C(is_rebuilt): it is not the first image of its release.
    """

    path: Path
    files: frozenset[str]
    product: str = ""
    release: tuple[int, ...] = ()
    installer: tuple[int, ...] = ()
    is_rebuilt: bool = False

    def is_older(self, release: tuple[int, ...]) -> bool:
        return bool(self.release) and self.release < release


def read(image: Path) -> Contents:
    listing = _xorriso("-indev", image, "-ls", "/")
    files = frozenset(line.strip("'") for line in listing.splitlines())
    if ".cd-info" not in files:
        return Contents(image, files)
    with tempfile.TemporaryDirectory() as directory:
        copy = Path(directory) / "info"
        _extract(image, "/.cd-info", copy)
        text = "" if copy.is_symlink() else copy.read_text(errors="replace")
    info = dict(re.findall(r"""(?m)^(\w+)=['"]?([\w.]*)""", text))
    package = _FIRST_BOOT_PACKAGE.search(_xorriso("-indev", image, "-find", "/", "-name", "proxmox-first-boot_*.deb"))
    installer = _numbers(package[1] if package else "")
    is_rebuilt = _numbers(info.get("ISORELEASE", "")) > (1,)
    return Contents(image, files, info.get("PRODUCT", ""), _numbers(info.get("RELEASE", "")), installer, is_rebuilt)


def _numbers(text: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", text))


def problems(image: Contents, product: Product, options: Mapping[str, object]) -> Iterator[Finding]:
    """Why the installer of this image would stop. C(options): pve_install_answer."""
    if "auto-installer-capable" not in image.files or image.product not in ("", product.name):
        yield Finding(product.iso, f"{image.path} is no {product.title} image, or too old for automated installations")
        return
    release = f"{product.title} {dotted(image.release)}"
    if image.is_older(_OLDEST[product.name]):
        yield Finding(product.iso, f"expected {dotted(_OLDEST[product.name])} or later, found {release}")
    if section(options, "first-boot").get("source") == "from-iso" and "proxmox-first-boot" not in image.files:
        hint = "Use from-url, or add one with proxmox-auto-install-assistant prepare-iso --on-first-boot"
        yield Finding(f"{VARIABLE}.first-boot.source", f"{image.path} has no program for the first boot", hint)


def prepare(image: Path, settings: Settings, target: Path, stamp: Path) -> None:
    """Copy the image, and add where its installer gets the answer. C(stamp) tells the next call that this is done."""
    digest = _digest(image, settings)
    if _is_done(target, stamp, digest):
        return
    stamp.unlink(missing_ok=True)
    shutil.copyfile(image, target)
    target.chmod(0o600)
    _add_settings(image, settings, target.parent, "-dev", target)
    write(stamp, digest, 0o600)


def split(image: Path, settings: Settings, directory: Path) -> None:
    """Write the files for iPXE: vmlinuz, initrd.img, and proxmox.iso with the settings and without those two."""
    digest = _digest(image, settings)
    target, stamp, initrd = directory / "proxmox.iso", directory / "image", directory / "initrd.img"
    if _is_done(target, stamp, digest):
        return
    directory.mkdir(mode=0o700, exist_ok=True)
    for file in (stamp, target, initrd, directory / "vmlinuz"):
        file.unlink(missing_ok=True)
    _extract(image, "/boot/linux26", directory / "vmlinuz")
    _extract(image, "/boot/initrd.img", initrd)
    if initrd.read_bytes().startswith(_ZSTD):
        write(initrd, gzip.compress(_run("zstd", "--decompress", "--stdout", initrd), compresslevel=6), 0o600)
    _add_settings(image, settings, directory, "-indev", image, "-outdev", target, "-rm_r", "/boot", "--")
    target.chmod(0o600)
    write(stamp, digest, 0o600)


def _digest(image: Path, settings: Settings) -> str:
    found = image.stat()
    source = json.dumps([settings, str(image), found.st_size, found.st_mtime_ns])
    return hashlib.sha256(source.encode()).hexdigest()


def _is_done(target: Path, stamp: Path, digest: str) -> bool:
    return target.exists() and stamp.exists() and stamp.read_text() == digest


def _add_settings(image: Path, settings: Settings, directory: Path, *commands: str | Path) -> None:
    # the boot loader finds the image by this date
    report = _xorriso("-indev", image, "-report_system_area", "cmd").splitlines()
    date = next(line.split()[-1].strip("'") for line in report if line.startswith("-volume_date uuid"))
    file = directory / "auto-installer-mode.toml"
    write(file, toml(settings), 0o600)
    _xorriso("-boot_image", "any", "keep", "-volume_date", "uuid", date, *commands, "-map", file, f"/{file.name}")
    file.unlink()


def _extract(image: Path, name: str, target: Path) -> None:
    _xorriso("-osirrox", "on", "-indev", image, "-extract", name, target)


def _xorriso(*arguments: str | Path) -> str:
    return _run("xorriso", *arguments).decode(errors="replace")


def _run(program: str, *arguments: str | Path) -> bytes:
    try:
        done = subprocess.run([program, *arguments], capture_output=True, check=False)
    except FileNotFoundError as error:
        raise NotInstalled(f"{program} is required on the controller. Install its package.") from error
    if done.returncode:
        said = " ".join(done.stderr.decode(errors="replace").splitlines()[-2:])
        raise InputError(f"{program} cannot prepare the image: {said}")
    return done.stdout
