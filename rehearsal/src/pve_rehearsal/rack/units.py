# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Units of systemd that the rack adds to a container."""

from __future__ import annotations

from pathlib import Path


def run_at_boot(root: Path, name: str, text: str) -> None:
    """For the next boot of the machine below `root`."""
    units = root / "etc/systemd/system"
    link = units / "sysinit.target.wants" / name
    link.parent.mkdir(exist_ok=True)
    (units / name).write_text(text)
    if not link.is_symlink():
        link.symlink_to(f"/etc/systemd/system/{name}")
