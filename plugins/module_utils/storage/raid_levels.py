# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The RAID levels of ZFS pools and of Btrfs."""

from __future__ import annotations

# The least number of disks (create_zpool in zfs.rs, PVE/API2/Disks/ZFS.pm). raid10 takes pairs.
RAID = {
    "single": 1,
    "mirror": 2,
    "raid10": 4,
    "raidz": 3,
    "raidz2": 4,
    "raidz3": 5,
    "draid": 3,
    "draid2": 4,
    "draid3": 5,
}
# The disks that a pool survives the loss of. A mirror has one less than disks.
PARITY = {"single": 0, "raid10": 1, "raidz": 1, "raidz2": 2, "raidz3": 3, "draid": 1, "draid2": 2, "draid3": 3}
BTRFS_RAID = ("single", "mirror", "raid10")
# Levels of which a pool can have several vdevs. raid10 is that by itself.
STRIPED = ("mirror", "raidz", "raidz2", "raidz3")
