"""An image that boots a machine into rack/metal/install. Like Proxmox VE's own, it is GRUB on an ISO 9660 file system."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
from pathlib import Path

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.image import Flavour

HERE = Path(__file__).resolve().parent
PROGRAMS = (HERE / "install", HERE / "installer.py")
IMAGE = "proxmox-ve.iso"
HEADER = 4 << 20
PACKAGES = ("linux-image-cloud-amd64", "initramfs-tools", "grub-pc-bin", "zstd")

ESSENTIAL = """
set -e
mkdir -p "$1/etc/initramfs-tools/conf.d" "$1/usr/share/initramfs-tools/modules.d"
echo MODULES=list > "$1/etc/initramfs-tools/conf.d/live"
printf '%s\\n' virtio_pci virtio_scsi sr_mod isofs loop > "$1/usr/share/initramfs-tools/modules.d/live"
# Over the network, the image is a file of the initrd, and the command line is Proxmox's
install -D -m 755 /dev/stdin "$1/etc/initramfs-tools/scripts/init-premount/network" <<'END'
#!/bin/sh
[ "$1" != prereqs ] && [ -e /proxmox.iso ] || exit 0
losetup /dev/loop0 /proxmox.iso
echo 'ROOT=/dev/loop0 ROOTFSTYPE=iso9660 readonly=y init=/install' > /conf/param.conf
END
cp PROGRAMS "$1/"
"""

# The root file system is the CD itself, which is read-only.
CUSTOMISE = """
mkdir -p "$root/boot/grub"
chroot "$root" grub-mkimage -O i386-pc-eltorito -p /boot/grub -o /boot/grub/eltorito.img biosdisk iso9660 normal linux
cp "$root"/boot/vmlinuz-* "$root/boot/linux26"
cp "$root"/boot/initrd.img-* "$root/boot/initrd.img"
rm -rf "$root"/boot/*-amd64 "$root"/usr/lib/grub "$root"/usr/share/doc "$root"/usr/share/zoneinfo "$root"/usr/share/perl*
cat > "$root/boot/grub/grub.cfg" <<END
linux /boot/linux26 root=/dev/sr0 rootfstype=iso9660 ro init=/install console=ttyS0,115200 mitigations=off quiet
initrd /boot/initrd.img
boot
END
touch "$root/auto-installer-capable"
{ echo "PRODUCT='pve'"; echo "RELEASE='9.3'"; } > "$root/.cd-info"
"""


def flavour() -> Flavour:
    return Flavour(
        prefix="live-",
        packages=PACKAGES,
        essential=ESSENTIAL.replace("PROGRAMS", " ".join(map(str, PROGRAMS))),
        customise=CUSTOMISE,
        finish=finish,
        recipe={"programs": hashlib.sha256(b"".join(path.read_bytes() for path in PROGRAMS)).hexdigest()},
    )


def finish(work: Path) -> None:
    """Keep the image only."""
    kept = work / "kept"
    kept.mkdir()
    boot = [
        "-b",
        "boot/grub/eltorito.img",
        "-no-emul-boot",
        "-boot-load-size",
        "4",
        "-boot-info-table",
        "--grub2-boot-info",
    ]
    command = ["xorriso", "-as", "mkisofs", "-quiet", "-R", "-o", str(kept / IMAGE), *boot, str(work / "root")]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise RackError(f"the live image cannot be made: {result.stderr.strip().splitlines()[-1]}")
    subprocess.run(["rm", "-rf", str(work / "root")], check=True)
    kept.rename(work / "root")


def pack(disk: Path, payload: Path) -> None:
    """Write what the live system copies to an empty disk: a list of [offset, length], and the data without holes."""
    extents: list[tuple[int, int]] = []
    with disk.open("rb") as source, payload.open("wb") as target:
        end, size = 0, disk.stat().st_size
        target.seek(HEADER)
        while end < size:
            try:
                start = os.lseek(source.fileno(), end, os.SEEK_DATA)
            except OSError:  # only a hole is left
                break
            end = os.lseek(source.fileno(), start, os.SEEK_HOLE)
            extents.append((start, end - start))
            os.lseek(source.fileno(), start, os.SEEK_SET)
            while start < end:
                start += os.sendfile(target.fileno(), source.fileno(), None, end - start)
        target.truncate(-(-target.tell() // HEADER) * HEADER)
        target.seek(0)
        target.write(json.dumps(extents).encode())
