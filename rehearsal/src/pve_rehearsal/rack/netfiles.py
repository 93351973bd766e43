# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets a container set its MTUs and network sysctls through files, as ifupdown2 does. All of them are its own."""

from __future__ import annotations

from pathlib import Path

from pve_rehearsal.rack import units

NAME = "rack-network-files.service"
UNIT = """[Unit]
Description=Writable files of the network
DefaultDependencies=no
Before=networking.service systemd-sysctl.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mount --bind /proc/sys/net /proc/sys/net
ExecStart=mount -o remount,bind,rw /proc/sys/net
ExecStart=mount --bind /sys/devices/virtual/net /sys/devices/virtual/net
ExecStart=mount -o remount,rw /sys/devices/virtual/net
"""


def allow(root: Path) -> None:
    units.run_at_boot(root, NAME, UNIT)
