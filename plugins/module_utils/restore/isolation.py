# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a temporary copy keeps of its configuration: nothing that leads out of it."""

from __future__ import annotations

import re

from ..backups.saved import Saved
from ..guest_config.devices import UNUSED_SLOT

# Networks, devices of the node, and programs that would run there
_OUTSIDE = re.compile(
    rf"(?:net|vlan|hostpci|usb|parallel|virtiofs|dev)\d+|{UNUSED_SLOT}|args|hookscript|ivshmem|startup|vmstate|lxc\..*"
)
# Raw settings that a container needs to boot, and that name nothing on the node
_INSIDE = re.compile(r"lxc\.(?:idmap|init\..*|signal\..*|environment.*|cap\..*|apparmor\.profile|prlimit\..*)")


def isolated(saved: Saved, vmid: int) -> str:
    """Of the volumes, its own stay, and ISO images, which nobody writes to."""
    own = re.compile(rf"[^/:]+:(?:{vmid}/)?(?:vm|base|subvol|basevol)-{vmid}-[^/]*|[^/:]+:iso/.*|none")
    foreign = {one.slot for one in saved.volumes if not own.fullmatch(one.source)}
    foreign |= {key for key, value in saved.settings.items() if re.fullmatch(r"serial\d+", key) and value != "socket"}

    def stays(line: str) -> bool:
        key = re.split(r"[:=\s]", line)[0]
        return bool(_INSIDE.fullmatch(key)) or not (key in foreign or _OUTSIDE.fullmatch(key))

    return "".join(f"{line}\n" for line in saved.lines if stays(line))
